package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// Keys besides those of the public line. The ledger decides which of them is in force.
const (
	// logKeysDir has the log keys after the one in origin.key.
	logKeysDir = "log-keys"
	// oldKeysDir has replaced node keys and cosigning keys, until the operator deletes it.
	oldKeysDir = "old-keys"
)

// UnusedKeysDir is where a command may note that it has created a key. Open removes the directory.
func UnusedKeysDir(dir string) string { return filepath.Join(dir, "unused-keys") }

// holds reports whether a file has a key, intact and in the same form: as a secret or as a link.
func holds(path string, key tx.PrivateKey, passphrase string) bool {
	if public, err := keyfile.ReadPublic(path); err != nil || !bytes.Equal(public.Key, key.Public().Key) {
		return false
	}
	if key.External() {
		return keyfile.IsLink(path)
	}
	_, err := keyfile.Read(path, passphrase)
	return err == nil
}

// ExtraKeys returns the replaced cosigning keys, and the keys of AddLogKey.
func (d *Dir) ExtraKeys() []tx.PrivateKey { return slices.Clone(d.extraKeys) }

// HasLogKey reports whether a directory has the file of a log key. It needs no passphrase.
func HasLogKey(dir string, public []byte) bool {
	files := []string{OriginKeyFile(dir)}
	entries, _ := os.ReadDir(filepath.Join(dir, logKeysDir)) // there is none before the first rotation
	for _, e := range entries {
		files = append(files, filepath.Join(dir, logKeysDir, e.Name()))
	}
	return slices.ContainsFunc(files, func(file string) bool {
		key, err := keyfile.ReadPublic(file)
		return err == nil && bytes.Equal(key.Key, public)
	})
}

func (d *Dir) readExtraKeys(passphrase string, signer keyfile.Signer) error {
	for _, sub := range []string{logKeysDir, oldKeysDir} {
		entries, err := os.ReadDir(filepath.Join(d.path, sub))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("datadir: %w", err)
		}
		for _, e := range entries {
			if name := e.Name(); name[0] == '.' || !strings.HasSuffix(name, ".key") || strings.HasSuffix(name, nodeKeyFile) {
				continue
			}
			path := filepath.Join(d.path, sub, e.Name())
			key, err := keyfile.Open(path, passphrase, signer)
			if err != nil {
				return fmt.Errorf("%w; delete %s if the ledger no longer lists that key", err, path)
			}
			d.extraKeys = append(d.extraKeys, key)
		}
	}
	return nil
}

// RenewCosignKey gives a directory that no node uses another cosigning key, or a new one if key is nil, and returns
// its new descriptor. The validator signs with the old key until the ledger lists the new one.
func RenewCosignKey(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error) {
	return renew(dir, cosignKeyFile, key, passphrase, o)
}

// RenewNodeKey is RenewCosignKey for the node key. Peers refuse the validator until the ledger lists the new key.
func RenewNodeKey(dir string, key *tx.PrivateKey, passphrase string, o keyfile.Options) (tx.Validator, error) {
	return renew(dir, nodeKeyFile, key, passphrase, o)
}

// renew keeps the old key first and writes the line last. After a crash Open refuses the directory, and renewing
// again repairs it.
func renew(dir, file string, given *tx.PrivateKey, passphrase string, o keyfile.Options) (v tx.Validator, err error) {
	if given != nil && holds(filepath.Join(dir, file), *given, passphrase) {
		if v, err := Verify(dir, passphrase); err == nil {
			return v, nil
		}
	}
	d, err := Hold(dir)
	if err != nil {
		return v, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	v, path := d.validator, filepath.Join(dir, file)
	public, other := &v.CosignKey, v.NodeKey
	if file == nodeKeyFile {
		public, other = &v.NodeKey, v.CosignKey
	}
	if given == nil && keyfile.IsLink(path) {
		return v, fmt.Errorf("datadir: the key of %s is in a signer: create the new key there, and name it as signer:NAME", path)
	}
	key, err := givenOrNew(given)
	if err != nil {
		return v, err
	}
	if o, err = checkNewKey(dir, key, [][]byte{other}, passphrase, o); err != nil {
		return v, err
	}
	if err := keepOldKey(dir, file, *public, passphrase); err != nil {
		return v, fmt.Errorf("datadir: keep the old key: %w", err)
	}
	if err := keyfile.Replace(path, key, passphrase, o); err != nil {
		return v, err
	}
	*public = key.Public().Key
	return v, durable.Replace(filepath.Join(dir, lineFile), []byte(FormatLine(v)+"\n"), 0o600)
}

func keepOldKey(dir, file string, public []byte, passphrase string) error {
	path := filepath.Join(dir, file)
	if stored, err := keyfile.ReadPublic(path); errors.Is(err, fs.ErrNotExist) || err == nil && !bytes.Equal(stored.Key, public) {
		return nil // the key is lost, or an interrupted run has kept it
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if _, err := keyfile.Read(path, passphrase); err != nil && !keyfile.IsLink(path) {
		file += ".unreadable" // so that Open skips it
	}
	to, err := extraKeyFile(dir, oldKeysDir, public, file)
	if err != nil {
		return err
	}
	return durable.Replace(to, content, 0o600)
}

// AddLogKey installs a log key, which the validator loads at its next start and uses while the ledger names it.
func AddLogKey(dir string, key tx.PrivateKey, passphrase string, o keyfile.Options) error {
	v, err := ReadLine(dir)
	if err != nil {
		return err
	}
	if o, err = checkNewKey(dir, key, [][]byte{v.NodeKey, v.CosignKey}, passphrase, o); err != nil {
		return err
	}
	path, err := extraKeyFile(dir, logKeysDir, key.Public().Key, "log.key")
	if err != nil {
		return fmt.Errorf("datadir: %w", err)
	}
	if holds(path, key, passphrase) {
		return nil
	}
	return keyfile.Replace(path, key, passphrase, o)
}

func extraKeyFile(dir, sub string, public []byte, kind string) (string, error) {
	if err := os.MkdirAll(filepath.Join(dir, sub), 0o700); err != nil {
		return "", err
	}
	return filepath.Join(dir, sub, fmt.Sprintf("%x-%s", public[:8], kind)), durable.SyncDirectory(dir)
}

// checkNewKey returns the options that protect a key like the directory's TLS key, which is always a file.
func checkNewKey(dir string, key tx.PrivateKey, taken [][]byte, passphrase string, o keyfile.Options) (keyfile.Options, error) {
	if key.Scheme() != tx.Ed25519 {
		return o, errors.New("datadir: a validator's keys must be Ed25519, not SM2")
	}
	if slices.ContainsFunc(taken, func(k []byte) bool { return bytes.Equal(k, key.Public().Key) }) {
		return o, errors.New("datadir: the validator already uses this key for another purpose: give another key")
	}
	path := filepath.Join(dir, tlsKeyFile)
	if _, _, err := keyfile.ReadSecret(path, passphrase); err != nil {
		return o, err
	}
	protected, err := keyfile.Protected(path)
	o.Unprotected = !protected
	return o, err
}

// HasAddedLogKey reports whether AddLogKey has installed a key in a directory.
func HasAddedLogKey(dir string) bool {
	entries, _ := os.ReadDir(filepath.Join(dir, logKeysDir))
	return len(entries) > 0
}
