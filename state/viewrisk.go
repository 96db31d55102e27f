package state

import (
	"errors"
	"iter"
	"maps"
	"math/big"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/payable"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	parameterRiskDays   = "risk.days"
	parameterFineWindow = "fine.window"
)

var riskParameters = []*rule.Parameter{
	{Name: parameterRiskDays, Default: "30", Values: rule.ANumber,
		Means: "calendar days before the surrender deadline from which a shortfall is high risk, unless the company has the money " +
			"to buy it",
		Source: rule.OperatorsChoice},
	{Name: parameterFineWindow, Default: "calendar-month", Values: rule.Words("calendar-month", "until-deadline"),
		Means: "the period whose average price determines a fine: the calendar month before that of the surrender deadline, or the " +
			"month that ends on the deadline",
		Source: "Interim Regulations, Art. 24, can be read both ways"},
}

// Risks lists the shortfall and risk class of each of a year's obligations, by province and company. region, entity and
// standing filter the list unless they are zero. A company without an obligation is not listed.
func (v *View) Risks(year tx.Year, region, entity string, standing tx.Standing, after string, limit int) (all []tx.Risk, total int, next string, err error) {
	defer rule.Recover(&err)
	x, release := v.rulesForList()
	defer release(&err)
	deadline, err := v.deadline(year)
	if err != nil {
		return nil, notCounted, "", err
	}
	pays := payingVintages(x, year)
	p := page[tx.Risk]{after: after, limit: limit}
	for cursor, o := range eachObligation(v, year, obligationRecords(&p, &v.reader, year, region, entity, &err), &err) {
		found := func() tx.Risk { return risk(x, o, pays, deadline, v.freeReductions(x, o.Entity)) }
		if standing != tx.StandingUnspecified {
			r := found()
			if r.Standing != standing {
				continue
			}
			found = func() tx.Risk { return r }
		}
		if !p.add(cursor, found) {
			break
		}
	}
	return p.result(err)
}

// freeReductions returns the tonnes of a party's CCER that are not locked, pledged or frozen.
func (v *View) freeReductions(x *rule.Tx, party string) tx.Tonnes {
	free := tx.Tonnes(book.ReductionTotal(x, party).Number())
	if free > 0 {
		v.unfiltered().source(x).Scan(rule.KeyOf2(nil, book.RangeEncumbrance, party, ""), nil, func(value []byte) bool {
			free = book.DecodeBatchHolding(free, value).Of[book.RegistryAvailable]
			return true
		})
	}
	return free
}

// payingVintages reports, for each vintage, whether it may be surrendered for a year's obligation.
func payingVintages(x *rule.Tx, year tx.Year) map[tx.Year]bool {
	pays := map[tx.Year]bool{}
	for _, i := range x.Chain.Instruments {
		pays[i.Vintage] = compliance.Pays(x, i.Vintage, year)
	}
	return pays
}

// risk computes the shortfall of an obligation, and classifies it by whether the company can afford to buy it before
// the deadline. pays marks the usable vintages, and reductions is the company's free CCER.
func risk(x *rule.Tx, o *tx.Obligation, pays map[tx.Year]bool, deadline tx.Day, reductions tx.Tonnes) tx.Risk {
	r := tx.Risk{Entity: o.Entity, Region: o.Region, Due: o.Due, Covered: o.Surrendered + o.Offset}
	var price tx.Fen
	var newest tx.Year
	for _, i := range x.Chain.Instruments {
		_, h := book.HoldingOf(x, o.Entity, i.Code)
		r.Frozen = book.Capped(r.Frozen, h.Of[book.Frozen])
		if !pays[i.Vintage] && !payable.PaysSupplement(x, i.Vintage, o) {
			continue
		}
		_, a := compliance.AllocationOf(x, o.Entity, i.Code)
		r.Usable = book.Capped(r.Usable, h.Of[book.RegistryAvailable], h.Of[book.TradingAvailable], h.Of[book.Pending], a.AtRegion)
		if last := market.PreviousClose(x, &i, x.Facts.Day()); last > 0 && i.Vintage >= newest {
			price, newest = last, i.Vintage
		}
	}
	limit := compliance.OffsetLimit(x, o.Due)
	r.Reductions = o.OffsetSubmitted + min(reductions, max(0, limit-o.Offset-o.OffsetSubmitted))
	m := book.MoneyOf(x, o.Entity)
	r.Money = m.Free()
	r.Gap = max(0, r.Due-book.Capped(r.Covered, r.Usable, r.Reductions))
	if deadline = supplement.Of(x, o).NextDeadline(compliance.StillDue(o), deadline); deadline != 0 {
		r.DaysLeft = (int64(deadline.Start()) - int64(x.Facts.Day().Start())) / int64(rule.DayLength)
	}
	r.Class, r.Submitted = riskClass(x, &r, price, deadline), o.Submitted
	r.Standing = standingOf(o, &r, deadline)
	return r
}

