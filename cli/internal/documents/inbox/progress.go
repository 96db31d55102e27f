package inbox

import (
	"context"
	"errors"
	"slices"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

// Progress is the result of a dry run of a request's next transaction.
type Progress struct {
	// Refusal is nil if the ledger would accept the transaction.
	Refusal *tx.Rejection
	// Incomplete is set if further signatures can overcome the refusal. Party or Role then says whose, if the ledger does.
	Incomplete bool
	Party      string
	Role       tx.Role
	// Void are the keys that signed, but are revoked or not valid now.
	Void []string
	// Untried counts the signatures that came in a file without one for a dry run. They may be the missing ones.
	Untried int
	// Raw is the transaction to submit. It has the signatures that passed or, after a refusal, all that are not void.
	Raw []byte
}

// Try asks the ledger what it would answer to the first transaction that is not booked, which must exist. Submitting
// on a guess would use up the reference, and everybody would have to sign again.
func (r *Request) Try(ctx context.Context, ledger *api.Client) (p Progress, err error) {
	t := r.Series[r.Accepted]
	signatures := slices.Clone(t.Signed.Signatures)
	p.Untried = len(signatures) - len(t.Dry)
	for {
		if p.Refusal, err = t.dryRun(ctx, ledger, onlyBy(t.Dry, signatures)); err != nil {
			return p, err
		}
		if p.Refusal == nil {
			p.Raw, err = t.encode(onlyBy(signatures, t.Dry))
			return p, err
		}
		i := cosigning.Void(p.Refusal, signatures)
		if i < 0 {
			break
		}
		p.Void = append(p.Void, signatures[i].Key.String())
		signatures = slices.Delete(signatures, i, i+1)
	}
	// Only the sender sees the counts of SAME_PERSON, but here another person can always sign.
	if p.Incomplete = cosigning.LacksSigners(p.Refusal) || p.Refusal.Reason == tx.SamePerson; p.Incomplete {
		p.Party, p.Role = r.missing(p.Refusal)
	}
	p.Raw, err = t.encode(signatures)
	return p, err
}

// BookedSigners returns the keys that signed any of the transactions, according to the ledger. They can differ from
// those that a request has collected: a revoked key is left out, and others may have signed a file.
func BookedSigners(ctx context.Context, ledger *api.Client, ids []tx.ID) (keys []tx.PublicKey, err error) {
	for _, id := range ids {
		out, err := ledger.GetTransaction(ctx, &api.GetTransactionRequest{Id: id[:]})
		if api.IsDenied(err) || err == nil && len(out.Transaction) == 0 {
			return nil, errors.New("you have no read access to the whole transaction: ask its sender")
		} else if err != nil {
			return nil, err
		}
		booked, err := tx.ReadTransaction(out.Transaction)
		if err != nil {
			return nil, err
		}
		for _, s := range booked.Transaction.Signatures {
			if !slices.ContainsFunc(keys, func(key tx.PublicKey) bool { return key.Equal(&s.Key) }) {
				keys = append(keys, s.Key)
			}
		}
	}
	return keys, nil
}

// missing reads from a refusal whose signature the ledger asks for.
func (r *Request) missing(no *tx.Rejection) (string, tx.Role) {
	switch {
	case no.Reason == tx.MissingCosignature:
		return cosigning.Cosigner(no)
	case r.Involves(no.Subject):
		return no.Subject, 0
	case no.Subject == "", len(r.To) == 0:
		return r.Series.Sender(), 0
	}
	return "", 0
}

func (t *Transaction) dryRun(ctx context.Context, ledger *api.Client, signatures []tx.Signature) (*tx.Rejection, error) {
	if len(signatures) == 0 {
		return &tx.Rejection{Reason: tx.NotSignedByParty, Subject: t.Body.Party}, nil
	}
	raw, err := t.encode(signatures)
	if err != nil {
		return nil, err
	}
	out, err := ledger.Check(ctx, &api.CheckRequest{Transaction: raw})
	if no, refused := errors.AsType[*tx.Rejection](err); refused {
		return no, nil
	} else if err != nil {
		return nil, err
	}
	if out.Receipt.Reason == tx.WorkLimit { // earlier protocol versions cut off only the dry run
		if head, err := ledger.Head(ctx); err != nil || head.ProtocolVersion < state.WorkLimitsSince {
			return nil, err
		}
	}
	return out.Receipt.Rejection(), nil
}
