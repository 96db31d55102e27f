package market

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/outage"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// timer runs clock days and scheduled sessions. Its next time is computed, not stored: parameters, calendars and
// reconciliations all move it.
var timer = &rule.Timer{Since: 2, Next: nextWork, Run: runWork}

func nextWork(x *rule.Tx) tx.Instant {
	if settling(x) || backlog.Any(x) || needsAdoption(x) || needsActivation(x) {
		return x.Facts.Time
	}
	waiting := schedule(x)
	next := min(closeTime(x), openTime(x), breakTime(x), phaseTime(x), lapseTime(x), fundingTime(x, waiting))
	for _, s := range waiting {
		next = min(next, cmp.Or(s.KeysDue, s.Ends), callOffTime(x, s), sealTime(x, s))
	}
	return next
}

// runWork takes the steps of a clock day that are due. Their order is part of the protocol.
func runWork(x *rule.Tx) []tx.WorkStep {
	if x.Version >= backlog.Since {
		return slices.Concat(runPart(x), announceBreak(x), announcePhases(x))
	}
	p := newPart(x, func() bool { return false }) // version 2 splits only the settlement
	for _, day := range endSlots(x, endAtOnce) {
		p.steps = append(p.steps, tx.WorkStep{Kind: tx.WorkEndBidding, Day: day})
	}
	if closeTime(x) <= x.Facts.Time {
		p.did(tx.WorkCloseDay, x.Facts.OpenDay)
		closeByClock(x)
	}
	if settling(x) {
		if !settlePart(x) {
			p.did(tx.WorkSettlePart, x.Facts.LastDay)
			return p.steps
		}
		p.did(tx.WorkSettleDay, x.Facts.LastDay)
	}
	p.fundSessions()
	if openTime(x) <= x.Facts.Time {
		p.did(tx.WorkOpenDay, x.Today())
		openByClock(x)
	}
	return p.steps
}

// tradingHours spans the hours of both books on a day, with their extensions. They share one settlement, because
// proceeds in one pay for purchases in the other. A market that is shut does not count while the other can trade.
func tradingHours(x *rule.Tx, day tx.Day) (from, until tx.Instant) {
	span := allowanceMarket.extendedHours(x, day)
	if runsCCERBook(x, day) {
		ccer := ccerMarket.extendedHours(x, day)
		switch allowancesShut, ccerShut := allowanceMarket.isShut(x, day), ccerMarket.isShut(x, day); {
		case allowancesShut == ccerShut:
			span = span.join(ccer)
		case allowancesShut:
			span = ccer
		}
	}
	return day.At(span.from), day.At(span.until)
}

// closeTime is when the open clock day closes. After its hours, it stays open for a session that waits for its keepers.
func closeTime(x *rule.Tx) tx.Instant {
	if x.Facts.OpenDay == 0 || !clockDay(x, x.Facts.OpenDay) {
		return rule.Never
	}
	_, until := tradingHours(x, x.Facts.OpenDay)
	if until <= x.Facts.Time && awaitsKeys(x) {
		return rule.Never
	}
	return until
}

// openTime is when a clock day opens, today or tomorrow. It is Never while that waits for a transaction, and
// while ledger time catches up: nobody could trade, and the day may be over when it has.
func openTime(x *rule.Tx) tx.Instant {
	if x.Facts.OpenDay != 0 || outage.CatchingUp(x) {
		return rule.Never
	}
	for _, day := range []tx.Day{x.Today(), x.Today().Next()} {
		if day <= x.Facts.LastDay || !clockDay(x, day) || !x.Chain.BusinessDay(day) {
			continue
		}
		if from, until := tradingHours(x, day); x.Facts.Time < until && readyToOpen(x, day) {
			return from
		}
	}
	return rule.Never
}

// readyToOpen reports whether a market has reconciled the previous day. The first day waits until the ledger holds units
// or money, because an opening position cannot be booked once a day has opened.
func readyToOpen(x *rule.Tx, day tx.Day) bool {
	if x.Facts.LastDay != 0 {
		return allowanceMarket.unreconciled(x) == 0 || runsCCERBook(x, day) && ccerMarket.unreconciled(x) == 0
	}
	if x.Facts.PagesMissing > 0 {
		return false
	}
	money, _ := book.MoneySupplyOf(x)
	return money.Exists() || slices.ContainsFunc(x.Chain.Instruments, func(i tx.Instrument) bool {
		units, _ := book.SupplyOf(x, i.Code)
		return units.Exists()
	})
}

func openByClock(x *rule.Tx) {
	day := x.Today()
	beginDay(x, day)
	publish(x, tx.MarketEvent{Kind: tx.FeedPhase, Day: day, Phase: tx.PhaseOpen})
	today := biddingDayOf(x)
	for _, waiting := range schedule(x) {
		if waiting.Day == day {
			c, s := session(x, waiting.Session)
			if today.open(&s) {
				putSession(x, c, &s)
			}
		}
	}
}

// closeByClock fixes the closing prices and empties the book. Open orders lapse during settlement.
func closeByClock(x *rule.Tx) {
	day := x.Facts.OpenDay
	c, b := bulletin(x, day)
	fixCloses(x, &b)
	publish(x, tx.MarketEvent{Kind: tx.FeedPhase, Day: day, Phase: tx.PhaseClosed})
	for i := range b.Instruments {
		q := &b.Instruments[i]
		if q.Open == 0 {
			q.Open = q.PreviousClose
		}
		clearBook(x, q.Instrument)
		publish(x, tx.MarketEvent{Kind: tx.FeedClose, Day: day, Instrument: q.Instrument, Price: q.Close})
	}
	if b.Composite.Open == 0 {
		b.Composite.Open = b.Composite.PreviousClose
	}
	x.SetMessage(c, &b)
	bookVolumes(x, &b)
	x.Facts.OpenDay = 0
	setCursor(x, &cursor{day: day})
}
