package operation

import (
	"cmp"
	"context"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// repeatOrder handles a command that finds nothing to trade with, perhaps because its first run took it. If --reference
// names an order that matches the request, it returns that operation, whose repetition gets the first receipt. Otherwise
// it returns the cause.
func repeatOrder(g *access.Flags, cmd *cobra.Command, cause error, matches func(*tx.Operation) bool) ([]tx.Operation, error) {
	reference := cmd.Flag("reference").Value.String()
	if reference == "" {
		return nil, cause
	}
	var first []tx.Operation
	// Without a key or such an order, the cause stands.
	_ = g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		out, err := c.GetOrder(ctx, &api.GetOrderRequest{Party: g.Party, Reference: reference})
		if err != nil {
			return err
		}
		o := &out.Order
		cause = fmt.Errorf(`%s is already order %d of %s, of which %s traded: nothing was signed; see "query order", or use another --reference`,
			reference, o.Number, o.Day, amount.Tonnes(o.Filled))
		sent, err := c.GetTransaction(ctx, &api.GetTransactionRequest{Id: o.OrderId})
		if err != nil {
			return err
		}
		d, err := tx.Decode(sent.Transaction)
		if err == nil && d.Body.Reference == reference && len(d.Body.Operations) == 1 && matches(&d.Body.Operations[0]) {
			first, cause = d.Body.Operations, nil
		}
		return err
	})
	return first, cause
}

// permits reports whether an operation is a taking within these terms. It comes from a node, and is about to be signed.
func (t *terms) permits(op *tx.Operation, limit tx.Fen, partial bool) bool {
	o, picks := taking.TermsOf(op), op.GetTakeOrders().GetPicks()
	if o.Kind == taking.AtBest {
		picks = []tx.Pick{{Price: o.Price, Tonnes: o.Tonnes}}
	}
	if !o.Takes() || o.Day != t.day || o.Instrument != t.instrument || o.Side != t.side || o.Partial != partial {
		return false
	}
	left := t.tonnes
	for _, p := range picks {
		if p.Tonnes <= 0 || p.Tonnes > left || t.side == tx.Buy && p.Price > limit || t.side == tx.Sell && p.Price < limit {
			return false
		}
		left -= p.Tonnes
	}
	return left == 0 || partial
}

// completes reports whether an operation is the wanted acceptance, with its missing terms filled in.
func completes(op *tx.Operation, want *tx.AcceptBlock) bool {
	o := op.GetAcceptBlock()
	return o != nil && o.Day == want.Day && o.Order == want.Order && o.Instrument == cmp.Or(want.Instrument, o.Instrument) &&
		o.Price == cmp.Or(want.Price, o.Price) && o.Tonnes == cmp.Or(want.Tonnes, o.Tonnes)
}
