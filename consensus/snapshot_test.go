package consensus

import (
	"archive/tar"
	"bytes"
	"carbonledger/internal/longtest"
	"carbonledger/state/disk/disktest"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// life runs a replica through a scenario on one disk: it executes blocks, takes a snapshot, executes more, falls
// behind, restores the leader's snapshot other, and continues. Before each step that adds entries, it calls at with the
// index of the newest entry in the replica's log.
func life(fs vfs.FS, h *history, other sent, at func(logged uint64)) error {
	at(20)
	m, err := newMachine(fs)
	if err != nil {
		return err
	}
	m.replay(h, 20)
	if err := errors.Join(m.snapshot(20), m.Err()); err != nil {
		return errors.Join(err, m.close())
	}
	at(30)
	m.hand(h, 21, 30)
	err = other.storeIn(m.cfg.Snapshots)
	if err == nil {
		err = errors.Join(m.fsm.Restore(other.open()), m.Err())
	}
	if err != nil {
		return errors.Join(err, m.close())
	}
	at(60)
	m.hand(h, 51, 60)
	// A replaced state is closed in the background. close waits for that, so its error is known only afterwards.
	return errors.Join(m.snapshot(60), m.wantHead(h, 60), m.close(), m.Err())
}

// comeBack restarts a replica from what a crash left, and replays its log, which holds the entries up to logged. The
// log is assumed to have lost nothing; if it ends before the newest snapshot, joinLog empties it.
func comeBack(fs vfs.FS, h *history, logged uint64) error {
	m, err := newMachine(fs)
	if err != nil {
		return err
	}
	_, label, err := newestSnapshot(m.cfg.Snapshots)
	if err != nil {
		return err
	}
	m.replay(h, max(logged, label))
	err = errors.Join(m.wantHead(h, max(logged, label)), m.Err())
	// The replica must be fully functional: it executes further blocks, and takes valid snapshots.
	m.hand(h, max(logged, label)+1, 64)
	return errors.Join(err, m.snapshot(64), m.wantHead(h, 64), m.close())
}

// TestCrashAnywhere simulates a crash before each write of the scenario in life, and checks the height and the running
// hash after the replay.
func TestCrashAnywhere(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	h := newHistory(t, 64)
	other := leaders(t, h, 50)
	disk, r := disktest.NewMem(), rand.New(rand.NewPCG(1, 2))
	type crash struct {
		what   string
		fs     vfs.FS
		logged uint64
	}
	var mu sync.Mutex // Pebble also writes on its own goroutines
	var crashes []crash
	var logged uint64
	fs := errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			mu.Lock()
			defer mu.Unlock()
			c := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: []int{0, 50, 100}[r.IntN(3)], RNG: r})
			crashes = append(crashes, crash{op.Path, c, logged})
		}
		return nil
	}))
	must(t, life(fs, h, other, func(n uint64) { mu.Lock(); defer mu.Unlock(); logged = n }))
	touched := map[string]bool{}
	for i, c := range crashes {
		for _, part := range []string{"snapshots/frozen", "label.json", "packed", currentFile, "00000001", "00000002"} {
			touched[part] = touched[part] || strings.Contains(c.what, part)
		}
		if err := comeBack(c.fs, h, c.logged); err != nil {
			t.Errorf("crash %d of %d, before a write of %s: %v", i, len(crashes), c.what, err)
		}
	}
	if len(crashes) < 100 || len(touched) != 6 {
		t.Errorf("only %d crashes, in %v", len(crashes), touched)
	}
}

// TestFailAnywhere fails each write of the scenario in life in turn. The replica must stop with that error, and leave a
// disk from which the next start succeeds.
func TestFailAnywhere(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	errEIO := errors.New("injected: input/output error")
	h := newHistory(t, 64)
	other := leaders(t, h, 50)
	for n := 0; ; n++ {
		disk := disktest.NewMem()
		var logged uint64
		var mu sync.Mutex
		count, failed := 0, ""
		fs := errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
			switch op.Kind {
			case errorfs.OpRemove, errorfs.OpRemoveAll, errorfs.OpLink: // Pebble tolerates these failures
				return nil
			}
			if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			if count++; count == n+1 {
				failed = op.Path
				return errEIO
			}
			return nil
		}))
		err := life(fs, h, other, func(n uint64) { logged = n })
		mu.Lock()
		done := failed == ""
		mu.Unlock()
		if done {
			if n < 100 {
				t.Errorf("only %d writes", n)
			}
			must(t, err)
			return
		}
		if !errors.Is(err, errEIO) {
			t.Errorf("write %d, of %s: %v", n, failed, err)
		}
		if err := comeBack(disk.CrashClone(vfs.CrashCloneCfg{}), h, logged); err != nil {
			t.Errorf("after the failed write %d, of %s: %v", n, failed, err)
		}
	}
}

