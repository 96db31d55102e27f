package chainkeeper

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"carbonledger/internal/voterchain"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// The keeper's files in a data directory.
const (
	// rosterFile exists once the list of validators has changed.
	rosterFile = "validators.json"
	// LinksFile has the proofs of forced recoveries, and SignersFile the attestations of the current log.
	LinksFile   = "recoveries"
	SignersFile = "recovery-signers"
)

// Stored is the content of the keeper's files. Nothing in it is verified.
type Stored struct {
	Roster   *voterchain.Roster
	Links    []byte
	Attested voterchain.SignerHistory
}

// Read returns what is readable, also with an error.
func Read(dir string) (s Stored, failed error) {
	read := func(name string) []byte {
		b, err := limited.ReadFile(filepath.Join(dir, name), voterchain.MaxRosterBytes)
		if !errors.Is(err, fs.ErrNotExist) {
			failed = errors.Join(failed, err)
		}
		return b
	}
	s.Links, s.Attested = read(LinksFile), voterchain.DecodeSignerHistory(read(SignersFile))
	if b := read(rosterFile); b != nil {
		var err error
		s.Roster, err = voterchain.ParseRoster(b)
		failed = errors.Join(failed, err)
	}
	return s, failed
}

// save writes the files that differ from what was last saved.
func (k *Keeper) save(saved map[string][]byte) {
	k.mu.Lock()
	files := map[string][]byte{LinksFile: k.links.Encode(), SignersFile: k.history.Encode()}
	// The file may hold the only copy of signatures whose blocks have yet to be replayed.
	if len(k.periods) > 1 && (k.stored == nil || len(k.stored.Chain) <= len(k.own.Chain)) {
		files[rosterFile], _ = json.Marshal(k.own) // it has no value that JSON lacks
	}
	k.mu.Unlock()
	for name, b := range files {
		if len(b) == 0 || bytes.Equal(b, saved[name]) {
			continue
		}
		if err := durable.Replace(filepath.Join(k.c.Dir, name), b, 0o600); err != nil {
			k.c.Logger.Error("cannot store the validator chain", "error", err)
			continue
		}
		saved[name] = b
	}
}
