package audit_test

import (
	"testing"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestOutages: an audit reports the outages that re-execution records, also if an earlier audit executed them.
func TestOutages(t *testing.T) {
	h := &history{f: founding()}
	h.f.ProtocolVersion = 3
	ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
	must(t, err)
	defer func() { must(t, ledger.Close()) }()
	extend(t, ledger, nil)
	head := ledger.Head()
	late := tx.Block{Proposer: "n2", Stamp: head.Time + 5*60*1000, AppliedHeight: head.Height, AppliedHash: head.Hash}
	raw, err := late.Marshal()
	must(t, err)
	_, err = ledger.Apply([]state.Entry{{Index: 2, Block: raw}})
	must(t, err)
	extend(t, ledger, nil)
	h.read(t, ledger)
	h.note = h.checkpoint("n1", "n2")
	o := audit.Options{Founding: h.f, Policy: policy(t), Dir: t.TempDir()}
	for range 2 {
		r, err := audit.Run(t.Context(), []audit.Log{h}, o)
		must(t, err)
		if len(r.Outages) != 1 || r.Outages[0].From != head.Time || r.Outages[0].Until != late.Stamp {
			t.Errorf("the outages are %+v, want one from %s until %s", r.Outages, head.Time, late.Stamp)
		}
	}
}
