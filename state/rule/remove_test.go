package rule

import (
	"slices"
	"testing"
)

// sortedStore holds records whose values are Mark.
type sortedStore []string

func (s sortedStore) Read(into, key []byte, _ bool) ([]byte, bool, error) {
	return append(into, Mark...), slices.Contains(s, string(key)), nil
}

func (s sortedStore) Keys(r byte, yield func([]byte) bool) error {
	for _, key := range s {
		if key[0] == r && !yield([]byte(key)) {
			break
		}
	}
	return nil
}

func TestRemoveAllMergesStoreAndBlock(t *testing.T) {
	o := newOverlay(sortedStore{"\x70a", "\x70c", "\x70e", "\x71a"})
	o.Set(o.At([]byte("\x70b")), Mark)
	o.Set(o.At([]byte("\x70c")), Mark)
	for _, want := range []struct {
		removed int
		left    string
	}{{3, "e"}, {1, ""}, {0, ""}} {
		removed, left := o.RemoveAll(0x70, 3), ""
		for _, name := range "abcde" {
			if o.At([]byte{0x70, byte(name)}).Exists() {
				left += string(name)
			}
		}
		if removed != want.removed || left != want.left {
			t.Errorf("removed %d and left %q, want %v", removed, left, want)
		}
	}
	if !o.At([]byte("\x71a")).Exists() {
		t.Error("another range lost a record")
	}
}
