package compliance

import (
	"cmp"
	"math/big"
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/reversal"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var carryOverRules = []*rule.Rule{
	{
		Operation: "ApplyCarryOver", Chinese: "结转申请", English: "application for carry-over",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawApplication").Note("until the decision", "限于决定作出前").
			Or(wayout.Correct("ReverseSurrender").Since(reversal.Since).
				Note("while the company has the new units", "限于仍持有结转所得配额")),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "apply to exchange {Tonnes} of {Instrument} of {party} for the vintage of the carry-over (application {Application})[, after the freeze {Freeze}]",
		SaysChinese: "申请将{party}的{Instrument} {Tonnes}结转为新年度配额（申请号{Application}）[，冻结{Freeze}已解除]",
		Command: rule.Command{
			Use:   "carryover apply --instrument {Instrument|old vintage, such as CEA22} --tonnes {Tonnes} --application {Application} [--freeze {Freeze|after the last day: document of the freeze that the court has lifted since}]",
			Short: "Apply to carry an old vintage over (company)",
			Long: `Apply to exchange units of an old vintage for the vintage of the parameter
carryover.year. "query carry-over" shows how much is possible, and why; the registry
decides.`,
			Example: "--instrument CEA22 --tonnes 10,000 --application J-1",
			By:      "plant",
		},
		Source: "plan 国环规气候〔2024〕1号, annex 5",
		Promise: "Applies to exchange old vintages for the vintage carryover.year. The limit is the base amounts of the company's " +
			"sectors plus carryover.rate × net sales, rounded down, and at most its holding at the end of that year. The company " +
			"must have covered every obligation since carryover.duties.since on time. After the last day, only units that a court " +
			"froze and has since released qualify; a freeze ordered under version 2 must have begun by the last day. From version 4 on, " +
			"corrections and receivables count for that holding, and what a correction adds to the limit can be applied for " +
			"within supplement.days. The new units first repay a receivable of their vintage. From version 5 on, what was carried " +
			"into another vintage does not count against the limit.",
		Reasons: []tx.Reason{
			tx.CarryOverNotOpen, tx.UnknownInstrument, tx.AmountNotPositive, tx.VintageNotCarried, tx.CarryOverTooLate, tx.BadApplication,
			tx.ApplicationExists, tx.AccountRestricted, tx.ReceivableOutstanding, tx.ObligationNotInTime, tx.CarryOverOverMaximum, tx.InsufficientHolding,
			tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetApplyCarryOver, applyCarryOver),
	},
}

const (
	parameterCarryYear   = "carryover.year"
	parameterCarrySince  = "carryover.sales.since"
	parameterCarryBase   = "carryover.base." // + sector
	parameterCarryDuties = "carryover.duties.since"
	parameterCarryRate   = "carryover.rate"
	parameterCarryFrom   = "carryover.from"
	parameterCarryUntil  = "carryover.until"
)

var carryOverParameters = slices.Concat([]*rule.Parameter{
	{Name: parameterCarryYear, Default: "2025", Values: rule.AYear,
		Means: "the vintage that a carry-over gives in exchange for older ones", Source: planAnnex5},
	{Name: parameterCarrySince, Default: "2024", Values: rule.AYear,
		Means: "the first year whose trades count towards the net sales in the carry-over limit", Source: planAnnex5},
	{Name: parameterCarryDuties, Default: "2023", Values: rule.AYear,
		Means: "the first year whose obligation a company must have covered on time to qualify for carry-over", Source: planAnnex5},
}, carryBaseParameters, []*rule.Parameter{
	{Name: parameterCarryRate, Default: "3/2", Values: rule.AShare,
		Means: "tonnes that each tonne of net sales adds to a company's carry-over limit", Source: planAnnex5},
	{Name: parameterCarryFrom, Default: "2026-01-31", Values: rule.ADay,
		Means: "the first day to apply for carry-over", Source: planAnnex5},
	{Name: parameterCarryUntil, Default: "2026-06-10", Values: rule.ADay, LastDay: true,
		Means: "the last day to apply for carry-over", Source: planAnnex5},
})

