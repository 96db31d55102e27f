package audit_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// madeLog is a log whose entries only have the form of records. The follower executes nothing.
type madeLog struct {
	origin  string
	entries [][]byte
	days    map[string][]byte
	files   map[string][]byte
}

const foundingOrigin = "log.test/chain"

func (l *madeLog) Name() string { return l.origin }

func (l *madeLog) Get(_ context.Context, path string) ([]byte, error) {
	if b, ok := l.files[path]; ok {
		return b, nil
	}
	return nil, fs.ErrNotExist
}

// grown returns the log with more entries, of which the last closes a day unless that is 0.
func (l *madeLog) grown(t *testing.T, size int, closes tx.Day) *madeLog {
	next := &madeLog{origin: l.origin, entries: slices.Clone(l.entries), days: map[string][]byte{}}
	for i := len(l.entries); i < size; i++ {
		previous := sha256.Sum256([]byte(l.origin))
		r := tx.OutcomeRecord{Height: uint64(i), PreviousHash: previous[:]}
		if i == size-1 && closes != 0 {
			r.StateRoot = &tx.StateRoot{Day: closes, Height: r.Height - 1, Root: previous[:]}
		}
		entry, err := r.Marshal()
		must(t, err)
		next.entries = append(next.entries, entry)
	}
	note := (&history{f: tx.Founding{LogOrigin: l.origin}, entries: next.entries}).checkpoint("n1", "n2")
	maps.Copy(next.days, l.days)
	if closes != 0 {
		next.days[proof.KeptCheckpointPath(closes)] = note
	}
	next.files = maps.Clone(next.days)
	next.files[proof.CheckpointPath] = note
	var levels [3][]proof.Hash
	for _, entry := range next.entries {
		levels[0] = append(levels[0], proof.LeafHash(entry))
	}
	for level := range 2 {
		for i := 0; i+proof.TileWidth <= len(levels[level]); i += proof.TileWidth {
			levels[level+1] = append(levels[level+1], proof.Fold(levels[level][i:i+proof.TileWidth]))
		}
	}
	for _, at := range proof.TilesOf(0, uint64(size)) {
		var b []byte
		for i := range at.Width {
			if i += int(at.Index) * proof.TileWidth; at.Entries {
				b = proof.AppendEntry(b, next.entries[i])
			} else {
				b = append(b, levels[at.Level][i][:]...)
			}
		}
		next.files[at.Path()] = b
	}
	return next
}

// recovered returns the log after a recovery that keeps some entries.
func (l *madeLog) recovered(t *testing.T, number uint32, kept, size int) *madeLog {
	return (&madeLog{origin: proof.RefoundedOrigin(foundingOrigin, number), entries: l.entries[:kept]}).grown(t, size, 0)
}

func (l *madeLog) policy(t *testing.T) *proof.Policy {
	public := func(name string) ed25519.PublicKey { return logKey(name).Public().(ed25519.PublicKey) }
	names, keys := []string{"n1", "n2", "n3"}, []string{}
	for _, name := range names {
		keys = append(keys, proof.CosignerVKey(proof.CosignerName(l.origin, name), public(name)))
	}
	p, err := proof.ParsePolicy(proof.WritePolicy(proof.OriginVKey(l.origin, public("log")), names, keys, 2))
	must(t, err)
	return p
}

// memoryStore is a store whose writes can fail, before or after they take effect.
type memoryStore struct {
	mu    sync.Mutex
	files map[string][]byte
	// writes counts them. From number failAt on, none succeeds; 0 for never.
	writes, failAt      int
	loseReply, noDelete bool
}

var errWrite = errors.New("the store has failed")

func (s *memoryStore) Name() string { return "the store" }

func (s *memoryStore) Get(_ context.Context, path string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b, ok := s.files[path]; ok {
		return b, nil
	}
	return nil, fs.ErrNotExist
}

func (s *memoryStore) write(do func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writes++; s.failAt == 0 || s.writes < s.failAt {
		return do()
	}
	if s.writes == s.failAt && s.loseReply {
		_ = do()
	}
	return errWrite
}

func (s *memoryStore) Create(_ context.Context, path string, content []byte) error {
	return s.write(func() error {
		if old, ok := s.files[path]; ok && !bytes.Equal(old, content) {
			return fmt.Errorf("%s differs", path)
		}
		s.files[path] = content
		return nil
	})
}

func (s *memoryStore) Put(_ context.Context, path string, content *io.SectionReader) error {
	return s.write(func() (err error) {
		s.files[path], err = io.ReadAll(content)
		return err
	})
}

func (s *memoryStore) Publish(ctx context.Context, note []byte) error {
	return s.Put(ctx, proof.CheckpointPath, io.NewSectionReader(bytes.NewReader(note), 0, int64(len(note))))
}

