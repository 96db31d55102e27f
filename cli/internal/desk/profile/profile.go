// Package profile stores what a desk needs to start without flags, and defines the files with which people set one up.
// docs/reference/desk-files.md specifies both.
package profile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/netfile"
	"carbonledger/internal/textfile"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// The files in a profile's directory. The settings are written last, so a directory without them is not a profile.
const (
	keyName      = "person.key"
	settingsName = "profile.json"
	backupMark   = "backed-up"
)

// Profile is one person's key for one account on one network. A computer can have several, and none is ever deleted.
type Profile struct {
	Identity
	// Network may be nil unless the profile is stored.
	Network *netfile.Network
	// KeyFile is protected by a passphrase. It is empty for any other key.
	KeyFile string
	// dir is empty if flags gave the profile.
	dir string
}

// ID names a stored profile, and is empty for any other. It starts with the day of its creation.
func (p *Profile) ID() string {
	_, name := filepath.Split(p.dir)
	return name
}

const idLayout = "2006-01-02-150405"

// Added returns the local time at which a stored profile was created, or its ID if its directory was renamed.
func (p *Profile) Added() string {
	id := p.ID()
	at, err := time.Parse(idLayout, id[:min(len(id), len(idLayout))])
	if err != nil {
		return id
	}
	return at.Format(time.DateTime)
}

// Create stores a new profile below home. writeKey creates its key file; if that fails, nothing stays behind.
func Create(home string, n *netfile.Network, who Identity, writeKey func(path string) error) (*Profile, error) {
	dir := filepath.Join(home, time.Now().Format(idLayout)+"-"+strings.ToLower(rand.Text()[:4]))
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	p := &Profile{Identity: who, Network: n, KeyFile: filepath.Join(dir, keyName), dir: dir}
	err := writeKey(p.KeyFile)
	if err == nil {
		err = errors.Join(p.Save(), durable.SyncDirectory(home))
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return p, nil
}

// Save writes a stored profile's settings.
func (p *Profile) Save() error {
	content, err := (&File{Format: stored, Network: p.Network, Identity: p.Identity}).Encode()
	if err != nil || p.dir == "" {
		return err
	}
	return durable.Replace(filepath.Join(p.dir, settingsName), content, 0o600)
}

// List returns the profiles below home, newest first. A damaged one is reported, and does not hide the others.
func List(home string) (all []*Profile, problems error) {
	entries, problems := os.ReadDir(home)
	for _, entry := range slices.Backward(entries) {
		dir := filepath.Join(home, entry.Name())
		content, err := limited.ReadFile(filepath.Join(dir, settingsName), netfile.MaxBytes)
		if !entry.IsDir() || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var f *File
		if err == nil {
			f, err = Decode(content, stored)
		}
		if err != nil {
			problems = errors.Join(problems, fmt.Errorf("%s: %w", filepath.Join(dir, settingsName), err))
			continue
		}
		all = append(all, &Profile{Identity: f.Identity, Network: f.Network, KeyFile: filepath.Join(dir, keyName), dir: dir})
	}
	return all, problems
}

// Backup returns the file that restores the profile on any computer. The key in it stays encrypted.
func (p *Profile) Backup() ([]byte, error) {
	key, err := os.ReadFile(p.KeyFile)
	if err != nil {
		return nil, err
	}
	return (&File{Format: Backup, Network: p.Network, Identity: p.Identity, Key: string(textfile.DecodeIfText(key))}).Encode()
}

// NeedsBackup reports whether a stored profile has no backup with its current passphrase.
func (p *Profile) NeedsBackup() bool {
	_, err := os.Stat(filepath.Join(p.dir, backupMark))
	return p.dir != "" && err != nil
}

// SetBackedUp records whether such a backup exists.
func (p *Profile) SetBackedUp(done bool) error {
	switch mark := filepath.Join(p.dir, backupMark); {
	case p.dir == "":
		return nil
	case done:
		return os.WriteFile(mark, nil, 0o600)
	default:
		return os.RemoveAll(mark)
	}
}
