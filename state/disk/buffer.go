package disk

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// buffer is a write-back cache in front of Pebble (ADR 021). Every commit goes through it, so it
// never answers differently from the store. A record that many commits change reaches Pebble once.
//
// Pebble gets all that waits in one batch. So a crash loses whole commits, the newest ones, as it
// does in any store without a write-ahead log.
type buffer struct {
	mostUnwritten, mostKept int // bytes

	// draining is held while Pebble takes a batch. mu never is: a stalled disk stops no reader.
	draining sync.Mutex
	// background is held from the start of a background drain to its end.
	background sync.Mutex

	mu sync.Mutex
	// tables has one for each range, so that a small, busy range stays in the processor's caches.
	tables [256]table
	// waiting is the bytes of the unwritten records, and kept those of the cached tables.
	waiting, kept int
	// misses counts the reads that went to Pebble.
	misses uint64
}

// take puts a batch into the buffer, and returns the bytes that wait for Pebble. Readers see all of it or nothing.
func (b *buffer) take(batch *pebble.Batch) (waiting int, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for r := batch.Reader(); ; {
		kind, key, value, ok, err := r.Next()
		switch {
		case !ok:
			return b.waiting, errors.Join(err, batch.Close())
		case kind == pebble.InternalKeyKindSet:
			b.put(isUnwritten, key, value)
		case kind == pebble.InternalKeyKindDelete:
			b.put(isUnwritten|isAbsent, key, nil)
		default:
			panic(fmt.Sprintf("disk: a buffered store takes no %s", kind))
		}
	}
}

func (b *buffer) put(flags byte, key, value []byte) {
	t := &b.tables[key[0]]
	before := t.bytes
	if t.put(flags, key, value) {
		b.waiting += len(key) + len(value)
	}
	if t.cached {
		b.kept += t.bytes - before
	}
}

// cache makes a table keep its records after a drain.
func (b *buffer) cache(t *table) {
	if !t.cached {
		t.cached, b.kept = true, b.kept+t.bytes
	}
}

// fill adds a record that was read from Pebble, unless a commit has left a newer one.
func (b *buffer) fill(t *table, flags byte, key, value []byte) {
	if h, _ := t.find(hashOf(key), key); h == nil {
		b.put(flags, key, value)
	}
}

// read appends the value of a key to into. With keep, the record and later writes to its range are cached.
func (b *buffer) read(db *pebble.DB, into, key []byte, keep bool) (value []byte, ok bool, err error) {
	if len(key) == 0 { // in no range
		return get(db, into, key)
	}
	t, hash := &b.tables[key[0]], hashOf(key)
	b.mu.Lock()
	if keep {
		b.cache(t)
	}
	if h, _ := t.find(hash, key); h != nil {
		value, ok = append(into, h.value()...), h[0]&isAbsent == 0
		b.mu.Unlock()
		return value, ok, nil
	}
	if t.filter.excludes(hash) {
		b.mu.Unlock()
		return into, false, nil
	}
	first := t.first
	b.misses++
	b.mu.Unlock()
	if value, ok, err = get(db, into, key); err != nil || !keep {
		return value, ok, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	// A commit in between has left its record here, unless an eviction came too.
	if first == t.first && b.kept < b.mostKept+b.mostKept/4 {
		var flags byte
		if !ok {
			flags = isAbsent
		}
		b.fill(t, flags, key, value[len(into):])
	}
	return value, ok, nil
}

func get(from pebble.Reader, into, key []byte) (value []byte, ok bool, err error) {
	b, closer, err := from.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return into, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	value = append(into, b...)
	return value, true, closer.Close()
}

// hides reports whether an iterator of Pebble's might miss something that waits here.
func (b *buffer) hides(o *pebble.IterOptions) bool {
	from, to := 0, len(b.tables)
	if lower := o.GetLowerBound(); len(lower) > 0 {
		from = int(lower[0])
	}
	if upper := o.GetUpperBound(); len(upper) > 0 {
		to = int(upper[0]) + min(1, len(upper)-1)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for r := from; r < to; r++ {
		if b.tables[r].ahead {
			return true
		}
	}
	return false
}

// drain gives Pebble every commit so far. Without a buffer it has them.
func (b *buffer) drain(db *pebble.DB) error {
	if b == nil {
		return nil
	}
	b.draining.Lock()
	defer b.draining.Unlock()
	batch, err := b.batch(db)
	if batch == nil {
		return err
	}
	if err := commit(batch, pebble.NoSync); err != nil {
		return err
	}
	// Evictions are safe only here, where Pebble has every record that is not marked as unwritten.
	for excess := b.endDrain(); excess > 0; {
		excess -= b.evict()
	}
	return nil
}

// endDrain empties the tables that are not cached once they are large, and returns by how many bytes the others
// exceed their bound.
func (b *buffer) endDrain() (excess int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	uncached := -b.kept
	for r := range b.tables {
		uncached += b.tables[r].bytes
	}
	for r := range b.tables {
		t := &b.tables[r]
		t.ahead = len(t.unwritten) > 0 // committed meanwhile
		if !t.cached && uncached > b.mostUnwritten/2 {
			t.evictWritten()
		}
	}
	return b.kept - b.mostKept
}

// evict drops the oldest chunk of the largest cached table, so that a flood of orders does not displace balances. It
// returns the chunk's size. Readers and commits wait for one chunk at a time.
func (b *buffer) evict() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	var largest *table
	for r := range b.tables {
		if t := &b.tables[r]; t.cached && (largest == nil || t.bytes > largest.bytes) {
			largest = t
		}
	}
	before := largest.bytes
	size := largest.evictOldest()
	b.kept += largest.bytes - before
	return size
}

// batch is what waits, nil for nothing. It is in order of key, which spares Pebble most searches.
func (b *buffer) batch(db *pebble.DB) (batch *pebble.Batch, err error) {
	copies, ranges := b.copyUnwritten()
	if len(copies) == 0 {
		return nil, nil
	}
	batch = db.NewBatchWithSize(len(copies))
	for _, starts := range ranges {
		slices.SortFunc(starts, func(x, y int) int { return bytes.Compare(copies[x:].key(), copies[y:].key()) })
		for _, start := range starts {
			if h := copies[start:]; h[0]&isAbsent != 0 {
				err = batch.Delete(h.key(), nil)
			} else {
				err = batch.Set(h.key(), h.value(), nil)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return batch, nil
}

// copyUnwritten marks the waiting records as written and copies them, so that commits need not wait while they are
// sorted. It returns where each copy starts, range by range.
func (b *buffer) copyUnwritten() (copies held, ranges [][]int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.waiting == 0 {
		return nil, nil
	}
	records := 0
	for r := range b.tables {
		records += len(b.tables[r].unwritten)
	}
	starts := make([]int, 0, records)
	copies = make(held, 0, b.waiting+(heldHead+8)*records) // values may have grown since they were counted
	for r := range b.tables {
		t := &b.tables[r]
		t.eachUnwritten(func(h held) {
			starts = append(starts, len(copies))
			copies = append(copies, h[:heldHead+h.length(0)+h.length(1)]...)
			h[0] &^= isUnwritten
		})
		if len(starts) == 0 {
			t.unwritten = nil // an idle range keeps no capacity
			continue
		}
		ranges, starts, t.unwritten = append(ranges, starts), starts[len(starts):], t.unwritten[:0]
	}
	b.waiting = 0
	return copies, ranges
}
