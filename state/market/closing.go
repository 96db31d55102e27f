package market

import (
	"slices"

	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// closeJob closes and settles the last day. No session can have this name.
const closeJob = "(close)"

// The arguments of closeJob. They are stored.
const (
	closedByExchange = 0
	closedByClock    = 1
)

// closeDayWork is the work of a transaction up to which its CloseDay settles. Later blocks do the rest.
const closeDayWork = meter.PerTransaction * 2 / 3

// closing reports whether the last day has ended and is not fully settled. Facts.OpenDay stays set until the sessions
// that ended before it are booked.
func closing(x *rule.Tx) bool { return backlog.Has(x, closeJob) }

// tradingDay is the open day while transactions can still change it, else 0.
func tradingDay(x *rule.Tx) tx.Day {
	if closing(x) {
		return 0
	}
	return x.Facts.OpenDay
}

func queueClose(x *rule.Tx, by int64) {
	backlog.Push(x, backlog.Job{Name: closeJob, Argument: by})
	setClosingTotals(x, currentTotals(x))
}

// closeInParts is CloseDay from version 3 on. It leaves earlier jobs to the timer, so that their results do not
// enter this transaction's record.
func closeInParts(x *rule.Tx) {
	waits := backlog.Any(x)
	if queueClose(x, closedByExchange); !waits {
		newPart(x, func() bool { return x.Meter.Used() >= closeDayWork }).runBacklog()
	}
}

// closeDay advances closeJob, and reports whether the day is settled.
func (p *part) closeDay(by int64, totals func() dayTotals) bool {
	x, day := p.x, p.x.Facts.LastDay
	if x.Facts.OpenDay != 0 {
		if !p.hasRoomForDay() {
			return false
		}
		if p.did(tx.WorkCloseDay, day); by == closedByClock {
			closeByClock(x)
		} else {
			closeByExchange(x)
		}
	}
	c := cursorOf(x)
	for c.day = day; !c.advance(x, 1, 1); {
		if p.full() {
			setCursor(x, &c)
			p.did(tx.WorkSettlePart, day)
			return false
		}
	}
	if c.finish(x, totals()); by == closedByClock {
		publish(x, tx.MarketEvent{Kind: tx.FeedPhase, Day: day, Phase: tx.PhaseSettled})
	}
	setCursor(x, &cursor{})
	x.Set(closingTotals(x), nil)
	p.did(tx.WorkSettleDay, day)
	return true
}

func closingTotals(x *rule.Tx) *rule.Cell { return backlog.Progress(x, "totals") }

func setClosingTotals(x *rule.Tx, t dayTotals) {
	x.Set(closingTotals(x), rule.AppendNumbers(rule.AppendNumbers(nil, t.money), t.tradable...))
}

// trackTotals returns a function that gives the totals at the close plus what the backlog has moved since. Deposits
// and moves between the parts thus stay out of the reconciliation. It returns nil unless a day is closing.
func trackTotals(x *rule.Tx) func() dayTotals {
	if !closing(x) {
		return nil
	}
	stored, before := decodeNumbers(closingTotals(x).Value), currentTotals(x)
	return func() dayTotals {
		t, now := dayTotals{stored[0], slices.Clone(stored[1:])}, currentTotals(x)
		for i := range t.tradable {
			t.tradable[i] += now.tradable[i] - before.tradable[i]
		}
		return t
	}
}

func decodeNumbers(b []byte) (all []int64) {
	for number := range slices.Chunk(b, 8) {
		all = append(all, rule.Number(number))
	}
	return all
}
