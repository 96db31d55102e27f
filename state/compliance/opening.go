package compliance

import (
	"crypto/sha256"

	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// open books what was verified, allocated, due and surrendered by an earlier register.
func open(x *rule.Tx, p *tx.OpeningPage) *tx.Rejection {
	if n := rule.Each(p.Verifications, func(v *tx.Verification) *tx.Rejection { return openVerification(x, v) }); n != nil {
		return n
	}
	if n := rule.Each(p.Allocations, func(a *tx.Allocation) *tx.Rejection { return openAllocation(x, a) }); n != nil {
		return n
	}
	if n := rule.Each(p.Obligations, func(o *tx.Obligation) *tx.Rejection { return openObligation(x, o) }); n != nil {
		return n
	}
	if n := rule.Each(p.ObligationYears, func(y *tx.OpeningYear) *tx.Rejection { return openYear(x, y) }); n != nil {
		return n
	}
	if n := rule.Each(p.Deductions, func(d *tx.OpeningDeduction) *tx.Rejection { return openDeduction(x, d) }); n != nil {
		return n
	}
	return rule.Each(p.CarriedOver, func(c *tx.OpeningCarryOver) *tx.Rejection { return openCarryOver(x, c) })
}

// openOf checks the entity, year and amount that a row is about.
func openOf(x *rule.Tx, entity string, year tx.Year, tonnes tx.Tonnes) (rule.Account, *tx.Rejection) {
	if tonnes <= 0 {
		return rule.Account{}, rule.Counted(tx.AmountNotPositive, "tonnes", 0, tonnes)
	}
	if n := x.CheckYear(year); n != nil {
		return rule.Account{}, n
	}
	return x.Entity(entity)
}

func openVerification(x *rule.Tx, v *tx.Verification) *tx.Rejection {
	if _, n := openOf(x, v.Entity, v.Year, v.Tonnes); n != nil {
		return n
	}
	c, _ := verification(x, v.Year, v.Entity)
	if len(v.ReportSha256) != sha256.Size || v.Height != 0 || c.Exists() {
		return rule.About(tx.BadOpening, "verification "+rule.YearName(v.Year)+" of "+v.Entity)
	}
	x.SetMessage(c, v)
	return nil
}

// openAllocation: what the province's account holds for the entity is among its own holdings.
func openAllocation(x *rule.Tx, a *tx.Allocation) *tx.Rejection {
	if _, ok := x.Chain.Instrument[a.Instrument]; !ok {
		return rule.About(tx.UnknownInstrument, a.Instrument)
	}
	e, n := x.Entity(a.Entity)
	if n != nil {
		return n
	}
	c, _ := AllocationOf(x, a.Entity, a.Instrument)
	if c.Exists() || a.PreTonnes < 0 || a.FinalTonnes < 0 || a.AtRegion < 0 || !a.Pre && a.PreTonnes > 0 || !a.Final && a.FinalTonnes > 0 || !book.Fits(int64(a.PreTonnes), int64(a.FinalTonnes)) {
		return rule.About(tx.BadOpening, "allocation of "+a.Instrument+" to "+a.Entity)
	}
	if _, h := book.HoldingOf(x, e.Region, a.Instrument); a.AtRegion > h.Of[book.RegistryAvailable] {
		return rule.Counted(tx.InsufficientHolding, a.Instrument+" of "+e.Region, h.Of[book.RegistryAvailable], a.AtRegion)
	}
	x.SetMessage(c, a)
	indexUnsettled(x, a)
	return nil
}

func openObligation(x *rule.Tx, o *tx.Obligation) *tx.Rejection {
	e, n := openOf(x, o.Entity, o.Year, o.Due)
	if n != nil {
		return n
	}
	known := tx.Obligation{
		Entity: o.Entity, Year: o.Year, Due: o.Due, Surrendered: o.Surrendered, Offset: o.Offset, Completed: o.Completed,
		Forced: o.Forced, Deducted: o.Deducted, HandedIn: o.HandedIn,
	}
	c, _ := ObligationOf(x, o.Year, e)
	yearCell, year := YearOf(x, o.Year)
	supplyCell, s := book.ReductionSupplyOf(x)
	covered := StillDue(o) == 0 && o.Deducted == 0
	switch {
	case *o != known, c.Exists(), o.Surrendered < 0, o.Offset < 0, o.Deducted < 0, !book.Fits(int64(o.Surrendered), int64(o.Offset), int64(o.Deducted)), StillDue(o) < 0,
		o.Forced < 0, o.Forced > o.Surrendered, covered != o.Completed.Valid(), o.Completed > x.Today(), o.HandedIn != 0 && !o.HandedIn.Valid(), o.HandedIn > x.Today():
		return rule.About(tx.BadOpening, "obligation "+rule.YearName(o.Year)+" of "+o.Entity)
	case !book.Fits(year.due, int64(o.Due)), !book.Fits(s.National, int64(o.Offset)):
		return rule.About(tx.AmountOverflow, rule.YearName(o.Year)+" of all entities")
	}
	year.due, year.Older = year.due+int64(o.Due), year.Older+int64(o.Surrendered)
	setYear(x, yearCell, year)
	s.National += int64(o.Offset)
	book.SetReductionSupply(x, supplyCell, s)
	known.Region, known.SurrenderedBefore, known.OffsetBefore = e.Region, o.Surrendered, o.Offset
	x.SetMessage(c, &known)
	return nil
}

// openYear closes a year that was closed, and says how much of what the rows before it surrendered
// were units of its own vintage.
func openYear(x *rule.Tx, o *tx.OpeningYear) *tx.Rejection {
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	c, y := YearOf(x, o.Year)
	if !c.Exists() || y.Closed != 0 || y.OwnVintage != 0 || o.OwnVintage < 0 || int64(o.OwnVintage) > y.Older || o.Closed != 0 && !o.Closed.Valid() || o.Closed > x.Today() || o.Allocated < 0 {
		return rule.About(tx.BadOpening, "obligation year "+rule.YearName(o.Year))
	}
	y.Closed, y.OwnVintage, y.Older, y.IssuedBefore = int64(o.Closed), int64(o.OwnVintage), y.Older-int64(o.OwnVintage), int64(o.Allocated)
	setYear(x, c, y)
	return nil
}

func openDeduction(x *rule.Tx, d *tx.OpeningDeduction) *tx.Rejection {
	if _, n := openOf(x, d.Entity, d.Year-1, d.Tonnes); n != nil {
		return n
	}
	c := DeductionOf(x, d.Year, d.Entity)
	if c.Exists() {
		return rule.About(tx.BadOpening, "deduction "+rule.YearName(d.Year)+" of "+d.Entity)
	}
	x.SetNumber(c, int64(d.Tonnes))
	return nil
}

func openCarryOver(x *rule.Tx, o *tx.OpeningCarryOver) *tx.Rejection {
	if _, n := openOf(x, o.Entity, x.Today().Year(), o.Tonnes); n != nil {
		return n
	}
	c := carriedInAllRounds(x, o.Entity)
	if c.Exists() {
		return rule.About(tx.BadOpening, "carried over by "+o.Entity)
	}
	x.SetNumber(c, int64(o.Tonnes))
	return nil
}
