package api

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// outerHost is an address of this machine that other machines could reach.
func outerHost(t *testing.T) string {
	t.Helper()
	all, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	t.Fatal("this machine has no address but loopback: give it one, such as with \"ip address add 192.0.2.9/32 dev lo\"")
	return ""
}

// identity is a validator at this machine's outer address, and what it shows.
func identity(t *testing.T, name string) (tx.Validator, *tls.Certificate) {
	t.Helper()
	key, err := secure.NewKey()
	if err != nil {
		t.Fatal(err)
	}
	v := tx.Validator{Name: name, Address: "/ip4/" + outerHost(t) + "/tcp/1"}
	if strings.Contains(v.Address, ":") {
		v.Address = "/ip6/" + outerHost(t) + "/tcp/1"
	}
	if v.TlsKeySha256, err = key.Hash(); err != nil {
		t.Fatal(err)
	}
	certificate, err := key.Certify(&v)
	if err != nil {
		t.Fatal(err)
	}
	shown, err := key.With(certificate)
	if err != nil {
		t.Fatal(err)
	}
	return v, shown
}

// TestTrust: beyond loopback a client speaks to the validator that it expects, or to
// whom an authority vouches for, and to nobody else. What is refused is not tried again.
func TestTrust(t *testing.T) {
	longtest.Slow(t)
	type validator = node // the name is taken below
	s := newSolo(t, 1)
	wuhan, own := identity(t, "wuhan-1")
	shanghai, others := identity(t, "shanghai-1")
	outer := net.JoinHostPort(outerHost(t), "0")
	node, other := start(t, s, Config{Listen: outer, Certificate: own}).Address(), start(t, s, Config{Listen: outer, Certificate: others}).Address()
	shanghai.Address = "/dns4/shanghai.example/tcp/1"
	both := []tx.Validator{wuhan, shanghai}
	authority := x509.NewCertPool()
	authority.AddCert(own.Leaf)
	elsewhere := wuhan
	elsewhere.Address = "/ip4/10.1.2.3/tcp/1"
	later, _ := identity(t, "wuhan-1")
	for name, c := range map[string]struct {
		address string
		trust   secure.Trust
		refused string // empty: answered
	}{
		"the validator of the address":          {node, secure.Trust{Validators: both}, ""},
		"the validator of the name":             {"shanghai-1=" + other, secure.Trust{Validators: both}, ""},
		"whom an authority vouches for":         {node, secure.Trust{Authorities: authority}, ""},
		"nobody is known":                       {node, secure.Trust{}, "give --genesis FILE"},
		"another authority":                     {other, secure.Trust{Authorities: authority}, "no authority vouches for"},
		"another validator at the address":      {other, secure.Trust{Validators: both}, "shows the TLS key of shanghai-1, not that of wuhan-1"},
		"another validator than the named one":  {"shanghai-1=" + node, secure.Trust{Validators: both}, "shows the TLS key of wuhan-1, not that of shanghai-1"},
		"a validator at an unknown address":     {node, secure.Trust{Validators: []tx.Validator{elsewhere}}, "write wuhan-1=" + node},
		"the validator's key before it changed": {node, secure.Trust{Validators: []tx.Validator{later}}, "not that of wuhan-1: somebody may stand between"},
		"a name of nobody":                      {"wuhan-9=" + node, secure.Trust{Validators: both}, "no validator wuhan-9 is known, only wuhan-1, shanghai-1"},
		"plaintext to a node":                   {node, secure.Trust{Insecure: true}, "node " + node},
	} {
		t.Run(name, func(t *testing.T) {
			client := newClient(t, ClientConfig{Addresses: []string{c.address}, Trust: c.trust})
			_, err := client.Status(t.Context(), &StatusRequest{})
			if (err == nil) != (c.refused == "") || err != nil && !strings.Contains(err.Error(), c.refused) {
				t.Errorf("%v, want %q", err, c.refused)
			}
			tries := 0
			_ = client.each(t.Context(), queryRounds, func(ctx context.Context, n *validator, _ time.Duration) error {
				tries++
				_, err := n.ledger.Status(ctx, &StatusRequest{})
				return err
			})
			// A node that closes a plaintext connection cannot be told from one that is restarting.
			if tries != 1 && !c.trust.Insecure {
				t.Errorf("it was tried %d times", tries)
			}
		})
	}
	// One that is not who it should be keeps nobody from the others.
	if _, err := newClient(t, ClientConfig{Addresses: []string{other, node}, Trust: secure.Trust{Validators: both}}).Status(t.Context(), &StatusRequest{}); err != nil {
		t.Errorf("the next node: %v", err)
	}
}

