package draft

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"carbonledger/node/api"
	_ "carbonledger/state" // declares the rules
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// dryRun asks the ledger what it would answer with this key's signature added, and sets the draft's route or refusal.
func (s *Store) dryRun(ctx context.Context, d *Draft) error {
	d.Route, d.Refusal = Send, nil
	if slices.ContainsFunc(d.Parts, func(p Part) bool { return len(p.dry) != len(p.signed.Signatures) }) {
		d.Route = Unchecked
		return nil
	}
	for i := range d.Parts {
		no, err := s.check(ctx, &d.Parts[i])
		switch {
		case err != nil:
			return err
		case d.Parts[i].Receipt != nil:
			if no != nil || i == len(d.Parts)-1 &&
				!slices.ContainsFunc(d.Parts, func(p Part) bool { return p.Receipt == nil }) {
				d.State = Answered
				return nil
			}
		case no == nil:
		case lacksSigners(no):
			d.Route = Circulate
		default:
			d.Refusal = d.locate(i, no)
			return nil
		}
	}
	return nil
}

func (s *Store) check(ctx context.Context, p *Part) (*tx.Rejection, error) {
	if !p.signedBy(s.Key.Public()) {
		var own tx.Transaction
		raw, err := tx.NewDryRun(s.Domain, &p.Body, s.Key)
		if err != nil {
			return nil, &SignerError{err}
		}
		if err := own.Unmarshal(raw); err != nil {
			return nil, err
		}
		p.dry = slices.Concat(p.dry, own.Signatures)
	}
	raw, err := (&tx.Transaction{Body: p.signed.Body, Signatures: p.dry}).Marshal()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	out, err := s.Ledger.Check(ctx, &api.CheckRequest{Transaction: raw})
	if no, refused := errors.AsType[*tx.Rejection](err); refused {
		return no, nil
	} else if err != nil {
		return nil, err
	}
	if r := &out.Receipt; r.Index > 0 && r.Height <= out.Height && bytes.Equal(r.Id, p.ID[:]) {
		p.Receipt = r // somebody has submitted this file already
	}
	return out.Receipt.Rejection(), nil
}

// lacksSigners reports whether further signatures can overcome a rejection.
func lacksSigners(no *tx.Rejection) bool {
	return no.Reason == tx.MissingSecondPerson || no.Reason == tx.MissingCosignature || no.Reason == tx.NotSignedByParty ||
		no.Reason == tx.SamePerson && no.Have < no.Want
}

// preparable reports whether colleagues can complete the operations by approving them on the ledger. They cannot if a
// rule may ask for another party's signature, or counts the signers of one transaction itself.
func preparable(operations []tx.Operation) bool {
	return !slices.ContainsFunc(operations, func(op tx.Operation) bool {
		r := rule.For(&op)
		return !r.Preparable || slices.Contains(r.Reasons, tx.MissingCosignature) || slices.Contains(r.Reasons, tx.SamePerson)
	})
}
