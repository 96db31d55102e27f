package operation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pending"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// This file finds the transaction that the ledger has recorded under a request's reference.

// dryRunUnder signs a dry run that can only be refused. Its salt is that of this key for the reference.
func (s *Signing) dryRunUnder(cmd *cobra.Command, f *tx.Founding, reference string) ([]byte, error) {
	key, err := s.Flags.OpenKey(cmd, s.Flags.Key)
	if err != nil {
		return nil, err
	}
	nothing := tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: s.Flags.Party}}}
	body := &tx.Body{ChainId: f.ChainID, Party: s.Flags.Party, Reference: reference, Operations: []tx.Operation{nothing}}
	return tx.NewDryRun(f.Hash, body, key)
}

// firstUnder returns the ID of the transaction that has used a reference of the party, or nil.
func (s *Signing) firstUnder(cmd *cobra.Command, f *tx.Founding, reference string, patience time.Duration,
) (id []byte, err error) {
	raw, err := s.dryRunUnder(cmd, f, reference)
	if err != nil {
		return nil, err
	}
	err = s.Flags.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		out, err := c.Check(ctx, &api.CheckRequest{Transaction: raw})
		if err == nil {
			id = out.Receipt.FirstId
		}
		return err
	})
	return id, err
}

// readRecorded returns a transaction of the party from the ledger, with its receipt.
func (s *Signing) readRecorded(cmd *cobra.Command, f *tx.Founding, id []byte) (t signed, err error) {
	err = s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		out, err := c.GetTransaction(ctx, &api.GetTransactionRequest{Id: id})
		if err != nil {
			return err
		}
		verified, err := tx.NewVerifier(f.Hash).Verify(out.Transaction)
		if err != nil {
			return exit.NotRejected(err)
		}
		t = signed{id: verified.ID(), raw: out.Transaction, body: verified.Body(), recorded: &out.Receipt}
		return nil
	})
	return t, err
}

// resumeRecorded replaces a transaction by the one that has used its reference, if both are the same request.
func (s *Signing) resumeRecorded(cmd *cobra.Command, f *tx.Founding, t *signed, id []byte) {
	s.doubt = nil
	first, err := s.readRecorded(cmd, f, id)
	if err == nil && s.repeats(cmd, first.body, t.body, s.mayBeCut(first)) {
		first.kept = t.kept
		*t = first
		s.resume(cmd, t, first.body)
		return
	}
	if err == nil && s.sealedByAnotherKey(cmd, f, first.body) {
		err = errors.New("only the key that sealed a bid recognizes it")
	}
	if err == nil {
		if t.raw == nil { // after the submission, the refusal says it
			notify(cmd, "carbonledger: note: %s", describeFirst(first.recorded))
		}
		return
	}
	s.doubt = s.doubtOf(cmd, id, err)
}

// mayBeCut reports whether a recorded taking may have fewer tonnes than were typed. Picks may. So may a filled taking
// of an earlier release, which counts only if the book has nothing for a new one.
func (s *Signing) mayBeCut(first signed) bool {
	op := flat(first.body.Operations)[0]
	orders := first.recorded.Orders
	filled := len(orders) > 0 && orders[0].Filled == op.GetTakeBest().GetTonnes()
	return op.GetTakeOrders() != nil || filled && s.obstacle != nil
}

// doubtOf is the error of a request that cannot be compared with the transaction under its reference. It is nil if that
// one was refused.
func (s *Signing) doubtOf(cmd *cobra.Command, id []byte, cause error) error {
	if accepted := wasAccepted(s.Flags, cmd, id); accepted != nil && !*accepted {
		return nil
	}
	return exit.With(exit.Unknown, fmt.Errorf("the reference is used, perhaps by this request: the terms cannot be "+
		"compared (%w); before you give a new reference, see:\n  carbonledger query transaction %x", cause, id))
}

// bookedInstead returns the receipt of the transaction that has used a signed body's reference, if that is the same
// request and was accepted. Only the body's party can compare them.
func bookedInstead(g *access.Flags, cmd *cobra.Command, b *tx.Body) *answer {
	f, err := g.Founding()
	if err != nil || g.Party != b.Party || g.Key == "" {
		notify(cmd, "carbonledger: note: %s may be booked already, with another expiry or signer. "+
			"To compare the terms, give the sender's --party, --key and --genesis", b.Reference)
		return nil
	}
	s := &Signing{Flags: g, reference: b.Reference}
	id, _ := s.firstUnder(cmd, &f, b.Reference, g.Timeout)
	first, err := s.readRecorded(cmd, &f, id)
	if err != nil || first.recorded.Reason != tx.Accepted || !s.repeats(cmd, first.body, b, false) {
		return nil
	}
	return judgeRecorded(g, cmd, first)
}

func judgeRecorded(g *access.Flags, cmd *cobra.Command, t signed) *answer {
	return judge(g, cmd, seriesOf(t), &api.Answer{Receipt: *t.recorded}, t.recorded.Height)
}

func (s *Signing) sealedByAnotherKey(cmd *cobra.Command, f *tx.Founding, first *tx.Body) bool {
	if s.bid == nil || flat(first.Operations)[0].GetSealedBid().GetSession() != s.bid.Session {
		return false
	}
	raw, _ := s.dryRunUnder(cmd, f, first.Reference)
	own, err := tx.Decode(raw)
	return err != nil || !bytes.Equal(own.Body.Salt, first.Salt)
}

func describeFirst(r *tx.Receipt) string {
	if len(r.Orders) > 0 {
		return fmt.Sprintf("%s is already order %d of %s, with other terms, of which %s traded at once",
			r.Reference, r.Orders[0].Number, r.Time.Day(), amount.Tonnes(r.Orders[0].Filled))
	}
	return fmt.Sprintf("%s is already a transaction with other terms, which was %s at %s",
		r.Reference, acceptedOrRefused(r.Reason == tx.Accepted), r.Time)
}

// skipRecorded lets the rest of an interrupted series go on under its next references. It skips only as many
// transactions as can hold the operations that the command has left out.
func (s *Signing) skipRecorded(cmd *cobra.Command, f *tx.Founding) error {
	if s.reference == "" || s.out != "" || s.skipped > 0 {
		return nil
	}
	for left := pending.LeftOut(cmd); left > 0; s.skipped++ {
		id, err := s.firstUnder(cmd, f, fmt.Sprintf("%s-%d", s.reference, s.skipped+1), s.Flags.Timeout)
		if id == nil {
			return err
		}
		first, err := s.readRecorded(cmd, f, id)
		if err != nil {
			return err
		}
		left -= len(first.body.Operations)
		if left < 0 || first.recorded.Reason != tx.Accepted {
			break
		}
	}
	return nil
}
