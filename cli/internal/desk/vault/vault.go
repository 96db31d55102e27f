// Package vault stores entries in folders, encrypted under a secret. Without it, only their sizes and times are visible.
package vault

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"carbonledger/tx/durable"

	"filippo.io/age"
)

// Vault is the directory of one secret and purpose. A folder's name is a value of crypto/rand.Text.
type Vault struct {
	dir     string
	aead    cipher.AEAD
	nameKey []byte
}

var folderName = regexp.MustCompile(`^[A-Z2-7]{26,64}$`)

// Open derives a vault's keys and its place in parent. The first Write creates it.
func Open(parent string, secret []byte, purpose string) (*Vault, error) {
	keys, err := hkdf.Key(sha256.New, secret, nil, "carbonledger desk vault v1\n"+purpose, 64)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(keys[:32])
	if err != nil {
		return nil, err
	}
	v := &Vault{nameKey: keys[32:]}
	v.dir = filepath.Join(parent, v.fileName(""))
	v.aead, err = cipher.NewGCMWithRandomNonce(block)
	return v, err
}

func (v *Vault) fileName(entry string) string {
	mac := hmac.New(sha256.New, v.nameKey)
	mac.Write([]byte(entry))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

func (v *Vault) path(folder, entry string) string {
	return filepath.Join(v.dir, folder, v.fileName(entry))
}

// Folders lists the folders.
func (v *Vault) Folders() (names []string, _ error) {
	all, err := os.ReadDir(v.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range all {
		if folderName.MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Has reports whether an entry exists.
func (v *Vault) Has(folder, entry string) bool {
	_, err := os.Stat(v.path(folder, entry))
	return err == nil
}

// entryKey wraps the key of an entry's age file, and binds it to the entry's place.
type entryKey struct {
	aead  cipher.AEAD
	place string
}

func (k entryKey) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	return []*age.Stanza{{Type: "carbonledger-vault", Body: k.aead.Seal(nil, nil, fileKey, []byte(k.place))}}, nil
}

func (k entryKey) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	if len(stanzas) != 1 {
		return nil, age.ErrIncorrectIdentity
	}
	return k.aead.Open(nil, nil, stanzas[0].Body, []byte(k.place))
}

// Read decrypts an entry into a writer. It fails if the file was changed or moved.
func (v *Vault) Read(folder, entry string, to io.Writer) error {
	if !folderName.MatchString(folder) {
		return fs.ErrNotExist
	}
	file, err := os.Open(v.path(folder, entry))
	if err != nil {
		return err
	}
	defer file.Close()
	content, err := age.Decrypt(file, entryKey{v.aead, folder + "/" + entry})
	if err == nil {
		_, err = io.Copy(to, content)
	}
	return err
}

// Write adds or replaces an entry atomically.
func (v *Vault) Write(folder, entry string, content io.Reader) error {
	if !folderName.MatchString(folder) {
		return fs.ErrInvalid
	}
	dir := filepath.Join(v.dir, folder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, "")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	sealed, err := age.Encrypt(file, entryKey{v.aead, folder + "/" + entry})
	if err == nil {
		_, err = io.Copy(sealed, content)
		err = errors.Join(err, sealed.Close(), file.Sync())
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return errors.Join(os.Rename(file.Name(), v.path(folder, entry)), durable.SyncDirectory(dir))
}

// Retain deletes all other entries of a folder that has been written.
func (v *Vault) Retain(folder string, entries []string) error {
	needed := map[string]bool{}
	for _, entry := range entries {
		needed[v.fileName(entry)] = true
	}
	all, err := os.ReadDir(filepath.Join(v.dir, folder))
	for _, e := range all {
		if !needed[e.Name()] {
			err = errors.Join(err, os.Remove(filepath.Join(v.dir, folder, e.Name())))
		}
	}
	return err
}

// Remove deletes a folder, if it exists.
func (v *Vault) Remove(folder string) error {
	if !folderName.MatchString(folder) {
		return nil
	}
	return os.RemoveAll(filepath.Join(v.dir, folder))
}
