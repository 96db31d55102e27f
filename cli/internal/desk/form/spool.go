package form

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
)

// ErrSpool means that a form's files could not be written to the temporary directory.
var ErrSpool = errors.New("cannot keep the chosen files")

// Spool keeps the files of one form in temporary files until they are uploaded. The zero value is empty.
type Spool struct {
	// own receives what is written. held has it, and those shared with other spools.
	own   *tempFile
	held  map[*tempFile]bool
	files map[string]section
}

// tempFile is deleted when the last spool that holds it is discarded.
type tempFile struct {
	file *os.File
	size int64
	// linked is set if the system cannot remove an open file. Elsewhere even a crash leaves nothing behind.
	linked  bool
	holders atomic.Int32
}

type section struct {
	of           *tempFile
	offset, size int64
}

func (s *Spool) Write(b []byte) (int, error) {
	if s.own == nil {
		file, err := os.CreateTemp("", "carbonledger-desk-")
		if err != nil {
			return 0, fmt.Errorf("%w: %w", ErrSpool, err)
		}
		s.own = &tempFile{file: file, linked: os.Remove(file.Name()) != nil}
		s.hold(s.own)
	}
	n, err := s.own.file.Write(b)
	if s.own.size += int64(n); err != nil {
		return n, fmt.Errorf("%w: %w", ErrSpool, err)
	}
	return n, nil
}

func (s *Spool) hold(t *tempFile) {
	if s.held == nil {
		s.held, s.files = map[*tempFile]bool{}, map[string]section{}
	}
	if !s.held[t] {
		s.held[t] = true
		t.holders.Add(1)
	}
}

// endFile records that the last size bytes are the file with this hash.
func (s *Spool) endFile(sum []byte, size int64) {
	if size > 0 {
		s.files[hex.EncodeToString(sum)] = section{s.own, s.own.size - size, size}
	}
}

// Share adds files of another spool without copying them. It does nothing if either spool is nil.
func (s *Spool) Share(from *Spool, files ...Upload) {
	if s == nil || from == nil {
		return
	}
	for _, f := range files {
		sum := hex.EncodeToString(f.Sha256)
		if part, ok := from.files[sum]; ok {
			s.hold(part.of)
			s.files[sum] = part
		}
	}
}

// Content returns the file with a hexadecimal SHA-256, or nil.
func (s *Spool) Content(sum string) *io.SectionReader {
	if part, ok := s.files[sum]; ok {
		return io.NewSectionReader(part.of.file, part.offset, part.size)
	}
	return nil
}

// Discard deletes the files that no other spool shares. It may be repeated, and called on nil.
func (s *Spool) Discard() {
	if s == nil {
		return
	}
	for t := range s.held {
		if t.holders.Add(-1) == 0 && t.file.Close() == nil && t.linked {
			_ = os.Remove(t.file.Name()) // the system cleans its temporary directory
		}
	}
	*s = Spool{}
}
