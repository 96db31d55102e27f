package market

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The end of a session is a job with the session's name. Its argument is why the session is not held, if it is not.
// The session's record changes only in the last step, unless a sweep has withdrawn it: then the job only drops its bids.

// ended reports whether a session's orders are final although its record does not show that yet.
func ended(x *rule.Tx, session string) bool { return backlog.Has(x, session) }

// queueEnd decides whether a session whose slot is over is held.
func queueEnd(x *rule.Tx, name string) {
	_, s := session(x, name)
	queueSession(x, &s, whyNotHeld(x, &s))
}

// The phases of an ending. They are stored.
const (
	phaseSorting  = 0
	phasePricing  = 1
	phaseAwarding = 2
	phaseFinished = 3
)

// ending is the progress of the backlog's first job.
type ending struct {
	phase int64
	// read counts the session's orders that are sorted, or dropped if it is not held.
	read int64
	// tonnes, amount and lowest are what the winners get, their sum and their lowest price. An amount of -1 overflowed.
	tonnes, amount, lowest int64
	// sold is how many of the tonnes are booked.
	sold int64
	bids ranking
}

func decodeEnding(b []byte) (e ending) {
	if n := decodeNumbers(b); n != nil {
		e = ending{phase: n[0], read: n[1], tonnes: n[2], amount: n[3], lowest: n[4], sold: n[5]}
		for r := range slices.Chunk(n[6:], 3) {
			e.bids = append(e.bids, run{best: r[0], position: r[1], price: r[2]})
		}
	}
	return e
}

func (e *ending) encode() []byte {
	b := rule.AppendNumbers(nil, e.phase, e.read, e.tonnes, e.amount, e.lowest, e.sold)
	for _, r := range e.bids {
		b = rule.AppendNumbers(b, r.best, r.position, r.price)
	}
	return b
}

// endSession advances the end of a session, and reports whether it is complete.
func (p *part) endSession(name string, why tx.NotHeldReason) bool {
	x := p.x
	c, s := session(x, name)
	progress := backlog.Progress(x, "ending")
	e := decodeEnding(progress.Value)
	kind, step := tx.WorkEndBidding, e.sell
	if s.Concluded {
		kind, step = tx.WorkCallOffBidding, e.dropBid
	} else if why != tx.NotHeldReasonUnspecified {
		if step = e.dropBid; why == tx.NotHeldOutage || x.Facts.Time < s.Day.At(s.Until) {
			kind = tx.WorkCallOffBidding
		}
	}
	p.did(kind, s.Day)
	if s.Seal.Opened() && !s.Concluded && !progress.Exists() && !p.openBids(&s) {
		return false
	}
	for step(x, &s); e.phase != phaseFinished; step(x, &s) {
		if p.full() {
			x.Set(progress, e.encode())
			return false
		}
	}
	if progress.Exists() {
		x.Set(progress, nil)
	}
	switch s.Sold = tx.Tonnes(e.sold); {
	case s.Concluded:
		s.Orders = 0
		x.SetMessage(c, &s)
	case why != tx.NotHeldReasonUnspecified:
		s.Orders, s.NotHeld = 0, why
		finishScheduled(x, c, &s, tx.SessionNotHeld)
	case s.State == tx.SessionStateUnspecified:
		finishAnnounced(x, c, &s)
	default:
		finishScheduled(x, c, &s, tx.SessionEnded)
	}
	return true
}

// sell takes one step of a session that is held.
func (e *ending) sell(x *rule.Tx, s *tx.BiddingSession) {
	switch e.phase {
	case phaseSorting:
		e.sortRun(x, s)
	case phasePricing:
		e.priceBid(x, s)
	case phaseAwarding:
		e.awardBid(x, s)
	}
}

func (e *ending) sortRun(x *rule.Tx, s *tx.BiddingSession) {
	var open []rankedBid
	for end := min(s.Orders, e.read+bidsPerRun); e.read < end; {
		e.read++
		if _, r := orderOfSession(x, s, e.read); r.Side == tx.Buy && r.State == tx.OrderOpen {
			open = append(open, rankedBid{int64(r.LimitPrice), int64(r.Quantity), e.read})
		}
	}
	if e.bids.add(x, open); e.read == s.Orders {
		e.phase = phasePricing
	}
}

// priceBid counts the next winner. After the last it reserves room for all their trades in the market's sums, so that
// no trade between the parts can take it. Without that room nothing is sold.
func (e *ending) priceBid(x *rule.Tx, s *tx.BiddingSession) {
	if b, ok := e.bids.next(x, false); ok && e.tonnes < int64(s.Tonnes) {
		won := min(b.tonnes, int64(s.Tonnes)-e.tonnes)
		e.tonnes, e.lowest = e.tonnes+won, b.price
		if s.Mode == tx.UniformPrice {
			e.amount = addAmount(0, e.tonnes, b.price)
		} else {
			e.amount = addAmount(e.amount, won, b.price)
		}
		return
	}
	if all := allTraded(x); e.amount < 0 || !book.Fits(int64(all.Tonnes), e.tonnes) || !book.Fits(int64(all.Amount), e.amount) {
		e.tonnes, e.amount = 0, 0
	}
	if s.Auction && x.Version >= locks.FinalSince {
		if !locks.FitsSupply(x, s.Instrument, tx.Tonnes(e.tonnes)) {
			e.tonnes, e.amount = 0, 0
		}
		countSold(x, locks.Auction, s.Instrument, tx.Tonnes(e.tonnes))
	}
	countUnquoted(x, tx.Tonnes(e.tonnes), tx.Fen(e.amount))
	e.bids.rewind()
	e.phase = phaseAwarding
}

// addAmount is sum + tonnes × price, or -1 if that or the sum has overflowed.
func addAmount(sum, tonnes, price int64) int64 {
	amount, ok := tx.Amount(tx.Tonnes(tonnes), tx.Fen(price))
	if !ok || sum < 0 || !book.Fits(sum, int64(amount)) {
		return -1
	}
	return sum + int64(amount)
}

// awardBid books what the next bid wins, and unlocks the rest of it.
func (e *ending) awardBid(x *rule.Tx, s *tx.BiddingSession) {
	b, ok := e.bids.next(x, true)
	if !ok {
		e.phase = phaseFinished
		return
	}
	c, r := orderOfSession(x, s, b.entry)
	if won := min(b.tonnes, e.tonnes-e.sold); won > 0 {
		t := winningTrade(s, &r, tx.Tonnes(won))
		if s.Mode == tx.UniformPrice {
			t.Price = tx.Fen(e.lowest)
		}
		t.Amount = tx.Fen(won) * t.Price
		countUnquoted(x, -t.Tonnes, -t.Amount) // the trade replaces its reservation
		award(x, s, &t, c, &r)
		e.sold += won
	}
	if r.State == tx.OrderOpen {
		release(x, c, &r, tx.OrderLapsed)
	}
}

// dropBid unlocks the next bid of a session that is not held. The session forgets the bid, so that it neither takes
// part in a new slot nor counts against its bidder's limits. Its order record stays.
func (e *ending) dropBid(x *rule.Tx, s *tx.BiddingSession) {
	if e.read == s.Orders {
		e.phase = phaseFinished
		return
	}
	e.read++
	c, r := orderOfSession(x, s, e.read)
	if r.State == tx.OrderOpen {
		release(x, c, &r, tx.OrderLapsed)
	}
	x.Set(bidderOf(x, s.Session, r.Party).cell, nil)
	x.Set(x.At(sessionOrderKey(x.Key(), s.Session, e.read)), nil)
}
