package receipt

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/runtime/protoiface"

	"carbonledger/cli/output"
	_ "carbonledger/state" // declares the records
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// laterNote ends what is shown of anything that has parts which this release does not know.
const laterNote = "written by a later release: install one to see the parts that are not shown"

// noteLater adds laterNote to the output if later is set.
func noteLater(r *output.Record, later bool) {
	if later {
		r.Add("note", laterNote)
		r.AddJSON("later_release", true)
	}
}

// laterRecord reports whether a record of the state is of an unknown range, or has unknown fields or numbers.
func laterRecord(put proof.Put) bool {
	i := slices.IndexFunc(knownRecords, func(r rule.Record) bool { return len(put.Key) > 0 && r.Range == put.Key[0] })
	if i < 0 {
		return true
	}
	r := &knownRecords[i]
	if r.Message != nil {
		return tx.HasUnknownParts(r.Message().(protoiface.MessageV1), put.Value)
	}
	return r.Numbers != "" && len(put.Value) > 8*len(strings.Fields(r.Numbers))
}

var knownRecords = rule.Records()
