package consensus

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// member returns node n1 of a network with the given numbers of voters and non-voters, named n1, n2, and so on. The
// node has neither Raft nor a network.
func member(t *testing.T, voters, others int) *Node {
	t.Helper()
	m, err := newMachine(vfs.NewMem())
	must(t, err)
	t.Cleanup(func() { must(t, m.close()) })
	var all []tx.Validator
	for i := range voters + others {
		site := []string{"Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing"}[min(i, 4)]
		all = append(all, testValidator(fmt.Sprint("n", i+1), site, i < voters))
	}
	m.validators.listed.Store(&all)
	return m.Node
}

func TestAgreedHeight(t *testing.T) {
	for _, test := range []struct {
		voters, others int
		own            uint64
		agreed         []uint64 // of n2, n3, …
		disputed       uint64
		want           uint64
	}{
		{1, 0, 9, nil, 0, 9},
		{2, 0, 9, []uint64{7}, 0, 7},
		{3, 0, 9, []uint64{0, 0}, 0, 0},
		{3, 0, 9, []uint64{9, 0}, 0, 9},
		{3, 0, 9, []uint64{8, 7}, 0, 8},
		{4, 0, 9, []uint64{9, 8, 7}, 0, 8},
		{4, 0, 9, []uint64{9, 0, 0}, 0, 0},
		{5, 0, 9, []uint64{9, 8, 7, 6}, 0, 8},
		{5, 0, 9, []uint64{9, 9, 0, 0}, 0, 9},
		{3, 2, 9, []uint64{0, 0, 9, 9}, 0, 0}, // non-voters do not count
		{3, 2, 9, []uint64{8, 0, 9, 9}, 0, 8},
		{3, 0, 9, []uint64{9, 9}, 4, 0},
	} {
		n := member(t, test.voters, test.others)
		n.agreement.own.Height = test.own
		n.agreement.disputes.book.Doubt(test.disputed)
		for i, h := range test.agreed {
			n.agreement.peer(fmt.Sprint("n", i+2)).agreed = h
		}
		if got := n.agreement.agreedHeightLocked(); got != test.want {
			t.Errorf("%+v: %d", test, got)
		}
	}
}

// attest returns a report in which the named peer attests hash at height and, optionally, what it has stored.
func attest(name string, height uint64, hash []byte, stored ...tx.Stored) tx.PeerReport {
	a := tx.Attestation{Validator: name, Height: height, Hash: hash}
	for _, s := range stored {
		a.Stored = s
	}
	var err error
	if a.Signature, err = testKey("node/" + name).Sign(tx.AttestMessage(testFounding.Hash, &a)); err != nil {
		panic(err)
	}
	return tx.PeerReport{Attestation: a, Clock: time.Now().UnixMilli()}
}

