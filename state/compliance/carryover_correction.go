package compliance

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeCarryCorrection byte = 0xaa
	rangeCarriedAlone    byte = 0xae
)

var carryCorrectionRecords = []rule.Record{
	{Range: rangeCarryCorrection, Name: "correction of a carry-over", Key: "year party", Numbers: "held ceiling last_day carried"},
	{Range: rangeCarriedAlone, Name: "carry-over before a merger", Key: "year party", Numbers: "held applied"},
}

// carryCorrection is how corrections after the end of the carry-over's year change a company's carry-over.
type carryCorrection struct {
	cell *rule.Cell
	// held is added to the holding at the end of that year.
	held tx.Tonnes
	// Until lastDay, late applications may bring the tonnes carried over up to ceiling.
	ceiling tx.Tonnes
	lastDay tx.Day
	// carried is the most that the company itself had carried over before a lower holding took some of it back.
	carried tx.Tonnes
}

func carryCorrectionOf(x *rule.Tx, year tx.Year, party string) *carryCorrection {
	c := x.At(rule.YearPartyKey(x.Key(), rangeCarryCorrection, year, party))
	var held, ceiling, lastDay, carried int64
	rule.Numbers(c.Value, &held, &ceiling, &lastDay, &carried)
	return &carryCorrection{c, tx.Tonnes(held), tx.Tonnes(ceiling), tx.Day(lastDay), tx.Tonnes(carried)}
}

func (c *carryCorrection) save(x *rule.Tx) {
	x.Set(c.cell, rule.AppendNumbers(nil, int64(c.held), int64(c.ceiling), int64(c.lastDay), int64(c.carried)))
}

// pastCarryYear returns the carry-over's year if it is over and a vintage is older, and else 0.
func pastCarryYear(x *rule.Tx, vintage tx.Year) tx.Year {
	if x.Version < ownYearSince {
		return 0
	}
	if year := tx.Year(x.WholeOn(parameterCarryYear, x.Today())); vintage < year && year < x.Today().Year() {
		return year
	}
	return 0
}

// backdate lets a change of units count for the holding at the end of the carry-over's year. Every later change of a
// receivable is backdated too, so that only what was owed at that time lowers the holding.
func backdate(x *rule.Tx, party, code string, tonnes tx.Tonnes) {
	if tonnes == 0 {
		return
	}
	if year := pastCarryYear(x, x.Chain.Instrument[code].Vintage); year != 0 {
		c := carryCorrectionOf(x, year, party)
		c.held += tonnes
		c.save(x)
	}
}

// backdateLot backdates an adjustment, unless its receiver got that vintage only after the year's end.
func backdateLot(x *rule.Tx, holder string, lot *tx.Lot) {
	year := pastCarryYear(x, x.Chain.Instrument[lot.Instrument].Vintage)
	held := func(party string) bool { return book.EndOfYear(x, party, lot.Instrument, year).Began != 0 }
	if year != 0 && (held(lot.To) || lot.Stage == tx.FinalAllocation && held(holder)) { // a settlement names the province
		backdate(x, holder, lot.Instrument, lot.Tonnes)
	}
}

// backdateReturn backdates returned units that had left the holding by the year's end.
func backdateReturn(x *rule.Tx, party string, p tx.CoverPart) {
	if p.Day.Year() <= pastCarryYear(x, 0) {
		backdate(x, party, p.Instrument, p.Tonnes)
	}
}

// correctedHolding returns what a company would have held at the end of a year if its figures had been right. It would
// then have handed in its supplements and its receivables.
func correctedHolding(x *rule.Tx, entity string, end tx.Year, held tx.Tonnes) tx.Tonnes {
	added := carryCorrectionOf(x, end, entity).held
	owed := max(0, -added)
	for _, i := range x.Chain.Instruments {
		if i.Vintage < end {
			owed = book.Capped(owed, tx.Tonnes(book.Receivable(x, entity, i.Code).Number()))
		}
	}
	for _, id := range append(merger.Origins(x, entity), entity) { // an origin keeps its closed years
		owed = book.Capped(owed, supplementsOwed(x, id, end))
	}
	return book.Capped(held, max(0, added)) - owed
}

