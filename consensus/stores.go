package consensus

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"

	"carbonledger/consensus/snapshots"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// stores is the place of the ledger's stores on disk: one directory for each
// generation, and the file CURRENT that names the live one. Restoring a
// snapshot unpacks the next generation beside the live one and switches by one
// rename.
type stores struct {
	fs   vfs.FS
	dir  string
	open func(dir string) (*state.Ledger, error)
	fail func(error)

	retiring sync.WaitGroup
	// preparing is held while the next generation is made.
	preparing sync.Mutex
	// abandoned counts the generations after the live one that could not be made. A failed store keeps the lock on its
	// path, so no number is tried twice. preparing guards it.
	abandoned uint64

	mu         sync.RWMutex
	live       *state.Ledger
	generation uint64
	prepared   *preparedState
}

const (
	currentFile = "CURRENT"
	// frozenDir holds the checkpoint that a snapshot is copying. It is beside the state, so that it can be hard links.
	frozenDir = "frozen.tmp"
	// arrivingPrefix begins the name of a snapshot that is being received.
	arrivingPrefix = "arriving-"
)

// sweepable reports whether a name in the state directory is a generation or one of our temporary files.
func sweepable(name string) bool {
	generation := len(name) >= 8 && strings.Trim(name, "0123456789") == ""
	return generation || name == currentFile+".new" || name == frozenDir || strings.HasPrefix(name, arrivingPrefix)
}

func newStores(c *Config, fail func(error)) *stores {
	s := &stores{fs: c.FS, dir: c.StateDir, fail: fail}
	s.open = func(dir string) (*state.Ledger, error) {
		return state.Open(dir, c.Founding, c.Verifier, state.Options{
			FS: c.FS, CheckConservation: c.CheckConservation, OnFailure: func(err error) {
				if s.isLive(dir) { // a snapshot that is damaged is its sender's trouble
					fail(err)
				}
			},
		})
	}
	return s
}

// openLive opens the live generation, or founds the first.
func (s *stores) openLive() error {
	// Its name is on the disk as well: else a crash would take all that was flushed.
	if err := errors.Join(s.fs.MkdirAll(s.dir, 0o700), syncDir(s.fs, s.fs.PathDir(s.dir))); err != nil {
		return fmt.Errorf("consensus: make %s: %w", s.dir, err)
	}
	generation, err := s.readCurrent()
	if errors.Is(err, os.ErrNotExist) {
		// Never started here, or it crashed before CURRENT was written: what a
		// generation holds then was never acknowledged to anyone.
		generation, err = 1, s.writeCurrent(1)
	}
	if err != nil {
		return err
	}
	if err := s.sweep(generation); err != nil {
		return err
	}
	s.generation = generation
	s.live, err = s.open(s.path(generation))
	return err
}

func (s *stores) isLive(dir string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return dir == s.path(s.generation)
}

func (s *stores) path(generation uint64) string {
	return s.fs.PathJoin(s.dir, fmt.Sprintf("%08d", generation))
}

func (s *stores) readCurrent() (uint64, error) {
	f, err := s.fs.Open(s.fs.PathJoin(s.dir, currentFile))
	if err != nil {
		return 0, fmt.Errorf("consensus: open %s: %w", currentFile, err)
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	if err != nil {
		return 0, fmt.Errorf("consensus: read %s: %w", currentFile, err)
	}
	n, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("consensus: %s names no generation: %q: remove the directory %s, it is rebuilt from the snapshot and the log",
			s.fs.PathJoin(s.dir, currentFile), b, s.dir)
	}
	return n, nil
}