// TestHear checks that a peer's report counts only once this replica has reached its height, only under the sender's
// own key, and only if the hashes are equal.
func TestHear(t *testing.T) {
	h := newHistory(t, 20)
	m, err := newMachine(vfs.NewMem())
	must(t, err)
	defer func() { must(t, m.close()) }()
	n := m.Node
	all := []tx.Validator{testValidator("n1", "Wuhan", true), testValidator("n2", "Wuhan", true), testValidator("n3", "Beijing", true)}
	n.validators.listed.Store(&all)
	at := func(entry uint64) (uint64, []byte) { return h.heads[entry].Height, h.heads[entry].Hash }

	height, hash := at(10)
	n.agreement.handleReport("n2", attest("n2", height, hash)) // ahead of us: it waits
	if got := n.agreement.agreedHeightLocked(); got != 0 {
		t.Errorf("agreed at %d before anything was executed", got)
	}
	m.hand(h, 1, 10)
	// Executing blocks has reloaded the list from the test ledger, which has one validator. Restore it.
	n.validators.listed.Store(&all)
	n.agreement.attestAndWake()
	if got := n.agreement.agreedHeightLocked(); got != height {
		t.Errorf("agreed at %d, want %d", got, height)
	}
	// Forged reports: another validator's name, an unknown validator, and another validator's key.
	height, hash = at(9)
	forged := attest("n2", height+5, hash)
	for from, r := range map[string]tx.PeerReport{"n3": attest("n2", height, hash), "stranger": attest("stranger", height, hash)} {
		n.agreement.handleReport(from, r)
	}
	forged.Attestation.Validator = "n3"
	n.agreement.handleReport("n3", forged)
	if p := n.agreement.peer("n3"); p.agreed != 0 || p.height != 0 {
		t.Errorf("a forged report counts: %+v", p)
	}
	// A late report does not lower the agreed height.
	height, hash = at(5)
	n.agreement.handleReport("n2", attest("n2", height, hash))
	if got, _ := at(10); n.agreement.peer("n2").agreed != got {
		t.Errorf("agreed went back to %d", n.agreement.peer("n2").agreed)
	}
	// A peer's statement of what it has stored is kept in the persisted state.
	r := attest("n3", height, hash, tx.Stored{EntryTerm: 2, Entry: 7, Office: 2, Start: 1, Run: 5})
	n.agreement.handleReport("n3", r)
	if got, _ := n.persisted.attestationOf(server(all[2]).ID); !got.Equal(&r.Attestation) {
		t.Errorf("remembered %+v", got)
	}
	if got := n.agreement.peer("n3").agreed; got != height {
		t.Errorf("n3 agrees at %d, want %d", got, height)
	}
}

// TestReportsAreBounded: a peer that runs far ahead does not fill the memory.
func TestReportsAreBounded(t *testing.T) {
	n := member(t, 3, 0)
	for height := uint64(1); height <= 10*keptReports; height++ {
		n.agreement.handleReport("n2", attest("n2", height, make([]byte, 32)))
	}
	if p := n.agreement.peer("n2"); len(p.waiting) != keptReports || p.waiting[keptReports-1].Height != 10*keptReports {
		t.Errorf("%d reports wait", len(p.waiting))
	}
	if kept := n.agreement.attestations["n2"]; len(kept) != keptAttestations || kept[keptAttestations-1].Height != 10*keptReports {
		t.Errorf("%d attestations are kept", len(kept))
	}
}

func TestAttestations(t *testing.T) {
	n := member(t, 5, 0)
	hash := func(h uint64) []byte { return []byte{byte(h)} }
	put := func(name string, heights ...uint64) {
		for _, h := range heights {
			n.agreement.keepAttestation(tx.Attestation{Validator: name, Height: h, Hash: hash(h)})
		}
	}
	clear(n.agreement.attestations)
	put("n1", 1, 2, 3, 4, 5)
	put("n2", 1, 2, 3, 4)
	put("n3", 2, 3)
	put("n4", 1)
	n.agreement.keepAttestation(tx.Attestation{Validator: "n5", Height: 5, Hash: []byte("another")})
	got := n.Attestations()
	names := ""
	for _, a := range got {
		names += a.Validator + " "
		if a.Height != 3 {
			t.Errorf("height %d", a.Height)
		}
	}
	if names != "n1 n2 n3 " {
		t.Errorf("signed by %s", names)
	}
}

