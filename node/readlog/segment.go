package readlog

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// segment identifies one file of the log. The chain runs through the files by series, and within a series by day.
type segment struct {
	// series counts how often the clock has gone back to an earlier day, or the newest file was found altered.
	series uint64
	day    tx.Day
}

// String returns the file's name without its suffix: DAY in series 0, else DAY.SERIES.
func (s segment) String() string {
	if s.series == 0 {
		return s.day.String()
	}
	return fmt.Sprintf("%s.%d", s.day, s.series)
}

func parseSegment(name string) (s segment, ok bool) {
	day, series, _ := strings.Cut(name, ".")
	s.series, _ = strconv.ParseUint(series, 10, 64) // the comparison below refuses a malformed number
	s.day, _ = tx.ParseDay(day)
	return s, s.day.Valid() && s.String() == name
}

// next returns the segment for a line of the given day that follows a line in s.
func (s segment) next(day tx.Day) segment {
	if day < s.day {
		s.series++
	}
	s.day = day
	return s
}

func chainOrder(a, b segment) int {
	return cmp.Or(cmp.Compare(a.series, b.series), cmp.Compare(a.day, b.day))
}

func dateOrder(a, b segment) int {
	return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.series, b.series))
}

func (l *Log) path(s segment) string { return filepath.Join(l.c.Dir, s.String()+suffix) }

// segments lists the log's files in the order of the chain.
func (l *Log) segments() (all []segment, err error) {
	entries, err := os.ReadDir(l.c.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("readlog: %w", err)
	}
	for _, e := range entries {
		name, isLog := strings.CutSuffix(e.Name(), suffix)
		if s, ok := parseSegment(name); ok && isLog {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, chainOrder)
	return all, nil
}
