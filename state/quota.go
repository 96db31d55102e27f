package state

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	parameterEntityQuota = "quota.entity"
	parameterOfficeQuota = "quota.office"
)

var quotaParameters = []*rule.Parameter{
	{
		Name: parameterEntityQuota, Default: "1024", Values: rule.ANumber, Source: rule.OperatorsChoice,
		Means: "hourly quota of a key emitting entity or CCER participant, in KiB; 4 units of work or 4 stored bytes count as a " +
			"byte; 0: no limit. It does not apply on a script clock",
	},
	{
		Name: parameterOfficeQuota, Default: "65536", Values: rule.ANumber, Source: rule.OperatorsChoice,
		Means: "the same of every other party but registries and exchanges, which have no quota",
	},
}

// quota is a party's, in bytes an hour. Registries and exchanges submit for others and have none. A party whose account
// is still being opened has an entity's.
func quota(x *rule.Tx, party string) int64 {
	if x.Chain.ScriptClock {
		return 0
	}
	switch a, known := x.Account(party); {
	case a.Role == tx.Registry, a.Role == tx.Exchange, a.Role == tx.CCERRegistry, a.Role == tx.CCERExchange:
		return 0
	case !known, a.Role == tx.KeyEmittingEntity, a.Role == tx.CCERParticipant:
		return x.WholeOn(parameterEntityQuota, x.Today()) << 10
	}
	return x.WholeOn(parameterOfficeQuota, x.Today()) << 10
}

// Protection is the way in which a transaction only reduces risk. Such a transaction has an allowance beside the quota.
type Protection uint8

const (
	// ProtectsNothing is any transaction that does something else as well.
	ProtectsNothing Protection = iota
	// ProtectsTrading withdraws or removes orders, or suspends trading. It may revoke keys too.
	ProtectsTrading
	// ProtectsKeys revokes keys, or stops a recovery of keys.
	ProtectsKeys
)

// protection classifies a transaction. A preparation or a single approval counts as the operations that it is about.
func protection(x *rule.Tx, operations []tx.Operation) Protection {
	if len(operations) == 1 {
		switch o := operations[0].Operation.(type) {
		case *tx.Operation_Prepare:
			operations = o.Prepare.Operations
		case *tx.Operation_Approve:
			operations = smallPrepared(x, o.Approve.Prepared)
		}
	}
	p := ProtectsNothing
	for i := range operations {
		switch o := &operations[i]; {
		case o.GetWithdrawOrder() != nil, o.GetRemoveOrder() != nil, o.GetSuspendTrading().GetSuspended():
			p = ProtectsTrading
		case o.GetRevokeKey() == nil && o.GetStopRecovery() == nil:
			return ProtectsNothing
		case p == ProtectsNothing:
			p = ProtectsKeys
		}
	}
	return p
}

// smallPrepared returns the operations of a prepared transaction, unless it is too large to decode for free.
func smallPrepared(x *rule.Tx, id []byte) []tx.Operation {
	const mostBytes = 4 << 10
	var p tx.Prepared
	if c := x.At(append(append(x.Key(), rule.RangeOf[tx.Prepared]()), id...)); len(c.Value) <= mostBytes {
		rule.Decode(c.Value, &p)
	}
	return p.Operations
}

// WouldAccept reports whether the ledger would accept all these transactions in this order, each within
// MaxTransactionWork. It does not check their references, and writes nothing.
func (v *View) WouldAccept(all []tx.Verified) (_ bool, err error) {
	defer rule.Recover(&err)
	x := newTx(v.at.chain, v.store, v.at.facts)
	x.Height, x.LogSize = v.at.height+1, v.at.size
	for _, t := range all {
		x.Meter.Reset()
		x.Verified, x.Op, x.CarriedOut, x.CarriedBytes = t, 0, nil, 0
		if admit(x, t) != nil || dryRunBudget().execute(x) != nil {
			return false, nil
		}
	}
	return true, nil
}
