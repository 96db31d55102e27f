package ceremony

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"

	"carbonledger/internal/textfile"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"filippo.io/age/armor"
	"golang.org/x/crypto/ssh"
)

// Bundle is a wrapped log key followed by the exact bytes of a genesis document. Either may be empty.
// It is not signed: the genesis hash authenticates the document, and the document or the ledger the key.
type Bundle struct{ WrappedKey, Genesis []byte }

// ReadBundle splits a file into its two parts. It does not parse the document.
func ReadBundle(path string) (Bundle, error) {
	content, err := limited.ReadFile(path, maxFileBytes)
	if err != nil {
		return Bundle{}, err
	}
	if !bytes.HasPrefix(textfile.DecodeIfText(content), []byte(armor.Header)) {
		return Bundle{Genesis: content}, nil
	}
	_, rest, _ := bytes.Cut(content, []byte(armor.Footer+"\n"))
	wrapped := content[:len(content)-len(rest)]
	document, intact := bytes.CutPrefix(rest, checksumLine(wrapped))
	if !intact {
		return Bundle{}, fmt.Errorf("%s is damaged or was converted: copy the original again, byte for byte", path)
	}
	return Bundle{WrappedKey: wrapped, Genesis: document}, nil
}

// Bytes returns the content of the bundle's file.
func (b Bundle) Bytes() []byte {
	if b.WrappedKey == nil {
		return b.Genesis
	}
	return slices.Concat(b.WrappedKey, checksumLine(b.WrappedKey), b.Genesis)
}

// checksumLine lets those who cannot decrypt a wrapped key notice that it is damaged.
func checksumLine(wrapped []byte) []byte {
	return fmt.Appendf(nil, "sha256 %x\n", sha256.Sum256(wrapped))
}

// Wrap encrypts a log key with age to the node keys of validators.
func Wrap(key tx.PrivateKey, validators []tx.Validator) ([]byte, error) {
	if key.Scheme() != tx.Ed25519 || key.External() {
		return nil, errors.New("only an Ed25519 key file can be wrapped: transfer a key in an HSM with its vendor's tools")
	}
	var recipients []age.Recipient
	for _, v := range validators {
		public, err := ssh.NewPublicKey(ed25519.PublicKey(v.NodeKey))
		if err != nil {
			return nil, err
		}
		//lint:ignore SA1019 The recipient is the validator's node key, which is Ed25519 in every release.
		recipient, err := agessh.NewEd25519Recipient(public)
		if err != nil {
			return nil, fmt.Errorf("the node key of %s: %w: ask for its descriptor again", v.Name, err)
		}
		recipients = append(recipients, recipient)
	}
	var wrapped bytes.Buffer
	armored := armor.NewWriter(&wrapped)
	w, err := age.Encrypt(armored, recipients...)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(key.Secret())
	err = errors.Join(err, w.Close(), armored.Close())
	return wrapped.Bytes(), err
}

// Unwrap decrypts the log key with a node key that is not external.
func (b Bundle) Unwrap(nodeKey tx.PrivateKey) (key tx.PrivateKey, err error) {
	identity, err := agessh.NewEd25519Identity(ed25519.NewKeyFromSeed(nodeKey.Secret()))
	if err != nil {
		return key, err
	}
	r, err := age.Decrypt(armor.NewReader(bytes.NewReader(b.WrappedKey)), identity)
	if _, other := errors.AsType[*age.NoIdentityMatchError](err); other {
		return key, errors.New(`the log key is not encrypted to this validator: ` +
			`send its descriptor to the key's holder, who runs "carbonledger keys wrap"`)
	}
	var secret []byte
	if err == nil {
		secret, err = io.ReadAll(r)
	}
	if err != nil {
		return key, fmt.Errorf("the wrapped log key is damaged (%w): copy the file again", err)
	}
	return tx.NewPrivateKey(tx.Ed25519, secret)
}
