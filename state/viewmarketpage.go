package state

import (
	"iter"
	"sync"

	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The lists in this file are Tape, Offers and Sessions for a view that counts work. If the page ends early, reached is
// the position of the last record read, which may be hidden from the reader. Otherwise it is zero.

// TapePage is like Tape, but stops when the work allowed for one page is used. reached is then the number of the last
// trade read, and otherwise 0.
func (v *View) TapePage(day tx.Day, instrument string, after int64, limit int,
) (all []tx.TapeTrade, more bool, reached int64, err error) {
	key, err := v.marketPage(nil, func(d market.Data) { all, more = d.Tape(day, instrument, after, limit) })
	return all, more, rule.Number(key), err
}

// SessionsPage is like Sessions, but stops when the work allowed for one page is used. reached is then the name of the
// last session read, and otherwise "".
func (v *View) SessionsPage(after string, limit int) (all []tx.BiddingSession, more bool, reached string, err error) {
	key, err := v.marketPage(nil, func(d market.Data) { all, more = d.Sessions(after, limit) })
	return all, more, string(key), err
}

// OffersPage is like Offers, but stops when the work allowed for one page is used. reached is then the number of the
// last offer read, which may be hidden from the reader, and otherwise 0.
func (v *View) OffersPage(instrument string, public bool, after int64, limit int,
) (all []tx.BulkOffer, more bool, reached int64, err error) {
	ended, day := &v.ledger.endedOffers, v.at.facts.OpenDay
	skip := func(key []byte) bool { return ended.has(day, rule.Number(key), v.at.height) }
	key, err := v.marketPage(skip, func(d market.Data) {
		if v.snapshot != nil { // a LogView reads later heights too
			d.OfferEnded = func(number int64) { ended.add(day, number, v.at.height) }
		}
		all, more = d.Offers(instrument, v.offerFilter(public), after, limit)
	})
	return all, more, rule.Number(key), err
}

// marketPage runs a query that scans one key range, unfiltered, until the work allowed for one page is used. If the
// scan stops early, it returns the last key read. skip, which may be nil, selects keys to leave out.
func (v *View) marketPage(skip func(key []byte) bool, query func(market.Data)) (reached []byte, err error) {
	defer rule.Recover(&err)
	meterOf(v.store).Blur()
	query(market.Data{X: v.rules(), Oversees: v.instruments, Scan: func(prefix, from []byte) iter.Seq2[[]byte, []byte] {
		return func(yield func(key, value []byte) bool) {
			for key, value := range v.unfiltered().walk(prefix, from, func(last []byte) { reached = last }, &err) {
				if (skip == nil || !skip(key)) && !yield(key, value) {
					return
				}
			}
		}
	}})
	return reached, err
}

// endedOffers caches which of a day's block-trade offers are known to have ended. The ledger's index lists them until
// the day closes, and an offer never reopens, so queries need to read each of them only once.
type endedOffers struct {
	mu  sync.Mutex
	day tx.Day
	// since maps an order number to a height by which that offer had ended, or to 0 if none is known.
	since []uint64
}

func (e *endedOffers) has(day tx.Day, number int64, height uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return day == e.day && number < int64(len(e.since)) && e.since[number] != 0 && e.since[number] <= height
}

func (e *endedOffers) add(day tx.Day, number int64, height uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if day != e.day {
		e.day, e.since = day, nil
	}
	e.since = append(e.since, make([]uint64, max(0, int(number)+1-len(e.since)))...)
	e.since[number] = height
}
