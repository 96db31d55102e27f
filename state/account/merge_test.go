package account

import (
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// mergeLedger runs parts of a merger over records that no script writes at once.
func mergeLedger(t *testing.T, day tx.Day) *rule.Tx {
	db, err := disk.Open("merge", disk.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	c, err := rule.NewChain(tx.Founding{ProtocolVersion: 1, Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}})
	if err != nil {
		t.Fatal(err)
	}
	return rule.New(c, db, rule.Facts{Time: day.Start(), Version: 1})
}

// TestMergeYearEnds: after a merger the one that goes on held, at the end of each
// past year, what both held.
func TestMergeYearEnds(t *testing.T) {
	x := mergeLedger(t, 20220301)
	in := func(day tx.Day, party string, sub book.SubBalance, n tx.Tonnes) {
		x.Facts.Time = day.Start()
		book.Change(x, party, "CEA24", sub, n)
	}
	in(20220301, "gone", book.RegistryAvailable, 10)
	in(20230301, "gone", book.TradingAvailable, 5)
	in(20230401, "stays", book.RegistryAvailable, 100)
	in(20240301, "stays", book.RegistryAvailable, -40)
	in(20250301, "gone", book.RegistryAvailable, -3)
	years := []tx.Year{2021, 2022, 2023, 2024, 2025}
	var want []tx.Tonnes
	for _, y := range years {
		a, b := book.EndOfYear(x, "gone", "CEA24", y), book.EndOfYear(x, "stays", "CEA24", y)
		want = append(want, a.All()+b.All())
	}
	if !slices.Equal(want, []tx.Tonnes{0, 10, 115, 75, 72}) {
		t.Fatalf("before the merger the years ended with %v", want)
	}
	x.Facts.Time = tx.Day(20260301).Start()
	mergeHolding(x, "gone", "stays", "CEA24")
	var have []tx.Tonnes
	for _, y := range years {
		h := book.EndOfYear(x, "stays", "CEA24", y)
		have = append(have, h.All())
	}
	if !slices.Equal(have, want) {
		t.Errorf("after the merger the years ended with %v, not %v", have, want)
	}
	_, gone := book.HoldingOf(x, "gone", "CEA24")
	_, stays := book.HoldingOf(x, "stays", "CEA24")
	if gone.All() != 0 || stays.Of[book.RegistryAvailable] != 67 || stays.Of[book.TradingAvailable] != 5 {
		t.Errorf("the merger left %v and %v", gone, stays)
	}
}

// TestMergeSales: net sales of all years are those of both.
func TestMergeSales(t *testing.T) {
	x := mergeLedger(t, 20250301)
	book.AddSales(x, 2024, "gone", "CEA24", 7, 2)
	book.AddSales(x, 2025, "gone", "CEA24", 1, 0)
	book.AddSales(x, 2024, "stays", "CEA24", 10, 20)
	mergeSales(x, "gone", "stays", "CEA24")
	for _, w := range []struct {
		year         tx.Year
		party        string
		sold, bought tx.Tonnes
	}{{2024, "stays", 17, 22}, {2025, "stays", 1, 0}, {2024, "gone", 0, 0}, {2025, "gone", 0, 0}} {
		if _, sold, bought := book.SalesOf(x, w.year, w.party, "CEA24"); sold != w.sold || bought != w.bought {
			t.Errorf("%s in %d sold %d and bought %d", w.party, w.year, sold, bought)
		}
	}
}

// TestMergeAllocation: what was allocated to the one that goes counts against the
// final allocation that the other still gets, and what is set off stays so: no deduction is lost or
// taken twice.
func TestMergeAllocation(t *testing.T) {
	pre := func(n, off tx.Tonnes) tx.Allocation { return tx.Allocation{Pre: true, PreTonnes: n, SetOff: off} }
	final := func(p, n, off tx.Tonnes) tx.Allocation {
		return tx.Allocation{Pre: true, PreTonnes: p, Final: true, FinalTonnes: n, SetOff: off}
	}
	for name, c := range map[string]struct {
		gone, stays, want   tx.Allocation
		cutGone, cut, after int64
	}{
		"both pre-allocated":         {pre(70, 4), pre(30, 5), pre(100, 9), 4, 5, 9},
		"only the one that stays":    {tx.Allocation{}, final(30, 50, 5), final(30, 50, 5), 0, 5, 5},
		"only the one that goes":     {final(30, 50, 6), tx.Allocation{}, pre(50, 6), 6, 0, 6},
		"both final":                 {final(70, 90, 4), final(30, 50, 5), final(100, 140, 9), 4, 5, 9},
		"the one that goes is done":  {final(70, 90, 4), pre(30, 0), pre(120, 4), 4, 5, 9},
		"the one that stays is done": {pre(70, 0), final(30, 50, 5), pre(120, 5), 4, 5, 9},
		"a deduction to come":        {tx.Allocation{}, pre(30, 0), pre(30, 0), 4, 0, 4},
		"a deduction too late":       {tx.Allocation{}, final(30, 50, 5), final(30, 50, 5), 4, 5, 5},
	} {
		t.Run(name, func(t *testing.T) {
			x := mergeLedger(t, 20250301)
			put := func(entity string, a tx.Allocation, cut int64) {
				a.Entity, a.Instrument = entity, "CEA24"
				if a.Pre || a.Final {
					at, _ := compliance.AllocationOf(x, entity, "CEA24")
					x.SetMessage(at, &a)
				}
				if cut > 0 {
					x.SetNumber(compliance.DeductionOf(x, 2024, entity), cut)
				}
			}
			put("gone", c.gone, c.cutGone)
			put("stays", c.stays, c.cut)
			mergeAllocation(x, "gone", "stays", &x.Chain.Instruments[0])
			_, have := compliance.AllocationOf(x, "stays", "CEA24")
			c.want.Entity, c.want.Instrument = "stays", "CEA24"
			if !have.Equal(&c.want) {
				t.Errorf("it has %v, not %v", &have, &c.want)
			}
			if n := compliance.DeductionOf(x, 2024, "stays").Number(); n != c.after {
				t.Errorf("the deduction is %d, not %d", n, c.after)
			}
			if n := compliance.DeductionOf(x, 2025, "stays").Number(); n != c.cutGone+c.cut-c.after {
				t.Errorf("%d t wait for the next year", n)
			}
		})
	}
}

// TestMergeObligations: the sums are those of both; they are complete when both
// were, on the later day.
func TestMergeObligations(t *testing.T) {
	gone, stays := rule.Account{Id: "gone", Region: "hunan"}, rule.Account{Id: "stays", Region: "hubei"}
	duty := func(due, surrendered, offset, forced tx.Tonnes, completed tx.Day) tx.Obligation {
		return tx.Obligation{Due: due, Surrendered: surrendered, Offset: offset, Forced: forced, Completed: completed}
	}
	for name, c := range map[string]struct {
		gone, stays, want tx.Obligation
		closed            int64
	}{
		"both complete":         {duty(10, 9, 1, 2, 20240501), duty(5, 5, 0, 0, 20240601), duty(15, 14, 1, 2, 20240601), 0},
		"one short":             {duty(10, 9, 1, 0, 20240501), duty(5, 4, 0, 0, 0), duty(15, 13, 1, 0, 0), 0},
		"the one that goes":     {duty(10, 9, 1, 0, 20240501), tx.Obligation{}, duty(10, 9, 1, 0, 20240501), 0},
		"the one that stays":    {tx.Obligation{}, duty(5, 4, 0, 0, 0), duty(5, 4, 0, 0, 0), 0},
		"a year that is closed": {duty(10, 9, 1, 0, 0), duty(5, 4, 0, 0, 0), duty(5, 4, 0, 0, 0), 1},
	} {
		t.Run(name, func(t *testing.T) {
			x := mergeLedger(t, 20250301)
			year, _ := compliance.YearOf(x, 2023)
			x.Set(year, rule.AppendNumbers(nil, c.closed, 0, 0, 0, 0, 0))
			for a, o := range map[*rule.Account]tx.Obligation{&gone: c.gone, &stays: c.stays} {
				if o.Due > 0 {
					at, _ := compliance.ObligationOf(x, 2023, *a)
					o.Entity, o.Region, o.Year = a.Id, a.Region, 2023
					x.SetMessage(at, &o)
				}
			}
			mergeObligations(x, &gone, &stays)
			_, have := compliance.ObligationOf(x, 2023, stays)
			c.want.Entity, c.want.Region, c.want.Year = "stays", "hubei", 2023
			if !have.Equal(&c.want) {
				t.Errorf("it has %v, not %v", &have, &c.want)
			}
			if _, left := compliance.ObligationOf(x, 2023, gone); (left.Due == 0) != (c.closed == 0 || c.gone.Due == 0) {
				t.Errorf("the one that goes has %v", &left)
			}
		})
	}
}

// TestOneInstrumentAYear: a founding with two of one vintage is none.
func TestOneInstrumentAYear(t *testing.T) {
	f := tx.Founding{ProtocolVersion: 1, Instruments: []tx.Instrument{{Code: "CEA23", Vintage: 2023}, {Code: "CEA24", Vintage: 2024}}}
	if _, err := rule.NewChain(f); err != nil {
		t.Error(err)
	}
	f.Instruments[1].Vintage = 2023
	if _, err := rule.NewChain(f); err == nil || !strings.Contains(err.Error(), `"CEA23" and "CEA24"`) {
		t.Errorf("two instruments of 2023: %v", err)
	}
}
