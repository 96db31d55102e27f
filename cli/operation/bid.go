package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/output"
	"carbonledger/internal/refusal"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (s *Signing) addBidFlags(cmd *cobra.Command) {
	cmd.Flags().Var(amount.YuanFlag(&s.bounds.Price), "max-price", "upper bound that validators see in place of --price")
	cmd.Flags().Var(amount.TonnesFlag(&s.bounds.Tonnes), "max-tonnes", "upper bound that validators see in place of --tonnes")
	cmd.Flags().Bool("open", false, "do not seal the bid to keepers, so that validators can read it")
	cmd.MarkFlagsMutuallyExclusive("open", "max-price")
	cmd.MarkFlagsMutuallyExclusive("open", "max-tonnes")
}

// sealBid seals the typed bid in a body if its session has keepers. It comes before anything that sends the body.
func (s *Signing) sealBid(cmd *cobra.Command, f *tx.Founding, body *tx.Body) error {
	sameChain := func(ctx context.Context, c *api.Client) error { return access.SameChain(ctx, c, f) }
	if s.offline(cmd) || s.out != "" && s.Flags.Ask(cmd, access.Anonymous, sameChain) != nil {
		keepers := func(p tx.SetParameter) bool { return p.Name == "bidding.keepers" && p.Value != "none" }
		const cause = "a bid cannot be sealed to keepers offline: give an --api that answers, or --open to let validators read it"
		if slices.ContainsFunc(f.Parameters, keepers) || s.bounds != (api.BidBounds{}) {
			return exit.Usage(errors.New(cause))
		}
		return nil // warnOfKeepers says that the bid is open
	}
	return s.Flags.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		if err := sameChain(ctx, c); err != nil {
			return err
		}
		key, err := s.Flags.OpenKey(cmd, s.Flags.Key)
		if err != nil {
			return err
		}
		op := flat(body.Operations)[0]
		sealed, terms, err := c.NewBid(ctx, body.Party, &key, op.GetBid(), s.bounds)
		switch no, refused := errors.AsType[*tx.Rejection](err); {
		case terms != nil:
			*op, s.bidTerms = sealed, *terms
		case refused:
			return exit.With(exit.Rejected, fmt.Errorf("%s: %s", no.Reason, refusal.Sentence(no).EN))
		case errors.Is(err, api.ErrBidBounds), errors.Is(err, api.ErrNoKeepers):
			return exit.Usage(err)
		}
		return err
	})
}

// typedTerms salts the typed bid's terms for a context. They match no bid if the key fails, which signing reports.
func (s *Signing) typedTerms(cmd *cobra.Command, context []byte) (terms tx.BidTerms) {
	if key, err := s.Flags.OpenKey(cmd, s.Flags.Key); err == nil {
		terms, _ = tx.NewBidTerms(s.bid.Price, s.bid.Tonnes, context, &key)
	}
	return terms
}

// unsealed returns a body as it was before sealBid, with its terms, if it has the typed bid. Other bodies are unchanged.
func (s *Signing) unsealed(cmd *cobra.Command, body *tx.Body) (_ *tx.Body, terms tx.BidTerms) {
	body = withReference(body, body.Reference) // a copy
	for _, op := range flat(body.Operations) {
		if sealed := op.GetSealedBid(); sealed != nil && s.bid != nil {
			terms = s.typedTerms(cmd, sealed.Context(body.Party))
			typedBounds := s.reference == "" || cmp.Or(s.bounds.Price, sealed.MaxPrice) == sealed.MaxPrice &&
				cmp.Or(s.bounds.Tonnes, sealed.MaxTonnes) == sealed.MaxTonnes
			if sealed.Session == s.bid.Session && typedBounds && terms.Match(body.Party, sealed) {
				op.Operation = &tx.Operation_Bid{Bid: s.bid}
			}
		}
	}
	return withReference(body, body.Reference), terms
}

// showKeepers names the keepers of each sealed bid, if a node has the keys to which it is sealed.
func (s *Signing) showKeepers(cmd *cobra.Command, f *tx.Founding, operations []tx.Operation) {
	for _, op := range flat(operations) {
		if bid := op.GetSealedBid(); bid != nil {
			keepers := "not checked, because no node (--api) confirmed this bid's keys"
			if s.reachable(cmd, f) == nil {
				_ = s.Flags.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
					out, err := c.GetSession(ctx, &api.GetSessionRequest{Session: bid.Session})
					if err == nil && slices.Equal(out.Session.Seal.Digest(), bid.Seal) {
						keepers = strings.Join(out.Session.Seal.Parties(), ", ")
					}
					return err
				})
			}
			notify(cmd, "  keepers of %s 密钥保管方: %s", bid.Session, keepers)
		}
	}
}

// addBidCode adds a sealed bid's code to the command's result.
func (s *Signing) addBidCode(r *output.Record) {
	if s.bidTerms.Tonnes != 0 {
		r.Add("bid_code", s.bidTerms.Code())
	}
}

// boundsHint is the remedy for a refusal that the bounds may have caused, or nil.
func (s *Signing) boundsHint(r *tx.Receipt) error {
	if s.bidTerms.Tonnes != 0 && bidterms.CausedByBounds(r.Reason, r.Subject) {
		return errors.New("this limit applies to the bounds of all your bids: lower them with --max-price or --max-tonnes, " +
			"or first withdraw an earlier bid")
	}
	return nil
}
