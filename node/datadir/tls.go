package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"carbonledger/node/secure"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// createTLS makes the key and the certificate that clients see.
func createTLS(dir string, v *tx.Validator, o *Options) error {
	key, err := secure.NewKey()
	if err != nil {
		return err
	}
	secret, err := key.Secret()
	if err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	if v.TlsKeySha256, err = key.Hash(); err != nil {
		return err
	}
	if err := keyfile.WriteSecret(filepath.Join(dir, tlsKeyFile), tlsPublic(v), secret, o.Passphrase, o.Keys); err != nil {
		return err
	}
	certificate, err := key.Certify(v)
	if err != nil {
		return err
	}
	// For programs of others, which cannot know the key from the ledger.
	if err := durable.Create(filepath.Join(dir, tlsFile), certificate, 0o600); err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	return nil
}

// tlsPublic is what the key's file says of it.
func tlsPublic(v *tx.Validator) string { return fmt.Sprintf("tls:%x", v.TlsKeySha256) }

// RenewTLS gives a directory that no node uses a new TLS key, and returns the validator
// that it is now, for the ledger to learn of. The passphrase is the directory's. A crash
// in between leaves a key that does not fit the line: Open refuses it, and the same
// again mends it.
func RenewTLS(dir, passphrase string, o keyfile.Options) (v tx.Validator, err error) {
	d, err := Hold(dir)
	if err != nil {
		return v, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	// All keys of a directory have one passphrase.
	protected, err := Protected(dir)
	if err == nil {
		err = CheckPassphrase(dir, passphrase)
	}
	if errors.Is(err, fs.ErrNotExist) && SecretFile(dir) == filepath.Join(dir, tlsKeyFile) {
		protected, err = passphrase != "", nil // all other keys are external, so any passphrase will do
	}
	if err != nil {
		return v, err
	}
	o.Unprotected = !protected
	for _, file := range []string{tlsKeyFile, tlsFile} {
		if err := os.Remove(filepath.Join(dir, file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return v, fmt.Errorf("datadir: %w", err)
		}
	}
	v = d.validator
	if err := createTLS(dir, &v, &Options{Passphrase: passphrase, Keys: o}); err != nil {
		return v, err
	}
	if err := durable.Replace(filepath.Join(dir, lineFile), []byte(FormatLine(v)+"\n"), 0o600); err != nil {
		return v, fmt.Errorf("datadir: %w", err)
	}
	return v, nil
}

func (d *Dir) readTLSKey(passphrase string) (key secure.Key, err error) {
	path := filepath.Join(d.path, tlsKeyFile)
	public, secret, err := keyfile.ReadSecret(path, passphrase)
	if err != nil {
		return key, err
	}
	if key, err = secure.KeyOf(secret); err != nil {
		return key, fmt.Errorf("datadir: %s: %w", path, err)
	}
	if own, err := key.Hash(); err != nil || !bytes.Equal(own, d.validator.TlsKeySha256) || public != tlsPublic(&d.validator) {
		return key, fmt.Errorf("datadir: %s is not the key of the public line beside it", path)
	}
	return key, nil
}

func (d *Dir) readTLS(passphrase string) error {
	key, err := d.readTLSKey(passphrase)
	if err != nil {
		return err
	}
	certificate, err := os.ReadFile(filepath.Join(d.path, tlsFile))
	if err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	if d.certificate, err = key.With(certificate); err != nil {
		return fmt.Errorf("datadir: %s: %w", filepath.Join(d.path, tlsFile), err)
	}
	return nil
}
