package market

import (
	"slices"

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
	if x.Version < 3 || waiting.Day > x.Today() || waiting.Day == x.Facts.OpenDay || outage.CatchingUp(x) {
		return rule.Never
	}
	return slotStart(x, waiting)
}

func missedStart(x *rule.Tx, waiting tx.ScheduledSession) bool {
	return missedAt(x, waiting) <= x.Facts.Time
}

// callOffTime is when a waiting session is to be called off.
func callOffTime(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	if overlapsOutage(x, waiting) {
		return x.Facts.Time
	}
	return missedAt(x, waiting)
}

// callOff takes the sessions that an interruption affects out of the schedule, by name. It returns their days.
func callOff(x *rule.Tx, affected interruption, why tx.NotHeldReason) (days []tx.Day) {
	var kept []tx.ScheduledSession
	for _, waiting := range schedule(x) {
		if !affected(x, waiting) {
			kept = append(kept, waiting)
			continue
		}
		c, s := session(x, waiting.Session)
		markNotHeld(x, c, &s, why)
		days = append(days, waiting.Day)
	}
	if len(days) > 0 {
		setSchedule(x, kept)
	}
	slices.Sort(days)
	return slices.Compact(days)
}

// whyNotHeld is the reason for which a session cannot pick winners at the end of its slot, if there is one.
func whyNotHeld(x *rule.Tx, s *tx.BiddingSession) tx.NotHeldReason {
	switch {
	case x.Version < 3:
		return tx.NotHeldReasonUnspecified
	case s.State != tx.SessionOpen || s.Day != x.Facts.OpenDay:
		return tx.NotHeldMarketClosed
	case notSuspended(x, s.Instrument) != nil:
		return tx.NotHeldSuspended
	}
	return tx.NotHeldReasonUnspecified
}

// markNotHeld ends a session without a sale, and unlocks all money and units. The session forgets its bids, so that
// they neither take part in a new slot nor count against their bidders' limits. Their order records stay.
func markNotHeld(x *rule.Tx, c *rule.Cell, s *tx.BiddingSession, why tx.NotHeldReason) {
	lapse(x, bids(x, s))
	for ; s.Orders > 0; s.Orders-- {
		entry := x.At(sessionOrderKey(x.Key(), s.Session, s.Orders))
		party, _ := rule.CutKey(string(entry.Value))
		x.Set(bidderOf(x, s.Session, party).cell, nil)
		x.Set(entry, nil)
	}
	unlockUnsold(x, s)
	s.State, s.NotHeld, s.Concluded = tx.SessionNotHeld, why, true
	putSession(x, c, s)
}
