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

// The history is a tape (append-only file) of the earlier values of records. It has a node for each record that a block
// changed, with the block's height as its stamp and the value as its payload. It also has a node for each statement
// entry, with the log index as its stamp, and the new head and the written values as its payload. A node is encoded as
//
//	uvarint stamp ‖ the record's previous trail ‖ uvarint length ‖ packed payload ‖ CRC-32C of all that, 4 bytes
//
// A record's trail (rule.Trail) holds the offsets of its newest nodes, so the nodes form a backward skip list.

// historyBegins is the header of the history file. It keeps any node from having the offset 0, which means "none".
const historyBegins = "history\n"

// node is an entry of the history file: one version of a record, or one entry of a statement. Its stamp is the height
// or the log index respectively, and before links to the record's earlier nodes.
type node struct {
	stamp   uint64
	before  rule.Trail
	payload []byte
	// next is the file offset just after this node.
	next uint64
}

// number returns which version of its ledger record this history node holds. The record's oldest version is number 1.
func (n *node) number() uint64 { return n.before.Nodes + 1 }

// addNode appends a node to the block's pending history, x.History, and makes it the newest node of the record's trail
// t.
func addNode(x *rule.Tx, t *rule.Trail, stamp uint64, payload []byte) {
	start := len(x.History)
	b := binary.AppendUvarint(x.History, stamp)
	b = pack(binary.AppendUvarint(t.Append(b), uint64(len(payload))), payload)
	x.History = binary.BigEndian.AppendUint32(b, crc32.Checksum(b[start:], castagnoli))
	t.Add(x.HistorySize + uint64(start))
}

// pack appends payload to b without its zero bytes, which make up most of a balance. Each group of eight bytes is
// preceded by a bit mask of its non-zero bytes, in which the lowest bit is for the first byte.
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

// unpack reverses pack for a payload whose unpacked size is length. It also returns the rest of b, which is empty if b
// is too short.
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
	// nodeBytes is the size of the first read of a history node. Most nodes are shorter.
	nodeBytes = 256
	// maxNode exceeds the payload length of any valid history node. It limits the allocation that a corrupt length can
	// cause.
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

// findNode returns the newest node in a record's trail t for which old returns true. old must then also be true for all
// earlier nodes. ok is false if there is no such node.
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
			t = n.before // this node and all later ones are too new
		case level == 0:
			return n, true, nil
		default:
			level-- // there may be a newer one
		}
	}
	return n, false, nil
}

// keepVersions adds a history node for each written record whose key range has history. It skips statement records,
// whose nodes intoStatement has already added.
func keepVersions(x *rule.Tx, writes []*rule.Cell, height uint64) {
	for _, w := range writes {
		if rule.Versioned(w.Key[0]) && w.Key[0] != rangeStatement {
			addNode(x, w.Trail(), height, w.Value)
		}
	}
}