// TestSuccessor checks to which voter a leader hands over, and for what reason.
func TestSuccessor(t *testing.T) {
	offset := func(seconds ...int) []time.Duration {
		all := make([]time.Duration, len(seconds))
		for i, s := range seconds {
			all[i] = time.Duration(s) * time.Second
		}
		return all
	}
	full := errors.New("no space")
	for _, test := range []struct {
		name    string
		full    bool
		offsets []time.Duration // of n2 to n5, ahead of n1
		peers   func(map[string]*peer)
		site    string
		wall    bool
		unfit   string
		to, why string
	}{
		{name: "nothing is wrong", wall: true, offsets: offset(0, 0, 0, 0)},
		{name: "full disk", full: true, to: "n2", why: "no space"},
		{name: "full disk, the next one too", full: true, peers: func(p map[string]*peer) { p["n2"].unfit = true }, to: "n3", why: "no space"},
		{name: "full disks everywhere", full: true, why: "no space", peers: func(p map[string]*peer) {
			for _, x := range p {
				x.unfit = true
			}
		}},
		{name: "full disk, the primary site first", full: true, site: "Beijing", to: "n5", why: "no space"},
		{name: "full disk, the primary site is down", full: true, site: "Beijing", to: "n2", why: "no space",
			peers: func(p map[string]*peer) { p["n5"].lastReport = time.Time{} }},
		{name: "unfit, says another part of the node", unfit: "its log is damaged", to: "n2", why: "its log is damaged"},
		{name: "clock 3 s behind", wall: true, offsets: offset(3, 3, 3, 3), to: "n2", why: "-3s off"},
		{name: "clock 3 s ahead", wall: true, offsets: offset(-3, -3, -3, -3), to: "n2", why: "3s off"},
		{name: "clock 2 s behind is no reason", wall: true, offsets: offset(2, 2, 2, 2)},
		{name: "two clocks are wrong: to one that is right", wall: true, offsets: offset(0, 10, 10, 10), to: "n3", why: "-10s off"},
		{name: "a script clock reads no clock", offsets: offset(30, 30, 30, 30)},
		{name: "another's clock is wrong", wall: true, offsets: offset(0, 0, 0, 99)},
		{name: "full disk, peers behind or silent", full: true, to: "n5", why: "no space", peers: func(p map[string]*peer) {
			p["n2"].agreed, p["n3"].lastReport, p["n4"].differsAt = 100, time.Now().Add(-time.Minute), 7
		}},
		{name: "not of the primary site", site: "Beijing", to: "n5", why: "primary site"},
		{name: "of the primary site", site: "Wuhan"},
		{name: "the primary site is full", site: "Beijing", peers: func(p map[string]*peer) { p["n5"].unfit = true }, why: "primary site"},
		{name: "the primary site replays its log", site: "Beijing",
			peers: func(p map[string]*peer) { p["n5"].latest.Height = 73 }, why: "primary site"},
		{name: "a site that nobody has", site: "Lhasa", why: "primary site"},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := member(t, 5, 0)
			n.cfg.PrimarySite, n.cfg.Founding.ScriptClock = test.site, !test.wall
			n.agreement.own.Height = 200
			for i := range 4 {
				p := n.agreement.peer(fmt.Sprint("n", i+2))
				p.lastReport = time.Now()
				p.agreed = 195
				p.latest.Height = 195
				if test.offsets != nil {
					p.wall = n.agreement.clock.originOf(time.Now().Add(test.offsets[i]))
				}
			}
			n.timekeeper.update()
			if test.peers != nil {
				test.peers(n.agreement.peers)
			}
			if test.full {
				n.fitness.disk.Store(&full)
			}
			n.SetUnfit(test.unfit)
			to, why := n.succession.choose(time.Hour)
			if to != test.to || !strings.Contains(why, test.why) || test.why == "" && why != "" {
				t.Errorf("%s: to %q because %q, want %q because %q", test.name, to, why, test.to, test.why)
			}
			if test.site != "" && !test.full {
				if to, _ := n.succession.choose(time.Second); to != "" {
					t.Errorf("%s: hands over to %s at once", test.name, to)
				}
			}
		})
	}
}

