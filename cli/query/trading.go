package query

import (
	"context"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func tradingClient(c *api.Client) marketdata.TradingClient {
	return marketdata.NewTradingClient(c.Conn())
}

func (q *querying) books() *cobra.Command {
	cmd := &cobra.Command{
		Use: "books", Args: cobra.NoArgs,
		Short: "The phase, price limits, best prices and fee rates of every order book (anyone)",
		Long: `List the order books. The last columns are about each book's market: its hours, the day whose
totals keep it shut and who must act, and until when orders from before an outage cannot be taken.`,
		Example: "  carbonledger query books --market ccer",
	}
	market := cmd.Flags().String("market", "", "only this market: allowance or ccer")
	columns := []string{"instrument", "market", "day", "phase", "matched_on_ledger", "suspended", "base_price", "lowest", "highest",
		"last_price", "best_buy", "best_sell", "least", "buy_fee", "sell_fee", "feed"}
	columns = append(columns, venueRecord(nil).Names...)
	return q.list(cmd, access.Anonymous, "books", columns, true,
		func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
			if *market != "" && *market != "allowance" && *market != "ccer" {
				return api.Page{}, exit.Usage(fmt.Errorf("--market %q: use allowance or ccer", *market))
			}
			out, err := tradingClient(c).ListBooks(ctx, &marketdata.ListBooksRequest{
				Market: *market, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, b := range out.Books {
				row := []any{b.Instrument, b.Market, b.Day, wordsAfter("MARKET_PHASE_", b.Phase), b.MatchedOnLedger,
					b.Suspended || b.MarketSuspended, output.Price(b.BasePrice), output.Price(b.Lowest), output.Price(b.Highest),
					output.Price(b.LastPrice), output.Price(b.BestBuy), output.Price(b.BestSell), b.Least, b.BuyFee, b.SellFee, out.Feed}
				t.Row(append(row, venueRecord(b.Venue).Values...)...)
			}
			return out.Page, nil
		})
}

// venueRecord describes a book's market. Its values are empty if the validator's release does not send them.
func venueRecord(v *tx.VenueStatus) (r output.Record) {
	var extended, unreconciled string
	if v.GetExtendedUntil() != 0 {
		extended = v.ExtendedUntil.String()
	}
	if v.GetUnreconciledDay() != 0 {
		unreconciled = v.UnreconciledDay.String()
	}
	r.Add("hours", v.GetHours())
	r.Add("extended_until", extended)
	r.Add("unreconciled_day", unreconciled)
	r.Add("waits_for", v.GetWaitsFor())
	r.Add("protected_until", sometime(v.GetProtectedUntil()))
	return r
}

func (q *querying) book() *cobra.Command {
	cmd := &cobra.Command{
		Use: "book INSTRUMENT", Args: cobra.ExactArgs(1),
		Short: "Every resting order of an allowance or a CCER product (anyone)",
		Long: `List buy orders and then sell orders, each by rising price and then by time. "feed" is the
position in the market feed: to keep the book current, pass it to "query feed --after".`,
		Example: "  carbonledger query book CEA23 --all",
	}
	var first uint64 // the feed position of the first page
	return q.list(cmd, access.Anonymous, "orders", []string{"order", "side", "price", "tonnes", "feed"}, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := tradingClient(c).GetBook(ctx, &marketdata.GetBookRequest{
				Instrument: args[0], Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			if t.Notes == nil {
				t.Notes = output.Lines{fmt.Sprintf("Follow it with: carbonledger query feed --after %d --follow", out.Feed)}
				first = out.Feed
			}
			for _, o := range out.Orders {
				t.Row(o.Order, choice.Sides.Word(o.Side), output.Price(o.Price), o.Tonnes, first)
			}
			return out.Page, nil
		})
}

func (q *querying) openOrders() *cobra.Command {
	cmd := &cobra.Command{
		Use: "open-orders [PARTY]", Args: cobra.MaximumNArgs(1),
		Short:   "Open orders, block offers and bids (the party, exchanges, registry, ministry, auditor)",
		Example: "  carbonledger query open-orders --party plant --key plant.key",
	}
	instrument := cmd.Flags().String("instrument", "", "only this vintage or CCER product")
	columns := []string{"order", "party", "reference", "kind", "instrument", "side", "price", "tonnes", "filled", "remaining",
		"fee_locked_yuan", "session", "to", "lapses_at", "sealed"}
	return q.list(cmd, access.Named, "orders", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := tradingClient(c).ListOpenOrders(ctx, &marketdata.ListOpenOrdersRequest{
				Party: optional(args, 0), Instrument: *instrument, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, o := range out.Orders {
				t.Row(o.Number, o.Party, o.Reference, choice.TradeKinds.Word(o.Kind), o.Instrument, choice.Sides.Word(o.Side),
					output.Price(o.LimitPrice), o.Quantity, o.Filled, o.Quantity-o.Filled, o.FeeLocked, o.Session, o.To,
					sometime(o.LapsesAt), o.Sealed)
			}
			return out.Page, nil
		})
}

func (q *querying) fees() *cobra.Command {
	cmd := &cobra.Command{
		Use: "fees [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Monthly trading fees, with VAT (the party, exchanges, registry, ministry, auditor)",
		Long: `List the fees of settled trades, for each month, payer, exchange and VAT rate. A trader sees
what it paid, and an exchange what it received.`,
		Example: "  carbonledger query fees --month 2025-03 --csv --party plant --key plant.key",
	}
	month := cmd.Flags().String("month", "", "only this month, as `YYYY-MM`")
	columns := []string{"month", "party", "market", "payee", "trades", "bought_yuan", "sold_yuan", "vat_rate", "net_yuan", "vat_yuan",
		"gross_yuan"}
	return q.list(cmd, access.Named, "statements", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			if _, err := time.Parse("2006-01", *month); *month != "" && err != nil {
				return api.Page{}, exit.Usage(fmt.Errorf("--month %q: use YYYY-MM, such as 2025-03", *month))
			}
			out, err := tradingClient(c).ListFees(ctx, &marketdata.ListFeesRequest{
				Month: *month, Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, s := range out.Statements {
				t.Row(s.Month, s.Party, s.Market, s.Payee, s.Trades, s.Bought, s.Sold, s.VatRate, s.Net, s.Vat, s.Gross)
			}
			return out.Page, nil
		})
}
