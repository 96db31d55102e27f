package state_test

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/internal/previewing"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// previews is a ledger on which a test books and previews lines of a rule script.
type previews struct{ *script }

func newPreviews(t *testing.T) previews {
	s := newScript(t)
	s.f.ProtocolVersion = state.ProtocolVersion
	s.open()
	t.Cleanup(s.close)
	return previews{s}
}

func (p previews) book(lines ...string) uint64 {
	p.t.Helper()
	answer := p.block(&datadriven.TestData{Cmd: "block", Input: strings.Join(lines, "\n")})
	if strings.Count(answer, "ACCEPTED") != len(lines) {
		p.t.Fatal(answer)
	}
	return p.ledger.Head().Height
}

// expect previews lines as one series, and compares a summary of the result.
func (p previews) expect(want string, since uint64, lines ...string) {
	p.t.Helper()
	var parts []previewing.Part
	for _, line := range lines {
		parts = append(parts, previewing.Part{Signed: p.transaction(&datadriven.TestData{}, line)})
	}
	v := simMust(p.ledger.View())
	defer v.Close()
	r := simMust(v.Preview(parts, since, readsAll{}))
	var words []string
	add := func(applies bool, format string, values ...any) {
		if applies {
			words = append(words, fmt.Sprintf(format, values...))
		}
	}
	add(!r.Checked, "not checked")
	add(r.Booked, "booked")
	add(r.Rejection != nil, "part %d %s", r.RejectedPart, r.Rejection.GetReason())
	for _, m := range r.Missing {
		add(true, "%d of %s", m.Persons, m.Party)
		add(m.TooFewPersons, "too few")
	}
	for _, f := range r.Changes {
		add(f.Name != "available", "%s %s>%s", f.Name, f.Before, f.After)
	}
	for _, f := range r.Outdated {
		add(f.Name != "available", "outdated %s %s>%s", f.Name, f.Before, f.After)
	}
	add(r.Since != since, "compared with %d", r.Since)
	add(r.Note.String() != "", "%.24s", r.Note)
	if have := strings.Join(words, ", "); have != want {
		p.t.Errorf("%v:\nhave %s\nwant %s", lines, have, want)
	}
}

func TestPreviewOfASeries(t *testing.T) {
	p := newPreviews(t)
	const in, out = "bank in by=bank: deposit to=e0 fen=900", "bank out by=bank: withdraw party=e0 fen=400"
	p.expect("part 0 INSUFFICIENT_MONEY, 1 of bank", 0, out)
	p.expect("1 of bank, balance 0>500", 0, in, out)
	p.expect("part 1 REFERENCE_REUSED, 1 of bank", 0, in, "bank in by=bank: deposit to=e0 fen=1")
	p.expect("part 1 MALFORMED, 1 of bank", 0, in, "e0 other: withdraw-all-orders")

	p.book("bank in: deposit to=e0 fen=900")
	p.expect("1 of bank, balance 900>500", 0, "again bank/in", out)
}

func TestPreviewOfABooking(t *testing.T) {
	p := newPreviews(t)
	p.book("bank a: deposit to=e0 fen=900", "bank b: deposit to=e0 fen=50", "bank c: deposit to=e0 fen=7")
	p.expect("booked, balance 900>950", 0, "again bank/b")
	p.expect("booked, balance 0>950", 0, "again bank/a", "again bank/b")
	p.run(&datadriven.TestData{Cmd: "reopen"})
	p.expect("booked, this validator no longer", 0, "again bank/b")
}

