package node

import (
	"context"

	"carbonledger/genesis"
	"carbonledger/internal/policytext"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// provenRefounding returns the newest forced recovery of a log: the one that its checkpoint proves from the genesis document
// or from known, or else known, which may be nil. Whether the checkpoint itself is valid is for the caller to judge.
func provenRefounding(ctx context.Context, log audit.Log, f *tx.Founding, known *genesis.Refounding) *genesis.Refounding {
	note, err := log.Get(ctx, proof.CheckpointPath)
	if err != nil {
		return known
	}
	p, err := policytext.Initial(f, nil)
	if err == nil {
		p, err = p.Accept(known.Operation())
	}
	if err == nil {
		p, err = p.Updated(note)
	}
	if err != nil || len(p.Recoveries()) == 0 {
		return known
	}
	newest := p.Recoveries()[len(p.Recoveries())-1]
	r, err := genesis.DecodeRefounding(newest.Transaction, f.Hash)
	if err != nil {
		return known
	}
	r.Applied = newest.Applied
	return r
}
