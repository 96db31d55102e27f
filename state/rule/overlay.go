package rule

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"carbonledger/state/internal/meter"
)

// Failure is an error of this machine on its way up through the rules, which
// know only rejections. Whoever calls into the rules recovers it.
type Failure struct{ Err error }

// Recover turns a failure into *err and lets every other panic go on.
func Recover(err *error) {
	switch f := recover().(type) {
	case nil:
	case Failure:
		*err = f.Err
	default:
		panic(f)
	}
}

// Cell is one record as the block sees it. Its value is never changed in
// place, so that an undo need only remember the slice.
type Cell struct {
	// Key shares its allocation with other keys: clone it to keep it beyond the block.
	Key   string
	Value []byte // nil: there is no such record
	dirty bool   // to be written when the block is committed
	// Touched marks a cell during one pass over the undo log, which clears it again.
	Touched bool
	hash    uint32 // of Key, for the cellTable
	// stored is the record as the store has it, until somebody asks for its trail.
	stored []byte
	trail  Trail
	// readIn and writtenIn are the meter's rounds that last paid for reading and writing the record.
	readIn, writtenIn uint64
}

func (c *Cell) Exists() bool { return c.Value != nil }

// Trail of a record whose past is kept: whoever adds a node changes it.
func (c *Cell) Trail() *Trail {
	if c.stored != nil {
		var err error
		if c.trail, err = TrailOf(c.Key[0], c.stored); err != nil {
			panic(Failure{err})
		}
		c.stored = nil
	}
	return &c.trail
}

// AppendStored appends what the store gets of a written record.
func (c *Cell) AppendStored(b []byte) []byte {
	if Versioned(c.Key[0]) {
		return c.Trail().Join(b, c.Value)
	}
	return append(b, c.Value...)
}

// Number is the value of a record that holds one number; 0 if there is none.
func (c *Cell) Number() int64 {
	if c.Value == nil {
		return 0
	}
	if len(c.Value) != 8 {
		panic(fmt.Sprintf("state: the record %x holds no single number", c.Key))
	}
	return int64(binary.BigEndian.Uint64(c.Value))
}

type undo struct {
	Cell   *Cell
	Before []byte // the value that the write replaced
	dirty  bool
}

// Store has the records that earlier blocks left.
type Store interface {
	// Read appends a record to into; ok is false where there is none. keep says that it will be
	// asked for again.
	Read(into, key []byte, keep bool) (stored []byte, ok bool, err error)
}

// Overlay is what a block reads and writes over the store. Only an abandoned opening removes
// records: see RemoveAll.
type Overlay struct {
	Store Store
	cells cellTable
	// asked and found are buffers for the store.
	asked, found []byte
	Undo         []undo // of the transaction
	arena        []byte
	arenaSize    int
	keyBuf       [256]byte
	// Trace hashes the writes of the transaction in their order.
	Trace xxhash.Digest
	// Meter counts every read and write. A rule adds only work that is out of proportion to them, such as formulas.
	Meter meter.Meter
	// owner is the Tx that a Watch is called with.
	owner *Tx
}

// Put is a record on its way to the store.
type Put struct{ Key, Value []byte }

const (
	// manyCells are more than a full block of transfers has: the room for them is not kept.
	manyCells  = 1 << 15
	arenaBytes = 64 << 10
)

func newOverlay(store Store) *Overlay {
	o := &Overlay{Store: store}
	o.Meter.Reset()
	return o
}

// Reset forgets the block, and takes its cells for the next one. Their keys and values are left to
// those who hold them.
func (o *Overlay) Reset() {
	if len(o.cells.all) > manyCells {
		owner := o.owner
		*o = *newOverlay(o.Store)
		o.owner = owner
		return
	}
	o.cells.reset()
	o.Undo = o.Undo[:0]
}

// Key is a buffer for one key, good until the next call.
func (o *Overlay) Key() []byte { return o.keyBuf[:0] }

// Room is n bytes that live as long as someone holds them.
func (o *Overlay) Room(n int) []byte {
	if n >= len(o.arena) {
		if n > arenaBytes/4 {
			return make([]byte, n)
		}
		// Arenas start small: most overlays answer one query.
		o.arenaSize = min(2*max(o.arenaSize, n, 256), arenaBytes)
		o.arena = make([]byte, o.arenaSize)
	}
	b := o.arena[:n:n]
	o.arena = o.arena[n:]
	return b
}

