package worstcase

import (
	"testing"

	"carbonledger/internal/driver"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A refused approval leaves the prepared transaction waiting, so a few bytes can run all of it again and again.
func TestRefusedApprovalIsChargedEachTime(t *testing.T) {
	b := new(Builder)
	b.Options.FS = vfs.NewMem()
	defer func() { check(b.Close()) }()
	w := b.stage(nil)
	w.Do("registry+hubei", issue("e0", "CEA22", 1e6, "d"))
	p := fullPreparation(&tx.MoveHolding{Instrument: "CEA22", Tonnes: 1, To: tx.TradingAvailable})
	accepted := w.Do("e0", &tx.Approve{Prepared: w.prepareAlone("e0", p)})

	p.Operations = append(p.Operations, driver.Operation(&tx.MoveHolding{}))
	approve := []tx.Operation{driver.Operation(&tx.Approve{Prepared: w.prepareAlone("e0", p)})}
	for range 3 {
		// A refusal saves only the write of the prepared transaction.
		if r := w.apply(w.sign("e0", approve), false); r.Reason != tx.UnknownInstrument || r.Work < accepted.Work*9/10 {
			t.Fatalf("%s with %d units; the accepted approval needed %d", r.Reason, r.Work, accepted.Work)
		}
	}
}
