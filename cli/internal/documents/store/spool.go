package store

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"syscall"

	"carbonledger/state/disk"
)

// spoolReserve stays free for the catalog, which shares the spool's disk.
const spoolReserve = 32 << 20

// Spool is a local directory for files in transit. Stores only receive complete and verified files from it.
// The zero value uses the system's temporary directory.
type Spool struct {
	dir      string
	reserved atomic.Int64
}

// NewSpool empties or creates the directory, which no other process may use.
func NewSpool(dir string) (*Spool, error) {
	return &Spool{dir: dir}, errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700))
}

// Receive copies size bytes, verifies them against the hash at the end of the key, and passes them to use. It returns
// ErrDamaged if they have another hash.
func (s *Spool) Receive(key string, from io.Reader, size int64, use func(*io.SectionReader) error) error {
	need := spoolReserve + s.reserved.Add(2*size) // the default store is on this disk too
	defer s.reserved.Add(-2 * size)
	dir := cmp.Or(s.dir, os.TempDir())
	if free, err := disk.Free(dir); err == nil && free < uint64(need) {
		return &Fault{"spool", fmt.Errorf("%s has %d bytes free and needs %d: %w", dir, free, need, syscall.ENOSPC)}
	}
	f, err := os.CreateTemp(s.dir, "")
	if err != nil {
		return &Fault{"spool", err}
	}
	defer os.Remove(f.Name())
	defer f.Close()
	n, err := verify(key, io.LimitReader(from, size), f)
	if e, ok := errors.AsType[*os.PathError](err); ok && e.Path == f.Name() {
		return &Fault{"spool", err}
	} else if err != nil {
		return err
	}
	return use(io.NewSectionReader(f, 0, n))
}
