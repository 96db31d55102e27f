// Package protection recognizes transactions that only reduce risk. Validators give them an allowance and a queue of
// their own, and the client does not merge them with others.
package protection

import (
	"cmp"

	"carbonledger/tx"
)

// Kind is what a transaction protects.
type Kind uint8

const (
	// None is any transaction that does something else as well.
	None Kind = iota
	// Trading withdraws or removes orders, or suspends trading. It may revoke keys too.
	Trading
	// Keys revokes keys, or stops a recovery of keys. It may add one key, because a party that is short of persons
	// must add the replacement before it can revoke a stolen key.
	Keys
)

// Of classifies a transaction's operations. A preparation counts as what it prepares.
func Of(operations []tx.Operation) Kind {
	if len(operations) == 1 && operations[0].GetPrepare() != nil {
		operations = operations[0].GetPrepare().Operations
	}
	kind, added := None, false
	for i := range operations {
		o := &operations[i]
		_, inBulk := EndsOrdersOf(o, "")
		switch {
		case inBulk, o.GetWithdrawOrder() != nil, o.GetRemoveOrder() != nil, o.GetSuspendTrading().GetSuspended():
			kind = Trading
		case o.GetRevokeKey() != nil, o.GetStopRecovery() != nil:
			kind = cmp.Or(kind, Keys)
		case o.GetAddKey() != nil && !added:
			kind, added = cmp.Or(kind, Keys), true
		default:
			return None
		}
	}
	return kind
}

// EndsOrdersOf reports whether an operation ends orders in bulk, and whose. An empty trader stands for all traders in
// the sender's market.
func EndsOrdersOf(o *tx.Operation, sender string) (trader string, ok bool) {
	if removal := o.GetRemoveAllOrders(); removal != nil {
		return removal.Party, true
	}
	return sender, o.GetWithdrawAllOrders() != nil
}

// Is reports whether an encoded transaction is of any kind but None. It verifies no signature.
func Is(raw []byte) bool {
	d, err := tx.Decode(raw)
	return err == nil && Of(d.Body.Operations) != None
}
