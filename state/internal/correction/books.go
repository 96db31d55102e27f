package correction

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Bookkeeper books what a correction does to obligations and allowances. It adds those consequences to the record,
// which comes with its document and reason, and stores it. The caller's transaction is rolled back on a refusal.
type Bookkeeper interface {
	// Due returns what was charged for a firm's own emissions of a year, wherever it is booked.
	Due(x *rule.Tx, entity string, year tx.Year) tx.Tonnes
	// SetEmissions replaces a firm's verified emissions, and changes what its holder owes by the difference.
	SetEmissions(*rule.Tx, *tx.Verification, tx.CorrectionRecord) *tx.Rejection
	// SetCut replaces the cut of a firm's allocation. What is already issued is settled at once.
	SetCut(*rule.Tx, tx.AllocationCut, tx.CorrectionRecord) *tx.Rejection
}

// Books is set once, by state/compliance. It is declared here because that package's exported names are permanent.
var Books Bookkeeper

// Chargeable returns an enrolled firm's verified emissions without the facilities of the sectors that only report. It is
// set once, by state/emission, which imports the package that needs it.
var Chargeable func(*rule.Tx, *tx.Verification) tx.Tonnes
