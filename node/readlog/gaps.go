package readlog

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"carbonledger/tx"
)

const (
	// mostBreaks bounds the report on a log that is broken everywhere.
	mostBreaks = 20
	// checkEvery is the interval at which files that were changed from outside are read again.
	checkEvery = time.Minute
	lastDay    = tx.Day(math.MaxInt32)
)

// gap is a place where lines were lost or changed. It affects the days from since to that of its file.
type gap struct {
	since tx.Day
	text  string
}

// Breaks returns the present gaps in the days that should still be kept. It reads no file, so a change that leaves a
// file at least as long appears up to a minute later.
func (l *Log) Breaks() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gaps(0, lastDay)
}

// Gaps returns why reads of a period may be missing, including their expiry. It first verifies the period's files
// that have not been verified since Open or since they were changed.
func (l *Log) Gaps(from, to tx.Day) []string {
	l.check(from, to)
	l.mu.Lock()
	defer l.mu.Unlock()
	all := l.gaps(from, to)
	if l.expired != 0 && from <= l.expired {
		all = append(all, fmt.Sprintf("the days up to %s are no longer kept: ask for a later period", l.expired))
	}
	return all
}

// gaps needs the mutex.
func (l *Log) gaps(from, to tx.Day) (all []string) {
	if l.lost > l.expired && from <= l.lost {
		all = append(all, fmt.Sprintf("%s was missing or damaged, so lines up to %s may be lost", filepath.Base(l.manifestPath()), l.lost))
	}
	for _, f := range l.files {
		if f.day < from {
			continue
		}
		found := f.breaks
		if !l.observe(f) {
			found = []gap{{f.day, fmt.Sprintf("the file of %s is missing", f.segment)}}
		} else if f.info.Size() < f.size {
			found = []gap{{f.day, fmt.Sprintf("the file of %s has only %d of its %d bytes", f.segment, f.info.Size(), f.size)}}
		}
		for _, g := range found {
			if g.since <= to && len(all) < mostBreaks {
				all = append(all, g.text)
			}
		}
	}
	return all
}

// watch keeps Breaks up to date, and logs each new one.
func (l *Log) watch() {
	var logged []string
	for {
		l.check(0, lastDay)
		breaks := l.Breaks()
		for _, where := range breaks {
			if !slices.Contains(logged, where) {
				l.c.Logger.Error("readlog: the chain is broken", "where", where)
			}
		}
		logged = breaks
		select {
		case <-l.stop:
			return
		case <-time.After(checkEvery):
		}
	}
}

// check verifies the files of a period, and the next one, whose first line links to them.
func (l *Log) check(from, to tx.Day) {
	l.mu.Lock()
	files := slices.Clone(l.files)
	l.mu.Unlock()
	previous := &file{}
	for _, f := range files {
		if f.day >= from && min(previous.day, f.day) <= to {
			l.checkFile(f, previous)
		}
		previous = f
	}
}

func (l *Log) checkFile(f, previous *file) {
	l.checking.Lock()
	defer l.checking.Unlock()
	l.mu.Lock()
	due := l.observe(f) && !f.checked
	f.checked = true
	written := *f
	l.mu.Unlock()
	if !due {
		return
	}
	link, breaks, err := l.verify(&written)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err != nil:
		f.checked = false
		breaks = append(breaks, gap{f.day, fmt.Sprintf("the file of %s cannot be read", f.segment)})
	case link == nil || bytes.Equal(link, previous.last[:]):
	case previous.day != 0:
		breaks = append(breaks, unlinked(min(previous.day, f.day), f.segment, 1))
	case l.expired == 0: // the earlier files were deleted before there was a manifest
		l.expired = (f.day.Start() - 1).Day()
	}
	f.breaks = breaks
}

func unlinked(since tx.Day, s segment, line int) gap {
	return gap{since, fmt.Sprintf("%s, line %d does not follow what stands before it: that was changed, or lines are missing", s, line)}
}

// verify follows the chain through what was written to a file. link is the hash with which its first line begins.
func (l *Log) verify(f *file) (link []byte, breaks []gap, err error) {
	content, err := os.Open(l.path(f.segment))
	if err != nil {
		return nil, nil, err
	}
	defer content.Close()
	r := bufio.NewReader(io.LimitReader(content, f.size))
	var last [sha256.Size]byte
	for number := 1; len(breaks) < mostBreaks; number++ {
		select {
		case <-l.stop:
			return link, breaks, nil
		default:
		}
		b, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, nil, err
		}
		_, previous, err := decode(b)
		switch {
		case err != nil:
			breaks = append(breaks, gap{f.day, fmt.Sprintf("%s, line %d is not a valid line of a read log", f.segment, number)})
		case number == 1:
			link = previous
		case !bytes.Equal(previous, last[:]):
			breaks = append(breaks, unlinked(f.day, f.segment, number))
		}
		last = sha256.Sum256(b)
	}
	if f.size > 0 && last != f.last {
		breaks = append(breaks, gap{f.day, fmt.Sprintf("the file of %s does not end with the line that was written last", f.segment)})
	}
	return link, breaks, nil
}
