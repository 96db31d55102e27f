// Package cut marks a refounding that goes back to an earlier block, and says how much history it drops.
//
// The mark is the transaction's reference, such as cut-2016b-3tx-QX4NV2. It is signed with the rest, every protocol
// version accepts it, and every release shows it to the signers.
package cut

import (
	"fmt"

	"carbonledger/tx"
)

// Extent is what a refounding drops.
type Extent struct {
	Blocks uint64
	// Transactions were accepted, or may have been.
	Transactions uint64
}

const format = "cut-%db-%dtx"

// Prefix begins the reference of the refounding. A hyphen and random characters follow it.
func (e Extent) Prefix() string { return fmt.Sprintf(format, e.Blocks, e.Transactions) }

// Of reads the mark. It returns false for every transaction but a refounding that drops blocks.
func Of(b *tx.Body) (e Extent, ok bool) {
	if len(b.Operations) != 1 || b.Operations[0].GetRefound() == nil {
		return e, false
	}
	if _, err := fmt.Sscanf(b.Reference, format, &e.Blocks, &e.Transactions); err != nil || e.Blocks == 0 {
		return Extent{}, false
	}
	return e, true
}

// Warning is the line that signers must see, or empty for a transaction without the mark.
func Warning(b *tx.Body) string {
	e, ok := Of(b)
	if !ok {
		return ""
	}
	kept := b.Operations[0].GetRefound().Kept.Height
	return fmt.Sprintf("DROPS HISTORY: %d block(s), heights %d to %d, with %d transaction(s) whose receipts become void",
		e.Blocks, kept+1, kept+e.Blocks, e.Transactions)
}
