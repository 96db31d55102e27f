package readlog

import (
	"bufio"
	"bytes"
	"crypto/sha256"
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

// mostBreaks bounds what is told of a log that is broken everywhere.
const mostBreaks = 20

// check walks over all lines that were there when the log was opened, and tells where one
// is not what the next one says.
func (l *Log) check() {
	l.mu.Lock()
	end := l.last
	l.mu.Unlock()
	days, err := l.segments()
	if err != nil {
		l.broken(err.Error())
		return
	}
	var last []byte // nothing is known of what stood before the first file
	for _, day := range days {
		if last, err = l.checkDay(day, last, end); err != nil {
			l.broken(err.Error())
		}
		if bytes.Equal(last, end[:]) {
			return
		}
	}
}

// checkDay returns the hash of the day's last line, at most that of end.
func (l *Log) checkDay(day segment, last []byte, end [sha256.Size]byte) ([]byte, error) {
	f, err := os.Open(l.path(day))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // its time was over
	}
	if err != nil {
		return last, err
	}
	defer f.Close()
	r := bufio.NewReader(f)
	for number := 1; ; number++ {
		b, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return last, nil
		}
		if err != nil {
			return last, fmt.Errorf("%s: %w", day, err)
		}
		select {
		case <-l.stop:
			return end[:], nil
		default:
		}
		_, previous, err := decode(b)
		switch {
		case err != nil:
			l.broken(fmt.Sprintf("%s, line %d is no line of a read log", day, number))
		case last != nil && !bytes.Equal(previous, last):
			l.broken(fmt.Sprintf("%s, line %d does not follow what stands before it: that was changed, or lines are missing", day, number))
		}
		sum := sha256.Sum256(b)
		if last = sum[:]; sum == end {
			return last, nil
		}
	}
}

func (l *Log) broken(where string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.breaks) < mostBreaks {
		l.breaks = append(l.breaks, where)
		l.c.Logger.Error("readlog: the chain is broken", "where", where)
	}
}

// Breaks are the places where the chain was found broken since Open.
func (l *Log) Breaks() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.breaks)
}

// pageBytes bounds what one call of Reads looks at.
const pageBytes = 16 << 20

// Reads hands over the lines of the days from … to, from a cursor on that an earlier call
// returned, until take has enough or a page was looked at; next is "" at the end. A line
// that cannot be read is passed over: Breaks has it.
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
