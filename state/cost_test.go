package state_test

import (
	"fmt"
	"runtime"
	"testing"

	"carbonledger/internal/digest"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// cost measures an execution in counts that do not depend on the machine.
type cost struct{ allocations, storeReads, hashedBytes uint64 }

// pinnedCosts are for one transaction in a block of costBlock, and for the close of a day with costFirms accounts.
var pinnedCosts = map[string]cost{
	"a transfer": {allocations: 34, storeReads: 3, hashedBytes: 1190},
	"an order":   {allocations: 106, storeReads: 13, hashedBytes: 1580},
	"a month":    {allocations: 438, storeReads: 11, hashedBytes: 7650},
	"a close":    {allocations: 1120, storeReads: 344, hashedBytes: 501_000},
}

const (
	costFirms, costBlock, costRounds = 1000, 50, 3
	// costMargin is in percent. It also applies downwards, so that an improvement is pinned too.
	costMargin = 15
)

func TestCostsStayPinned(t *testing.T) {
	longtest.Sequential(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	s := costScript{largeScript: newLargeScript(t, state.ProtocolVersion, costFirms), least: map[string]cost{}}
	s.ledger.CountReads(&s.reads)
	s.prepare()
	for round := range costRounds {
		day := 20260203 + round
		s.accept("timekeeper open%d: clock day=%d minute=600", round, day)
		s.measure("a transfer", s.each(fmt.Sprintf("f%%d t%d: transfer to=f%d of=CEA22 t=1", round, costBlock)))
		s.measure("an order", s.each(fmt.Sprintf(
			"f%%d o%d: place-order reference=o%[1]d day=%d of=CEA22 side=sell t=1 price=8000", round, day)))
		s.measure("a month", s.each(fmt.Sprintf("f%%d m%d: file-evidence year=2025 month=%d", round, round+2)))
		s.closeDay(day)
	}
	for name, want := range pinnedCosts {
		got := s.least[name]
		near := func(got, want uint64) bool {
			return 100*got <= (100+costMargin)*want && 100*got >= (100-costMargin)*want
		}
		if !near(got.allocations, want.allocations) || !near(got.storeReads, want.storeReads) || !near(got.hashedBytes, want.hashedBytes) {
			t.Errorf("%s costs %+v, and is pinned at %+v: find the cause before you change pinnedCosts", name, got, want)
		}
	}
}

type costScript struct {
	largeScript
	reads uint64
	// least has the lowest counts of the rounds, because the store's background work allocates too.
	least map[string]cost
}

// each returns a line for each firm of a block.
func (s *costScript) each(format string) (lines []string) {
	for i := range costBlock {
		lines = append(lines, fmt.Sprintf(format, i))
	}
	return lines
}

func (s *costScript) prepare() {
	s.accept("timekeeper c: clock day=20260202")
	s.accept("ministry p: parameter name=engine.day value=ledger from=20260203 ; parameter name=engine.listed value=ledger from=20260203")
	s.index = s.ledger.AppliedIndex()
	s.run(&datadriven.TestData{Cmd: "edition", CmdArgs: []datadriven.CmdArg{{Key: "2025"}}})
	for i := range costBlock {
		s.accept("registry i%d with=hubei: issue to=f%[1]d of=CEA22 t=100 doc=a", i)
		s.accept("hubei e%d: set-enrolment of=f%[1]d year=2025 doc=d", i)
		s.accept("f%d p: move of=CEA22 t=50 to=trading ; set-facility year=2025 ; file-plan year=2025 ; file-evidence year=2025 month=1", i)
	}
}

// closeDay measures the blocks that close a day, and reconciles it.
func (s *costScript) closeDay(day int) {
	all := s.apply([]string{fmt.Sprintf("timekeeper close%d: clock day=%[1]d minute=1440", day)})
	for blocks := 1; ; blocks++ {
		closed := false
		s.view(func(v *state.View) {
			e, _, err := v.CloseAt(v.Head().Height)
			s.must(err)
			closed = e.Day == tx.Day(day)
		})
		if closed {
			break
		}
		if blocks == 10 {
			s.t.Fatalf("%d does not close", day)
		}
		c := s.apply(nil)
		all = cost{all.allocations + c.allocations, all.storeReads + c.storeReads, all.hashedBytes + c.hashedBytes}
	}
	s.note("a close", all)
	s.accept("exchange x%d: totals day=%[1]d tradable=CEA21:0,CEA22:%d,CEA23:0", day, 50*costBlock)
	s.accept("bank b%d: totals day=%[1]d", day)
	s.accept("registry r%d: reconcile day=%[1]d", day)
}

// measure notes the cost of one transaction in a block.
func (s *costScript) measure(name string, lines []string) {
	c := s.apply(lines)
	s.note(name, cost{c.allocations / costBlock, c.storeReads / costBlock, c.hashedBytes / costBlock})
}

func (s *costScript) apply(lines []string) cost {
	b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32)}
	for _, line := range lines {
		b.Transactions = append(b.Transactions, s.transaction(&datadriven.TestData{}, line))
	}
	raw, err := b.Marshal()
	s.must(err)
	count := func() cost {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return cost{m.Mallocs, s.reads, digest.Hashed()}
	}
	before := count()
	applied, err := s.ledger.Apply([]state.Entry{{Index: s.ledger.AppliedIndex() + 1, Block: raw}})
	after := count()
	s.must(err)
	for i, r := range applied[0].Receipts {
		if r.Reason != tx.Accepted {
			s.t.Fatalf("%s: %v", lines[i], r.Rejection())
		}
	}
	return cost{after.allocations - before.allocations, after.storeReads - before.storeReads, after.hashedBytes - before.hashedBytes}
}

func (s *costScript) note(name string, c cost) {
	if old, known := s.least[name]; known {
		c = cost{min(c.allocations, old.allocations), min(c.storeReads, old.storeReads), min(c.hashedBytes, old.hashedBytes)}
	}
	s.least[name] = c
}
