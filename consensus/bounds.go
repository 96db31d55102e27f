package consensus

import (
	"fmt"
	"net"
	"time"

	"carbonledger/tx/limited"
)

// What one validator may have in the air here: a liar with a key of the network must
// not fill the memory of the others.
const (
	// maxUnfinished requests of a peer are read at a time, for requestTime each.
	maxUnfinished = 16
	requestTime   = 10 * time.Second
	// maxRequestBytes of one request, which is also what a node forwards at once.
	maxRequestBytes = 4 << 20
)

// requestReader limits how many questions and forwarded requests each peer may be sending at once, and for how long.
type requestReader struct {
	life *lifecycle

	unfinished limited.Turns
}

// readRequest lets read take a request off a stream, as soon as its peer has few others
// unfinished, and not for long. One that waits is held up where it is: with its sender.
func (rr *requestReader) readRequest(conn net.Conn, read func() error) error {
	from, until := conn.RemoteAddr().String(), time.Now().Add(requestTime)
	end, ok := rr.unfinished.Take(from)
	for ; !ok; end, ok = rr.unfinished.Take(from) {
		if !pause(rr.life.ctx, retryAfter) {
			return ErrStopping
		}
		if time.Now().After(until) {
			return fmt.Errorf("consensus: %s has %d requests unfinished", from, maxUnfinished)
		}
	}
	defer end()
	_ = conn.SetReadDeadline(time.Now().Add(requestTime))
	if err := read(); err != nil {
		return err
	}
	return conn.SetReadDeadline(time.Time{})
}

// valueCounter counts the values of a message to Raft while it arrives. Raft's transport decodes
// messages as MessagePack, where an empty entry takes a byte on the wire and a hundred in
// memory: a message of 4 MiB could hold four million.
type valueCounter struct {
	// left are values to come until the message is whole, seen those that came.
	left, seen uint64
	// skip are bytes of a text or of bytes still to come.
	skip uint64
	// Of a length that is not whole yet: its beginning, how many bytes it still wants,
	// and what it counts.
	length uint64
	wants  int
	counts lengthKind
}

type lengthKind int

const (
	ofBytes   lengthKind = iota // and the length is followed by so many
	ofTyped                     // by a type and so many
	ofValues                    // an array's
	ofEntries                   // a map's, each with a key
)

// maxValues of one message: 32 entries have some hundred.
const maxValues = 10_000

// begin is a new message of one value.
func (v *valueCounter) begin() { *v = valueCounter{left: 1} }

// consume reads on, and is false where the message has too many values. What follows the
// message is a snapshot's content.
func (v *valueCounter) consume(b []byte) bool {
	for len(b) > 0 && (v.left > 0 || v.skip > 0 || v.wants > 0) {
		switch {
		case v.skip > 0:
			k := min(v.skip, uint64(len(b)))
			v.skip, b = v.skip-k, b[k:]
			continue
		case v.wants > 0:
			v.length = v.length<<8 | uint64(b[0])
			if v.wants--; v.wants == 0 {
				v.lengthComplete()
			}
		default:
			v.left--
			v.seen++
			v.readHeader(b[0])
		}
		b = b[1:]
		if v.left > maxValues || v.seen > maxValues {
			return false
		}
	}
	return true
}

// lengthComplete acts on a length.
func (v *valueCounter) lengthComplete() {
	switch v.counts {
	case ofBytes:
		v.skip = v.length
	case ofTyped:
		v.skip = v.length + 1
	case ofValues:
		v.left += v.length
	case ofEntries:
		v.left += 2 * v.length
	}
}

// readHeader reads the first byte of a value.
func (v *valueCounter) readHeader(b byte) {
	long := func(bytes int, of lengthKind) { v.length, v.wants, v.counts = 0, bytes, of }
	switch {
	case b <= 0x7f || b >= 0xe0 || b >= 0xc0 && b <= 0xc3: // a small number, nil, a truth
	case b <= 0x8f:
		v.left += 2 * uint64(b&0x0f)
	case b <= 0x9f:
		v.left += uint64(b & 0x0f)
	case b <= 0xbf:
		v.skip = uint64(b & 0x1f)
	case b <= 0xc6:
		long(1<<(b-0xc4), ofBytes)
	case b <= 0xc9:
		long(1<<(b-0xc7), ofTyped)
	case b <= 0xcb: // floating point
		v.skip = 4 << (b - 0xca)
	case b <= 0xcf: // unsigned
		v.skip = 1 << (b - 0xcc)
	case b <= 0xd3: // signed
		v.skip = 1 << (b - 0xd0)
	case b <= 0xd8: // of a type, 1 to 16 bytes
		v.skip = 1 + 1<<(b-0xd4)
	case b <= 0xdb:
		long(1<<(b-0xd9), ofBytes)
	case b <= 0xdd:
		long(2<<(b-0xdc), ofValues)
	default:
		long(2<<(b-0xde), ofEntries)
	}
}
