// Package slots holds the values of a form in a slice. All records of a form share one index of its names, so a record
// is much cheaper to fill than a map.
package slots

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// Key is a name with its hash, for repeated lookups.
type Key struct {
	name string
	hash uint64
}

// KeyOf returns the key of a name.
func KeyOf(name string) Key { return Key{name, xxhash.Sum64String(name)} }

// Name returns the key's name.
func (k Key) Name() string { return k.name }

// Layout assigns a slot to each name. It is immutable.
type Layout struct {
	// keys are in the order of the slots, which is that of their names.
	keys []Key
	// index is a hash table with linear probing. An entry is a slot plus one, or 0 if it is free.
	index []int32
}

// NewLayout returns the layout of some names, which may repeat.
func NewLayout(names []string) *Layout {
	names = slices.Clone(names)
	slices.Sort(names)
	names = slices.Compact(names)
	l := &Layout{keys: make([]Key, len(names)), index: make([]int32, 4<<bits.Len(uint(len(names))))}
	for slot, name := range names {
		l.keys[slot] = KeyOf(name)
		*l.entry(l.keys[slot]) = int32(slot + 1)
	}
	return l
}

// entry returns the entry of the index that has k, or the free one where k belongs.
func (l *Layout) entry(k Key) *int32 {
	for i := k.hash; ; i++ {
		e := &l.index[i&uint64(len(l.index)-1)]
		if *e == 0 || l.keys[*e-1].hash == k.hash && l.keys[*e-1].name == k.name {
			return e
		}
	}
}

// Record behaves like a map[string]any.
type Record struct {
	layout *Layout
	values []any
	// others has the names that the layout lacks, and those that are set to nil.
	others map[string]any
}

// NewRecord returns an empty record.
func (l *Layout) NewRecord() *Record { return &Record{layout: l, values: make([]any, len(l.keys))} }

// Clear removes all values.
func (r *Record) Clear() {
	clear(r.values)
	r.others = nil
}

// Get returns the value of a name, or nil.
func (r *Record) Get(name string) any { return r.At(KeyOf(name)) }

// At is Get for a key.
func (r *Record) At(k Key) any {
	if e := *r.layout.entry(k); e != 0 {
		return r.values[e-1]
	}
	return r.others[k.name]
}

// Set gives a name a value.
func (r *Record) Set(name string, v any) {
	e := *r.layout.entry(KeyOf(name))
	if e != 0 {
		r.values[e-1] = v
	}
	switch {
	case e == 0 || v == nil:
		if r.others == nil {
			r.others = map[string]any{}
		}
		r.others[name] = v
	case r.others != nil:
		delete(r.others, name)
	}
}

// Len counts the names that are set.
func (r *Record) Len() int {
	n := len(r.others)
	for _, v := range r.values {
		if v != nil {
			n++
		}
	}
	return n
}

// Each visits the names that are set, in order.
func (r *Record) Each(visit func(name string, v any)) {
	var others []string
	if r.others != nil {
		others = slices.Sorted(maps.Keys(r.others))
	}
	for slot, v := range r.values {
		if v == nil {
			continue
		}
		name := r.layout.keys[slot].name
		for ; len(others) > 0 && others[0] < name; others = others[1:] {
			visit(others[0], r.others[others[0]])
		}
		visit(name, v)
	}
	for _, name := range others {
		visit(name, r.others[name])
	}
}
