package readlog

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

const oneDay = 24 * time.Hour

// daily writes one line every step, and leaves the clock one step after the last.
func daily(t *testing.T, l *Log, c *clock, lines int, step time.Duration) {
	t.Helper()
	for range lines {
		note(t, l, c, "daily")
		c.Time = c.Add(step - time.Minute)
	}
}

func fileNames(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func TestWrongClockDeletesNothing(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	for name, c := range map[string]struct {
		years   int
		restart bool
	}{
		"a year ahead": {1, false}, "a year ahead, with restarts": {1, true},
		"decades ahead": {70, true}, "decades behind": {-20, true},
	} {
		t.Run(name, func(t *testing.T) {
			dir, at := t.TempDir(), noon(20260601)
			l := open(t, dir, at)
			defer func() { closed(t, l) }()
			setClock := func(to time.Time) {
				if at.Time = to; c.restart {
					closed(t, l)
					l = open(t, dir, at)
				}
			}
			daily(t, l, at, 200, oneDay)
			before, right := fileNames(t, dir), at.Add(-oneDay+time.Hour)
			for day := range 3 {
				setClock(right.AddDate(c.years, 0, day))
				note(t, l, at, "wrong")
			}
			setClock(right)
			note(t, l, at, "repaired")
			setClock(at.Time)
			note(t, l, at, "again")
			after := fileNames(t, dir)
			if lost := slices.DeleteFunc(before, func(n string) bool { return slices.Contains(after, n) }); len(lost) > 0 {
				t.Errorf("a wrong clock deleted %d days", len(lost))
			}
			for _, limit := range []int{1, 100} {
				got := subjects(t, l, 20261217, 20261217, limit)
				if !slices.Equal(got, []string{"daily", "repaired", "again"}) {
					t.Errorf("the day of the repair, in pages of %d: %v", limit, got)
				}
			}
			if got := subjects(t, l, 20000101, 21000101, 2); len(got) != keptDays+1+3+2 {
				t.Errorf("the whole log has %d lines", len(got))
			}
			if breaks := breaksOf(t, dir, at); len(breaks) > 0 {
				t.Errorf("after the repair: %v", breaks)
			}

			// The misdated files expire in their turn, and do not hold back later ones.
			daily(t, l, at, 220, oneDay)
			if names := fileNames(t, dir); len(names) != keptDays+1 || !strings.HasPrefix(names[0], "2027-01-25") {
				t.Errorf("%d files are left, from %s on", len(names), names[0])
			}
			if breaks := breaksOf(t, dir, at); len(breaks) > 0 {
				t.Errorf("after the expiry: %v", breaks)
			}
		})
	}
}

func TestRarelyWrittenLogExpires(t *testing.T) {
	dir, c := t.TempDir(), noon(20260601)
	l := open(t, dir, c)
	defer func() { closed(t, l) }()
	daily(t, l, c, 100, 10*oneDay)
	if n := len(fileNames(t, dir)); n < keptDays/10+1 || n > keptDays/10+14 {
		t.Errorf("%d files are left", n)
	}
}

func TestSmallStepBackKeepsTheOrder(t *testing.T) {
	dir, c := t.TempDir(), &clock{time.UnixMilli(int64(tx.Day(20261217).Start()))}
	l := open(t, dir, c)
	defer func() { closed(t, l) }()
	note(t, l, c, "e01")
	c.Time = c.Add(-time.Minute - time.Second)
	note(t, l, c, "e02")
	if got := subjects(t, l, 20261217, 20261217, 9); !slices.Equal(got, []string{"e01", "e02"}) {
		t.Errorf("%v", got)
	}
}
