// Package asset lets the rules for allowances accept a batch of CCER as their instrument. See ADR 066.
package asset

import (
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Since is the first protocol version in which orders, freezes and pledges reach CCER.
const Since = 3

// RangeSuccession has the units that went from a party to its heir by a transfer by law, from protocol version 4 on.
const RangeSuccession byte = 0xdf

// Holders and HoldersSince are the roles of a holder's operation that serves allowances and CCER.
var (
	Holders      = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant}
	HoldersSince = map[tx.Role]uint32{tx.CCERParticipant: Since}
)

// CheckKnown refuses what is neither an instrument nor, from version 3 on, a batch.
func CheckKnown(x *rule.Tx, instrument string) *tx.Rejection {
	if x.Chain.HasInstrument(instrument) {
		return nil
	}
	if c, _ := book.ReductionNamed(x, instrument); x.Version < Since || !c.Exists() {
		return rule.About(tx.UnknownInstrument, instrument)
	}
	return nil
}

// CheckAmount is CheckKnown for a positive amount.
func CheckAmount(x *rule.Tx, instrument string, tonnes tx.Tonnes) *tx.Rejection {
	n := CheckKnown(x, instrument)
	if n == nil && tonnes <= 0 {
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, tonnes)
	}
	return n
}

// Holder is an open account that may hold a known instrument or batch.
func Holder(x *rule.Tx, party, instrument string) (rule.Account, *tx.Rejection) {
	if book.IsCCER(x, instrument) {
		return x.CCERHolder(party)
	}
	return x.Trader(party)
}

// CheckRole refuses a sender whose role belongs to the other market than a known instrument or batch.
func CheckRole(x *rule.Tx, instrument string) *tx.Rejection {
	wrong := false
	switch x.Asker.Role {
	case tx.CCERParticipant, tx.CCERRegistry, tx.CCERExchange:
		wrong = !book.IsCCER(x, instrument)
	case tx.Registry, tx.Exchange:
		wrong = book.IsCCER(x, instrument)
	}
	if wrong {
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id+" for "+instrument)
	}
	return nil
}
