package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Position exports the state as an opening position from which another ledger can continue: the operation that the
// ministry signs, and the rows of all pages. It fails while business is open, because a position cannot represent units
// or money that are tied up in an order, a settlement or an application.
func (v *View) Position() (o tx.BringForward, p tx.OpeningPage, err error) {
	defer rule.Recover(&err)
	x := newTx(v.at.chain, v.store, v.at.facts)
	if day := v.at.facts.OpenDay; day != 0 {
		return o, p, fmt.Errorf("state: no position while the trading day %s is open: close it first", day)
	}
	o.AsOf = x.Today()
	all := market.Turnover(x)
	o.CumulativeTonnes, o.CumulativeAmount = all.Tonnes, all.Amount
	for _, take := range []func(*rule.Tx, *tx.BringForward, *tx.OpeningPage) error{
		v.positionOfUnits, v.positionOfMoney, v.positionOfClaims, v.positionOfCCER, v.positionOfCompliance, v.positionOfMarket,
		v.checkCorrectionsSettled, v.checkDebtsPaid,
	} {
		err = errors.Join(err, take(x, &o, &p))
	}
	return o, p, err
}

func (v *View) positionOfUnits(x *rule.Tx, o *tx.BringForward, p *tx.OpeningPage) (err error) {
	held := map[string]tx.Tonnes{}
	for key, value := range v.unfiltered().each([]byte{book.RangeHolding}, &err) {
		party, instrument := rule.CutKey(string(key))
		h := book.DecodeHolding(value)
		row := tx.OpeningHolding{
			Party: party, Instrument: instrument, Tonnes: h.All(), Trading: h.Of[book.TradingAvailable],
			Receivable: tx.Tonnes(book.Receivable(x, party, instrument).Number()),
		}
		if waits := h.Of[book.Locked] + h.Of[book.Pending]; waits > 0 {
			return fmt.Errorf("state: no position while %d t of %s of %s wait in orders or applications: decide them first", waits, instrument, party)
		}
		if row.Tonnes > 0 || row.Receivable > 0 {
			held[instrument] += row.Tonnes
			p.Holdings = append(p.Holdings, row)
		}
		// A carry-over on the new ledger depends on the holding at the end of the last year.
		last := x.Today().Year() - 1
		a, _ := x.Account(party)
		if end := book.EndOfYear(x, party, instrument, last); end.All() > end.Of[book.Pledged] && last >= rule.FirstYear && !a.Closed {
			p.YearEnds = append(p.YearEnds, tx.OpeningYearEnd{Party: party, Instrument: instrument, Year: last, Tonnes: end.All() - end.Of[book.Pledged]})
		}
	}
	// Before protocol version 3, a company could get a receivable without ever having a holding.
	for key, value := range v.unfiltered().each([]byte{book.RangeReceivable}, &err) {
		party, instrument := rule.CutKey(string(key))
		if c, _ := book.HoldingOf(x, party, instrument); !c.Exists() && rule.Number(value) > 0 {
			owed := tx.Tonnes(rule.Number(value))
			p.Holdings = append(p.Holdings, tx.OpeningHolding{Party: party, Instrument: instrument, Receivable: owed})
		}
	}
	for i := range x.Chain.Instruments {
		i := &x.Chain.Instruments[i]
		o.Instruments = append(o.Instruments, tx.InstrumentPosition{Instrument: i.Code, Tonnes: held[i.Code], Close: market.PreviousClose(x, i, x.Today())})
	}
	for key, value := range v.unfiltered().each([]byte{book.RangeNetSales}, &err) {
		party, instrument := rule.CutKey(string(key[4:]))
		var sold, bought int64
		if rule.Numbers(value, &sold, &bought); sold > 0 || bought > 0 {
			p.Sales = append(p.Sales, tx.OpeningSales{Party: party, Instrument: instrument, Year: yearOf(key), Sold: tx.Tonnes(sold), Bought: tx.Tonnes(bought)})
		}
	}
	return err
}

// yearOf decodes the year at the start of a key whose range byte has been removed.
func yearOf(key []byte) tx.Year { return tx.Year(binary.BigEndian.Uint32(key)) }

