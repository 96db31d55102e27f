package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// largeScript is a script for states that are too large to check after each block.
type largeScript struct{ *script }

// newLargeScript founds a ledger with the firms f0, f1 and so on.
func newLargeScript(t *testing.T, version uint32, firms int) largeScript {
	s := newScript(t)
	s.f.ProtocolVersion = version
	for i := range firms {
		id := fmt.Sprint("f", i)
		s.f.Parties = append(s.f.Parties, tx.OpenAccount{
			Id: id, Role: tx.KeyEmittingEntity, Name: id, Region: "hubei", USCC: tx.PracticeUSCC(100 + i),
			Keys: []tx.ProvenKey{{Key: s.key(id).Public()}},
		})
	}
	var err error
	s.ledger, err = state.Open(s.dir, s.f, tx.NewVerifier(s.f.Hash), state.Options{FS: vfs.NewMem()})
	s.must(err)
	t.Cleanup(func() { s.must(s.ledger.Close()) })
	return largeScript{s}
}

// send executes a block with the transactions of some lines.
func (s largeScript) send(lines ...string) []tx.Receipt {
	b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32)}
	for _, line := range lines {
		b.Transactions = append(b.Transactions, s.transaction(&datadriven.TestData{}, line))
	}
	raw, err := b.Marshal()
	s.must(err)
	applied, err := s.ledger.Apply([]state.Entry{{Index: s.ledger.AppliedIndex() + 1, Block: raw}})
	s.must(err)
	return applied[0].Receipts
}

// accept sends one transaction, and returns its work.
func (s largeScript) accept(format string, a ...any) int64 {
	s.t.Helper()
	line := fmt.Sprintf(format, a...)
	r := s.send(line)[0]
	if r.Reason != tx.Accepted {
		s.t.Fatalf("%.100s: %v", line, r.Rejection())
	}
	return r.Work
}

func (s largeScript) view(read func(*state.View)) {
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	read(v)
}

// pageFirms is the number of money rows, one for each company, on an opening page of the size that releases write.
const pageFirms = 3_900

// beginOpening signs an opening that has the same full page twice, and books the first.
func (s largeScript) beginOpening() (work int64) {
	var page tx.OpeningPage
	for i := range pageFirms {
		page.Money = append(page.Money, tx.OpeningMoney{Party: fmt.Sprint("f", i), Amount: 1})
	}
	raw, err := page.Marshal()
	s.must(err)
	s.pages["full"] = raw
	s.accept("registry o1 with=ministry: bring-forward as-of=20240101 money=%d pages=full,full", 2*pageFirms)
	return s.accept("registry o2: bring-page page=full")
}

func TestFullOpeningPageIsNotCutOff(t *testing.T) {
	longtest.Sequential(t)
	s := newLargeScript(t, state.ProtocolVersion, pageFirms)
	if work := s.beginOpening(); work <= state.MaxTransactionWork {
		t.Errorf("the page needs only %d units: it does not test the exception", work)
	}
	for _, line := range []string{
		"registry a: policy operation=SetGroup n=2 ; bring-page page=full",
		"registry b: bring-page page=full ; policy operation=SetGroup n=2",
	} {
		if r := s.send(line)[0]; r.Reason != tx.WorkLimit {
			t.Errorf("%s: got %s, want WORK_LIMIT for a page that is not alone", line, r.Reason)
		}
	}
	s.accept("registry c: bring-page page=full")
	if missing := s.ledger.Head().OpeningPagesMissing; missing != 0 {
		t.Errorf("%d pages are missing", missing)
	}
}

