package secure

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"time"

	"carbonledger/tx"
)

// Key is a node's TLS key: ECDSA on P-256, because browsers and the TLS library of
// Python's and C++'s gRPC take no Ed25519 certificate.
type Key struct{ private *ecdsa.PrivateKey }

// NewKey makes a key.
func NewKey() (Key, error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return Key{}, fmt.Errorf("secure: make a TLS key: %w", err)
	}
	return Key{private}, nil
}

// KeyOf is the key of a Secret.
func KeyOf(secret []byte) (Key, error) {
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), secret)
	if err != nil {
		return Key{}, fmt.Errorf("secure: this is no TLS key: %w", err)
	}
	return Key{private}, nil
}

// Secret are the 32 bytes that KeyOf takes.
func (k Key) Secret() ([]byte, error) { return k.private.Bytes() }

// Hash is what the ledger knows the key by.
func (k Key) Hash() ([]byte, error) {
	public, err := x509.MarshalPKIXPublicKey(k.private.Public())
	if err != nil {
		return nil, fmt.Errorf("secure: %w", err)
	}
	sum := sha256.Sum256(public)
	return sum[:], nil
}

// hashOf is that of a certificate's key.
func hashOf(c *x509.Certificate) []byte {
	sum := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	return sum[:]
}

// Certify makes a self-signed certificate for a validator, as PEM. Nobody of ours reads
// more of it than the key. The names are for programs of others that are given it as an
// authority: the validator's, the host of its address, and this machine.
func (k Key) Certify(v *tx.Validator) ([]byte, error) {
	t := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: v.Name},
		// The end stands for "no end" (RFC 5280, 4.1.2.5).
		NotBefore: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true, // and it is no authority
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}
	names := []string{"localhost", v.Name}
	if host := hostOf(v); net.ParseIP(host) != nil {
		t.IPAddresses = append(t.IPAddresses, net.ParseIP(host))
	} else {
		names = append(names, host)
	}
	for _, n := range names {
		if isHostName(n) { // a validator's name may be in Chinese
			t.DNSNames = append(t.DNSNames, n)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, t, t, k.private.Public(), k.private)
	if err != nil {
		return nil, fmt.Errorf("secure: make the certificate of %s: %w", v.Name, err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), nil
}

func isHostName(s string) bool {
	return s != "" && len(s) <= 253 && !bytes.ContainsFunc([]byte(s), func(c rune) bool {
		return c != '-' && c != '.' && (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z')
	})
}

// With puts the key and its certificate together, as a server shows them.
func (k Key) With(certificate []byte) (*tls.Certificate, error) {
	block, _ := pem.Decode(certificate)
	if block == nil {
		return nil, errors.New("secure: this is not a certificate in PEM form")
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("secure: %w", err)
	}
	if !k.private.PublicKey.Equal(c.PublicKey) {
		return nil, errors.New("secure: the certificate is one of another key")
	}
	return &tls.Certificate{Certificate: [][]byte{block.Bytes}, PrivateKey: k.private, Leaf: c}, nil
}
