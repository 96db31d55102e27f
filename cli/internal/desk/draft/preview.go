package draft

import (
	"cmp"
	"context"
	"fmt"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// preview asks what a draft would do once everybody has signed it, or what it did if it is booked. It compares the
// draft's figures with those at a height, unless that is 0.
func (s *Store) preview(ctx context.Context, d *Draft, since uint64) (*preview.PreviewResponse, error) {
	parts, err := d.series().PreviewParts(s.Domain)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	out, err := s.Preview(ctx, &preview.PreviewRequest{Parts: parts, SinceHeight: since})
	if err == nil && out.Verdict == preview.NotChecked && since > 0 {
		out.Outdated, err = s.Outdated(ctx, d, since)
	}
	return out, err
}

// Inspect sets the Preview of a request that this person has not asked to sign. It does not use the key.
func (s *Store) Inspect(ctx context.Context, d *Draft) (err error) {
	d.Preview, err = s.preview(ctx, d, d.Height)
	return err
}

// InspectPrepared previews the operations of a prepared transaction as a new one, to learn whether they can still
// succeed. The key signs one dry run for each prepared transaction.
func (s *Store) InspectPrepared(ctx context.Context, prepared *tx.Prepared) (*preview.PreviewResponse, error) {
	kept, ok := s.probes.Load(string(prepared.Id))
	if !ok {
		p, err := newPart(s.Domain, tx.Body{
			ChainId: s.ChainID, Party: s.Party, Reference: namePrefix + newID(), Operations: prepared.Operations,
		})
		if err == nil {
			err = s.signDry(&p)
		}
		if err != nil {
			return nil, err
		}
		kept, _ = s.probes.LoadOrStore(string(prepared.Id), p)
	}
	return s.preview(ctx, &Draft{Parts: []Part{kept.(Part)}}, 0)
}

// Foreseen returns the preview's rejection, or nil. Its Operation counts through all parts.
func (d *Draft) Foreseen() *tx.Rejection {
	if d.Preview.GetVerdict() != preview.Rejected || d.Preview.Rejection == nil {
		return nil
	}
	return d.locate(min(int(d.Preview.RejectedPart), len(d.Parts)-1), d.Preview.Rejection.Rejection())
}

// Missing returns who must still sign. Without a preview, the dry run names only the next party.
func (d *Draft) Missing() []preview.Signer {
	if missing := d.Preview.GetMissing(); missing != nil || d.Obstacle == nil || d.Held() {
		return missing
	}
	party, role := cosigning.Cosigner(d.Obstacle)
	if party == "" && role == tx.RoleUnspecified {
		party = cmp.Or(d.Obstacle.Subject, d.Sender())
	}
	return []preview.Signer{{Party: party, Role: role}}
}

// curable are the refusals, besides the temporary ones, that time or other business can end before the last person signs.
// Any other one needs a different request.
var curable = []tx.Reason{
	tx.InsufficientMoney, tx.InsufficientHolding, tx.HoldingLimit, tx.ReceivableOutstanding, tx.CompensationOwed,
	tx.MissingRight, tx.AccountRestricted, tx.TooFewPersons, tx.OpenBusiness, tx.DutyFirst,
	tx.BookTooThin, tx.BetterPriceStands, tx.OppositeOrderOpen, tx.TurnTooSoon, tx.NoBasePrice, tx.OwnOrderCrossed, tx.OrderProtected,
	tx.DayOpen, tx.DayNotReconciled, tx.StatementMissing, tx.OpeningIncomplete, tx.RootTooSoon, tx.VersionNotKnown,
	tx.NoObligation, tx.NoPreAllocation, tx.DeadlineNotPassed, tx.YearNotClosed, tx.CompensationNotDue,
	tx.MonthNotOver, tx.MonthMissing, tx.NoReport, tx.FindingOpen, tx.ObjectionOpen,
	tx.CommentsOpen, tx.CommentNotAnswered, tx.CertificatesMissing,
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
	return cmp.Or(d.Preview, new(preview.PreviewResponse)), cmp.Or(d.Refusal, d.Foreseen(), d.Obstacle), err
}
