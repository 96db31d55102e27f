package audit

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"carbonledger/internal/doublesign"
	"carbonledger/tx"
)

// DoubleSigning is a verified proof that a validator signed two running hashes for one height. It does not fail an
// audit, because a replica that diverged by a fault and was repaired has signed two hashes too.
type DoubleSigning struct {
	Validator string
	Height    uint64
	// Proof is the text of the proof's file.
	Proof string
}

// proofTimeout bounds the wait for the validators' proofs of double signing.
const proofTimeout = 3 * time.Second

// fetchProofs asks the validators that gave a checkpoint for their proofs of double signing. Earlier releases serve none.
func fetchProofs(ctx context.Context, heads []head) []doublesign.Proof {
	ctx, cancel := context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	lists := make([][]doublesign.Proof, len(heads))
	var asked sync.WaitGroup
	for i, h := range heads {
		if isCopy(h.log) {
			continue
		}
		asked.Go(func() {
			if text, err := h.log.Get(ctx, doublesign.Path); err == nil {
				lists[i], _ = doublesign.Parse(text)
			}
		})
	}
	asked.Wait()
	return slices.Concat(lists...)
}

// addDoubleSigning reports the proofs that hold for a validator which the audited ledger has had.
func (a *auditor) addDoubleSigning(proofs []doublesign.Proof) error {
	if len(proofs) == 0 {
		return nil
	}
	v, err := a.ledger.View()
	if err != nil {
		return err
	}
	defer v.Close()
	lists, err := v.ValidatorsSince(0)
	refoundings, unread := v.Refoundings()
	if err != nil || unread != nil {
		return errors.Join(err, unread)
	}
	if len(refoundings) < int(a.o.Refounding.GetNumber()) {
		return nil // the audit ended before a recovery that may explain a proof
	}
	var recoveries []tx.Refound
	for _, r := range refoundings {
		recoveries = append(recoveries, r.Refound)
	}
	trusted := slices.Concat(lists...)
	for _, p := range proofs {
		listed := func(d DoubleSigning) bool { return d.Validator == p.Validator() && d.Height == p.Height() }
		unproven := p.Attribute(a.o.Founding.Hash, trusted, recoveries)
		if unproven != nil || slices.ContainsFunc(a.report.DoubleSigning, listed) {
			continue
		}
		text, _ := json.Marshal(p) // it was read from JSON
		a.report.DoubleSigning = append(a.report.DoubleSigning, DoubleSigning{p.Validator(), p.Height(), string(text)})
	}
	return nil
}