func standingOf(o *tx.Obligation, r *tx.Risk, deadline tx.Day) tx.Standing {
	switch due := compliance.StillDue(o); {
	case due == 0:
		return tx.StandingCovered
	case deadline != 0 && r.DaysLeft < 0:
		return tx.StandingLate
	case due == o.Submitted:
		return tx.StandingApplied
	case r.Gap > 0:
		return tx.StandingShort
	case o.Submitted+r.Covered > 0:
		return tx.StandingPartlyApplied
	}
	return tx.StandingNotApplied
}

func riskClass(x *rule.Tx, r *tx.Risk, price tx.Fen, deadline tx.Day) tx.RiskClass {
	soon := deadline != 0 && r.DaysLeft <= x.WholeOn(parameterRiskDays, x.Facts.Day())
	cost, fits := tx.Amount(r.Gap, price)
	switch {
	case r.Gap == 0:
		return tx.RiskNone
	case r.Frozen > 0:
		return tx.RiskHigh
	case price > 0 && fits && cost <= r.Money:
		return tx.RiskLow
	case soon:
		return tx.RiskHigh
	}
	return tx.RiskMedium
}

// Penalty returns the range of the fine for a company's unsurrendered tonnes of a year: 5 to 10 times the average price
// in the month before the deadline (Interim Regulations, Art. 24). That month has two interpretations: fine.window
// selects one, and p.Other has the result for the other. found is false if the company owes nothing or no deadline is
// set.
func (v *View) Penalty(entity string, year tx.Year) (p tx.Penalty, found bool, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	a, ok := x.Account(entity)
	deadline, err := v.deadline(year)
	if err != nil || !ok || deadline == 0 {
		return p, false, err
	}
	_, o := compliance.ObligationOf(x, year, a)
	missing := compliance.StillDue(&o) + o.Deducted - supplement.Of(x, &o).NotYetDue()
	if missing == 0 {
		return p, false, nil
	}
	first, last := monthBefore(deadline)
	var opening tx.BringForward
	if c := x.At([]byte{rule.RangeOf[tx.BringForward]()}); c.Exists() {
		rule.Decode(c.Value, &opening)
	}
	p, e1 := v.penalty(first, last, opening.AsOf, missing)
	other, e2 := v.penalty(monthUntil(deadline), deadline, opening.AsOf, missing)
	if x.Parameter(parameterFineWindow, deadline) == "until-deadline" {
		p, other = other, p
	}
	p.Entity, p.Year, p.Deduction, p.Other = entity, year, missing, &other
	return p, true, errors.Join(e1, e2)
}

// penalty computes the fine for missing tonnes from the average price of the days in [first, last]. The price is
// unknown, and MonthTonnes is 0, if nothing was traded then, or if the period includes a business day up to opened.
// That is the day of the opening position, up to which the ledger has no trades.
func (v *View) penalty(first, last, opened tx.Day, missing tx.Tonnes) (tx.Penalty, error) {
	p := tx.Penalty{Unsurrendered: missing, First: first, Last: last}
	for day := first; day <= min(last, opened); day = day.Next() {
		if v.at.chain.BusinessDay(day) {
			return p, nil
		}
	}
	bulletins, _, _, err := v.Bulletins(first, last, 0, 31)
	for i := range bulletins {
		q := &bulletins[i].Composite
		p.MonthTonnes += q.ListedTonnes + q.BlockTonnes + q.BiddingTonnes
		p.MonthAmount += q.ListedAmount + q.BlockAmount + q.BiddingAmount
	}
	if err != nil || p.MonthTonnes == 0 {
		return p, err
	}
	p.AveragePrice = tx.Fen(market.HalfUp(int64(p.MonthAmount), int64(p.MonthTonnes)))
	p.Least, p.Most = fine(&p, 5), fine(&p, 10)
	return p, nil
}

