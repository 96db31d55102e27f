package market

import (
	"bytes"
	"iter"
	"sort"

	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// This file has the queries of whole books and of a party's own orders.

// BookStatus is the state of the book of an allowance or a batch of CCER; false if there is no such instrument.
func (d Data) BookStatus(instrument string) (tx.BookStatus, bool) {
	x := d.X
	if asset.CheckKnown(x, instrument) != nil {
		return tx.BookStatus{}, false
	}
	v, day := venueOf(x, instrument), x.Today()
	venue := d.venueStatus(v)
	s := tx.BookStatus{
		Instrument: instrument, Market: v.name, Venue: &venue, Day: v.openDay(x), Phase: d.phase(v),
		Least: 1, BuyFee: noFee, SellFee: noFee,
		Suspended: suspended(x, instrument).Number() != 0, MarketSuspended: suspended(x, v.all).Number() != 0,
		BestBuy: d.best(instrument, tx.Buy), BestSell: d.best(instrument, tx.Sell), LastPrice: d.lastPrice(instrument),
	}
	if s.Phase == tx.PhaseClosed {
		s.Day = 0
	}
	if v == ccerMarket {
		s.MatchedOnLedger, s.BasePrice = ledgerRuns(x, parameterEngineCCER, day), openedAt(x, instrument)
	} else {
		s.MatchedOnLedger = ledgerMatches(x, tx.Listed, day)
		s.BasePrice = ListingOf(x, new(x.Chain.Instrument[instrument])).PreviousClose
	}
	if s.BasePrice > 0 {
		s.Lowest, s.Highest = bandAround(s.BasePrice, x.ShareOn(v.listedLimit, day))
	}
	if x.Version >= feesSince {
		s.Least = tx.Tonnes(max(1, x.WholeOn(v.leastListed, day)))
		s.BuyFee, s.SellFee = x.Parameter(v.buyFee, day), x.Parameter(v.sellFee, day)
	}
	return s, true
}

func (d Data) venueStatus(v *venue) tx.VenueStatus {
	x, today := d.X, d.X.Today()
	s := tx.VenueStatus{Market: v.name}
	_, s.ProtectedUntil = v.protection(x)
	v = v.governedBy(x)
	s.Hours, s.ExtendedUntil = x.Parameter(parameterHours+v.methods[0], today), v.extension(x, today).until
	s.UnreconciledDay = v.unreconciled(x)
	if s.UnreconciledDay != 0 {
		s.WaitsFor = v.waitsFor(x, s.UnreconciledDay)
	}
	return s
}

// phase is unspecified before the first trading day.
func (d Data) phase(v *venue) tx.MarketPhase {
	switch day := tradingDay(d.X); {
	case v.overdue(d.X) != 0:
		return tx.PhaseSettled
	case v.hasClosed(d.X):
		return tx.PhaseClosed
	case day != 0 && v.paused(d.X):
		return tx.PhaseBreak
	case day != 0:
		return tx.PhaseOpen
	case dayUnsettled(d.X):
		return tx.PhaseClosed
	case d.X.Facts.LastDay != 0:
		return tx.PhaseSettled
	}
	return 0
}

func (d Data) best(instrument string, side tx.Side) tx.Fen {
	book := sideOf(d.X, instrument, side)
	for price := range book.prices() {
		return price
	}
	return 0
}

func (d Data) lastPrice(instrument string) tx.Fen {
	if venueOf(d.X, instrument) == ccerMarket {
		return tx.Fen(lastCCERPrice(d.X, instrument).Number())
	}
	_, today := bulletin(d.X, d.X.Facts.OpenDay)
	for _, q := range today.Instruments {
		if q.Instrument == instrument && q.ListedTonnes > 0 {
			return q.Close
		}
	}
	return 0
}

// Resting returns the key prefix of the index of an instrument's book, and the decoder of its entries, which takes the
// rest of a key. An order that has left the book has no tonnes.
func (d Data) Resting(instrument string) (prefix []byte, decode func(key, value []byte) tx.RestingOrder) {
	prefix = append(append(rule.DayKey(nil, rangeResting, d.X.Facts.OpenDay), instrument...), 0)
	return prefix, func(key, value []byte) tx.RestingOrder {
		o := tx.RestingOrder{Side: tx.Sell, Tonnes: tx.Tonnes(rule.Number(value))}
		side, numbers, _ := bytes.Cut(key, []byte{0})
		if rule.Numbers(numbers, (*int64)(&o.Price), &o.Order); string(side) == sideName(tx.Buy) {
			o.Side = tx.Buy
		}
		return o
	}
}

// OpenOrders yields the numbers of the unsettled day's orders behind a number. The record is nil unless the order is open
// and belongs to the party, if one is named. From version 3 on, the party's index spares reading the other orders.
func (d Data) OpenOrders(party string, after int64) iter.Seq2[int64, *tx.OrderRecord] {
	x := d.X
	return func(yield func(int64, *tx.OrderRecord) bool) {
		ifOpen := func(r tx.OrderRecord) bool {
			if r.State != tx.OrderOpen {
				return yield(r.Number, nil)
			}
			return yield(r.Number, &r)
		}
		if !dayUnsettled(x) {
			return
		}
		if party != "" && x.Version >= change.Since && !needsAdoption(x) && !backlog.Has(x, adoptionJob) &&
			!withdrawing(x, party) {
			index := ordersOf(x, party)
			at := func(i int) tx.OrderRecord {
				_, r := order(x, party, string(index.entry(x, int64(i)+1).Value))
				return r
			}
			i := sort.Search(int(index.size), func(i int) bool { return at(i).Number > after })
			for i < int(index.size) && ifOpen(at(i)) {
				i++
			}
			return
		}
		day := x.Facts.LastDay
		for number, name := range d.Scan(rule.DayKey(nil, rangeDayOrder, day), rule.NumberKey(nil, rangeDayOrder, day, after+1)) {
			r := tx.OrderRecord{Number: rule.Number(number), State: tx.OrderLapsed}
			if owner, reference := rule.CutKey(string(name)); party == "" || party == owner {
				_, r = order(x, owner, reference)
			}
			if r.Number = rule.Number(number); !ifOpen(r) {
				return
			}
		}
	}
}

// OrderEvents are a party's order events behind a number, up to a limit, and the number of its newest.
func (d Data) OrderEvents(party string, after uint64, limit int) (all []tx.OrderEvent, newest uint64) {
	for newest = uint64(eventCount(d.X, party).Number()); after < newest && len(all) < limit; after++ {
		_, e := rule.Read[tx.OrderEvent](d.X, eventKey(d.X.Key(), party, int64(after+1)))
		all = append(all, *e)
	}
	return all, newest
}
