package datadir

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// Keys are a validator's signing keys. Each may be external.
type Keys struct {
	// Node is the p2p identity and signs attestations. Cosign signs checkpoints and extracts.
	Node, Cosign tx.PrivateKey
	// Origin is the log's own key, or the zero value if the directory has none.
	Origin tx.PrivateKey
}

// Keys returns the directory's signing keys.
func (d *Dir) Keys() Keys { return d.keys }

// NodeKey is the secret of Keys().Node, or nil if that key is external.
func (d *Dir) NodeKey() ed25519.PrivateKey { return secretOf(d.keys.Node) }

// CosignKey is the secret of Keys().Cosign, or nil if that key is external.
func (d *Dir) CosignKey() ed25519.PrivateKey { return secretOf(d.keys.Cosign) }

// OriginKey is the secret of Keys().Origin, or nil if that key is external or missing.
func (d *Dir) OriginKey() ed25519.PrivateKey { return secretOf(d.keys.Origin) }

func secretOf(key tx.PrivateKey) ed25519.PrivateKey {
	if seed := key.Secret(); seed != nil {
		return ed25519.NewKeyFromSeed(seed)
	}
	return nil
}

// SecretFile is a key file that has the directory's passphrase: the node key, or the TLS key if the node key is external,
// lost or damaged.
func SecretFile(dir string) string {
	_, unreadable := keyfile.ReadPublic(NodeKeyFile(dir))
	_, noTLS := keyfile.Protected(filepath.Join(dir, tlsKeyFile))
	if keyfile.IsLink(NodeKeyFile(dir)) || unreadable != nil && noTLS == nil {
		return filepath.Join(dir, tlsKeyFile)
	}
	return NodeKeyFile(dir)
}

// CheckKeys returns an error if a file that identifies a validator is missing, unreadable or another validator's.
// It needs no passphrase, and the directory may be in use.
func CheckKeys(dir string, v tx.Validator) error {
	if _, err := readIncarnation(dir, v); err != nil {
		return err
	}
	for file, want := range map[string][]byte{nodeKeyFile: v.NodeKey, cosignKeyFile: v.CosignKey} {
		path := filepath.Join(dir, file)
		key, err := keyfile.ReadPublic(path)
		if err != nil {
			return err
		}
		if !bytes.Equal(key.Key, want) {
			return notOwnKey(path)
		}
	}
	path := filepath.Join(dir, tlsKeyFile)
	if _, err := keyfile.Protected(path); err != nil {
		return err
	}
	content, err := os.ReadFile(path)
	if err == nil && !bytes.Contains(content, []byte(tlsPublic(&v))) { // its public part is not encrypted
		return notOwnKey(path)
	}
	return err
}

// Verify is CheckKeys that also decrypts the keys, except those in a signer. It returns the directory's descriptor.
func Verify(dir, passphrase string) (tx.Validator, error) {
	v, err := ReadLine(dir)
	if err != nil {
		return v, err
	}
	if err := CheckKeys(dir, v); err != nil {
		return v, err
	}
	for _, path := range []string{NodeKeyFile(dir), CosignKeyFile(dir)} {
		if _, err := keyfile.Read(path, passphrase); err != nil && !errors.Is(err, keyfile.ErrLink) {
			return v, err
		}
	}
	return v, (&Dir{path: dir, validator: v}).readTLS(passphrase)
}

func notOwnKey(path string) error {
	return fmt.Errorf("datadir: %s is not the key of the public line beside it: restore it, or repeat an interrupted rotation", path)
}

// CheckPassphrase returns an error unless passphrase opens the directory's key files.
func CheckPassphrase(dir, passphrase string) error {
	_, _, err := keyfile.ReadSecret(SecretFile(dir), passphrase)
	return err
}

func (o *Options) checkKeys() error {
	for _, key := range []*tx.PrivateKey{o.NodeKey, o.CosignKey} {
		if key != nil && key.Scheme() != tx.Ed25519 {
			return errors.New("datadir: a validator's keys must be Ed25519, not SM2")
		}
	}
	if o.NodeKey != nil && o.CosignKey != nil && bytes.Equal(o.NodeKey.Public().Key, o.CosignKey.Public().Key) {
		return errors.New("datadir: the node key and the cosigning key are the same: use two keys")
	}
	return nil
}

func givenOrNew(key *tx.PrivateKey) (tx.PrivateKey, error) {
	if key != nil {
		return *key, nil
	}
	return tx.GenerateKey(tx.Ed25519, rand.Reader)
}
