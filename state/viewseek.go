package state

import (
	"bytes"
	"errors"

	"carbonledger/state/rule"

	"github.com/cockroachdb/pebble/v2"
)

// seekingStore serves point lookups in a snapshot from one open iterator for each key range. A query that reads a few
// records for each of thousands of parties, mostly in key order, then avoids reopening a table on every Pebble level
// for each lookup.
type seekingStore struct {
	storeReader
	iterators [256]*seeker
}

// seeker is a Pebble iterator for successive point lookups. It is positioned at the key last looked up or, after a
// miss, paused before the next key.
type seeker struct {
	*pebble.Iterator
	// limit is the successor of the key last looked up. It keeps a miss from scanning the deleted keys that follow.
	limit []byte
}

// find moves to key, and reports whether it exists. If key differs from the previous one only at its end, as successive
// vintages and numbers do, it is probably the next record. find then tries a step, which is much cheaper than a seek.
func (i *seeker) find(key []byte) bool {
	near := i.limit != nil && bytes.Compare(key, i.limit) >= 0 && bytes.HasPrefix(i.limit, key[:max(0, len(key)-2)])
	behind := func() bool { return i.Valid() && bytes.Compare(i.Key(), key) < 0 }
	i.limit = append(append(i.limit[:0], key...), 0)
	if near && (!i.Valid() || behind()) { // Pebble may ignore a limit, and be at the key already
		i.NextWithLimit(i.limit)
	}
	if !near || behind() {
		i.SeekGEWithLimit(key, i.limit)
	}
	return i.Valid() && bytes.Equal(i.Key(), key)
}

func (s *seekingStore) Read(into, key []byte, _ bool) (value []byte, ok bool, err error) {
	i := s.iterators[key[0]]
	if i == nil {
		prefix := []byte{key[0]}
		i = new(seeker)
		if i.Iterator, err = s.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: rule.After(prefix)}); err != nil {
			return nil, false, err
		}
		s.iterators[key[0]] = i
	}
	if !i.find(key) {
		return into, false, i.Error()
	}
	value, err = i.ValueAndErr()
	return append(into, value...), true, err
}

// release closes the iterators, and adds their errors to err.
func (s *seekingStore) release(err *error) {
	for _, i := range &s.iterators {
		if i == nil {
			continue
		}
		if failed := i.Close(); failed != nil {
			*err = errors.Join(*err, failed)
		}
	}
}

// rulesForList is like View.rules, but uses a seekingStore to speed up a query of many records. The caller must defer
// release.
func (v *View) rulesForList() (x *rule.Tx, release func(*error)) {
	if v.snapshot == nil { // in a LogView, an iterator would make the store write out its buffer
		return v.rules(), func(*error) {}
	}
	s := &seekingStore{storeReader: withMeter(v.store, nil)}
	return v.rulesOn(withMeter(s, meterOf(v.store))), s.release
}
