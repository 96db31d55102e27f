package dispute

import (
	"bytes"
	"slices"

	"carbonledger/tx"
)

// trailLength is how many recent attestations of one validator a trail keeps for detecting double signing.
const trailLength = 64

// trail holds a validator's latest attestations, so that a second signature for the same height can be detected.
type trail struct {
	// top is the attestation with the greatest height. Its height is 0 if the trail is empty.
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

// conflicting returns a recent attestation with the same height as a but another hash, and whether there is one.
func (t *trail) conflicting(a tx.Attestation) (tx.Attestation, bool) {
	for _, kept := range t.recent {
		if kept.Height == a.Height && !bytes.Equal(kept.Hash, a.Hash) {
			return kept, true
		}
	}
	return tx.Attestation{}, false
}
