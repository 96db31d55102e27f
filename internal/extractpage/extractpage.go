// Package extractpage lets one signature cover a page of extracts, each of which can still be verified alone.
//
// The page is a Merkle tree. An extract's proof reveals nothing about the others: leaves are salted, the tree is padded
// to a fixed size, and a node hashes its children in sorted order, so there is no position. See docs/format.md.
package extractpage

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

const (
	depth = 10
	// Capacity is the most extracts that a page holds.
	Capacity   = 1 << depth
	proofBytes = (1 + depth) * sha256.Size
)

// Page is the tree over a page's extracts.
type Page struct {
	salts [][]byte
	// nodes has the root at 1, and the children of i at 2i and 2i+1.
	nodes [2 * Capacity][sha256.Size]byte
}

// New builds the tree over at most Capacity encoded extracts. The seed must be random, and known only to validators.
func New(seed []byte, extracts [][]byte) *Page {
	p, mac := new(Page), hmac.New(sha256.New, seed)
	for i, extract := range slices.Concat(extracts, make([][]byte, Capacity-len(extracts))) {
		mac.Reset()
		mac.Write(binary.BigEndian.AppendUint16(nil, uint16(i)))
		p.salts = append(p.salts, mac.Sum(nil))
		p.nodes[Capacity+i] = leaf(p.salts[i], extract)
	}
	for i := Capacity - 1; i > 0; i-- {
		p.nodes[i] = parent(p.nodes[2*i][:], p.nodes[2*i+1][:])
	}
	return p
}

// Message returns what a validator of the log origin signs for the page.
func (p *Page) Message(origin string) []byte { return rootMessage(origin, p.nodes[1]) }

// Proof returns the salt of extract i, followed by its path to the root.
func (p *Page) Proof(i int) []byte {
	proof := append(make([]byte, 0, proofBytes), p.salts[i]...)
	for n := Capacity + i; n > 1; n /= 2 {
		proof = append(proof, p.nodes[n^1][:]...)
	}
	return proof
}

// Message returns what validators must have signed if an extract and its proof are genuine.
func Message(origin string, extract, proof []byte) ([]byte, error) {
	if len(proof) != proofBytes {
		return nil, fmt.Errorf("its page proof has %d bytes, not %d", len(proof), proofBytes)
	}
	hash := leaf(proof[:sha256.Size], extract)
	for sibling := range slices.Chunk(proof[sha256.Size:], sha256.Size) {
		hash = parent(hash[:], sibling)
	}
	return rootMessage(origin, hash), nil
}

func rootMessage(origin string, root [sha256.Size]byte) []byte {
	return append([]byte("carbonledger/extract-page/v1\x00"+origin+"\x00"), root[:]...)
}

func leaf(salt, extract []byte) [sha256.Size]byte {
	return sha256.Sum256(slices.Concat([]byte{0}, salt, extract))
}

func parent(a, b []byte) [sha256.Size]byte {
	if bytes.Compare(a, b) > 0 {
		a, b = b, a
	}
	return sha256.Sum256(slices.Concat([]byte{1}, a, b))
}
