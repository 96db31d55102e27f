// Package holding is what happens to the units and the money in an account beside trading and
// surrender: payments, transfers, transfers by law, freezes and pledges.
package holding

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules:      slices.Concat(moneyRules, paymentRules, transferRules, moveHoldingRules, byLawRules, freezeRules, pledgeRules),
	Parameters: slices.Concat(pledgeParameters),
	Records:    slices.Concat(freezeRecords, pledgeRecords, bylawRecords, paymentRecords),
	Open:       open,
	Business:   business,
}
