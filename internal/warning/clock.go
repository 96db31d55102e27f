package warning

import (
	"fmt"
	"time"
)

const (
	maxOffset = 2 * time.Second
	maxAhead  = 10 * time.Second
	// maxBehind leaves room for an idle network, which makes one block a minute.
	maxBehind = 2 * time.Minute
)

const seeWrongClock = " (see docs/operators/wrong-clock.md)"

// ClockJump warns while the network waits for an operator to confirm that most clocks have jumped.
func ClockJump(jump time.Duration) []Warning {
	if jump == 0 {
		return nil
	}
	direction := "forward"
	if jump < 0 {
		direction = "back"
	}
	return []Warning{{
		Kind: KindClockJump, Critical: true,
		Text:   fmt.Sprintf("most voters' clocks jumped %s by %s, and the network has not followed", direction, span(jump)),
		Remedy: `correct the clocks, or run "clock confirm" if the new time is right` + seeWrongClock,
	}}
}

// LedgerTime warns if ledger time is far from network time. lag is network time minus ledger time.
func LedgerTime(lag time.Duration) []Warning {
	switch {
	case lag < -maxAhead:
		return []Warning{{
			Kind: KindLedgerAhead, Critical: true,
			Text:   fmt.Sprintf("ledger time is %s ahead of network time, and stands still until then", span(lag)),
			Remedy: "check the validators' clocks and the start time in the genesis document" + seeWrongClock,
		}}
	case lag > maxBehind:
		return []Warning{{
			Kind:   KindLedgerBehind,
			Text:   fmt.Sprintf("ledger time is %s behind network time", span(lag)),
			Remedy: "wait while ledger time catches up; if it does not, check the quorum and the leader's clock",
		}}
	}
	return nil
}

// ClockOffset warns of a validator's wrong clock. offset is that clock minus network time.
func ClockOffset(validator string, offset time.Duration) []Warning {
	if offset.Abs() <= maxOffset {
		return nil
	}
	direction := "ahead of"
	if offset < 0 {
		direction = "behind"
	}
	return []Warning{{
		Kind: KindClockOffset, Subject: validator,
		Text:   fmt.Sprintf("the clock of %s is %s %s network time", validator, span(offset), direction),
		Remedy: "check the time service of " + validator,
	}}
}

// Measured reports whether the text holds a measurement, and so changes while the condition stays the same.
func (w Warning) Measured() bool {
	return w.Kind == KindClockJump || w.Kind == KindLedgerAhead || w.Kind == KindLedgerBehind || w.Kind == KindClockOffset
}

// span is the length of a duration, rounded for reading.
func span(d time.Duration) string {
	const day = 24 * time.Hour
	switch d = d.Abs(); {
	case d >= 2*day:
		return fmt.Sprintf("%.0f days", float64(d)/float64(day))
	case d >= 10*time.Second:
		return d.Round(time.Second).String()
	}
	return d.Round(100 * time.Millisecond).String()
}
