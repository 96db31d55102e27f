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

// ErrNoHeight: the ledger has no such height yet, or had none at that time.
var ErrNoHeight = errors.New("state: the ledger has no block of that height or time")

// version is what a record was after the block of a height, and the block that left it so; ok is
// false where it did not exist. stored is the record as the store has it now.
func (r *reader) version(key, stored []byte, height uint64) (value []byte, at uint64, ok bool, err error) {
	if value, at, ok, err = r.stamped(key, stored, height); ok && key[0] == rangeStatement {
		at, err = r.blockOf(at, height)
	}
	return value, at, ok && err == nil, err
}

// stamped is version with the stamp of the history's node, which for a statement is an index of the log. That spares
// the search for its block.
func (r *reader) stamped(key, stored []byte, height uint64) (value []byte, stamp uint64, ok bool, err error) {
	if !rule.Versioned(key[0]) {
		panic(fmt.Sprintf("state: the past of %x is not kept", key))
	}
	if stored == nil {
		return nil, 0, false, nil // a removed record would have left its trail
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

// statementAt is stamped for the record of a statement: its last entry up to the height says
// how many there were, and the head.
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

// blockOf returns the height of the block that has an entry of the log, or highest if no lower one has it.
func (r *reader) blockOf(index, highest uint64) (height uint64, err error) {
	height = uint64(sort.Search(int(highest), func(h int) bool {
		e, readErr := r.blockEnd(uint64(h))
		err = errors.Join(err, readErr)
		return readErr != nil || e.size > index
	}))
	return height, err
}

// Past is what a block left: accounts, holdings, money and validators as they were
// then. It lives as long as its view. Lists are the view's.
type Past struct {
	reader
	end blockEnd
}

// At is the past after the block of a height, 0 for the founding. ErrNoHeight is
// the error above the view's head.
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

// Height of the block that left it.
func (p *Past) Height() uint64 { return p.height }

// Time is ledger time after that block.
func (p *Past) Time() tx.Instant { return p.end.time }

// ValidatorsSince are the lists of validators that the ledger has had from the block
// of a height on, the oldest first.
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

// HeightAt is the newest height whose ledger time is not after an instant: with
// the last millisecond of a day, how the ledger ended the day. ErrNoHeight is the
// error before the founding; an instant after the head's answers with the head,
// which later blocks of the same time may pass.
func (v *View) HeightAt(at tx.Instant) (uint64, error) {
	var failed error
	// Ledger time never goes back, so that the first height after at is found by halving.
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
