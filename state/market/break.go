package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const rangeBreak byte = 0x9f

var breakRecords = []rule.Record{{Range: rangeBreak, Name: "day whose break the feed has announced", Numbers: "day"}}

func announcedBreak(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeBreak)) }

// breakNow reports whether the open day is between two periods of its listed hours, and when that changes next.
func breakNow(x *rule.Tx) (paused bool, until tx.Instant) {
	day := x.Facts.OpenDay
	all := periods(x, hoursListed, day)
	for i := 1; i < len(all); i++ {
		if begins := day.At(all[i-1].until); x.Facts.Time < begins {
			return false, begins
		}
		if ends := day.At(all[i].from); x.Facts.Time < ends {
			return true, ends
		}
	}
	return false, rule.Never
}

// paused reports whether a market's listed trading rests during the open day. From venuesSince on, that includes the
// time before its hours in which the other market has opened the day.
func (v *venue) paused(x *rule.Tx) bool {
	day := x.Facts.OpenDay
	if !runsCCERBook(x, day) {
		return announcedBreak(x).Number() == int64(day)
	}
	return !v.inHours(x, v.methods[0], day, currentMinute(x, day))
}

// breakTime is when the feed must next announce the start or the end of a break.
func breakTime(x *rule.Tx) tx.Instant {
	day := tradingDay(x)
	if x.Version < eventsSince || day == 0 || !clockDay(x, day) {
		return rule.Never
	}
	paused, until := breakNow(x)
	if paused != (announcedBreak(x).Number() == int64(day)) {
		return x.Facts.Time
	}
	return until
}

func announceBreak(x *rule.Tx) []tx.WorkStep {
	if breakTime(x) > x.Facts.Time {
		return nil
	}
	day, phase, announced := x.Facts.OpenDay, tx.PhaseOpen, int64(0)
	if paused, _ := breakNow(x); paused {
		phase, announced = tx.PhaseBreak, int64(day)
	}
	x.SetNumber(announcedBreak(x), announced)
	publish(x, tx.MarketEvent{Kind: tx.FeedBreak, Day: day, Phase: phase})
	return []tx.WorkStep{{Kind: tx.WorkMarkBreak, Day: day}}
}
