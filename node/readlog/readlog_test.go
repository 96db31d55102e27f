package readlog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// clock is set by the test.
type clock struct{ time.Time }

func (c *clock) now() time.Time { return c.Time }

func noon(day tx.Day) *clock { return &clock{time.UnixMilli(int64(day.Start())).Add(12 * time.Hour)} }

func open(t *testing.T, dir string, c *clock) *Log {
	t.Helper()
	l, err := Open(Config{Dir: dir, Now: c.now, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// note writes a line about each subject, a minute apart.
func note(t *testing.T, l *Log, c *clock, subjects ...string) {
	t.Helper()
	for _, s := range subjects {
		if err := l.Note(Read{Reader: "hubei", Key: "ed25519:00", Method: "ListHoldings", Subject: s, Height: 7, Allowed: true}); err != nil {
			t.Fatal(err)
		}
		c.Time = c.Add(time.Minute)
	}
}

func closed(t *testing.T, l *Log) {
	t.Helper()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

// subjects of the days, in pages of so many.
func subjects(t *testing.T, l *Log, from, to tx.Day, limit int) (all []string) {
	t.Helper()
	for cursor := ""; ; {
		n := 0
		next, err := l.Reads(from, to, cursor, func(r Read) bool {
			all = append(all, r.Subject)
			n++
			return n < limit
		})
		if err != nil {
			t.Fatal(err)
		}
		if cursor = next; next == "" {
			return all
		}
	}
}

// breaksOf opens a directory and waits until its chain is checked.
func breaksOf(t *testing.T, dir string, c *clock) []string {
	t.Helper()
	var breaks []string
	synctest.Test(t, func(t *testing.T) {
		l := open(t, dir, c)
		synctest.Wait()
		breaks = l.Breaks()
		closed(t, l)
	})
	return breaks
}

func TestLinesOfDays(t *testing.T) {
	dir, c := t.TempDir(), noon(20261216)
	l := open(t, dir, c)
	note(t, l, c, "e01", "e02")
	closed(t, l)
	l = open(t, dir, c) // goes on in the same file
	note(t, l, c, "e03")
	c.Time = noon(20261217).Time
	note(t, l, c, "e04", "e05")
	c.Time = c.Add(-time.Hour) // set back within the day
	note(t, l, c, "e06")
	for _, limit := range []int{1, 2, 100} {
		if got := subjects(t, l, 20261216, 20261217, limit); !slices.Equal(got, []string{"e01", "e02", "e03", "e04", "e05", "e06"}) {
			t.Errorf("in pages of %d: %v", limit, got)
		}
	}
	if got := subjects(t, l, 20261217, 20261230, 100); !slices.Equal(got, []string{"e04", "e05", "e06"}) {
		t.Errorf("of the second day: %v", got)
	}
	closed(t, l)
	if breaks := breaksOf(t, dir, c); len(breaks) > 0 {
		t.Errorf("an untouched log is broken: %v", breaks)
	}
	info, err := os.Stat(filepath.Join(dir, "2026-12-16.jsonl"))
	if err != nil || info.Mode() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
}

// TestChangedLinesShow in the log of an earlier release, which has no manifest.
func TestChangedLinesShow(t *testing.T) {
	first, second := "2026-12-16.jsonl", "2026-12-17.jsonl"
	for name, c := range map[string]struct {
		file   string
		change func(string) string
		want   []string
	}{
		"another reader": {first, func(s string) string { return strings.Replace(s, "hubei", "hunan", 1) }, []string{"2026-12-16, line 2 does not follow"}},
		"a line gone": {first, func(s string) string {
			_, rest, _ := strings.Cut(s, "\n")
			a, b, _ := strings.Cut(rest, "\n")
			_ = a
			return s[:len(s)-len(rest)] + b
		}, []string{"2026-12-16, line 2 does not follow"}},
		"the end of a day": {first, func(s string) string { return s[:strings.LastIndex(strings.TrimSpace(s), "\n")+1] }, []string{"2026-12-17, line 1 does not follow"}},
		"garbage": {second, func(s string) string { return strings.Replace(s, "{", "(", 1) },
			[]string{"2026-12-17, line 1 is not a valid line", "2026-12-17, line 2 does not follow"}},
		"a day gone": {second, nil, []string{"2026-12-18, line 1 does not follow"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir, at := t.TempDir(), noon(20261216)
			l := open(t, dir, at)
			for range 3 {
				note(t, l, at, "e01", "e02", "e03")
				at.Time = at.Add(24 * time.Hour)
			}
			closed(t, l)
			must(t, os.Remove(l.manifestPath()))
			must(t, os.Remove(l.markerPath())) // as the earlier release leaves it
			path := filepath.Join(dir, c.file)
			if c.change == nil {
				if err := os.Remove(path); err != nil {
					t.Fatal(err)
				}
			} else if b, err := os.ReadFile(path); err != nil || os.WriteFile(path, []byte(c.change(string(b))), 0o600) != nil {
				t.Fatal(err)
			}
			got := breaksOf(t, dir, at)
			if len(got) != len(c.want) {
				t.Fatalf("found %q, want %q", got, c.want)
			}
			for i := range got {
				if !strings.HasPrefix(got[i], c.want[i]) {
					t.Errorf("found %q, want %q", got[i], c.want[i])
				}
			}
		})
	}
}

// TestPowerCut: half a line, or zeros in its place, are cut off, and the chain goes on.
func TestPowerCut(t *testing.T) {
	for name, torn := range map[string]string{"half a line": `{"previous":"00`, "zeros": strings.Repeat("\x00", 5000), "a first half": ""} {
		dir, c := t.TempDir(), noon(20261216)
		l := open(t, dir, c)
		note(t, l, c, "e01", "e02")
		closed(t, l)
		file := "2026-12-16.jsonl"
		if torn == "" {
			torn, file = `{"prev`, "2026-12-17.jsonl"
		}
		f, err := os.OpenFile(filepath.Join(dir, file), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.WriteString(torn); errors.Join(err, f.Close()) != nil {
			t.Fatal(err)
		}
		l = open(t, dir, c)
		c.Time = noon(20261217).Time
		note(t, l, c, "e03")
		if got := subjects(t, l, 20261216, 20261217, 9); !slices.Equal(got, []string{"e01", "e02", "e03"}) {
			t.Errorf("after %s: %v", name, got)
		}
		closed(t, l)
		if breaks := breaksOf(t, dir, c); len(breaks) > 0 {
			t.Errorf("after %s: %v", name, breaks)
		}
	}
}

// TestOldDaysGo after half a year, and what is left is whole.
func TestOldDaysGo(t *testing.T) {
	dir, c := t.TempDir(), noon(20260601)
	l := open(t, dir, c)
	for range 200 {
		note(t, l, c, "e01")
		c.Time = c.Add(24*time.Hour - time.Minute)
	}
	days, err := l.segments()
	if err != nil || len(days) != keptDays+1 || days[keptDays].day != 20261217 {
		t.Errorf("%d days are left, the last is %v (%v)", len(days), days[len(days)-1], err)
	}
	closed(t, l)
	if breaks := breaksOf(t, dir, c); len(breaks) > 0 {
		t.Errorf("%v", breaks)
	}
}

// TestRepeatedReads take one line a minute, and one reader cannot fill the disk.
func TestRepeatedReads(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	dir, c := t.TempDir(), noon(20261216)
	l := open(t, dir, c)
	defer func() { closed(t, l) }()
	r := Read{Reader: "e01", Method: "ListMoney", Subject: "e01", Allowed: true}
	for i := range 3 * 60 {
		r.Height = uint64(i)
		if err := l.Note(r); err != nil {
			t.Fatal(err)
		}
		c.Time = c.Add(time.Second)
	}
	if got := subjects(t, l, 20261216, 20261216, 1000); len(got) != 3 {
		t.Errorf("three minutes of reading have %d lines", len(got))
	}
	var err error
	for i := range linesAnHour {
		r.Subject = fmt.Sprint("x", i)
		if err = l.Note(r); err != nil {
			break
		}
	}
	if busy := (interface{ Busy() })(nil); !errors.As(err, &busy) || !strings.Contains(err.Error(), "in the next hour") {
		t.Errorf("after %d lines: %v", linesAnHour, err)
	}
	r.Reader = "e02"
	if err := l.Note(r); err != nil {
		t.Errorf("another reader: %v", err)
	}
	c.Time = c.Add(time.Hour)
	r.Reader = "e01"
	if err := l.Note(r); err != nil {
		t.Errorf("an hour later: %v", err)
	}
}

// TestNoRoomNoLine: who asks is told, and once there is room it goes on.
func TestNoRoomNoLine(t *testing.T) {
	c, full := noon(20261216), errors.New("the disk is full")
	l, err := Open(Config{Dir: t.TempDir(), Now: c.now, Logger: slog.New(slog.DiscardHandler), Room: func() error { return full }})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { closed(t, l) }()
	r := Read{Reader: "e01", Method: "ListMoney", Subject: "e01", Allowed: true}
	if err := l.Note(r); !errors.Is(err, full) {
		t.Errorf("%v", err)
	}
	if err := l.Note(r); !errors.Is(err, full) {
		t.Errorf("the same again: %v", err)
	}
	full = nil
	if err := l.Note(r); err != nil {
		t.Error(err)
	}
}

// BenchmarkNote is what a read costs more.
func BenchmarkNote(b *testing.B) {
	c := noon(20261216)
	l, err := Open(Config{Dir: b.TempDir(), Now: c.now, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	r := Read{Reader: "e01", Key: "ed25519:" + strings.Repeat("00", 32), Method: "ListMoney", Allowed: true}
	for i := 0; b.Loop(); i++ {
		r.Subject, r.Reader = fmt.Sprint(i), fmt.Sprint(i%1000)
		if err := l.Note(r); err != nil && !errors.As(err, new(tooMany)) {
			b.Fatal(err)
		}
	}
	_ = l.Close()
}
