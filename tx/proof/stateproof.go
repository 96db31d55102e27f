package proof

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	// MaxStateProofBytes bounds an encoded state proof.
	MaxStateProofBytes = 64 << 10
	// maxStatePath bounds the number of sibling hashes in the Merkle path of a state proof.
	maxStatePath = 64
)

// Field numbers of cosmos/ics23/v1/proofs.proto.
const (
	proofExist    protowire.Number = 1 // CommitmentProof: an ExistenceProof
	proofNonexist protowire.Number = 2 // CommitmentProof: a NonExistenceProof
	existKey      protowire.Number = 1
	existValue    protowire.Number = 2
	existLeaf     protowire.Number = 3
	existPath     protowire.Number = 4
	nonexistKey   protowire.Number = 1
	nonexistLeft  protowire.Number = 2
	nonexistRight protowire.Number = 3
)

// The encodings of ICS-23's leaf and inner operations. TendermintSpec fixes everything except a sibling's hash and
// side, so they are constant byte strings.
const (
	// leafOp is the encoded ICS-23 LeafOp of TendermintSpec: hash SHA256, prehash_key NO_HASH (the default, which is
	// omitted), prehash_value SHA256, length VAR_PROTO, prefix 00.
	leafOp = "\x08\x01\x18\x01\x20\x01\x2a\x01\x00"
	// rightSibling is the start of an encoded ICS-23 InnerOp whose sibling is on the right: hash SHA256, prefix 01, and
	// a suffix that is the sibling's 32-byte hash. That hash follows.
	rightSibling = "\x08\x01\x12\x01\x01\x1a\x20"
	// leftSibling is the start of an encoded ICS-23 InnerOp whose sibling is on the left: hash SHA256, no suffix, and a
	// prefix of 01 and the sibling's 32-byte hash. That hash follows.
	leftSibling = "\x08\x01\x12\x21\x01"
)

// Prove returns an encoded cosmos.ics23.v1.CommitmentProof that the record with this key exists, or that it does not.
// It calls value to read the record or, for a proof of absence, its neighbours. A proof of absence reveals the
// neighbours' keys, and also their values unless the tree is blinded.
//
// Prove fails if value fails or returns a value that is not the one in the tree, if the proof would exceed
// MaxStateProofBytes, or if the key or the tree is empty, for which ICS-23 has no proof.
func (t *StateTree) Prove(key []byte, value func(key []byte) ([]byte, error)) ([]byte, error) {
	if len(key) == 0 || len(t.keys) == 0 {
		return nil, errors.New("state proof: ICS-23 has none for an empty key or in an empty state")
	}
	at, exists := slices.BinarySearchFunc(t.keys, key, bytes.Compare)
	var b []byte
	if exists {
		e, err := t.existence(at, value)
		if err != nil {
			return nil, err
		}
		if b = appendField(nil, proofExist, e.encode()); e.opening != nil {
			b = appendField(b, proofOpening, e.opening)
		}
	} else {
		a, err := t.absence(at, key, value)
		if err != nil {
			return nil, err
		}
		b = appendField(nil, proofNonexist, a.encode())
	}
	if len(b) > MaxStateProofBytes {
		return nil, fmt.Errorf("state proof: %d bytes for key %.64x, at most %d", len(b), key, MaxStateProofBytes)
	}
	return b, nil
}

// existence builds the existence proof for the record at index at. It calls value to read the record's value.
func (t *StateTree) existence(at int, value func([]byte) ([]byte, error)) (*existence, error) {
	key := t.keys[at]
	v, err := value(key)
	if err != nil {
		return nil, fmt.Errorf("state proof: read %x: %w", key, err)
	}
	leaf, path := t.path(at)
	e := &existence{key: key, value: v, path: path}
	if t.secret != nil {
		e.commit(*t.secret)
	}
	if e.leaf() != leaf {
		return nil, fmt.Errorf("state proof: the value of %x is not the one in the tree", key)
	}
	return e, nil
}

