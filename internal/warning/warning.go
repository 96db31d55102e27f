// Package warning decides when a stop of the ledger or the market is foreseeable, and words the warning. A node derives
// its status, log lines and metrics from one list of warnings. Nothing here affects the ledger or a node's readiness.
package warning

import "slices"

// The kinds of warning. They appear in JSON, metrics and flags, so they never change.
const (
	KindPanic        = "rule_panic"
	KindClockJump    = "clock_jump"
	KindLedgerAhead  = "ledger_time_ahead"
	KindLedgerBehind = "ledger_time_behind"
	KindClockOffset  = "clock_offset"
	KindOldPrograms  = "old_programs"
	KindDay          = "unreconciled_day"
	KindCalendar     = "missing_calendar"

	KindUnsignedChange = "unsigned_change"
	KindUnlistedKey    = "unlisted_key"
	KindStalled        = "stalled"
	KindSnapshot       = "snapshot"
)

// Kinds lists all kinds, causes before their effects.
func Kinds() []string {
	return []string{
		KindPanic,
		KindClockJump, KindLedgerAhead, KindLedgerBehind, KindClockOffset, KindOldPrograms, KindDay, KindCalendar,
		KindUnsignedChange, KindUnlistedKey,
		KindStalled, KindSnapshot,
	}
}

// What a kind of warning concerns. These words appear in JSON.
const (
	// ConcernsNetwork is a danger to the validators or the ledger.
	ConcernsNetwork = "network"
	// ConcernsBusiness is overdue work of an institution. It does not make it unsafe to stop a validator.
	ConcernsBusiness = "business"
	// ConcernsUnknown is a kind of a later release, which may be either.
	ConcernsUnknown = "unknown"
)

// Concerns classifies a kind of warning.
func Concerns(kind string) string {
	switch kind {
	case KindDay, KindCalendar:
		return ConcernsBusiness
	case KindPanic, KindClockJump, KindLedgerAhead, KindLedgerBehind, KindClockOffset, KindOldPrograms,
		KindUnsignedChange, KindUnlistedKey, KindStalled, KindSnapshot:
		return ConcernsNetwork
	}
	return ConcernsUnknown
}

// Warning is one condition that needs a person.
type Warning struct {
	Kind string
	// Subject tells warnings of one kind apart: a validator, a day or a year. It is empty if there can be only one.
	Subject string
	// Critical means that the harm has begun, or that it is imminent or certain.
	Critical bool
	// Advisory means that there is still time, or that the network can do without. It does not fail a check.
	Advisory bool
	// Text states the condition, and Remedy what to do. Each can be shown without the other.
	Text, Remedy string
}

// String is the condition followed by the remedy.
func (w Warning) String() string { return w.Text + ": " + w.Remedy }

// Severity is "critical" or "warning".
func (w Warning) Severity() string {
	if w.Critical {
		return "critical"
	}
	return "warning"
}

// Same reports whether two warnings are about the same condition.
func (w Warning) Same(other Warning) bool { return w.Kind == other.Kind && w.Subject == other.Subject }

// Sort puts critical warnings first, and keeps the order otherwise.
func Sort(all []Warning) {
	slices.SortStableFunc(all, func(a, b Warning) int {
		switch {
		case a.Critical == b.Critical:
			return 0
		case a.Critical:
			return -1
		}
		return 1
	})
}
