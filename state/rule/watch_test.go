package rule

import "testing"

func TestWatchGetsItsTxAfterALargeBlock(t *testing.T) {
	var got *Tx
	watchers[0x70] = func(x *Tx, _ *Cell, _ []byte) { got = x }
	defer func() { watchers[0x70] = nil }()
	x := New(new(Chain), sortedStore{}, Facts{})
	for i := range manyCells + 1 {
		x.At(AppendNumbers([]byte{0x71}, int64(i)))
	}
	x.Reset()
	x.Set(x.At([]byte{0x70}), Mark)
	if got != x {
		t.Errorf("the watch was called with %p, want %p", got, x)
	}
}
