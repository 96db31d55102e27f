package state

import (
	"fmt"
	"testing"
)

// TestLongListIsNotCounted checks that a first page stops counting at maxCounted, and then reports no total.
func TestLongListIsNotCounted(t *testing.T) {
	for length, want := range map[int]int{maxCounted: maxCounted, maxCounted + 1: notCounted, 3 * maxCounted: notCounted} {
		p, read := page[int]{limit: 10}, 0
		for read < length && p.add(fmt.Sprintf("%06d", read), func() int { return read }) {
			read++
		}
		if items, total, next, _ := p.result(nil); len(items) != 10 || total != want || next != "000009" || read > maxCounted {
			t.Errorf("of %d: %d items of %d up to %q, after %d were read", length, len(items), total, next, read)
		}
	}
}
