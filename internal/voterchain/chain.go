// Package voterchain implements the validator chain: every voter set of a network, each signed by a majority of the
// one before. Whoever trusts one set can verify all later ones. docs/format.md specifies the encoding.
package voterchain

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// Key is an Ed25519 public key.
type Key [ed25519.PublicKeySize]byte

// Voter is a voting validator with its cosigning key.
type Voter struct {
	Name string
	Key  Key
}

// Signatures are indexed by the signer's position in its set.
type Signatures map[int][]byte

// Set is who signs checkpoints during one period.
type Set struct {
	// Size is the size of the log after the block that established the set.
	Size   uint64
	LogKey Key
	// Voters are in order of name.
	Voters []Voter
	// Signatures are those of the previous set's voters.
	Signatures Signatures
}

// Chain is the sets since genesis or the last forced recovery, oldest first.
type Chain []Set

// VotersOf returns the voters among validators, in order of name.
func VotersOf(validators []tx.Validator) (voters []Voter) {
	for _, v := range validators {
		if v.Voter {
			voter := Voter{Name: v.Name}
			copy(voter.Key[:], v.CosignKey)
			voters = append(voters, voter)
		}
	}
	slices.SortFunc(voters, func(a, b Voter) int { return cmp.Compare(a.Name, b.Name) })
	return voters
}

// Majority is the number of signatures that speak for the set.
func (s Set) Majority() int { return len(s.Voters)/2 + 1 }

// SameKeys reports whether two sets have the same voters and log key.
func (s Set) SameKeys(other Set) bool {
	return s.LogKey == other.LogKey && slices.Equal(s.Voters, other.Voters)
}

// Verify reports whether a signature is by the voter at a position.
func (s Set) Verify(position int, message, signature []byte) bool {
	return position >= 0 && position < len(s.Voters) && ed25519.Verify(s.Voters[position].Key[:], message, signature)
}

// signed reports whether a majority of the set signed a message. An invalid signature is an error.
func (s Set) signed(message []byte, signatures Signatures) (bool, error) {
	for position, signature := range signatures {
		if !s.Verify(position, message, signature) {
			return false, errSignature
		}
	}
	return len(signatures) >= s.Majority(), nil
}

// Last returns the newest set of a chain that is not empty.
func (c Chain) Last() Set { return c[len(c)-1] }

// Until returns the sets that a log of this size has established.
func (c Chain) Until(size uint64) Chain {
	if i := slices.IndexFunc(c, func(s Set) bool { return s.Size > size }); i >= 0 {
		return c[:i]
	}
	return c
}

// At returns the set that signs a log of this size, or the first if the chain begins later.
func (c Chain) At(size uint64) Set { return c[max(len(c.Until(size))-1, 0)] }

// Messages returns what is signed for each set. It covers all earlier sets, so a signature is valid in one place only.
func (c Chain) Messages(origin string) [][]byte {
	messages, bodies := make([][]byte, len(c)), sha256.New()
	for i := range c {
		bodies.Write(c.appendBody(nil, i))
		messages[i] = bodies.Sum([]byte(name + "\x00" + origin + "\x00"))
	}
	return messages
}

// Agrees reports whether one chain begins with the sets of the other.
func (c Chain) Agrees(other Chain) bool {
	n := min(len(c), len(other))
	return slices.EqualFunc(c[:n], other[:n], func(a, b Set) bool { return a.Size == b.Size && a.SameKeys(b) })
}

// Follow returns the last run c[from:to] that begins with a trusted set, and in which each further set is signed by
// the one before. The run is empty if no set is trusted.
func (c Chain) Follow(origin string, trusted func(i int) bool) (from, to int, err error) {
	messages := c.Messages(origin)
	for i := range c {
		signed := false
		if i > 0 && to == i {
			if signed, err = c[i-1].signed(messages[i], c[i].Signatures); err != nil {
				return 0, 0, fmt.Errorf("the change of validators at log size %d %w", c[i].Size, err)
			}
		}
		if signed {
			to++
		} else if trusted(i) {
			from, to = i, i+1
		}
	}
	return from, to, nil
}
