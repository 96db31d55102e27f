package keyfile

import (
	"errors"
	"fmt"

	"carbonledger/tx"
)

// A link is a key file with a public key and no secret: the key is in a signer. It does not name the signer's program,
// so that opening a key file never runs anything that the user did not ask for.

// ErrLink is returned if a link (a key file for a key in an external signer) is opened without a signer, or if its
// secret is requested.
var ErrLink = errors.New("this file links to a key in an external signer and holds no secret: to sign with it, give --signer")

// Signer holds keys outside this process.
type Signer interface {
	// Key returns a private key that signs through the external signer, given its public key.
	Key(public tx.PublicKey) (tx.PrivateKey, error)
}

func encodeLink(public tx.PublicKey) []byte {
	return fmt.Appendf(nil, "%s\n%s%s\n%s%s\n", firstLine, publicField, public.String(), protectedField, bySigner)
}

// IsLink reports whether path is a readable link to an external key.
func IsLink(path string) bool {
	f, err := open(path)
	return err == nil && f.link
}

// Open is like Read, but if the file is a link to an external key, it gets the key from signer. If signer is nil, a
// link gives ErrLink.
func Open(path, passphrase string, signer Signer) (tx.PrivateKey, error) {
	if signer == nil || !IsLink(path) {
		return Read(path, passphrase)
	}
	public, err := ReadPublic(path)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	key, err := signer.Key(public)
	if err != nil {
		return key, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}
