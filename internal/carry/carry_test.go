package carry

import (
	"slices"
	"testing"

	"carbonledger/tx"
)

// A transaction here is its number and its work. A block has 10 units, and first pays one for each transaction.
func TestEveryTransactionRunsOnceAndInOrder(t *testing.T) {
	var raws [][]byte
	var want, executed []uint64
	for i, work := range []byte{9, 1, 1, 5, 5, 0, 0, 0, 0, 0, 0, 9, 2} {
		raws, want = append(raws, []byte{byte(i), work}), append(want, uint64(i))
	}
	block := func(raws [][]byte) (receipts []tx.Receipt, _ error) {
		left := 10 - len(raws)
		for _, raw := range raws {
			r := tx.Receipt{Reason: tx.BlockFull}
			if left -= int(raw[1]); left >= 0 {
				r, executed = tx.Receipt{Index: uint64(raw[0])}, append(executed, uint64(raw[0]))
			}
			receipts = append(receipts, r)
		}
		return receipts, nil
	}
	receipts, err := Blocks(raws, block)
	answered := slices.EqualFunc(receipts, want, func(r tx.Receipt, i uint64) bool { return r.Reason == tx.Accepted && r.Index == i })
	if err != nil || !answered || !slices.Equal(executed, want) {
		t.Errorf("executed %v, answered %v, %v", executed, receipts, err)
	}
	if _, err := Blocks([][]byte{{0, 10}}, block); err == nil {
		t.Error("a transaction that fits no block is not reported")
	}
}
