package market

import (
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A sweep visits a party's orders and sessions, newest first, and ends those that a change no longer allows. It runs
// in the changing transaction as far as it can, and otherwise as a job of the backlog. See ADR 050.

// sweepJob, followed by the party, names the job. No session can have such a name.
const sweepJob = "(sweep) "

// sweepWork is the work of a transaction up to which it sweeps. Later blocks do the rest.
const sweepWork = meter.PerTransaction / 3

// grounds say what a sweep ends. They are stored.
type grounds int64

const (
	// groundFrozen ends what has lost its cover.
	groundFrozen grounds = 1 << iota
	// groundOwing ends sell orders and sessions of allowances.
	groundOwing
	// groundWithdrawn ends all orders.
	groundWithdrawn
	// groundRestricted and groundClosed end everything.
	groundRestricted
	groundClosed
	// groundCompensating ends sell orders of CCER.
	groundCompensating
	// groundRemoved and groundRemovedCCER end all orders in one market.
	groundRemoved
	groundRemovedCCER
	// groundBarred and groundBarredCCER end everything in one market.
	groundBarred
	groundBarredCCER
)

// cause is why all business on one side of a market ends, or unspecified if it does not.
func (g grounds) cause(v *venue, side tx.Side) tx.EndCause {
	switch {
	case g&groundClosed != 0:
		return tx.EndedByClosing
	case g&(groundRestricted|v.restricted) != 0:
		return tx.EndedByRestriction
	case g&v.owing != 0 && side == tx.Sell:
		return tx.EndedByDebt
	}
	return tx.EndCauseUnspecified
}

// onHold reports whether a sweep has yet to finish with a party. Until then its orders do not trade, and it places none.
func onHold(x *rule.Tx, party string) bool {
	return backlog.Any(x) &&
		(backlog.Has(x, sweepJob+party) || backlog.Has(x, adoptionJob) || withdrawing(x, party) || activating(x))
}

func checkNotOnHold(x *rule.Tx, party string) *tx.Rejection {
	if onHold(x, party) {
		return rule.About(tx.AccountRestricted, party+" while the ledger ends its orders: try again in a few seconds")
	}
	return nil
}

// checkMayOrder refuses a new order while a job ends those of its party or its market.
func checkMayOrder(x *rule.Tx, o *tx.OrderRecord) *tx.Rejection {
	if beingCleared(x, o.Instrument) {
		return rule.About(tx.TradingSuspended, o.Instrument+" while the exchange removes all orders: try again in a few seconds")
	}
	return checkNotOnHold(x, o.Party)
}

// mayFill reports whether a standing order can trade now.
func mayFill(x *rule.Tx, r *tx.OrderRecord) bool {
	return r.State == tx.OrderOpen && !hasLapsed(x, r) && !onHold(x, r.Party) && !beingCleared(x, r.Instrument)
}

// sweep is the progress of a sweep.
type sweep struct {
	party   string
	grounds grounds
	visited int64
}

func sweepOf(x *rule.Tx, party string) (*rule.Cell, sweep) {
	c, w := backlog.Progress(x, sweepJob+party), sweep{party: party}
	rule.Numbers(c.Value, (*int64)(&w.grounds), &w.visited)
	return c, w
}

func (w *sweep) encode() []byte { return rule.AppendNumbers(nil, int64(w.grounds), w.visited) }

// startSweep begins a sweep, or adds grounds to the one that waits. Earlier jobs go first: their trades are decided.
func startSweep(x *rule.Tx, party string, g grounds) {
	endUnindexedApplications(x, party, g.cause(allowanceMarket, tx.Sell))
	if ordersOf(x, party).size+sessionsOf(x, party).size == 0 && !backlog.Has(x, adoptionJob) {
		return
	}
	c, w := sweepOf(x, party)
	if g == groundWithdrawn && w.grounds&g != 0 { // a trader must not restart the job again and again
		return
	}
	w.grounds, w.visited = w.grounds|g, 0
	if !backlog.Any(x) {
		for x.Meter.Used() < sweepWork {
			if w.step(x) {
				return
			}
		}
	}
	if !c.Exists() {
		backlog.Push(x, backlog.Job{Name: sweepJob + party})
	}
	x.Set(c, w.encode())
}

// sweep advances a party's job, and reports whether it is complete.
func (p *part) sweep(party string) bool {
	c, w := sweepOf(p.x, party)
	p.did(tx.WorkEndOrders, p.x.Today())
	for !w.step(p.x) {
		if p.full() {
			p.x.Set(c, w.encode())
			return false
		}
	}
	p.x.Set(c, nil)
	return true
}

// step visits the next entry, or reports that the sweep is complete. The orders come first, and then the sessions.
func (w *sweep) step(x *rule.Tx) (complete bool) {
	if w.grounds == groundFrozen && !locks.AnyShortfall(x, w.party) {
		return true
	}
	orders, sessions := ordersOf(x, w.party), sessionsOf(x, w.party)
	if w.grounds == groundWithdrawn {
		sessions.size = 0
	}
	n := w.visited
	w.visited++
	if n < orders.size {
		w.visitOrder(x, string(orders.entry(x, orders.size-n).Value))
		return false
	}
	if n -= orders.size; n < sessions.size {
		w.visitSession(x, string(sessions.entry(x, sessions.size-n).Value))
		return false
	}
	if w.endPurchase(x, orders, n-sessions.size) {
		return false
	}
	if w.grounds&groundWithdrawn != 0 && !awaitsKeys(x) { // a repeat then costs nothing, but final bids must stay listed
		orders.resize(x, 0)
	}
	if w.grounds.cause(allowanceMarket, tx.Sell) != tx.EndCauseUnspecified {
		sessions.resize(x, 0)
	}
	return true
}

func (w *sweep) visitOrder(x *rule.Tx, reference string) {
	c, r := order(x, w.party, reference)
	v := venueOf(x, r.Instrument)
	switch cause := w.grounds.cause(v, r.Side); {
	case r.State != tx.OrderOpen, isFinalBid(x, &r):
	case cause != tx.EndCauseUnspecified || w.grounds&groundWithdrawn != 0:
		endOrder(x, c, &r, cause)
	case w.grounds&v.removed != 0:
		endOrder(x, c, &r, tx.EndedByRemoval)
	case r.Side == tx.Sell:
		cutOrder(x, c, &r, locks.Refill(x, r.Party, r.Instrument))
	}
}

// cutOrder takes frozen tonnes out of a sell order. Only a listed order can shrink: the others have agreed sizes.
func cutOrder(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, tonnes tx.Tonnes) {
	switch {
	case tonnes == 0:
	case r.Kind != tx.Listed || tonnes >= remaining(r):
		endOrder(x, c, r, tx.EndedByFreeze)
	default:
		r.Quantity, r.Cut = r.Quantity-tonnes, r.Cut+tonnes
		unlockPart(x, c, r, tonnes)
	}
}

func endOrder(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, cause tx.EndCause) {
	r.EndCause = cause
	release(x, c, r, tx.OrderWithdrawn)
	if r.Side == tx.Sell && r.Session != "" {
		sessionCell, s := session(x, r.Session)
		withdrawSession(x, sessionCell, &s, cause)
	}
}

func (w *sweep) visitSession(x *rule.Tx, name string) {
	c, s := session(x, name)
	switch cause := w.grounds.cause(allowanceMarket, tx.Sell); {
	case isOver(x, &s):
	case cause != tx.EndCauseUnspecified:
		withdrawSession(x, c, &s, cause)
	case locksUnits(&s) && locks.Refill(x, s.Seller, s.Instrument) > 0:
		withdrawSession(x, c, &s, tx.EndedByFreeze)
	}
}

// withdrawSession ends an application or a session unsold. A job returns the bidders' money, except in a small session
// of the outside exchange.
func withdrawSession(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession, cause tx.EndCause) {
	s.EndCause = cause
	if s.Day == 0 {
		closeApplication(x, s)
	}
	outside := s.State == tx.SessionStateUnspecified
	if outside {
		finishAnnounced(x, c, s)
	} else {
		setSchedule(x, scheduleWithout(x, s.Session))
		state := tx.SessionWithdrawn
		if cause == tx.EndedByCancellation {
			state = tx.SessionCancelled
		}
		s.NotHeld = tx.NotHeldReasonUnspecified
		finishScheduled(x, c, s, state)
	}
	switch {
	case s.Orders == 0 || ended(x, s.Session):
	case outside && s.Orders <= maxConcludedAtOnce:
		awardAll(x, s, nil, bids(x, s))
	default:
		backlog.Push(x, backlog.Job{Name: s.Session})
	}
}
