package dispute

import (
	"bytes"
	"slices"

	"carbonledger/tx"
)

// trailLength is how many attestations a trail keeps.
const trailLength = 64

// trail holds a validator's latest attestations, among which two of one height may be found.
type trail struct {
	// top is the highest; its height is 0 if there is none.
	top    tx.Attestation
	recent []tx.Attestation
}

func (t *trail) add(a tx.Attestation) {
	sameHeight := func(kept tx.Attestation) bool { return kept.Height == a.Height }
	if a.Height > t.top.Height {
		t.top = a
	} else if slices.ContainsFunc(t.recent, sameHeight) {
		return
	}
	t.recent = append(t.recent[max(0, len(t.recent)-trailLength+1):], a)
}

// conflicting finds an attestation of the same height with another hash.
func (t *trail) conflicting(a tx.Attestation) (tx.Attestation, bool) {
	for _, kept := range t.recent {
		if kept.Height == a.Height && !bytes.Equal(kept.Hash, a.Hash) {
			return kept, true
		}
	}
	return tx.Attestation{}, false
}
