package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math/bits"
	"slices"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
)

// The history is a tape with what records were: a node for each block that changed one, with the
// block's height and the value, and one for each entry of a statement, with the entry's index, the head
// that it leads to and what it wrote. A node is
//
//	uvarint stamp ‖ the trail before it ‖ uvarint length ‖ payload, packed ‖ CRC-32C of all that, 4 bytes
//
// and is found by the trail of its record (rule.Trail).

// historyBegins is what the tape begins with, so that no node has the place 0.
const historyBegins = "history\n"

// node of the history.
type node struct {
	stamp   uint64
	before  rule.Trail
	payload []byte
	// next is the place behind it.
	next uint64
}

// number of the node in its trail.
func (n *node) number() uint64 { return n.before.Nodes + 1 }

// addNode appends a node to what a block adds to the history, and takes it into its trail.
func addNode(x *rule.Tx, t *rule.Trail, stamp uint64, payload []byte) {
	start := len(x.History)
	b := binary.AppendUvarint(x.History, stamp)
	b = pack(binary.AppendUvarint(t.Append(b), uint64(len(payload))), payload)
	x.History = binary.BigEndian.AppendUint32(b, crc32.Checksum(b[start:], castagnoli))
	t.Add(x.HistorySize + uint64(start))
}

// pack appends a payload without its zero bytes, which are most of a balance. Before each eight
// stands a byte whose bits say which of them follow, the lowest for the first.
func pack(b, payload []byte) []byte {
	for eight := range slices.Chunk(payload, 8) {
		mask := len(b)
		if b = append(b, 0); len(eight) == 8 && binary.LittleEndian.Uint64(eight) == 0 {
			continue
		}
		for i, c := range eight {
			if c != 0 {
				b = append(b, c)
				b[mask] |= 1 << i
			}
		}
	}
	return b
}

// unpack reads a payload of a length, and returns what is behind it: nothing where b is too short.
func unpack(b []byte, length int) (payload, rest []byte) {
	payload = make([]byte, length)
	for eight := range slices.Chunk(payload, 8) {
		if len(b) == 0 {
			break
		}
		present := b[0] & (1<<len(eight) - 1)
		if b = b[1:]; present == 0xff {
			b = b[copy(eight, b):]
			continue
		}
		for ; present != 0 && len(b) > 0; present &= present - 1 {
			eight[bits.TrailingZeros8(present)], b = b[0], b[1:]
		}
	}
	return payload, b
}

const (
	// nodeBytes are read at first: most nodes are shorter.
	nodeBytes = 256
	// maxNode is more than any has: a damaged length asks for no more memory.
	maxNode = 64 << 20
)

func readNode(store storeReader, place uint64) (n node, err error) {
	damaged := func() error { return fmt.Errorf("state: the history at %d: %w", place, disk.ErrDamaged) }
	tape := store.Tape(tapeHistory)
	if place >= tape.Written() {
		return n, damaged()
	}
	b := make([]byte, min(nodeBytes, tape.Written()-place))
	if err := readHistory(store, b, place); err != nil {
		return n, err
	}
	stamp, used := binary.Uvarint(b)
	if used <= 0 {
		return n, damaged()
	}
	before, rest, err := rule.ReadTrail(b[used:])
	if err != nil {
		return n, damaged()
	}
	length, used := binary.Uvarint(rest)
	if used <= 0 || length > maxNode {
		return n, damaged()
	}
	if err := spend(store, priceTapeRead, int(length)); err != nil {
		return n, err
	}
	start := len(b) - len(rest) + used
	if most := min(uint64(start)+length+length/8+1+4, tape.Written()-place); most > uint64(len(b)) {
		more := make([]byte, most-uint64(len(b)))
		if err := readHistory(store, more, place+uint64(len(b))); err != nil {
			return n, errors.Join(damaged(), err)
		}
		b = append(b, more...)
	}
	payload, rest := unpack(b[start:], int(length))
	end := len(b) - len(rest)
	if len(rest) < 4 || crc32.Checksum(b[:end], castagnoli) != binary.BigEndian.Uint32(rest) {
		return n, damaged()
	}
	return node{stamp, before, payload, place + uint64(end) + 4}, nil
}

// findNode is the newest node of a trail that is old enough; what is before such a node is too. ok
// is false where none is.
func findNode(store storeReader, t rule.Trail, old func(*node) bool) (n node, ok bool, err error) {
	for level := rule.TrailLevels - 1; level >= 0; {
		place := t.Last[level]
		if place == 0 {
			level--
			continue
		}
		if n, err = readNode(store, place); err != nil {
			return n, false, err
		}
		switch {
		case !old(&n):
			t = n.before // all behind it are younger
		case level == 0:
			return n, true, nil
		default:
			level-- // there may be a newer one
		}
	}
	return n, false, nil
}

// keepVersions adds what a block leaves of each record whose past is kept to the history. The
// records of statements have their trail already, which leads to their entries.
func keepVersions(x *rule.Tx, writes []*rule.Cell, height uint64) {
	for _, w := range writes {
		if rule.Versioned(w.Key[0]) && w.Key[0] != rangeStatement {
			addNode(x, w.Trail(), height, w.Value)
		}
	}
}
