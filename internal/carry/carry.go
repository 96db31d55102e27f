// Package carry does the leader's part for programs and tests that make blocks of their own: it carries the
// transactions that a block had no work left for into the next one.
package carry

import (
	"errors"
	"slices"

	"carbonledger/tx"
)

// Blocks executes transactions in order, in as many blocks as their work needs, and returns one receipt for each.
// block executes one block, of all that it is given or of the first of them. It is called at least once.
func Blocks(raws [][]byte, block func(raws [][]byte) ([]tx.Receipt, error)) (all []tx.Receipt, err error) {
	for most := len(raws); ; {
		receipts, err := block(raws[:min(most, len(raws))])
		if err != nil {
			return nil, err
		}
		done := slices.IndexFunc(receipts, func(r tx.Receipt) bool { return r.Reason == tx.BlockFull })
		switch {
		case done < 0:
			done = len(receipts)
		case done == 0 && len(receipts) == 1:
			return nil, errors.New("a block has no room for its only transaction")
		case done == 0: // verifying the others left too little for the first
			most = len(receipts) / 2
		}
		if all, raws = append(all, receipts[:done]...), raws[done:]; len(raws) == 0 {
			return all, nil
		}
	}
}
