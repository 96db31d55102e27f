package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// checkMerger refuses a merger whose obligations or allocations cannot move.
func checkMerger(x *rule.Tx, e change.Event) *tx.Rejection {
	from, _ := x.Account(e.Party)
	to, _ := x.Account(e.To)
	if n := checkNoArrears(x, &from); n != nil {
		return n
	}
	return checkMergedSums(x, &from, &to)
}

func mergeAllocations(x *rule.Tx, e change.Event) {
	for i := range x.Chain.Instruments {
		mergeAllocation(x, e.Party, e.To, &x.Chain.Instruments[i])
	}
	if c := CarriedOver(x, e.Party); c.Number() > 0 {
		book.Add(x, CarriedOver(x, e.To), c.Number())
		x.SetNumber(c, 0)
	}
}

// checkNoArrears refuses while an entity owes for a closed year. That year's record shows who was
// late, and would show the other entity instead: another enterprise can surrender for this one first.
func checkNoArrears(x *rule.Tx, e *rule.Account) *tx.Rejection {
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		_, o := ObligationOf(x, year, *e)
		if _, y := YearOf(x, year); y.Closed != 0 && StillDue(&o) > 0 {
			return rule.Counted(tx.OpenBusiness, "obligation "+rule.YearName(year)+" of "+e.Id, StillDue(&o), 0)
		}
	}
	return nil
}

// checkMergedSums refuses sums beyond 63 bits of what no supply bounds. Units,
// money, sales and due are parts of sums that were checked when they grew.
func checkMergedSums(x *rule.Tx, from, to *rule.Account) *tx.Rejection {
	for i := range x.Chain.Instruments {
		code := x.Chain.Instruments[i].Code
		_, a := AllocationOf(x, from.Id, code)
		_, b := AllocationOf(x, to.Id, code)
		if !book.Fits(book.Receivable(x, from.Id, code).Number(), book.Receivable(x, to.Id, code).Number()) ||
			!book.Fits(int64(a.PreTonnes), int64(a.FinalTonnes), int64(b.PreTonnes), int64(b.FinalTonnes)) {
			return rule.About(tx.OpenBusiness, "allocations or receivables "+code+" of "+from.Id)
		}
	}
	return nil
}

// mergeAllocation counts the first's allocations for the second, with all that was and is to be set
// off. Where one of the two has its final allocation and the other has not, what the one was allocated
// counts like a pre-allocation: the final one that is still to come is that of both together.
func mergeAllocation(x *rule.Tx, from, to string, instrument *tx.Instrument) {
	c, a := AllocationOf(x, from, instrument.Code)
	targetCell, b := AllocationOf(x, to, instrument.Code)
	deduction := DeductionOf(x, instrument.Vintage, from)
	open := tx.Tonnes(deduction.Number())
	if deduction.Exists() {
		x.SetNumber(deduction, 0)
	}
	if !a.Pre && !a.Final && a.Adjusted == 0 {
		if open > 0 {
			Deduct(x, to, instrument.Vintage, open)
		}
		return
	}
	target := DeductionOf(x, instrument.Vintage, to)
	if open > 0 {
		x.SetNumber(target, int64(book.Capped(tx.Tonnes(target.Number()), open)))
	}
	b.SetOff, b.Adjusted = b.SetOff+a.SetOff, b.Adjusted+a.Adjusted
	if a.Final && b.Final {
		b.FinalTonnes, b.PreTonnes, b.Pre = b.FinalTonnes+a.FinalTonnes, b.PreTonnes+a.PreTonnes, b.Pre || a.Pre
	} else {
		b.Pre, b.PreTonnes = a.Pre || b.Pre || a.Final || b.Final, allocated(&a)+allocated(&b)
		b.Final, b.FinalTonnes = false, 0
	}
	x.SetMessage(targetCell, &b)
	x.SetMessage(c, &tx.Allocation{Entity: from, Instrument: instrument.Code})
}

// allocated is what an entity's final allocation counts against, or what it came to.
func allocated(a *tx.Allocation) tx.Tonnes {
	if a.Final {
		return a.FinalTonnes
	}
	return a.PreTonnes
}

// mergeObligations adds the first's obligations of open years to the second's. A
// record whose due is 0 stays behind: it counts nowhere.
func mergeObligations(x *rule.Tx, e change.Event) {
	from, _ := x.Account(e.Party)
	to, _ := x.Account(e.To)
	for year := rule.FirstYear; year <= x.Facts.Day().Year(); year++ {
		c, a := ObligationOf(x, year, from)
		if _, y := YearOf(x, year); y.Closed != 0 || a.Due == 0 {
			continue
		}
		targetCell, b := ObligationOf(x, year, to)
		alone := b.Due == 0
		complete := StillDue(&a) == 0 && StillDue(&b) == 0
		b.Due += a.Due
		b.Surrendered += a.Surrendered
		b.Offset += a.Offset
		b.Forced += a.Forced
		b.SurrenderedBefore += a.SurrenderedBefore
		b.OffsetBefore += a.OffsetBefore
		b.HandedIn = max(a.HandedIn, b.HandedIn)
		switch {
		case !complete:
			b.Completed = 0
		case alone:
			b.Completed = a.Completed
		default:
			b.Completed = max(a.Completed, b.Completed)
		}
		x.SetMessage(targetCell, &b)
		x.SetMessage(c, &tx.Obligation{Entity: from.Id, Region: from.Region, Year: year})
	}
}
