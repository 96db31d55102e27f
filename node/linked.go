package node

import (
	"context"

	"carbonledger/genesis"
	"carbonledger/internal/policytext"
	"carbonledger/node/audit"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// provenRefounding returns the newest forced recovery that the log's checkpoint proves, starting from the genesis
// document or from the recovery known. If it proves none, the result is known, which may be nil. The caller must verify
// the checkpoint itself.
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
