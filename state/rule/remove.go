package rule

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// Lister is a Store that can list its records.
type Lister interface {
	// Keys yields the keys of a range's records in order, until yield returns false.
	Keys(r byte, yield func(key []byte) bool) error
}

// seeker is a Lister that can start within a range.
type seeker interface {
	KeysFrom(from []byte, yield func(key []byte) bool) error
}

// listing is the work of opening a range and searching the block's writes for it. It is flat, because what a
// search passes over depends on caches and compactions. Each removed record is charged as a read and a write.
const listing = 25 * priceRead

// RemoveAll removes the records of a range in key order, at most limit of them, and returns how many it removed. The
// store must be a Lister.
//
// A removal is hashed, and shown in statements, as a write of an empty value. A record whose past is kept stays in
// the store with an empty value, so that its history can still be read.
func (o *Overlay) RemoveAll(r byte, limit int) int {
	keys := o.KeysWithPrefix([]byte{r}, limit)
	for _, key := range keys {
		o.Set(o.At([]byte(key)), nil)
	}
	return len(keys)
}

// KeysWithPrefix returns the first keys that have a prefix, at most limit of them, with the block's own writes. The
// store must be a Lister. Only the search is charged, so the caller reads each record or keeps the limit small.
func (o *Overlay) KeysWithPrefix(prefix []byte, limit int) (keys []string) {
	return o.keysFrom(prefix, string(prefix), limit)
}

// KeysAfter is KeysWithPrefix for the keys of a range that follow a key, which may be of any range.
func (o *Overlay) KeysAfter(r byte, last string, limit int) []string {
	if last != "" && last[0] > r {
		return nil
	}
	return o.keysFrom([]byte{r}, max(string([]byte{r}), last+"\x00"), limit)
}

func (o *Overlay) keysFrom(prefix []byte, from string, limit int) (keys []string) {
	o.Meter.Add(listing)
	take := func(key []byte) bool {
		if !bytes.HasPrefix(key, prefix) {
			return bytes.Compare(key, prefix) < 0
		}
		if c, _ := o.cells.find(key); string(key) >= from && (c == nil || !c.dirty) {
			keys = append(keys, string(key))
		}
		return len(keys) < limit
	}
	var err error
	if store, seeks := o.Store.(seeker); seeks {
		err = store.KeysFrom([]byte(from), take)
	} else {
		err = o.Store.(Lister).Keys(prefix[0], take)
	}
	if err != nil {
		panic(Failure{fmt.Errorf("state: list the range %02x: %w", prefix[0], err)})
	}
	start := string(prefix)
	for _, c := range o.cells.all {
		if c.dirty && c.Exists() && strings.HasPrefix(c.Key, start) && c.Key >= from {
			keys = append(keys, c.Key)
		}
	}
	slices.Sort(keys)
	return keys[:min(len(keys), limit)]
}