// TestRestoreAtStart checks that a start restores the newest snapshot exactly if the state is behind the snapshot's
// content. Raft would silently skip the entries between the two.
func TestRestoreAtStart(t *testing.T) {
	h := newHistory(t, 64)
	// Entry 17 is a configuration: a snapshot labelled 17 has the content of entry 16.
	other := leaders(t, h, 17)
	for _, test := range []struct {
		name     string
		applied  uint64
		restored bool
	}{
		{"new state", 0, true},
		{"state behind the snapshot", 6, true},
		{"state one block behind", 15, true},
		{"state as the content, before the label", 16, false},
		{"state one block ahead of the label", 18, false},
		{"state ahead", 30, false},
	} {
		fs := vfs.NewMem()
		m, err := newMachine(fs)
		must(t, err)
		m.hand(h, 1, test.applied)
		must(t, m.Ledger().Flush(), other.storeIn(m.cfg.Snapshots), m.close())
		m, err = newMachine(fs)
		must(t, err)
		if restored := m.stores.generation == 2; restored != test.restored {
			t.Errorf("%s: restored %v", test.name, restored)
		}
		if at := m.Ledger().AppliedIndex(); at != max(16, test.applied) {
			t.Errorf("%s: the state is at entry %d", test.name, at)
		}
		m.replay(h, 40)
		must(t, m.wantHead(h, 40), m.close())
	}
}

// TestNoSnapshotWhileReplaying checks that no snapshot is taken during the replay after a restart. Its index would be
// below that of its content, and a node restored from it would seem to have lost its log.
func TestNoSnapshotWhileReplaying(t *testing.T) {
	h, fs := newHistory(t, 30), vfs.NewMem()
	m, err := newMachine(fs)
	must(t, err)
	m.hand(h, 1, 30)
	must(t, m.Ledger().Flush(), m.close())
	m, err = newMachine(fs)
	must(t, err)
	for _, upTo := range []uint64{10, 29} {
		m.replay(h, upTo)
		if err := m.snapshot(upTo); !errors.Is(err, errReplaying) {
			t.Errorf("a snapshot after %d of 30 entries: %v", upTo, err)
		}
	}
	m.replay(h, 30)
	must(t, m.snapshot(30), m.wantHead(h, 30), m.close())
}

// TestRebuiltState checks that a state that was rebuilt from an archive takes no snapshot until Raft has applied the
// entry of its last block, and then behaves like any other. It must also reach the right head after it gets a leader's
// snapshot, whether that is newer or older.
func TestRebuiltState(t *testing.T) {
	h := newHistory(t, 60)
	rebuilt := func() (*machine, vfs.FS) {
		t.Helper()
		fs := vfs.NewMem()
		m, err := newMachine(fs)
		must(t, err)
		m.hand(h, 1, 30)
		must(t, m.Ledger().MarkRebuilt(), m.close())
		m, err = newMachine(fs)
		must(t, err, m.wantHead(h, 30))
		return m, fs
	}
	m, fs := rebuilt()
	for _, upTo := range []uint64{0, 12, 29} {
		m.replay(h, upTo)
		if err := m.snapshot(upTo); !errors.Is(err, errReplaying) {
			t.Errorf("a snapshot after %d of 30 entries: %v", upTo, err)
		}
	}
	m.replay(h, 30)
	must(t, m.snapshot(30), m.wantHead(h, 30))
	m.replay(h, 45)
	must(t, m.wantHead(h, 45), m.close())
	m, err := newMachine(fs)
	must(t, err)
	m.replay(h, 60)
	must(t, m.wantHead(h, 60), m.Err(), m.close())

	for _, at := range []uint64{20, 50} {
		m, _ := rebuilt()
		m.hand(h, 1, 5)
		must(t, m.fsm.Restore(leaders(t, h, at).open()))
		m.replay(h, 60)
		must(t, m.wantHead(h, 60), m.Err(), m.snapshot(60), m.close())
	}
}

