package proof

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"carbonledger/internal/digest"
)

// A balance has few possible values, so its plain leaf hash can be reversed by trying them all. From protocol
// version 2 on, a state tree therefore holds a salted commitment in place of each value, and a proof opens only the
// commitment of the record that it is about.

// commitmentTag is the prefix of a commitment, which replaces a record's value in a blinded state tree. No real value
// has both this prefix and a commitment's length, so a blinded proof cannot be mistaken for a plain one, or the
// reverse.
const commitmentTag = "\x00blinded\x00"

// proofOpening is the number of the protobuf field that follows a blinded existence proof and opens its commitment. It
// holds the salt, then the record's value. ICS-23 libraries skip it as an unknown field.
const proofOpening protowire.Number = 15

// Blind returns a tree with the same keys as t, in which each value is replaced by a salted commitment. The salt of a
// record is HMAC-SHA-256(secret, key). Use a new secret for each root: otherwise two proofs reveal which other records
// changed between them.
func (t *StateTree) Blind(secret Hash) *StateTree {
	return &StateTree{keys: t.keys, plain: t.plain, secret: &secret}
}

// blind writes to leaves the blinded leaf hashes of the records with the given keys and unblinded leaf hashes. It works
// in place, in four passes: salt, commitment, hash of the tagged commitment, and leaf hash.
func (h *treeHasher) blind(leaves []Hash, keys [][]byte, plain []Hash) {
	h.salts.Each(leaves, func(b []byte, i int) []byte { return append(b, keys[i]...) })
	h.batch.Each(leaves, func(b []byte, i int) []byte { return append(append(b, leaves[i][:]...), plain[i][:]...) })
	h.batch.Each(leaves, func(b []byte, i int) []byte { return append(append(b, commitmentTag...), leaves[i][:]...) })
	h.batch.Each(leaves, func(b []byte, i int) []byte { return appendLeaf(b, keys[i], &leaves[i]) })
}

// Digest returns the SHA-256 of all unblinded leaf hashes, in order. Unlike the root, it cannot be computed from a
// proof.
func (t *StateTree) Digest() Hash {
	return digest.Stream(func(write func([]byte)) {
		b := make([]byte, subtreeLeaves*sha256.Size)
		for leaves := range slices.Chunk(t.plain, subtreeLeaves) {
			for i := range leaves {
				*(*Hash)(b[i*sha256.Size:]) = leaves[i]
			}
			write(b[:len(leaves)*sha256.Size])
		}
	})
}

// appendCommitment appends commitmentTag ‖ SHA-256(salt ‖ plain leaf hash).
func appendCommitment(b []byte, salt, leaf Hash) []byte {
	var both [2 * sha256.Size]byte
	copy(both[:], salt[:])
	copy(both[sha256.Size:], leaf[:])
	sum := sha256.Sum256(both[:])
	return append(append(b, commitmentTag...), sum[:]...)
}

// commit replaces e.value by its commitment, whose salt is derived from secret, and stores the salt and the real value
// in e.opening.
func (e *existence) commit(secret Hash) {
	mac := hmac.New(sha256.New, secret[:])
	_, _ = mac.Write(e.key)
	salt := mac.Sum(nil)
	commitment := appendCommitment(nil, Hash(salt), e.leaf())
	e.opening, e.value = append(salt, e.value...), commitment
}

// open returns the real value of the proven record. If e.value is a commitment, open checks e.opening against it and
// returns the value from the opening. Otherwise it returns e.value.
func (e *existence) open() ([]byte, error) {
	blinded := len(e.value) == len(commitmentTag)+sha256.Size && bytes.HasPrefix(e.value, []byte(commitmentTag))
	switch {
	case !blinded && e.opening == nil:
		return e.value, nil
	case !blinded:
		return nil, errors.New("it has an opening, but the record is not blinded")
	case len(e.opening) <= sha256.Size:
		return nil, errors.New("the record is blinded, but its salt or value is missing")
	}
	salt, value := Hash(e.opening), e.opening[sha256.Size:]
	if !bytes.Equal(appendCommitment(nil, salt, recordHash(e.key, sha256.Sum256(value))), e.value) {
		return nil, errors.New("salt and value do not match the commitment")
	}
	return value, nil
}

// LeafValue returns the value that an ICS-23 library must be given for a proof of existence: the commitment if the
// tree is blinded, else the record's value. It returns nil for a proof of absence, and verifies nothing.
func LeafValue(stateProof []byte) ([]byte, error) {
	e, _, err := decodeStateProof(stateProof)
	if err != nil || e == nil {
		return nil, err
	}
	return e.value, nil
}
