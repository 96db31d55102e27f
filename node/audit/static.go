package audit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"carbonledger/tx/durable"
	"carbonledger/tx/proof"
)

// static is a directory that gets the static form of a log, readable by its owner
// alone: entries show everyone's transactions.
type static struct {
	dir string
	mu  sync.Mutex
	// touched are the directories whose lists of files have changed.
	touched map[string]bool
}

func newStatic(dir string) *static { return &static{dir: dir, touched: map[string]bool{}} }

// kept is a directory as a Store.
type kept struct {
	Directory
	to *static
}

// NewDirectory keeps a copy of a log in a directory, readable by its owner alone. It is
// made where it is not there.
func NewDirectory(dir string) (Store, error) {
	return &kept{Directory(dir), newStatic(dir)}, writable(dir)
}

func (k *kept) Create(_ context.Context, path string, content []byte) error {
	return k.to.put(path, content)
}

func (k *kept) Tidy(_ context.Context, full proof.Tile) error {
	if err := os.RemoveAll(k.to.path(full.Path() + ".p")); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	return nil
}

func (k *kept) Publish(_ context.Context, note []byte) error { return k.to.publish(note) }

func (k *kept) Put(_ context.Context, path string, content *io.SectionReader) error {
	b, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	return k.to.commit(path, b)
}

func (k *kept) Delete(_ context.Context, path string) error { return os.Remove(k.to.path(path)) }

// writable makes a directory and a file in it, which is gone again: whoever wants
// something kept is told that it cannot be before the work.
func writable(dir string) error {
	err := os.MkdirAll(dir, 0o700)
	if err == nil {
		var f *os.File
		if f, err = os.CreateTemp(dir, ".probe-"); err == nil {
			err = errors.Join(f.Close(), os.Remove(f.Name()))
		}
	}
	if err != nil {
		return fmt.Errorf("audit: nothing can be saved in %s: %w", dir, err)
	}
	return nil
}

func (s *static) path(name string) string { return filepath.Join(s.dir, filepath.FromSlash(name)) }

// put writes a file of the log. One that is there already stays as it is if it is
// the same, and is never written over if it is not: it may be the evidence.
func (s *static) put(name string, content []byte) error {
	switch old, err := readFile(s.path(name)); {
	case err == nil && bytes.Equal(old, content):
		return nil
	case err == nil:
		return fmt.Errorf("audit: %s in %s is another one than the log's: it is of another network, damaged, or one of two histories; it stays as it is: save into an empty directory, and keep this copy if nobody can say why they differ", name, s.dir)
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("audit: %w", err)
	}
	return s.replace(name, content)
}

func (s *static) replace(name string, content []byte) error {
	path := s.path(name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	s.mu.Lock()
	for dir := filepath.Dir(path); len(dir) >= len(filepath.Clean(s.dir)); dir = filepath.Dir(dir) {
		s.touched[dir] = true
		if dir == filepath.Dir(dir) {
			break
		}
	}
	s.mu.Unlock()
	return replacePrivate(path, content)
}

// publish writes the checkpoint, after everything that it covers is on the disk. A
// crash before the end leaves the older one, or none, and files that the next run
// finds right.
func (s *static) publish(signed []byte) error { return s.commit(proof.CheckpointPath, signed) }

// commit replaces a file after all earlier ones are on the disk.
func (s *static) commit(name string, content []byte) error {
	if err := s.sync(); err != nil {
		return err
	}
	if err := s.replace(name, content); err != nil {
		return err
	}
	return s.sync()
}

func (s *static) sync() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for dir := range s.touched {
		if err := durable.SyncDirectory(dir); err != nil {
			return fmt.Errorf("audit: %w", err)
		}
	}
	clear(s.touched)
	return nil
}

// replacePrivate replaces a file by one that only its owner may read.
func replacePrivate(path string, content []byte) error {
	if err := durable.Replace(path, content, 0o600); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	return nil
}
