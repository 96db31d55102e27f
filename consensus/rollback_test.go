package consensus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func openLog(t *testing.T, fs vfs.FS) *raftlog.Store {
	t.Helper()
	log, err := raftlog.Open("log", raftlog.Options{FS: fs})
	must(t, err)
	return log
}

func TestLost(t *testing.T) {
	entry := func(term, index, leaderTerm, boot, run uint64) tx.Stored {
		return tx.Stored{EntryTerm: term, Entry: index, Office: leaderTerm, Start: boot, Run: run}
	}
	for _, test := range []struct {
		name string
		seen tx.Stored
		own  tx.Stored
		term uint64 // the voter's current term
		want string // a substring of the description of the loss
	}{
		{"never seen", tx.Stored{}, entry(0, 0, 0, 1, 7), 0, ""},
		{"the same start, asked twice", entry(0, 0, 0, 1, 7), entry(0, 0, 0, 1, 7), 0, ""},
		{"the next start", entry(2, 9, 2, 4, 7), entry(2, 9, 2, 5, 8), 2, ""},
		{"it has more than was seen", entry(2, 9, 2, 4, 7), entry(2, 12, 2, 5, 8), 2, ""},
		{"a new directory under the old name", entry(2, 9, 2, 4, 7), entry(0, 0, 0, 1, 8), 0, "start number 4"},
		{"a copied directory", entry(2, 9, 2, 4, 7), entry(2, 9, 2, 4, 8), 2, "start number 4"},
		{"an old backup", entry(2, 9, 2, 4, 7), entry(2, 8, 2, 3, 8), 2, "start number 4"},
		{"a backup of the running node", entry(2, 9, 2, 4, 7), entry(2, 8, 2, 5, 8), 2, "entry 9 of term 2"},
		{"a backup from before the last election", entry(3, 9, 3, 4, 7), entry(2, 40, 2, 5, 8), 2, "entry 9 of term 3"},
		{"entries of an old term stored for a newer leader", entry(2, 9, 5, 4, 7), entry(2, 8, 2, 5, 8), 5, "entry 9 of term 2"},
		// A crash after truncating the entries that a new leader lacks, and before storing that leader's entries.
		{"cut off for a newer leader", entry(2, 9, 2, 4, 7), entry(2, 5, 2, 5, 8), 3, ""},
		{"replaced for a newer leader", entry(2, 9, 2, 4, 7), entry(3, 6, 3, 5, 8), 3, ""},
	} {
		test.own.Term = test.term
		got := lostData(&test.seen, &test.own, []startRecord{{test.own.Start, test.own.Run}})
		if test.want == "" && got != "" || !strings.Contains(got, test.want) {
			t.Errorf("%s: lost %q, want %q", test.name, got, test.want)
		}
	}
}

// TestStartsOfACopy checks that a copied data directory is detected even after unconfirmed restarts have raised its
// start count above the original's. The original may restart any number of times.
func TestStartsOfACopy(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	begun := func(fs vfs.FS, admitted bool) *persistedState {
		t.Helper()
		log := openLog(t, fs)
		m, err := loadPersistedState(log)
		must(t, err)
		if admitted {
			must(t, m.confirmStart())
		}
		must(t, log.Close())
		return m
	}
	for _, confirmed := range []bool{true, false} { // whether the last start before the copy passed the rollback check
		original := vfs.NewCrashableMem()
		begun(original, true)
		begun(original, confirmed)
		fork := original.CrashClone(vfs.CrashCloneCfg{})
		reported := begun(original, false).stored()
		for _, fs := range []*vfs.MemFS{fork, original} {
			for range 3 {
				m := begun(fs, false)
				own := m.stored()
				if lost := lostData(&reported, &own, m.starts); (lost != "") != (fs == fork) {
					t.Errorf("start %d, a copy %v, whole %v: lost %q", own.Start, fs == fork, confirmed, lost)
				}
			}
		}
		begun(original, true)
		if m := begun(original, false); len(m.starts) != 2 {
			t.Errorf("after a start that took part: %v", m.starts)
		}
	}
	fs := vfs.NewCrashableMem()
	for range maxStarts + 5 {
		begun(fs, false)
	}
	if m := begun(fs, false); len(m.starts) != maxStarts {
		t.Errorf("%d starts are kept", len(m.starts))
	}
}

