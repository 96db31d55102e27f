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

// ledgerSubject is what the ledger itself can be asked for.
var ledgerSubject = rule.Subject{
	Rules:      slices.Concat(refoundRules, epochRules),
	Parameters: slices.Concat(logParameters, epochParameters, quotaParameters, riskParameters),
	Records:    slices.Concat(statementRecords, epochRecords, refoundRecords),
}

// What other packages ask of the tables: they import the engine, never a subject.
type (
	Rule      = rule.Rule
	Parameter = rule.Parameter
)

// ProtocolVersion is the newest rule set that this program knows.
const ProtocolVersion = rule.ProtocolVersion

// UndatedOnly ends the subject of a rejection that counts only keys without an end date.
const UndatedOnly = renewal.UndatedOnly

// Rules is the table of what may be asked, by number of the operation.
func Rules() []Rule { return rule.Rules() }

// Parameters is the table of the market's parameters, by subject.
func Parameters() []Parameter { return rule.Parameters() }

// CheckParameter says what is wrong with a parameter that a network is to be founded with:
// with its name, or with its value.
func CheckParameter(f *tx.Founding, name, value string) (wrongName, wrongValue error) {
	return rule.CheckParameter(f, name, value)
}

// Openers says who opens accounts of a role; roles that it lacks exist by genesis only.
func Openers(r tx.Role) []tx.Role { return party.Openers(r) }

// Describe says for people what a record is: the name of its range, the parts of its key, and
// its value.
func Describe(key, value []byte) (name, parts, text string) { return rule.Describe(key, value) }

// The list of subjects, in the order in which docs/rules.md has their parameters.
func init() {
	rule.Declare(ledgerSubject, book.Subject, governance.Subject, party.Subject, account.Subject, holding.Subject, market.Subject, compliance.Subject, ccer.Subject,
		emission.Subject, notice.Subject, outage.Subject, places.Subject, backlog.Subject, locks.Subject, correction.Subject, supplement.Subject,
		product.Subject, renewal.Subject, vintagecap.Subject)
}
