package state

import (
	"slices"

	"carbonledger/state/account"
	"carbonledger/state/book"
	"carbonledger/state/ccer"
	"carbonledger/state/compliance"
	"carbonledger/state/emission"
	"carbonledger/state/governance"
	"carbonledger/state/holding"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/locks"
	"carbonledger/state/internal/outage"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/product"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/internal/supplement"
	"carbonledger/state/internal/vintagecap"
	"carbonledger/state/market"
	"carbonledger/state/notice"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ledgerSubject is the engine's own module: the rules, parameters and records that are defined in this package.
var ledgerSubject = rule.Subject{
	Rules:      slices.Concat(refoundRules, epochRules),
	Parameters: slices.Concat(logParameters, epochParameters, quotaParameters, riskParameters),
	Records:    slices.Concat(statementRecords, epochRecords, refoundRecords),
}

// Aliases for the rows of the rule and parameter tables. Other packages import the engine, never a rule module.
type (
	Rule      = rule.Rule
	Parameter = rule.Parameter
)

// ProtocolVersion is the newest rule set that this program knows.
const ProtocolVersion = rule.ProtocolVersion

// UndatedOnly is the suffix of a rejection's Subject if the failed check counted only keys without an end date.
const UndatedOnly = renewal.UndatedOnly

// Rules returns the rule of every operation, in order of operation number.
func Rules() []Rule { return rule.Rules() }

// Parameters returns the definitions of all ledger parameters, grouped by module.
func Parameters() []Parameter { return rule.Parameters() }

// CheckParameter validates a parameter for the genesis document f. It returns wrongName if the name is invalid, and
// wrongValue if the value is.
func CheckParameter(f *tx.Founding, name, value string) (wrongName, wrongValue error) {
	return rule.CheckParameter(f, name, value)
}

// Openers returns the roles that may open an account with the role r. If there are none, such accounts can be created
// only at genesis.
func Openers(r tx.Role) []tx.Role { return party.Openers(r) }

// Describe returns a human-readable form of a record: the name of its key range, the parts of its key, and its value.
func Describe(key, value []byte) (name, parts, text string) { return rule.Describe(key, value) }

// init registers the rule modules. docs/rules.md lists their parameters in this order.
func init() {
	rule.Declare(ledgerSubject, book.Subject, governance.Subject, party.Subject, account.Subject, holding.Subject, market.Subject, compliance.Subject, ccer.Subject,
		emission.Subject, notice.Subject, outage.Subject, places.Subject, backlog.Subject, locks.Subject, correction.Subject, supplement.Subject,
		product.Subject, renewal.Subject, vintagecap.Subject)
}
