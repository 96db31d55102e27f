package snapshots

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// Sink is a snapshot under construction, and implements raft.SnapshotSink. Write fills it with a snapshot from the
// leader, and Keep with a local checkpoint. A crash before Close leaves a temporary directory, which Open removes.
type Sink struct {
	Meta raft.SnapshotMeta

	store    *Store
	dir      string
	out      vfs.File
	done     bool
	manifest manifest
	// source identifies the database whose checkpoint Keep has copied. It is empty for a snapshot from the leader.
	source string
}

// Create starts a new snapshot, and returns a *Sink. It implements raft.SnapshotStore.
func (s *Store) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, ci uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	if version != 1 { // version 0 has a list of peers instead of a configuration
		return nil, fmt.Errorf("snapshots: a snapshot of version %d", version)
	}
	k := &Sink{store: s, Meta: raft.SnapshotMeta{Version: version, Index: index, Term: term, Configuration: c, ConfigurationIndex: ci}}
	s.mu.Lock()
	defer s.mu.Unlock()
	names, err := s.names()
	if err != nil {
		return nil, err
	}
	// Other snapshots may have the same term and index. This one must sort as the newest.
	prefix, last := fmt.Sprintf("%d-%d-", term, index), 0
	for _, name := range names {
		if number, err := strconv.Atoi(strings.TrimPrefix(name, prefix)); err == nil {
			last = max(last, number)
		}
	}
	k.Meta.ID, k.manifest.Sums = fmt.Sprintf("%s%03d", prefix, last+1), map[string]uint32{}
	k.dir = s.fs.PathJoin(s.dir, k.Meta.ID+unfinished)
	if err := errors.Join(s.fs.RemoveAll(k.dir), s.fs.MkdirAll(k.dir, 0o700)); err != nil {
		return nil, fmt.Errorf("snapshots: make %s: %w", k.dir, err)
	}
	return k, nil
}

// ID returns the snapshot's ID, which is also the name of its directory.
func (k *Sink) ID() string { return k.Meta.ID }

// Write appends the next bytes of a snapshot that the leader is sending.
func (k *Sink) Write(b []byte) (int, error) {
	if k.out == nil {
		var err error
		if k.out, err = k.store.fs.Create(k.store.fs.PathJoin(k.dir, packedFile), vfs.WriteCategoryUnspecified); err != nil {
			return 0, err
		}
	}
	n, err := k.out.Write(bytes.Clone(b)) // a vfs.File may overwrite what it is given, an io.Writer must not
	k.Meta.Size += int64(n)
	m := &k.manifest
	m.Sums[packedFile] = crc32.Update(m.Sums[packedFile], castagnoli, b[:n])
	for i := 0; i < n && len(m.Head) < maxHead && !bytes.HasSuffix(m.Head, []byte("\n")); i++ {
		m.Head = append(m.Head, b[i])
	}
	return n, err
}

// Frozen is a database checkpoint: a directory of immutable files, which Sink.Keep copies into a snapshot.
type Frozen struct {
	fs          vfs.FS
	dir, source string
}

// Freeze calls write to create a database checkpoint in a temporary directory of the store. source identifies the
// database. Between checkpoints of one source, a file with the same name and size that has not been modified counts as
// unchanged, and is not copied again.
func (s *Store) Freeze(source string, write func(dir string) error) (*Frozen, error) {
	return s.FreezeAt(s.fs.PathJoin(s.dir, frozen), source, write)
}

// FreezeAt is like Freeze, but creates the checkpoint in dir. If dir is on the database's file system, the checkpoint
// needs only hard links, wherever the snapshots are. The caller must remove dir after a crash.
func (s *Store) FreezeAt(dir, source string, write func(dir string) error) (*Frozen, error) {
	f := &Frozen{s.fs, dir, source}
	if err := s.fs.RemoveAll(f.dir); err != nil {
		return nil, fmt.Errorf("snapshots: remove %s: %w", f.dir, err)
	}
	return f, write(f.dir)
}

// Release removes the checkpoint's directory.
func (f *Frozen) Release() { _ = f.fs.RemoveAll(f.dir) }

// Keep fills the snapshot with the header line head and a copy of the checkpoint f. It fails if ctx ends first.
func (k *Sink) Keep(ctx context.Context, head []byte, f *Frozen) error {
	fs, s := k.store.fs, k.store
	s.mu.Lock()
	before := s.known[s.newest]
	if s.source != f.source || before != nil && before.damaged {
		before = nil
	}
	s.source = "" // share no files until this snapshot is complete
	s.mu.Unlock()
	k.manifest.Head = bytes.Clone(head)
	err := k.write(ctx, headFile, bytes.NewReader(head))
	if err == nil {
		err = k.copyFiles(ctx, f.dir, before)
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

// copyFiles copies the directory from into the snapshot, and syncs the copies. Files that are unchanged since the
// previous snapshot, before, are hard-linked from it instead. before may be nil.
func (k *Sink) copyFiles(ctx context.Context, from string, before *manifest) error {
	fs := k.store.fs
	to := fs.PathJoin(k.dir, filesDir)
	names, err := listFiles(fs, from)
	if err == nil {
		err = fs.MkdirAll(to, 0o700)
	}
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := k.copyFile(ctx, fs.PathJoin(from, name), path.Join(filesDir, name), before); err != nil {
			return err
		}
	}
	return syncDir(fs, to)
}

func (k *Sink) copyFile(ctx context.Context, from, name string, before *manifest) error {
	fs := k.store.fs
	f, err := fs.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if before == nil {
		return k.write(ctx, name, f)
	}
	// A file that was repaired since it was copied is newer than its copy.
	shared := fs.PathJoin(k.store.dir, before.Label.ID, name)
	if was, err := fs.Stat(shared); err == nil && !was.IsDir() && was.Size() == info.Size() && !info.ModTime().After(was.ModTime()) {
		if fs.Link(shared, fs.PathJoin(k.dir, name)) == nil { // not every file system has hard links
			k.manifest.Sums[name] = before.Sums[name]
			return nil
		}
	}
	return k.write(ctx, name, f)
}

// write adds a file to the snapshot, and records its checksum in the manifest.
func (k *Sink) write(ctx context.Context, name string, content io.Reader) error {
	sum := crc32.New(castagnoli)
	err := writeFile(ctx, k.store.fs, k.store.fs.PathJoin(k.dir, name), io.TeeReader(content, sum))
	k.manifest.Sums[name] = sum.Sum32()
	return err
}

// Close commits the snapshot by renaming its directory, and removes old snapshots. A crash leaves either no snapshot or
// a complete one. The snapshot must be durable on return, because Raft truncates its log next.
func (k *Sink) Close() error {
	if k.done {
		return nil
	}
	k.done = true
	fs, s := k.store.fs, k.store
	err := errors.Join(k.writeLabel(), k.writeManifest())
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
	s.known[k.Meta.ID] = &k.manifest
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
	return k.write(context.Background(), labelFile, bytes.NewReader(b))
}

// Cancel removes an unfinished snapshot.
func (k *Sink) Cancel() error {
	if k.done {
		return nil
	}
	k.done = true
	var err error
	if k.out != nil {
		err = k.out.Close()
	}
	return errors.Join(err, k.store.fs.RemoveAll(k.dir))
}
