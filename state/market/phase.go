package market

import (
	"carbonledger/state/internal/backlog"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// During the day that both books share, one market can be shut for its totals, or have closed already. The feed says so,
// and the orders of a market that has closed lapse without waiting for the other.

// expiryJob, followed by the name of a market, lets its orders lapse. Its argument is as for removalJob.
const expiryJob = "(expiry) "

const rangePhase byte = 0xdc

var phaseRecords = []rule.Record{{Range: rangePhase, Name: "announced phase of a market", Key: "day market", Numbers: "phase"}}

// phaseInDay is a market's phase within the open day, without breaks, and when time changes it. A shut market is still
// in the phase in which its last day ended.
func (v *venue) phaseInDay(x *rule.Tx) (phase tx.MarketPhase, until tx.Instant) {
	if v.overdue(x) != 0 {
		return tx.PhaseSettled, rule.Never
	}
	if v.hasClosed(x) {
		return tx.PhaseClosed, rule.Never
	}
	return tx.PhaseOpen, v.closeTime(x)
}

func (v *venue) closeTime(x *rule.Tx) tx.Instant {
	return x.Facts.OpenDay.At(v.extendedHours(x, x.Facts.OpenDay).until)
}

// sharesDay reports whether both books run on a day that is open.
func sharesDay(x *rule.Tx) bool {
	return x.Version >= venuesSince && tradingDay(x) != 0 && runsCCERBook(x, x.Facts.OpenDay)
}

// hasClosed reports whether a market's hours are over while the other market, or a sealed session, keeps the day open.
func (v *venue) hasClosed(x *rule.Tx) bool {
	return (sharesDay(x) || awaitsKeys(x)) && v.closeTime(x) <= x.Facts.Time
}

func (v *venue) announcedPhase(x *rule.Tx) (*rule.Cell, tx.MarketPhase) {
	c := x.At(append(rule.DayKey(x.Key(), rangePhase, x.Facts.OpenDay), v.name...))
	if !c.Exists() {
		return c, tx.PhaseOpen
	}
	return c, tx.MarketPhase(c.Number())
}

// phaseTime is when a market's phase must next be announced.
func phaseTime(x *rule.Tx) tx.Instant {
	next := rule.Never
	if !sharesDay(x) {
		return next
	}
	for _, v := range venues {
		phase, until := v.phaseInDay(x)
		if _, announced := v.announcedPhase(x); phase != announced {
			return x.Facts.Time
		}
		next = min(next, until)
	}
	return next
}

func announcePhases(x *rule.Tx) []tx.WorkStep {
	if phaseTime(x) > x.Facts.Time {
		return nil
	}
	for _, v := range venues {
		phase, _ := v.phaseInDay(x)
		c, announced := v.announcedPhase(x)
		if phase == announced {
			continue
		}
		x.SetNumber(c, int64(phase))
		publish(x, tx.MarketEvent{Kind: tx.FeedMarket, Day: x.Facts.OpenDay, Instrument: v.all, Phase: phase})
		if phase == tx.PhaseClosed {
			backlog.Push(x, backlog.Job{Name: expiryJob + v.name, Argument: x.Facts.Orders})
		}
	}
	return []tx.WorkStep{{Kind: tx.WorkMarkMarket, Day: x.Facts.OpenDay}}
}
