// Package party says who may act: accounts, keys and the persons behind them, policies,
// transactions that wait for a second person, and recovery after lost keys.
package party

import (
	"slices"

	"carbonledger/state/rule"
)

// Subject is what the engine is told of this package.
var Subject = rule.Subject{
	Rules: slices.Concat(openAccountRules, restrictRules, partyKeyRules, policyRules, preparedRules, recoveryRules, groupRules,
		limitRules, rightsRules),
	Parameters: slices.Concat(openAccountParameters, preparedParameters),
	Records:    slices.Concat(openAccountRecords, preparedRecords, groupRecords, rightsRecords),
	Business:   []rule.Business{preparedBusiness, restrictionBusiness},
}
