package market

import (
	"slices"
	"strings"

	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// From version 3 on, the market's work runs in bounded parts (ADR 048). What becomes of a session or a day is decided
// in the block in which it is due. Booking that decision is a job in the backlog, which may take many blocks.

// part is the market's work in one block or operation. It always takes one step, so work cannot stay due forever.
type part struct {
	x *rule.Tx
	// full reports whether the part has used its work.
	full  func() bool
	began meter.Work
	steps []tx.WorkStep
}

func newPart(x *rule.Tx, full func() bool) *part {
	return &part{x: x, full: full, began: x.Meter.Used()}
}

func (p *part) did(kind tx.WorkKind, day tx.Day) {
	if step := (tx.WorkStep{Kind: kind, Day: day}); !slices.Contains(p.steps, step) {
		p.steps = append(p.steps, step)
	}
}

// hasRoom reports whether another step may begin.
func (p *part) hasRoom() bool { return len(p.steps) == 0 || !p.full() }

// hasRoomForDay reports whether a day may open or close. Those steps visit every instrument and cannot be split.
func (p *part) hasRoomForDay() bool {
	return len(p.steps) == 0 || !p.full() && p.x.Meter.Used()-p.began < meter.PerPart/4
}

// runPart takes the next steps that are due. Their order is part of the protocol.
func runPart(x *rule.Tx) []tx.WorkStep {
	p := newPart(x, x.Meter.PartDone)
	if needsAdoption(x) {
		startAdoption(x)
		p.runBacklog()
	}
	if needsActivation(x) {
		p.startActivation()
	}
	callOff(x, overlapsOutage, tx.NotHeldOutage)
	p.advanceSeals()
	endSlots(x, queueEnd)
	// A settlement without a job began under version 2.
	if !closing(x) && (closeTime(x) <= x.Facts.Time || settling(x)) {
		queueClose(x, closedByClock)
	}
	p.lapseOrders()
	if !p.runBacklog() || !p.fundSessions() || !p.hasRoom() {
		return p.steps
	}
	if openTime(x) <= x.Facts.Time {
		if !p.hasRoomForDay() {
			return p.steps
		}
		p.did(tx.WorkOpenDay, x.Today())
		openByClock(x)
	}
	if p.hasRoom() {
		callOff(x, missedStart, tx.NotHeldMarketClosed)
		p.runBacklog()
	}
	return p.steps
}

// runBacklog advances the jobs in order, and reports whether all are finished.
func (p *part) runBacklog() bool {
	x := p.x
	totals := trackTotals(x)
	for backlog.Any(x) && p.hasRoom() && p.runJob(backlog.First(x), totals) {
		backlog.Pop(x)
	}
	if closing(x) {
		setClosingTotals(x, totals())
	}
	return !backlog.Any(x)
}

// runJob advances a job, and reports whether it is complete.
func (p *part) runJob(job backlog.Job, totals func() dayTotals) bool {
	switch party, isSweep := strings.CutPrefix(job.Name, sweepJob); {
	case isSweep:
		return p.sweep(party)
	case strings.HasPrefix(job.Name, removalJob), strings.HasPrefix(job.Name, expiryJob):
		return p.removeOrders(job)
	case strings.HasPrefix(job.Name, selectionJob):
		return p.withdrawSelected(job.Name)
	case strings.HasPrefix(job.Name, slotEndJob):
		p.did(tx.WorkEndBidding, p.x.Facts.LastDay)
		return true
	case job.Name == activationJob:
		return p.activate()
	case job.Name == adoptionJob:
		return p.adopt()
	case job.Name == closeJob:
		return p.closeDay(job.Argument, totals)
	}
	return p.endSession(job.Name, tx.NotHeldReason(job.Argument))
}
