// Package change names the changes of circumstance that can meet open business, and their possible outcomes. Modules
// declare an outcome for each pair in a rule.Business. See ADR 050.
package change

import (
	"math/bits"

	"carbonledger/tx"
)

// Since is the first protocol version in which changes reach all open business.
const Since = 3

// Kind is a kind of change, or a set of kinds.
type Kind uint32

// The kinds of change. They are not stored.
const (
	Restriction Kind = 1 << iota
	Receivable
	Freeze
	Pledge
	TransferByLaw
	ForcedSurrender
	KeyRevoked
	PolicyChanged
	Merger
	Closing
	NewProvince
	NewSector
	NewGroup
	BodyBanned
	BodyConflicted
	NewEdition
	NewParameter
	YearClosed
	Outage
	Activation
)

// Sets of related kinds. No set has all kinds, so that a new kind needs a decision from every module.
const (
	OfUnits   = Restriction | Receivable | Freeze | Pledge | TransferByLaw | ForcedSurrender
	OfSigners = KeyRevoked | PolicyChanged
	OfAccount = Merger | Closing | NewProvince | NewSector | NewGroup
	OfBody    = BodyBanned | BodyConflicted
	OfRules   = NewEdition | NewParameter | YearClosed | Outage | Activation
)

var names = []string{
	"restriction", "receivable", "freeze", "pledge", "transfer by law", "forced surrender", "key revoked",
	"policy changed", "merger", "closing", "new province", "new sector", "new group", "body banned", "body conflicted",
	"new edition", "new parameter", "year closed", "outage", "activation",
}

// Kinds lists every kind.
func Kinds() (all []Kind) {
	for i := range names {
		all = append(all, 1<<i)
	}
	return all
}

// String names a single kind.
func (k Kind) String() string { return names[bits.TrailingZeros32(uint32(k))] }

// Outcome is what a change does to open business.
type Outcome string

const (
	// Unaffected business goes on as before.
	Unaffected Outcome = "unaffected"
	// Ends means that the business cannot go on, in whole or in part.
	Ends Outcome = "ends"
	// Moves means that the successor or the new province takes the business over.
	Moves Outcome = "moves"
	// Stale business cannot be used until a step is repeated, or the change is undone.
	Stale Outcome = "becomes stale"
	// Waits means that the change is refused while the business is open.
	Waits Outcome = "waits"
)

// Event is one change.
type Event struct {
	Kind Kind
	// Party is the account that changes.
	Party string
	// To is the successor of a merger, or the new province.
	To string
	// Authority is who sets a restriction.
	Authority tx.Role
	// Sectors are the new sectors.
	Sectors []tx.Sector
	// Compensation marks a receivable of CCER: the party must compensate for false credits.
	Compensation bool
	// Round selects the checks that run.
	Round Round
	// Instrument and Tonnes are the units that a freeze or another seizure needs beyond the party's free units.
	Instrument string
	Tonnes     tx.Tonnes
}

// Round orders the checks of a merger or a closing, because the order of released refusals is fixed. Other changes
// have only the first round.
type Round int

const (
	// First is for business in progress.
	First Round = iota
	// Claims is for what the account holds against others.
	Claims
	// Debts is for what it owes.
	Debts
)

// In returns the event for a round of checks.
func (e Event) In(r Round) Event {
	e.Round = r
	return e
}
