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
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"carbonledger/tx/durable"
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

// Read decrypts an entry. It fails if the file was changed or moved.
func (v *Vault) Read(folder, entry string) ([]byte, error) {
	if !folderName.MatchString(folder) {
		return nil, fs.ErrNotExist
	}
	sealed, err := os.ReadFile(v.path(folder, entry))
	if err != nil {
		return nil, err
	}
	return v.aead.Open(nil, nil, sealed, []byte(folder+"/"+entry))
}

// Write adds or replaces an entry atomically.
func (v *Vault) Write(folder, entry string, content []byte) error {
	if !folderName.MatchString(folder) {
		return fs.ErrInvalid
	}
	if err := os.MkdirAll(filepath.Join(v.dir, folder), 0o700); err != nil {
		return err
	}
	return durable.Replace(v.path(folder, entry), v.aead.Seal(nil, nil, content, []byte(folder+"/"+entry)), 0o600)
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
