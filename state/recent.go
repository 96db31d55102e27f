package state

import (
	"encoding/binary"
	"slices"
	"sort"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/state/internal/figure"
	"carbonledger/state/rule"
)

// A validator keeps two kinds of data about changed records, for previews. Neither is hashed.
//
//   - In memory, the changes made by each of its newest transactions. Receipts show these.
//   - In the store, the values that each block replaced, for records that previews show and that have no history.
//     A request that was drafted at an earlier height is compared with these.

// recordChange is a change to one record, with the index of the log entry that made it.
type recordChange struct {
	index uint64
	figure.Change
}

// previewed reports whether previews show a record.
func previewed(key string) bool { return figure.Of(key).Shown() }

// storesReplaced reports whether the store keeps the values that blocks replace in a record.
func storesReplaced(key string) bool {
	return !rule.Versioned(key[0]) && previewed(key) && !figure.Of(key).Transient
}

// changesOf appends to all the current transaction's changes to the wanted records, in order of first write. index is
// the transaction's log index. A nil wanted selects none.
func changesOf(all []recordChange, x *rule.Tx, index uint64, wanted func(key string) bool) []recordChange {
	if wanted == nil {
		return all
	}
	for _, u := range x.Undo {
		if c := u.Cell; !c.Touched && wanted(c.Key) {
			c.Touched = true
			all = append(all, recordChange{index, figure.Change{Key: c.Key, Before: u.Before, After: c.Value}})
		}
	}
	for _, u := range x.Undo {
		u.Cell.Touched = false
	}
	return all
}

// recentBytes bounds the memory of recentChanges: about 20,000 transfers.
const recentBytes = 24 << 20

// recentChanges keeps the record changes of the newest blocks in memory, for previews of booked transactions.
type recentChanges struct {
	mu     sync.Mutex
	blocks []recentBlock
	bytes  int
}

// recentBlock holds the record changes of one block, whose log entries are [first, end).
type recentBlock struct {
	first, end uint64
	changes    []recordChange
	bytes      int
}

func (r *recentChanges) add(first, end uint64, changes []recordChange) {
	const overhead = 256 // the values share their memory with others of the block
	const slot = 72      // the size of a recordChange
	b := recentBlock{first, end, changes, overhead*int(end-first) + slot*(cap(changes)-len(changes))}
	for _, c := range changes {
		b.bytes += overhead + len(c.Before) + len(c.After)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.blocks, r.bytes = append(r.blocks, b), r.bytes+b.bytes
	for len(r.blocks) > 1 && r.bytes > recentBytes {
		r.bytes -= r.blocks[0].bytes
		r.blocks[0] = recentBlock{}
		r.blocks = r.blocks[1:]
	}
}

// of returns the record changes made by the log entry with an index. known is false if they are not in memory.
func (r *recentChanges) of(index uint64) (changes []recordChange, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := sort.Search(len(r.blocks), func(i int) bool { return r.blocks[i].end > index })
	if i == len(r.blocks) || r.blocks[i].first > index {
		return nil, false
	}
	for _, c := range r.blocks[i].changes {
		if c.index == index {
			changes = append(changes, c)
		}
	}
	return changes, true
}

// localReplaced is the node-local key range of replaced values. It maps key length ‖ key ‖ height to the record's value
// before that block. The key that consists of the range byte alone stores the span of heights that is covered without
// gaps, because earlier releases write no replaced values.
const localReplaced byte = 0x8f

func replacedPrefix(key string) []byte {
	return append(binary.AppendUvarint([]byte{localReplaced}, uint64(len(key))), key...)
}

// replacedSpan returns the heights for which the store has all replaced values: those of the blocks in (from, to].
func replacedSpan(store storeReader) (from, to uint64, err error) {
	b, err := getFrom(store, []byte{localReplaced})
	var first, last int64
	rule.Numbers(b, &first, &last)
	return uint64(first), uint64(last), err
}

// keepReplaced adds to a block's batch the previous values of the changed records that have no history, for previews.
func (l *Ledger) keepReplaced(b *pebble.Batch, height uint64, changes []recordChange) error {
	from, to, err := replacedSpan(l.db)
	if height > 0 && to != height-1 {
		from = height - 1
	}
	for _, c := range slices.Backward(changes) { // backwards, so that a record's first change in the block wins
		if err == nil && storesReplaced(c.Key) {
			err = b.Set(binary.BigEndian.AppendUint64(replacedPrefix(c.Key), height), c.Before, nil)
		}
	}
	if err != nil {
		return err
	}
	return b.Set([]byte{localReplaced}, rule.AppendNumbers(nil, int64(from), int64(height)), nil)
}

// maxValuesBetween is the most intermediate values of a record that valuesSince returns.
const maxValuesBetween = 16

// valuesSince returns the recent values of a record that previews show. earlier starts with the value after the block
// at height, followed by some intermediate values, except for balances. It may be empty if the record has not changed.
// now is the current value.
func (v *View) valuesSince(key string, height uint64) (earlier [][]byte, now []byte, err error) {
	stored, err := getFrom(v.store, []byte(key))
	if err != nil {
		return nil, nil, err
	}
	now, _ = rule.Split(key[0], stored)
	if !rule.Versioned(key[0]) {
		prefix := replacedPrefix(key)
		from := binary.BigEndian.AppendUint64(slices.Clip(prefix), height+1)
		err = scanStored(v.store, prefix, from, func(_, value []byte) bool {
			earlier = append(earlier, slices.Clone(value))
			return len(earlier) <= maxValuesBetween
		})
		return earlier, now, err
	}
	then, _, _, err := v.version([]byte(key), stored, height)
	earlier = [][]byte{then}
	for at := v.at.height; err == nil && at > height && len(earlier) <= maxValuesBetween && !figure.Of(key).Balance; {
		var value []byte
		value, at, _, err = v.version([]byte(key), stored, at)
		earlier, at = append(earlier, value), max(at, 1)-1
	}
	return earlier, now, err
}