const planAnnex5 = "plan 国环规气候〔2024〕1号, annex 5"

// carryRules are the parameters of carry-over on a day.
type carryRules struct {
	year, since, duties tx.Year // the new vintage, the first year whose trades count, and the first whose duty does
	from, until         tx.Day  // of applications
	rate                rule.Share
}

func carryRulesOf(x *rule.Tx) carryRules {
	today := x.Facts.Day()
	day := func(name string) tx.Day {
		d, err := tx.ParseDay(x.Parameter(name, today))
		if err != nil {
			panic("state: the parameter " + name + " holds no day")
		}
		return d
	}
	return carryRules{
		year: tx.Year(x.WholeOn(parameterCarryYear, today)), since: tx.Year(x.WholeOn(parameterCarrySince, today)),
		from: day(parameterCarryFrom), until: day(parameterCarryUntil),
		duties: tx.Year(x.WholeOn(parameterCarryDuties, today)), rate: x.ShareOn(parameterCarryRate, today),
	}
}

// target is the instrument that old vintages are exchanged for.
func target(x *rule.Tx, year tx.Year) (tx.Instrument, bool) {
	for _, i := range x.Chain.Instruments {
		if i.Vintage == year {
			return i, true
		}
	}
	return tx.Instrument{}, false
}

// mostCarried is floor(base + rate × max(0, sold − bought)) (plan
// 国环规气候〔2024〕1号, annex 5). What does not fit is the greatest number.
func mostCarried(base tx.Tonnes, rate rule.Share, sold, bought tx.Tonnes) tx.Tonnes {
	net := max(0, sold-bought)
	n := new(big.Int).Mul(big.NewInt(int64(net)), big.NewInt(rate.Numerator))
	n.Div(n, big.NewInt(rate.Denominator)).Add(n, big.NewInt(int64(base)))
	if !n.IsInt64() {
		return 1<<63 - 1
	}
	return tx.Tonnes(n.Int64())
}

// CarryStanding is how much an entity may carry over, and why.
func CarryStanding(x *rule.Tx, entity string) tx.CarryOverStanding {
	s, _ := carryStanding(x, entity)
	return s
}

// carryStanding also returns the corrected holding, which can be negative.
func carryStanding(x *rule.Tx, entity string) (s tx.CarryOverStanding, held tx.Tonnes) {
	r := carryRulesOf(x)
	if x.Version >= 3 { // a parameter can name any year, and each costs a read
		r.since, r.duties = max(r.since, rule.FirstYear), max(r.duties, rule.FirstYear)
	}
	last := min(r.year, x.Today().Year()+1)
	s = tx.CarryOverStanding{Entity: entity, Applied: tx.Tonnes(CarriedOver(x, entity).Number())}
	for _, i := range x.Chain.Instruments {
		if i.Vintage >= r.year {
			continue
		}
		for year := r.since; year <= last; year++ {
			_, sold, bought := book.SalesOf(x, year, entity, i.Code)
			s.Sold, s.Bought = book.Capped(s.Sold, sold), book.Capped(s.Bought, bought)
		}
		h := book.EndOfYear(x, entity, i.Code, r.year)
		s.Held = book.Capped(s.Held, h.Of[book.RegistryAvailable], h.Of[book.TradingAvailable], h.Of[book.Frozen])
	}
	if x.Version >= ownYearSince {
		held = correctedHolding(x, entity, r.year, s.Held)
		s.Held = max(0, held)
	}
	s.NetSales = max(0, s.Sold-s.Bought)
	s.Maximum = mostCarried(carryBase(x, entity), r.rate, s.Sold, s.Bought)
	if x.Version >= ownYearSince {
		s.Maximum = max(s.Maximum, carriedBeforeMergers(x, r.year, entity))
	}
	s.Missed = missedDuty(x, entity, r.duties, last-1)
	return s, held
}

