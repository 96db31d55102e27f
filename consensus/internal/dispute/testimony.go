package dispute

import (
	"bytes"
	"slices"
	"time"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// maxTestimony and maxProofs limit how many attestations and proofs Hear reads from one Testimony. The rest is ignored.
const (
	maxTestimony = 512
	maxProofs    = 32
)

// Testimony is the signed evidence that two validators exchange when their histories conflict.
type Testimony struct {
	// Ours holds attestations that match the sender's history, signed by any validator.
	Ours   []tx.Attestation   `json:"ours,omitempty"`
	Proofs []doublesign.Proof `json:"proofs,omitempty"`
	// Sign lists heights for which the sender requests the receiver's own attestation. A receiver that is below a
	// height signs its newest block instead. A 0 requests nothing.
	Sign [2]uint64 `json:"sign,omitzero"`
}

// Opposes reports whether v's highest attestation conflicts with the local history.
func (b *Book) Opposes(v tx.Validator) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.lookUp(v).divergedAt != 0
}

// Question returns the testimony that opens an exchange of evidence with the validator to. The caller must add its own
// attestation of the returned height, which the peer has reached and can therefore check.
func (b *Book) Question(to tx.Validator) (t Testimony, height uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.lookUp(to)
	t = b.testimony()
	// A validator that has signed both histories completes the proof if it signs the lower height again. One that has
	// been repaired shows that by signing the head.
	t.Sign = [2]uint64{min(s.ours.top.Height, s.theirs.top.Height), b.head.Height}
	return t, max(s.ours.top.Height, s.theirs.top.Height)
}

// Answer returns the testimony with which to reply to a peer's Question. It includes all attestations that could
// complete a proof of double signing against an excluded voter.
func (b *Book) Answer() Testimony {
	b.mu.Lock()
	defer b.mu.Unlock()
	t := b.testimony()
	for _, name := range b.verdict.Excluded {
		if _, proven := b.saved.Proofs[name]; !proven {
			t.Ours = append(t.Ours, b.signers[name].ours.recent...)
		}
	}
	return t
}

func (b *Book) testimony() Testimony {
	t := Testimony{Proofs: b.proofs()}
	for _, s := range b.signers {
		if s.ours.top.Height > 0 {
			t.Ours = append(t.Ours, s.ours.top)
		}
	}
	return t
}

// Hear records the testimony that the validator from has sent, ends the wait for it, and updates the verdict. It
// ignores attestations and proofs whose signatures are not valid.
func (b *Book) Hear(from string, t Testimony) {
	recoveries, err := b.replica.Recoveries()
	if err != nil {
		return // the next exchange repeats it
	}
	var verified []signed // outside the lock, which every block needs
	for _, a := range t.Ours[:min(len(t.Ours), maxTestimony)] {
		v, known := b.replica.Validator(a.Validator)
		if known && tx.VerifyAttestation(b.replica.Domain, &a, v.NodeKey) {
			verified = append(verified, signed{Key: v.NodeKey, Attestation: a})
		}
	}
	proofs := slices.DeleteFunc(t.Proofs[:min(len(t.Proofs), maxProofs)], func(p doublesign.Proof) bool {
		v, known := b.replica.Validator(p.Validator())
		return !known || !bytes.Equal(v.NodeKey, p.NodeKey) || p.Verify(b.replica.Domain, recoveries) != nil
	})

	b.mu.Lock()
	defer b.mu.Unlock()
	defer b.decide()
	for _, p := range proofs {
		b.keep(p)
		b.classify(b.signer(p.Validator(), p.NodeKey), p.First)
		b.classify(b.signer(p.Validator(), p.NodeKey), p.Second)
	}
	verified = slices.DeleteFunc(verified, func(s signed) bool {
		return doublesign.Voided(&s.Attestation, s.Key, &b.head, recoveries)
	})
	for _, s := range verified {
		b.classify(b.signer(s.Validator, s.Key), s.Attestation)
	}
	sender := b.signers[from]
	if sender == nil {
		return
	}
	sender.awaited = false
	if sender.divergedAt == 0 || time.Since(sender.falseClaimAt) < cooldown {
		return
	}
	for _, s := range verified {
		claims := b.signer(s.Validator, s.Key).claims
		earlier, claimed := claims[from]
		if s.Height > b.head.Height && s.Validator != from && (!claimed || s.Height < earlier.Height) {
			claims[from] = s.Attestation
		}
	}
}

// Expire stops waiting for each validator whose testimony has been outstanding for limit or longer, and updates the
// verdict.
func (b *Book) Expire(limit time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.signers {
		s.awaited = s.awaited && time.Since(s.waitedAt) < limit
	}
	b.decide()
}