func TestAbandonedOpeningIsRemovedInParts(t *testing.T) {
	longtest.Sequential(t)
	s := newLargeScript(t, state.ProtocolVersion, pageFirms)
	s.beginOpening()
	if work := s.accept("registry a with=ministry: abandon-opening doc=d"); work > state.MaxTransactionWork/2 {
		t.Errorf("the first part needs %d units", work)
	}
	const next = "with=ministry: bring-forward as-of=20240101 money=%d pages=full"
	if r := s.send(fmt.Sprintf("registry b "+next, pageFirms))[0]; r.Reason != tx.NotFirstBlock {
		t.Errorf("another opening while records remain: %s", r.Reason)
	}
	for blocks := 0; ; blocks++ {
		_, due, err := s.ledger.NextWork()
		if s.must(err); !due {
			break
		}
		if s.send(); blocks > 20 {
			t.Fatal("the removal does not end")
		}
	}
	s.accept("registry c "+next, pageFirms)
	s.accept("registry d: bring-page page=full")
	s.view(func(v *state.View) {
		c, err := v.Conservation()
		if s.must(err); c.Money.Held != pageFirms || c.Money.BroughtForward != pageFirms {
			t.Errorf("after the second opening: %v", c.Money)
		}
	})
}

// TestParameterHistoryIsNotRead sets a parameter every day, also across the activation of version 3.
func TestParameterHistoryIsNotRead(t *testing.T) {
	s := newLargeScript(t, 2, 0)
	s.accept("registry i with=hubei: issue to=e0 of=CEA22 t=1000 doc=a")
	var want []string
	var work []int64
	day := s.f.Start.Day()
	for i := range 300 {
		if day = day.Next(); i == 30 {
			s.accept("ministry v: version n=3 from=%d known=n1:3", day)
		}
		s.accept("timekeeper c%d: clock day=%d", i, day)
		want = append(want, fmt.Sprint(day, " ", 1+i%2))
		s.accept("ministry p%d: parameter name=persons.MoveHolding value=%d from=%d", i, 1+i%2, day)
		if i%2 == 0 && i > 30 {
			work = append(work, s.accept("e0 m%d: move of=CEA22 t=1 to=trading", i))
		} else if i%2 == 1 && s.send(fmt.Sprintf("e0 m%d: move of=CEA22 t=1 to=trading", i))[0].Reason != tx.MissingSecondPerson {
			t.Fatalf("the value of %s does not hold", day)
		}
	}
	if early, late := slices.Max(work[:20]), slices.Max(work[20:]); late > early+1 {
		t.Errorf("a reader's work grew from %d to %d units", early, late)
	}
	s.view(func(v *state.View) {
		all, err := v.Parameters()
		s.must(err)
		var got []string
		for _, p := range all {
			if p.Name == "persons.MoveHolding" {
				got = append(got, fmt.Sprint(p.From, " ", p.Value))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the list of parameters has %d of %d values, or wrong ones", len(got), len(want))
		}
	})
}

// TestRevokeKeyStaysCheap gives the party every key and policy that it can have, as a thief of one key could.
func TestRevokeKeyStaysCheap(t *testing.T) {
	s := newLargeScript(t, state.ProtocolVersion, 0)
	s.accept("e0 k: 63x add-key key=k{n}:31:%s{n}", strings.Repeat("碳", 62))
	for i, r := range state.Rules() {
		s.accept("e0 p%d: policy operation=%s n=1", i, r.Operation)
	}
	if work := s.accept("e0 r: revoke-key key=k1"); work > state.MaxTransactionWork/30 {
		t.Errorf("revoking a key needs %d units", work)
	}
}

// A refused page can be sent again, so a block must not execute more than one that exceeds the limit.
func TestFullOpeningPageFillsItsBlock(t *testing.T) {
	longtest.Sequential(t)
	s := newLargeScript(t, state.ProtocolVersion, pageFirms)
	s.beginOpening()
	r := s.send("registry a: bring-page page=full ; policy operation=SetGroup n=2", "registry b: bring-page page=full")
	if r[0].Reason != tx.WorkLimit || r[0].Work <= state.MaxBlockWork || r[1].Reason != tx.BlockFull {
		t.Errorf("got %s with %d units, then %s; want WORK_LIMIT charged in full, then BLOCK_FULL", r[0].Reason, r[0].Work, r[1].Reason)
	}
	s.accept("registry b: bring-page page=full")
}
