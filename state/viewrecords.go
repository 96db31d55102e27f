package state

import (
	"bytes"
	"slices"

	"carbonledger/state/compliance"
	"carbonledger/state/governance"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// records returns one page of the decoded records whose keys begin with base followed by within, in key order. Cursors
// are the keys without base. keep filters the records. If it is nil, records that are only counted are not decoded.
func records[M any, P interface {
	*M
	rule.Message
}](r *reader, base []byte, within, after string, limit int, keep func(*M) bool) ([]M, int, string, error) {
	p := page[M]{after: after, limit: limit}
	var err error
	var m, empty M // one message for all records saves an allocation for each
	for cursor, value := range p.scan(r, base, within, &err) {
		m = empty
		if keep != nil {
			if rule.Decode(value, P(&m)); !keep(&m) {
				continue
			}
		}
		more := p.add(cursor, func() M {
			if keep == nil {
				rule.Decode(value, P(&m))
			}
			return m
		})
		if !more {
			break
		}
	}
	return p.result(err)
}

// Records calls take with one page of the encoded records of message's type that a party owns. An empty party selects
// all.
func (v *View) Records(message any, party, after string, limit int, take func(value []byte)) (total int, next string, err error) {
	r := rule.RangeOfMessage(message)
	p := page[[]byte]{after: after, limit: limit}
	for cursor, value := range p.scan(&v.reader, []byte{r}, rule.Begin(r, party), &err) {
		owner, _ := rule.PartyOf(string(r) + cursor)
		if !matchesFilter(party, owner) {
			continue
		}
		if !p.add(cursor, func() []byte { return bytes.Clone(value) }) {
			break
		}
	}
	items, total, next, err := p.result(err)
	for _, value := range items {
		take(value)
	}
	return total, next, err
}

// where returns keep if filtered is true. Otherwise it returns nil, which lets a list count records without decoding
// them.
func where[M any](filtered bool, keep func(*M) bool) func(*M) bool {
	if filtered {
		return keep
	}
	return nil
}

// matchesFilter reports whether filter is empty or equals value.
func matchesFilter(filter, value string) bool { return filter == "" || filter == value }

// Settlement returns the settlement totals and the reconciliation of a trading day. The bool is false if the day has
// not been closed.
func (v *View) Settlement(day tx.Day) (tx.DaySettlement, bool, error) {
	return readMessage[tx.DaySettlement](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.DaySettlement](), day))
}

// Trades lists a day's trades in the order of settlement.
func (v *View) Trades(day tx.Day, after string, limit int) ([]tx.TradeRecord, int, string, error) {
	return records[tx.TradeRecord](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.TradeRecord](), day), "", after, limit, nil)
}

// Session returns the bidding session with a name. Its sealed bids are counted only once it is over. ok is false if
// there is no such session.
func (v *View) Session(name string) (s tx.BiddingSession, ok bool, err error) {
	err = v.marketData(&v.reader, func(d market.Data) { s, ok = d.Session(name) })
	return s, ok, err
}

// BiddingApplications lists the applications for bidding sessions that wait for the exchange, by name.
func (v *View) BiddingApplications(after string, limit int) (_ []tx.BiddingSession, total int, next string, err error) {
	defer rule.Recover(&err)
	return records(&v.reader, []byte{rule.RangeOf[tx.BiddingSession]()}, "", after, limit, market.Data{X: v.rules()}.Waiting)
}

// Outages lists the recorded outages, oldest first. None are recorded before protocol version 3, or on a script clock.
func (v *View) Outages(after string, limit int) ([]tx.Outage, int, string, error) {
	return records[tx.Outage](v.public(), []byte{rule.RangeOf[tx.Outage]()}, "", after, limit, nil)
}

// Lots lists the issues of allowances in order of number. entity and instrument filter the list unless they are empty.
// entity matches the lots that the company received, and those that its province holds for it.
func (v *View) Lots(entity, instrument, after string, limit int) ([]tx.Lot, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Lot]()}, "", after, limit, where(entity != "" || instrument != "", func(l *tx.Lot) bool {
		return (matchesFilter(entity, l.To) || l.Beneficiary == entity) && matchesFilter(instrument, l.Instrument)
	}))
}

// Allocation returns a company's allocation of an instrument. The bool is false if it has none.
func (v *View) Allocation(entity, instrument string) (tx.Allocation, bool, error) {
	return readMessage[tx.Allocation](&v.reader, rule.KeyOf2(nil, rule.RangeOf[tx.Allocation](), entity, instrument))
}

// Verifications lists a year's verified emissions by company. entity filters the list unless it is empty.
func (v *View) Verifications(year tx.Year, entity, after string, limit int) ([]tx.Verification, int, string, error) {
	return records(v.public(), rule.YearKey(nil, rule.RangeOf[tx.Verification](), year), entity, after, limit,
		where(entity != "", func(r *tx.Verification) bool { return matchesFilter(entity, r.Entity) }))
}

// Applications lists applications by applicant and number. applicant, beneficiary (the company whose obligation the
// application is for) and state filter the list unless they are zero.
func (v *View) Applications(applicant, beneficiary string, state tx.ApplicationState, after string, limit int) ([]tx.Application, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Application]()}, withinParty(applicant), after, limit, where(beneficiary != "" || state != tx.ApplicationStateUnspecified, func(a *tx.Application) bool {
		return matchesFilter(beneficiary, a.Beneficiary) && (state == tx.ApplicationStateUnspecified || a.State == state)
	}))
}