// writeCurrent switches to a generation. A crash before the rename leaves the
// old one, after it the new one; the directory's sync makes it last.
func (s *stores) writeCurrent(generation uint64) error {
	name := s.fs.PathJoin(s.dir, currentFile)
	err := func() error {
		f, err := s.fs.Create(name+".new", vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintln(f, generation); err != nil {
			return errors.Join(err, f.Close())
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			return err
		}
		if err := s.fs.Rename(name+".new", name); err != nil {
			return err
		}
		return syncDir(s.fs, s.dir)
	}()
	if err != nil {
		return fmt.Errorf("consensus: switch to state %d: %w", generation, err)
	}
	return nil
}

// InstallState makes a store the live generation of a state directory that holds
// none. Moved, it is there for good: a crash before CURRENT is written leaves what a
// start takes for the first generation.
func InstallState(dir, store string) error {
	s := &stores{fs: vfs.Default, dir: dir}
	if err := s.fs.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("consensus: make %s: %w", dir, err)
	}
	if err := s.fs.Rename(store, s.path(1)); err != nil {
		return fmt.Errorf("consensus: move the state to %s: %w", s.path(1), err)
	}
	if err := errors.Join(syncDir(s.fs, dir), syncDir(s.fs, s.fs.PathDir(dir))); err != nil {
		return fmt.Errorf("consensus: sync %s: %w", dir, err)
	}
	return s.writeCurrent(1)
}

// LiveState is the store of the live generation in a node's state directory, for
// those who read it while no node runs.
func LiveState(dir string) (string, error) {
	s := &stores{fs: vfs.Default, dir: dir}
	generation, err := s.readCurrent()
	return s.path(generation), err
}

func syncDir(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// sweep removes generations that are not live: left by a crash between
// unpacking and switching, or between switching and removing.
func (s *stores) sweep(live uint64) error {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return fmt.Errorf("consensus: list %s: %w", s.dir, err)
	}
	for _, name := range names {
		path := s.fs.PathJoin(s.dir, name)
		if !sweepable(name) || path == s.path(live) {
			continue
		}
		if err := s.fs.RemoveAll(path); err != nil {
			return fmt.Errorf("consensus: remove %s: %w", path, err)
		}
	}
	return nil
}

// ledger is the live one. It may be closed under its user by a restore, which
// then asks again.
func (s *stores) ledger() *state.Ledger {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.live
}

// hashAt is this replica's running hash at a height.
func (s *stores) hashAt(height uint64) (tx.ID, bool, error) { return s.ledger().HashAt(height) }

// liveBytes is about the size of the live ledger's files, which come and go meanwhile.
func (s *stores) liveBytes() (size uint64) {
	s.mu.RLock()
	dir := s.path(s.generation)
	s.mu.RUnlock()
	names, _ := s.fs.List(dir)
	for _, name := range names {
		if info, err := s.fs.Stat(s.fs.PathJoin(dir, name)); err == nil {
			size += uint64(info.Size())
		}
	}
	return size
}

// restore makes a snapshot's content the live ledger. It returns only after
// the switch is durable, because Raft cuts its log next.
func (s *stores) restore(from io.Reader) error {
	_, head, err := readSnapshotHead(from)
	if err != nil {
		return err
	}
	return s.restoreContent(head, from)
}

// restoreContent is restore once the snapshot's head is read.
func (s *stores) restoreContent(head snapshotHead, from io.Reader) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if l := s.ledger(); !l.IndexKnown() && l.Head().Height >= head.Height {
		own, ok, err := l.HashAt(head.Height)
		if err == nil && ok && bytes.Equal(own[:], head.Hash) {
			// It was rebuilt, and has more: it knows validators that the snapshot does not.
			s.takePrepared(snapshotHead{})
			return l.CountFrom(head.Height, head.Index)
		}
	}
	fresh := s.takePrepared(head)
	if fresh == nil {
		var err error
		if fresh, err = s.unpack(head, from); err != nil {
			return err
		}
	}
	next := s.generation + 1 + s.abandoned
	// The new generation is on the disk before CURRENT names it.
	if err := syncDir(s.fs, s.dir); err != nil {
		return errors.Join(fmt.Errorf("consensus: sync %s: %w", s.dir, err), fresh.Close())
	}
	if err := s.writeCurrent(next); err != nil {
		return errors.Join(err, fresh.Close())
	}
	s.mu.Lock()
	old, oldDir := s.live, s.path(s.generation)
	s.live, s.generation, s.abandoned = fresh, next, 0
	s.mu.Unlock()
	s.retire(old, oldDir)
	return nil
}

