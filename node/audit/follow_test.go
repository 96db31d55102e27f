package audit_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/tx/proof"
)

// upTo is a log with all its tiles, as it stood when it ended with the block of an entry.
func (h *history) upTo(t *testing.T, entry int) (audit.Log, uint64) {
	t.Helper()
	short, dir := h.clone(), t.TempDir()
	short.entries = h.entries[:h.blockEnd(t, entry)]
	short.note = short.checkpoint("n1", "n2")
	r, err := audit.Run(t.Context(), []audit.Log{short}, audit.Options{Founding: h.f, Policy: policy(t), Save: dir})
	must(t, err)
	return audit.Directory(dir), r.Size
}

// TestFollow: a copy grows with the log, over the borders of tiles and over new starts, and
// passes an audit each time. A log that does not answer leaves the work to the next.
func TestFollow(t *testing.T) {
	longtest.Slow(t)
	h := long(t, 700)
	dir := filepath.Join(t.TempDir(), "copy")
	to, err := audit.NewDirectory(dir)
	must(t, err)
	f := &audit.Follower{Policy: policy(t), To: to}
	before := uint64(0)
	for _, entry := range []int{0, 190, 230, 231, 300, 600, len(h.entries) - 1} {
		log, size := h.upTo(t, entry)
		f.Logs = []audit.Log{&served{Log: log, name: "dead", fails: always}, &served{Log: log, name: "mute", fails: entriesOnly}, log}
		if entry == 300 {
			f = &audit.Follower{Policy: f.Policy, To: to, Logs: f.Logs}
		}
		done, err := f.Round(t.Context())
		if err != nil || done.Size != size || done.Added != size-before {
			t.Fatalf("up to entry %d: %+v, %v; want size %d", entry, done, err, size)
		}
		before = size
		r, err := audit.Run(t.Context(), []audit.Log{audit.Directory(dir)}, audit.Options{Founding: h.f, Policy: policy(t)})
		if err != nil || r.Size != size {
			t.Fatalf("the copy at size %d: %v", size, err)
		}
	}
	// What was stored of the first tile while it grew is gone.
	if _, err := os.Stat(filepath.Join(dir, "tile", "entries", "000.p")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("parts of a full tile stay: %v", err)
	}
	// A log that is behind changes nothing.
	f.Logs = f.Logs[:0]
	short, _ := h.upTo(t, 190)
	f.Logs = append(f.Logs, short)
	if done, err := f.Round(t.Context()); err != nil || done.Added != 0 || done.Size != before {
		t.Errorf("a log that is behind: %+v, %v", done, err)
	}
}

// TestFollowRefuses: nothing false reaches the copy, and a history that is not its own
// leaves it as it was.
func TestFollowRefuses(t *testing.T) {
	h := long(t, 700)
	log, _ := h.upTo(t, 300)
	whole, _ := h.upTo(t, len(h.entries)-1)
	fork := h.clone()
	fork.entries[3], fork.entries[4] = fork.entries[4], fork.entries[3]
	forked := &served{name: "fork", Log: whole, also: map[string][]byte{proof.CheckpointPath: fork.checkpoint("n1", "n2")}}
	changed := func(path string) *served {
		b, err := whole.Get(t.Context(), path)
		must(t, err)
		b = bytes.Clone(b)
		b[len(b)/2] ^= 1
		return &served{name: "liar", Log: whole, also: map[string][]byte{path: b}}
	}
	for what, c := range map[string]struct {
		log  audit.Log
		want string
	}{
		"a fork":                          {forked, "lead to root"},
		"a changed entry":                 {changed("tile/entries/001"), "is not the one in the tree"},
		"a changed leaf":                  {changed("tile/0/001"), "do not lead to the root"},
		"a changed tile above":            {changed("tile/1/000.p/2"), "lead to root"},
		"a checkpoint that no one signed": {&served{name: "liar", Log: whole, also: map[string][]byte{proof.CheckpointPath: fork.checkpoint()}}, audit.ErrNotCounted.Error()},
	} {
		dir := t.TempDir()
		to, err := audit.NewDirectory(dir)
		must(t, err)
		f := &audit.Follower{Policy: policy(t), To: to, Logs: []audit.Log{log}}
		before, err := f.Round(t.Context())
		must(t, err)
		f.Logs = []audit.Log{c.log}
		if done, err := f.Round(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) || done.Size != before.Size {
			t.Errorf("%s: %+v, %v; want %q", what, done, err, c.want)
		}
		note, err := os.ReadFile(filepath.Join(dir, proof.CheckpointPath))
		if held, _ := log.Get(t.Context(), proof.CheckpointPath); err != nil || !bytes.Equal(note, held) {
			t.Errorf("%s: the copy's checkpoint changed: %v", what, errors.Join(err))
		}
		// An honest log goes on there.
		f.Logs = []audit.Log{c.log, whole}
		if what == "a fork" || what == "a checkpoint that no one signed" {
			f.Logs = f.Logs[1:]
		}
		if done, err := f.Round(t.Context()); err != nil || done.Size != uint64(len(h.entries)) {
			t.Errorf("%s, then an honest log: %+v, %v", what, done, err)
		}
	}
}

// silent is a log that takes a request and never answers.
type silent struct{}

func (silent) Name() string { return "silent" }

func (silent) Get(ctx context.Context, _ string) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// TestFollowWithoutOne: a validator that does not answer holds up no copy.
func TestFollowWithoutOne(t *testing.T) {
	h := long(t, 300)
	log, size := h.upTo(t, len(h.entries)-1)
	to, err := audit.NewDirectory(t.TempDir())
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	f := &audit.Follower{Policy: policy(t), To: to, Logs: []audit.Log{silent{}, log}}
	if done, err := f.Round(ctx); err != nil || done.Size != size {
		t.Errorf("%+v, %v; want size %d", done, err, size)
	}
}