func (s *memoryStore) remove(matches func(path string) bool) error {
	if s.noDelete {
		return errors.New("access denied")
	}
	return s.write(func() error {
		maps.DeleteFunc(s.files, func(path string, _ []byte) bool { return matches(path) })
		return nil
	})
}

func (s *memoryStore) Delete(_ context.Context, name string) error {
	return s.remove(func(path string) bool { return path == name })
}

func (s *memoryStore) Tidy(_ context.Context, full proof.Tile) error {
	return s.remove(func(path string) bool { return strings.HasPrefix(path, full.Path()+".p/") })
}

// follow lets a new follower copy each log in turn, and verifies the copy each time.
func follow(t *testing.T, to audit.Store, logs ...*madeLog) (notices []string) {
	t.Helper()
	f := &audit.Follower{Policy: logs[0].policy(t), To: to}
	for _, log := range logs {
		f.Logs = []audit.Log{log}
		done, err := f.Round(t.Context())
		must(t, err)
		if done.Recovery != "" {
			notices = append(notices, done.Recovery)
		}
		wantCopy(t, to, log)
	}
	return notices
}

func wantCopy(t *testing.T, to audit.Log, log *madeLog) {
	t.Helper()
	note, err := to.Get(t.Context(), proof.CheckpointPath)
	if err != nil || !bytes.Equal(note, log.files[proof.CheckpointPath]) {
		t.Fatalf("the copy is not at size %d of %s: %v", len(log.entries), log.origin, err)
	}
	unchecked, err := audit.VerifyCopy(t.Context(), to, note, log.policy(t))
	must(t, err)
	for _, day := range unchecked {
		if log.days[proof.KeptCheckpointPath(day)] != nil {
			t.Errorf("the copy lacks the checkpoint of %s", day)
		}
	}
}

// wantBranch checks that a copy gives every entry of a log, as the branch of a recovery or as its own history.
func wantBranch(t *testing.T, to audit.Log, number uint32, log *madeLog) {
	t.Helper()
	b, err := audit.OpenBranch(t.Context(), to, number)
	must(t, err)
	count := 0
	must(t, audit.Records(t.Context(), b.Log, b.Checkpoint, 0, func(*tx.OutcomeRecord) error {
		count++
		return nil
	}))
	if !bytes.Equal(b.Note, log.files[proof.CheckpointPath]) || count != len(log.entries) {
		t.Fatalf("branch %d has %d entries of %s, want %d of %s", number, count, b.Origin, len(log.entries), log.origin)
	}
}

// TestFollowAcrossARecovery covers the ways in which the ends of the kept, the voided and the new log lie in tiles.
// The new log then passes the sizes and the day that the voided one had.
func TestFollowAcrossARecovery(t *testing.T) {
	for _, c := range []struct{ kept, old, first int }{
		{10, 10, 11}, {300, 290, 301}, // nothing is voided
		{10, 20, 11}, {10, 20, 20}, {10, 20, 30}, {256, 257, 257}, {250, 256, 251}, {300, 800, 301}, {10, 600, 900}, {600, 700, 601},
	} {
		for _, kind := range []string{"directory", "no deletion", "unpublished files"} {
			t.Run(fmt.Sprint(c, kind), func(t *testing.T) {
				memory := &memoryStore{files: map[string][]byte{}, noDelete: kind == "no deletion"}
				to := audit.Store(memory)
				if kind == "directory" {
					var err error
					to, err = audit.NewDirectory(t.TempDir())
					must(t, err)
				}
				early := (&madeLog{origin: foundingOrigin}).grown(t, 5, 0)
				old := early.grown(t, c.old-1, 20240102).grown(t, c.old, 0)
				longer := old.grown(t, 1100, 0)
				follow(t, to, early, old)
				if kind == "unpublished files" { // a round was interrupted before its checkpoint
					memory.mu.Lock() // the follower may still be hashing the copy
					maps.Copy(memory.files, longer.files)
					memory.files[proof.CheckpointPath] = old.files[proof.CheckpointPath]
					memory.mu.Unlock()
				}
				logs := []*madeLog{longer.recovered(t, 1, c.kept, c.first)}
				if c.first < c.old {
					logs = append(logs, logs[0].grown(t, c.old, 0))
				}
				closed := logs[len(logs)-1].grown(t, 1000, map[bool]tx.Day{true: 20240102}[c.old > c.kept])
				notices := follow(t, to, append(logs, closed, closed.grown(t, 1100, 0))...)
				want := "held nothing"
				if c.old > c.kept {
					want = fmt.Sprintf("%d voided entries are kept in voided/1/", c.old-c.kept)
					wantBranch(t, to, 1, old)
				}
				if len(notices) != 1 || !strings.Contains(notices[0], want) {
					t.Errorf("notices %q, want one with %q", notices, want)
				}
				for path, b := range memory.files {
					if bytes.Contains(b, old.entries[c.old-1]) && !strings.HasPrefix(path, "tile/entries/") {
						t.Errorf("%s has entries, where a web server requires no token", path)
					}
				}
				if _, err := os.Stat(filepath.Join(to.Name(), "voided")); kind == "directory" && (err == nil) != (c.old > c.kept) {
					t.Errorf("the directory voided: %v", err)
				}
			})
		}
	}
}

