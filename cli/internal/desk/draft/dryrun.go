package draft

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// dryRun asks the ledger what it would answer with this key's signature added, and sets the draft's route or refusal.
func (s *Store) dryRun(ctx context.Context, d *Draft) error {
	if err := d.series().CheckKnown(); err != nil { // every draft passes here before it can be signed
		return err
	}
	for i := range d.Parts {
		if err := s.signDry(&d.Parts[i]); err != nil {
			return err
		}
	}
	return s.assess(ctx, d)
}

// assess sets a draft's preview, and its route or refusal.
func (s *Store) assess(ctx context.Context, d *Draft) (err error) {
	d.Route, d.Refusal, d.Obstacle = Send, nil, nil
	if d.IsRecovery() {
		d.Route = Circulate
		return nil
	}
	if d.Preview, err = s.preview(ctx, d, d.Height); err != nil {
		return err
	}
	if err := s.route(ctx, d); err != nil {
		return err
	}
	waits := d.Route != Send || slices.ContainsFunc(d.Parts[0].Body.Operations, func(op tx.Operation) bool {
		return op.GetPrepare() != nil || op.GetApprove() != nil
	})
	no := d.Foreseen()
	if no == nil || d.Refusal != nil || d.State == Answered || waits && cosigning.Temporary(no) {
		return nil
	}
	if waits && slices.Contains(curable, no.Reason) {
		if version, err := s.Version(ctx); err != nil || !s.Final(d, version) {
			return err
		}
	}
	d.Refusal = no
	return nil
}

// route decides by the signatures that a draft has. It drops other people's void ones.
func (s *Store) route(ctx context.Context, d *Draft) error {
	if !d.AnsweredByPreview() && d.fromCommandLine() {
		d.Route = Unchecked
		return nil
	}
	for i := range d.Parts {
		// A dry run does not see what earlier parts compute, and would do their work again.
		continues := i > 0 && yearparts.IsPart(d.Parts[i-1].Body.Operations)
		if continues && yearparts.IsPart(d.Parts[i].Body.Operations) || i > 0 && isPage(d.Parts[i].Body.Operations) {
			continue
		}
		no, err := s.check(ctx, d, &d.Parts[i])
		all := slices.Concat(d.Parts[i].dry, d.Parts[i].signed.Signatures)
		switch void := cosigning.Void(no, all); {
		case err != nil:
			return err
		case d.Parts[i].Receipt != nil:
			if no != nil || i == len(d.Parts)-1 &&
				!slices.ContainsFunc(d.Parts, func(p Part) bool { return p.Receipt == nil }) {
				d.State = Answered
				return nil
			}
		case no == nil, continues && no.Reason == tx.WorkLimit:
		case void >= 0 && !all[void].Key.Equal(new(s.Key.Public())) && (d.State == Unsigned || len(d.Signers()) > 1):
			d.dropSigner(all[void].Key)
			return s.assess(ctx, d)
		case cosigning.LacksSigners(no), d.Inbox && cosigning.Temporary(no):
			d.Route, d.Obstacle = Circulate, cmp.Or(d.Obstacle, d.locate(i, no))
		default:
			d.Refusal = d.locate(i, no)
			return nil
		}
	}
	if slices.ContainsFunc(d.Awaited, func(party string) bool { return party != s.Party }) {
		d.Route = Circulate
	}
	return nil
}

// fromCommandLine reports whether a draft has a signature without its counterpart for a dry run.
func (d *Draft) fromCommandLine() bool {
	return slices.ContainsFunc(d.Parts, func(p Part) bool {
		return slices.ContainsFunc(p.signed.Signatures, func(s tx.Signature) bool { return !inbox.HasKey(p.dry, s.Key) })
	})
}

// AnsweredByPreview reports whether the preview has the dry run's answer too. That of an older validator has no height.
func (d *Draft) AnsweredByPreview() bool {
	return len(d.Parts) == 1 && (d.Preview.GetHeight() > 0 || d.Preview.GetVerdict() != preview.NotChecked)
}

