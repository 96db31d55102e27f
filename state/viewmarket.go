package state

import (
	"encoding/binary"
	"errors"
	"iter"
	"slices"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/compliance"
	"carbonledger/state/internal/cut"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/internal/vintagecap"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Bulletin returns the market bulletin of a trading day. The bool is false if that day was never opened.
func (v *View) Bulletin(day tx.Day) (tx.Bulletin, bool, error) {
	return readMessage[tx.Bulletin](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.Bulletin](), day))
}

// Bulletins lists the market bulletins of the days in [from, to]. cursor is the day at which the page begins, or 0 for
// the first page. next is the cursor of the following page, or 0 at the end.
func (v *View) Bulletins(from, to, cursor tx.Day, limit int) (all []tx.Bulletin, total int, next tx.Day, err error) {
	m := meterOf(v.store)
	for key, value := range v.public().eachFrom([]byte{rule.RangeOf[tx.Bulletin]()}, rule.DayKey(nil, rule.RangeOf[tx.Bulletin](), max(from, cursor)), &err) {
		day := tx.Day(binary.BigEndian.Uint32(key))
		if day > to || next != 0 && cursor != 0 {
			break
		}
		total++
		if len(all) < limit {
			var b tx.Bulletin
			rule.Decode(value, &b)
			all = append(all, b)
			// The calendar bounds what this list reads. Only its conversion to JSON can exceed the work of a page.
			if m.AddItem(len(value)); m.PageFull() && m.JSON {
				limit = len(all)
			}
		} else if next == 0 {
			next = day
		}
	}
	if cursor != 0 {
		total = notCounted
	}
	return all, total, next, err
}

// YearTotals returns the trading totals of a calendar year. The bool is false if no trading day was opened in that
// year.
func (v *View) YearTotals(year tx.Year) (tx.YearTotals, bool, error) {
	return readMessage[tx.YearTotals](&v.reader, rule.YearKey(nil, rule.RangeOf[tx.YearTotals](), year))
}

// obligationRecords yields the encoded obligations of a year for the page p. region and entity filter them unless they
// are empty. The cursor is region ‖ 0x00 ‖ entity, as in the key, because any other separator would sort "a-b" before
// "a".
func obligationRecords[T any](p *page[T], r *reader, year tx.Year, region, entity string, err *error) iter.Seq2[string, []byte] {
	base := yearPrefix[tx.Obligation](year)
	if entity == "" {
		return p.scan(r, base, withinParty(region), err)
	}
	// The entity may have moved, so its record is looked up in each region. Clients rely on getting it in one page.
	return func(yield func(string, []byte) bool) {
		key := func(rest string) []byte { return append(slices.Clone(base), rest...) }
		for from := base; ; {
			next, found := "", false
			for first := range r.unfiltered().eachFrom(key(withinParty(region)), from, err) {
				next, _, found = strings.Cut(withinParty(region)+string(first), "\x00")
				break
			}
			if !found {
				return
			}
			cursor := next + "\x00" + entity
			value, getErr := r.get(key(cursor))
			if *err = errors.Join(*err, getErr); *err != nil {
				return
			}
			if value != nil && r.showsRecord(key(cursor), value) && !yield(cursor, value) {
				return
			}
			from = key(next + "\x01")
		}
	}
}

// eachObligation decodes the given records of a year's obligations, and sets the State of each. It skips those with
// nothing due.
func eachObligation[Key any](v *View, year tx.Year, records iter.Seq2[Key, []byte], err *error) iter.Seq2[Key, *tx.Obligation] {
	return func(yield func(Key, *tx.Obligation) bool) {
		b, getErr := v.get(rule.YearKey(nil, compliance.RangeYear, year))
		deadline, deadlineErr := v.deadline(year)
		if *err = errors.Join(getErr, deadlineErr); *err != nil {
			return
		}
		closed := compliance.DecodeYearFacts(b).Closed != 0
		for cursor, value := range records {
			var o tx.Obligation
			if rule.Decode(value, &o); o.Due == 0 {
				continue // the obligation has moved to another province, or to a successor
			}
			overdue := closed
			if closed && compliance.StillDue(&o) > 0 {
				if overdue, *err = v.overdue(&o); *err != nil {
					return
				}
			}
			o.State = obligationState(&o, overdue, deadline)
			if !yield(cursor, &o) {
				return
			}
		}
	}
}

