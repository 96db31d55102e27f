package state

import (
	"carbonledger/internal/protection"
	"carbonledger/state/internal/meter"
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
		Means: "hourly quota of a company or CCER participant, in KiB; 4 units of work or 4 stored bytes count as one byte; no " +
			"limit if 0, or on a script clock",
	},
	{
		Name: parameterOfficeQuota, Default: "65536", Values: rule.ANumber, Source: rule.OperatorsChoice,
		Means: "hourly quota, in KiB, of each party other than a company or CCER participant; no limit if 0, on a script clock, or " +
			"for registries and exchanges",
	},
}

// quota returns a party's quota in bytes per hour, or 0 for unlimited. Registries and exchanges are unlimited, because
// they submit for others. A party whose account is still being opened gets a company's quota.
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

// Terms holds the facts that the leader needs to charge a transaction to its sender's quota and to schedule it.
type Terms struct {
	// Quota is the sender's quota in bytes per hour, or 0 for unlimited. Verification is the work, in units, of
	// decoding the transaction and verifying its signatures.
	Quota, Verification int64
	Protects            protection.Kind
}

// Terms returns the sender's quota, the verification work and the protection.Kind of each transaction, according to the
// current state.
func (l *Ledger) Terms(all []tx.Verified) ([]Terms, error) {
	terms := make([]Terms, len(all))
	return terms, l.withLiveState(func(x *rule.Tx) {
		for i, v := range all {
			terms[i] = Terms{quota(x, v.Body().Party), verificationWork(v).Units(), protects(x, v.Body().Operations)}
		}
	})
}

// protects returns the kind of risk that these operations reduce, if they do nothing else. Such transactions get a
// queue and an allowance of their own. A lone approval is classified by the operations that it approves.
func protects(x *rule.Tx, operations []tx.Operation) protection.Kind {
	if len(operations) == 1 && operations[0].GetApprove() != nil {
		operations = smallPrepared(x, operations[0].GetApprove().Prepared)
	}
	return protection.Of(operations)
}

// smallPrepared returns the operations of the prepared transaction with an ID. It returns nil if the record is missing,
// or too large to decode without charging for the work.
func smallPrepared(x *rule.Tx, id []byte) []tx.Operation {
	const mostBytes = 4 << 10
	var p tx.Prepared
	if c := x.At(append(append(x.Key(), rule.RangeOf[tx.Prepared]()), id...)); len(c.Value) <= mostBytes {
		rule.Decode(c.Value, &p)
	}
	return p.Operations
}

// Try executes transactions in order on the view's state until they have used the given units of work, and writes
// nothing. For each transaction that finished, it returns the rejection or nil. It does not check for reused
// references.
func (v *View) Try(all []tx.Verified, units int64) (outcomes []*tx.Rejection, err error) {
	defer rule.Recover(&err)
	x := newTx(v.at.chain, v.store, v.at.facts)
	x.Height, x.LogSize = v.at.height+1, v.at.size
	x.Meter.Within(meter.Work(units)*meter.Unit, func() {
		for _, t := range all {
			before := x.Save()
			x.Verified, x.CarriedOut, x.CarriedBytes = t, nil, 0
			n := admit(x, t)
			if n == nil {
				n = operations(x, t.Body())
			}
			if outcomes = append(outcomes, n); n != nil {
				x.Restore(before)
			}
		}
	})
	return outcomes, nil
}