// fine returns times × p.MonthAmount ÷ p.MonthTonnes × p.Unsurrendered, rounded half up to a fen.
func fine(p *tx.Penalty, times int64) tx.Fen {
	n := new(big.Int).Mul(big.NewInt(int64(p.MonthAmount)), big.NewInt(int64(p.Unsurrendered)))
	n.Mul(n, big.NewInt(2*times)).Add(n, big.NewInt(int64(p.MonthTonnes)))
	n.Div(n, new(big.Int).Lsh(big.NewInt(int64(p.MonthTonnes)), 1))
	if !n.IsInt64() {
		return 1<<63 - 1
	}
	return tx.Fen(n.Int64())
}

// monthBefore returns the first and last days of the calendar month before d's month.
func monthBefore(d tx.Day) (first, last tx.Day) {
	year, month := d/10000, d/100%100-1
	if month == 0 {
		year, month = year-1, 12
	}
	first = year*10000 + month*100 + 1
	for last = first + 30; !last.Valid(); last-- {
	}
	return first, last
}

// monthUntil returns the first day of the one-month period that ends on d.
func monthUntil(d tx.Day) tx.Day {
	before, _ := monthBefore(d)
	if same := before - 1 + d%100; same.Valid() {
		return same.Next()
	}
	return d - d%100 + 1
}

// eachMember decodes membership records, and yields the open accounts that belong to the corporate group, or to any
// group if group is empty.
func eachMember[Key any](x *rule.Tx, group string, records iter.Seq2[Key, []byte]) iter.Seq2[rule.Account, tx.GroupMembership] {
	return func(yield func(rule.Account, tx.GroupMembership) bool) {
		for _, value := range records {
			var m tx.GroupMembership
			rule.Decode(value, &m)
			if m.Group == "" || !matchesFilter(group, m.Group) {
				continue
			}
			if a, ok := x.Account(m.Party); ok && !a.Closed && !yield(a, m) {
				return
			}
		}
	}
}

// GroupMembers lists the members of corporate groups by party. A group or party that is not empty filters the list.
func (v *View) GroupMembers(group, party, after string, limit int) (all []tx.GroupMembership, total int, next string, err error) {
	defer rule.Recover(&err)
	p := page[tx.GroupMembership]{after: after, limit: limit}
	for _, m := range eachMember(v.rules(), group, p.scan(&v.reader, []byte{rule.RangeOf[tx.GroupMembership]()}, party, &err)) {
		if matchesFilter(party, m.Party) && !p.add(m.Party, func() tx.GroupMembership { return m }) {
			break
		}
	}
	return p.result(err)
}

// GroupPositions lists, by name, the surplus and deficit of corporate groups for a compliance year. It sums the
// members that the reader may see, with the figures of Risks. A member without an obligation adds only surplus.
func (v *View) GroupPositions(year tx.Year, group, after string, limit int) (all []tx.GroupPosition, total int, next string, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	members := map[string][]rule.Account{}
	for a, m := range eachMember(x, group, v.each([]byte{rule.RangeOf[tx.GroupMembership]()}, &err)) {
		members[m.Group] = append(members[m.Group], a)
	}
	p := page[tx.GroupPosition]{after: after, limit: limit}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if !p.add(name, func() tx.GroupPosition { return v.groupPosition(x, year, name, members[name]) }) {
			break
		}
	}
	return p.result(err)
}

func (v *View) groupPosition(x *rule.Tx, year tx.Year, name string, members []rule.Account) tx.GroupPosition {
	g := tx.GroupPosition{Group: name, Members: uint32(len(members))}
	pays := payingVintages(x, year)
	for _, a := range members {
		_, o := compliance.ObligationOf(x, year, a)
		r := risk(x, &o, pays, 0, v.freeReductions(x, o.Entity))
		g.Due, g.Covered, g.Usable = book.Capped(g.Due, r.Due), book.Capped(g.Covered, r.Covered), book.Capped(g.Usable, r.Usable)
		g.Surplus = book.Capped(g.Surplus, max(0, r.Usable-max(0, r.Due-r.Covered)))
		g.Deficit = book.Capped(g.Deficit, r.Gap)
	}
	g.Net = g.Surplus - g.Deficit
	return g
}