// TestMemory checks that a voter's newest attestation survives a restart, that one which shows lost data does not
// replace it, and that every start is counted.
func TestMemory(t *testing.T) {
	fs := vfs.NewCrashableMem()
	log := openLog(t, fs)
	m, err := loadPersistedState(log)
	must(t, err)
	id := raft.ServerID("n2#12")
	if a, ok := m.attestationOf(id); ok {
		t.Errorf("never seen: %+v", a)
	}
	attestation := func(start, run, term, entryTerm, entry uint64) tx.Attestation {
		return tx.Attestation{Stored: tx.Stored{Start: start, Run: run, Term: term, EntryTerm: entryTerm, Entry: entry, Office: term}}
	}
	want := attestation(3, 33, 2, 2, 10)
	for _, a := range []tx.Attestation{
		attestation(2, 22, 2, 2, 7), attestation(3, 33, 2, 2, 9), want,
		attestation(3, 44, 2, 2, 12), // another start with the same count must not pass for it
		attestation(2, 55, 2, 2, 12), attestation(3, 33, 2, 2, 9), attestation(4, 66, 2, 1, 99),
	} {
		m.keepAttestation(id, a)
	}
	if got, _ := m.attestationOf(id); !got.Equal(&want) {
		t.Errorf("seen %+v, want %+v", got, want)
	}
	m.noteExecuted(40)
	first := m.stored()
	if first.Start != 1 || first.Run == 0 {
		t.Errorf("the first start: %+v", first)
	}
	must(t, m.save(), m.save(), log.SetUint64(termKey, 6), log.Close())

	log = openLog(t, fs.CrashClone(vfs.CrashCloneCfg{}))
	m, err = loadPersistedState(log)
	must(t, err)
	if got, _ := m.attestationOf(id); !got.Equal(&want) {
		t.Errorf("after a restart %+v, want %+v", got, want)
	}
	cut := attestation(4, 66, 3, 2, 5) // a newer leader truncated the log
	m.keepAttestation(id, cut)
	if got, _ := m.attestationOf(id); !got.Equal(&cut) {
		t.Errorf("seen %+v, want %+v", got, cut)
	}
	m.noteStored(5, 50, 6)
	must(t, m.enterTerm(8, raft.NewInmemSnapshotStore()))
	m.noteStored(4, 70, 8) // older than the recorded entry
	m.noteExecuted(30)
	if own := m.stored(); own.Start != 2 || own.Run == first.Run || own.Term != 8 ||
		own.EntryTerm != 5 || own.Entry != 50 || own.Office != 6 || own.Executed != 40 {
		t.Errorf("the second start: %+v", own)
	}
	must(t, log.Close())
}

// TestTellsOnlyOwners checks that a peer can read and replace only its own persisted attestation, and can replace it
// only with a validly signed one.
func TestTellsOnlyOwners(t *testing.T) {
	n := member(t, 4, 0)
	v, _ := n.validators.find("n2")
	id := server(v).ID
	first := attest("n2", 1, make([]byte, 32), tx.Stored{Start: 1, Run: 1, EntryTerm: 1, Entry: 5, Office: 1}).Attestation
	n.persisted.keepAttestation(id, first)
	next := attest("n2", 1, make([]byte, 32), tx.Stored{Start: 2, Run: 2, EntryTerm: 1, Entry: 5, Office: 1}).Attestation
	for _, from := range []string{"n3", "n", "", "n22"} {
		if a := n.responder.answer(from, question{Seen: string(id), Report: &next}); a.Missing == "" || a.Seen != nil {
			t.Errorf("%q is told %+v", from, a)
		}
	}
	forged := next
	forged.Stored.Start = 1 << 40
	for _, r := range []*tx.Attestation{&forged, &next} {
		a := n.responder.answer("n2", question{Seen: string(id), Report: r})
		if a.Missing != "" || a.Seen == nil || a.Seen.Stored.Entry != 5 || a.Seen.Stored.Start != 1 {
			t.Errorf("it is told %+v", a)
		}
	}
	if got, _ := n.persisted.attestationOf(id); got.Stored.Start != 2 {
		t.Errorf("its start is remembered as %+v", got)
	}
}

