package rule

import (
	"fmt"
	"slices"
)

// Lister is a Store that can list its records.
type Lister interface {
	// Keys yields the keys of a range's records in order, until yield returns false.
	Keys(r byte, yield func(key []byte) bool) error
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
	o.Meter.Add(listing)
	var keys []string
	err := o.Store.(Lister).Keys(r, func(key []byte) bool {
		if c, _ := o.cells.find(key); c == nil || !c.dirty {
			keys = append(keys, string(key))
		}
		return len(keys) < limit
	})
	if err != nil {
		panic(Failure{fmt.Errorf("state: list the range %02x: %w", r, err)})
	}
	for _, c := range o.cells.all {
		if c.Key[0] == r && c.dirty && c.Exists() {
			keys = append(keys, c.Key)
		}
	}
	slices.Sort(keys)
	keys = keys[:min(len(keys), limit)]
	for _, key := range keys {
		o.Set(o.At([]byte(key)), nil)
	}
	return len(keys)
}
