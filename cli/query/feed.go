package query

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// eventSource prints the events after a number.
type eventSource func(ctx context.Context, c *api.Client, args []string, after uint64, once bool) error

// stream makes the command of a numbered stream.
func (q *querying) stream(cmd *cobra.Command, a access.Identity, source eventSource) *cobra.Command {
	after := cmd.Flags().Uint64("after", 0, "start after the event with this number")
	follow := cmd.Flags().Bool("follow", false, "wait for new events until interrupted")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return q.g.Ask(cmd, a, func(ctx context.Context, c *api.Client) error {
			if err := resolveAccounts(ctx, c, cmd, args); err != nil {
				return err
			}
			if *follow {
				ctx = cmd.Context() // --timeout does not end it
			}
			err := source(ctx, c, args, *after, !*follow)
			if *follow && ctx.Err() != nil {
				return nil
			}
			return err
		})
	}
	return cmd
}

// printEvent prints one line. Number, time and kind come first, without their names.
func (q *querying) printEvent(cmd *cobra.Command, r output.Record) error {
	if q.g.JSON {
		return r.Print(cmd.OutOrStdout(), true)
	}
	const common = 3
	var words []string
	for i, name := range r.Names {
		if word := output.Cell(r.Values[i]); i < common {
			words = append(words, word)
		} else {
			words = append(words, name+"="+word)
		}
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), strings.Join(words, " "))
	return err
}

func (q *querying) feed() *cobra.Command {
	cmd := &cobra.Command{
		Use: "feed", Args: cobra.NoArgs,
		Short: "The market's events: phases, orders, trades, offers, sessions and closes (anyone)",
		Long: `Print the market's events, one on each line. They are numbered without gaps and are the same
on every node, so --after resumes anywhere. With --json, each line is a JSON object.`,
		Example: "  carbonledger query feed --after 1200 --follow",
	}
	return q.stream(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, _ []string, after uint64, once bool) error {
		in := &marketdata.MarketFeedRequest{After: after, Once: once}
		return marketdata.Follow(ctx, c, in, func(e *tx.MarketEvent) error { return q.printEvent(cmd, marketEventRecord(e)) })
	})
}

func marketEventRecord(e *tx.MarketEvent) (r output.Record) {
	r.Add("number", e.Number)
	r.Add("time", e.Time)
	r.Add("kind", enumWord(e.Kind))
	if e.Kind != tx.FeedPhase && e.Kind != tx.FeedExtension && e.Kind != tx.FeedBreak {
		r.Add("instrument", e.Instrument)
	}
	switch e.Kind {
	case tx.FeedPhase, tx.FeedBreak, tx.FeedMarket:
		r.Add("day", e.Day)
		r.Add("phase", enumWord(e.Phase))
	case tx.FeedOrder, tx.FeedOffer:
		r.Add("order", e.Order)
		r.Add("side", choice.Sides.Word(e.Side))
		r.Add("price", output.Price(e.Price))
		r.Add("tonnes", e.Tonnes)
		if e.Kind == tx.FeedOrder {
			r.Add("level_tonnes", e.LevelTonnes)
			r.Add("level_orders", e.LevelOrders)
		}
	case tx.FeedTrade, tx.FeedFailure:
		r.Add("trade", e.Trade)
		r.Add("method", choice.TradeKinds.Word(e.Method))
		r.Add("price", output.Price(e.Price))
		r.Add("tonnes", e.Tonnes)
		r.Add("auction", e.Auction)
		if e.Order != 0 {
			r.Add("order", e.Order)
			r.Add("side", choice.Sides.Word(e.Side))
		}
	case tx.FeedSession:
		r.Add("session", e.Session.GetSession())
		r.Add("state", sessionState(e.Session))
		r.Add("sold", e.Session.GetSold())
		if reason := notHeldReason(e.Session); reason != "" {
			r.Add("reason", reason)
		}
		addSeal(&r, e.Session)
	case tx.FeedExtension:
		r.Add("day", e.Day)
		r.Add("until", e.Until.String())
		addIfSet(&r, "instrument", e.Instrument)
	case tx.FeedSuspension:
		r.Add("suspended", e.Suspended)
	case tx.FeedClose:
		r.Add("price", output.Price(e.Price))
	}
	return r
}

func (q *querying) orderEvents() *cobra.Command {
	cmd := &cobra.Command{
		Use: "order-events [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Order events: placed, filled, withdrawn and more (the party, registry, ministry, auditor)",
		Long: `Print the order events of PARTY, by default your own, one on each line. They are numbered
without gaps and are the same on every node, so --after resumes anywhere. With --json, each line
is a JSON object. If "sealed" is set, price and tonnes are upper bounds.`,
		Example: "  carbonledger query order-events --after 40 --follow --party plant --key plant.key",
	}
	return q.stream(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string, after uint64, once bool) error {
		in := &marketdata.OrderEventsRequest{Party: cmp.Or(optional(args, 0), q.g.Party), After: after, Once: once}
		return marketdata.FollowOrders(ctx, c, in, func(e *tx.OrderEvent) error { return q.printEvent(cmd, orderEventRecord(e)) })
	})
}

func orderEventRecord(e *tx.OrderEvent) (r output.Record) {
	r.Add("number", e.Number)
	r.Add("time", e.Time)
	r.Add("kind", wordsAfter("ORDER_EVENT_KIND_", e.Kind))
	r.Add("day", e.Day)
	addIfSet(&r, "reference", e.Reference)
	r.Add("method", choice.TradeKinds.Word(e.Method))
	r.Add("instrument", e.Instrument)
	r.Add("side", choice.Sides.Word(e.Side))
	r.Add("price", output.Price(e.Price))
	r.Add("tonnes", e.Tonnes)
	if e.Order != 0 {
		r.Add("order", e.Order)
		r.Add("remaining", e.Remaining)
	}
	if e.Trade != 0 {
		r.Add("trade", e.Trade)
		r.Add("fee_yuan", e.Fee)
	}
	addEndCause(&r, e.Cause)
	addIfSet(&r, "session", e.Session)
	addIfSet(&r, "counterparty", e.Counterparty)
	addIfSet(&r, "answers", e.Answers)
	addIfSet(&r, "sealed", e.Sealed)
	return r
}

func addIfSet[T comparable](r *output.Record, name string, value T) {
	if value != *new(T) {
		r.Add(name, value)
	}
}
