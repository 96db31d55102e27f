package consensus

import (
	"fmt"
	"net"
	"time"

	"carbonledger/tx/limited"
)

// Limits on what one peer can make this node read, so that an authenticated but Byzantine validator cannot exhaust the
// memory of the others.
const (
	// maxUnfinished is how many requests of one peer are read at a time, and how many streams it may have open to Raft.
	maxUnfinished = 16
	// requestTime is how long a peer may take to send one request, or to read the response.
	requestTime = 10 * time.Second
	// maxRequestBytes is the maximum size of one Raft request, not counting a snapshot's content. It also bounds the
	// transactions that a node forwards to the leader at once.
	maxRequestBytes = 4 << 20
)

// requestReader limits how many questions and forwarded requests each peer may be sending at once, and for how long.
type requestReader struct {
	life *lifecycle

	unfinished limited.Turns
}

// readRequest calls read to read one request from conn, with a deadline of requestTime. If the peer has too many
// requests being read, it first waits up to requestTime for one to finish. A waiting request stays unread, so flow
// control holds it back at the sender.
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

// valueCounter counts the MessagePack values of a Raft message as it arrives, so that a message with too many is
// refused before it is decoded. An empty log entry takes one byte on the wire and a hundred in memory, so a message of
// 4 MiB could hold four million.
type valueCounter struct {
	// left is the number of values still needed to complete the message, and seen the number read so far.
	left, seen uint64
	// skip is the number of payload bytes of the current value, such as a string, that are still to come.
	skip uint64
	// length, wants and counts describe a length prefix that is partly read: its value so far, the number of its bytes
	// that are missing, and what it counts.
	length          uint64
	lengthBytesLeft int
	counts          lengthKind
}

// lengthKind says what a MessagePack length prefix counts.
type lengthKind int

const (
	ofBytes   lengthKind = iota // the bytes of a string or binary value
	ofTyped                     // the bytes of an extension value, which follow a type byte
	ofValues                    // the elements of an array
	ofEntries                   // the key-value pairs of a map
)

// maxValues is the maximum number of MessagePack values in one Raft message. A request with 32 entries has a few
// hundred.
const maxValues = 10_000

// begin resets the counter for a new message, which is one top-level value.
func (v *valueCounter) begin() { *v = valueCounter{left: 1} }

// consume scans the next bytes of the message, and returns false if the message has more than maxValues values. It
// ignores bytes after the end of the message, which are a snapshot's content.
func (v *valueCounter) consume(b []byte) bool {
	for len(b) > 0 && (v.left > 0 || v.skip > 0 || v.lengthBytesLeft > 0) {
		switch {
		case v.skip > 0:
			k := min(v.skip, uint64(len(b)))
			v.skip, b = v.skip-k, b[k:]
			continue
		case v.lengthBytesLeft > 0:
			v.length = v.length<<8 | uint64(b[0])
			if v.lengthBytesLeft--; v.lengthBytesLeft == 0 {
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

// lengthComplete turns a fully read length prefix into the number of bytes to skip, or of values to expect.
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

// readHeader interprets b as the first byte of a MessagePack value, and records what follows it: a length prefix,
// payload bytes or nested values.
func (v *valueCounter) readHeader(b byte) {
	long := func(bytes int, of lengthKind) { v.length, v.lengthBytesLeft, v.counts = 0, bytes, of }
	switch {
	case b <= 0x7f || b >= 0xe0 || b >= 0xc0 && b <= 0xc3: // fixint, nil or bool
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
	case b <= 0xd8: // fixext: a type byte and 1 to 16 bytes
		v.skip = 1 + 1<<(b-0xd4)
	case b <= 0xdb:
		long(1<<(b-0xd9), ofBytes)
	case b <= 0xdd:
		long(2<<(b-0xdc), ofValues)
	default:
		long(2<<(b-0xde), ofEntries)
	}
}
