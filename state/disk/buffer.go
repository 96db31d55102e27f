package disk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// unwrittenBytes of records, about, wait in a buffer before Pebble gets them.
	unwrittenBytes = 4 << 20
	// bufferBytes is the most that a buffer keeps of records that were read.
	bufferBytes = 64 << 20
	// chunkBytes are allocated at a time.
	chunkBytes = 256 << 10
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
	table
	unwritten []slot
	waiting   int // bytes of them
	// ranges says by the first byte of a key where Pebble lacks something.
	ranges [256]bool
	// sweeps counts how often records were forgotten, and kept is the bytes that the last left.
	sweeps, kept int
}

// table holds records without a pointer for each, so that the garbage collector passes them by.
type table struct {
	// slots are a hash table, at most half full: a key is in the first one from its hash on that was free.
	slots  []slot
	used   int
	chunks [][]byte
	bytes  int
}

// slot says where a record lies. A free one has the hash 0.
type slot struct{ hash, chunk, at uint32 }

var seed = maphash.MakeSeed()

// held is a record in a chunk: flags, the lengths of key, value and room for the value, 4 bytes
// each, then key and room.
type held []byte

const heldHead = 13

const (
	isAbsent    = 1 << iota // the store has no such record
	isUnwritten             // Pebble does not have it yet
	wasRead
)

func (h held) length(i int) int { return int(binary.LittleEndian.Uint32(h[1+4*i:])) }
func (h held) key() []byte      { return h[heldHead:][:h.length(0)] }
func (h held) value() []byte    { return h[heldHead+h.length(0):][:h.length(1)] }
func (h held) room() int        { return h.length(2) }
func (h held) size() int        { return heldHead + h.length(0) + h.room() }

func (h held) set(flags byte, value []byte) {
	h[0] = flags
	binary.LittleEndian.PutUint32(h[5:], uint32(len(value)))
	copy(h.value(), value)
}

func (t *table) at(s slot) held { return t.chunks[s.chunk][s.at:] }

// find is the record of a key, nil for none, and the slot in which it is or belongs.
func (t *table) find(key []byte) (held, *slot) {
	if 2*t.used >= len(t.slots) {
		t.grow()
	}
	hash := hashOf(key)
	for i := hash; ; i++ {
		s := t.slot(i)
		if s.hash == 0 {
			return nil, s
		}
		if s.hash == hash && bytes.Equal(t.at(*s).key(), key) {
			return t.at(*s), s
		}
	}
}

func hashOf(key []byte) uint32 { return uint32(maphash.Bytes(seed, key)) | 1<<31 }

func (t *table) slot(i uint32) *slot { return &t.slots[i&uint32(len(t.slots)-1)] }

func (t *table) grow() {
	old := t.slots
	t.slots = make([]slot, max(64, 2*len(old)))
	for _, s := range old {
		for i := s.hash; s.hash != 0; i++ {
			if free := t.slot(i); free.hash == 0 {
				*free = s
				break
			}
		}
	}
}

// add makes a record, with room for its value to grow a little.
func (t *table) add(s *slot, flags byte, key, value []byte) {
	room := len(value) + 8
	size, last := heldHead+len(key)+room, len(t.chunks)-1
	if last < 0 || len(t.chunks[last])+size > cap(t.chunks[last]) {
		t.chunks, last = append(t.chunks, make([]byte, 0, max(chunkBytes, size))), last+1
	}
	if s.hash == 0 {
		t.used++
	}
	*s = slot{hashOf(key), uint32(last), uint32(len(t.chunks[last]))}
	t.chunks[last] = t.chunks[last][:int(s.at)+size]
	h := t.at(*s)
	binary.LittleEndian.PutUint32(h[1:], uint32(len(key)))
	binary.LittleEndian.PutUint32(h[9:], uint32(room))
	copy(h.key(), key)
	h.set(flags, value)
	t.bytes += size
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
	h, s := b.find(key)
	var was byte
	switch {
	case h == nil:
		b.add(s, flags, key, value)
	case len(value) <= h.room():
		was = h[0]
		h.set(flags|was&wasRead, value)
	default:
		b.add(s, flags|h[0]&wasRead, key, value)
		h[0] = 0 // neither a drain nor a sweep takes it
	}
	if flags&^was&isUnwritten != 0 {
		b.unwritten, b.waiting, b.ranges[key[0]] = append(b.unwritten, *s), b.waiting+len(key)+len(value), true
	}
}

