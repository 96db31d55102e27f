package secure

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"carbonledger/internal/textfile"
	"carbonledger/node/internal/rostertls"
	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// Trust is whom a client believes. The zero value believes the machine's certificate
// authorities.
type Trust struct {
	// Validators are those of the genesis document, or of an introduction. Each is
	// known by its TLS key, at the host of its address, at a host of its name, or where
	// the endpoint names it. Later validators are accepted if signed changes lead from these to them.
	Validators []tx.Validator
	// LogOrigin, if set, is the only log whose changes are followed. Set it after a refounding, which may have dropped some.
	LogOrigin string
	// Authorities, if not nil, stand for the machine's.
	Authorities *x509.CertPool
	// Always asks for TLS on this machine as well.
	Always bool
	// Insecure speaks plaintext to every machine.
	Insecure bool

	// removed are the former validators of a list that a server has proven.
	removed []tx.Validator
}

// ReadAuthorities reads a PEM file.
func ReadAuthorities(file string) (*x509.CertPool, error) {
	pem, err := limited.ReadFile(file, limited.MaxSettingsBytes)
	if err != nil {
		return nil, fmt.Errorf("certificate authorities: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(textfile.DecodeIfText(pem)) {
		return nil, fmt.Errorf("%s holds no PEM certificate", file)
	}
	return pool, nil
}

// Endpoint splits NAME=ADDRESS, or an address alone: NAME is the validator that is
// expected there.
func Endpoint(s string) (validator, address string) {
	if name, rest, ok := strings.Cut(s, "="); ok && !strings.ContainsAny(name, ":/") {
		return name, rest
	}
	return "", s
}

// Plaintext tells whether an endpoint is spoken to without TLS.
func (t *Trust) Plaintext(endpoint string) bool {
	_, address := Endpoint(endpoint)
	return t.Insecure || !t.Always && IsLoopback(hostIn(address))
}

// Client is how to speak TLS to an endpoint, NAME=HOST:PORT or HOST:PORT.
func (t *Trust) Client(endpoint string) *tls.Config {
	_, address := Endpoint(endpoint)
	var protocols []string
	if len(t.Validators) > 0 {
		protocols = []string{rostertls.Protocol, "http/1.1"} // a server refuses an offer with nothing that it speaks
	}
	return &tls.Config{
		NextProtos: protocols,
		ServerName: hostIn(address), MinVersion: tls.VersionTLS13,
		// judge does it: a certificate of the node's own key is signed by nobody else.
		InsecureSkipVerify: true,
		VerifyConnection:   func(s tls.ConnectionState) error { return t.judge(endpoint, s.PeerCertificates) },
	}
}

// Dial opens a TLS connection over DialTCP, for http.Transport.DialTLSContext. named are the
// endpoints that name a validator.
func (t *Trust) Dial(named []string) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (conn net.Conn, err error) {
		endpoint := address
		if i := slices.IndexFunc(named, func(e string) bool { _, at := Endpoint(e); return at == address }); i >= 0 {
			endpoint = named[i]
		}
		err = t.Connect(endpoint, func(c *tls.Config) (err error) {
			conn, err = dialTLS(ctx, address, c)
			return err
		})
		return conn, err
	}
}

func dialTLS(ctx context.Context, address string, c *tls.Config) (net.Conn, error) {
	c.MinVersion = tls.VersionTLS12 // archives are on anybody's web server
	raw, err := DialTCP(ctx, address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTime)
	defer cancel()
	conn := tls.Client(raw, c)
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return conn, nil
}

// judge lets pass the key of the validator that is expected, and what an authority
// vouches for. That the other side has the key, TLS has shown.
func (t *Trust) judge(endpoint string, shown []*x509.Certificate) error {
	name, address := Endpoint(endpoint)
	own := hashOf(shown[0])
	shows := func(v tx.Validator) bool { return bytes.Equal(v.TlsKeySha256, own) }
	if slices.ContainsFunc(t.expected(name, hostIn(address)), shows) {
		return nil
	}
	current, ignored := t.updated(shown)
	expected := current.expected(name, hostIn(address))
	if slices.ContainsFunc(expected, shows) {
		return nil
	}
	o := x509.VerifyOptions{DNSName: hostIn(address), Roots: t.Authorities, Intermediates: x509.NewCertPool()}
	for _, c := range shown[1:] {
		o.Intermediates.AddCert(c)
	}
	_, err := shown[0].Verify(o)
	if err == nil {
		return nil
	}
	// In our words alone: what x509 advises is not the remedy here.
	err = errors.New(current.refusal(name, address, expected, own, err))
	if ignored != nil {
		err = fmt.Errorf("%w (%w)", err, ignored)
	}
	return &tls.CertificateVerificationError{UnverifiedCertificates: shown, Err: err}
}

func sameHost(a, b string) bool {
	ip := net.ParseIP(a)
	return ip != nil && ip.Equal(net.ParseIP(b)) || strings.EqualFold(a, b)
}

// refusal says who was expected, who answered, and what to do.
func (t *Trust) refusal(name, address string, expected []tx.Validator, own []byte, vouched error) string {
	if len(t.Validators) == 0 {
		return fmt.Sprintf("%s shows a certificate that no authority vouches for (%v): give --genesis FILE, which has the keys of the validators, or --ca FILE with the authority", address, vouched)
	}
	shown := fmt.Sprintf("a TLS key of nobody that is known (%x)", own)
	if i := slices.IndexFunc(t.Validators, func(v tx.Validator) bool { return bytes.Equal(v.TlsKeySha256, own) }); i >= 0 {
		shown = "the TLS key of " + t.Validators[i].Name
		if len(expected) == 0 && name == "" {
			return fmt.Sprintf("%s shows %s, of whom another address is known: if that is whom you want there, write %s=%s", address, shown, t.Validators[i].Name, address)
		}
	}
	switch {
	case len(expected) > 0:
		return fmt.Sprintf("%s shows %s, not that of %s: somebody may stand between. Send it nothing; ask another node, and the operator. If the validator has a new key or a successor, wait until the ministry has completed the change, or give --introduce FILE with the validators of today",
			address, shown, strings.Join(names(expected), " or "))
	case name != "":
		return fmt.Sprintf("%s shows %s, and no validator %s is known, only %s: give --introduce FILE with the validators of today", address, shown, name, strings.Join(names(t.Validators), ", "))
	}
	return fmt.Sprintf("%s shows %s, and no authority vouches for it (%v): if it is one of today's validators, give --introduce FILE, which lists them; for a certificate of an authority give --ca FILE", address, shown, vouched)
}

func names(all []tx.Validator) (names []string) {
	for i := range all {
		names = append(names, all[i].Name)
	}
	return names
}

// Distrust is why a connection was given up because of who or what answered, in plain
// words; nil for an error of any other kind, which may pass.
func Distrust(address string, err error) error {
	var unproven *tls.CertificateVerificationError
	switch {
	case errors.As(err, &unproven):
		return unproven.Err
	case errors.As(err, new(tls.RecordHeaderError)):
		return fmt.Errorf("%s speaks no TLS, so that anybody on the way could read and change what is sent: it is not the port of a node, or something before the node takes TLS away; only on a network that you trust give --insecure", address)
	}
	return nil
}

// hostIn is the host of HOST:PORT.
func hostIn(address string) string {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return address
	}
	return host
}

// hostOf is the host of a validator's multiaddr: /ip4/HOST/tcp/PORT.
func hostOf(v *tx.Validator) string {
	parts := strings.Split(v.Address, "/")
	if len(parts) < 3 {
		return ""
	}
	return parts[2]
}
