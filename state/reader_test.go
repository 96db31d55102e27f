package state

import (
	"fmt"
	"testing"
)

// TestLongListIsNotCounted: a first page reads no more than it may count, and tells no wrong total.
func TestLongListIsNotCounted(t *testing.T) {
	for length, want := range map[int]int{mostCounted: mostCounted, mostCounted + 1: notCounted, 3 * mostCounted: notCounted} {
		p, read := page[int]{limit: 10}, 0
		for read < length && p.add(fmt.Sprintf("%06d", read), func() int { return read }) {
			read++
		}
		if items, total, next, _ := p.result(nil); len(items) != 10 || total != want || next != "000009" || read > mostCounted {
			t.Errorf("of %d: %d items of %d up to %q, after %d were read", length, len(items), total, next, read)
		}
	}
}
