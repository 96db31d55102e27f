package dispute

import (
	"bytes"
	"maps"
	"slices"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// Saved is the part of a Book that is persisted across restarts, as JSON.
type Saved struct {
	// Signed holds the validators' attestations. They are compared with the local history again after a restart,
	// because the replica may have been repaired meanwhile.
	Signed []signed `json:"signed,omitempty"`
	// Disputed is the lowest height that was in dispute, or 0. After a restart, receipts stay withheld until all of
	// Signed has been checked again.
	Disputed  uint64                 `json:"disputed,omitempty"`
	Proofs    map[string]storedProof `json:"proofs,omitempty"`
	Dismissed map[string]uint64      `json:"dismissed,omitempty"`
}

// signed is an attestation with the public key under which its signature was verified.
type signed struct {
	Key []byte `json:"key"`
	tx.Attestation
	// ClaimedBy names the validator that presented the attestation as evidence while it was above the local head, and
	// so could not be checked. It is empty for all other attestations.
	ClaimedBy string `json:"claimed_by,omitempty"`
}

type storedProof struct {
	doublesign.Proof
	Filed bool `json:"filed,omitempty"`
}

func (s Saved) clone() Saved {
	c := Saved{slices.Clone(s.Signed), s.Disputed, map[string]storedProof{}, map[string]uint64{}}
	maps.Copy(c.Proofs, s.Proofs)
	maps.Copy(c.Dismissed, s.Dismissed)
	return c
}

// Save returns the state to persist, from which Open resumes after a restart.
func (b *Book) Save() Saved {
	b.mu.Lock()
	defer b.mu.Unlock()
	saved := b.saved.clone()
	saved.Disputed = b.verdict.Height
	for name, s := range b.signers {
		if _, listed := b.replica.Validator(name); !listed {
			continue
		}
		if s.ours.top.Height > 0 && name != b.head.Validator {
			saved.Signed = append(saved.Signed, signed{Key: s.key, Attestation: s.ours.top})
		}
		if s.theirs.top.Height > 0 {
			saved.Signed = append(saved.Signed, signed{Key: s.key, Attestation: s.theirs.top})
		}
		for by, claim := range s.claims {
			saved.Signed = append(saved.Signed, signed{Key: s.key, Attestation: claim, ClaimedBy: by})
		}
	}
	return saved
}

// restore moves saved attestations back into the book: those whose height the replica has reached again, and all claims
// (attestations that other validators presented, and that are not yet checked).
func (b *Book) restore() {
	b.saved.Signed = slices.DeleteFunc(b.saved.Signed, func(a signed) bool {
		if a.ClaimedBy == "" && a.Height > b.head.Height {
			return false
		}
		s := b.signers[a.Validator]
		if s != nil && !bytes.Equal(s.key, a.Key) { // it has another key by now
			return true
		}
		s = b.signer(a.Validator, a.Key)
		if a.ClaimedBy != "" {
			s.claims[a.ClaimedBy] = a.Attestation
			return true
		}
		_, known := b.classify(s, a.Attestation)
		return known
	})
	if len(b.saved.Signed) == 0 {
		b.saved.Disputed = 0
	}
}
