package voidlist

import (
	"slices"

	"carbonledger/tx"
)

// Membership reports whether operations change the validators or the log's key, or prepare that. A forced recovery
// replaces both, so their transaction should not be submitted again.
func Membership(done []tx.Done) bool {
	return slices.ContainsFunc(done, func(d tx.Done) bool { return aboutValidators(d.Operation) })
}

func aboutValidators(o *tx.Operation) bool {
	for i := range o.GetPrepare().GetOperations() {
		if aboutValidators(&o.GetPrepare().Operations[i]) {
			return true
		}
	}
	return o.GetSetValidator() != nil || o.GetRemoveValidator() != nil || o.GetRefound() != nil || o.GetSetLogKey() != nil
}