// TestJoinLog checks that, at startup, the log is made to continue the newest snapshot, and that a gap is an error.
func TestJoinLog(t *testing.T) {
	for _, test := range []struct {
		name               string
		first, last, label uint64
		wantFirst          uint64
		fails              bool
	}{
		{"both empty", 0, 0, 0, 0, false},
		{"never cut", 1, 9, 0, 1, false},
		{"cut before the snapshot's end", 5, 9, 7, 5, false},
		{"cut at the snapshot's end", 8, 9, 7, 8, false},
		{"ends with the snapshot", 5, 7, 7, 5, false},
		{"crashed while a snapshot was installed", 5, 9, 30, 0, false},
		{"the snapshot is gone", 8, 9, 0, 8, true},
		{"the newer snapshot is gone", 8, 9, 6, 8, true},
		{"a snapshot alone", 0, 0, 7, 0, false},
	} {
		log := openLog(t, vfs.NewMem())
		for i := test.first; i <= test.last && i > 0; i++ {
			must(t, log.StoreLog(&raft.Log{Index: i, Term: 1}))
		}
		s, err := snapshots.Open(vfs.NewMem(), "snapshots")
		must(t, err)
		if test.label > 0 {
			must(t, sent{label: &raft.SnapshotMeta{Index: test.label, Term: 1}}.storeIn(s))
		}
		err = joinLog(log, s)
		if (err != nil) != test.fails || err != nil && !strings.Contains(err.Error(), "init node") {
			t.Errorf("%s: %v", test.name, err)
		}
		first, err := log.FirstIndex()
		if must(t, err); first != test.wantFirst {
			t.Errorf("%s: the log begins at %d, want %d", test.name, first, test.wantFirst)
		}
		if !test.fails {
			next := max(test.label, test.last) + 1
			if err := log.StoreLog(&raft.Log{Index: next, Term: 2}); err != nil {
				t.Errorf("%s: Raft cannot go on: %v", test.name, err)
			}
		}
		must(t, log.Close())
	}
}

func TestLastEntry(t *testing.T) {
	log := openLog(t, vfs.NewMem())
	s, err := snapshots.Open(vfs.NewMem(), "snapshots")
	must(t, err)
	want := func(term, index uint64) {
		t.Helper()
		if gotTerm, got, err := lastEntry(log, s); gotTerm != term || got != index || err != nil {
			t.Errorf("the last entry is %d of term %d, %v; want %d of term %d", got, gotTerm, err, index, term)
		}
	}
	want(0, 0)
	must(t, sent{label: &raft.SnapshotMeta{Index: 7, Term: 3}}.storeIn(s))
	want(3, 7)
	must(t, log.StoreLog(&raft.Log{Index: 8, Term: 4}))
	want(4, 8)
	must(t, log.Close())
}

// TestVoteIsOneWrite: no crash leaves a new term beside the previous candidate.
func TestVoteIsOneWrite(t *testing.T) {
	fs := vfs.NewCrashableMem()
	writes := 0
	store, err := raftlog.Open("log", raftlog.Options{FS: fs, Synced: func(time.Duration) { writes++ }})
	must(t, err)
	log := member(t, 1, 0).log
	log.Log = store
	afterCrash := func() string {
		kept, err := raftlog.Open("log", raftlog.Options{FS: fs.CrashClone(vfs.CrashCloneCfg{})})
		must(t, err)
		term, err1 := kept.GetUint64(voteTermKey)
		candidate, err2 := kept.Get(voteKey)
		must(t, err1, err2, kept.Close())
		return fmt.Sprintf("%d %s", term, candidate)
	}
	must(t, log.SetUint64(voteTermKey, 4), log.Set(voteKey, []byte("n2")), log.SetUint64(voteTermKey, 5))
	if got := afterCrash(); got != "4 n2" {
		t.Errorf("between the halves of a vote: %q", got)
	}
	must(t, log.Set(voteKey, []byte("n3")))
	if got := afterCrash(); got != "5 n3" || writes != 2 {
		t.Errorf("after two votes: %q in %d writes", got, writes)
	}
	must(t, store.Close())
}
