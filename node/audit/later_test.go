package audit_test

import (
	"errors"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestEntryOfALaterVersion: unknown work is a discrepancy, unless the log has activated a version that can explain it.
func TestEntryOfALaterVersion(t *testing.T) {
	const next, day = state.ProtocolVersion + 1, tx.Day(20240107) // a Sunday
	for _, activated := range []bool{false, true} {
		h := &history{f: founding()}
		h.f.ProtocolVersion, h.f.Start = state.ProtocolVersion, day.Start()-1500
		ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
		must(t, err)
		set := &tx.SetProtocolVersion{Version: next, From: day}
		for _, name := range []string{"n1", "n2", "n3"} {
			known, err := tx.NewKnownVersion(h.f.Hash, name, next, key("node/"+name))
			must(t, err)
			set.Known = append(set.Known, known)
		}
		if activated {
			activation := tx.Operation{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: set}}
			extend(t, ledger, [][]byte{h.sign(t, "ministry", "v", activation)})
		}
		extend(t, ledger, nil)
		head := ledger.Head()
		h.read(t, ledger)
		must(t, ledger.Close())
		later, err := (&tx.OutcomeRecord{
			Height: head.Height + 1, PreviousHash: head.Hash, Records: 1, Head: &tx.BlockHead{Proposer: "n2", AppliedHash: head.Hash},
			Work: &tx.DueWork{Time: head.Time, Steps: []tx.WorkStep{{Kind: 9999, Day: day}}},
		}).Marshal()
		must(t, err)
		h.entries = append(h.entries, later)
		h.note = h.checkpoint("n1", "n2")

		_, err = audit.Run(t.Context(), []audit.Log{h}, audit.Options{Founding: h.f, Policy: policy(t), Dir: t.TempDir()})
		_, differs := errors.AsType[*audit.Difference](err)
		if differs == activated || errors.Is(err, state.ErrVersion) != activated || errors.Is(err, tx.ErrLaterRelease) != activated {
			t.Errorf("activated is %t, and the audit returns %v", activated, err)
		}
	}
}
