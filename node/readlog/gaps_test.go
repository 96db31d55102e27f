package readlog

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// days have two lines each. The days between them have none.
var days = []tx.Day{20261214, 20261216, 20261218}

func filled(t *testing.T) (*Log, *clock) {
	c := noon(days[0])
	l := open(t, t.TempDir(), c)
	for _, day := range days {
		c.Time = noon(day).Time
		note(t, l, c, "e01", "e02")
	}
	return l, c
}

// rewrite replaces a file by another one.
func rewrite(change func([]byte) []byte) func(string) error {
	return func(path string) error {
		content, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path+".new", change(content), 0o600)
		}
		if err != nil {
			return err
		}
		return os.Rename(path+".new", path)
	}
}

func TestEachDamagedDayIsAGap(t *testing.T) {
	for name, damage := range map[string]func(string) error{
		"healthy":   func(string) error { return nil },
		"copied":    rewrite(bytes.Clone),
		"deleted":   os.Remove,
		"emptied":   func(path string) error { return os.Truncate(path, 0) },
		"torn":      func(path string) error { return os.Truncate(path, 10) },
		"old copy":  rewrite(func(b []byte) []byte { return b[:bytes.IndexByte(b, '\n')+1] }),
		"first one": rewrite(func(b []byte) []byte { return bytes.Replace(b, []byte("e01"), []byte("e09"), 1) }),
		"last one":  rewrite(func(b []byte) []byte { return bytes.Replace(b, []byte("e02"), []byte("e09"), 1) }),
	} {
		for _, damaged := range days {
			for _, running := range []bool{true, false} {
				t.Run(fmt.Sprint(name, " ", damaged, " ", running), func(t *testing.T) {
					healthy := name == "healthy" || name == "copied"
					l, c := filled(t)
					verify := func() {
						t.Helper()
						for day := days[0] - 1; day <= days[2]+1; day++ {
							if gaps := l.Gaps(day, day); len(gaps) > 0 != (day == damaged && !healthy) {
								t.Errorf("%s has the gaps %q", day, gaps)
							}
						}
						if breaks := l.Breaks(); len(breaks) == 0 != healthy {
							t.Errorf("the breaks are %q", breaks)
						}
					}
					if gaps := l.Gaps(0, lastDay); len(gaps) > 0 {
						t.Errorf("before the damage: %q", gaps)
					}
					if !running {
						closed(t, l)
					}
					must(t, damage(l.path(segment{day: damaged})))
					if !running {
						l = open(t, l.c.Dir, c)
					}
					verify()
					note(t, l, c, "next", "next", "next") // they must neither be lost nor hide the gap
					closed(t, l)
					l = open(t, l.c.Dir, c)
					verify()
					if got := subjects(t, l, days[2], days[2], 2); len(got) < 3 || got[len(got)-3] != "next" {
						t.Errorf("after the damage: %v", got)
					}
					closed(t, l)
				})
			}
		}
	}
}

func TestDeletedDirectoryIsAGapUntilRestored(t *testing.T) {
	for _, running := range []bool{true, false} {
		l, c := filled(t)
		dir, backup := l.c.Dir, filepath.Join(t.TempDir(), "backup")
		if !running {
			closed(t, l)
		}
		must(t, os.Rename(dir, backup))
		if !running {
			l = open(t, dir, c)
		}
		if gaps := l.Gaps(days[0], days[2]); len(gaps) != len(days) || len(subjects(t, l, days[0], days[2], 9)) != 0 {
			t.Errorf("running %t: %q", running, gaps)
		}
		note(t, l, c, "e03")
		must(t, os.CopyFS(dir, os.DirFS(backup)))
		got := subjects(t, l, days[2], days[2], 9)
		if gaps := l.Gaps(days[0], days[2]); len(gaps) > 0 || !slices.Equal(got, []string{"e01", "e02", "e03"}) {
			t.Errorf("running %t, restored: %q, %v", running, gaps, got)
		}
		closed(t, l)
	}
}

