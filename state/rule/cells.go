package rule

import (
	"hash/maphash"
	"slices"
	"strings"
)

const (
	// slabCells are allocated at least at once, and keyBytes for their keys.
	slabCells = 16
	keyBytes  = 1 << 10
)

// cellSeed keeps a party from choosing keys that collide. Like the seed of a Go map, it affects no result.
var cellSeed = maphash.MakeSeed()

// cellTable has the cells of a block. Unlike a map, it hashes a new key once, allocates nothing for it, and is
// emptied in time proportional to its use.
type cellTable struct {
	// all is in order of first use, with free cells up to its capacity.
	all []*Cell
	// slots are a hash table with linear probing, at most half full. They are zero beyond their length.
	slots []cellSlot
	keys  *strings.Builder
}

// cellSlot refers to all[number-1]. A free one has the number 0.
type cellSlot struct{ hash, number uint32 }

// find returns the cell of a key, or nil, and the hash for add.
func (t *cellTable) find(key []byte) (*Cell, uint32) {
	hash := uint32(maphash.Bytes(cellSeed, key))
	for i := hash; len(t.slots) > 0; i++ {
		s := t.slots[i&uint32(len(t.slots)-1)]
		if s.number == 0 {
			break
		}
		if s.hash == hash && t.all[s.number-1].Key == string(key) {
			return t.all[s.number-1], hash
		}
	}
	return nil, hash
}

// add makes the cell of a new key, from the record as the store has it.
func (t *cellTable) add(hash uint32, key, stored []byte) *Cell {
	if len(t.all) == cap(t.all) {
		t.all = slices.Grow(t.all, slabCells)
		more := t.all[len(t.all):cap(t.all)]
		slab := make([]Cell, len(more))
		for i := range more {
			more[i] = &slab[i]
		}
	}
	if 2*len(t.all) >= len(t.slots) {
		t.grow()
	}
	value, _ := Split(key[0], stored)
	t.all = t.all[:len(t.all)+1]
	c := t.all[len(t.all)-1]
	c.Key, c.hash, c.Value, c.stored = t.copyKey(key), hash, value, stored
	t.insert(hash, len(t.all))
	return c
}

func (t *cellTable) insert(hash uint32, number int) {
	for i := hash; ; i++ {
		if s := &t.slots[i&uint32(len(t.slots)-1)]; s.number == 0 {
			*s = cellSlot{hash, uint32(number)}
			return
		}
	}
}

func (t *cellTable) grow() {
	size := max(2*slabCells, 2*len(t.slots))
	clear(t.slots)
	t.slots = slices.Grow(t.slots[:0], size)[:size]
	for i, c := range t.all {
		t.insert(c.hash, i+1)
	}
}

// copyKey returns a string that shares its allocation with other keys.
func (t *cellTable) copyKey(key []byte) string {
	if t.keys == nil || t.keys.Len()+len(key) > t.keys.Cap() {
		t.keys = new(strings.Builder)
		t.keys.Grow(keyBytes)
	}
	t.keys.Write(key)
	return t.keys.String()[t.keys.Len()-len(key):]
}

// reset frees all cells.
func (t *cellTable) reset() {
	for _, c := range t.all {
		*c = Cell{}
	}
	if clear(t.slots); 16*len(t.all) < len(t.slots) {
		t.slots = t.slots[:0]
	}
	t.all = t.all[:0]
}
