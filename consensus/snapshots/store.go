// Package snapshots keeps Raft's snapshots on the disk.
//
// A locally taken snapshot has its own copy of each of the ledger's files, so that disk damage does not affect both.
// The files are immutable, so the next snapshot hard-links the existing copies and writes only new files. A snapshot is
// packed into a tar archive while it is sent. A manifest has the checksum of every file.
package snapshots

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// kept is how many snapshots are retained. Older ones are removed once they have no reader.
const kept = 2

// These are the names in the store's directory. Each snapshot is a subdirectory, whose name has the suffix unfinished
// until the snapshot is complete. frozen is the directory of a database checkpoint.
const (
	unfinished = ".tmp"
	frozen     = "frozen" + unfinished
	// labelFile names the file that holds a snapshot's label: its raft.SnapshotMeta as JSON.
	labelFile = "label.json"
	// A locally taken snapshot consists of headFile, with a header line that the caller supplies, and filesDir, with
	// the database's files.
	headFile, filesDir = "head", "files"
	// packedFile holds a snapshot that was received from the leader, byte for byte as it was sent.
	packedFile = "packed"
)

// isID reports whether a name is a snapshot ID. The store ignores other names in its directory, such as lost+found.
var isID = regexp.MustCompile(`^\d+-\d+-\d+$`).MatchString

// Store is a raft.SnapshotStore.
type Store struct {
	fs  vfs.FS
	dir string

	mu      sync.Mutex
	readers map[string]int // by the snapshot's name
	known   map[string]*manifest
	// newest is the ID of the last snapshot taken locally since Open, and source identifies the database that it was
	// copied from. The next snapshot of that source may share its files, because an open database does not reuse file
	// names.
	newest, source string
}

// Open opens the snapshot store in dir, and creates dir if needed. It removes unfinished snapshots that a crash has
// left. A nil fs means the operating system's file system.
func Open(fs vfs.FS, dir string) (*Store, error) {
	if fs == nil {
		fs = vfs.Default
	}
	s := &Store{fs: fs, dir: dir, readers: map[string]int{}, known: map[string]*manifest{}}
	err := errors.Join(fs.MkdirAll(dir, 0o700), syncDir(fs, fs.PathDir(dir)))
	if err != nil {
		return nil, fmt.Errorf("snapshots: make %s: %w", dir, err)
	}
	names, err := fs.List(dir)
	for _, name := range names {
		if id, ok := strings.CutSuffix(name, unfinished); ok && isID(id) || name == frozen {
			err = errors.Join(err, fs.RemoveAll(fs.PathJoin(dir, name)))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("snapshots: clean %s: %w", dir, err)
	}
	return s, nil
}

// List returns the metadata of the retained snapshots, newest first. It implements raft.SnapshotStore.
func (s *Store) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := s.all()
	return all[:min(len(all), kept)], err
}

// names returns the IDs of the snapshots, newest first. It includes damaged snapshots, and known ones that have
// vanished from the disk. The caller must hold s.mu.
func (s *Store) names() ([]string, error) {
	names, err := s.fs.List(s.dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("snapshots: list %s: %w", s.dir, err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !isID(name) || s.known[name] != nil })
	names = slices.AppendSeq(names, maps.Keys(s.known))
	slices.SortFunc(names, func(x, y string) int {
		a, b := labelFromID(x), labelFromID(y)
		return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Index, a.Index), cmp.Compare(len(y), len(x)), cmp.Compare(y, x))
	})
	return names, nil
}

// all returns the metadata of all snapshots, newest first. It omits damaged older snapshots, because only the newest is
// needed. The caller must hold s.mu, so that no snapshot is removed meanwhile.
func (s *Store) all() (all []*raft.SnapshotMeta, err error) {
	names, err := s.names()
	for i, name := range names {
		if m, err := s.describe(name); err == nil && (i == 0 || !m.damaged) {
			all = append(all, m.label())
		} else if i == 0 {
			return nil, err
		}
	}
	return all, err
}

// Newest returns the newest snapshot's size in bytes as sent to a peer, and the time at which it was written. The size
// is 0 if there is no snapshot.
func (s *Store) Newest() (size int64, at time.Time, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := s.all()
	if err != nil || len(all) == 0 {
		return 0, at, err
	}
	info, err := s.fs.Stat(s.fs.PathJoin(s.dir, all[0].ID, labelFile))
	if err != nil {
		return 0, at, fmt.Errorf("snapshots: stat the newest snapshot: %w", err)
	}
	return all[0].Size, info.ModTime(), nil
}

// Open returns a snapshot's metadata and its content in the wire format. The snapshot is not removed until the reader
// is closed. Open implements raft.SnapshotStore.
func (s *Store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m, err := s.describe(id)
	if err != nil {
		return nil, nil, err
	}
	content := packed(s.fs, s.fs.PathJoin(s.dir, id), m)
	s.readers[id]++
	return m.label(), &reader{content, sync.OnceValue(func() error { return errors.Join(content.Close(), s.release(id)) })}, nil
}

// reader is the content of an open snapshot. Close is idempotent, because both Raft and the state machine call it.
type reader struct {
	io.Reader
	close func() error
}

func (r *reader) Close() error { return r.close() }

// release drops one reader of a snapshot. After the last reader, it removes the snapshots that are no longer needed.
func (s *Store) release(id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers[id]--; s.readers[id] > 0 {
		return nil
	}
	delete(s.readers, id)
	return s.reap()
}

// reap removes old snapshots, and damaged ones that have a successor, unless they are being read. It first renames a
// directory as unfinished, so that a crash cannot leave a partial snapshot under a valid ID. The caller must hold s.mu.
func (s *Store) reap() error {
	names, err := s.names()
	for i, id := range names {
		if m := s.known[id]; i == 0 || s.readers[id] > 0 || i < kept && (m == nil || !m.damaged) {
			continue
		}
		delete(s.known, id)
		path := s.fs.PathJoin(s.dir, id)
		err := s.fs.Rename(path, path+unfinished)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err := errors.Join(err, syncDir(s.fs, s.dir), s.fs.RemoveAll(path+unfinished)); err != nil {
			return fmt.Errorf("snapshots: remove %s: %w", path, err)
		}
	}
	return err
}

func syncDir(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func readFile(fs vfs.FS, path string) ([]byte, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}
