// Package digest computes SHA-256 for the ledger's engine. It hashes short messages in batches where the processor
// has SHA extensions (ADR 092), and counts what it hashes, so that a test can pin the cost of an operation.
package digest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"sync"
	"sync/atomic"
)

// Size is the length of a hash.
const Size = sha256.Size

var hashed atomic.Uint64

// Hashed returns the number of message bytes that this process has hashed here.
func Hashed() uint64 { return hashed.Load() }

// Sum returns the SHA-256 of the concatenated parts.
func Sum(parts ...[]byte) (sum [Size]byte) {
	h, length := sha256.New(), 0
	for _, part := range parts {
		_, _ = h.Write(part) // a hash never fails
		length += len(part)
	}
	hashed.Add(uint64(length))
	h.Sum(sum[:0])
	return sum
}

// Stream returns the SHA-256 of everything that produce passes to write.
func Stream(produce func(write func([]byte))) (sum [Size]byte) {
	h := sha256.New()
	produce(func(part []byte) {
		_, _ = h.Write(part)
		hashed.Add(uint64(len(part)))
	})
	return [Size]byte(h.Sum(nil))
}

const (
	lanes = 8
	// maxBlocks is the length of the longest padded message in a lane. Longer ones are hashed one by one.
	maxBlocks = 2
	// padding is the least that SHA-256 appends: a marker byte and the length.
	padding = 1 + 8
)

// lane holds one padded message.
type lane [maxBlocks * sha256.BlockSize]byte

// A kernel hashes the first blocks of every lane, beginning with the state start.
type kernel func(sums *[lanes][Size]byte, start *[Size]byte, messages *[lanes]lane, blocks int)

// initial is the initial hash value of SHA-256 (FIPS 180-4, section 5.3.3).
var initial = [Size]byte([]byte("\x6a\x09\xe6\x67\xbb\x67\xae\x85\x3c\x6e\xf3\x72\xa5\x4f\xf5\x3a" +
	"\x51\x0e\x52\x7f\x9b\x05\x68\x8c\x1f\x83\xd9\xab\x5b\xe0\xcd\x19"))

// trusted returns the kernel to use, or nil for the standard library.
var trusted = sync.OnceValue(func() kernel { return checked(available()) })

// checked returns k if it agrees with crypto/sha256 in every lane, on messages of one block and of two, and nil
// otherwise. Validators that share a faulty kernel would agree with each other on wrong state roots.
func checked(k kernel) kernel {
	if k == nil {
		return nil
	}
	message := func(m []byte, i int) []byte {
		for j := range 7*i + 1 { // up to 50 bytes in the first group of lanes, and from 57 in the second
			m = append(m, byte(i+31*j))
		}
		return m
	}
	b := keyed(k, initial, 0x36) // the key is hashed from the initial state, and the messages from another
	var sums [maxBlocks * lanes][Size]byte
	b.Each(sums[:], message)
	for i, sum := range sums {
		if sum != Sum(b.prefix, message(nil, i)) {
			return nil
		}
	}
	return k
}

// A Message appends the i-th message of a batch to b.
type Message func(b []byte, i int) []byte

// Batch hashes many short messages. It is not safe for concurrent use.
type Batch struct {
	kernel   kernel // nil for the standard library
	prefix   []byte
	start    [Size]byte // the state after the prefix
	messages [lanes]lane
	sums     [lanes][Size]byte
}

// NewBatch returns a Batch for plain SHA-256.
func NewBatch() *Batch { return &Batch{kernel: trusted(), start: initial} }

// Each sets every sums[i] to the hash of message i. A message may be made from sums[j] for any j from i on.
func (b *Batch) Each(sums [][Size]byte, message Message) {
	length := 0
	for first := 0; first < len(sums); first += lanes {
		group := sums[first:min(first+lanes, len(sums))]
		var blocks [lanes]int
		var needed [maxBlocks + 1]bool
		for i := range group {
			m := message(b.messages[i][:0], first+i)
			if b.kernel == nil || len(m)+padding > len(lane{}) {
				group[i] = Sum(b.prefix, m)
				continue
			}
			blocks[i] = b.pad(&b.messages[i], m)
			needed[blocks[i]] = true
			length += len(b.prefix) + len(m)
		}
		for n := 1; n <= maxBlocks; n++ {
			if !needed[n] {
				continue
			}
			b.kernel(&b.sums, &b.start, &b.messages, n)
			for i := range group {
				if blocks[i] == n {
					group[i] = b.sums[i]
				}
			}
		}
	}
	hashed.Add(uint64(length))
}

// pad completes a message in its lane, and returns the number of its blocks.
func (b *Batch) pad(l *lane, m []byte) int {
	if len(m) > 0 && &m[0] != &l[0] {
		copy(l[:], m)
	}
	blocks := (len(m) + padding + sha256.BlockSize - 1) / sha256.BlockSize
	end := blocks*sha256.BlockSize - 8
	l[len(m)] = 0x80
	clear(l[len(m)+1 : end])
	binary.BigEndian.PutUint64(l[end:], 8*uint64(len(b.prefix)+len(m)))
	return blocks
}

// MAC is a Batch for HMAC-SHA-256 (RFC 2104).
type MAC struct {
	inner, outer *Batch
	// plain replaces them without a kernel, where they would hash the key for every message.
	plain hash.Hash
}

// NewMAC returns a MAC with the given key.
func NewMAC(key [Size]byte) MAC {
	if trusted() == nil {
		return MAC{plain: hmac.New(sha256.New, key[:])}
	}
	return MAC{inner: keyed(trusted(), key, 0x36), outer: keyed(trusted(), key, 0x5c)}
}

// keyed returns a Batch whose messages follow the padded key.
func keyed(k kernel, key [Size]byte, pad byte) *Batch {
	b := &Batch{kernel: k, start: initial}
	b.prefix = append(key[:], make([]byte, sha256.BlockSize-Size)...)
	for i := range b.prefix {
		b.prefix[i] ^= pad
	}
	copy(b.messages[0][:], b.prefix)
	b.kernel(&b.sums, &b.start, &b.messages, 1)
	b.start = b.sums[0]
	return b
}

// Each sets every sums[i] to the HMAC of message i.
func (m MAC) Each(sums [][Size]byte, message Message) {
	if m.plain != nil {
		var b []byte
		length := len(sums) * (2*sha256.BlockSize + Size) // as a kernel counts
		for i := range sums {
			b = append(b[:0], message(b[:0], i)...)
			m.plain.Reset()
			_, _ = m.plain.Write(b)
			m.plain.Sum(sums[i][:0])
			length += len(b)
		}
		hashed.Add(uint64(length))
		return
	}
	m.inner.Each(sums, message)
	m.outer.Each(sums, func(b []byte, i int) []byte { return append(b, sums[i][:]...) })
}
