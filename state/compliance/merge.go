package compliance

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/cut"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"math"
)

// checkMerger refuses a merger whose obligations or allocations cannot move.
func checkMerger(x *rule.Tx, e change.Event) *tx.Rejection {
	from, _ := x.Account(e.Party)
	to, _ := x.Account(e.To)
	if n := checkNoArrears(x, &from); n != nil {
		return n
	}
	if n := checkCutsBorne(x, from.Id); n != nil {
		return n
	}
	if merger.Searching(x) {
		return rule.About(tx.OpenBusiness, "earlier mergers are being recorded: try again in a few seconds")
	}
	if n := len(merger.Origins(x, from.Id)) + len(merger.Origins(x, to.Id)) + 1; n > merger.MaxOrigins {
		return rule.Counted(tx.OpenBusiness, "firms merged into "+to.Id, n, merger.MaxOrigins)
	}
	return checkMergedSums(x, &from, &to)
}

func mergeAllocations(x *rule.Tx, e change.Event) {
	for i := range x.Chain.Instruments {
		mergeAllocation(x, e.Party, e.To, &x.Chain.Instruments[i])
	}
	// A deduction can wait for a vintage that does not exist yet.
	for year := rule.FirstYear; x.Version >= change.Since && year <= x.Today().Year()+2; year++ {
		if c := DeductionOf(x, year, e.Party); c.Number() > 0 {
			Deduct(x, e.To, year, tx.Tonnes(c.Number()))
			x.SetNumber(c, 0)
		}
	}
	mergeCarryCorrections(x, e.Party, e.To)
	mergeCarried(x, e.Party, e.To)
}

// checkNoArrears refuses while an entity owes for a closed year. That year's record shows who was
// late, and would show the other entity instead: another enterprise can surrender for this one first.
func checkNoArrears(x *rule.Tx, e *rule.Account) *tx.Rejection {
	return checkObligations(x, e.Id, "obligation", func(o *tx.Obligation) tx.Tonnes {
		if _, y := YearOf(x, o.Year); y.Closed == 0 {
			return 0
		}
		return StillDue(o)
	})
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

// mergeAllocation counts the first's allocations for the second, with all that was and is to be set off.
func mergeAllocation(x *rule.Tx, from, to string, instrument *tx.Instrument) {
	c, a := AllocationOf(x, from, instrument.Code)
	targetCell, b := AllocationOf(x, to, instrument.Code)
	deduction := DeductionOf(x, instrument.Vintage, from)
	open := tx.Tonnes(deduction.Number())
	if deduction.Exists() {
		x.SetNumber(deduction, 0)
	}
	if !merger.Begun(a) {
		if open > 0 {
			Deduct(x, to, instrument.Vintage, open)
		}
		return
	}
	target := DeductionOf(x, instrument.Vintage, to)
	if open > 0 {
		x.SetNumber(target, int64(book.Capped(tx.Tonnes(target.Number()), open)))
	}
	addAllocation(&b, &a)
	if x.Version >= change.Since {
		own := merger.Allocation(x, to, instrument.Code)
		merger.PutAllocation(x, own)
		merger.PutAllocation(x, merger.Allocation(x, from, instrument.Code))
		if own.Final {
			waitOn(x, to, instrument.Vintage, b.SetOff)
		}
	}
	x.SetMessage(targetCell, &b)
	x.SetMessage(c, &tx.Allocation{Entity: from, Instrument: instrument.Code})
}

// addAllocation adds a part to a sum. Until all parts are final, the sum counts as a pre-allocation.
func addAllocation(sum, a *tx.Allocation) {
	sum.SetOff, sum.Adjusted = sum.SetOff+a.SetOff, sum.Adjusted+a.Adjusted
	if a.Final && sum.Final {
		sum.Pre, sum.PreTonnes = sum.Pre || a.Pre, book.Capped(sum.PreTonnes, a.PreTonnes)
		sum.FinalTonnes = book.Capped(sum.FinalTonnes, a.FinalTonnes)
	} else {
		sum.Pre, sum.PreTonnes = a.Pre || sum.Pre || a.Final || sum.Final, book.Capped(allocated(a), allocated(sum))
		sum.Final, sum.FinalTonnes = false, 0
	}
}

// replacePart stores a firm's changed allocation, and returns its holder's new sum.
func replacePart(x *rule.Tx, holder string, part tx.Allocation) tx.Allocation {
	origins := merger.Origins(x, holder)
	if len(origins) == 0 {
		return part
	}
	merger.PutAllocation(x, part)
	sum := merger.Allocation(x, holder, part.Instrument)
	merger.PutAllocation(x, sum) // its record may not have been divided yet
	for _, origin := range origins {
		if a := merger.Allocation(x, origin, part.Instrument); merger.Begun(a) {
			addAllocation(&sum, &a)
		}
	}
	return sum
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
		mergeObligation(x, c, a, to)
	}
	if x.Version >= change.Since {
		merger.Record(x, from.Id, to.Id, merger.Origin{LastYear: lastYear(x, from.Id)})
		useCredit(x, to, takeCredit(x, from.Id, math.MaxInt64))
	}
}

// mergeObligation adds the obligation a, which is stored in c, to a successor's.
func mergeObligation(x *rule.Tx, c *rule.Cell, a tx.Obligation, to rule.Account) {
	targetCell, b := ObligationOf(x, a.Year, to)
	if x.Version >= change.Since {
		x.SetNumber(merger.DueCell(x, a.Year, a.Entity), int64(merger.Due(x, a.Entity, &a)))
		mergeDetail(x, &a, &b)
	}
	alone := b.Due == 0
	complete := StillDue(&a) == 0 && StillDue(&b) == 0
	b.Due += a.Due
	b.Surrendered += a.Surrendered
	b.Offset += a.Offset
	if x.Version >= ownYearSince {
		b.Deducted += a.Deducted
	}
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
	x.SetMessage(c, &tx.Obligation{Entity: a.Entity, Region: a.Region, Year: a.Year})
}

// mergeDetail moves what a later correction needs to know of an obligation.
func mergeDetail(x *rule.Tx, from, to *tx.Obligation) {
	coverOf(x, from).moveTo(coverOf(x, to))
	supplement.Of(x, from).MoveTo(supplement.Of(x, to))
	for _, i := range x.Chain.Instruments {
		if c := surrenderedOf(x, from, i.Code); c.Number() > 0 {
			book.Add(x, surrenderedOf(x, to, i.Code), c.Number())
			x.SetNumber(c, 0)
		}
	}
}

// checkCutsBorne refuses while a firm's cut waits for its final allocation, which a merged firm may never get.
func checkCutsBorne(x *rule.Tx, entity string) *tx.Rejection {
	for year := rule.FirstYear; year <= x.Today().Year()+1; year++ {
		if i, _ := target(x, year); cut.Of(x, year, entity).Percent > 0 && !merger.Allocation(x, entity, i.Code).Final {
			return rule.About(tx.OpenBusiness, "cut "+rule.YearName(year)+" of "+entity+": lift it, merge, and cut the successor")
		}
	}
	return nil
}

// lastYear is the current year, or a later one for which a firm already has allowances.
func lastYear(x *rule.Tx, entity string) tx.Year {
	last := x.Today().Year()
	for _, i := range x.Chain.Instruments {
		if i.Vintage > last && merger.Begun(merger.Allocation(x, entity, i.Code)) {
			last = i.Vintage
		}
	}
	return last
}