func (v *View) positionOfMoney(_ *rule.Tx, o *tx.BringForward, p *tx.OpeningPage) (err error) {
	for key, value := range v.unfiltered().each([]byte{book.RangeMoney}, &err) {
		var m book.Money
		if m.Read(value); m.Balance > 0 {
			o.Money += m.Balance
			p.Money = append(p.Money, tx.OpeningMoney{Party: string(key), Amount: m.Balance})
		}
	}
	return err
}

// positionOfClaims adds the open pledges and freezes to the opening position p.
func (v *View) positionOfClaims(_ *rule.Tx, _ *tx.BringForward, p *tx.OpeningPage) (err error) {
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.PledgeRecord]()}, &err) {
		var r tx.PledgeRecord
		if rule.Decode(value, &r); !r.Released {
			p.Pledges = append(p.Pledges, r)
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.FreezeRecord]()}, &err) {
		var r tx.FreezeRecord
		if rule.Decode(value, &r); r.Tonnes > 0 {
			r.Lifts, r.Carried = nil, 0
			p.Freezes = append(p.Freezes, r)
		}
	}
	return err
}

func (v *View) positionOfCCER(_ *rule.Tx, _ *tx.BringForward, p *tx.OpeningPage) (err error) {
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Reduction]()}, &err) {
		var r tx.Reduction
		rule.Decode(value, &r)
		p.CcerBatches = append(p.CcerBatches, tx.OpeningBatch{Batch: r.Batch, Project: r.Project, Document: r.Document, Old: r.Old, Cancelled: r.Cancelled})
	}
	for key, value := range v.unfiltered().each([]byte{book.RangeReductionHeld}, &err) {
		party, batch := rule.CutKey(string(key))
		if n := tx.Tonnes(rule.Number(value)); n > 0 {
			p.CcerHoldings = append(p.CcerHoldings, tx.ReductionHolding{Party: party, Batch: batch, Tonnes: n})
		}
	}
	return err
}

func (v *View) positionOfCompliance(x *rule.Tx, _ *tx.BringForward, p *tx.OpeningPage) (err error) {
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Verification]()}, &err) {
		var r tx.Verification
		rule.Decode(value, &r)
		if r.Height = 0; r.Tonnes > 0 { // a computed result can be 0 t
			p.Verifications = append(p.Verifications, r)
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Allocation]()}, &err) {
		var a tx.Allocation
		if rule.Decode(value, &a); a.Pre || a.Final {
			p.Allocations = append(p.Allocations, a)
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Obligation]()}, &err) {
		var o tx.Obligation
		rule.Decode(value, &o)
		if o.Submitted > 0 {
			return fmt.Errorf("state: no position while %d t wait in applications for %s of %s: decide them first", o.Submitted, rule.YearName(o.Year), o.Entity)
		}
		if o.Region, o.SurrenderedBefore, o.OffsetBefore = "", 0, 0; o.Due > 0 {
			p.Obligations = append(p.Obligations, o)
		}
	}
	for key, value := range v.unfiltered().each([]byte{compliance.RangeYear}, &err) {
		y, year := compliance.DecodeYearFacts(value), yearOf(key)
		all, _, sumErr := v.YearObligation(year)
		err = errors.Join(err, sumErr)
		p.ObligationYears = append(p.ObligationYears, tx.OpeningYear{Year: year, Closed: tx.Day(y.Closed), OwnVintage: tx.Tonnes(y.OwnVintage), Allocated: all.Allocated})
	}
	for key := range v.unfiltered().each([]byte{rule.RangeOf[tx.Party]()}, &err) {
		entity := string(key)
		for year := rule.FirstYear; year <= x.Today().Year()+1; year++ {
			if n := compliance.DeductionOf(x, year, entity).Number(); n > 0 {
				p.Deductions = append(p.Deductions, tx.OpeningDeduction{Entity: entity, Year: year, Tonnes: tx.Tonnes(n)})
			}
		}
		if n := compliance.CarriedOver(x, entity).Number(); n > 0 {
			p.CarriedOver = append(p.CarriedOver, tx.OpeningCarryOver{Entity: entity, Tonnes: tx.Tonnes(n)})
		}
	}
	return err
}

