package recovery

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/internal/cut"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"github.com/hashicorp/raft"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func testKey(name string) tx.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	key, _ := tx.NewPrivateKey(tx.Ed25519, seed[:])
	return key
}

// stopped is the data directory of a single validator, which a test writes block by block.
type stopped struct {
	t   *testing.T
	dir string
	f   tx.Founding
}

func newStopped(t *testing.T, version uint32) *stopped {
	s := &stopped{t: t, dir: filepath.Join(t.TempDir(), "n1")}
	v, err := datadir.Create(s.dir, datadir.Options{
		Name: "n1", Site: "Wuhan", P2PAddress: "/ip4/127.0.0.1/tcp/1", Keys: keyfile.Options{Unprotected: true},
	})
	must(t, err)
	v.Voter = true
	s.f = tx.Founding{
		ChainID: "cut-test", Hash: tx.Domain{1}, ProtocolVersion: version, Start: tx.Instant(time.Now().Add(-time.Minute).UnixMilli()),
		LogOrigin: "log.test/chain", LogKey: testKey("log").Public().Key, Validators: []tx.Validator{v},
		Parties: []tx.OpenAccount{
			{Id: "ministry", Role: tx.Ministry}, {Id: "registry", Role: tx.Registry}, {Id: "auditor", Role: tx.Auditor},
			{Id: "bank", Role: tx.SettlementBank}, {Id: "hubei", Role: tx.RegionDepartment},
			{Id: "firm", Role: tx.KeyEmittingEntity, Region: "hubei", USCC: tx.PracticeUSCC(1)},
		},
	}
	for i := range s.f.Parties {
		p := &s.f.Parties[i]
		p.Name, p.Keys = p.Id, []tx.ProvenKey{{Key: testKey(p.Id).Public()}, {Key: testKey(p.Id + "/2").Public()}}
	}
	s.ledger(func(*state.Ledger) {})
	return s
}

// ledger opens the stored state.
func (s *stopped) ledger(use func(*state.Ledger)) {
	s.t.Helper()
	store, err := consensus.LiveState(datadir.StateDir(s.dir))
	if errors.Is(err, fs.ErrNotExist) {
		store = s.t.TempDir()
		defer func() { must(s.t, consensus.InstallState(datadir.StateDir(s.dir), store)) }()
	}
	l, err := state.Open(store, s.f, tx.NewVerifier(s.f.Hash), state.Options{})
	must(s.t, err)
	use(l)
	must(s.t, l.Flush(), l.Close())
}

// add appends blocks to the Raft log, and executes the first few of them.
func (s *stopped) add(executed int, blocks ...tx.Block) {
	s.t.Helper()
	log, err := raftlog.Open(filepath.Join(s.dir, raftDir), raftlog.Options{OnFailure: func(error) {}})
	must(s.t, err)
	last, err := log.LastIndex()
	must(s.t, err)
	s.ledger(func(l *state.Ledger) {
		first := max(last, l.AppliedIndex()) + 1
		var entries []*raft.Log
		for i, b := range blocks {
			b.Proposer, b.AppliedHeight, b.AppliedHash = "n1", l.Head().Height, l.Head().Hash
			raw, err := b.Marshal()
			must(s.t, err)
			entries = append(entries, &raft.Log{Index: first + uint64(i), Term: 1, Type: raft.LogCommand, Data: raw})
			if i < executed {
				_, err = l.Apply([]state.Entry{{Index: first + uint64(i), Block: raw}})
				must(s.t, err)
			}
		}
		must(s.t, log.StoreLogs(entries), log.Close())
	})
}

func (s *stopped) deposit(reference, to string) [][]byte {
	raw, err := tx.NewTransaction(s.f.Hash, &tx.Body{ChainId: s.f.ChainID, Party: "bank", Reference: reference, Operations: []tx.Operation{
		{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: to, Amount: 1}}},
	}}, testKey("bank"), testKey("bank/2"))
	must(s.t, err)
	return [][]byte{raw}
}