// deadline returns the surrender deadline of a compliance year, or 0 if none is set.
func (v *View) deadline(year tx.Year) (day tx.Day, err error) {
	defer rule.Recover(&err)
	return compliance.Deadline(v.rules(), year), nil
}

// overdue reports whether the unpaid part of a closed year's obligation exceeds its supplements that are not yet due.
func (v *View) overdue(o *tx.Obligation) (_ bool, err error) {
	defer rule.Recover(&err)
	return compliance.StillDue(o) > supplement.Of(v.rules(), o).NotYetDue(), nil
}

// allocatedFor returns the allocations, less their cuts, of an obligation's company and the companies merged into it. A
// company that merged after the year's close keeps its own obligation, so its allocation counts there instead.
func allocatedFor(x *rule.Tx, o *tx.Obligation, instrument string) (sum tx.Tonnes, err error) {
	defer rule.Recover(&err)
	origins, apart := merger.Origins(x, o.Entity), []string(nil)
	for _, id := range origins {
		origin, _ := x.Account(id)
		if _, own := compliance.ObligationOf(x, o.Year, origin); own.Due > 0 {
			apart = append(append(apart, id), merger.Origins(x, id)...)
		}
	}
	for _, id := range append(origins, o.Entity) {
		if slices.Contains(apart, id) {
			continue
		}
		a := merger.Allocation(x, id, instrument)
		sum = book.Capped(sum, max(0, vintagecap.Allocated(&a)-cut.Of(x, o.Year, id).Withheld))
	}
	return sum, nil
}

// obligationState classifies an obligation as open, complete, late and so on. closed means that any shortfall is
// overdue. deadline is 0 if none is set.
func obligationState(o *tx.Obligation, closed bool, deadline tx.Day) tx.ObligationState {
	switch {
	case o.Deducted > 0:
		return tx.ObligationIncomplete
	case compliance.StillDue(o) == 0 && o.Forced > 0:
		return tx.ObligationForced
	case compliance.StillDue(o) == 0 && deadline != 0 && o.Completed > deadline:
		return tx.ObligationLate
	case compliance.StillDue(o) == 0:
		return tx.ObligationComplete
	case closed:
		return tx.ObligationIncomplete
	case o.Surrendered+o.Offset > 0:
		return tx.ObligationPartly
	case o.Submitted > 0:
		return tx.ObligationSubmitted
	}
	return tx.ObligationOpen
}

// Obligations lists a year's obligations by province and company. region and entity filter the list unless they are
// empty. If the company entity has no obligation for the year, it is listed with the state ObligationNoDuty.
func (v *View) Obligations(year tx.Year, region, entity, after string, limit int) ([]tx.Obligation, int, string, error) {
	p := page[tx.Obligation]{after: after, limit: limit}
	var err error
	duty, x := false, v.rules()
	own := slices.IndexFunc(v.at.chain.Instruments, func(i tx.Instrument) bool { return i.Vintage == year })
	for cursor, o := range eachObligation(v, year, obligationRecords(&p, v.public(), year, region, entity, &err), &err) {
		duty = true
		more := p.add(cursor, func() tx.Obligation {
			if own >= 0 {
				allocated, allocationErr := allocatedFor(x, o, v.at.chain.Instruments[own].Code)
				o.Allocated, err = allocated, errors.Join(err, allocationErr)
			}
			return *o
		})
		if !more {
			break
		}
	}
	if err != nil || entity == "" || duty {
		return p.result(err)
	}
	e, there, err := v.Party(entity)
	if there && e.Role == tx.KeyEmittingEntity && matchesFilter(region, e.Region) {
		p.add(e.Region+"\x00"+e.Id, func() tx.Obligation {
			return tx.Obligation{Entity: e.Id, Region: e.Region, Year: year, State: tx.ObligationNoDuty}
		})
	}
	return p.result(err)
}

// RegionObligations returns the totals of a year's obligations for each province, in order of ID.
func (v *View) RegionObligations(year tx.Year) (all []tx.RegionObligation, err error) {
	for _, o := range eachObligation(v, year, v.public().each(yearPrefix[tx.Obligation](year), &err), &err) {
		if len(all) == 0 || all[len(all)-1].Region != o.Region {
			all = append(all, tx.RegionObligation{Region: o.Region, Year: year})
		}
		r := &all[len(all)-1]
		r.Entities++
		if compliance.StillDue(o) == 0 && o.Deducted == 0 {
			r.Complete++
		}
		if o.Offset > 0 {
			r.OffsetEntities++
		}
		r.Due, r.Surrendered, r.Offset = r.Due+o.Due, r.Surrendered+o.Surrendered, r.Offset+o.Offset
	}
	return all, err
}

