package compliance

import (
	"testing"

	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

type emptyStore struct{}

func (emptyStore) Read(into, _ []byte, _ bool) ([]byte, bool, error) { return into, false, nil }

// mergeLedger runs parts of a merger over records that no script writes at once.
func mergeLedger(t *testing.T, day tx.Day) *rule.Tx {
	c, err := rule.NewChain(tx.Founding{ProtocolVersion: 1, Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}})
	if err != nil {
		t.Fatal(err)
	}
	return rule.New(c, emptyStore{}, rule.Facts{Time: day.Start(), Version: 1})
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
					at, _ := AllocationOf(x, entity, "CEA24")
					x.SetMessage(at, &a)
				}
				if cut > 0 {
					x.SetNumber(DeductionOf(x, 2024, entity), cut)
				}
			}
			put("gone", c.gone, c.cutGone)
			put("stays", c.stays, c.cut)
			mergeAllocation(x, "gone", "stays", &x.Chain.Instruments[0])
			_, have := AllocationOf(x, "stays", "CEA24")
			c.want.Entity, c.want.Instrument = "stays", "CEA24"
			if !have.Equal(&c.want) {
				t.Errorf("it has %v, not %v", &have, &c.want)
			}
			if n := DeductionOf(x, 2024, "stays").Number(); n != c.after {
				t.Errorf("the deduction is %d, not %d", n, c.after)
			}
			if n := DeductionOf(x, 2025, "stays").Number(); n != c.cutGone+c.cut-c.after {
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
			year, _ := YearOf(x, 2023)
			x.Set(year, rule.AppendNumbers(nil, c.closed, 0, 0, 0, 0, 0))
			for a, o := range map[*rule.Account]tx.Obligation{&gone: c.gone, &stays: c.stays} {
				x.PutParty(&tx.Party{Id: a.Id, Region: a.Region})
				if o.Due > 0 {
					at, _ := ObligationOf(x, 2023, *a)
					o.Entity, o.Region, o.Year = a.Id, a.Region, 2023
					x.SetMessage(at, &o)
				}
			}
			mergeObligations(x, change.Event{Party: gone.Id, To: stays.Id})
			_, have := ObligationOf(x, 2023, stays)
			c.want.Entity, c.want.Region, c.want.Year = "stays", "hubei", 2023
			if !have.Equal(&c.want) {
				t.Errorf("it has %v, not %v", &have, &c.want)
			}
			if _, left := ObligationOf(x, 2023, gone); (left.Due == 0) != (c.closed == 0 || c.gone.Due == 0) {
				t.Errorf("the one that goes has %v", &left)
			}
		})
	}
}
