// Package effect names what operations do. A policy or a persons.* parameter that names one operation holds for all
// operations that share an effect with it. See ADR 052.
package effect

import (
	"strings"

	"carbonledger/tx"
)

// Since is the first protocol version in which authority follows the effect.
const Since = 3

// Set is a set of effects. Sets are not stored, but the effects of a released operation are part of the protocol.
type Set uint32

const (
	// Unique marks an operation whose effect no other operation has.
	Unique Set = 1 << iota
	// Withdraw marks an operation that only takes back the sender's own request. It inherits no requirement.
	Withdraw
	ChangeSigners

	Trade
	GiveUnits
	Surrender
	CancelUnits
	PledgeUnits

	IssueUnits
	SeizeUnits
	SetObligation
	Attest
	RecordTrade
	ScheduleSale
	StopTrading
	ChangeAccount
	CloseAccount
	EndProject
	OrderCompensation
	BanBody
	SetOpening
	SetRules
	SetValidators
	FixBalance
	DefineInstrument
	RecordDeposit
	RecordWithdrawal

	// DeclareFacility binds a holder, but moves none of its units.
	DeclareFacility
)

// ofHolders are the effects on a holder's own units and money. Those after them are official acts.
const ofHolders = Trade | GiveUnits | Surrender | CancelUnits | PledgeUnits

var names = []string{
	"unique", "withdraw a request", "change signers", "trade", "give units away", "surrender", "cancel units", "pledge units",
	"issue units", "seize units", "set an obligation", "attest", "record a trade", "schedule a sale", "stop trading",
	"change an account", "close an account", "end a project", "order compensation",
	"ban a body", "set the opening position", "set rules", "set validators", "fix a balance point", "define an instrument",
	"record a deposit", "record a withdrawal", "declare a facility",
}

// All lists every effect.
func All() (all []Set) {
	for i := range names {
		all = append(all, 1<<i)
	}
	return all
}

// Binding returns the effects through which a requirement reaches a party of a role. When an exchange records a trade,
// for example, the seller trades and the exchange does not.
func (s Set) Binding(role tx.Role) Set {
	if role.HoldsCCER() {
		return s & (ofHolders | ChangeSigners | DeclareFacility)
	}
	return s &^ (ofHolders | DeclareFacility | Unique | Withdraw)
}

func (s Set) String() string {
	var all []string
	for i, name := range names {
		if s&(1<<i) != 0 {
			all = append(all, name)
		}
	}
	return strings.Join(all, ", ")
}
