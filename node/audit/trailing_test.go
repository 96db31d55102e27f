package audit_test

import (
	"errors"
	"strings"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestRecordInTrailingBlock: from version 3 on, a log must not record a transaction in a block whose ledger time is
// behind its stamp, even if all validators have signed it.
func TestRecordInTrailingBlock(t *testing.T) {
	for version, fails := range map[uint32]bool{2: false, 3: true} {
		h := &history{f: founding()}
		h.f.ProtocolVersion = version
		ledger, err := state.Open("ledger", h.f, tx.NewVerifier(h.f.Hash), state.Options{FS: vfs.NewMem()})
		must(t, err)
		head := ledger.Head()
		const step = 10 * 60 * 1000
		b := tx.Block{
			Proposer: "n1", Stamp: head.Time + step, AppliedHash: head.Hash,
			Transactions: [][]byte{h.sign(t, "bank", "d", deposit(1))},
		}
		raw, err := b.Marshal()
		must(t, err)
		_, err = ledger.Apply([]state.Entry{{Index: 1, Block: raw}})
		must(t, err)
		h.read(t, ledger)
		must(t, ledger.Close())

		// A later stamp leaves ledger time, and so the receipt, as they are.
		record, err := tx.DecodeRecord(h.entries[1])
		must(t, err)
		record.Head.Stamp++
		h.entries[1], err = record.Marshal()
		must(t, err)
		h.note = h.checkpoint("n1", "n2", "n3")

		_, err = audit.Run(t.Context(), []audit.Log{h}, audit.Options{Founding: h.f, Policy: policy(t), Dir: t.TempDir()})
		var d *audit.Difference
		found := errors.As(err, &d) && d.Height == 1 && strings.Contains(d.What, tx.LedgerTimeBehind.String())
		if found != fails || !fails && err != nil {
			t.Errorf("version %d: %v", version, err)
		}
	}
}
