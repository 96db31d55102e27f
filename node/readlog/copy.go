package readlog

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"carbonledger/internal/readbackup"
	"carbonledger/tx"
)

// logClosed refuses a read that could be missing from the backup's final copy.
type logClosed struct{}

func (logClosed) Error() string {
	return "this validator was removed and its read log is closed: stop using it"
}

// Busy has the client ask another node.
func (logClosed) Busy() {}

// Copy returns the lines after a cursor of an earlier page, in the order of the chain. It passes over lost lines, which
// the chain shows. If the validator was removed, the log is closed: Note then accepts only queries of the log itself.
func (l *Log) Copy(cursor string, removed bool) (*readbackup.Page, error) {
	l.mu.Lock()
	l.closed = removed
	p := &readbackup.Page{
		Last: hex.EncodeToString(l.newest().last[:]), Time: tx.Instant(l.c.Now().UnixMilli()), Lost: l.lost, Ended: removed,
	}
	expired, files := l.expired, []file{}
	for _, f := range l.files {
		files = append(files, *f)
	}
	l.mu.Unlock()
	if len(files) == 0 {
		p.Next = cursor
		return p, nil
	}
	var name, link string
	var offset int64
	_, _ = fmt.Sscanf(cursor, "%s %d %q", &name, &offset, &link) // the first one is empty
	at, _ := parseSegment(name)
	i := slices.IndexFunc(files, func(f file) bool { return f.segment == at && offset >= 0 && offset <= f.size })
	if i < 0 || !l.continues(&files[i], offset, link) {
		i, offset, p.Rewound = 0, 0, at.day > expired
		for i < len(files)-1 && files[i].day < at.day {
			i++
		}
	}
	if offset == files[i].size && i < len(files)-1 {
		i, offset = i+1, 0
	}
	f := &files[i]
	b, err := l.bytesAt(f, offset, readbackup.PartBytes)
	p.Day, p.Lines = f.day, b[:bytes.LastIndexByte(b, '\n')+1]
	if offset += int64(len(p.Lines)); len(p.Lines) == 0 {
		offset = f.size
	}
	p.Next = fmt.Sprintf("%s %d %q", f.segment, offset, l.linkAt(f, offset))
	return p, err
}

// continues reports whether a file has the same lines before an offset as when linkAt returned link, as far as it can
// be read.
func (l *Log) continues(f *file, offset int64, link string) bool {
	found := l.linkAt(f, offset)
	return found == link || found == "" || link == ""
}

// linkAt returns the hash of the line that ends at an offset, as the chain has it. It is empty if it cannot be read.
func (l *Log) linkAt(f *file, offset int64) string {
	if offset == f.size {
		return hex.EncodeToString(f.last[:])
	}
	b, _ := l.bytesAt(f, offset, maxLine)
	return readbackup.Link(b)
}

// bytesAt reads what remains of the bytes that were written to a file.
func (l *Log) bytesAt(f *file, offset, most int64) ([]byte, error) {
	content, err := os.Open(l.path(f.segment))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	defer content.Close()
	return io.ReadAll(io.NewSectionReader(content, offset, min(most, f.size-offset)))
}

// Parse returns the reads in copied lines. It passes over a line that cannot be read, where the copy has a gap.
func Parse(lines []byte) (all []Read) {
	for b := range bytes.Lines(lines) {
		if r, _, err := decode(b); err == nil {
			all = append(all, r)
		}
	}
	return all
}
