package store

import (
	"crypto/x509"
	"path/filepath"
	"strings"

	"carbonledger/node/bucket"
)

// At returns the directory or bucket at an address, without any request. authorities is nil for the system's CAs.
func At(address string, authorities *x509.CertPool) (Backend, error) {
	if strings.Contains(address, "://") {
		return bucket.Open(address, authorities)
	}
	return Directory(address), nil
}

// Place returns a text that is equal for two addresses of one directory or prefix.
func Place(address string) string {
	if strings.Contains(address, "://") {
		place, _, _ := strings.Cut(address, "?")
		return strings.TrimRight(place, "/")
	}
	path, _ := filepath.Abs(address)
	if target, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return target
	}
	return filepath.Join(Place(filepath.Dir(path)), filepath.Base(path))
}

// Within reports whether an address is the outer one, or lies below it.
func Within(address, outer string) bool {
	inside, err := filepath.Rel(Place(outer), Place(address))
	return err == nil && filepath.IsLocal(inside)
}
