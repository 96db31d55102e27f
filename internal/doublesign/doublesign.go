// Package doublesign defines the proof that a validator has signed two histories. Validators keep it in their evidence
// directory, and anyone who knows the validator's node key can check it. It shows double signing, not intent: a replica
// that diverged by a fault and was repaired may have signed two hashes too.
package doublesign

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
)

// Proof is two attestations of one validator, with different running hashes for one height. Its file is its JSON.
type Proof struct {
	// NodeKey signed both. An attestation's name is not signed, so a verifier must check that this key is that
	// validator's.
	NodeKey []byte         `json:"node_key"`
	First   tx.Attestation `json:"first"`
	Second  tx.Attestation `json:"second"`
}

// Validator names the signer.
func (p *Proof) Validator() string { return p.First.Validator }

// Height is the height that it signed twice.
func (p *Proof) Height() uint64 { return p.First.Height }

// FilePattern matches the names of the proofs in a validator's evidence directory.
const FilePattern = "double-signing-*.json"

// FileName is the proof's name in a validator's evidence directory.
func (p *Proof) FileName() string {
	return fmt.Sprintf("double-signing-%s-%d.json", p.Validator(), p.Height())
}

// ErrVoided reports two hashes of which a forced recovery replaced one.
var ErrVoided = errors.New("a forced recovery voided one of the two hashes, so the validator was right to sign both")

// Verify checks that NodeKey has signed two hashes for one height, and that none of the recoveries explains it.
func (p *Proof) Verify(d tx.Domain, recoveries []tx.Refound) error {
	a, b := &p.First, &p.Second
	switch {
	case a.Validator != b.Validator || a.Height != b.Height:
		return errors.New("the two attestations are not of one validator and one height")
	case bytes.Equal(a.Hash, b.Hash):
		return errors.New("the two attestations have the same hash")
	case !tx.VerifyAttestation(d, a, p.NodeKey) || !tx.VerifyAttestation(d, b, p.NodeKey):
		return errors.New("a signature is not valid for this key on this network")
	case Voided(a, p.NodeKey, b, recoveries) || Voided(b, p.NodeKey, a, recoveries):
		return ErrVoided
	}
	return nil
}

// Voided reports whether an attestation may be of a block that one of the recoveries dropped. current is an
// attestation of the history that went on.
//
// An attestation names no recovery, but it has a position in Raft's log. A recovery writes its block behind the last
// entry that the continuing validator had, and each later block takes an entry. So current bounds the entry of the
// recovery from above, and whatever that validator signed earlier lies below that bound.
func Voided(a *tx.Attestation, nodeKey []byte, current *tx.Attestation, recoveries []tx.Refound) bool {
	entry := max(current.Stored.Entry, current.Stored.Executed)
	return slices.ContainsFunc(recoveries, func(r tx.Refound) bool {
		continued := slices.ContainsFunc(r.Validators, func(v tx.Validator) bool {
			return bytes.Equal(v.NodeKey, nodeKey)
		})
		if !continued || a.Height <= r.Kept.Height {
			return false
		}
		if current.Height <= r.Kept.Height { // nothing shows yet where the recovery is in the log
			return true
		}
		blocksSince := current.Height - r.Kept.Height - 1
		return a.Stored.Executed < entry-min(entry, blocksSince)
	})
}
