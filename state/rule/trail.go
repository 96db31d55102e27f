package rule

import (
	"encoding/binary"
	"errors"
)

// Trail leads from a record to what it was: to nodes in the history, the newest first. Each node
// has the trail before it. So that a long way back takes few steps, a trail knows beside its last node
// the last one whose number 64 divides, and so on.
type Trail struct {
	// Nodes is how many there are, numbered from 1.
	Nodes uint64
	// Last are places in the history, 0 for none.
	Last [TrailLevels]uint64
}

const (
	TrailLevels = 4
	trailStride = 64
)

// Add takes the next node into the trail.
func (t *Trail) Add(place uint64) {
	t.Nodes++
	for level, every := 0, uint64(1); level < TrailLevels && t.Nodes%every == 0; level, every = level+1, every*trailStride {
		t.Last[level] = place
	}
}

// Append encodes a trail: its numbers as uvarints.
func (t *Trail) Append(b []byte) []byte {
	b = binary.AppendUvarint(b, t.Nodes)
	for _, place := range t.Last {
		b = binary.AppendUvarint(b, place)
	}
	return b
}

var errTrail = errors.New("state: a record's trail is damaged")

// ReadTrail decodes what b begins with, and returns the rest.
func ReadTrail(b []byte) (t Trail, rest []byte, err error) {
	for _, into := range []*uint64{&t.Nodes, &t.Last[0], &t.Last[1], &t.Last[2], &t.Last[3]} {
		n, used := binary.Uvarint(b)
		if used <= 0 {
			return t, nil, errTrail
		}
		*into, b = n, b[used:]
	}
	return t, b, nil
}

// A record whose past is kept lies in the store with its trail behind it, and the length of
// that in its last byte. The trail is not hashed: it is this node's own.

// Join makes such a record.
func (t *Trail) Join(b, value []byte) []byte {
	b = append(b, value...)
	before := len(b)
	b = t.Append(b)
	return append(b, byte(len(b)-before))
}

// Split takes a record out of the store apart, of any range.
func Split(r byte, stored []byte) (value, trail []byte) {
	if stored == nil || !Versioned(r) {
		return stored, nil
	}
	end := len(stored) - 1
	start := end - int(stored[max(end, 0)])
	if start < 0 {
		panic(Failure{errTrail})
	}
	if start == 0 { // removed
		return nil, stored[:end]
	}
	return stored[:start:start], stored[start:end]
}

// TrailOf is the trail of a record out of the store, an empty one where there is no record.
func TrailOf(r byte, stored []byte) (Trail, error) {
	_, encoded := Split(r, stored)
	if encoded == nil {
		return Trail{}, nil
	}
	t, _, err := ReadTrail(encoded)
	return t, err
}
