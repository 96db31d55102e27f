package api

import (
	"context"

	"carbonledger/tx"
)

func (s service) Check(ctx context.Context, in *CheckRequest) (*CheckResponse, error) {
	if err := wantSize(in.Transaction); err != nil {
		return nil, refused(err, err.Error())
	}
	return read(ctx, s.Server, in, in.MinHeight, func(v View, h uint64, who *access) (*CheckResponse, error) {
		receipt, err := v.Check(in.Transaction)
		if err == nil {
			err = who.dryRun(&receipt, in.Transaction)
		}
		out := &CheckResponse{Height: h, Receipt: receipt}
		out.Explanation, out.ExplanationChinese = explain(receipt.Rejection())
		return out, err
	})
}

// dryRun clears the figures of a dry run that the reader may not read. Anybody who has the signed
// bytes can repeat it, so the reader must also be entitled to the sender's receipts.
func (a *access) dryRun(r *tx.Receipt, raw []byte) error {
	signed, e1 := a.whole(r.Party)
	owner, readable, e2 := a.figures(r, raw)
	if !signed && r.Reason == tx.BalanceDiffers {
		r.Subject = "" // it quotes the computed point
	}
	// The work would tell a hidden order from one that does not exist.
	if !signed || !readable || r.Reason == tx.UnknownOrder {
		clearFigures(r)
	} else if r.Have != 0 || r.Want != 0 {
		a.subject = a.about(owner)
	}
	return first(e1, e2)
}
