package proof

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/transparency-dev/merkle/rfc6962"

	"carbonledger/internal/digest"
)

// hashOfNothing is the SHA-256 of the empty string. It is the root of an empty tree (RFC 6962, 2.1), and is never the
// hash of a record's value, because values must not be empty.
var hashOfNothing = sha256.Sum256(nil)

// subtreeLeaves is the number of leaves in each of the subtrees that are hashed in parallel. A StateTree caches only
// their roots, so a proof rehashes one subtree. It must be a power of two.
const subtreeLeaves = 256

// StateTree is the RFC 6962 Merkle tree over the state's records, in key order. The data of a leaf is uvarint(len(key))
// ‖ key ‖ 0x20 ‖ SHA-256(value), which makes the tree compatible with ICS-23's TendermintSpec. A StateTree is immutable
// and safe for concurrent use.
type StateTree struct {
	keys [][]byte
	// plain holds the unblinded leaf hash of each record, in key order.
	plain []Hash
	// secret is the HMAC key from which the salts of a blinded tree are derived. It is nil in an unblinded tree.
	secret *Hash

	// upper holds the tree's levels from the subtree roots up to the root. They are computed on first use, because most
	// unblinded trees are only used as input to Blind.
	upper     [][]Hash
	hashUpper sync.Once
}

// BuildStateTree builds a tree from each record's key and the SHA-256 of its value. It copies the keys. It returns an
// error if the keys are not strictly ascending, or if a key or a value is empty, because ICS-23 cannot prove such a
// record.
func BuildStateTree(records iter.Seq2[[]byte, Hash]) (*StateTree, error) {
	t := new(StateTree)
	var last []byte
	for key, valueHash := range records {
		switch {
		case len(key) == 0:
			return nil, fmt.Errorf("state tree: record %d has no key", len(t.keys))
		case valueHash == hashOfNothing:
			return nil, fmt.Errorf("state tree: record %x has no value", key)
		case bytes.Compare(last, key) >= 0:
			return nil, fmt.Errorf("state tree: record %x comes after %x", key, last)
		}
		last = bytes.Clone(key)
		t.keys, t.plain = append(t.keys, last), append(t.plain, valueHash)
	}
	digest.NewBatch().Each(t.plain, func(b []byte, i int) []byte { return appendLeaf(b, t.keys[i], &t.plain[i]) })
	return t, nil
}

// With returns a new, unblinded tree in which the given records, in key order, are added or updated. The result equals
// what BuildStateTree builds from all records, but only the changed leaves are hashed.
func (t *StateTree) With(records iter.Seq2[[]byte, Hash]) (*StateTree, error) {
	changed, err := BuildStateTree(records)
	if err != nil {
		return nil, err
	}
	places, replaces, added := make([]int, len(changed.keys)), make([]bool, len(changed.keys)), 0
	for i, key := range changed.keys {
		if places[i], replaces[i] = slices.BinarySearchFunc(t.keys, key, bytes.Compare); !replaces[i] {
			added++
		}
	}
	merged := &StateTree{keys: t.keys, plain: merge(t.plain, changed.plain, places, replaces, added)}
	if added > 0 {
		merged.keys = merge(t.keys, changed.keys, places, replaces, added)
	}
	return merged, nil
}

// merge returns a copy of old in which changed[i] replaces old[places[i]] if replaces[i] is set, and is otherwise
// inserted before it. added is the number of insertions.
func merge[T any](old, changed []T, places []int, replaces []bool, added int) []T {
	all, next := make([]T, 0, len(old)+added), 0
	for i, item := range changed {
		all = append(append(all, old[next:places[i]]...), item)
		if next = places[i]; replaces[i] {
			next++
		}
	}
	return append(all, old[next:]...)
}

// Records returns the number of records in the tree.
func (t *StateTree) Records() int { return len(t.keys) }

// Root returns the tree's root hash. For an empty tree it is the SHA-256 of the empty string.
func (t *StateTree) Root() Hash {
	if len(t.keys) == 0 {
		return hashOfNothing
	}
	upper := t.upperLevels()
	return upper[len(upper)-1][0]
}