func TestExpiryIsAGapOnlyForItsDays(t *testing.T) {
	dir, c := t.TempDir(), noon(20260601)
	l := open(t, dir, c)
	daily(t, l, c, 1, oneDay)
	must(t, os.Remove(l.path(segment{day: 20260601}))) // this gap expires too
	daily(t, l, c, 199, oneDay)
	for _, manifest := range []string{"kept", "of the earlier release"} {
		closed(t, l)
		if manifest != "kept" { // that release has only the directory
			moved := filepath.Join(t.TempDir(), "reads")
			must(t, os.Rename(dir, moved))
			dir = moved
		}
		l = open(t, dir, c)
		expired, kept := l.Gaps(20260619, 20260619), l.Gaps(20260620, 20261231)
		if len(expired) != 1 || len(kept) > 0 || len(l.Breaks()) > 0 {
			t.Errorf("manifest %s: %q, %q, %q", manifest, expired, kept, l.Breaks())
		}
	}
	closed(t, l)
}

func TestDamagedManifestIsAGapUntilRestored(t *testing.T) {
	for name, damage := range map[string]func(string) error{
		"deleted":      os.Remove,
		"emptied":      func(path string) error { return os.Truncate(path, 0) },
		"torn":         func(path string) error { return os.Truncate(path, 30) },
		"only a head":  rewrite(func(b []byte) []byte { return b[:bytes.IndexByte(b, '\n')+1] }),
		"no head":      rewrite(func(b []byte) []byte { return b[bytes.IndexByte(b, '\n')+1:] }),
		"no last line": rewrite(func(b []byte) []byte { return b[:bytes.LastIndexByte(b[:len(b)-1], '\n')+1] }),
		"changed":      rewrite(func(b []byte) []byte { return bytes.Replace(b, []byte("12-18"), []byte("12-1X"), 1) }),
	} {
		for _, withFiles := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " ", withFiles), func(t *testing.T) {
				l, c := filled(t)
				closed(t, l)
				backup, err := os.ReadFile(l.manifestPath())
				must(t, err)
				must(t, damage(l.manifestPath()))
				if withFiles {
					must(t, os.RemoveAll(l.c.Dir))
				}
				for range 2 { // neither a later start nor later lines hide the gap
					l = open(t, l.c.Dir, c)
					c.Time = c.Add(oneDay)
					note(t, l, c, "next")
					last, later := l.Gaps(days[2], days[2]), l.Gaps(days[2]+1, lastDay)
					if len(last) == 0 || len(l.Breaks()) == 0 || len(later) > 0 {
						t.Errorf("the last day: %q; later: %q; breaks: %q", last, later, l.Breaks())
					}
					closed(t, l)
				}
				must(t, os.WriteFile(l.manifestPath(), backup, 0o600))
				l = open(t, l.c.Dir, c)
				if gaps := l.Gaps(0, lastDay); len(gaps) > 0 != withFiles {
					t.Errorf("restored: %q", gaps)
				}
				closed(t, l)
			})
		}
	}
}

func TestGapOfALostManifestExpires(t *testing.T) {
	l, c := filled(t)
	closed(t, l)
	must(t, os.Remove(l.manifestPath()))
	closed(t, open(t, l.c.Dir, c)) // this start writes no line
	c.Time = c.Add(oneDay)
	l = open(t, l.c.Dir, c)
	defer closed(t, l)
	daily(t, l, c, keptDays, oneDay)
	if len(l.Breaks()) != 1 || len(l.Gaps(days[2]+1, lastDay)) > 0 {
		t.Errorf("on the last day: %q", l.Breaks())
	}
	daily(t, l, c, 1, oneDay)
	if len(l.Breaks()) > 0 {
		t.Errorf("after the last day: %q", l.Breaks())
	}
}

func TestBreaksNoticeAChangeWithoutAQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := filled(t)
		defer closed(t, l)
		synctest.Wait()
		must(t, rewrite(bytes.ToUpper)(l.path(segment{day: days[1]})))
		time.Sleep(checkEvery)
		synctest.Wait()
		if len(l.Breaks()) == 0 {
			t.Error("no break was found")
		}
	})
}
