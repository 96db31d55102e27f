package datadir

import (
	"errors"
	"os"
	"path/filepath"

	"carbonledger/tx"
	"carbonledger/tx/durable"
)

// previousAddressFile holds the address that SetAddress last replaced.
const previousAddressFile = "previous-address"

// SetAddress changes the address in the descriptor and the certificate of a directory that no node uses, and returns
// the new descriptor. It keeps all keys. If the directory already has the address, it writes nothing.
func SetAddress(dir, address, passphrase string) (v tx.Validator, err error) {
	if v, err = Verify(dir, passphrase); err != nil || v.Address == address {
		return v, err
	}
	d, err := Hold(dir)
	if err != nil {
		return v, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	v = d.validator
	v.Address = address
	if _, err := ParseLine(FormatLine(v)); err != nil {
		return v, err
	}
	key, err := d.readTLSKey(passphrase)
	if err != nil {
		return v, err
	}
	certificate, err := key.Certify(&v)
	if err != nil {
		return v, err
	}
	if err := durable.Replace(filepath.Join(dir, previousAddressFile), []byte(d.P2PAddress()+"\n"), 0o600); err != nil {
		return v, err
	}
	if err := durable.Replace(filepath.Join(dir, tlsFile), certificate, 0o600); err != nil {
		return v, err
	}
	// The descriptor comes last, so that a second call completes an interrupted one.
	return v, durable.Replace(filepath.Join(dir, lineFile), []byte(FormatLine(v)+"\n"), 0o600)
}

// Moved reports whether SetAddress has ever changed the directory's address.
func (d *Dir) Moved() bool {
	_, err := os.Stat(filepath.Join(d.path, previousAddressFile))
	return err == nil
}
