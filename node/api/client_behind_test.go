package api

import (
	"context"
	"sync/atomic"
	"testing"

	"carbonledger/tx"
)

// catchingUp is a backend whose first answer comes from a block that trails its stamp.
type catchingUp struct {
	*solo
	answered atomic.Bool
}

func (c *catchingUp) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if c.answered.Swap(true) {
		return c.solo.Submit(ctx, raws)
	}
	id, err := tx.TransactionID(tx.Domain(c.ledger.Head().Chain.GenesisHash), raws[0])
	return []tx.Receipt{{Id: id[:], Reason: tx.LedgerTimeBehind}}, err
}

func TestClientSubmitsAgainWhileLedgerTimeCatchesUp(t *testing.T) {
	s := newSolo(t, 1)
	c := as(t, s, "", start(t, &catchingUp{solo: s}, Config{}).Address())
	receipts, err := c.Submit(t.Context(), [][]byte{s.sign(t, "bank", "r", deposit("e00", 1))})
	if err != nil || receipts[0].Reason != tx.Accepted {
		t.Errorf("%v, %v", receipts, err)
	}
}
