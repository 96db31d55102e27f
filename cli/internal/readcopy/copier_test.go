package readcopy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/longtest"
	"carbonledger/internal/readbackup"
	"carbonledger/node/readlog"
	"carbonledger/tx"
)

const day = 24 * time.Hour

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// metered counts the bytes that are written, and fails the write with the number failAt.
type metered struct {
	store.Backend
	puts, failAt int
	bytes        int64
}

func (m *metered) Put(ctx context.Context, key string, content *io.SectionReader) error {
	if m.puts++; m.puts == m.failAt {
		return errors.New("the disk is full")
	}
	m.bytes += content.Size()
	return m.Backend.Put(ctx, key, content)
}

// world is one validator and its backup. The clocks of the backup and of the ledger differ from now by their skews.
type world struct {
	*testing.T
	now                    time.Time
	backupSkew, ledgerSkew time.Duration
	id, data, backup       string
	others                 []string
	removed                bool
	log                    *readlog.Log
	store                  *metered
	copier                 *Copier
	// noted has the subjects that were read, by day.
	noted map[tx.Day][]string
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, id: "wuhan-1/01", data: t.TempDir(), backup: t.TempDir(), noted: map[tx.Day][]string{}}
	w.now = time.UnixMilli(int64(tx.Day(2026_06_01).Start())).Add(12 * time.Hour)
	w.store = &metered{Backend: store.Directory(w.backup)}
	w.copier = &Copier{
		Validators: []readbackup.Get{w.serve}, To: &privatebackup.Backup{Root: w.store},
		Now: func() time.Time { return w.now.Add(w.backupSkew) },
	}
	w.restart(func() {})
	t.Cleanup(func() { must(t, w.log.Close()) })
	return w
}

func (w *world) today() tx.Day { return tx.Instant(w.now.UnixMilli()).Day() }

func (w *world) file(d tx.Day) string { return filepath.Join(w.data, "reads", d.String()+".jsonl") }

func (w *world) restart(meanwhile func()) {
	if w.log != nil {
		must(w.T, w.log.Close())
	}
	meanwhile()
	var err error
	w.log, err = readlog.Open(readlog.Config{
		Dir: filepath.Join(w.data, "reads"), Now: func() time.Time { return w.now }, Logger: slog.New(slog.DiscardHandler),
	})
	must(w.T, err)
}

// serve answers as the API does.
func (w *world) serve(_ context.Context, path string) ([]byte, error) {
	u, err := url.Parse(path)
	if err != nil {
		return nil, err
	}
	p, err := w.log.Copy(u.Query().Get("cursor"), w.removed)
	if err = errors.Join(err, w.log.Note(readlog.Read{Reader: "auditor", Method: readbackup.Method, Subject: "*"})); err != nil {
		return nil, err
	}
	p.Log, p.Current, p.LedgerTime = w.id, append(w.others, w.id), tx.Instant(w.now.Add(w.ledgerSkew).UnixMilli())
	page, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	return json.Marshal(map[string][]byte{"copy": page})
}

func (w *world) read(count int) {
	for range count {
		w.now = w.now.Add(time.Millisecond)
		subject := fmt.Sprint("e", w.now.UnixMilli())
		must(w.T, w.log.Note(readlog.Read{Reader: "ministry", Method: "ListHoldings", Subject: subject, Allowed: true}))
		w.noted[w.today()] = append(w.noted[w.today()], subject)
	}
}

// copy allows one round for the copy's own line.
func (w *world) copy() {
	w.Helper()
	_ = w.copier.Round(w.Context())
	must(w.T, w.copier.Round(w.Context()))
}

// restored returns what the backup answers for one day.
func (w *world) restored(d tx.Day, q readbackup.Query) (subjects []string, gaps string) {
	for q.From, q.To = d, d; ; {
		a := readbackup.Read(w.Context(), w.copier.To.Read, q)
		for _, r := range readlog.Parse(a.Lines) {
			if r.Reader == "ministry" {
				subjects = append(subjects, r.Subject)
			}
		}
		if gaps += strings.Join(a.Gaps, "; "); !a.Readable {
			gaps += "unreadable"
		}
		if q.Cursor = a.Next; q.Cursor == "" {
			return slices.Compact(slices.Sorted(slices.Values(subjects))), gaps
		}
	}
}