// read appends the value of a key to into. With keep the next read of it does not ask Pebble.
func (b *buffer) read(db *pebble.DB, into, key []byte, keep bool) (value []byte, ok bool, err error) {
	b.mu.Lock()
	if h, _ := b.find(key); h != nil {
		if keep {
			h[0] |= wasRead
		}
		value, ok = append(into, h.value()...), h[0]&isAbsent == 0
		b.mu.Unlock()
		return value, ok, nil
	}
	sweeps := b.sweeps
	b.mu.Unlock()
	if value, ok, err = get(db, into, key); err != nil || !keep {
		return value, ok, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	// A commit in between has left its record here, unless a sweep came too.
	if h, s := b.find(key); h == nil && sweeps == b.sweeps && b.bytes < 2*b.mostKept {
		flags := byte(wasRead)
		if !ok {
			flags |= isAbsent
		}
		b.add(s, flags, key, value[len(into):])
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
	from, to := 0, len(b.ranges)
	if lower := o.GetLowerBound(); len(lower) > 0 {
		from = int(lower[0])
	}
	if upper := o.GetUpperBound(); len(upper) > 0 {
		to = int(upper[0]) + min(1, len(upper)-1)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Contains(b.ranges[from:max(from, to)], true)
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
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.ranges[:])
	for _, s := range b.unwritten { // committed meanwhile
		b.ranges[b.at(s).key()[0]] = true
	}
	if b.bytes > b.kept+b.kept/2+2*b.mostUnwritten {
		b.sweep()
	}
	return nil
}

// batch is what waits, nil for nothing. It is in order of key, which spares Pebble most searches.
func (b *buffer) batch(db *pebble.DB) (batch *pebble.Batch, err error) {
	records, size := b.copyUnwritten()
	if len(records) == 0 {
		return nil, nil
	}
	slices.SortFunc(records, func(x, y held) int { return bytes.Compare(x.key(), y.key()) })
	batch = db.NewBatchWithSize(size)
	for _, h := range records {
		if h[0]&isAbsent != 0 {
			err = batch.Delete(h.key(), nil)
		} else {
			err = batch.Set(h.key(), h.value(), nil)
		}
		if err != nil {
			return nil, err
		}
	}
	return batch, nil
}

// copyUnwritten marks the waiting records as written and returns copies, so that commits need not wait while they are sorted.
func (b *buffer) copyUnwritten() (records []held, size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	records = make([]held, 0, len(b.unwritten))
	copies := make([]byte, 0, b.waiting+(heldHead+8)*len(b.unwritten)) // values may have grown since they were counted
	for _, s := range b.unwritten {
		if h := b.at(s); h[0]&isUnwritten != 0 {
			start := len(copies)
			copies = append(copies, h[:heldHead+h.length(0)+h.length(1)]...)
			records = append(records, copies[start:])
			h[0] &^= isUnwritten
		}
	}
	b.unwritten, b.waiting = b.unwritten[:0], 0
	return records, len(copies)
}

// sweep forgets what Pebble has and nobody read, and the oldest of the rest where it is too much.
func (b *buffer) sweep() {
	old := b.chunks
	b.table, b.unwritten, b.waiting = table{}, nil, 0
	over := 0
	each := func(f func(held)) {
		for _, chunk := range old {
			for h := held(chunk); len(h) > 0; h = h[h.size():] {
				f(h)
			}
		}
	}
	each(func(h held) {
		if h[0]&wasRead != 0 {
			over += h.size()
		}
	})
	each(func(h held) {
		if h[0]&wasRead != 0 && over > b.mostKept {
			h[0], over = h[0]&^wasRead, over-h.size()
		}
		if h[0]&(wasRead|isUnwritten) != 0 {
			b.put(h[0], h.key(), h.value())
		}
	})
	b.sweeps, b.kept = b.sweeps+1, b.bytes
}
