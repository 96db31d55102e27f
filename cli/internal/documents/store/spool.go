package store

import (
	"cmp"
	"errors"
	"io"
	"os"
)

// spoolReserve stays free for the catalog, which shares the spool's disk.
const spoolReserve = 32 << 20

// Spool is a local directory for files in transit. Stores only receive complete and verified files from it.
// The zero value uses the system's temporary directory, and keeps no reserve for an inbox.
type Spool struct{ dir string }

// NewSpool empties or creates the directory, which no other process may use.
func NewSpool(dir string) (*Spool, error) {
	return &Spool{dir: dir}, errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700))
}

// Receive copies size bytes, verifies them against the hash at the end of the key, and passes them to use. It returns
// ErrDamaged if they have another hash.
func (s *Spool) Receive(key string, from io.Reader, size int64, use func(*io.SectionReader) error) error {
	dir := cmp.Or(s.dir, os.TempDir())
	need, release := claim(dir, 2*size) // the default store is on this disk too
	defer release()
	if err := checkSpace(dir, spoolReserve+need, s.dir != "" && isUpload(key)); err != nil {
		return &Fault{Role: "spool", Cause: err}
	}
	f, err := os.CreateTemp(s.dir, "")
	if err != nil {
		return &Fault{Role: "spool", Cause: err}
	}
	defer os.Remove(f.Name())
	defer f.Close()
	n, err := verify(key, io.LimitReader(from, size), f)
	if e, ok := errors.AsType[*os.PathError](err); ok && e.Path == f.Name() {
		return &Fault{Role: "spool", Cause: err}
	} else if err != nil {
		return err
	}
	return use(io.NewSectionReader(f, 0, n))
}
