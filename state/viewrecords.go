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

// records lists the messages of a range that keep accepts, all where it is nil, in
// order of their keys: those behind base in the key space, of which only the ones that
// go on with within are read. What is only counted, and by its key, is not decoded.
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

// Records hands over the records of one message, as they are encoded: those in the name of a
// party, or of every party where it is empty.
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

// where is keep, or nothing where no filter is given: then values need not be read.
func where[M any](filtered bool, keep func(*M) bool) func(*M) bool {
	if filtered {
		return keep
	}
	return nil
}

// matchesFilter reports whether a filter is empty or is the value.
func matchesFilter(filter, value string) bool { return filter == "" || filter == value }

// Settlement is what a day's close settled, and its reconciliation; false: the day
// has no close.
func (v *View) Settlement(day tx.Day) (tx.DaySettlement, bool, error) {
	return readMessage[tx.DaySettlement](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.DaySettlement](), day))
}

// Trades lists a day's trades in the order of settlement.
func (v *View) Trades(day tx.Day, after string, limit int) ([]tx.TradeRecord, int, string, error) {
	return records[tx.TradeRecord](&v.reader, rule.DayKey(nil, rule.RangeOf[tx.TradeRecord](), day), "", after, limit, nil)
}

// Session is a bidding session. Sealed bids are counted only once it is over.
func (v *View) Session(name string) (s tx.BiddingSession, ok bool, err error) {
	err = v.marketData(&v.reader, func(d market.Data) { s, ok = d.Session(name) })
	return s, ok, err
}

// BiddingApplications lists the applications for bidding sessions that wait for the exchange, by name.
func (v *View) BiddingApplications(after string, limit int) (_ []tx.BiddingSession, total int, next string, err error) {
	defer rule.Recover(&err)
	return records(&v.reader, []byte{rule.RangeOf[tx.BiddingSession]()}, "", after, limit, market.Data{X: v.rules()}.Waiting)
}

// Outages lists the recorded outages, oldest first. Ledgers before version 3 and script clocks record none.
func (v *View) Outages(after string, limit int) ([]tx.Outage, int, string, error) {
	return records[tx.Outage](v.public(), []byte{rule.RangeOf[tx.Outage]()}, "", after, limit, nil)
}

// Lots lists issues in order of their numbers, for one entity (received or held at
// its region) or of one instrument unless these are empty.
func (v *View) Lots(entity, instrument, after string, limit int) ([]tx.Lot, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Lot]()}, "", after, limit, where(entity != "" || instrument != "", func(l *tx.Lot) bool {
		return (matchesFilter(entity, l.To) || l.Beneficiary == entity) && matchesFilter(instrument, l.Instrument)
	}))
}

// Allocation is what an entity was allocated of a vintage; false: nothing.
func (v *View) Allocation(entity, instrument string) (tx.Allocation, bool, error) {
	return readMessage[tx.Allocation](&v.reader, rule.KeyOf2(nil, rule.RangeOf[tx.Allocation](), entity, instrument))
}

// Verifications lists a year's verified emissions by entity, of one unless it is
// empty.
func (v *View) Verifications(year tx.Year, entity, after string, limit int) ([]tx.Verification, int, string, error) {
	return records(v.public(), rule.YearKey(nil, rule.RangeOf[tx.Verification](), year), entity, after, limit, where(entity != "", func(r *tx.Verification) bool { return matchesFilter(entity, r.Entity) }))
}

// Applications lists applications by applicant and number: of one applicant, for
// the obligation of one entity, and in one state unless these are empty.
func (v *View) Applications(applicant, beneficiary string, state tx.ApplicationState, after string, limit int) ([]tx.Application, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Application]()}, withinParty(applicant), after, limit, where(beneficiary != "" || state != tx.ApplicationStateUnspecified, func(a *tx.Application) bool {
		return matchesFilter(beneficiary, a.Beneficiary) && (state == tx.ApplicationStateUnspecified || a.State == state)
	}))
}

// VoluntaryCancellations lists the approved cancellations of allowances for the
// public benefit: they are published (Trial Measures, Art. 19).
func (v *View) VoluntaryCancellations(after string, limit int) ([]tx.Application, int, string, error) {
	return records(v.public(), []byte{rule.RangeOf[tx.Application]()}, "", after, limit, func(a *tx.Application) bool {
		return a.Kind == tx.CancellationApplication && a.State == tx.ApplicationApproved
	})
}

// Cancellations lists cancellations of CCER by number, of one owner unless it is
// empty.
func (v *View) Cancellations(owner, after string, limit int) ([]tx.Cancellation, int, string, error) {
	return records(v.public(), []byte{rule.RangeOf[tx.Cancellation]()}, "", after, limit, where(owner != "", func(k *tx.Cancellation) bool { return matchesFilter(owner, k.Owner) }))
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

// ReductionHoldingsAt is ReductionHoldings as of a height that the view has.
func (v *View) ReductionHoldingsAt(height uint64, party, after string, limit int) ([]tx.ReductionHolding, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.ReductionHoldings(party, after, limit)
}

// Prepared lists prepared transactions by id, of one party and only that with the id
// unless these are empty.
func (v *View) Prepared(party, id, after string, limit int) ([]tx.Prepared, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.Prepared]()}, id, after, limit, where(party != "", func(p *tx.Prepared) bool { return matchesFilter(party, p.Party) }))
}

// Freezes lists freezes by document, of one party's units or by one court unless it is
// empty.
// Those that were lifted are listed with nothing left.
func (v *View) Freezes(party, after string, limit int) ([]tx.FreezeRecord, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.FreezeRecord]()}, "", after, limit, where(party != "", func(r *tx.FreezeRecord) bool {
		return matchesFilter(party, r.Party) || r.Court == party
	}))
}

// Pledges lists pledges by registration, of one pledgor or pledgee unless it is
// empty.
func (v *View) Pledges(party, after string, limit int) ([]tx.PledgeRecord, int, string, error) {
	return records(&v.reader, []byte{rule.RangeOf[tx.PledgeRecord]()}, "", after, limit, where(party != "", func(r *tx.PledgeRecord) bool {
		return matchesFilter(party, r.Pledgor) || r.Pledgee == party
	}))
}

// CarryOver is how much an entity may carry over, and why.
func (v *View) CarryOver(entity string) (s tx.CarryOverStanding, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	return compliance.CarryStanding(x, entity), nil
}

// AcknowledgedSites is the parameter sites.acknowledged on the ledger's day.
func (v *View) AcknowledgedSites() (sites int, err error) {
	defer rule.Recover(&err)
	x := v.rules()
	return int(x.WholeOn(governance.ParameterSites, x.Today())), nil
}

// Drills lists drills by document.
func (v *View) Drills(after string, limit int) ([]tx.DrillRecord, int, string, error) {
	return records[tx.DrillRecord](v.public(), []byte{rule.RangeOf[tx.DrillRecord]()}, "", after, limit, nil)
}

// DrillKinds in the order in which they are shown.
var DrillKinds = []tx.DrillKind{tx.RestoreDrill, tx.SiteDrill, tx.RefoundDrill}

// DrillStandings says of each kind of drill when it was last done, and is due. Where there was
// none the days count from the first block.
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