// TestStalls: every write of the log, and every batch, that takes longer than
// half the lease is counted.
func TestStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := member(t, 1, 0)
		slow := &slowLog{Log: openLog(t, vfs.NewMem())}
		var stalls []string
		n.cfg.Observer.Stalled = func(what string, took time.Duration) { stalls = append(stalls, fmt.Sprint(what, " ", took)) }
		log := n.log
		log.Log = slow
		n.persisted.log = slow
		n.persisted.saving = make(chan struct{}, 1)
		for _, slow.by = range []time.Duration{0, n.cfg.Timing.Lease / 2, n.cfg.Timing.Lease/2 + 1} {
			must(t, log.StoreLog(entryOf(slow)), log.SetUint64(termKey, 3), log.Set([]byte("k"), nil), log.DeleteRange(1, 1))
			n.agreement.stages.noteDelay("apply", slow.by)
		}
		want := "[log 200.000001ms log 200.000001ms log 200.000001ms log 200.000001ms apply 200.000001ms]"
		if got := fmt.Sprint(stalls); got != want {
			t.Errorf("counted %s, want %s", got, want)
		}
		if own := n.persisted.stored(); own.Entry == 0 || own.Term != 3 {
			t.Errorf("stored %+v", own)
		}
		must(t, slow.Log.(interface{ Close() error }).Close())
	})
}

// slowLog is a Log that delays every write by a set duration.
type slowLog struct {
	Log
	by   time.Duration
	next uint64
}

// entryOf returns the next consecutive entry for l.
func entryOf(l *slowLog) *raft.Log {
	l.next++
	return &raft.Log{Index: l.next, Term: 1}
}

func (l *slowLog) StoreLogs(all []*raft.Log) error {
	time.Sleep(l.by)
	return l.Log.StoreLogs(all)
}

func (l *slowLog) DeleteRange(from, to uint64) error {
	time.Sleep(l.by)
	return l.Log.DeleteRange(from, to)
}

func (l *slowLog) Set(key, value []byte) error {
	time.Sleep(l.by)
	return l.Log.Set(key, value)
}

func (l *slowLog) SetUint64(key []byte, value uint64) error {
	time.Sleep(l.by)
	return l.Log.SetUint64(key, value)
}

// TestReportsAreVerifiedOnDemand counts verified reports by the attestations that are kept.
func TestReportsAreVerifiedOnDemand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHistory(t, 20)
		m, err := newMachine(vfs.NewMem())
		must(t, err)
		defer func() { must(t, m.close()) }()
		m.hand(h, 1, 20)
		n := m.Node
		n.validators.listed.Store(&[]tx.Validator{testValidator("n1", "A", true), testValidator("n2", "B", true), testValidator("n3", "C", true)})
		expect := func(when string, verified int, entry uint64) {
			t.Helper()
			agreed, _ := n.AgreedHeight()
			n.agreement.mu.Lock()
			got := len(n.agreement.attestations["n2"]) + len(n.agreement.attestations["n3"])
			n.agreement.mu.Unlock()
			if got != verified || agreed != h.heads[entry].Height {
				t.Errorf("%s: %d reports verified and height %d agreed, want %d and %d", when, got, agreed, verified, h.heads[entry].Height)
			}
		}
		report := func(from string, entry uint64) tx.PeerReport {
			return attest(from, h.heads[entry].Height, h.heads[entry].Hash)
		}
		for entry := uint64(5); entry <= 15; entry++ {
			n.agreement.receiveReport("n2", report("n2", entry))
			n.agreement.receiveReport("n3", report("n3", entry))
		}
		expect("while nobody waits", 2, 5)
		must(t, n.agreement.waitAgreed(t.Context(), h.heads[10].Height))
		expect("for a receipt", 3, 15)
		time.Sleep(reportDelay)
		synctest.Wait()
		expect("after the delay", 4, 15)

		forged := report("n2", 20)
		forged.Attestation.Signature[0]++
		n.agreement.receiveReport("n2", forged)
		n.agreement.receiveReport("n2", forged)
		n.agreement.verifyUpTo(h.heads[20].Height)
		expect("with a false signature", 4, 15)
		n.agreement.receiveReport("n2", report("n2", 20))
		expect("while a receipt waits", 5, 20)
	})
}
