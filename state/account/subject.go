// Package account is what touches an account with all that stands in it: the position with which
// it opens, a change of what the register says of it, a merger, and its end.
package account

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules:   slices.Concat(openingRules, abandonRules, changeAccountRules, mergeRules, closeAccountRules),
	Records: openingRecords,
	Timer:   abandonTimer,
}
