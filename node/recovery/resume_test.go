package recovery

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"carbonledger/genesis"
	"carbonledger/internal/longtest"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/voidlist"
	"carbonledger/state"
	"carbonledger/tx"
)

// lostLog is a network whose refounding 1 kept a and b and dropped "void". Nothing of its new log survives.
type lostLog struct {
	// behind has a, exact has a and b, and ahead has all three and a poisoned block in its Raft log.
	behind, exact, ahead *stopped
	// backup has a, b and "void". The checkpoints are of the lost log, with one and with two entries.
	backup, begun, grown Shown
	first                *genesis.Refounding
}

func newLostLog(t *testing.T) (l lostLog) {
	s := newStopped(t, state.ProtocolVersion).pay("a")
	l.behind, l.exact = s.clone(), s.pay("b").clone()
	l.backup, l.ahead = s.pay("void").publish(), s.clone()
	l.ahead.add(0, tx.Block{Stamp: s.f.Start, Transactions: s.deposit("bad", "poison")})
	p, err := s.planWith(1, Planning{BeforeHeight: 3})
	must(t, err)
	s.applies(s.signed(p), "a b")
	l.first, err = genesis.ReadRefounding(datadir.RefoundingFile(s.dir), s.f.Hash)
	must(t, err)
	l.first.Applied, err = l.first.SignAppliedWith(logKeyAfter(1))
	must(t, err)
	l.begun = Shown{Name: "begun", Note: s.publish().Note}
	l.grown = Shown{Name: "grown", Note: s.pay("lost").publish().Note}
	return l
}

func (s *stopped) holding(file func(string) string, r *genesis.Refounding) *stopped {
	must(s.t, r.Write(file(s.dir)))
	return s
}

// TestRecoveryAfterALostLog: every proof of refounding 1 leads to a refounding 2 that continues what it kept.
func TestRecoveryAfterALostLog(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	l := newLostLog(t)
	retired := func(s *stopped) *stopped { return s.clone().holding(datadir.SupersededFile, l.first) }
	backup, unproven := []Shown{l.backup}, *l.first
	unproven.Applied = nil
	for name, c := range map[string]struct {
		on   func() *stopped
		by   Planning
		void string
	}{
		"retired":        {func() *stopped { return retired(l.exact) }, Planning{}, ""},
		"retired ahead":  {func() *stopped { return retired(l.ahead) }, Planning{}, "void bad?"},
		"retired behind": {func() *stopped { return retired(l.behind) }, Planning{Shown: backup}, "void"},
		"joined":         {func() *stopped { return l.exact.fresh().holding(datadir.RefoundingFile, l.first) }, Planning{Shown: backup}, "void"},
		"asserted":       {l.ahead.clone, Planning{Refounding: &unproven, WasApplied: true, Shown: backup}, "void bad?"},
		"flag":           {l.ahead.clone, Planning{Refounding: l.first, Shown: []Shown{l.backup, l.begun}}, "void bad?"},
	} {
		for _, planned := range []bool{true, false} {
			t.Run(fmt.Sprint(name, planned), func(t *testing.T) {
				s := c.on()
				s.t = t
				p, err := s.planWith(2, c.by)
				must(t, err)
				wantVoid(t, p, c.void)
				if p.Refound.Number != 2 || p.Refound.Kept.Height != 3 || p.LostEntries != 0 || p.Unlinked == "" {
					t.Fatalf("%+v", p)
				}
				a := s.signed(p)
				if !planned {
					must(t, os.RemoveAll(filepath.Join(s.dir, PlannedDir)))
					a.Earlier = c.by.Refounding
					if len(c.by.Shown) > 0 {
						a.Shown = backup
					}
				}
				s.applies(a, "a b")
				if files := voidlist.Files(s.dir, l.first.ID[:]); name == "retired ahead" && (len(files) != 1 || files[0].Height != 4) {
					t.Errorf("the lists of refounding 1 are %+v", files)
				}
			})
		}
	}
}

func TestLostLogRefusals(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	l := newLostLog(t)
	unproven := *l.first
	unproven.Applied = nil
	p, err := l.ahead.clone().holding(datadir.SupersededFile, &unproven).planWith(1, Planning{BeforeHeight: 4})
	must(t, err)
	if p.Refound.Number != 1 || p.Chosen.RetiredBy == nil {
		t.Errorf("a retirement without proof: %+v", p)
	}
	_, err = l.ahead.planWith(2, Planning{Refounding: &unproven})
	wantError(t, err, "--was-applied")
	_, err = l.behind.planWith(2, Planning{Refounding: l.first})
	wantError(t, err, "refounding 1 kept height 2")
	_, err = l.exact.planWith(2, Planning{Shown: []Shown{l.grown}})
	wantError(t, err, "--refounding")
	_, err = l.exact.planWith(2, Planning{Refounding: l.first, BeforeHeight: 2})
	wantError(t, err, "cannot be undone")
	by := Planning{Shown: []Shown{l.grown}, Refounding: &unproven}
	_, err = l.exact.planWith(2, by)
	wantError(t, err, "1 published entries are lost")
	by.AcceptLoss = true
	p, err = l.exact.planWith(2, by, l.behind)
	must(t, err)
	if p.LostEntries != 1 || p.Chosen.Path != l.exact.dir {
		t.Errorf("with a receipt of the lost log: %+v", p)
	}

	rival := l.exact.clone()
	p, err = rival.planWith(1, Planning{})
	must(t, err)
	rival.applies(rival.signed(p), "a b")
	_, err = rival.planWith(2, Planning{}, l.behind.holding(datadir.SupersededFile, l.first))
	wantError(t, err, "the ledger has forked")
	_, err = rival.planWith(2, Planning{Refounding: &unproven, WasApplied: true})
	wantError(t, err, "the ledger has forked")
	_, err = l.exact.planWith(1, Planning{WasApplied: true})
	wantError(t, err, "needs --refounding")
}

// TestExpiredRefoundingIsExecutedAgain makes refounding 1 in a bubble, whose clock is in the year 2000.
func TestExpiredRefoundingIsExecutedAgain(t *testing.T) {
	longtest.Slow(t)
	old := &stopped{t: t, dir: filepath.Join(t.TempDir(), "n1")}
	synctest.Test(t, func(t *testing.T) {
		l := newLostLog(t)
		old.f = l.exact.f
		must(t, copyTree(l.exact.holding(datadir.SupersededFile, l.first).dir, old.dir))
	})
	p, err := old.planWith(2, Planning{})
	must(t, err)
	if p.Refound.Number != 2 {
		t.Fatalf("%+v", p)
	}
	old.applies(old.signed(p), "a b")
}
