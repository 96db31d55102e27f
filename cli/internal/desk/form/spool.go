package form

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// ErrSpool means that a form's files could not be written to the temporary directory.
var ErrSpool = errors.New("cannot keep the chosen files")

// Spool keeps the files of one form in a temporary file until they are uploaded. The zero value is empty.
type Spool struct {
	file *os.File
	size int64
	// linked is set if the system cannot remove an open file. Elsewhere even a crash leaves nothing behind.
	linked bool
	files  map[string]*io.SectionReader
}

func (s *Spool) Write(b []byte) (n int, err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "carbonledger-desk-"); err != nil {
			return 0, fmt.Errorf("%w: %w", ErrSpool, err)
		}
		s.linked, s.files = os.Remove(s.file.Name()) != nil, map[string]*io.SectionReader{}
	}
	n, err = s.file.Write(b)
	if s.size += int64(n); err != nil {
		return n, fmt.Errorf("%w: %w", ErrSpool, err)
	}
	return n, nil
}

// endFile records that the last size bytes are the file with this hash.
func (s *Spool) endFile(sum []byte, size int64) {
	if size > 0 {
		s.files[fmt.Sprintf("%x", sum)] = io.NewSectionReader(s.file, s.size-size, size)
	}
}

// Content returns the file with a hexadecimal SHA-256, or nil.
func (s *Spool) Content(sum string) *io.SectionReader { return s.files[sum] }

// Discard deletes the files. It may be repeated, and called on nil.
func (s *Spool) Discard() {
	if s != nil && s.file != nil && s.file.Close() == nil && s.linked {
		_ = os.Remove(s.file.Name()) // the system cleans its temporary directory
	}
}
