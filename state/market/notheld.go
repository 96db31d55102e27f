package market

import (
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/outage"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// From version 3 on, a session whose bidders did not have the whole slot is not held. See reschedule.go for what
// can follow.

// interruption reports whether a waiting session is to be called off now.
type interruption func(*rule.Tx, tx.ScheduledSession) bool

func slotStart(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	_, s := session(x, waiting.Session)
	return s.Day.At(s.From)
}

// overlapsOutage reports whether the outage that this block records overlaps a session's slot.
func overlapsOutage(x *rule.Tx, waiting tx.ScheduledSession) bool {
	if waiting.Day > x.Today() {
		return false
	}
	o := outage.OfBlock(x)
	return o != nil && o.From < waiting.Ends && slotStart(x, waiting) < o.Until
}

// missedAt is when a session misses the start of its slot, unless its day opens first. During catch-up it is Never,
// because the outage is the better reason.
func missedAt(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	if x.Version < 3 || waiting.Day > x.Today() {
		return rule.Never
	}
	if waiting.Day == x.Facts.OpenDay && allowanceMarket.overdue(x) == 0 || outage.CatchingUp(x) {
		return rule.Never
	}
	return slotStart(x, waiting)
}

func missedStart(x *rule.Tx, waiting tx.ScheduledSession) bool {
	return missedAt(x, waiting) <= x.Facts.Time
}

// slotRuns finds the sessions whose slots are running, of one instrument or, with "", of all.
func slotRuns(instrument string) interruption {
	return func(x *rule.Tx, waiting tx.ScheduledSession) bool {
		x.Meter.Add(priceScheduled)
		_, s := session(x, waiting.Session)
		return waiting.KeysDue == 0 && s.Day.At(s.From) < x.Facts.Time && (instrument == "" || instrument == s.Instrument)
	}
}

// callOffTime is when a waiting session is to be called off.
func callOffTime(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	if overlapsOutage(x, waiting) {
		return x.Facts.Time
	}
	return missedAt(x, waiting)
}

// callOff moves the sessions that an interruption affects from the schedule to the backlog, by name.
func callOff(x *rule.Tx, affected interruption, why tx.NotHeldReason) {
	all := schedule(x)
	var kept []tx.ScheduledSession
	for _, waiting := range all {
		if affected(x, waiting) {
			backlog.Push(x, backlog.Job{Name: waiting.Session, Argument: int64(why)})
		} else {
			kept = append(kept, waiting)
		}
	}
	if len(kept) < len(all) {
		setSchedule(x, kept)
	}
}

// whyNotHeld is the reason for which a session cannot pick winners at the end of its slot, if there is one.
func whyNotHeld(x *rule.Tx, s *tx.BiddingSession) tx.NotHeldReason {
	switch {
	case s.State != tx.SessionOpen || s.Day != allowanceMarket.openDay(x):
		return tx.NotHeldMarketClosed
	case notSuspended(x, s.Instrument) != nil:
		return tx.NotHeldSuspended
	}
	return tx.NotHeldReasonUnspecified
}