// supplementsOwed returns the allowances for supplements that were not handed in by the end of a year, although their
// obligations were due by then.
func supplementsOwed(x *rule.Tx, entity string, end tx.Year) (owed tx.Tonnes) {
	a, _ := x.Account(entity)
	for year := rule.FirstYear; year < min(end, x.Today().Year()+1); year++ {
		if d := dutyOf(x, year, a); d.detail.For(year) > 0 && Deadline(x, year).Year() <= end {
			later := coverOf(x, &d.Obligation).sum(func(p *tx.CoverPart) bool {
				return p.Day.Year() > end && !p.Offset && !p.Credit
			})
			owed = book.Capped(owed, min(d.detail.For(year), d.missing()+later))
		}
	}
	return owed
}

// withCarryOver books a correction, and makes the holder's carry-over follow. What exceeds a lower limit is exchanged
// back, and a higher limit can be used late.
func (c *booking) withCarryOver(x *rule.Tx, holder rule.Account, correct func() *tx.Rejection) *tx.Rejection {
	year := pastCarryYear(x, c.Year)
	if year == 0 {
		return correct()
	}
	before, heldBefore := carryStanding(x, holder.Id)
	if n := correct(); n != nil {
		return n
	}
	after, held := carryStanding(x, holder.Id)
	lost := shiftBeforeMerger(x, year, c.Subject, held-heldBefore)
	if lost != 0 {
		after = CarryStanding(x, holder.Id)
	}
	defer c.hideFrom(len(c.Changes))
	if gain := carryLimit(&after) - carryLimit(&before); gain != 0 {
		c.note("carry-over-limit", carryLimit(&before), carryLimit(&after))
		c.extendCarryOver(x, &after, gain)
	}
	excess := min(before.Maximum, before.Held, after.Applied) - after.Held
	excess = max(excess, min(lost, after.Applied-carriedBeforeMergers(x, year, holder.Id)))
	if before.Missed == 0 && after.Missed != 0 && c.Document != "" { // it has made the holder late
		excess = after.Applied
	}
	if excess <= 0 {
		return nil
	}
	if !carriedAlone(x, year, c.Subject).Exists() {
		k := carryCorrectionOf(x, year, holder.Id)
		k.carried = max(k.carried, after.Applied-carriedBeforeMergers(x, year, holder.Id))
		k.save(x)
	}
	old, _ := target(x, c.Year)
	return c.undoCarryOver(x, holder, old.Code, year, excess)
}

func carriedAlone(x *rule.Tx, year tx.Year, firm string) *rule.Cell {
	return x.At(rule.YearPartyKey(x.Key(), rangeCarriedAlone, year, firm))
}

// recordCarriedAlone keeps what a merging firm has carried over, or had before a correction that may yet be undone.
func recordCarriedAlone(x *rule.Tx, year tx.Year, firm string, beforeCorrection tx.Tonnes) {
	c := carriedAlone(x, year, firm)
	if c.Exists() || CarriedOver(x, firm).Number() == 0 && beforeCorrection == 0 {
		return
	}
	s, held := carryStanding(x, firm)
	ofOrigins := carriedBeforeMergers(x, year, firm)
	if s.Applied > 0 {
		held = max(held, s.Applied)
	}
	applied := s.Applied - ofOrigins
	if s.Missed == 0 {
		applied = max(applied, beforeCorrection)
	}
	x.Set(c, rule.AppendNumbers(nil, int64(held-ofOrigins), int64(applied)))
}

// shiftBeforeMerger changes the holding on which a firm carried over before a merger, and returns how much less it
// could have carried over. The other firm's holding must not make up for that.
func shiftBeforeMerger(x *rule.Tx, year tx.Year, firm string, change tx.Tonnes) tx.Tonnes {
	c := carriedAlone(x, year, firm)
	if !c.Exists() {
		return 0
	}
	var held, applied int64
	rule.Numbers(c.Value, &held, &applied)
	before := justified(c)
	x.Set(c, rule.AppendNumbers(nil, held+int64(change), applied))
	return before - justified(c)
}

// justified is the part of a carry-over before a merger that the firm's corrected holding covers.
func justified(c *rule.Cell) tx.Tonnes {
	var held, applied int64
	rule.Numbers(c.Value, &held, &applied)
	return tx.Tonnes(max(0, min(held, applied)))
}