func (t *StateTree) upperLevels() [][]Hash {
	t.hashUpper.Do(func() {
		roots := make([]Hash, (len(t.keys)+subtreeLeaves-1)/subtreeLeaves)
		var taken atomic.Int64
		work := func() {
			h := t.newHasher()
			for i := int(taken.Add(1)) - 1; i < len(roots); i = int(taken.Add(1)) - 1 {
				level := h.leaves(i)
				for len(level) > 1 {
					level = h.parents(level, level)
				}
				roots[i] = level[0]
			}
		}
		var helpers sync.WaitGroup
		for range min(runtime.GOMAXPROCS(0), len(roots)/4) - 1 {
			helpers.Go(work)
		}
		work()
		helpers.Wait()
		t.upper = t.newHasher().levels(roots)
	})
	return t.upper
}

// path returns the hash of the leaf at index at, and the sibling hashes on the way from that leaf up to the root.
func (t *StateTree) path(at int) (leaf Hash, path []sibling) {
	h := t.newHasher()
	lower := h.levels(h.leaves(at / subtreeLeaves))
	path = appendSiblings(nil, lower, at%subtreeLeaves)
	return lower[0][at%subtreeLeaves], appendSiblings(path, t.upperLevels(), at/subtreeLeaves)
}

func appendSiblings(path []sibling, levels [][]Hash, at int) []sibling {
	for _, level := range levels {
		if beside := at ^ 1; beside < len(level) {
			path = append(path, sibling{hash: level[beside], left: beside < at})
		}
		at /= 2
	}
	return path
}

// treeHasher holds the buffers with which one goroutine hashes parts of a StateTree.
type treeHasher struct {
	tree    *StateTree
	batch   *digest.Batch
	salts   digest.MAC
	scratch [subtreeLeaves]Hash
}

func (t *StateTree) newHasher() *treeHasher {
	h := &treeHasher{tree: t, batch: digest.NewBatch()}
	if t.secret != nil {
		h.salts = digest.NewMAC(*t.secret)
	}
	return h
}

// leaves returns the leaf hashes of the subtree with the given index, blinded if the tree is. The next call overwrites
// the result.
func (h *treeHasher) leaves(subtree int) []Hash {
	first := subtree * subtreeLeaves
	leaves := h.scratch[:copy(h.scratch[:], h.tree.plain[first:])]
	if h.tree.secret != nil {
		h.blind(leaves, h.tree.keys[first:], h.tree.plain[first:])
	}
	return leaves
}

// levels returns the given level of node hashes, followed by each level above it up to the root.
func (h *treeHasher) levels(level []Hash) [][]Hash {
	all := [][]Hash{level}
	for len(level) > 1 {
		level = h.parents(make([]Hash, (len(level)+1)/2), level)
		all = append(all, level)
	}
	return all
}

// parents hashes the nodes of level in pairs, and returns the level above. The result is stored in into, which may be
// level itself. A last node without a sibling is promoted unchanged, which splits every subtree at the largest power of
// two below its size.
func (h *treeHasher) parents(into, level []Hash) []Hash {
	above := into[:len(level)/2]
	h.batch.Each(above, func(b []byte, i int) []byte { return appendNode(b, &level[2*i], &level[2*i+1]) })
	if len(level)%2 == 1 {
		above = append(above, level[len(level)-1])
	}
	return above
}

// appendLeaf appends the preimage of a record's leaf hash: 0x00 ‖ uvarint(len(key)) ‖ key ‖ 0x20 ‖ valueHash.
func appendLeaf(b, key []byte, valueHash *Hash) []byte {
	b = binary.AppendUvarint(append(b, rfc6962.RFC6962LeafHashPrefix), uint64(len(key)))
	return append(append(append(b, key...), sha256.Size), valueHash[:]...)
}

func recordHash(key []byte, valueHash Hash) Hash { return digest.Sum(appendLeaf(nil, key, &valueHash)) }

// appendNode appends 0x01 ‖ left ‖ right, RFC 6962 section 2.1.
func appendNode(b []byte, left, right *Hash) []byte {
	return append(append(append(b, rfc6962.RFC6962NodeHashPrefix), left[:]...), right[:]...)
}

func nodeHash(left, right Hash) Hash {
	var b [1 + 2*sha256.Size]byte
	return digest.Sum(appendNode(b[:0], &left, &right))
}
