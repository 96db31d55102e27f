// Package correcting says which operations can write a tx.CorrectionRecord. Clients ask for a preview of only these,
// and a preview executes no others.
package correcting

import (
	"reflect"
	"slices"

	"carbonledger/tx"
)

// implicit are the operations that can write a record without stating a document and a reason.
var implicit = []string{
	"SetObligation", "IssueAllowances", "IssueTable", "CloseEnforcement", "SetFacility", "RemoveFacility", "FileEvidence",
	"RescheduleBidding", "RescheduleAuction", "SetGridFactor", "RecordVerification",
}

// explained is the message of an operation with a document and a reason.
type explained interface {
	GetDocument() string
	GetReason() string
}

func message(o *tx.Operation) any {
	if o.Operation == nil {
		return nil
	}
	return reflect.ValueOf(o.Operation).Elem().Field(0).Interface()
}

// Possible reports whether an operation, or one that it prepares, can write a record.
func Possible(o tx.Operation) bool {
	_, is := message(&o).(explained)
	return is || slices.Contains(implicit, o.Name()) || slices.ContainsFunc(o.GetPrepare().GetOperations(), Possible)
}

// Stated reports whether an operation, or one that it prepares, states the reason for a correction.
func Stated(o tx.Operation) bool {
	m, is := message(&o).(explained)
	return is && m.GetReason() != "" || slices.ContainsFunc(o.GetPrepare().GetOperations(), Stated)
}