// carryBase is what an entity may carry over without net sales: the sum over its sectors.
func carryBase(x *rule.Tx, entity string) (sum tx.Tonnes) {
	a, _ := x.Account(entity)
	for _, s := range a.Sectors {
		base, _ := rule.ParseWhole(x.Parameter(parameterCarryBase+sector.OfCompany(s).Name, x.Today())) // 0 until it is set
		sum += tx.Tonnes(base)
	}
	return sum
}

// missedDuty is the first of some years whose obligation the entity did not cover by its deadline,
// 0 for none. A year without an obligation is not missed.
func missedDuty(x *rule.Tx, entity string, from, until tx.Year) tx.Year {
	a, _ := x.Account(entity)
	for year := from; year <= until; year++ {
		_, o := ObligationOf(x, year, a)
		covered, day := o.Completed != 0, o.Completed
		if x.Version >= ownYearSince && o.Due > 0 { // a supplement makes nobody late before its own deadline
			covered, day = o.Deducted == 0 && StillDue(&o) == supplement.Of(x, &o).NotYetDue(), cmp.Or(day, o.HandedIn)
		}
		if deadline := Deadline(x, year); o.Due > 0 && (!covered || deadline != 0 && day > deadline) {
			return year
		}
	}
	return 0
}

// applyCarryOver applies to exchange old vintages (plan 国环规气候〔2024〕1号,
// annex 5).
func applyCarryOver(x *rule.Tx, o *tx.ApplyCarryOver) *tx.Rejection {
	r, today := carryRulesOf(x), x.Facts.Day()
	_, there := target(x, r.year)
	switch {
	case today < r.from:
		return rule.Counted(tx.CarryOverNotOpen, rule.YearName(r.year), r.from, today)
	case !there || today.Year() <= r.year:
		return rule.About(tx.CarryOverNotOpen, rule.YearName(r.year))
	}
	i, n := book.InstrumentAmount(x, o.Instrument, o.Tonnes)
	if n != nil {
		return n
	}
	if i.Vintage >= r.year {
		return rule.Counted(tx.VintageNotCarried, o.Instrument, i.Vintage, r.year)
	}
	if today > r.until && o.Freeze == "" && x.Version >= ownYearSince {
		if late := carryCorrectionOf(x, r.year, x.Asker.Id); today <= late.lastDay {
			if left := max(0, late.ceiling-tx.Tonnes(CarriedOver(x, x.Asker.Id).Number())); o.Tonnes > left {
				return rule.Counted(tx.CarryOverOverMaximum, x.Asker.Id, left, o.Tonnes)
			}
			r.until = late.lastDay
		}
	}
	freezeCell, freeze, n := inTime(x, o, r.until)
	if n != nil {
		return n
	}
	if n := checkApplication(x, o.Application); n != nil {
		return n
	}
	if n := book.MayLeave(x); n != nil && (n.Reason != tx.ReceivableOutstanding || !carriesToRepay(x, r.year)) {
		return n
	}
	s := CarryStanding(x, x.Asker.Id)
	if s.Missed != 0 {
		return rule.About(tx.ObligationNotInTime, rule.YearName(s.Missed)+" of "+x.Asker.Id)
	}
	if left := min(s.Maximum, s.Held) - s.Applied; o.Tonnes > left {
		return rule.Counted(tx.CarryOverOverMaximum, x.Asker.Id, left, o.Tonnes)
	}
	if _, h := book.HoldingOf(x, x.Asker.Id, o.Instrument); h.Of[book.RegistryAvailable] < o.Tonnes {
		return rule.Counted(tx.InsufficientHolding, o.Instrument+" of "+x.Asker.Id, h.Of[book.RegistryAvailable], o.Tonnes)
	}
	// Past this point only the limit of open applications can refuse.
	book.Add(x, CarriedOver(x, x.Asker.Id), int64(o.Tonnes))
	a := tx.Application{Application: o.Application, Kind: tx.CarryOverApplication, Instrument: o.Instrument, Tonnes: o.Tonnes, Year: r.year}
	if today > r.until {
		freeze.Carried += o.Tonnes
		x.SetMessage(freezeCell, &freeze)
		a.Freeze = o.Freeze
	}
	return putApplication(x, &a)
}

