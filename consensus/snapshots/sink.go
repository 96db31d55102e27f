package snapshots

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// Sink is a snapshot that is being made: of what a leader sends, written to it, or of what is
// frozen here, given to Keep. Until it is closed a crash leaves what the next start removes.
type Sink struct {
	Meta raft.SnapshotMeta

	store *Store
	dir   string
	out   vfs.File
	over  bool
	// source is the store whose files it has copied.
	source string
}

// Create is Raft's.
func (s *Store) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, ci uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	if version != 1 { // a version 0 has a list of peers in the place of its configuration
		return nil, fmt.Errorf("snapshots: a snapshot of version %d", version)
	}
	k := &Sink{store: s, Meta: raft.SnapshotMeta{Version: version, Index: index, Term: term, Configuration: c, ConfigurationIndex: ci}}
	s.mu.Lock()
	defer s.mu.Unlock()
	for n := 1; ; n++ { // a second one may end with the same entry
		k.Meta.ID = fmt.Sprintf("%d-%d-%03d", term, index, n)
		if _, err := s.fs.Stat(s.fs.PathJoin(s.dir, k.Meta.ID)); errors.Is(err, os.ErrNotExist) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("snapshots: look for %s: %w", k.Meta.ID, err)
		}
	}
	k.dir = s.fs.PathJoin(s.dir, k.Meta.ID+unfinished)
	if err := errors.Join(s.fs.RemoveAll(k.dir), s.fs.MkdirAll(k.dir, 0o700)); err != nil {
		return nil, fmt.Errorf("snapshots: make %s: %w", k.dir, err)
	}
	return k, nil
}

// ID is the snapshot's name.
func (k *Sink) ID() string { return k.Meta.ID }

// Write takes a part of what a leader sends.
func (k *Sink) Write(b []byte) (int, error) {
	if k.out == nil {
		var err error
		if k.out, err = k.store.fs.Create(k.store.fs.PathJoin(k.dir, packedFile), vfs.WriteCategoryUnspecified); err != nil {
			return 0, err
		}
	}
	n, err := k.out.Write(bytes.Clone(b)) // a vfs.File may overwrite what it is given, an io.Writer must not
	k.Meta.Size += int64(n)
	return n, err
}

// Frozen is a directory of files that do not change any more, of the store source.
type Frozen struct {
	fs          vfs.FS
	dir, source string
}

// Freeze has a store write its checkpoint. A file that its later checkpoints have under the same
// name, as long and not written since, is the same file.
func (s *Store) Freeze(source string, write func(dir string) error) (*Frozen, error) {
	return s.FreezeAt(s.fs.PathJoin(s.dir, frozen), source, write)
}

// FreezeAt is Freeze into a given directory. On the source's file system a checkpoint needs only hard links, wherever
// the snapshots are. The caller removes the directory after a crash.
func (s *Store) FreezeAt(dir, source string, write func(dir string) error) (*Frozen, error) {
	f := &Frozen{s.fs, dir, source}
	if err := s.fs.RemoveAll(f.dir); err != nil {
		return nil, fmt.Errorf("snapshots: remove %s: %w", f.dir, err)
	}
	return f, write(f.dir)
}

// Release removes the files.
func (f *Frozen) Release() { _ = f.fs.RemoveAll(f.dir) }

// Keep makes the snapshot of a line and of frozen files. It writes until ctx ends.
func (k *Sink) Keep(ctx context.Context, head []byte, f *Frozen) error {
	fs, s := k.store.fs, k.store
	s.mu.Lock()
	before := ""
	if s.source == f.source {
		before = fs.PathJoin(s.dir, s.newest, filesDir)
	}
	s.source = "" // until this one is whole
	s.mu.Unlock()
	err := writeFile(ctx, fs, fs.PathJoin(k.dir, headFile), bytes.NewReader(head))
	if err == nil {
		err = copyFiles(ctx, fs, f.dir, fs.PathJoin(k.dir, filesDir), before)
	}
	if err == nil {
		k.Meta.Size, err = packedSize(fs, k.dir)
	}
	if err != nil {
		return fmt.Errorf("snapshots: keep the files of %s: %w", k.Meta.ID, err)
	}
	k.source = f.source
	return nil
}

// copyFiles copies a directory. What the copy before has under the same name, and as long, is
// shared with it. Everything is on the disk when it returns.
func copyFiles(ctx context.Context, fs vfs.FS, from, to, before string) error {
	names, err := listFiles(fs, from)
	if err == nil {
		err = fs.MkdirAll(to, 0o700)
	}
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := copyFile(ctx, fs, fs.PathJoin(from, name), fs.PathJoin(to, name), fs.PathJoin(before, name)); err != nil {
			return err
		}
	}
	return syncDir(fs, to)
}

func copyFile(ctx context.Context, fs vfs.FS, from, to, before string) error {
	f, err := fs.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	// A file that was repaired since it was copied is newer than its copy.
	if was, err := fs.Stat(before); err == nil && !was.IsDir() && was.Size() == info.Size() && !info.ModTime().After(was.ModTime()) {
		if fs.Link(before, to) == nil { // not every file system has hard links
			return nil
		}
	}
	return writeFile(ctx, fs, to, f)
}

// Close puts the snapshot in its place. Before the rename a crash leaves none, after the sync a
// whole one. Raft cuts its log next.
func (k *Sink) Close() error {
	if k.over {
		return nil
	}
	k.over = true
	fs, s := k.store.fs, k.store
	err := k.writeLabel()
	if k.out != nil {
		err = errors.Join(err, k.out.Sync(), k.out.Close())
	}
	if err == nil {
		err = errors.Join(syncDir(fs, k.dir), fs.Rename(k.dir, fs.PathJoin(s.dir, k.Meta.ID)))
	}
	if err == nil {
		err = syncDir(fs, s.dir)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("snapshots: store %s: %w", k.Meta.ID, err), fs.RemoveAll(k.dir))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if k.source != "" {
		s.newest, s.source = k.Meta.ID, k.source
	}
	return s.reap()
}

func (k *Sink) writeLabel() error {
	b, err := json.Marshal(&k.Meta)
	if err != nil {
		return err
	}
	return writeFile(context.Background(), k.store.fs, k.store.fs.PathJoin(k.dir, labelFile), bytes.NewReader(b))
}

// Cancel removes an unfinished snapshot.
func (k *Sink) Cancel() error {
	if k.over {
		return nil
	}
	k.over = true
	var err error
	if k.out != nil {
		err = k.out.Close()
	}
	return errors.Join(err, k.store.fs.RemoveAll(k.dir))
}