// At is the record with this key.
func (o *Overlay) At(key []byte) *Cell {
	c := o.at(key)
	o.chargeRead(c)
	return c
}

// Uncharged is the value of a record without the charge of At. It is for filling a cache, which must not affect the count.
func (o *Overlay) Uncharged(key []byte) []byte { return o.at(key).Value }

// at is At without the charge, for a caller that has a cache and charges the same with and without it.
func (o *Overlay) at(key []byte) *Cell {
	c, hash := o.cells.find(key)
	if c == nil {
		c = o.cells.add(hash, key, o.read(key))
	}
	return c
}

// Fresh is a record that does not exist yet, as the caller knows: the store is not
// asked.
func (o *Overlay) Fresh(key []byte) *Cell {
	c, hash := o.cells.find(key)
	if c == nil {
		c = o.cells.add(hash, key, nil)
	}
	return c
}

// read copies a record into the arena, nil where there is none.
func (o *Overlay) read(key []byte) []byte {
	keep := key[0] != RangeParty && key[0] != rangeKey // the accountCache has those
	o.asked = append(o.asked[:0], key...)
	b, ok, err := o.Store.Read(o.found[:0], o.asked, keep)
	if err != nil {
		panic(Failure{fmt.Errorf("state: read %x: %w", o.asked, err)})
	}
	if o.found = b; !ok {
		return nil
	}
	return append(o.Room(len(b))[:0], b...)
}

// Set writes a record. The value belongs to the overlay from now on.
func (o *Overlay) Set(c *Cell, value []byte) {
	o.chargeWrite(c, value)
	before := c.Value
	o.Undo = append(o.Undo, undo{c, before, c.dirty})
	c.Value, c.dirty = value, true
	_, _ = o.Trace.WriteString(c.Key)
	_, _ = o.Trace.Write(value)
	if written := watchers[c.Key[0]]; written != nil {
		written(o.owner, c, before)
	}
}

// Mark is the value of a record whose key says it all.
var Mark = []byte{1}

func (o *Overlay) SetNumber(c *Cell, n int64) {
	b := o.Room(8)
	binary.BigEndian.PutUint64(b, uint64(n))
	o.Set(c, b)
}

func (o *Overlay) SetMessage(c *Cell, m Message) {
	b := o.Room(m.Size())
	if _, err := m.MarshalToSizedBuffer(b); err != nil {
		panic(fmt.Sprintf("state: encode %T: %v", m, err))
	}
	o.Set(c, b)
}

// Begin starts a transaction: rollBack returns to this point.
func (o *Overlay) Begin() {
	o.Undo = o.Undo[:0]
	o.Trace.Reset()
}

// rollBack takes every write since Begin back, as if it had never been.
func (o *Overlay) rollBack() {
	for _, u := range slices.Backward(o.Undo) {
		u.Cell.Value, u.Cell.dirty = u.Before, u.dirty
	}
	o.Begin()
}

// AsBefore calls read with the records as they were when the transaction began. read must not write.
func (o *Overlay) AsBefore(read func()) {
	swap := func(u *undo) { u.Cell.Value, u.Before = u.Before, u.Cell.Value }
	for i := range slices.Backward(o.Undo) {
		swap(&o.Undo[i])
	}
	defer func() { // read may be cut off
		for i := range o.Undo {
			swap(&o.Undo[i])
		}
	}()
	read()
}

// Written are the block's writes in key order.
func (o *Overlay) Written() []*Cell {
	// Most keys differ in their first bytes: as a number these are compared where they lie.
	type write struct {
		begins uint64
		at     int
	}
	order := make([]write, 0, len(o.cells.all))
	for i, c := range o.cells.all {
		if c.dirty {
			var begins [8]byte
			copy(begins[:], c.Key)
			order = append(order, write{binary.BigEndian.Uint64(begins[:]), i})
		}
	}
	slices.SortFunc(order, func(a, b write) int {
		if a.begins != b.begins {
			return cmp.Compare(a.begins, b.begins)
		}
		return strings.Compare(o.cells.all[a.at].Key, o.cells.all[b.at].Key)
	})
	all := make([]*Cell, len(order))
	for i, w := range order {
		all[i] = o.cells.all[w.at]
	}
	return all
}