func (v *View) positionOfMarket(_ *rule.Tx, _ *tx.BringForward, p *tx.OpeningPage) (err error) {
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Volume]()}, &err) {
		var m tx.Volume
		rule.Decode(value, &m)
		p.Volumes = append(p.Volumes, m)
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.YearTotals]()}, &err) {
		var t tx.YearTotals
		rule.Decode(value, &t)
		p.MarketYears = append(p.MarketYears, t)
	}
	return err
}

// checkCorrectionsSettled returns an error if an opening position would lose an unused credit, an unpaid supplement or
// a pending cut of an allocation. The position's format cannot represent them.
func (v *View) checkCorrectionsSettled(x *rule.Tx, _ *tx.BringForward, _ *tx.OpeningPage) (err error) {
	var open []error
	refuse := func(format string, a ...any) {
		open = append(open, fmt.Errorf("state: no position while "+format, a...))
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.ObligationCredit]()}, &err) {
		var c tx.ObligationCredit
		if rule.Decode(value, &c); c.Tonnes > 0 {
			refuse("%s has a credit of %d t: set its next obligation first, which uses the credit", c.Entity, c.Tonnes)
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.Obligation]()}, &err) {
		var o tx.Obligation
		rule.Decode(value, &o)
		d := supplement.Of(x, &o)
		_, year := compliance.YearOf(x, o.Year)
		if carried, _ := d.Carried(); d.Open() > 0 {
			refuse("%s owes a supplement of %d t: it must be surrendered for %d first", o.Entity, d.Open(), o.Year)
		} else if carried > 0 && carried == o.Due && year.Closed == 0 { // the new ledger would count it for that year's emissions
			refuse("%s has only a supplement due for %d: set that year's obligation first", o.Entity, o.Year)
		}
	}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.AllocationCut]()}, &err) {
		var c tx.AllocationCut
		rule.Decode(value, &c)
		borne := func(i tx.Instrument) bool { return i.Vintage == c.Year && merger.Allocation(x, c.Entity, i.Code).Final }
		if c.Percent > 0 && !slices.ContainsFunc(x.Chain.Instruments, borne) {
			refuse("the allocation of %s for %d is cut: issue its final allocation first, or lift the cut and set it again "+
				"on the new ledger", c.Entity, c.Year)
		}
	}
	return errors.Join(append(open, err)...)
}

// checkDebtsPaid returns an error if an opening position would lose an unpaid compensation order, or money that is
// still owed after a payment was corrected.
func (v *View) checkDebtsPaid(_ *rule.Tx, _ *tx.BringForward, _ *tx.OpeningPage) (err error) {
	var open []error
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.OwnerStanding]()}, &err) {
		var s tx.OwnerStanding
		rule.Decode(value, &s)
		if s.Owed > 0 {
			open = append(open, fmt.Errorf("state: no position while %s owes %d t of compensation (order %s): have it paid "+
				"or forced, or lower the order to 0 t and give it again on the new ledger", s.Owner, s.Owed, s.Document))
		}
	}
	// A debt can pass to a successor between two corrections, so a payment is identified without its party.
	outstanding := map[string]int64{}
	parties := map[string][]string{}
	for _, value := range v.unfiltered().each([]byte{rule.RangeOf[tx.CorrectionRecord]()}, &err) {
		var r tx.CorrectionRecord
		rule.Decode(value, &r)
		i := slices.IndexFunc(r.Changes, func(c tx.ValueChange) bool { return c.Name == "outstanding" && c.Unit == "fen" })
		if i < 0 {
			continue
		}
		before, e1 := strconv.ParseInt(r.Changes[i].Before, 10, 64)
		after, e2 := strconv.ParseInt(r.Changes[i].After, 10, 64)
		open = append(open, e1, e2)
		payment := r.Kind + " " + r.Subject + " of " + r.Sender
		outstanding[payment] += after - before
		parties[payment] = append(parties[payment], r.Party)
	}
	for _, payment := range slices.Sorted(maps.Keys(outstanding)) {
		if fen := tx.Fen(outstanding[payment]); fen > 0 {
			debtors := strings.Join(slices.Compact(parties[payment]), ", ") // records are sorted by party
			open = append(open, fmt.Errorf("state: no position while %s yuan are outstanding from the corrected %s for %s: "+
				"collect them first, by correcting it again", fen, payment, debtors))
		}
	}
	return errors.Join(append(open, err)...)
}
