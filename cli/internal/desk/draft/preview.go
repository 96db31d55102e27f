package draft

import (
	"cmp"
	"context"
	"fmt"

	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// preview asks what a draft would do once everybody has signed it, or what it did if it is booked.
func (s *Store) preview(ctx context.Context, d *Draft) (*preview.PreviewResponse, error) {
	in := &preview.PreviewRequest{Parts: make([]preview.Part, len(d.Parts))}
	for i := range d.Parts {
		p := &d.Parts[i]
		var err error
		if len(p.dry) > 0 {
			in.Parts[i].DryRun, err = (&tx.Transaction{Body: p.signed.Body, Signatures: p.dry}).Marshal()
		}
		if err == nil && len(p.signed.Signatures) > 0 {
			in.Parts[i].Signed, err = p.signed.Marshal()
		}
		if err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	return s.Preview(ctx, in)
}

// Trial previews operations without keeping a draft or changing them. It also returns why the ledger would refuse
// them: the preview's rejection, or else the answer to this person's signature alone, which older validators give too.
func (s *Store) Trial(ctx context.Context, operations ...tx.Operation) (*preview.PreviewResponse, *tx.Rejection, error) {
	d := Draft{ID: newID()}
	for i := range operations {
		if name := OwnName(&operations[i]); name != nil && *name == "" {
			*name = fmt.Sprintf("%s%s-%d", namePrefix, d.ID, i+1)
			defer func() { *name = "" }()
		}
	}
	err := s.try(ctx, &d, tx.Body{Party: s.Party}, [][]tx.Operation{operations})
	if no := d.Preview.GetRejection(); no != nil {
		return d.Preview, no.Rejection(), err
	}
	return cmp.Or(d.Preview, new(preview.PreviewResponse)), cmp.Or(d.Refusal, d.Obstacle), err
}
