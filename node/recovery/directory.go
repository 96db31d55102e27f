package recovery

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// The stores of a data directory, below it.
const (
	stateDir     = "state"
	raftDir      = "raft"
	snapshotsDir = "snapshots"
)

// refounded is the newest refounding in a data directory, nil where there is none.
func refounded(dir string, f *tx.Founding) (*genesis.Refounding, error) {
	r, err := genesis.ReadRefounding(datadir.RefoundingFile(dir), f.Hash)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return r, err
}

// survivor is a copy of a directory's stores with everything executed that is there.
type survivor struct {
	*consensus.Survivor
	log *raftlog.Store
	// dir holds the copies of the stores of source, and config is the validator's without its stores.
	dir, source string
	config      consensus.Config
	// unread has the errors of the copies of the log that could not be read to their end.
	unread []error
}

// openSurvivor copies the stores of dir into work, which is empty, and executes there what
// the directory's Raft log holds. Dir stays as it is.
func openSurvivor(dir, work string, f tx.Founding, v tx.Validator, key tx.PrivateKey) (*survivor, error) {
	return openSurvivorUntil(dir, work, configOf(f, v, key), nil)
}

func configOf(f tx.Founding, v tx.Validator, key tx.PrivateKey) consensus.Config {
	return consensus.Config{
		Name: v.Name, Incarnation: [sha256.Size]byte(v.IncarnationSha256), Key: key, Founding: f, Verifier: tx.NewVerifier(f.Hash),
	}
}

// openStored is openSurvivor that executes nothing, and returns the blocks that only the Raft log has.
func openStored(dir, work string, c consensus.Config) (*survivor, []tailBlock, error) {
	b, err := newBoundary(c.Founding, 1, 0)
	if err != nil {
		return nil, nil, err
	}
	s, err := openSurvivorUntil(dir, work, c, b)
	return s, b.tail, err
}

// openSurvivorUntil is openSurvivor that executes nothing beyond a boundary, which may be nil.
func openSurvivorUntil(dir, work string, c consensus.Config, b *boundary) (*survivor, error) {
	for _, store := range []string{stateDir, raftDir, snapshotsDir} {
		if err := copyTree(filepath.Join(dir, store), filepath.Join(work, store)); err != nil {
			return nil, err
		}
	}
	s, err := openCopy(work, c, b)
	if err != nil {
		return nil, fmt.Errorf("recovery: read what %s has: %w", dir, err)
	}
	s.source = dir
	return s, nil
}

// openCopy opens the stores in a working directory, and creates those that are missing.
func openCopy(dir string, c consensus.Config, b *boundary) (s *survivor, err error) {
	s = &survivor{dir: dir, config: c}
	if s.log, err = raftlog.Open(filepath.Join(dir, raftDir), raftlog.Options{OnFailure: func(error) {}}); err != nil {
		return nil, err
	}
	c.StateDir, c.Log = filepath.Join(dir, stateDir), s.log
	if c.Snapshots, err = snapshots.Open(nil, filepath.Join(dir, snapshotsDir)); err == nil {
		s.Survivor, err = consensus.OpenSurvivorWhile(c, b.wanted())
	}
	if err != nil {
		return nil, errors.Join(err, s.log.Close())
	}
	return s, nil
}

func (s *survivor) close() error { return errors.Join(s.Survivor.Close(), s.log.Close()) }

// tree is the size and root of the ledger's log, or of its first entries if it has more than limit.
func (s *survivor) tree(limit uint64) (c proof.Checkpoint, err error) {
	v, err := s.Ledger().View()
	if err != nil {
		return c, err
	}
	defer v.Close()
	c.Size = min(limit, v.LogSize())
	c.Root, err = proof.Root(c.Size, v.Nodes)
	return c, err
}

// has reports whether the ledger has executed a block with this running hash.
func (s *survivor) has(height uint64, hash []byte) bool {
	own, ok, err := s.Ledger().HashAt(height)
	return err == nil && ok && bytes.Equal(own[:], hash)
}

// separateStores refuses two directories that share a store. A copy from another machine may contain a symbolic
// link that leads to this machine's store here.
func separateStores(dirs []string) error {
	for _, store := range []string{stateDir, raftDir, snapshotsDir} {
		for i, a := range dirs {
			for _, b := range dirs[:i] {
				if same(filepath.Join(a, store), filepath.Join(b, store)) && !same(a, b) {
					return fmt.Errorf("recovery: %s and %s are the same directory: copy the validator's directory again, following symbolic links (cp -aL)",
						filepath.Join(b, store), filepath.Join(a, store))
				}
			}
		}
	}
	return nil
}

func same(a, b string) bool {
	x, err1 := os.Stat(a)
	y, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(x, y)
}
