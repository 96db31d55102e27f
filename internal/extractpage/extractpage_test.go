package extractpage

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
)

func TestProofFitsOnlyItsExtract(t *testing.T) {
	for _, count := range []int{1, 2, 3, Capacity} {
		var extracts [][]byte
		for i := range count {
			extracts = append(extracts, fmt.Append(nil, "extract ", i))
		}
		page := New([]byte("seed"), extracts)
		for i, extract := range extracts {
			own, err := Message("log", extract, page.Proof(i))
			other, _ := Message("log", extract, page.Proof(i^1))
			if want := page.Message("log"); err != nil || !bytes.Equal(own, want) || bytes.Equal(other, want) {
				t.Fatalf("extract %d of %d: %v", i, count, err)
			}
		}
	}
}

// The holder of one proof must be unable to confirm a guess of its neighbour, or to recognise padding.
func TestProofDependsWhollyOnTheSeed(t *testing.T) {
	extracts, seen := [][]byte{[]byte("shown"), []byte("secret")}, map[string]bool{}
	for _, seed := range []string{"one", "two"} {
		parts := slices.Collect(slices.Chunk(New([]byte(seed), extracts).Proof(0), 32))
		for i, part := range parts {
			if guess := leaf(parts[0], extracts[1]); seen[string(part)] || bytes.Equal(part, guess[:]) {
				t.Errorf("part %d of the proof can be computed without the seed", i)
			}
			seen[string(part)] = true
		}
	}
}