// TestFollowAcrossARecoveryWithFailures fails each write in turn, with all later ones, and then continues with the
// same follower or a new one.
func TestFollowAcrossARecoveryWithFailures(t *testing.T) {
	longtest.Slow(t)
	old := (&madeLog{origin: foundingOrigin}).grown(t, 400, 20240102).grown(t, 600, 0)
	revived := old.grown(t, 1500, 0)
	next := old.recovered(t, 1, 300, 301).grown(t, 520, 20240102)
	before := &memoryStore{files: map[string][]byte{}}
	follow(t, before, old)
	for _, mode := range []int{0, 3, 5, 6} { // every pair of the three conditions
		loseReply, noDelete, restart := mode&1 != 0, mode&2 != 0, mode&4 != 0
		for failAt := 1; ; failAt++ {
			to := &memoryStore{files: maps.Clone(before.files), failAt: failAt, loseReply: loseReply, noDelete: noDelete}
			f := &audit.Follower{Policy: next.policy(t), To: to, Logs: []audit.Log{next}}
			done, err := f.Round(t.Context())
			if to.writes < failAt { // the healthy control
				must(t, err)
				if failAt < 15 {
					t.Fatalf("only %d writes", to.writes)
				}
				break
			}
			t.Logf("mode %d, write %d: %v", mode, failAt, err)
			to.failAt = 0
			wantBranch(t, to, 1, old)
			if _, kept := to.files["voided/1/checkpoint"]; kept {
				files := maps.Clone(to.files)
				_, err := (&audit.Follower{Policy: old.policy(t), To: to, Logs: []audit.Log{revived}}).Round(t.Context())
				if err == nil || !maps.EqualFunc(files, to.files, bytes.Equal) {
					t.Fatalf("old validators extend the voided branch: %v", err)
				}
			}
			if restart {
				f = &audit.Follower{Policy: f.Policy, To: to, Logs: f.Logs}
			}
			again, err := f.Round(t.Context())
			must(t, err)
			if !restart && (done.Recovery == "") == (again.Recovery == "") {
				t.Errorf("notices %q and %q, want one", done.Recovery, again.Recovery)
			}
			wantCopy(t, to, next)
			wantBranch(t, to, 1, old)
			if !bytes.Equal(to.files["voided/1/checkpoints/2024-01-02"], old.files["checkpoints/2024-01-02"]) {
				t.Error("the voided checkpoint of the day is lost")
			}
		}
	}
}

// TestFollowAcrossTwoRecoveries: each branch is kept under the number of the recovery that ended it.
func TestFollowAcrossTwoRecoveries(t *testing.T) {
	first := (&madeLog{origin: foundingOrigin}).grown(t, 700, 0)
	second := first.recovered(t, 1, 600, 800)
	third := second.recovered(t, 2, 610, 620)
	for _, stopped := range []bool{false, true} {
		to := &memoryStore{files: map[string][]byte{}}
		follow(t, to, first)
		if !stopped {
			follow(t, to, second)
		}
		follow(t, to, third, third.grown(t, 1100, 0))
		wantBranch(t, to, 1, first)
		if !stopped {
			wantBranch(t, to, 2, second)
		}
	}
}

// TestOnlyARecoveryVoidsABranch: every other log that contradicts the copy leaves it as it is.
func TestOnlyARecoveryVoidsABranch(t *testing.T) {
	old := (&madeLog{origin: foundingOrigin}).grown(t, 300, 0)
	next := old.recovered(t, 1, 200, 400)
	fork := (&madeLog{origin: foundingOrigin, entries: next.entries}).grown(t, 400, 0)
	foreign := old.recovered(t, 1, 0, 400)
	for name, c := range map[string]struct {
		log    audit.Log
		policy *proof.Policy
		want   string
	}{
		"a fork":                      {fork, old.policy(t), "has forked"},
		"a recovery without a proof":  {next, old.policy(t), audit.ErrNotCounted.Error()},
		"another network":             {foreign, next.policy(t), "another network"},
		"a log that withholds itself": {&served{Log: next, fails: entriesOnly}, next.policy(t), "refused"},
	} {
		to := &memoryStore{files: map[string][]byte{}}
		follow(t, to, old)
		files := maps.Clone(to.files)
		_, err := (&audit.Follower{Policy: c.policy, To: to, Logs: []audit.Log{c.log}}).Round(t.Context())
		if err == nil || !strings.Contains(err.Error(), c.want) || !maps.EqualFunc(files, to.files, bytes.Equal) {
			t.Errorf("%s: %v, want %q and no change", name, err, c.want)
		}
	}
}
