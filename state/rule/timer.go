package rule

import (
	"math"

	"carbonledger/tx"
)

// Never is the time of work that is not scheduled.
const Never tx.Instant = math.MaxInt64

// Timer is a subject's time-driven work. The engine runs it at the start of a block, and after
// SetClock on a script clock.
type Timer struct {
	// Since is the first protocol version in which it runs.
	Since uint32
	// Next is when work is due, or Never. It writes nothing. Work that waits for a transaction is
	// not due: the leader proposes empty blocks for as long as work is.
	Next func(*Tx) tx.Instant
	// Run does a bounded part of the due work and names it. It cannot be refused. From version 3 on, it starts
	// no further step once Meter.PartDone reports true.
	Run func(*Tx) []tx.WorkStep
}

var timers []*Timer

// NextWork is when the next time-driven work is due, or Never.
func (x *Tx) NextWork() tx.Instant {
	next := Never
	for _, t := range timers {
		if x.Facts.Version >= t.Since {
			next = min(next, t.Next(x))
		}
	}
	return next
}

// RunDueWork runs the work that is due at ledger time.
func (x *Tx) RunDueWork() (steps []tx.WorkStep) {
	x.Meter.Part(func() {
		for _, t := range timers {
			if x.Facts.Version >= t.Since && t.Next(x) <= x.Facts.Time {
				steps = append(steps, t.Run(x)...)
			}
		}
	})
	return steps
}
