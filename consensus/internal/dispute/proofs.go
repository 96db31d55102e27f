package dispute

import (
	"maps"
	"slices"

	"carbonledger/internal/doublesign"
)

// Proofs returns the proofs of double signing that have not been dismissed, at most one for each validator.
func (b *Book) Proofs() []doublesign.Proof {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.proofs()
}

func (b *Book) proofs() (all []doublesign.Proof) {
	for _, name := range slices.Sorted(maps.Keys(b.saved.Proofs)) {
		all = append(all, b.saved.Proofs[name].Proof)
	}
	return all
}

// prove stores two conflicting attestations as a proof of double signing, unless a forced recovery explains the
// conflict or the book has no use for the proof.
func (b *Book) prove(p doublesign.Proof) {
	if !b.wants(&p) {
		return
	}
	if recoveries, err := b.replica.Recoveries(); err == nil && p.Verify(b.replica.Domain, recoveries) == nil {
		b.keep(p)
	}
}

func (b *Book) keep(p doublesign.Proof) {
	if b.wants(&p) {
		b.saved.Proofs[p.Validator()] = storedProof{Proof: p}
		b.replica.Changed()
	}
}

// wants reports whether the proof of double signing p should be stored. The book keeps one proof per validator, and
// none at or below a dismissed height. The first proof stays, unless it predates a current dispute and p belongs to
// that dispute.
func (b *Book) wants(p *doublesign.Proof) bool {
	old, proven := b.saved.Proofs[p.Validator()]
	if !proven {
		return p.Height() > b.saved.Dismissed[p.Validator()]
	}
	for name, s := range b.signers {
		floor := s.ours.top.Height
		if s.divergedAt != 0 && name != p.Validator() && old.Height() <= floor && floor < p.Height() {
			return true
		}
	}
	return false
}

// Filed reports whether the proof of double signing against the named validator has been written to a file.
func (b *Book) Filed(name string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.saved.Proofs[name].Filed
}

// SetFiled records that the proof of double signing p has been written to a file.
func (b *Book) SetFiled(p doublesign.Proof) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if kept := b.saved.Proofs[p.Validator()]; kept.Height() == p.Height() {
		b.saved.Proofs[p.Validator()] = storedProof{Proof: p, Filed: true}
	}
}

// Dismiss drops the proof of double signing against p's validator. Further proofs against that validator are ignored up
// to p's height or the current head, whichever is higher.
func (b *Book) Dismiss(p doublesign.Proof) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.saved.Proofs, p.Validator())
	b.saved.Dismissed[p.Validator()] = max(b.head.Height, p.Height())
}
