package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sort"

	"carbonledger/state/governance"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// ErrNoHeight means that the requested height is above the head, or that the requested time is before genesis.
var ErrNoHeight = errors.New("state: the ledger has no block of that height or time")

// version returns the value that a record had after the block at height, and the height of the block that wrote that
// value. ok is false if the record did not exist then. stored is the record's current stored form.
func (r *reader) version(key, stored []byte, height uint64) (value []byte, at uint64, ok bool, err error) {
	if value, at, ok, err = r.stamped(key, stored, height); ok && key[0] == rangeStatement {
		at, err = r.blockOf(at, height)
	}
	return value, at, ok && err == nil, err
}

// stamped is like version, but returns the stamp of the history node instead of a height. The two differ only for a
// statement, whose stamp is a log index; stamped saves the search for that entry's block.
func (r *reader) stamped(key, stored []byte, height uint64) (value []byte, stamp uint64, ok bool, err error) {
	if !rule.Versioned(key[0]) {
		panic(fmt.Sprintf("state: the past of %x is not kept", key))
	}
	if stored == nil {
		return nil, 0, false, nil // a deleted record would still be stored, with its link to the history
	}
	trail, err := rule.TrailOf(key[0], stored)
	if err != nil {
		return nil, 0, false, fmt.Errorf("state: read the past of %x: %w", key, err)
	}
	if key[0] == rangeStatement {
		return r.statementAt(trail, height)
	}
	n, ok, err := findNode(r.store, trail, func(n *node) bool { return n.stamp <= height })
	if err != nil {
		return nil, 0, false, fmt.Errorf("state: read the past of %x: %w", key, err)
	}
	if !ok || len(n.payload) == 0 { // not written yet, or removed
		return nil, 0, false, nil
	}
	return n.payload, n.stamp, true, nil
}

// statementAt implements stamped for a statement's record. It rebuilds the record (size and head) from the statement's
// last entry at or below height, and also returns that entry's log index.
func (r *reader) statementAt(trail rule.Trail, height uint64) (value []byte, index uint64, ok bool, err error) {
	end, err := r.blockEnd(height)
	if err != nil {
		return nil, 0, false, err
	}
	n, ok, err := findNode(r.store, trail, func(n *node) bool { return n.stamp < end.size })
	if err != nil || !ok {
		return nil, 0, false, err
	}
	return append(binary.BigEndian.AppendUint64(nil, n.number()), n.payload[:hashBytes]...), n.stamp, true, nil
}

// blockOf returns the height of the block that contains the log entry with an index. It searches the heights below
// highest, and returns highest if none of them contains the entry.
func (r *reader) blockOf(index, highest uint64) (height uint64, err error) {
	height = uint64(sort.Search(int(highest), func(h int) bool {
		e, readErr := r.blockEnd(uint64(h))
		err = errors.Join(err, readErr)
		return readErr != nil || e.size > index
	}))
	return height, err
}

// Past reads accounts, holdings, money and validators as they were after an earlier block. It is valid until its View
// is closed. Its lists are paged and filtered like the View's.
type Past struct {
	reader
	end blockEnd
}

// At returns a reader of the state after the block at height, where 0 is genesis. It returns ErrNoHeight if height is
// above the view's head.
func (v *View) At(height uint64) (*Past, error) {
	if height > v.at.height {
		return nil, fmt.Errorf("%w: height %d, the head is %d", ErrNoHeight, height, v.at.height)
	}
	end, err := v.blockEnd(height)
	if err != nil {
		return nil, err
	}
	return &Past{reader{store: v.store, past: true, height: height, partyFilter: v.partyFilter, ends: v.ends}, end}, nil
}

// Height returns the height of the block whose state p reads.
func (p *Past) Height() uint64 { return p.height }

// Time returns the ledger time after the block at p.Height.
func (p *Past) Time() tx.Instant { return p.end.time }

// ValidatorsSince returns the validator set in effect after the block at height, followed by every later one.
func (v *View) ValidatorsSince(height uint64) (lists [][]tx.Validator, err error) {
	key := []byte{governance.RangeValidators}
	stored, err := getFrom(v.store, key)
	if err != nil {
		return nil, err
	}
	for at := v.at.height; ; at-- {
		b, made, ok, err := v.version(key, stored, at)
		if err != nil || !ok {
			return lists, err
		}
		lists = append([][]tx.Validator{rule.DecodeValidators(b)}, lists...)
		if at = made; made <= height {
			return lists, nil
		}
	}
}

// HeightAt returns the newest height whose ledger time is not after at. For the last millisecond of a day, that is the
// day's final state. It returns ErrNoHeight if at is before genesis. If at is later than the head's time, it returns
// the head, although future blocks may still qualify.
func (v *View) HeightAt(at tx.Instant) (uint64, error) {
	var failed error
	// Ledger time never decreases, so a binary search finds the first height after at.
	n := sort.Search(int(v.at.height)+1, func(h int) bool {
		end, err := v.blockEnd(uint64(h))
		failed = errors.Join(failed, err)
		return err != nil || end.time > at
	})
	switch {
	case failed != nil:
		return 0, failed
	case n == 0:
		return 0, fmt.Errorf("%w: %s is before the founding", ErrNoHeight, at)
	}
	return uint64(n - 1), nil
}