// YearObligation returns the totals of a year's obligations over all provinces. The bool is false if the year has none.
func (v *View) YearObligation(year tx.Year) (tx.YearObligation, bool, error) {
	y := tx.YearObligation{Year: year}
	b, err := v.get(rule.YearKey(nil, compliance.RangeYear, year))
	if err != nil || b == nil {
		return y, false, err
	}
	facts := compliance.DecodeYearFacts(b)
	y.Closed, y.SurrenderedOwnVintage, y.SurrenderedOlder = facts.Closed != 0, tx.Tonnes(facts.OwnVintage), tx.Tonnes(facts.Older)
	y.Allocated = tx.Tonnes(facts.IssuedBefore)
	regions, err := v.RegionObligations(year)
	if err != nil {
		return y, false, err
	}
	for _, r := range regions {
		y.Regions++
		if r.Complete == r.Entities {
			y.RegionsComplete++
		}
		if r.Offset > 0 {
			y.OffsetRegions++
		}
		y.Entities, y.Complete, y.OffsetEntities = y.Entities+r.Entities, y.Complete+r.Complete, y.OffsetEntities+r.OffsetEntities
		y.Due, y.Surrendered, y.Offset = y.Due+r.Due, y.Surrendered+r.Surrendered, y.Offset+r.Offset
	}
	for _, i := range v.at.chain.Instruments {
		if i.Vintage != year {
			continue
		}
		b, err := v.get(rule.KeyOf1(nil, book.RangeSupply, i.Code))
		if err != nil {
			return y, false, err
		}
		y.Allocated = book.Capped(y.Allocated, tx.Tonnes(book.DecodeSupply(b).Issued))
	}
	y.AllocatedNet, err = v.netAllocation(year, tx.Tonnes(facts.IssuedBefore))
	y.HasAllocatedNet = err == nil
	return y, err == nil, err
}

// netAllocation sums the companies' allocations of a vintage, less their cuts. The vintage's supply cannot be used for
// this: it also counts auctions and carry-overs, and ignores what a company has yet to return. If the opening position
// had only the year's total, issuedBefore, that is the result. From protocol version 5 on, later allocations are added
// to it.
func (v *View) netAllocation(year tx.Year, issuedBefore tx.Tonnes) (sum tx.Tonnes, err error) {
	defer rule.Recover(&err)
	found := false
	for key, value := range v.public().each([]byte{rule.RangeOf[tx.Allocation]()}, &err) {
		if _, code := rule.CutKey(string(key)); v.at.chain.Instrument[code].Vintage == year {
			var a tx.Allocation // a successor's allocation includes those of the companies that merged into it
			rule.Decode(value, &a)
			sum, found = book.Capped(sum, vintagecap.Allocated(&a)), true
		}
	}
	if err != nil || !found {
		return issuedBefore, err
	}
	for _, value := range v.public().each(yearPrefix[tx.AllocationCut](year), &err) {
		var c tx.AllocationCut
		rule.Decode(value, &c)
		sum = max(0, sum-c.Withheld)
	}
	return book.Capped(sum, vintagecap.OpeningTotal(v.rules(), year)), err
}

// Listings returns the listing of each allowance instrument, with its vintage's cap, as of the ledger's current day.
func (v *View) Listings() (all []tx.Listing, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	for i := range v.at.chain.Instruments {
		l := market.ListingOf(x, &v.at.chain.Instruments[i])
		l.Cap = vintagecap.Of(x, l.Vintage)
		all = append(all, l)
	}
	return all, nil
}

// Calendar returns a year's closed days and working weekends.
func (v *View) Calendar(year tx.Year) tx.SetCalendar { return v.at.chain.Calendar(year) }

// Volumes returns a year's trading volumes, by quarter and instrument.
func (v *View) Volumes(year tx.Year) (all []tx.Volume, err error) {
	for _, value := range v.public().each(rule.YearKey(nil, rule.RangeOf[tx.Volume](), year), &err) {
		var m tx.Volume
		rule.Decode(value, &m)
		all = append(all, m)
	}
	return all, err
}

