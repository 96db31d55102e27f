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

// Bulletin of a day that was opened.
func (v *View) Bulletin(day tx.Day) (tx.Bulletin, bool, error) {
	return readMessage[tx.Bulletin](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.Bulletin](), day))
}

// Bulletins lists the bulletins of the days from … to. Its cursor is the day on which
// the rest begins, 0 for the beginning and at the end.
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

// YearTotals of a calendar year in which a day was opened.
func (v *View) YearTotals(year tx.Year) (tx.YearTotals, bool, error) {
	return readMessage[tx.YearTotals](&v.reader, rule.YearKey(nil, rule.RangeOf[tx.YearTotals](), year))
}

// obligationRecords yields the records for a page of a year's obligations, of one region or entity unless these are
// empty. The cursor is the key: another separator than its zero byte would put "a-b" before "a".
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

// eachObligation decodes records of a year's obligations, and adds their state.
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
				continue // it went to another region, or to a successor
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

// deadline is compliance.Deadline at the view's height.
func (v *View) deadline(year tx.Year) (day tx.Day, err error) {
	defer rule.Recover(&err)
	return compliance.Deadline(v.rules(), year), nil
}

// overdue reports whether more is missing of a closed year's obligation than supplements that still have time.
func (v *View) overdue(o *tx.Obligation) (_ bool, err error) {
	defer rule.Recover(&err)
	return compliance.StillDue(o) > supplement.Of(v.rules(), o).NotYetDue(), nil
}

// allocatedFor returns what the firms behind an obligation were allocated, less their cuts. A firm that merged after the
// year's close keeps its own obligation, so its allocation counts there.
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

// obligationState is where an obligation stands.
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

// Obligations lists a year's obligations by region and entity, of one region or
// one entity unless these are empty. An entity asked for that has none of the year
// is listed without duty.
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

// RegionObligations sums a year by region, in order of their ids.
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

// YearObligation sums a year over all regions; false: it has no obligations.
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

// netAllocation sums the companies' allocations of a vintage, less their cuts. The supply cannot tell that: it also
// counts auctions and carry-overs, and misses what a company has yet to return. If an opening position brought only the
// year's total, that is the result. From protocol version 5 on, later allocations are added to it.
func (v *View) netAllocation(year tx.Year, issuedBefore tx.Tonnes) (sum tx.Tonnes, err error) {
	defer rule.Recover(&err)
	found := false
	for key, value := range v.public().each([]byte{rule.RangeOf[tx.Allocation]()}, &err) {
		if _, code := rule.CutKey(string(key)); v.at.chain.Instrument[code].Vintage == year {
			var a tx.Allocation // a successor's includes those of the firms that merged into it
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

// Listings are the instruments as the ledger's day finds them.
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

// Calendar has a year's closed days and working weekends.
func (v *View) Calendar(year tx.Year) tx.SetCalendar { return v.at.chain.Calendar(year) }

// Volumes are what was traded in a year, by quarter and instrument.
func (v *View) Volumes(year tx.Year) (all []tx.Volume, err error) {
	for _, value := range v.public().each(rule.YearKey(nil, rule.RangeOf[tx.Volume](), year), &err) {
		var m tx.Volume
		rule.Decode(value, &m)
		all = append(all, m)
	}
	return all, err
}

// marketData runs a query of market data that scans the records that r sees. A failure of the store is its error.
func (v *View) marketData(r *reader, query func(market.Data)) (err error) {
	defer rule.Recover(&err)
	query(market.Data{
		X: v.rules(), Oversees: v.instruments,
		Scan: func(prefix, from []byte) iter.Seq2[[]byte, []byte] { return r.eachFrom(prefix, from, &err) },
	})
	return err
}

// MarketEvents are the events of the market feed behind a number, and the number of the newest. A LogView suffices.
func (v *View) MarketEvents(after uint64, limit int) (all []tx.MarketEvent, newest uint64, err error) {
	defer rule.Recover(&err)
	x, release := v.rulesForList()
	defer release(&err)
	d := market.Data{X: x}
	return d.Events(after, limit), d.FeedSize(), nil
}

// Board is the top of the order book of an allowance or a batch of CCER; false for an unknown instrument.
func (v *View) Board(instrument string) (b tx.Board, ok bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) {
		b = d.Board(&tx.Instrument{Code: instrument})
		ok = b.Instrument != ""
	})
	return b, ok, err
}

// Tape lists a clock day's trades behind a number, without their parties. An empty instrument stands for all.
func (v *View) Tape(day tx.Day, instrument string, after int64, limit int) (all []tx.TapeTrade, more bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all, more = d.Tape(day, instrument, after, limit) })
	return all, more, err
}

// TradeCount is the number of a day's trades.
func (v *View) TradeCount(day tx.Day) (n int64, err error) {
	err = v.marketData(v.public(), func(d market.Data) { n = d.TradeCount(day) })
	return n, err
}

// SessionPrices are the lowest and the highest price that the winners of a session pay, and the sum.
func (v *View) SessionPrices(session string) (lowest, highest, amount tx.Fen, err error) {
	err = v.marketData(v.public(), func(d market.Data) { lowest, highest, amount = d.SessionPrices(session) })
	return lowest, highest, amount, err
}

// Candles sums the listed trades of a clock day in intervals of so many milliseconds, which must be positive.
func (v *View) Candles(day tx.Day, instrument string, every tx.Instant) (all []tx.Candle, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all = d.Candles(day, instrument, every) })
	return all, err
}

// Offers lists open bulk offers behind an order number: the public ones without their parties, or else those from or
// to a party of Only.
func (v *View) Offers(instrument string, public bool, after int64, limit int) (all []tx.BulkOffer, more bool, err error) {
	mayRead := v.offerFilter(public)
	err = v.marketData(v.unfiltered(), func(d market.Data) { all, more = d.Offers(instrument, mayRead, after, limit) })
	return all, more, err
}

// offerFilter is applied to each order, because the index of offers names no party.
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

// UpcomingSessions is Sessions for those that wait for their slot, its end, or their keepers.
func (v *View) UpcomingSessions(after string, limit int) (all []tx.BiddingSession, more bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { all, more = d.UpcomingSessions(after, limit) })
	return all, more, err
}

// Alerts are a day's surveillance alerts. After Only, they are those about at least one of its parties, and
// the name of any other party is empty.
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
