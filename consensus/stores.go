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

// stores manages the ledger's state directory. That has a subdirectory for each generation of the state, and the file
// CURRENT, which names the live one. Restoring a snapshot unpacks the next generation beside the live one, and switches
// to it with one atomic rename.
type stores struct {
	fs   vfs.FS
	dir  string
	open func(dir string) (*state.Ledger, error)
	fail func(error)

	// retiring counts the goroutines that are closing and removing replaced generations.
	retiring sync.WaitGroup
	// preparing is held while a snapshot is unpacked into the next generation, or made the live one.
	preparing sync.Mutex
	// abandoned counts the generation numbers after the live one that failed attempts to unpack a snapshot have used
	// up. A failed store keeps the lock on its path, so no number is tried twice. preparing guards it.
	abandoned uint64

	// mu guards the fields below it. A restore changes live and generation with both mu and preparing held.
	mu         sync.RWMutex
	live       *state.Ledger
	generation uint64
	prepared   *preparedState
}

const (
	currentFile = "CURRENT"
	// frozenDir holds the checkpoint that is being copied into a snapshot. It is in the state directory, so that the
	// checkpoint can consist of hard links.
	frozenDir = "frozen.tmp"
	// arrivingPrefix begins the name of the temporary file of a snapshot that is being received. The sender's name
	// follows.
	arrivingPrefix = "arriving-"
)

// sweepable reports whether a name in the state directory is a generation of the state or one of this package's
// temporary files. Only those may be removed at startup.
func sweepable(name string) bool {
	generation := len(name) >= 8 && strings.Trim(name, "0123456789") == ""
	return generation || name == currentFile+".new" || name == frozenDir || strings.HasPrefix(name, arrivingPrefix)
}

func newStores(c *Config, fail func(error)) *stores {
	s := &stores{fs: c.FS, dir: c.StateDir, fail: fail}
	s.open = func(dir string) (*state.Ledger, error) {
		return state.Open(dir, c.Founding, c.Verifier, state.Options{
			FS: c.FS, CheckConservation: c.CheckConservation, OnFailure: func(err error) {
				if s.isLive(dir) { // a damaged snapshot from a peer must not stop this node
					fail(err)
				}
			},
		})
	}
	return s
}

// openLive opens the ledger that CURRENT names, or creates the first generation if there is none. It removes all other
// generations and temporary files.
func (s *stores) openLive() error {
	// Sync the parent too. Otherwise a crash could lose the directory, with everything that was flushed into it.
	if err := errors.Join(s.fs.MkdirAll(s.dir, 0o700), syncDir(s.fs, s.fs.PathDir(s.dir))); err != nil {
		return fmt.Errorf("consensus: make %s: %w", s.dir, err)
	}
	generation, err := s.readCurrent()
	if errors.Is(err, os.ErrNotExist) {
		// This is the first start, or an earlier one crashed before it wrote CURRENT. Nothing has been acknowledged
		// from this directory in either case.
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

// writeCurrent atomically and durably makes the file CURRENT name the given generation of the state. A crash leaves
// either the old generation live or the new one.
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

// InstallState moves the ledger directory store into the state directory dir, which must hold no state yet, and makes
// it the live generation. The move is the commit point: after a crash before CURRENT is written, the next start adopts
// the moved ledger as the first generation.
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

// LiveState returns the path of the live ledger within a node's state directory dir. It is for tools that read the
// ledger while the node is stopped.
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

// sweep removes the temporary files and every generation of the state except live. A crash leaves such a generation
// between unpacking and switching, or between switching and removing.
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

// ledger returns the live ledger. A snapshot restore may close it while the caller uses it; the caller then calls
// ledger again.
func (s *stores) ledger() *state.Ledger {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.live
}

// hashAt returns the live ledger's running hash at a height. The bool is false if the ledger has not reached that
// height.
func (s *stores) hashAt(height uint64) (tx.ID, bool, error) { return s.ledger().HashAt(height) }

// liveBytes returns the total size of the live ledger's files. It is approximate, because files are created and removed
// meanwhile.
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

// restore reads a snapshot and makes its content the live ledger. It returns only after the switch is durable, because
// Raft truncates its log next.
func (s *stores) restore(from io.Reader) error {
	_, head, err := readSnapshotHead(from)
	if err != nil {
		return err
	}
	return s.restoreContent(head, from)
}

// restoreContent durably replaces the live ledger with the snapshot whose head has been read, and whose archive follows
// in from. It uses the state that prepare has unpacked, if there is one. A ledger that was rebuilt from an archive and
// already has the snapshot's blocks is kept instead.
func (s *stores) restoreContent(head snapshotHead, from io.Reader) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if l := s.ledger(); !l.IndexKnown() && l.Head().Height >= head.Height {
		own, ok, err := l.HashAt(head.Height)
		if err == nil && ok && bytes.Equal(own[:], head.Hash) {
			// Keep the rebuilt ledger: it may have later blocks, and know validators that the snapshot does not.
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
	// The new generation must be durable before CURRENT names it.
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

// unpack extracts a snapshot's archive into the next generation's directory, and returns it as an open ledger. It
// verifies that the ledger matches head, and reads every record. The ledger is not live yet, so the next start removes
// it after a crash. The caller must hold s.preparing.
func (s *stores) unpack(head snapshotHead, from io.Reader) (_ *state.Ledger, err error) {
	dir := s.path(s.generation + 1 + s.abandoned)
	defer func() {
		if err != nil {
			s.abandoned++
			err = errors.Join(err, s.fs.RemoveAll(dir))
		}
	}()
	// Remove what an earlier attempt has left.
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

// preparedState is a received snapshot that has been unpacked and verified, and waits for Raft to restore it.
type preparedState struct {
	head   snapshotHead
	ledger *state.Ledger
}

// prepare unpacks and verifies the received snapshot in file, and keeps the resulting ledger for the restore if accept
// returns nil. It runs before Raft stores the snapshot, because the next start restores the newest stored snapshot,
// which must therefore be intact.
func (s *stores) prepare(file string, head snapshotHead, accept func(*state.Ledger) error) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	s.takePrepared(snapshotHead{}) // discards an earlier snapshot that Raft did not restore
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

// takePrepared removes and returns the ledger that prepare has unpacked for the snapshot with this head, or nil if
// there is none. It closes a ledger that was prepared for any other snapshot, so the zero head just discards it.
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

// retire closes a replaced ledger and removes its directory in the background, so that the caller does not wait for the
// ledger's readers. The next start removes any files that remain.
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

// besideState returns the path of the named file in the parent of the state directory.
func (s *stores) besideState(name string) string {
	return s.fs.PathJoin(s.fs.PathDir(s.dir), name)
}

// writeJSON atomically and durably replaces the named file in the parent of the state directory with v as JSON.
func (s *stores) writeJSON(name string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	fs := s.fs
	path := s.besideState(name)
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
