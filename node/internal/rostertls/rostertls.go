// Package rostertls carries a signed validator list in a TLS handshake, so that a client can verify a validator that
// is newer than its genesis document before it sends anything.
package rostertls

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"net/url"
	"slices"
	"strings"
)

// Protocol is offered in ALPN by a client that wants the list. A server never selects it.
const Protocol = "carbonledger-validators/1"

const mediaType = "application/json;base64,"

// Wrap returns a certificate that holds a list in a data URI. Its own key and signature mean nothing.
func Wrap(roster []byte) ([]byte, error) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	c := &x509.Certificate{URIs: []*url.URL{{Scheme: "data", Opaque: mediaType + base64.StdEncoding.EncodeToString(roster)}}}
	return x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
}

// Append adds a wrapped list to a server's certificates if the client asks for it.
func Append(hello *tls.ClientHelloInfo, c *tls.Certificate, wrapped []byte) *tls.Certificate {
	if wrapped == nil || !slices.Contains(hello.SupportedProtos, Protocol) {
		return c
	}
	longer := *c
	longer.Certificate = append(slices.Clip(c.Certificate), wrapped)
	return &longer
}

// Unwrap returns the list among a server's certificates, or nil.
func Unwrap(shown []*x509.Certificate) []byte {
	for _, uri := range shown[len(shown)-1].URIs {
		if text, ok := strings.CutPrefix(uri.Opaque, mediaType); ok {
			roster, _ := base64.StdEncoding.DecodeString(text) // what remains of a damaged list does not parse
			return roster
		}
	}
	return nil
}