// VoluntaryCancellations lists the approved cancellations of allowances for the public benefit. The list is public
// (Trial Measures, Art. 19).
func (v *View) VoluntaryCancellations(after string, limit int) ([]tx.Application, int, string, error) {
	return records(v.public(), []byte{rule.RangeOf[tx.Application]()}, "", after, limit, func(a *tx.Application) bool {
		return a.Kind == tx.CancellationApplication && a.State == tx.ApplicationApproved
	})
}

// Cancellations lists cancellations of CCER by number. owner filters the list unless it is empty.
func (v *View) Cancellations(owner, after string, limit int) ([]tx.Cancellation, int, string, error) {
	return records(v.public(), []byte{rule.RangeOf[tx.Cancellation]()}, "", after, limit,
		where(owner != "", func(k *tx.Cancellation) bool { return matchesFilter(owner, k.Owner) }))
}

// Reductions lists the batches of CCER.
func (v *View) Reductions(after string, limit int) ([]tx.Reduction, int, string, error) {
	return records[tx.Reduction](v.public(), []byte{rule.RangeOf[tx.Reduction]()}, "", after, limit, nil)
}

// HasBatch reports whether a batch of CCER is registered.
func (v *View) HasBatch(batch string) (bool, error) {
	value, err := v.get(rule.KeyOf1(nil, rule.RangeOf[tx.Reduction](), batch))
	return value != nil, err
}

// ReductionHoldingsAt is like ReductionHoldings, but reads the state after the block at height.
func (v *View) ReductionHoldingsAt(height uint64, party, after string, limit int) ([]tx.ReductionHolding, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.ReductionHoldings(party, after, limit)
}

// Prepared lists prepared transactions (those stored for further approval) by ID. party and id filter the list unless
// they are empty.
func (v *View) Prepared(party, id, after string, limit int) ([]tx.Prepared, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Prepared]()}, id, after, limit,
		where(party != "", func(p *tx.Prepared) bool { return matchesFilter(party, p.Party) }))
}

// Freezes lists freezes by document number. Unless party is empty, it must be the holder or the court. Lifted freezes
// are listed with 0 tonnes.
func (v *View) Freezes(party, after string, limit int) ([]tx.FreezeRecord, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.FreezeRecord]()}, "", after, limit, where(party != "", func(r *tx.FreezeRecord) bool {
		return matchesFilter(party, r.Party) || r.Court == party
	}))
}

// Pledges lists pledges by registration number. Unless party is empty, it must be the pledgor or the pledgee.
func (v *View) Pledges(party, after string, limit int) ([]tx.PledgeRecord, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.PledgeRecord]()}, "", after, limit, where(party != "", func(r *tx.PledgeRecord) bool {
		return matchesFilter(party, r.Pledgor) || r.Pledgee == party
	}))
}

// CarryOver returns how many old allowances a company may exchange for a newer vintage, and how that limit is derived.
func (v *View) CarryOver(entity string) (s tx.CarryOverStanding, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	return compliance.CarryStanding(x, entity), nil
}

// AcknowledgedSites returns the value of the parameter sites.acknowledged on the ledger's current day.
func (v *View) AcknowledgedSites() (sites int, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	return int(x.WholeOn(governance.ParameterSites, x.Today())), nil
}

// Drills lists the recorded recovery drills by document number.
func (v *View) Drills(after string, limit int) ([]tx.DrillRecord, int, string, error) {
	return records[tx.DrillRecord](v.public(), []byte{rule.RangeOf[tx.DrillRecord]()}, "", after, limit, nil)
}

// DrillKinds lists the kinds of recovery drill, in display order.
var DrillKinds = []tx.DrillKind{tx.RestoreDrill, tx.SiteDrill, tx.RefoundDrill}

// DrillStandings returns, for each kind of recovery drill, the last one held and when the next is due. If none was
// held, the interval counts from the first block.
func (v *View) DrillStandings() (all []tx.DrillStanding, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	var since tx.Instant
	if v.at.height > 0 {
		first, err := v.blockEnd(1)
		if err != nil {
			return nil, err
		}
		since = first.time
	}
	for _, kind := range DrillKinds {
		all = append(all, tx.DrillStanding{Kind: kind, Due: since})
	}
	for _, value := range v.public().each([]byte{rule.RangeOf[tx.DrillRecord]()}, &err) {
		var r tx.DrillRecord
		rule.Decode(value, &r)
		s := &all[slices.Index(DrillKinds, r.Drill.Kind)]
		if s.Last == nil || r.Drill.Ended > s.Last.Drill.Ended {
			s.Last, s.Due = &r, r.Drill.Ended
		}
	}
	days := tx.Instant(x.WholeOn(governance.ParameterDrillDays, x.Today()))
	for i := range all {
		s := &all[i]
		if days == 0 || s.Due == 0 {
			s.Due = 0
			continue
		}
		s.Due += days * rule.DayLength
		s.Overdue = v.at.facts.Time > s.Due
	}
	return all, err
}