// TestBadSnapshots checks that restoring a malformed snapshot, or one whose content does not match its head, leaves the
// old state in place.
func TestBadSnapshots(t *testing.T) {
	h := newHistory(t, 64)
	good := leaders(t, h, 50).content
	content := bytes.IndexByte(good, '\n') + 1
	withHead := func(change func(*snapshotHead)) []byte {
		_, head, err := readSnapshotHead(bytes.NewReader(good))
		must(t, err)
		change(&head)
		line, err := json.Marshal(head)
		must(t, err)
		return append(append(line, '\n'), good[content:]...)
	}
	withFile := func(name string) []byte {
		var b bytes.Buffer
		b.Write(good[:content])
		w := tar.NewWriter(&b)
		must(t, w.WriteHeader(&tar.Header{Name: name, Size: 1, Mode: 0o600}))
		_, err := w.Write([]byte{1})
		must(t, err, w.Close())
		return b.Bytes()
	}
	bad := map[string][]byte{
		"nothing":        {},
		"no head":        bytes.Repeat([]byte{'x'}, 5000),
		"another height": withHead(func(s *snapshotHead) { s.Height++ }),
		"another index":  withHead(func(s *snapshotHead) { s.Index++ }),
		"another hash":   withHead(func(s *snapshotHead) { s.Hash[0]++ }),
		"no content":     good[:content],
		"a file above":   withFile("../evil"),
		"far above":      withFile("a/../../evil"),
		"absolute":       withFile("/evil"),
		"dots alone":     withFile(".."),
	}
	for _, share := range []int{1, 3, 5, 7, 9} {
		bad[string(rune('0'+share))+" tenths"] = good[:len(good)*share/10]
	}
	bad["a head without an end"] = bytes.Repeat([]byte{' '}, 2*maxSnapshotHead)
	for name, content := range bad {
		fs := vfs.NewMem()
		m, err := newMachine(fs)
		must(t, err)
		m.hand(h, 1, 20)
		if err := m.fsm.Restore(io.NopCloser(bytes.NewReader(content))); err == nil {
			t.Errorf("%s: restored", name)
		}
		if m.Err() == nil {
			t.Errorf("%s: the node goes on", name)
		}
		// Raft may still apply a few entries, but the ledger must not execute them.
		m.hand(h, 21, 25)
		must(t, m.wantHead(h, 20))
		if g, err := m.stores.readCurrent(); g != 1 || err != nil {
			t.Errorf("%s: the live state is %d, %v", name, g, err)
		}
		if _, err := m.fsm.Snapshot(); err == nil {
			t.Errorf("%s: a snapshot after a failure", name)
		}
		if names, _ := fs.List("data"); len(names) != 2 {
			t.Errorf("%s: files beside the state: %v", name, names)
		}
		must(t, m.close())
	}
}

// TestFlippedSnapshot checks that a snapshot with a flipped byte, which Raft's own checksum did not catch, never yields
// a different ledger.
func TestFlippedSnapshot(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	h := newHistory(t, 64)
	good := leaders(t, h, 50).content
	r, refused := rand.New(rand.NewPCG(3, 3)), 0
	for range 150 {
		content := bytes.Clone(good)
		content[r.IntN(len(content))] ^= 1 << r.IntN(8)
		m, err := newMachine(vfs.NewMem())
		must(t, err)
		if err := m.fsm.Restore(io.NopCloser(bytes.NewReader(content))); err != nil {
			refused++
			_ = m.close()
			continue
		}
		must(t, m.wantHead(h, 50), m.Ledger().Scrub(nil))
		m.hand(h, 51, 64)
		must(t, m.wantHead(h, 64), m.close())
	}
	t.Logf("%d of 150 flips were refused", refused)
	if refused < 60 {
		t.Errorf("only %d of 150 flips were refused", refused)
	}
}

// TestBadCurrent checks that a CURRENT file that names no generation gives an error with a remedy.
func TestBadCurrent(t *testing.T) {
	for _, text := range []string{"", "one\n", "-1\n", "1 2\n"} {
		fs := vfs.NewMem()
		m, err := newMachine(fs)
		must(t, err)
		must(t, m.close())
		f, err := fs.Create("data/state/"+currentFile, vfs.WriteCategoryUnspecified)
		must(t, err)
		_, err = f.Write([]byte(text))
		must(t, err, f.Close())
		if _, err := newMachine(fs); err == nil || !strings.Contains(err.Error(), "remove the directory") {
			t.Errorf("%q: %v", text, err)
		}
	}
}
