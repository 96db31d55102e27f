package dispute

import (
	"maps"
	"slices"

	"carbonledger/internal/doublesign"
)

// Proofs are the proofs of double signing that have not been dismissed: one for each validator at most.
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

// prove keeps a pair that this book has found, unless a recovery explains it.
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

// wants bounds the proofs to one for each validator. The first is kept, unless it is from before a current dispute and
// the new one belongs to that dispute.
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

// Filed reports whether the file of a validator's proof has been written.
func (b *Book) Filed(name string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.saved.Proofs[name].Filed
}

// SetFiled notes that a proof's file has been written.
func (b *Book) SetFiled(p doublesign.Proof) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if kept := b.saved.Proofs[p.Validator()]; kept.Height() == p.Height() {
		b.saved.Proofs[p.Validator()] = storedProof{Proof: p, Filed: true}
	}
}

// Dismiss drops a validator's proof, and refuses all others of it up to that proof's height or the head.
func (b *Book) Dismiss(p doublesign.Proof) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.saved.Proofs, p.Validator())
	b.saved.Dismissed[p.Validator()] = max(b.head.Height, p.Height())
}