func TestPreviewOfAnOlderRequest(t *testing.T) {
	p := newPreviews(t)
	const older = "registry older by=registry: set-group party=e0 group=Mispelt doc=d"
	made := p.book("registry first: set-group party=e0 group=First doc=d")
	p.expect("1 of registry, group First>Mispelt", made, older)

	p.book("registry second: set-group party=e0 group=Second doc=d", "registry right: set-group party=e0 group=Right doc=d")
	p.book("registry other: set-group party=e1 group=Other doc=d")
	p.run(&datadriven.TestData{Cmd: "reopen"})
	p.expect("1 of registry, group Right>Mispelt, outdated group First>Right", made, older)
	p.expect("1 of registry, group Right>Mispelt, compared with 0", made+100, older)

	// A later decision counts although the value is the same again, also where the ledger keeps the past itself.
	made = p.book("registry r1: restrict party=e0 restriction=use doc=d1")
	p.book("registry r2: restrict party=e0 restriction=none doc=d2", "registry g2: set-group party=e0 group=Other doc=d")
	p.book("registry r3: restrict party=e0 restriction=use doc=d3", "registry g3: set-group party=e0 group=Right doc=d")
	p.expect("1 of registry, group Right>Mispelt, outdated group Other>Right", made, older)
	p.expect("1 of registry, restriction RESTRICTION_USE>RESTRICTION_NONE, registry_restriction RESTRICTION_USE>, "+
		"outdated restriction RESTRICTION_NONE>RESTRICTION_USE, outdated registry_restriction >RESTRICTION_USE",
		made, "registry lift by=registry: restrict party=e0 restriction=none doc=d")

	// Blocks that an earlier release has executed leave a gap.
	p.must(p.ledger.ForgetReplaced())
	later := p.book("registry last: set-group party=e2 group=Last doc=d")
	p.expect("1 of registry, group Right>Mispelt, outdated group Other>Right, compared with 0", made, older)
	p.expect("1 of registry, group Right>Mispelt", later-1, older)
}

// A validator can start from a ledger that was replayed from the log, and must then compare older requests too.
func TestPreviewOnAReplayedLedger(t *testing.T) {
	p := newPreviews(t)
	made := p.book("registry first: set-group party=e0 group=First doc=d")
	p.book("registry right: set-group party=e0 group=Right doc=d")
	p.must(p.ledger.Close())
	p.ledger = simMust(state.Open("replayed", p.f, tx.NewVerifier(p.f.Hash), state.Options{FS: vfs.NewMem(), Replay: true}))
	simMust(p.ledger.Apply(p.entries))
	p.expect("1 of registry, group Right>Mispelt, outdated group First>Right",
		made, "registry older by=registry: set-group party=e0 group=Mispelt doc=d")
}

func TestPreviewOfAnApproval(t *testing.T) {
	p := newPreviews(t)
	p.expect("part 0 UNKNOWN_COUNTERPARTY, 1 of bank", 0, "bank x by=bank: prepare [deposit to=nobody fen=9]")
	p.book("bank p by=bank label=p: prepare [deposit to=e0 fen=90]")
	p.book("bank d: deposit to=e0 fen=5")
	p.expect("balance 5>95, outdated balance 0>5, compared with 1", 0, "bank a by=bank/2: approve prepared=id:p")
	p.expect("part 0 SAME_PERSON, compared with 1", 0, "bank a by=bank: approve prepared=id:p")

	// A file that was prepared late keeps the height of its reference.
	p.book("bank cli-000000000000-h1 by=bank label=late: prepare [deposit to=e0 fen=90]")
	p.expect("balance 5>95, outdated balance 0>5, compared with 1", 0, "bank a by=bank/2: approve prepared=id:late")
	p.expect("1 of e0, too few", 0, "e0 p: prepare [withdraw-all-orders]")
}

// A signature does not count with a right that its key has lost in between.
func TestPreviewOfAnApprovalAfterChangedRights(t *testing.T) {
	p := newPreviews(t)
	const all = "bank,bank/2,b3,b4"
	p.book("bank k: add-key key=b3:31:B3 ; add-key key=b4:31:B4",
		"bank y by="+all+": set-policy operation=Deposit persons=3",
		"bank p by=bank label=p: prepare [deposit to=e0 fen=90]")
	p.book("bank r1 by="+all+": set-key-rights key=bank rights=16", "bank r2 by="+all+": set-key-rights key=bank rights=31")
	p.expect("2 of bank, balance 0>90, compared with 1", 0, "bank a by=bank/2: approve prepared=id:p")
}

func TestAnonymousPreviewKeepsItsCaveat(t *testing.T) {
	p := newPreviews(t)
	p.book("bank in: deposit to=e0 fen=900")
	raw := p.transaction(&datadriven.TestData{}, "bank out: withdraw party=e0 fen=400")
	note := preview(p.ledger, raw, readsNothing{}).Note.String()
	if !strings.Contains(note, "pay out only after") || !strings.Contains(note, "name your own party") {
		t.Errorf("the note is %q", note)
	}
}

type readsNothing struct{}

func (readsNothing) Party() string                           { return "" }
func (readsNothing) Reads(_, _, _ string) (whole, part bool) { return false, false }
