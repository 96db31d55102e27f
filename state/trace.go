package state

import (
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// tracedBlocks is the number of recent blocks whose Trace is kept.
const tracedBlocks = 1000

// Trace holds short digests of a block's writes, with which diverged replicas locate the difference.
type Trace struct {
	// Transactions has an xxhash of the writes of each recorded transaction, in order. If the block ran time-driven
	// work, its digest comes first.
	Transactions []uint64
	// Writes has a digest of each write that the block's running hash covers, in key order. See KeyDigest.
	Writes []uint64
}

// KeyDigest returns the upper half of an element of Trace.Writes, which is a hash of the key. The lower half is a hash
// of the value.
func KeyDigest(write uint64) uint32 { return uint32(write >> 32) }

func keyDigest(key []byte) uint32 { return uint32(xxhash.Sum64(key)) }

// encodeTrace returns the stored form of a Trace: the number of transactions in 4 bytes, then 8 bytes for each
// transaction and for each write.
func encodeTrace(transactions []byte, writes []*rule.Cell) []byte {
	b := make([]byte, 0, 4+len(transactions)+8*len(writes))
	b = binary.BigEndian.AppendUint32(b, uint32(len(transactions)/8))
	b = append(b, transactions...)
	for _, c := range writes {
		b = binary.BigEndian.AppendUint32(b, uint32(xxhash.Sum64String(c.Key)))
		b = binary.BigEndian.AppendUint32(b, uint32(xxhash.Sum64(c.Value)))
	}
	return b
}

// traceOf uses get to read the trace of the block at height. ok is false if that trace is not stored.
func traceOf(height uint64, get func([]byte) ([]byte, error)) (t Trace, ok bool, err error) {
	b, err := get(rule.HeightKey(rule.LocalTrace, height))
	if err != nil || len(b)%8 != 4 { // missing, or in an older release's format
		return t, false, err
	}
	n := int(binary.BigEndian.Uint32(b))
	all := make([]uint64, len(b)/8)
	for i := range all {
		all[i] = binary.BigEndian.Uint64(b[4+8*i:])
	}
	if n > len(all) {
		return t, false, fmt.Errorf("state: the trace of block %d is cut short", height)
	}
	return Trace{all[:n], all[n:]}, true, nil
}

// Trace returns the digests of the writes of the block at height. The bool is false if they are not stored: only the
// newest 1000 blocks have a trace.
func (l *Ledger) Trace(height uint64) (Trace, bool, error) {
	if !l.enter() {
		return Trace{}, false, ErrClosed
	}
	defer l.leave()
	return traceOf(height, l.get)
}

// Traces is like Ledger.Trace, but reads from the view and returns the fields of the Trace separately.
func (v *View) Traces(height uint64) (transactions, writes []uint64, ok bool, err error) {
	t, ok, err := traceOf(height, v.get)
	return t.Transactions, t.Writes, ok, err
}

// HashAt returns the running hash after the block at height. The bool is false if height is above the view's head.
func (v *View) HashAt(height uint64) (tx.ID, bool, error) {
	if height > v.at.height {
		return tx.ID{}, false, nil
	}
	end, err := v.blockEnd(height)
	return end.hash, err == nil, err
}
