// Package governance is how the register itself is run: parameters, the clock, validators, sites,
// protocol versions and drills.
package governance

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules:      slices.Concat(parameterRules, clockRules, validatorRules, versionRules, drillRules, instrumentRules, logKeyRules),
	Parameters: slices.Concat(drillParameters, sitesParameters),
	Records:    slices.Concat(validatorRecords, drillRecords, logKeyRecords),
}