// jump is a history whose blocks 1 and 2 have the right time. Blocks 3 to 6 are stamped a month ahead.
func (s *stopped) jump() []tx.Block {
	ahead := s.f.Start + 30*24*3600*1000
	return []tx.Block{
		{Stamp: s.f.Start + 1000, Transactions: s.deposit("kept", "firm")},
		{Stamp: s.f.Start + 2000},
		{Stamp: ahead, Transactions: s.deposit("first", "firm")},
		{Stamp: ahead, Transactions: s.deposit("rejected", "nobody")},
		{Stamp: ahead, Transactions: append(s.deposit("kept", "firm"), []byte("no transaction"))},
		{Stamp: ahead, Transactions: s.deposit("last", "firm")},
	}
}

func (s *stopped) plan(p Planning) (*Plan, error) {
	p.Founding, p.Directories, p.Document, p.Off = s.f, []string{s.dir}, "D-1", "stopped"
	if p.LogKey == nil {
		p.LogKey = testKey("new log").Public().Key
	}
	return NewPlan(p)
}

// apply signs a plan and applies it. A reference that is not empty replaces the plan's.
func (s *stopped) apply(p *Plan, reference string, archives ...Archive) error {
	raw, err := p.Transaction(&s.f)
	must(s.t, err)
	t, err := tx.DecodeUnsigned(raw)
	must(s.t, err)
	if e, _ := cut.Of(&t.Body); e.Blocks != p.Dropped.Blocks || e.Transactions != uint64(len(p.Dropped.Transactions)) {
		s.t.Errorf("the reference %s does not show the signers what is dropped", t.Body.Reference)
	}
	if reference != "" {
		t.Body.Reference = reference
	}
	var keys []tx.PrivateKey
	for _, party := range []string{"ministry", "registry", "auditor"} {
		keys = append(keys, testKey(party), testKey(party+"/2"))
	}
	raw, err = tx.NewTransaction(s.f.Hash, &t.Body, keys...)
	must(s.t, err)
	logKey := testKey("new log")
	_, err = Apply(Application{Founding: s.f, Data: s.dir, Refounding: raw, LogKey: &logKey, Archives: archives})
	return err
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

// TestGoBack: the kept state is the same however much the validator had stored, in every protocol version. Dropped
// blocks that it had not stored are never executed, so a rejection among them stays unknown.
func TestGoBack(t *testing.T) {
	for _, c := range []struct {
		version  uint32
		executed int
		byTime   bool
		dropped  string
	}{
		{1, 6, false, "first:true last:true, 1 rejected"},
		{2, 6, true, "first:true last:true, 1 rejected"},
		{state.ProtocolVersion, 6, true, "first:true last:true, 1 rejected"},
		{state.ProtocolVersion, 3, false, "first:true rejected:false last:false, 0 rejected"},
		{state.ProtocolVersion, 0, false, "first:false rejected:false last:false, 0 rejected"},
		{1, 1, true, "first:false rejected:false last:false, 0 rejected"},
	} {
		t.Run(fmt.Sprint(c.version, c.executed, c.byTime), func(t *testing.T) {
			t.Parallel()
			s := newStopped(t, c.version)
			history := s.jump()
			for i := range history[2:] { // little enough for ledger time to keep up with the stamps
				history[2+i].Stamp = s.f.Start + tx.Instant(i+1)*9*60*1000
			}
			s.add(c.executed, history...)
			by := Planning{BeforeHeight: 3}
			if c.byTime {
				by = Planning{BeforeTime: s.f.Start + 2000}
			}
			p, err := s.plan(by)
			must(t, err)
			var list []string
			for _, d := range p.Dropped.Transactions {
				list = append(list, fmt.Sprintf("%s:%v", d.Body.Reference, d.Accepted))
			}
			if got := fmt.Sprintf("%s, %d rejected", strings.Join(list, " "), p.Dropped.Rejected); got != c.dropped {
				t.Errorf("dropped %s, want %s", got, c.dropped)
			}
			if p.Refound.Kept.Height != 2 || p.Chosen.Head.Time != s.f.Start+2000 || p.Dropped.Blocks != 4 || p.Dropped.Until != history[5].Stamp {
				t.Fatalf("keeps %+v, drops %+v", p.Chosen.Head, p.Dropped)
			}
			must(t, s.apply(p, ""))
			s.ledger(func(l *state.Ledger) {
				if h := l.Head(); h.Height != 3 || h.Transactions != 2 || h.Time > tx.Instant(time.Now().UnixMilli()) {
					t.Errorf("after the refounding: %+v", h)
				}
			})
		})
	}
}

func TestGoBackRefusals(t *testing.T) {
	t.Parallel()
	s := newStopped(t, 2)
	s.add(6, s.jump()...)
	for text, by := range map[string]Planning{
		"keeps no block: give":  {BeforeHeight: 1},
		"keeps no block":        {BeforeTime: s.f.Start - 1},
		"ends at height 6":      {BeforeHeight: 7},
		"ends at ledger time":   {BeforeTime: s.f.Start + 24*3600*1000},
		"both a height and a t": {BeforeHeight: 3, BeforeTime: s.f.Start},
	} {
		_, err := s.plan(by)
		wantError(t, err, text)
	}
	p, err := s.plan(Planning{BeforeHeight: 3})
	must(t, err)
	wantError(t, s.apply(p, "refounding-1-unmarked"), "the refounding keeps height 2")
	s.add(0, tx.Block{Stamp: s.f.Start})
	wantError(t, s.apply(p, ""), "the signers agreed to drop heights 3 to 6")

	p, err = s.plan(Planning{BeforeHeight: 3})
	must(t, err)
	must(t, s.apply(p, ""))
	s.add(2, tx.Block{Stamp: s.f.Start}, tx.Block{Stamp: s.f.Start})
	third := testKey("third log").Public().Key
	_, err = s.plan(Planning{BeforeHeight: 3, LogKey: third})
	wantError(t, err, "would drop refounding 1 at height 3")
	if p, err = s.plan(Planning{BeforeHeight: 4, LogKey: third}); err != nil || p.Refound.Number != 2 {
		t.Errorf("going back to the block of a refounding: %v", err)
	}
}

// TestGoBackWithAnArchive: the validator has deleted entries on both sides of the cut.
func TestGoBackWithAnArchive(t *testing.T) {
	t.Parallel()
	s := newStopped(t, 2)
	history := append(s.jump(), make([]tx.Block, proof.TileWidth)...)
	s.add(len(history), history...)
	var bundle []byte
	s.ledger(func(l *state.Ledger) {
		v, err := l.View()
		must(t, err)
		bundle, err = v.Tile(proof.Tile{Entries: true, Width: proof.TileWidth})
		must(t, err, v.Close(), l.DropEntries(proof.TileWidth, "https://archive.test"))
	})
	good := func(string) ([]byte, error) { return bundle, nil }
	forged := func(string) ([]byte, error) { return []byte(strings.Replace(string(bundle), "first", "frist", 1)), nil }

	_, err := s.plan(Planning{BeforeHeight: 3})
	wantError(t, err, "to the archive https://archive.test")
	_, err = s.plan(Planning{BeforeHeight: 3, Archives: []Archive{forged}})
	wantError(t, err, "damaged or of another history")
	p, err := s.plan(Planning{BeforeHeight: 3, Archives: []Archive{forged, good}})
	must(t, err)
	if len(p.Dropped.Transactions) != 2 {
		t.Errorf("dropped %+v", p.Dropped)
	}
	wantError(t, s.apply(p, ""), "as --log")
	must(t, s.apply(p, "", good))
}