// absence builds the proof that key, which would be inserted at index at, is not in the tree. It calls value to read
// the neighbours' values.
func (t *StateTree) absence(at int, key []byte, value func([]byte) ([]byte, error)) (*absence, error) {
	a := &absence{key: key}
	var err error
	if at > 0 {
		if a.left, err = t.existence(at-1, value); err != nil {
			return nil, err
		}
	}
	if at < len(t.keys) {
		if a.right, err = t.existence(at, value); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// VerifyState verifies an ICS-23 proof for key against a state root. It returns the record's value, which shares memory
// with proof, or exists == false for a proof of absence. An error means that nothing is proven, and describes the first
// problem found. No proof is valid for an empty state.
//
// VerifyState accepts only TendermintSpec exactly, in the encoding that StateTree.Prove writes. ICS-23's own verifiers
// accept any leaf prefix that begins with 00, which lets the suffix of a key pass as a key.
func VerifyState(root Hash, proof, key []byte) (value []byte, exists bool, err error) {
	value, err = verifyState(root, proof, key)
	if err != nil {
		return nil, false, fmt.Errorf("state proof: %w", err)
	}
	return value, value != nil, nil
}

// verifyState verifies proof against root, and returns the value stored under key, or nil if the key is proven absent.
func verifyState(root Hash, proof, key []byte) ([]byte, error) {
	exist, absent, err := decodeStateProof(proof)
	if err != nil {
		return nil, fmt.Errorf("%w%s", err, orLater)
	}
	if absent != nil {
		return nil, absent.check(root, key)
	}
	if !bytes.Equal(exist.key, key) {
		return nil, fmt.Errorf("it is about key %.64x", exist.key)
	}
	if err := exist.check(root); err != nil {
		return nil, err
	}
	return exist.open()
}

// existence is a decoded ICS-23 ExistenceProof: a record, and the sibling hashes on the path from its leaf to the root.
type existence struct {
	key, value []byte
	path       []sibling
	opening    []byte // salt and value, if value is a commitment
}

// sibling is one step of a Merkle path (an ICS-23 InnerOp): the hash of the sibling node, and its side.
type sibling struct {
	hash Hash
	left bool // whether the sibling is the left child
}

func (e *existence) leaf() Hash { return recordHash(e.key, sha256.Sum256(e.value)) }

// check returns an error unless the record and its Merkle path hash to root.
func (e *existence) check(root Hash) error {
	node := e.leaf()
	for _, s := range e.path {
		if s.left {
			node = nodeHash(s.hash, node)
		} else {
			node = nodeHash(node, s.hash)
		}
	}
	if node != root {
		return fmt.Errorf("the record %.64x leads to root %x", e.key, node)
	}
	return nil
}

// absence is a decoded ICS-23 NonExistenceProof: existence proofs for the two neighbours of a key that has no record.
// left is nil if the key sorts before the first record, and right is nil if it sorts after the last.
type absence struct {
	key         []byte
	left, right *existence
}

// check returns an error unless a proves that key is absent under root: its neighbours must be in the tree and
// adjacent, with key between them.
func (a *absence) check(root Hash, key []byte) error {
	if !bytes.Equal(a.key, key) {
		return fmt.Errorf("it is about the absence of key %.64x", a.key)
	}
	if a.left != nil {
		if err := a.left.check(root); err != nil {
			return err
		}
		if bytes.Compare(a.left.key, key) >= 0 {
			return fmt.Errorf("the left neighbour %.64x is not before the key", a.left.key)
		}
	}
	if a.right != nil {
		if err := a.right.check(root); err != nil {
			return err
		}
		if bytes.Compare(key, a.right.key) >= 0 {
			return fmt.Errorf("the right neighbour %.64x is not after the key", a.right.key)
		}
	}
	switch {
	case a.left == nil && a.right == nil:
		return errors.New("it has neither neighbour")
	case a.left == nil && !allSiblings(a.right.path, false):
		return fmt.Errorf("the record %.64x is not the first", a.right.key)
	case a.right == nil && !allSiblings(a.left.path, true):
		return fmt.Errorf("the record %.64x is not the last", a.left.key)
	case a.left != nil && a.right != nil && !adjacent(a.left.path, a.right.path):
		return fmt.Errorf("the records %.64x and %.64x are not next to each other", a.left.key, a.right.key)
	}
	return nil
}

// allSiblings reports whether all siblings in path are on the left, or all on the right if left is false. The path of
// the last leaf has only left siblings, and that of the first leaf only right ones.
func allSiblings(path []sibling, left bool) bool {
	return !slices.ContainsFunc(path, func(s sibling) bool { return s.left != left })
}

// adjacent reports whether two Merkle paths to the same root start at neighbouring leaves: below the node where they
// diverge, left must lead to the last leaf of the left subtree, and right to the first leaf of the right subtree. In a
// tree that is not full, the paths may differ in length.
func adjacent(left, right []sibling) bool {
	l, r := len(left)-1, len(right)-1
	for l >= 0 && r >= 0 && left[l] == right[r] {
		l, r = l-1, r-1
	}
	return l >= 0 && r >= 0 && !left[l].left && right[r].left &&
		allSiblings(left[:l], true) && allSiblings(right[:r], false)
}

func appendField(b []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), value)
}

func (s sibling) encode() []byte {
	if s.left {
		return append([]byte(leftSibling), s.hash[:]...)
	}
	return append([]byte(rightSibling), s.hash[:]...)
}