// carriedBeforeMergers adds that up for a holder and its origins. Its limit is never lower.
func carriedBeforeMergers(x *rule.Tx, year tx.Year, holder string) (sum tx.Tonnes) {
	for _, id := range append(merger.Origins(x, holder), holder) {
		sum += justified(carriedAlone(x, year, id))
	}
	return sum
}

func carryLimit(s *tx.CarryOverStanding) tx.Tonnes {
	if s.Missed != 0 {
		return 0
	}
	return min(s.Maximum, s.Held)
}

// extendCarryOver gives a company time to use what its limit has gained, but not what it let lapse.
func (c *booking) extendCarryOver(x *rule.Tx, s *tx.CarryOverStanding, gain tx.Tonnes) {
	r := carryRulesOf(x)
	late := carryCorrectionOf(x, r.year, s.Entity)
	switch {
	case x.Today() <= r.until:
		late.ceiling = carryLimit(s)
	case late.lastDay == 0:
		late.ceiling = s.Applied + gain
	case x.Today() > late.lastDay:
		late.ceiling = min(late.ceiling, s.Applied) + gain
	default:
		late.ceiling += gain
	}
	late.lastDay = max(late.lastDay, r.until)
	if gain > 0 && late.ceiling > s.Applied {
		late.lastDay = max(late.lastDay, supplement.NewDeadline(x))
		c.Changes = append(c.Changes, correction.Text("carry-over-until", r.until.String(), late.lastDay.String()))
	}
	late.save(x)
}

// undoCarryOver exchanges units of the carry-over's year back into an old instrument, unless the ledger has none. The
// holder owes those that it no longer has.
func (c *booking) undoCarryOver(x *rule.Tx, holder rule.Account, old string, year tx.Year, tonnes tx.Tonnes) *tx.Rejection {
	for _, i := range x.Chain.Instruments { // an undecided carry-over counts as applied for, but has no new units yet
		if _, h := book.HoldingOf(x, holder.Id, i.Code); i.Vintage < year && h.Of[book.Pending] > 0 {
			return rule.About(tx.OpenBusiness, "applications for "+i.Code+" of "+holder.Id+": decide them first")
		}
	}
	applied := carriedIn(x, year, holder.Id)
	c.note("carried-over", tx.Tonnes(applied.Number()), tx.Tonnes(applied.Number())-tonnes)
	book.Add(x, applied, -int64(tonnes))
	carried, exists := target(x, year)
	if !exists {
		return nil
	}
	if n := c.deliverOutsideStages(x, holder, carried.Code, -tonnes); n != nil || old == "" {
		return n
	}
	return c.deliverOutsideStages(x, holder, old, tonnes)
}

// carriesToRepay reports whether a correction has changed the sender's limit, and the sender owes only the carry-over's
// vintage. An exchange back leaves such a receivable, and carrying over again is the way to repay it.
func carriesToRepay(x *rule.Tx, year tx.Year) bool {
	if x.Version < ownYearSince || carryCorrectionOf(x, year, x.Asker.Id).lastDay == 0 {
		return false
	}
	return !slices.ContainsFunc(x.Chain.Instruments, func(i tx.Instrument) bool {
		return i.Vintage != year && book.Receivable(x, x.Asker.Id, i.Code).Number() > 0
	})
}

// mergeCarryCorrections gives a successor the corrected holding of a merged firm, and its time to apply.
func mergeCarryCorrections(x *rule.Tx, from, to string) {
	year := pastCarryYear(x, 0)
	if year == 0 {
		return
	}
	sum := &carryCorrection{cell: carryCorrectionOf(x, year, to).cell}
	for _, id := range []string{from, to} {
		part := carryCorrectionOf(x, year, id)
		recordCarriedAlone(x, year, id, part.carried)
		if x.Today() > part.lastDay {
			part.ceiling = tx.Tonnes(CarriedOver(x, id).Number())
		}
		sum.held, sum.ceiling, sum.lastDay = sum.held+part.held, sum.ceiling+part.ceiling, max(sum.lastDay, part.lastDay)
	}
	sum.save(x)
}