// marketData calls query with market data whose scans are filtered by r. It returns any error from reading the store.
func (v *View) marketData(r *reader, query func(market.Data)) (err error) {
	defer rule.Recover(&err)
	query(market.Data{
		X: v.rules(), Oversees: v.instruments,
		Scan: func(prefix, from []byte) iter.Seq2[[]byte, []byte] { return r.eachFrom(prefix, from, &err) },
	})
	return err
}

// MarketEvents returns up to limit events of the market feed with numbers above after, and the number of the newest
// event. It works on a LogView too.
func (v *View) MarketEvents(after uint64, limit int) (all []tx.MarketEvent, newest uint64, err error) {
	defer rule.Recover(&err)
	x, release := v.rulesForList()
	defer release(&err)
	d := market.Data{X: x}
	return d.Events(after, limit), d.FeedSize(), nil
}

// Board returns the top of the order book of an allowance or a batch of CCER. ok is false for an unknown instrument.
func (v *View) Board(instrument string) (b tx.Board, ok bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) {
		b = d.Board(&tx.Instrument{Code: instrument})
		ok = b.Instrument != ""
	})
	return b, ok, err
}

// Tape lists the trades of a clock day (one that ledger time opens and closes) with numbers above after, without their
// parties. An empty instrument selects all.
func (v *View) Tape(day tx.Day, instrument string, after int64, limit int) (all []tx.TapeTrade, more bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all, more = d.Tape(day, instrument, after, limit) })
	return all, more, err
}

// TradeCount returns the number of a day's trades.
func (v *View) TradeCount(day tx.Day) (n int64, err error) {
	err = v.marketData(v.public(), func(d market.Data) { n = d.TradeCount(day) })
	return n, err
}

// SessionPrices returns the lowest and highest prices that the winners of a bidding session pay, and their total
// payment.
func (v *View) SessionPrices(session string) (lowest, highest, amount tx.Fen, err error) {
	err = v.marketData(v.public(), func(d market.Data) { lowest, highest, amount = d.SessionPrices(session) })
	return lowest, highest, amount, err
}

// Candles aggregates the order-book trades of a clock day into candlesticks. every is their length in milliseconds, and
// must be positive.
func (v *View) Candles(day tx.Day, instrument string, every tx.Instant) (all []tx.Candle, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all = d.Candles(day, instrument, every) })
	return all, err
}

// Offers lists the open block-trade offers with order numbers above after. If public is set, it lists the public offers
// without their parties. Otherwise it lists the offers from or to a party that Only accepts.
func (v *View) Offers(instrument string, public bool, after int64, limit int) (all []tx.BulkOffer, more bool, err error) {
	mayRead := v.offerFilter(public)
	err = v.marketData(v.unfiltered(), func(d market.Data) { all, more = d.Offers(instrument, mayRead, after, limit) })
	return all, more, err
}

// offerFilter returns the test of whether the reader may see a party's offers, or nil for the public list. The test is
// applied to each order, because the index of offers names no party.
func (v *View) offerFilter(public bool) func(party string) bool {
	if public {
		return nil
	}
	return func(party string) bool { return v.shows(party) }
}

// Sessions lists the sessions and auctions that the ledger runs or ran, by name, without sellers and bids.
func (v *View) Sessions(after string, limit int) (all []tx.BiddingSession, more bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all, more = d.Sessions(after, limit) })
	return all, more, err
}

// UpcomingSessions is like Sessions, but lists only the sessions that wait for their time slot to begin or end, or for
// the keepers of their sealed bids.
func (v *View) UpcomingSessions(after string, limit int) (all []tx.BiddingSession, more bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all, more = d.UpcomingSessions(after, limit) })
	return all, more, err
}

// Alerts returns a day's market surveillance alerts. After Only, it returns those that involve at least one accepted
// party, and blanks the names of the other parties.
func (v *View) Alerts(day tx.Day) (all []tx.Alert, err error) {
	// An alert compares a party with the whole market, so the filter applies to the results.
	err = v.marketData(v.unfiltered(), func(d market.Data) { all = d.Alerts(day) })
	all = slices.DeleteFunc(all, func(a tx.Alert) bool { return !v.showsIn(a.Instrument, a.Parties...) })
	for _, a := range all {
		for i, party := range a.Parties {
			if !v.showsIn(a.Instrument, party) {
				a.Parties[i] = ""
			}
		}
	}
	return all, err
}