// want checks a day of a validator that is gone. Without a gap, the backup must have exactly the reads of that day.
func (w *world) want(d tx.Day, gap string) []string {
	w.Helper()
	got, gaps := w.restored(d, readbackup.Query{Former: []string{w.id}})
	if !strings.Contains(gaps, gap) || gap == "" && (gaps != "" || !slices.Equal(got, w.noted[d])) {
		w.Errorf("%s: %d of %d reads, with the gaps %q; want %q", d, len(got), len(w.noted[d]), gaps, gap)
	}
	return got
}

func (w *world) verify() error {
	_, err := readbackup.Verify(w.Context(), w.copier.To.Read)
	return err
}

func TestFaultsOfTheValidatorNeverShortenTheBackup(t *testing.T) {
	type fault func(w *world, older string)
	faults := map[string]fault{
		"none":              func(*world, string) {},
		"file deleted":      func(w *world, _ string) { must(w.T, os.Remove(w.file(w.today()))) },
		"file emptied":      func(w *world, _ string) { must(w.T, os.Truncate(w.file(w.today()), 0)) },
		"file cut":          func(w *world, _ string) { must(w.T, os.Truncate(w.file(w.today()), 500)) },
		"directory deleted": func(w *world, _ string) { must(w.T, os.RemoveAll(filepath.Join(w.data, "reads"))) },
		"all deleted":       func(w *world, _ string) { w.restart(func() { must(w.T, os.RemoveAll(w.data)) }) },
		"older copy":        func(w *world, older string) { w.restart(func() { w.data = older }) },
	}
	for name, apply := range faults {
		for _, uncopied := range []int{0, 2} {
			t.Run(fmt.Sprint(name, uncopied), func(t *testing.T) {
				w, older := newWorld(t), t.TempDir()
				before := w.today()
				w.read(3)
				w.now = w.now.Add(day)
				then := w.today()
				w.read(3)
				must(t, os.CopyFS(older, os.DirFS(w.data)))
				w.read(3)
				w.copy()
				w.read(uncopied)
				apply(w, older)
				w.read(5)
				w.copy()
				w.now = w.now.Add(day)
				w.read(1)
				w.copy()
				rewound := name == "older copy" || name == "all deleted"
				if rewound || name != "none" && uncopied > 0 {
					kept := slices.Delete(w.noted[then], 6, 6+uncopied)
					if got := w.want(then, "were lost before"); !slices.Equal(got, kept) {
						t.Errorf("got %v, want %v", got, kept)
					}
				} else {
					w.want(then, "")
				}
				w.want(before, "")
				w.want(w.today(), "nothing is known of its reads from "+tx.Instant(w.now.UnixMilli()).String())
				// A validator that answers knows its own gaps, but not that it was rewound.
				got, gaps := w.restored(then, readbackup.Query{Current: []string{w.id}, Answered: []string{w.id}})
				if (len(got) > 0) != rewound || (gaps != "") != rewound {
					t.Errorf("beside the validator's own answer: %v, %q", got, gaps)
				}
				must(t, w.verify())
			})
		}
	}
}

func TestSuccessorWithTheSameName(t *testing.T) {
	w := newWorld(t)
	w.read(3)
	w.copy()
	w.restart(func() { w.id, w.data = "wuhan-1/02", t.TempDir() })
	w.read(2)
	w.copy()
	got, gaps := w.restored(w.today(), readbackup.Query{Current: []string{w.id}, Answered: []string{w.id}})
	if !slices.Equal(got, w.noted[w.today()][:3]) || !strings.Contains(gaps, "nothing is known") {
		t.Errorf("%v, %q", got, gaps)
	}
}

func TestRemovedValidatorHasNoGap(t *testing.T) {
	w := newWorld(t)
	w.read(3)
	w.removed = true
	w.copy()
	w.want(w.today(), "")
	if err := w.log.Note(readlog.Read{Reader: "ministry", Method: "ListMoney"}); err == nil {
		t.Error("a read was admitted after the final copy")
	}
}

