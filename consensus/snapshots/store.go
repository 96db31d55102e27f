// Package snapshots keeps Raft's snapshots on the disk.
//
// A snapshot that was taken here has a copy of each of the ledger's files, so that damage to one
// on the disk is not in both. The files never change: the next snapshot shares the copies, and
// only what is new is written. It is packed while it is sent. A manifest has the checksum of every file.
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

// kept is how many snapshots stay. Older ones go once nobody reads them.
const kept = 2

// A snapshot is a directory. While it is written its name has an ending.
const (
	unfinished = ".tmp"
	frozen     = "frozen" + unfinished
	// labelFile is what Raft has to know of a snapshot: raft.SnapshotMeta as JSON.
	labelFile = "label.json"
	// One that was taken here is a line, which is its caller's, and a directory of files.
	headFile, filesDir = "head", "files"
	// One that a leader sent is a file, as it came.
	packedFile = "packed"
)

// isID matches the name of a snapshot. Other names in the directory, such as lost+found, are not ours.
var isID = regexp.MustCompile(`^\d+-\d+-\d+$`).MatchString

// Store is a raft.SnapshotStore.
type Store struct {
	fs  vfs.FS
	dir string

	mu      sync.Mutex
	readers map[string]int // by the snapshot's name
	known   map[string]*manifest
	// newest is the last snapshot that was taken here since the start, of the store source: names
	// mean the same files there as long as it is open.
	newest, source string
}

// Open opens the snapshots in a directory, or makes it. It removes what a crash has left
// unfinished. A nil fs stands for the machine's.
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

// List is Raft's: the newest snapshot is the first.
func (s *Store) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := s.all()
	return all[:min(len(all), kept)], err
}

// names are those of the snapshots, newest first. One that has vanished from the disk is still among them, as a damaged
// one is. Callers hold the lock.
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

// all are the labels, newest first. Only the newest is needed, so an older one that is damaged is left out. Callers hold
// the lock: an old one may go.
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

// Newest is the size of the newest snapshot as it is sent, and when it was taken; 0 while there is none.
func (s *Store) Newest() (size int64, at time.Time, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := s.all()
	if err != nil || len(all) == 0 {
		return 0, at, err
	}
	info, err := s.fs.Stat(s.fs.PathJoin(s.dir, all[0].ID, labelFile))
	if err != nil {
		return 0, at, fmt.Errorf("snapshots: look at the newest: %w", err)
	}
	return all[0].Size, info.ModTime(), nil
}

// Open is Raft's: a snapshot as it is sent. Its files stay until the reader is closed.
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

// reader may be closed more than once: Raft closes what its user has closed.
type reader struct {
	io.Reader
	close func() error
}

func (r *reader) Close() error { return r.close() }

func (s *Store) release(id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers[id]--; s.readers[id] > 0 {
		return nil
	}
	delete(s.readers, id)
	return s.reap()
}

// reap removes old snapshots, and damaged ones that have a successor, unless they are read.
// A crash in between leaves some of a
// snapshot's files: its label goes first, under a name that the next start removes.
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
