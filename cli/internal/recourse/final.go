package recourse

import (
	"reflect"
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// IsFinal reports whether nothing undoes an operation. It leaves out the market's, whose terms are in their fields.
func IsFinal(op *tx.Operation, version uint32) bool {
	r := rule.For(op)
	market := r.Right&tx.RightTrade != 0 || slices.Equal(r.Roles, rule.Exchange)
	return !market && len(r.WaysOut(max(version, r.Since))[0].By) == 0
}

// FromBalances reports whether a final operation names no tonnes, and so takes them from the balances, as a merger does.
func FromBalances(operations []tx.Operation, version uint32) bool {
	return slices.ContainsFunc(operations, func(op tx.Operation) bool {
		if op.Operation == nil || op.GetPrepare() != nil || op.GetApprove() != nil {
			return FromBalances(op.GetPrepare().GetOperations(), version)
		}
		named, is := reflect.ValueOf(op.Operation).Elem().Field(0).Interface().(interface{ GetTonnes() tx.Tonnes })
		return IsFinal(&op, version) && (!is || named.GetTonnes() == 0)
	})
}
