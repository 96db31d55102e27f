package disk

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
)

const (
	// A table's chunks grow with it, from minChunkBytes to maxChunkBytes.
	minChunkBytes = 256
	maxChunkBytes = 256 << 10
	minSlots      = 16
)

// table holds the buffered records of one range, that is, of the keys with the same first byte. It has no pointer
// for each record, so the garbage collector does not scan them.
type table struct {
	// slots are a hash table with linear probing, at most half full.
	slots []slot
	used  int
	// chunks have the records in order of arrival. first is the number of chunks[0], and changes with every eviction.
	chunks [][]byte
	first  uint32
	bytes  int
	// unwritten has the records that wait for Pebble, and the former places of those that have moved.
	unwritten []slot
	// ahead is set while Pebble lacks a commit to this range.
	ahead bool
	// cached says that records stay after Pebble has them.
	cached bool
	// filter has every key of the range, also those that only Pebble holds. It may be nil.
	filter *keyFilter
}

// slot locates a record. A free one has the hash 0.
type slot struct{ hash, chunk, at uint32 }

var seed = maphash.MakeSeed()

func hashOf(key []byte) uint64 { return maphash.Bytes(seed, key) | 1<<31 }

// held is a record in a chunk: flags, the lengths of key, value and room for the value, 4 bytes
// each, then key and room.
type held []byte

const heldHead = 13

const (
	isAbsent    = 1 << iota // the store has no such record
	isUnwritten             // Pebble does not have it yet
	hasMoved                // the value outgrew this place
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

func (t *table) at(s slot) held { return t.chunks[s.chunk-t.first][s.at:] }
func (t *table) mask() uint32   { return uint32(len(t.slots) - 1) }

// find returns the record of a key, or nil, and the index of the slot in which it is or belongs.
func (t *table) find(hash uint64, key []byte) (held, uint32) {
	if 2*t.used >= len(t.slots) {
		t.resize(2 * len(t.slots))
	}
	for i := uint32(hash) & t.mask(); ; i = (i + 1) & t.mask() {
		s := t.slots[i]
		if s.hash == 0 {
			return nil, i
		}
		if s.hash == uint32(hash) && bytes.Equal(t.at(s).key(), key) {
			return t.at(s), i
		}
	}
}

func (t *table) resize(slots int) {
	old := t.slots
	t.slots = make([]slot, max(minSlots, slots))
	for _, s := range old {
		for i := s.hash; s.hash != 0; i++ {
			if free := &t.slots[i&t.mask()]; free.hash == 0 {
				*free = s
				break
			}
		}
	}
}

// put sets a record, and reports whether that added an entry to unwritten.
func (t *table) put(flags byte, key, value []byte) bool {
	hash := hashOf(key)
	h, i := t.find(hash, key)
	var was byte
	switch {
	case h == nil:
		t.filter.add(hash)
		t.slots[i] = t.add(hash, flags, key, value)
		t.used++
	case len(value) <= h.room():
		was = h[0]
		h.set(flags, value)
	default:
		t.slots[i], h[0] = t.add(hash, flags, key, value), hasMoved
	}
	if flags&^was&isUnwritten == 0 {
		return false
	}
	t.unwritten, t.ahead = append(t.unwritten, t.slots[i]), true
	return true
}

// add appends a record, with room for its value to grow a little.
func (t *table) add(hash uint64, flags byte, key, value []byte) slot {
	room := len(value) + 8
	size, last := heldHead+len(key)+room, len(t.chunks)-1
	if last < 0 || len(t.chunks[last])+size > cap(t.chunks[last]) {
		// A multiple of the size, so that large records waste little.
		capacity := max(1, min(minChunkBytes+t.bytes/4, maxChunkBytes)/size) * size
		t.chunks, t.bytes, last = append(t.chunks, make([]byte, 0, capacity)), t.bytes+capacity, last+1
	}
	s := slot{uint32(hash), t.first + uint32(last), uint32(len(t.chunks[last]))}
	t.chunks[last] = t.chunks[last][:int(s.at)+size]
	h := t.at(s)
	binary.LittleEndian.PutUint32(h[1:], uint32(len(key)))
	binary.LittleEndian.PutUint32(h[9:], uint32(room))
	copy(h.key(), key)
	h.set(flags, value)
	return s
}

// remove frees a slot, and shifts back the following ones that a search would no longer reach.
func (t *table) remove(free uint32) {
	mask := t.mask()
	for i := (free + 1) & mask; t.slots[i].hash != 0; i = (i + 1) & mask {
		if (i-t.slots[i].hash)&mask >= (i-free)&mask {
			t.slots[free], free = t.slots[i], i
		}
	}
	t.slots[free] = slot{}
	t.used--
}

// eachUnwritten visits the records that wait for Pebble.
func (t *table) eachUnwritten(visit func(held)) {
	for _, s := range t.unwritten {
		if s.chunk-t.first < uint32(len(t.chunks)) && t.at(s)[0]&isUnwritten != 0 {
			visit(t.at(s))
		}
	}
}

// evictOldest drops the first chunk and returns its size. Its unwritten records move to the end.
func (t *table) evictOldest() int {
	chunk := t.chunks[0]
	for h := held(chunk); len(h) > 0; h = h[h.size():] {
		if h[0] != hasMoved {
			_, i := t.find(hashOf(h.key()), h.key())
			t.remove(i)
		}
	}
	t.chunks[0] = nil
	t.chunks, t.first, t.bytes = t.chunks[1:], t.first+1, t.bytes-cap(chunk)
	for h := held(chunk); len(h) > 0; h = h[h.size():] {
		if h[0]&isUnwritten != 0 {
			t.put(h[0], h.key(), h.value())
		}
	}
	if 8*t.used < len(t.slots) {
		t.resize(len(t.slots) / 2)
	}
	return cap(chunk)
}

// evictWritten drops every record that Pebble has.
func (t *table) evictWritten() {
	old := *t
	if clear(t.slots); 8*t.used < len(t.slots) {
		t.slots = nil
	}
	t.used, t.chunks, t.first, t.bytes, t.unwritten = 0, nil, t.first+uint32(len(t.chunks)), 0, nil
	old.eachUnwritten(func(h held) { t.put(h[0], h.key(), h.value()) })
}
