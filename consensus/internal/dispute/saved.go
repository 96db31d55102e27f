package dispute

import (
	"bytes"
	"maps"
	"slices"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// Saved is the part of a book that outlasts a restart, as JSON.
type Saved struct {
	// Signed is classified again after a restart, because the replica may have been repaired meanwhile.
	Signed []signed `json:"signed,omitempty"`
	// Disputed is the height of the verdict. It withholds receipts until Signed is classified.
	Disputed  uint64                 `json:"disputed,omitempty"`
	Proofs    map[string]storedProof `json:"proofs,omitempty"`
	Dismissed map[string]uint64      `json:"dismissed,omitempty"`
}

// signed is a verified attestation.
type signed struct {
	Key []byte `json:"key"`
	tx.Attestation
	// ClaimedBy is the opponent that showed it, if it is a claim.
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

// Save returns what Open needs.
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

// restore takes the saved attestations that the replica has reached again, and all claims.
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
