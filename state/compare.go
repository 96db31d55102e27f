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

// To find where replicas diverge, a comparison reads three values of a record: before a given block, after that block,
// and now. In key ranges without history, only the current value is available.

// Compare returns the records with the given keys, with their current values and those before and after the block at
// height. It stops early once the result exceeds most bytes, but returns at least one record. The caller owns the
// returned bytes.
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

// Suspects searches for records that may explain a divergence between replicas. It scans up to limit records that the
// running hash covers, starting after the key after, and returns:
//
//   - the records whose KeyDigest is in wanted or, if wanted is empty, those that the block at height wrote, as far
//     as its trace or the history shows;
//   - the records whose stored value differs from their newest version in the history.
//
// It stops early once the result exceeds most bytes. next is the value of after for the next call, or nil at the end.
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

// fromLog returns the wanted reference and receipt records of the compared block, which are derived from its log
// entries. It returns only keys in (after, last]. A nil last means no upper bound.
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
			continue // an entry without a receipt, or damage: the other entries are still evidence
		}
		for _, p := range loggedRecords(nil, &r) {
			if c.wanted[keyDigest(p.Key)] && bytes.Compare(p.Key, after) > 0 && (last == nil || bytes.Compare(p.Key, last) <= 0) {
				found = append(found, tx.ReplicaRecord{Key: p.Key, Value: p.Value})
			}
		}
	}
	return found, nil
}

// walk implements Suspects for the records that are in the store, as opposed to those derived from the log.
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

// skipLocal advances i past the node-local key ranges, and reports whether it is then at a record.
func skipLocal(i *pebble.Iterator) bool {
	for i.Valid() && rule.IsLocal(i.Key()[0]) {
		i.SeekGE([]byte{i.Key()[0] + 1})
	}
	return i.Valid()
}

// comparison reads the versions of records around the block at reader.height, to find where replicas diverge.
type comparison struct {
	reader
	head   uint64 // the view's newest height
	wanted map[uint32]bool
	// exact is set if wanted is complete: it has the digests that the caller gave, or all those of the block's trace.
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

// examine reports whether Suspects should return the record with this key and current value. If so, r is the record
// with its versions.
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

// read returns a record with its current value and, if its range has history, its values before and after the compared
// block.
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

// upTo returns a record's newest version at or below height, and the height that wrote it. ok is false if the record
// did not exist then.
func (c *comparison) upTo(key []byte, height uint64) (at uint64, value []byte, ok bool, err error) {
	stored, err := getFrom(c.store, key)
	if err != nil {
		return 0, nil, false, err
	}
	value, at, ok, err = c.version(key, stored, min(height, c.head))
	return at, value, ok, err
}
