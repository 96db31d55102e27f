package form

import (
	"crypto/rand"
	"testing"
)

func TestCacheIsBounded(t *testing.T) {
	var c Cache
	defer c.Clear()
	put := func(content []byte) string {
		file := Upload{Content: content,
			Length: int64(len(content))}
		in := &Input{Files: map[string][]Upload{rand.Text(): {file}}}
		c.Put(in)
		return in.CacheID
	}
	want := func(id string, kept bool, when string) {
		t.Helper()
		if c.Restore(emptyInput(t), id) != kept {
			t.Errorf("%s: kept is %v", when, !kept)
		}
	}
	large := make([]byte, MaxKeptBytes)
	first := put(large)
	for range maxCachedForms - 1 {
		put(large)
	}
	want(first, true, "with one file in all forms")
	last := put(large)
	want(first, false, "after too many forms")
	put(large[1:])
	newest := put(large[2:])
	want(last, false, "after too many bytes")
	want(newest, true, "as the newest")
}
