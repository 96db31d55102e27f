package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A comparison of replicas reads records as a block left them, as they are now, and
// as the block before left them. Ranges without versions answer for now alone.

// Compare reads records for a comparison at a height, those of the first keys: it
// stops early above most bytes, behind one at least. Their bytes are the caller's.
func (v *View) Compare(height uint64, keys [][]byte, most int) ([]tx.ReplicaRecord, error) {
	c, err := v.newComparison(height)
	if err != nil {
		return nil, err
	}
	all, size := make([]tx.ReplicaRecord, 0, len(keys)), 0
	for _, key := range keys {
		if size > most {
			break
		}
		if len(key) == 0 || rule.IsLocal(key[0]) {
			err = fmt.Errorf("state: %x is not a valid ledger key", key)
			break
		}
		value, getErr := v.get(key)
		r, readErr := c.read(bytes.Clone(key), value)
		if err = errors.Join(getErr, readErr); err != nil {
			break
		}
		all, size = append(all, r), size+r.Size()
	}
	return all, err
}

// Suspects walks over at most so many records behind a key, of those that the
// running hash covers, and returns those that may say where replicas differ: whose
// KeyDigest is wanted, or, where none is, that the block of the height wrote, as
// far as versions or its trace tell; and those that are not what was written last.
// It stops early above most bytes of findings. next is where the walk goes on, nil
// at its end.
func (v *View) Suspects(height uint64, wanted []uint32, after []byte, limit, most int) (found []tx.ReplicaRecord, next []byte, err error) {
	c, err := v.newComparison(height)
	if err != nil {
		return nil, nil, err
	}
	if err := c.want(v, wanted); err != nil {
		return nil, nil, err
	}
	if found, next, err = c.walk(after, limit, most); err != nil {
		return nil, nil, err
	}
	more, err := c.fromLog(after, next)
	found = append(found, more...)
	slices.SortFunc(found, func(a, b tx.ReplicaRecord) int { return bytes.Compare(a.Key, b.Key) })
	return found, next, err
}

// fromLog are the wanted records that the block's entries stand for, behind one key and up to
// another, or to the end where that is nil.
func (c *comparison) fromLog(after, last []byte) (found []tx.ReplicaRecord, err error) {
	if c.height == 0 || len(after) > 0 && after[0] > rule.RangeReceipt || last != nil && last[0] < rule.RangeReference {
		return nil, nil
	}
	before, e1 := c.blockEnd(c.height - 1)
	end, e2 := c.blockEnd(c.height)
	if err := errors.Join(e1, e2); err != nil {
		return nil, err
	}
	for index := before.size; index < end.size; index++ {
		r, err := receiptAt(c.store, index)
		if err != nil {
			continue // an empty block, or damage: what the others say is still evidence
		}
		for _, p := range loggedRecords(nil, &r) {
			if c.wanted[keyDigest(p.Key)] && bytes.Compare(p.Key, after) > 0 && (last == nil || bytes.Compare(p.Key, last) <= 0) {
				found = append(found, tx.ReplicaRecord{Key: p.Key, Value: p.Value})
			}
		}
	}
	return found, nil
}

// walk is Suspects for the records in the store.
func (c *comparison) walk(after []byte, limit, most int) (found []tx.ReplicaRecord, next []byte, err error) {
	i, err := c.store.NewIter(&pebble.IterOptions{LowerBound: append(bytes.Clone(after), 0), UpperBound: []byte{0xff}})
	if err != nil {
		return nil, nil, fmt.Errorf("state: read the records: %w", err)
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	walked, size := 0, 0
	for i.First(); skipLocal(i); i.Next() {
		if walked == limit || size > most {
			return found, next, nil
		}
		stored, err := i.ValueAndErr()
		if err != nil {
			return nil, nil, fmt.Errorf("state: read %x: %w", i.Key(), err)
		}
		value, _ := rule.Split(i.Key()[0], stored)
		r, suspect, err := c.examine(i.Key(), value)
		if err != nil {
			return nil, nil, err
		}
		if suspect {
			found, size = append(found, r), size+r.Size()
		}
		walked, next = walked+1, append(next[:0], i.Key()...)
	}
	return found, nil, i.Error()
}

// skipLocal moves an iterator past the node's own ranges, and reports whether it is at a record.
func skipLocal(i *pebble.Iterator) bool {
	for i.Valid() && rule.IsLocal(i.Key()[0]) {
		i.SeekGE([]byte{i.Key()[0] + 1})
	}
	return i.Valid()
}

// comparison reads versions for a comparison at a height.
type comparison struct {
	reader
	head   uint64 // the newest height
	wanted map[uint32]bool
	// exact: wanted are all that the block wrote, or that the caller asks for.
	exact bool
}

func (v *View) newComparison(height uint64) (*comparison, error) {
	if height > v.at.height {
		return nil, fmt.Errorf("%w: height %d, the head is %d", ErrNoHeight, height, v.at.height)
	}
	return &comparison{reader: reader{store: v.store, past: true, height: height}, head: v.at.height}, nil
}

func (c *comparison) want(v *View, wanted []uint32) error {
	c.wanted, c.exact = map[uint32]bool{}, len(wanted) > 0
	for _, d := range wanted {
		c.wanted[d] = true
	}
	if c.exact {
		return nil
	}
	_, writes, ok, err := v.Traces(c.height)
	for _, w := range writes {
		c.wanted[KeyDigest(w)] = true
	}
	c.exact = ok
	return err
}

// examine decides whether a record is one that a comparison asks for.
func (c *comparison) examine(key, value []byte) (r tx.ReplicaRecord, suspect bool, err error) {
	suspect = c.exact && c.wanted[keyDigest(key)]
	if rule.Versioned(key[0]) && !suspect {
		at, newest, _, err := c.upTo(key, ^uint64(0)-1)
		if err != nil {
			return r, false, err
		}
		suspect = !bytes.Equal(newest, value)
		if !suspect && !c.exact && at >= c.height {
			var ok bool
			at, _, ok, err = c.upTo(key, c.height)
			suspect = ok && at == c.height
		}
		if err != nil {
			return r, false, err
		}
	}
	if !suspect {
		return r, false, nil
	}
	r, err = c.read(bytes.Clone(key), bytes.Clone(value))
	return r, true, err
}

// read completes a record with its versions.
func (c *comparison) read(key, value []byte) (tx.ReplicaRecord, error) {
	r := tx.ReplicaRecord{Key: key, Value: value, Versioned: rule.Versioned(key[0])}
	if !r.Versioned {
		return r, nil
	}
	_, newest, _, err := c.upTo(key, ^uint64(0)-1)
	r.Outside = !bytes.Equal(newest, value)
	_, at, _, err2 := c.upTo(key, c.height)
	r.At = bytes.Clone(at)
	if err := errors.Join(err, err2); err != nil || c.height == 0 {
		return r, err
	}
	_, before, _, err := c.upTo(key, c.height-1)
	r.Before = bytes.Clone(before)
	return r, err
}

// upTo is the newest version of a record up to a height, and the height of that.
func (c *comparison) upTo(key []byte, height uint64) (at uint64, value []byte, ok bool, err error) {
	stored, err := getFrom(c.store, key)
	if err != nil {
		return 0, nil, false, err
	}
	value, at, ok, err = c.version(key, stored, min(height, c.head))
	return at, value, ok, err
}