func (e *existence) encode() []byte {
	b := appendField(nil, existKey, e.key)
	b = appendField(b, existValue, e.value)
	b = appendField(b, existLeaf, []byte(leafOp))
	for _, s := range e.path {
		b = appendField(b, existPath, s.encode())
	}
	return b
}

func (a *absence) encode() []byte {
	b := appendField(nil, nonexistKey, a.key)
	if a.left != nil {
		b = appendField(b, nonexistLeft, a.left.encode())
	}
	if a.right != nil {
		b = appendField(b, nonexistRight, a.right.encode())
	}
	return b
}

// cutField removes a length-delimited protobuf field from the front of b, and returns its value and the remaining
// bytes. ok is false, and rest is b, unless b begins with that field number in its shortest encoding.
func cutField(b []byte, number protowire.Number) (value, rest []byte, ok bool) {
	found, kind, n := protowire.ConsumeTag(b)
	if n < 0 || found != number || kind != protowire.BytesType {
		return nil, b, false
	}
	value, m := protowire.ConsumeBytes(b[n:])
	if m < 0 || n+m != protowire.SizeTag(number)+protowire.SizeBytes(len(value)) {
		return nil, b, false
	}
	return value, b[n+m:], true
}

// decodeStateProof decodes an ICS-23 proof of existence or of absence, and returns nil for the other kind. It accepts
// only the canonical encoding.
func decodeStateProof(b []byte) (*existence, *absence, error) {
	if len(b) > MaxStateProofBytes {
		return nil, nil, fmt.Errorf("%d bytes, at most %d", len(b), MaxStateProofBytes)
	}
	exist, rest, exists := cutField(b, proofExist)
	nonexist, rest, absent := cutField(rest, proofNonexist)
	var opening []byte
	if exists {
		opening, rest, _ = cutField(rest, proofOpening)
	}
	switch {
	case exists == absent:
		return nil, nil, errors.New("it does not begin with one proof, of existence or of absence")
	case len(rest) > 0:
		return nil, nil, fmt.Errorf("%d bytes behind the proof", len(rest))
	case absent:
		a, err := decodeAbsence(nonexist)
		return nil, a, err
	}
	e, err := decodeExistence(exist)
	if err == nil {
		e.opening = opening
	}
	return e, nil, err
}

func decodeAbsence(b []byte) (*absence, error) {
	a := new(absence)
	var ok bool
	if a.key, b, ok = cutField(b, nonexistKey); !ok || len(a.key) == 0 {
		return nil, errors.New("the proof of absence has no key")
	}
	var err error
	if left, rest, ok := cutField(b, nonexistLeft); ok {
		if a.left, err = decodeExistence(left); err != nil {
			return nil, fmt.Errorf("left neighbour: %w", err)
		}
		b = rest
	}
	if right, rest, ok := cutField(b, nonexistRight); ok {
		if a.right, err = decodeExistence(right); err != nil {
			return nil, fmt.Errorf("right neighbour: %w", err)
		}
		b = rest
	}
	if len(b) > 0 {
		return nil, fmt.Errorf("%d bytes that are no neighbour", len(b))
	}
	return a, nil
}

func decodeExistence(b []byte) (*existence, error) {
	e := new(existence)
	var ok bool
	if e.key, b, ok = cutField(b, existKey); !ok || len(e.key) == 0 {
		return nil, errors.New("the record has no key")
	}
	if e.value, b, ok = cutField(b, existValue); !ok || len(e.value) == 0 {
		return nil, errors.New("the record has no value")
	}
	leaf, b, ok := cutField(b, existLeaf)
	if !ok || string(leaf) != leafOp {
		return nil, fmt.Errorf("the leaf operation is %.64x, not %x", leaf, leafOp)
	}
	for len(b) > 0 {
		op, rest, ok := cutField(b, existPath)
		if !ok {
			return nil, fmt.Errorf("%d bytes that are no step of the path", len(b))
		}
		if len(e.path) == maxStatePath {
			return nil, fmt.Errorf("the path has more than %d steps", maxStatePath)
		}
		s, ok := decodeSibling(op)
		if !ok {
			return nil, fmt.Errorf("step %d, %.64x, is not SHA-256 of 01 and two nodes", len(e.path), op)
		}
		e.path, b = append(e.path, s), rest
	}
	return e, nil
}

func decodeSibling(op []byte) (s sibling, ok bool) {
	hash, ok := bytes.CutPrefix(op, []byte(rightSibling))
	if !ok {
		hash, s.left = bytes.CutPrefix(op, []byte(leftSibling))
		ok = s.left
	}
	if !ok || len(hash) != sha256.Size {
		return sibling{}, false
	}
	s.hash = Hash(hash)
	return s, true
}
