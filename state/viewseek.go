package state

import (
	"bytes"
	"errors"

	"carbonledger/state/rule"

	"github.com/cockroachdb/pebble/v2"
)

// seekingStore answers lookups in a snapshot from one open iterator for each range. A query that reads a few records of
// thousands of parties, mostly in order, then does not open every level's table for each of them.
type seekingStore struct {
	taped
	iterators [256]*pebble.Iterator
	limit     []byte
}

func (s *seekingStore) Read(into, key []byte, _ bool) (value []byte, ok bool, err error) {
	i := s.iterators[key[0]]
	if i == nil {
		prefix := []byte{key[0]}
		if i, err = s.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: rule.After(prefix)}); err != nil {
			return nil, false, err
		}
		s.iterators[key[0]] = i
	}
	s.limit = append(append(s.limit[:0], key...), 0) // a miss must not walk over the deleted keys that follow
	if i.SeekGEWithLimit(key, s.limit) != pebble.IterValid || !bytes.Equal(i.Key(), key) {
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

// rulesForList is rules for a query of many parties. The caller defers release.
func (v *View) rulesForList() (x *rule.Tx, release func(*error)) {
	s := &seekingStore{taped: withMeter(v.store, nil)}
	return v.rulesOn(withMeter(s, meterOf(v.store))), s.release
}
