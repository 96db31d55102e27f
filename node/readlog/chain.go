package readlog

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"carbonledger/tx"
)

// decode reads a line, and the hash that it gives of the one before.
func decode(b []byte) (Read, []byte, error) {
	var e line
	if err := json.Unmarshal(b, &e); err != nil {
		return Read{}, nil, err
	}
	previous, err := hex.DecodeString(e.Previous)
	if err != nil {
		return Read{}, nil, err
	}
	at, err := time.Parse("2006-01-02T15:04:05.000-07:00", e.Time)
	return Read{tx.Instant(at.UnixMilli()), e.Reader, e.Key, e.Method, e.Subject, e.Height, e.Allowed}, previous, err
}

// pageBytes bounds what one call of Reads looks at.
const pageBytes = 16 << 20

// Reads hands over the lines of the days from … to, from a cursor on that an earlier call
// returned, until take has enough or a page was looked at; next is "" at the end. A line
// that cannot be read is passed over: Gaps reports it.
func (l *Log) Reads(from, to tx.Day, cursor string, take func(Read) (more bool)) (next string, err error) {
	first, offset := segment{day: from}, int64(0)
	if cursor != "" {
		name, rest, _ := strings.Cut(cursor, " ")
		var ok bool
		first, ok = parseSegment(name)
		if offset, err = strconv.ParseInt(rest, 10, 64); !ok || err != nil || offset < 0 {
			return "", fmt.Errorf("readlog: %q is not a cursor", cursor)
		}
	}
	all, err := l.segments()
	if err != nil {
		return "", err
	}
	slices.SortFunc(all, dateOrder)
	left := int64(pageBytes)
	for _, s := range all {
		if dateOrder(s, first) < 0 || s.day > to {
			continue
		}
		if s != first {
			offset = 0
		}
		end, whole, err := l.readDay(s, offset, &left, take)
		if err != nil || !whole {
			return fmt.Sprintf("%s %d", s, end), err
		}
	}
	return "", nil
}

// readDay returns where it ended, and whether the day was read to its end.
func (l *Log) readDay(day segment, offset int64, left *int64, take func(Read) bool) (int64, bool, error) {
	f, err := os.Open(l.path(day))
	if errors.Is(err, fs.ErrNotExist) {
		return offset, true, nil
	}
	if err != nil {
		return offset, false, fmt.Errorf("readlog: %w", err)
	}
	defer f.Close()
	r := bufio.NewReader(io.NewSectionReader(f, offset, 1<<62))
	for {
		b, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return offset, true, nil // half a line is being written
		}
		if err != nil {
			return offset, false, fmt.Errorf("readlog: %w", err)
		}
		offset, *left = offset+int64(len(b)), *left-int64(len(b))
		if read, _, err := decode(b); err == nil && !take(read) || *left <= 0 {
			return offset, false, nil
		}
	}
}