func TestValidatorThatIsNotReachedIsLag(t *testing.T) {
	w := newWorld(t)
	w.copier.Validators = append(w.copier.Validators, func(context.Context, string) ([]byte, error) { return nil, io.EOF })
	w.copy() // an address that the ledger no longer needs
	w.others = []string{"beijing-1/03"}
	w.read(1)
	if err := w.copier.Round(t.Context()); err == nil || !strings.Contains(err.Error(), "beijing-1") {
		t.Error(err)
	}
	if got := w.want(w.today(), "nothing is known"); len(got) != 1 {
		t.Errorf("the other validator's reads were not copied: %v", got)
	}
	w.copier.Validators = w.copier.Validators[1:]
	if w.copier.Round(t.Context()) == nil {
		t.Error("up to date without any validator")
	}
}

func TestRoundIsBounded(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.read(6000)
	w.copy()
	for range 20 {
		w.read(30)
		w.now, w.store.bytes = w.now.Add(time.Minute), 0
		must(t, w.copier.Round(t.Context()))
		if w.store.bytes > 2*readbackup.PartBytes {
			t.Errorf("a round wrote %d bytes", w.store.bytes)
		}
	}
	text, err := os.ReadFile(w.file(w.today()))
	if n := strings.Count(string(text), `"copy"`); err != nil || n != 1 {
		t.Errorf("copying left %d lines: %v", n, err)
	}
	w.removed = true
	w.copy()
	w.want(w.today(), "")
}

func TestEveryFailedWriteIsRepeated(t *testing.T) {
	for failAt := 1; failAt <= 12; failAt++ {
		w := newWorld(t)
		w.store.failAt = failAt
		for range 6 {
			w.read(2)
			_ = w.copier.Round(t.Context())
		}
		w.removed = true
		w.copy()
		w.want(w.today(), "")
		must(t, w.verify())
	}
}

func TestEveryDamagedFileIsFound(t *testing.T) {
	longtest.Slow(t)
	w := newWorld(t)
	w.read(3000)
	w.removed = true
	w.copy()
	files := 0
	must(t, filepath.WalkDir(w.backup, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		files++
		whole, err := os.ReadFile(path)
		flipped := slices.Clone(whole)
		flipped[len(whole)/3] ^= 1
		lastLine := strings.LastIndexByte(string(whole[:len(whole)-1]), '\n') + 1
		for i, damaged := range [][]byte{nil, {}, whole[:len(whole)/2], whole[:lastLine], flipped} {
			must(t, os.Remove(path))
			if damaged != nil {
				must(t, os.WriteFile(path, damaged, 0o600))
			}
			if _, gaps := w.restored(w.today(), readbackup.Query{Former: []string{w.id}}); gaps == "" || w.verify() == nil {
				t.Errorf("%s with fault %d passes: %q", path, i, gaps)
			}
			must(t, os.WriteFile(path, whole, 0o600), w.verify())
		}
		return err
	}))
	w.want(w.today(), "")
	if files < 5 {
		t.Errorf("only %d files", files)
	}
}

func TestLostIndexOverwritesNothing(t *testing.T) {
	w := newWorld(t)
	w.read(3)
	w.copy()
	must(t, os.Remove(filepath.Join(w.backup, readbackup.IndexKey(w.id))))
	w.store.puts = 0
	for range 3 {
		if err := w.copier.Round(t.Context()); err == nil || !strings.Contains(err.Error(), "is missing") || w.store.puts > 0 {
			t.Errorf("%d writes: %v", w.store.puts, err)
		}
	}
}

func TestRetentionNeedsTwoClocks(t *testing.T) {
	for name, c := range map[string]struct {
		validator, backup, ledger time.Duration
		expires                   bool
	}{
		"180 days":                    {0, 180 * day, 180 * day, false},
		"181 days":                    {0, 181 * day, 181 * day, true},
		"the backup's clock jumps":    {0, 400 * day, day, false},
		"the ledger's clock jumps":    {0, day, 400 * day, false},
		"the validator's clock slept": {400 * day, day, day, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.backupSkew, w.ledgerSkew = c.validator, c.validator
			w.read(3)
			w.removed = true
			w.copy()
			w.backupSkew, w.ledgerSkew = c.validator+c.backup, c.validator+c.ledger
			w.copy()
			_, err := os.Stat(filepath.Join(w.backup, readbackup.PartKey(w.id, w.today(), 0)))
			if (err != nil) != c.expires {
				t.Errorf("its file: %v", err)
			}
			w.want(w.today(), map[bool]string{true: "have expired"}[c.expires])
			must(t, w.verify())
		})
	}
}