// unpack makes the next generation of a snapshot's content, and reads all of it. It is
// not the live one: a crash here leaves what the next start sweeps.
func (s *stores) unpack(head snapshotHead, from io.Reader) (_ *state.Ledger, err error) {
	dir := s.path(s.generation + 1 + s.abandoned)
	defer func() {
		if err != nil {
			s.abandoned++
			err = errors.Join(err, s.fs.RemoveAll(dir))
		}
	}()
	// What a crashed attempt left is of no use.
	if err := s.fs.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("consensus: remove %s: %w", dir, err)
	}
	if err := snapshots.Unpack(s.fs, dir, from); err != nil {
		return nil, blameSnapshot(err)
	}
	if err := checkTables(s.fs, dir); err != nil {
		return nil, blameSnapshot(err)
	}
	fresh, err := s.open(dir)
	if err != nil {
		return nil, blameSnapshot(err)
	}
	if h := fresh.Head(); h.Height != head.Height || !bytes.Equal(h.Hash, head.Hash) || fresh.AppliedIndex() != head.Index {
		return nil, errors.Join(damagedSnapshot{fmt.Errorf("it says height %d and hash %x, its content is at height %d with hash %x",
			head.Height, head.Hash, h.Height, h.Hash)}, fresh.Close())
	}
	if err := fresh.Scrub(nil); err != nil {
		return nil, blameSnapshot(errors.Join(err, fresh.Close()))
	}
	return fresh, nil
}

// preparedState is a state that was made of a snapshot as it arrived.
type preparedState struct {
	head   snapshotHead
	ledger *state.Ledger
}

// prepare makes a state of a snapshot's file before Raft stores it: the newest stored one
// is what the next start restores, so that it must be whole.
func (s *stores) prepare(file string, head snapshotHead, accept func(*state.Ledger) error) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	s.takePrepared(snapshotHead{}) // of one that Raft did not take
	f, err := s.fs.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, _, err := readSnapshotHead(f); err != nil {
		return err
	}
	l, err := s.unpack(head, f)
	if err != nil {
		return err
	}
	if err := accept(l); err != nil {
		return errors.Join(err, l.Close())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepared = &preparedState{head, l}
	return nil
}

// takePrepared is the state that was prepared under this head, nil where there is none.
// Another one is closed.
func (s *stores) takePrepared(head snapshotHead) *state.Ledger {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.prepared
	s.prepared = nil
	switch {
	case r == nil:
		return nil
	case r.head.Height == head.Height && r.head.Index == head.Index && bytes.Equal(r.head.Hash, head.Hash):
		return r.ledger
	}
	if err := r.ledger.Close(); err != nil {
		s.fail(fmt.Errorf("consensus: close a discarded snapshot: %w", err))
	}
	return nil
}

// retire closes a ledger that is not live any more and removes its files. It
// does not wait for those who still read it. What it leaves the next start
// sweeps.
func (s *stores) retire(old *state.Ledger, dir string) {
	s.retiring.Go(func() {
		if err := errors.Join(old.Close(), s.fs.RemoveAll(dir)); err != nil {
			s.fail(fmt.Errorf("consensus: remove the replaced state: %w", err))
		}
	})
}

func (s *stores) close() error {
	s.retiring.Wait()
	s.takePrepared(snapshotHead{})
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.live.Close()
}

// besideState is the path of a file in the directory that holds the state directory.
func (s *stores) besideState(name string) string {
	return s.fs.PathJoin(s.fs.PathDir(s.dir), name)
}

// writeJSON replaces a file beside the state directory, atomically and durably.
func (s *stores) writeJSON(name string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	fs, path := s.fs, s.besideState(name)
	f, err := fs.Create(path+".tmp", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(append(b, '\n'))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := fs.Rename(path+".tmp", path); err != nil {
		return err
	}
	return syncDir(fs, fs.PathDir(path))
}