// TestStrangerBetween: who stands between client and node, with a certificate of its own
// or with none, sees no word of a request.
func TestStrangerBetween(t *testing.T) {
	s := newSolo(t, 1)
	wuhan, own := identity(t, "wuhan-1")
	node := start(t, s, Config{Listen: net.JoinHostPort(outerHost(t), "0"), Certificate: own}).Address()
	_, stranger := identity(t, "wuhan-1")
	trust := secure.Trust{Validators: []tx.Validator{wuhan}}
	raw := s.sign(t, "bank", "secret", deposit("e00", 1))
	for name, c := range map[string]struct {
		between func(net.Conn) net.Conn
		refused string
	}{
		"with a certificate": {func(c net.Conn) net.Conn {
			return tls.Server(c, &tls.Config{Certificates: []tls.Certificate{*stranger}, NextProtos: []string{"h2"}})
		}, "somebody may stand between"},
		"in plaintext": {func(c net.Conn) net.Conn { return c }, "speaks no TLS"},
	} {
		t.Run(name, func(t *testing.T) {
			address, read := relay(t, c.between, func() (net.Conn, error) {
				return tls.Dial("tcp", node, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}})
			})
			_, err := newClient(t, ClientConfig{Addresses: []string{address}, Trust: trust}).Submit(t.Context(), [][]byte{raw})
			if !errors.Is(err, ErrWithoutEffect) || !strings.Contains(err.Error(), c.refused) || read.Load() {
				t.Errorf("%v, want %q; the stranger read the request: %v", err, c.refused, read.Load())
			}
			// Who asks for it is read: the relay works.
			trusting := secure.Trust{Insecure: name == "in plaintext", Authorities: x509.NewCertPool()}
			trusting.Authorities.AddCert(stranger.Leaf)
			if _, err := newClient(t, ClientConfig{Addresses: []string{address}, Trust: trusting}).Submit(t.Context(), [][]byte{raw}); err != nil || !read.Load() {
				t.Errorf("a client that believes the stranger: %v; it read the request: %v", err, read.Load())
			}
		})
	}
}

// relay hands on between clients at this machine's outer address and a node, and tells
// whether it could read a request.
func relay(t *testing.T, accept func(net.Conn) net.Conn, dial func() (net.Conn, error)) (address string, read *atomic.Bool) {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(outerHost(t), "0"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeQuietly(l) })
	read = new(atomic.Bool)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				client := accept(c)
				defer closeQuietly(client)
				node, err := dial()
				if err != nil {
					return
				}
				defer closeQuietly(node)
				go func() { _, _ = io.Copy(client, node) }()
				_, _ = io.Copy(node, io.TeeReader(client, &eavesdropper{seen: read}))
			}()
		}
	}()
	return l.Addr().String(), read
}

// eavesdropper notes when it has seen the reference of a transaction.
type eavesdropper struct {
	seen *atomic.Bool
	last []byte
}

func (r *eavesdropper) Write(b []byte) (int, error) {
	r.last = append(r.last, b...)
	if slices.Contains(strings.FieldsFunc(string(r.last), func(c rune) bool { return c < 'a' || c > 'z' }), "secret") {
		r.seen.Store(true)
	}
	return len(b), nil
}

// TestThisMachineNeedsNoTLS: a node with a certificate, on whatever address it listens,
// takes plaintext from loopback, and TLS as well.
func TestThisMachineNeedsNoTLS(t *testing.T) {
	s := newSolo(t, 1)
	wuhan, own := identity(t, "wuhan-1")
	_, port, err := net.SplitHostPort(start(t, s, Config{Listen: ":0", Certificate: own}).Address())
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"127.0.0.1", "localhost"} {
		for name, trust := range map[string]secure.Trust{"plaintext": {}, "TLS": {Always: true, Validators: []tx.Validator{wuhan}}} {
			if _, err := newClient(t, ClientConfig{Addresses: []string{"wuhan-1=" + net.JoinHostPort(host, port)}, Trust: trust}).Status(t.Context(), &StatusRequest{}); err != nil {
				t.Errorf("%s to %s: %v", name, host, err)
			}
		}
	}
}
