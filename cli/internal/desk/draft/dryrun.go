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

// passing are the refusals that can end while a request waits in the inbox.
var passing = []tx.Reason{tx.DayNotOpen, tx.OutsideHours, tx.TradingSuspended, tx.NotYetTraded, tx.CarryOverNotOpen}

// assess sets a draft's route or refusal by the dry-run signatures that it has. It drops other people's void ones.
func (s *Store) assess(ctx context.Context, d *Draft) (err error) {
	d.Preview = new(preview.PreviewResponse)
	if err = s.route(ctx, d); err == nil && !d.IsRecovery() && d.Refusal == nil {
		d.Preview, err = s.preview(ctx, d)
	}
	return err
}

func (s *Store) route(ctx context.Context, d *Draft) error {
	d.Route, d.Refusal, d.Obstacle = Send, nil, nil
	if d.IsRecovery() {
		d.Route = Circulate
		return nil
	}
	if slices.ContainsFunc(d.Parts, func(p Part) bool {
		return slices.ContainsFunc(p.signed.Signatures, func(s tx.Signature) bool { return !inbox.HasKey(p.dry, s.Key) })
	}) {
		d.Route = Unchecked
		return nil
	}
	for i := range d.Parts {
		// A dry run does not see what earlier parts compute, and would do their work again.
		continues := i > 0 && yearparts.IsPart(d.Parts[i-1].Body.Operations)
		if continues && yearparts.IsPart(d.Parts[i].Body.Operations) || i > 0 && isPage(d.Parts[i].Body.Operations) {
			continue
		}
		no, err := s.check(ctx, &d.Parts[i])
		dry := d.Parts[i].dry
		switch void := cosigning.Void(no, dry); {
		case err != nil:
			return err
		case d.Parts[i].Receipt != nil:
			if no != nil || i == len(d.Parts)-1 &&
				!slices.ContainsFunc(d.Parts, func(p Part) bool { return p.Receipt == nil }) {
				d.State = Answered
				return nil
			}
		case no == nil, continues && no.Reason == tx.WorkLimit:
		case void >= 0 && len(dry) > 1 && !dry[void].Key.Equal(new(s.Key.Public())):
			d.dropSigner(dry[void].Key)
			return s.route(ctx, d)
		case cosigning.LacksSigners(no), d.Inbox && slices.Contains(passing, no.Reason):
			d.Route, d.Obstacle = Circulate, cmp.Or(d.Obstacle, d.locate(i, no))
		default:
			d.Refusal = d.locate(i, no)
			return nil
		}
	}
	if slices.ContainsFunc(d.awaited, func(party string) bool { return party != s.Party }) {
		d.Route = Circulate
	}
	return nil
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

// OwnDryRun returns a part as a dry run that only this key has signed.
func (s *Store) OwnDryRun(p *Part) ([]byte, error) {
	own := s.Key.Public()
	if i := slices.IndexFunc(p.dry, func(s tx.Signature) bool { return s.Key.Equal(&own) }); i >= 0 {
		return (&tx.Transaction{Body: p.signed.Body, Signatures: p.dry[i : i+1]}).Marshal()
	}
	raw, err := tx.NewDryRun(s.Domain, &p.Body, s.Key)
	if err != nil {
		return nil, &SignerError{err}
	}
	return raw, nil
}

func (s *Store) check(ctx context.Context, p *Part) (*tx.Rejection, error) {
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
	if out.Receipt.Reason == tx.WorkLimit { // earlier protocol versions cut off only the dry run
		if version, err := s.Version(ctx); err != nil || version < state.WorkLimitsSince {
			return nil, err
		}
	}
	return out.Receipt.Rejection(), nil
}

// preparable reports whether colleagues can complete the operations by approving them on the ledger. They cannot if a
// rule may ask for another party's signature, or counts the signers of one transaction itself.
func (s *Store) preparable(ctx context.Context, operations []tx.Operation) bool {
	return !slices.ContainsFunc(operations, func(op tx.Operation) bool {
		switch {
		case op.GetDecideObjection() != nil: // one colleague who did not confirm completes it
			return false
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
