package proof

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"carbonledger/internal/digest"
)

// Hash is a SHA-256 hash, such as a node of a Merkle tree.
type Hash = [sha256.Size]byte

var factory = compact.RangeFactory{Hash: func(left, right []byte) []byte {
	h := nodeHash(Hash(left), Hash(right))
	return h[:]
}}

// LeafHash is SHA-256(0x00 ‖ data), RFC 6962 section 2.1.
func LeafHash(data []byte) Hash {
	return digest.Sum([]byte{rfc6962.RFC6962LeafHashPrefix}, data)
}

// TileHeight is the number of tree levels that one tile spans, and TileWidth the number of hashes in a full tile
// (c2sp.org/tlog-tiles).
const (
	TileHeight = 8
	TileWidth  = 1 << TileHeight
)

// Nodes reads count consecutive node hashes of a Merkle tree at the given level, starting at index first. level is
// always a multiple of TileHeight: only those levels are stored, and the others are computed from them.
type Nodes func(level uint, first uint64, count int) ([]Hash, error)

// Tree is an append-only Merkle tree. It holds only its right edge, which is enough to append leaves and compute the
// root. It is not safe for concurrent use.
type Tree struct{ edge *compact.Range }

// NewTree returns an empty tree.
func NewTree() *Tree { return &Tree{factory.NewEmptyRange(0)} }

// OpenTree restores a tree with size leaves, by reading the hashes of its right edge from nodes.
func OpenTree(size uint64, nodes Nodes) (*Tree, error) {
	ids := compact.RangeNodes(0, size, nil)
	hashes, err := readAll(ids, nodes)
	if err != nil {
		return nil, err
	}
	edge, err := factory.NewRange(0, size, hashes)
	if err != nil {
		return nil, fmt.Errorf("proof: a tree of size %d: %w", size, err)
	}
	return &Tree{edge}, nil
}

// Size is the number of leaves.
func (t *Tree) Size() uint64 { return t.edge.End() }

// Append adds a leaf. It calls keep with each new hash that the caller must store, so that a Nodes function can return
// it later.
func (t *Tree) Append(leaf Hash, keep func(level uint, index uint64, h Hash)) {
	keep(0, t.edge.End(), leaf)
	err := t.edge.Append(leaf[:], func(id compact.NodeID, h []byte) {
		if id.Level%TileHeight == 0 && id.Level > 0 {
			keep(id.Level, id.Index, Hash(h))
		}
	})
	if err != nil {
		panic(fmt.Sprintf("proof: append to a tree: %v", err)) // inconsistent sizes: a bug in this package
	}
}

// Root returns the tree's root hash. For an empty tree it is the SHA-256 of the empty string.
func (t *Tree) Root() Hash {
	h, err := t.edge.GetRootHash(nil)
	if err != nil {
		panic(fmt.Sprintf("proof: root of a tree: %v", err))
	}
	if h == nil {
		return Hash(rfc6962.DefaultHasher.EmptyRoot())
	}
	return Hash(h)
}

// Root returns the root hash of the tree over the first size leaves, reading stored hashes from nodes.
func Root(size uint64, nodes Nodes) (Hash, error) {
	t, err := OpenTree(size, nodes)
	if err != nil {
		return Hash{}, err
	}
	return t.Root(), nil
}

// Inclusion returns the RFC 6962 inclusion proof for the leaf at index in the tree of the given size.
func Inclusion(index, size uint64, nodes Nodes) ([]Hash, error) {
	n, err := proof.Inclusion(index, size)
	if err != nil {
		return nil, fmt.Errorf("proof: %w", err)
	}
	return fetch(n, nodes)
}

// Consistency returns the RFC 6962 consistency proof that the tree of size old is a prefix of the tree of the given
// size.
func Consistency(old, size uint64, nodes Nodes) ([]Hash, error) {
	n, err := proof.Consistency(old, size)
	if err != nil {
		return nil, fmt.Errorf("proof: %w", err)
	}
	return fetch(n, nodes)
}

func fetch(n proof.Nodes, nodes Nodes) ([]Hash, error) {
	hashes, err := readAll(n.IDs, nodes)
	if err != nil {
		return nil, err
	}
	if hashes, err = n.Rehash(hashes, rfc6962.DefaultHasher.HashChildren); err != nil {
		return nil, fmt.Errorf("proof: %w", err)
	}
	all := make([]Hash, len(hashes))
	for i, h := range hashes {
		all[i] = Hash(h)
	}
	return all, nil
}

func readAll(ids []compact.NodeID, nodes Nodes) ([][]byte, error) {
	var all [][]byte
	for _, id := range ids {
		h, err := node(id, nodes)
		if err != nil {
			return nil, err
		}
		all = append(all, h[:])
	}
	return all, nil
}

// node returns the hash of the node id at any level. It computes the hash from the nearest stored level at or below it.
func node(id compact.NodeID, nodes Nodes) (Hash, error) {
	above := id.Level % TileHeight
	hashes, err := nodes(id.Level-above, id.Index<<above, 1<<above)
	if err != nil {
		return Hash{}, err
	}
	if len(hashes) != 1<<above {
		return Hash{}, errors.New("proof: a reader of nodes gave too few")
	}
	return Fold(hashes), nil
}

// Fold returns the Merkle root over hashes, such as those of a full tile. Their number must be a power of two.
func Fold(hashes []Hash) Hash {
	for len(hashes) > 1 {
		above := make([]Hash, len(hashes)/2) // do not overwrite the caller's slice
		for i := range above {
			above[i] = nodeHash(hashes[2*i], hashes[2*i+1])
		}
		hashes = above
	}
	return hashes[0]
}

// VerifyInclusion verifies that path proves leaf to be at index in the tree with the given size and root. The proof
// does not authenticate size, because a path can have the same shape in trees of different sizes: take size from a
// verified checkpoint.
func VerifyInclusion(index, size uint64, leaf Hash, path []Hash, root Hash) error {
	if err := proof.VerifyInclusion(rfc6962.DefaultHasher, index, size, leaf[:], toSlices(path), root[:]); err != nil {
		return fmt.Errorf("proof: the entry %d is not in the log of size %d: %w", index, size, oneLine(err))
	}
	return nil
}

// VerifyConsistency verifies that path proves the tree with size old and root oldRoot to be a prefix of the tree with
// the given size and root.
func VerifyConsistency(old, size uint64, path []Hash, oldRoot, root Hash) error {
	err := proof.VerifyConsistency(rfc6962.DefaultHasher, old, size, toSlices(path), oldRoot[:], root[:])
	if err == nil && old == 0 && oldRoot != hashOfNothing { // the library does not check this
		err = errors.New("the root of size 0 is not that of an empty tree")
	}
	if err != nil {
		return fmt.Errorf("proof: the log of size %d does not begin with the one of size %d: %w", size, old, oneLine(err))
	}
	return nil
}

// oneLine replaces the Merkle library's multi-line RootMismatchError by a one-line error. It returns other errors
// unchanged.
func oneLine(err error) error {
	if mismatch := (proof.RootMismatchError{}); errors.As(err, &mismatch) {
		return fmt.Errorf("the path leads to the root %x, not to %x", mismatch.CalculatedRoot, mismatch.ExpectedRoot)
	}
	return err
}

func toSlices(path []Hash) [][]byte {
	all := make([][]byte, len(path))
	for i := range path {
		all[i] = path[i][:]
	}
	return all
}