// inTime refuses applications after the last day, but for units that a court had frozen on that day
// and has returned since (plan 国环规气候〔2024〕1号, annex 5, part 5).
func inTime(x *rule.Tx, o *tx.ApplyCarryOver, until tx.Day) (*rule.Cell, tx.FreezeRecord, *tx.Rejection) {
	c, r := freezeNamed(x, o.Freeze)
	if x.Today() <= until {
		return c, r, nil
	}
	if began := tx.Day(book.FreezeDay(x, o.Freeze).Number()); began > until { // recorded from version 2 on
		return c, r, rule.Counted(tx.CarryOverTooLate, o.Freeze, until, x.Today())
	}
	var returned tx.Tonnes
	for _, l := range r.Lifts {
		if l.Day > until && r.Party == x.Asker.Id && r.Instrument == o.Instrument {
			returned += l.Tonnes
		}
	}
	switch left := returned - r.Carried; {
	case returned == 0:
		return c, r, rule.Counted(tx.CarryOverTooLate, o.Freeze, until, x.Today())
	case left < o.Tonnes:
		return c, r, rule.Counted(tx.CarryOverOverMaximum, "freeze "+o.Freeze, left, o.Tonnes)
	}
	return c, r, nil
}

func freezeNamed(x *rule.Tx, document string) (c *rule.Cell, r tx.FreezeRecord) {
	c = x.At(rule.KeyOf1(x.Key(), rule.RangeOf[tx.FreezeRecord](), document))
	if c.Exists() {
		rule.Decode(c.Value, &r)
	}
	return c, r
}

// checkExchange: the new units fit into the supply of their vintage.
func checkExchange(x *rule.Tx, a *tx.Application) *tx.Rejection {
	i, ok := target(x, a.Year)
	if !ok {
		panic("state: an application carries over to a vintage without an instrument")
	}
	if !locks.FitsSupply(x, i.Code, a.Tonnes) {
		return rule.About(tx.AmountOverflow, i.Code+" of all parties")
	}
	return nil
}

// finishCarryOver issues as many units of the new vintage as are recovered; the
// pending units are the caller's matter.
func finishCarryOver(x *rule.Tx, a *tx.Application, approved bool) {
	if !approved {
		applied := carriedIn(x, a.Year, a.Applicant) // the division into rounds may have left it less
		book.Add(x, applied, -min(applied.Number(), int64(a.Tonnes)))
		if a.Freeze != "" {
			c, r := freezeNamed(x, a.Freeze)
			r.Carried -= a.Tonnes
			x.SetMessage(c, &r)
		}
		return
	}
	c, s := book.SupplyOf(x, a.Instrument)
	s.CarriedOver += int64(a.Tonnes)
	book.SetSupply(x, c, s)
	i, _ := target(x, a.Year)
	c, s = book.SupplyOf(x, i.Code)
	var repaid tx.Tonnes
	if x.Version >= ownYearSince { // as with any issue, the new units first repay a receivable
		owed := book.Receivable(x, a.Applicant, i.Code)
		if repaid = min(a.Tonnes, tx.Tonnes(owed.Number())); repaid > 0 {
			book.Add(x, owed, -int64(repaid))
		}
	}
	s.Issued, s.ClawedBack = s.Issued+int64(a.Tonnes), s.ClawedBack+int64(repaid)
	book.SetSupply(x, c, s)
	book.Change(x, a.Applicant, i.Code, book.RegistryAvailable, a.Tonnes-repaid)
	putLot(x, &tx.Lot{To: a.Applicant, Instrument: i.Code, Tonnes: a.Tonnes, CarryOver: a.Applicant + "/" + a.Application})
}
