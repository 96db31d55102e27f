package scenario

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"carbonledger/cli/position"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestTakeover: the register of 2024 is written to CSV files when the year is over, and another network
// opens its books with them. Both give the same answers: who holds, owes, pledged and may carry over
// what, and what was traded.
func TestTakeover(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	p, err := Generate(year(t, "2024"), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, first := play(t, p)
	encumber(t, first, p)
	v, err := first.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	var at position.Position
	if at.Signed, at.Rows, err = v.Position(); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "register")
	if err := at.Write(dir); err != nil {
		t.Fatal(err)
	}
	read, err := position.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	if all := read.Problems(); len(all) > 0 {
		t.Fatalf("%d problems: %q", len(all), all[:min(5, len(all))])
	}
	second := takeOver(t, p, read, v.Head().Time)
	w, err := second.View()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if c, err := w.Conservation(); err != nil || len(c.Breaks) > 0 {
		t.Fatal(err, c.Breaks)
	}
	have, want := answers(t, w, p), answers(t, v, p)
	for i := range min(len(have), len(want)) {
		if have[i] != want[i] {
			t.Fatalf("the second register answers\n%s\nand the first\n%s", have[i], want[i])
		}
	}
	if len(have) != len(want) || len(want) < 7_000 {
		t.Errorf("%d answers of %d", len(have), len(want))
	}
}

// encumber pledges units of one entity and freezes some of another, of those that have some left.
func encumber(t *testing.T, ledger *state.Ledger, p *Plan) {
	t.Helper()
	a, s, code := newAuthor(p, "test", tx.Domain{7}), Step{What: "encumbrances"}, p.File.Instruments[p.own]
	var owners []string
	for i := range p.Entities {
		if p.Entities[i].kept[p.own] > 1000 {
			owners = append(owners, p.Entities[i].ID)
		}
	}
	err1 := a.sign(&s, owners[0], "p", []tx.Operation{{Operation: &tx.Operation_Pledge{Pledge: &tx.Pledge{Pledgee: Bank, Instrument: code, Tonnes: 700, Registration: "open", Condition: "loan"}}}})
	err2 := a.sign(&s, Court, "f", []tx.Operation{{Operation: &tx.Operation_Freeze{Freeze: &tx.Freeze{Party: owners[1], Instrument: code, Tonnes: 300, Document: "open"}}}})
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	submit(t, ledger, &s)
}

// takeOver founds another network, and opens its books with a position.
func takeOver(t *testing.T, p *Plan, at *position.Position, now tx.Instant) *state.Ledger {
	t.Helper()
	f := founding(t, p)
	f.Hash, f.Start = tx.Domain{8}, now
	f.Instruments = append(f.Instruments, tx.Instrument{Code: p.File.Instruments[p.own], Vintage: p.ObligationYear()})
	ledger, err := state.Open("ledger", f, tx.NewVerifier(f.Hash), state.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ledger.Close() })
	pages, err := at.Pages()
	if err != nil {
		t.Fatal(err)
	}
	a := newAuthor(p, f.ChainID, f.Hash)
	opening, accounts, rows := Step{What: "the position"}, Step{What: "accounts"}, Step{What: "pages"}
	for n, page := range pages {
		sum := sha256.Sum256(page)
		at.Signed.PageSha256 = append(at.Signed.PageSha256, sum[:])
		if err := a.sign(&rows, Registry, fmt.Sprintf("page-%d", n), []tx.Operation{{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}}}); err != nil {
			t.Fatal(err)
		}
	}
	err1 := a.sign(&opening, Registry, "opening", []tx.Operation{{Operation: &tx.Operation_BringForward{BringForward: &at.Signed}}}, Ministry)
	err2 := a.openInstitutions(&accounts)
	err3 := a.openEntities(&accounts, "accounts", p.Entities, 0)
	if err1 != nil || err2 != nil || err3 != nil {
		t.Fatal(err1, err2, err3)
	}
	for _, s := range []*Step{&opening, &accounts, &rows} {
		submit(t, ledger, s)
	}
	return ledger
}

// answers are what a register says of all that goes on. What it was brought forward from is its own.
func answers(t *testing.T, v *state.View, p *Plan) (all []string) {
	t.Helper()
	add := func(x any, err error) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%T %v", x, x))
	}
	holdings, _, _, err := v.Holdings("", "", "", 1<<20)
	for i := range holdings {
		if h := &holdings[i]; h.Tonnes > 0 || h.Receivable > 0 {
			h.BroughtForward = 0
			add(h, err)
		}
	}
	money, _, _, err := v.Money("", "", 1<<20)
	for i := range money {
		if m := &money[i]; m.Amount > 0 {
			m.BroughtForward = 0
			add(m, err)
		}
	}
	obligations, _, _, err := v.Obligations(p.ObligationYear(), "", "", "", 1<<20)
	for i := range obligations {
		obligations[i].SurrenderedBefore, obligations[i].OffsetBefore = 0, 0
		add(&obligations[i], err)
	}
	for i := range p.Entities {
		standing, err := v.CarryOver(p.Entities[i].ID)
		add(&standing, err)
	}
	regions, err := v.RegionObligations(p.ObligationYear())
	add(regions, err)
	duty, _, err := v.YearObligation(p.ObligationYear())
	add(&duty, err)
	pledges, _, _, err := v.Pledges("", "", 1<<20)
	add(slices.DeleteFunc(pledges, func(r tx.PledgeRecord) bool { return r.Released }), err)
	freezes, _, _, err := v.Freezes("", "", 1<<20)
	add(slices.DeleteFunc(freezes, func(r tx.FreezeRecord) bool { return r.Tonnes == 0 }), err)
	batches, _, _, err := v.Reductions("", 1<<20)
	add(batches, err)
	for _, year := range []tx.Year{2023, 2024} {
		volumes, err := v.Volumes(year)
		add(volumes, err)
		totals, _, err := v.YearTotals(year)
		add(&totals, err)
	}
	return all
}
