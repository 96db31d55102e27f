package receipt

import (
	"fmt"
	"math/bits"
	"testing"

	"carbonledger/tx/proof"
)

// treeHash is the Merkle tree hash of RFC 6962.
func treeHash(entries [][]byte) proof.Hash {
	if len(entries) == 1 {
		return proof.LeafHash(entries[0])
	}
	half := 1 << (bits.Len(uint(len(entries)-1)) - 1)
	return proof.Fold([]proof.Hash{treeHash(entries[:half]), treeHash(entries[half:])})
}

// auditPath is the inclusion path of RFC 6962.
func auditPath(index int, entries [][]byte) []proof.Hash {
	if len(entries) == 1 {
		return nil
	}
	half := 1 << (bits.Len(uint(len(entries)-1)) - 1)
	if index < half {
		return append(auditPath(index, entries[:half]), treeHash(entries[half:]))
	}
	return append(auditPath(index-half, entries[half:]), treeHash(entries[:half]))
}

// TestCompareEveryPair compares all receipts of a log with those of another that differs from some entry on.
func TestCompareEveryPair(t *testing.T) {
	const size = 9
	receipts := func(fork int) (all []*provenFile) {
		var entries [][]byte
		for n := range size {
			entries = append(entries, fmt.Append(nil, n, n >= fork))
			c := proof.Checkpoint{Size: uint64(len(entries)), Root: treeHash(entries)}
			for i, entry := range entries {
				r := &proof.Receipt{Index: uint64(i), Path: auditPath(i, entries), Record: entry}
				f := &provenFile{Proven: &proof.Proven{Checkpoint: c}, receipt: r}
				for s, hash := range f.subtrees() {
					if hash != treeHash(entries[s[0]:s[1]]) {
						t.Fatalf("entry %d of %d has a wrong hash for %v", i, c.Size, s)
					}
				}
				all = append(all, f)
			}
		}
		return all
	}
	own := receipts(size)
	for _, fork := range []uint64{1, 4, 5, 7, size} {
		for _, b := range receipts(int(fork)) {
			for _, a := range own {
				may := min(a.Checkpoint.Size, b.Checkpoint.Size) > fork
				must := may && a.Checkpoint.Size == b.Checkpoint.Size || a.receipt.Index == b.receipt.Index && a.receipt.Index >= fork
				if verdict, _ := compare(a, b); verdict == conflict && !may || verdict != conflict && must {
					t.Fatalf("fork at %d, entry %d of %d and entry %d of %d: %s",
						fork, a.receipt.Index, a.Checkpoint.Size, b.receipt.Index, b.Checkpoint.Size, verdict)
				}
			}
		}
	}
}
