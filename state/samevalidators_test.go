package state_test

import (
	"fmt"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// Each block has one of the reasons for which the validators or the required sites change, or none.
func TestSameValidators(t *testing.T) {
	s := newPreviews(t)
	current := func() string {
		v := simMust(s.ledger.View())
		defer v.Close()
		return fmt.Sprint(simMust(v.Validators()), simMust(v.AcknowledgedSites()))
	}
	for _, c := range []struct {
		line    string
		changes bool
		same    bool
	}{
		{line: "bank a: deposit to=e0 fen=1", same: true},
		{line: "ministry b: validator name=n2 site=Shanghai", changes: true},
		{line: "ministry c: parameter name=sites.acknowledged from=20240102 value=2", changes: true},
		{line: "ministry d: parameter name=sites.acknowledged from=20240103 value=1"},
		{line: "timekeeper e: clock day=20240103", changes: true},
		{line: "bank f: deposit to=e0 fen=1", same: true},
	} {
		before := current()
		block := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32)}
		block.Transactions = [][]byte{s.transaction(&datadriven.TestData{}, c.line)}
		s.index++
		applied := simMust(s.ledger.Apply([]state.Entry{{Index: s.index, Block: simMust(block.Marshal())}}))[0]
		if changed := current() != before; changed != c.changes || applied.SameValidators != c.same {
			t.Errorf("%s: %s, changed %t, SameValidators %t", c.line, applied.Receipts[0].Reason, changed, applied.SameValidators)
		}
	}
}