// IsRecovery reports whether the draft is a forced recovery. No ledger can try or accept one: an operator applies its file.
func (d *Draft) IsRecovery() bool {
	operations := d.Operations()
	return len(operations) == 1 && operations[0].GetRefound() != nil
}

// isPage reports whether a transaction is a page of content whose hashes are signed before it. The ledger takes those in order.
func isPage(operations []tx.Operation) bool {
	return len(operations) == 1 && (operations[0].GetAddEditionPage() != nil || operations[0].GetBringForwardPage() != nil)
}

func (d *Draft) dropSigner(key tx.PublicKey) {
	without := func(all []tx.Signature) []tx.Signature {
		return slices.DeleteFunc(slices.Clone(all), func(s tx.Signature) bool { return s.Key.Equal(&key) })
	}
	for i := range d.Parts {
		p := &d.Parts[i]
		p.signed.Signatures, p.dry = without(p.signed.Signatures), without(p.dry)
	}
}

// signDry adds this key's signature for a dry run.
func (s *Store) signDry(p *Part) error {
	if inbox.HasKey(p.dry, s.Key.Public()) {
		return nil
	}
	raw, err := tx.NewDryRun(s.Domain, &p.Body, s.Key)
	if err != nil {
		return &SignerError{err}
	}
	var own tx.Transaction
	err = own.Unmarshal(raw)
	p.dry = slices.Concat(p.dry, own.Signatures)
	return err
}

// DryRun returns the part with the signatures that are valid only for a dry run.
func (p *Part) DryRun() ([]byte, error) {
	return (&tx.Transaction{Body: p.signed.Body, Signatures: p.dry}).Marshal()
}

// check returns the ledger's answer to the signatures that a part of a draft has.
func (s *Store) check(ctx context.Context, d *Draft, p *Part) (*tx.Rejection, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	out := &api.CheckResponse{Height: d.Preview.Height, Receipt: d.Preview.AsSigned}
	if !d.AnsweredByPreview() {
		raw, err := p.DryRun()
		if err == nil {
			out, err = s.Ledger.Check(ctx, &api.CheckRequest{Transaction: raw})
		}
		if no, refused := errors.AsType[*tx.Rejection](err); refused {
			return no, nil
		} else if err != nil {
			return nil, err
		}
	}
	if r := &out.Receipt; r.Index > 0 && r.Height <= out.Height && bytes.Equal(r.Id, p.ID[:]) {
		p.Receipt, p.Booking = r, api.BookingFound // somebody has submitted this file already
	}
	if out.Receipt.Reason == tx.WorkLimit { // earlier protocol versions cut off only the dry run
		if version, err := s.Version(ctx); err != nil || version < state.WorkLimitsSince {
			return nil, err
		}
	}
	return out.Receipt.Rejection(), nil
}

// preparable reports whether colleagues can complete the operations by approving them on the ledger. They cannot if a
// rule may ask for another party's signature, or counts the signers of one transaction itself.
func (s *Store) preparable(ctx context.Context, operations []tx.Operation, missing []preview.Signer) bool {
	return !slices.ContainsFunc(operations, func(op tx.Operation) bool {
		switch {
		case op.GetDecideObjection() != nil: // one colleague who did not confirm completes it
			return false
		case op.GetCutAllocation() != nil: // another province signs only for a company that has moved
			return len(missing) == 0 || slices.ContainsFunc(missing, func(m preview.Signer) bool { return m.Party != s.Party })
		case op.GetAddKey() != nil:
			return s.ministryAgreesToKeys(ctx)
		}
		r := rule.For(&op)
		return !r.Preparable || slices.Contains(r.Reasons, tx.MissingCosignature) || slices.Contains(r.Reasons, tx.SamePerson)
	})
}

// ministryAgreesToKeys reports whether a new key of the desk's party may need the ministry. In doubt it does, because
// a file can collect any signatures.
func (s *Store) ministryAgreesToKeys(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	role, err := s.Role(ctx)
	return err != nil || role == tx.CCERRegistry || role == tx.VerificationBody
}
