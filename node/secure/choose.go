package secure

import (
	"crypto/tls"
	"errors"
	"net"
	"slices"

	"carbonledger/node/internal/rostertls"
	"carbonledger/tx"
)

// pinnedProtocol is offered in ALPN by a client that wants a validator's own key, and not the certificate of a CA. A
// server never selects it.
const pinnedProtocol = "carbonledger-pinned-key/1"

// Connect calls handshake, which opens a new connection to the endpoint each time. A client that knows validators asks
// for the pinned key first, and for the certificate of a CA if it cannot accept that key there.
func (t *Trust) Connect(endpoint string, handshake func(*tls.Config) error) error {
	pinned, issued := t.Client(endpoint), t.Client(endpoint)
	if len(t.Validators) == 0 {
		return handshake(issued)
	}
	pinned.NextProtos, issued.NextProtos = append(pinned.NextProtos, pinnedProtocol), nil
	err := handshake(pinned)
	if errors.As(err, new(*tls.CertificateVerificationError)) && handshake(issued) == nil {
		return nil
	}
	return err
}

// WantsPinnedKey reports whether a validator shows a client its own key instead of a certificate that a CA issued.
// known are the descriptors with that key that follow from the genesis document.
//
// A client of release 0e068f1e announces that it knows validators, but not whether it trusts the CA or expects this
// validator here. It gets the key unless it may have used a host for which only the certificate is valid.
func WantsPinnedKey(hello *tls.ClientHelloInfo, issued *tls.Certificate, known func() []tx.Validator) bool {
	if slices.Contains(hello.SupportedProtos, pinnedProtocol) {
		return true
	}
	if !slices.Contains(hello.SupportedProtos, rostertls.Protocol) {
		return false
	}
	hosts := []string{hello.ServerName}
	if hello.ServerName == "" { // TLS does not transmit an IP address, and NAT hides it
		for _, ip := range issued.Leaf.IPAddresses {
			if !ip.IsLoopback() || isLocal(hello.Conn) {
				hosts = append(hosts, ip.String())
			}
		}
	}
	pins := Trust{Validators: known()}
	return !slices.ContainsFunc(hosts, func(host string) bool {
		return issued.Leaf.VerifyHostname(host) == nil && len(pins.expected("", host)) == 0
	})
}

// isLocal reports whether a connection comes from this machine.
func isLocal(c net.Conn) bool {
	a, ok := c.RemoteAddr().(*net.TCPAddr)
	return ok && a.IP.IsLoopback()
}
