package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// marketData are the queries about trading that the ledger runs itself.
func (q *querying) marketData() []*cobra.Command {
	return []*cobra.Command{q.board(), q.tape(), q.candles(), q.offers(true), q.offers(false), q.sessions(), q.alerts(), q.feed(),
		q.biddingApplications(), q.outages(), q.books(), q.book(), q.openOrders(), q.orderEvents(), q.fees()}
}

func marketClient(c *api.Client) marketdata.MarketDataClient {
	return marketdata.NewMarketDataClient(c.Conn())
}

// optionalDay is the day in an argument; 0, for the ledger's day, if there is none.
func optionalDay(args []string, i int) (tx.Day, error) {
	if i >= len(args) {
		return 0, nil
	}
	day, err := parse.Day(args[i])
	if err != nil {
		return 0, exit.Usage(err)
	}
	return day, nil
}

// listedDay is optionalDay for the first argument. Without one, it names the ledger's day in a note of t.
func listedDay(ctx context.Context, c *api.Client, args []string, t *output.Table) (tx.Day, error) {
	if len(args) > 0 || t.Notes != nil {
		return optionalDay(args, 0)
	}
	head, err := c.Head(ctx)
	if err != nil {
		return 0, err
	}
	t.Notes = output.Lines{fmt.Sprintf("%s of %s; give DAY for another day", t.Name, head.Day)}
	return 0, nil
}

// enumWord is the end of an enumeration value's name, in lower case.
func enumWord(value fmt.Stringer) string {
	name := value.String()
	return strings.ToLower(name[strings.LastIndexByte(name, '_')+1:])
}

// wordsAfter is an enumeration value's name without its prefix, such as "not-held". The zero value has no words.
func wordsAfter(prefix string, value fmt.Stringer) string {
	name := strings.TrimSuffix(strings.TrimPrefix(value.String(), prefix), "UNSPECIFIED")
	return strings.ReplaceAll(strings.ToLower(name), "_", "-")
}

func sessionState(s *tx.BiddingSession) string { return wordsAfter("SESSION_STATE_", s.GetState()) }

func notHeldReason(s *tx.BiddingSession) string {
	return wordsAfter("NOT_HELD_REASON_", s.GetNotHeld())
}

func addSeal(r *output.Record, s *tx.BiddingSession) {
	if s.GetSeal() != nil {
		r.Add("keepers", s.Seal.Parties())
		r.Add("keys_missing", output.List(term.MissingKeepers(s)))
		r.Add("keys_due", sometime(s.Seal.KeysDue))
	}
}

func (q *querying) board() *cobra.Command {
	cmd := &cobra.Command{
		Use: "board INSTRUMENT", Args: cobra.ExactArgs(1),
		Short: "The five best prices of each side of the order book (anyone)",
		Long: `Show the five best prices of each side of the order book, best first. Each price lists its
50 oldest orders as NUMBER:TONNES. "feed" is the number of the newest market event that the
board includes.`,
		Example: "  carbonledger query board CEA23",
	}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		out, err := marketClient(c).GetBoard(ctx, &marketdata.GetBoardRequest{Instrument: args[0], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		b := &out.Board
		r := output.Record{Title: "board"}
		r.Add("height", out.Height)
		r.Add("instrument", b.Instrument)
		r.Add("day", b.Day)
		r.Add("previous_close", output.Price(b.PreviousClose))
		r.Add("last_price", output.Price(b.LastPrice))
		r.Add("suspended", b.Suspended)
		r.Add("feed", b.Feed)
		// The board works without this query, which validators of earlier releases lack.
		book, err := tradingClient(c).GetBook(ctx, &marketdata.GetBookRequest{Instrument: args[0], Limit: 1, MinHeight: out.Height})
		if err == nil && book.Status.Venue != nil {
			r.Add("phase", wordsAfter("MARKET_PHASE_", book.Status.Phase))
			venue := venueRecord(book.Status.Venue)
			r.Names, r.Values = append(r.Names, venue.Names...), append(r.Values, venue.Values...)
		}
		r.Add("sell", levelRecords(b.Sell))
		r.Add("buy", levelRecords(b.Buy))
		return r, nil
	})
}

func levelRecords(levels []tx.PriceLevel) []output.Record {
	all := []output.Record{}
	for _, l := range levels {
		var oldest []string
		for _, o := range l.Oldest {
			oldest = append(oldest, fmt.Sprintf("%d:%d", o.Order, o.Tonnes))
		}
		var r output.Record
		r.Add("price", output.Price(l.Price))
		r.Add("tonnes", l.Tonnes)
		r.Add("orders", l.Orders)
		r.Add("oldest", oldest)
		all = append(all, r)
	}
	return all
}

func (q *querying) tape() *cobra.Command {
	cmd := &cobra.Command{
		Use: "tape [DAY]", Args: cobra.MaximumNArgs(1),
		Short:   "The trade tape: a clock day's trades, without their parties (anyone)",
		Example: "  carbonledger query tape 2025-03-03 --instrument CEA23 --all --csv",
	}
	instrument := cmd.Flags().String("instrument", "", "only this vintage or CCER product")
	last := cmd.Flags().Uint32("last", 0, "only the day's `N` newest trades, counting all vintages")
	columns := []string{"number", "time", "kind", "instrument", "price", "tonnes", "auction", "failed"}
	return q.list(cmd, access.Anonymous, "trades", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			day, err := listedDay(ctx, c, args, t)
			if err != nil {
				return api.Page{}, err
			}
			out, err := marketClient(c).ListTape(ctx, &marketdata.ListTapeRequest{
				Day: day, Instrument: *instrument, Last: *last, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, r := range out.Trades {
				t.Row(r.Number, r.Time, choice.TradeKinds.Word(r.Method), r.Instrument, output.Price(r.Price), r.Tonnes, r.Auction, r.Failed)
			}
			return out.Page, nil
		})
}

func (q *querying) candles() *cobra.Command {
	cmd := &cobra.Command{
		Use: "candles INSTRUMENT [DAY]", Args: cobra.RangeArgs(1, 2),
		Short: "Open, high, low and close of listed trades, by interval (anyone)",
		Long: `Show open, high, low and close of the listed trades of DAY, by default the ledger's day.
Intervals without a trade are left out. With --every day, the candles are those of the
bulletins up to DAY, and a closed day has its official closing price, the weighted mean.`,
		Example: "  carbonledger query candles CEA23 --every 5m\n  carbonledger query candles CEA23 --every day --from 2025-01-01 --all",
	}
	every := cmd.Flags().String("every", "5m", "interval: 1m, 5m, 1h or day")
	var from tx.Day
	cmd.Flags().Var(amount.DayFlag(&from), "from", "with --every day: the first day (default: the earliest)")
	columns := []string{"start", "open", "high", "low", "close", "tonnes", "yuan"}
	return q.list(cmd, access.Anonymous, "candles", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			day, err := optionalDay(args, 1)
			if err != nil {
				return api.Page{}, err
			}
			if *every == "day" {
				return dailyCandles(ctx, c, args[0], cmp.Or(from, 1970_01_01), cmp.Or(day, 9999_12_31), p, t)
			}
			minutes, known := map[string]uint32{"1m": 1, "5m": 5, "1h": 60}[*every]
			switch {
			case !known:
				return api.Page{}, exit.Usage(fmt.Errorf("--every %q: use 1m, 5m, 1h or day", *every))
			case from != 0:
				return api.Page{}, exit.Usage(fmt.Errorf("--from needs --every day: candles of %s cover one day", *every))
			}
			out, err := marketClient(c).GetCandles(ctx, &marketdata.GetCandlesRequest{
				Instrument: args[0], Day: day, Minutes: minutes, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, k := range out.Candles {
				t.Row(k.Start, output.Price(k.Open), output.Price(k.High), output.Price(k.Low), output.Price(k.Close), k.Tonnes, k.Amount)
			}
			return api.Page{Height: out.Height, Complete: true, Counted: &api.Page_Total{Total: uint64(len(out.Candles))}}, nil
		})
}

func dailyCandles(ctx context.Context, c *api.Client, instrument string, from, to tx.Day, p pageRequest, t *output.Table) (api.Page, error) {
	// An unknown instrument would otherwise look like one without trades.
	if _, err := marketClient(c).GetBoard(ctx, &marketdata.GetBoardRequest{Instrument: instrument, MinHeight: p.minHeight}); err != nil {
		return api.Page{}, err
	}
	allowances, err := c.ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: p.minHeight})
	if err != nil {
		return api.Page{}, err
	}
	if !slices.ContainsFunc(allowances.Instruments, func(l tx.Listing) bool { return l.Instrument == instrument }) {
		return api.Page{}, exit.Usage(fmt.Errorf("the bulletins of %s have no high and low prices: use --every 1h and a day", instrument))
	}
	out, err := c.ListBulletins(ctx, &api.ListBulletinsRequest{From: from, To: to, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
	if err != nil {
		return api.Page{}, err
	}
	for _, b := range out.Bulletins {
		for _, k := range b.Instruments {
			if k.Instrument == instrument && k.ListedTonnes > 0 {
				t.Row(b.Day.Start(), output.Price(k.Open), output.Price(k.High), output.Price(k.Low), output.Price(k.Close), k.ListedTonnes, k.ListedAmount)
			}
		}
	}
	out.Page.Counted = nil // it counts days without trades too
	return out.Page, nil
}

func (q *querying) offers(public bool) *cobra.Command {
	cmd := &cobra.Command{Use: "offers [INSTRUMENT]", Args: cobra.MaximumNArgs(1), Short: "Open public block offers (anyone)"}
	identity, list := access.Anonymous, marketdata.MarketDataClient.ListOffers
	columns := []string{"order", "time", "instrument", "side", "price", "tonnes"}
	if !public {
		cmd.Use, cmd.Short = "own-offers [INSTRUMENT]", "Open block offers from or to a party (the party, exchanges, registry, ministry, auditor)"
		identity, list = access.Named, marketdata.MarketDataClient.ListOwnOffers
		columns = append(columns, "party", "addressed", "answers")
	}
	return q.list(cmd, identity, "offers", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := list(marketClient(c), ctx, &marketdata.ListOffersRequest{
				Instrument: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, o := range out.Offers {
				row := []any{o.Order, o.Time, o.Instrument, choice.Sides.Word(o.Side), output.Price(o.Price), o.Tonnes, o.Party, o.Addressed, o.Answers}
				t.Row(row[:len(columns)]...)
			}
			return out.Page, nil
		})
}

func (q *querying) sessions() *cobra.Command {
	cmd := &cobra.Command{Use: "sessions", Args: cobra.NoArgs, Short: "The bidding sessions and auctions that the ledger runs (anyone)"}
	cmd.Long = `List the bidding sessions and auctions that the ledger runs.
"query bidding-applications" lists those without a slot. An open session with "keys_due"
takes no more bids: it waits until then for the keepers in "keys_missing".`
	columns := []string{"session", "day", "from", "until", "instrument", "tonnes", "mode", "auction", "floor", "ceiling", "state", "sold", "price",
		"reason", "keepers", "keys_missing", "keys_due"}
	return q.list(cmd, access.Anonymous, "sessions", columns, true,
		func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := marketClient(c).ListSessions(ctx, &marketdata.ListSessionsRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
			if err != nil {
				return api.Page{}, err
			}
			for _, s := range out.Sessions {
				if s.Auction {
					s.Ceiling = 0 // there is none but the highest possible price
				}
				t.Row(s.Session, s.Day, s.From.String(), s.Until.String(), s.Instrument, s.Tonnes, choice.BiddingModes.Word(s.Mode),
					s.Auction, output.Price(s.Floor), output.Price(s.Ceiling), sessionState(&s), s.Sold,
					output.Price(Mean(out.Result(s.Session).Amount, s.Sold)), notHeldReason(&s),
					output.List(s.Seal.Parties()), output.List(term.MissingKeepers(&s)), sometime(s.Seal.GetKeysDue()))
			}
			return out.Page, nil
		})
}

func (q *querying) alerts() *cobra.Command {
	cmd := &cobra.Command{
		Use: "alerts [DAY]", Args: cobra.MaximumNArgs(1),
		Short: "Surveillance alerts of a day (province, exchanges, ministry, auditor)",
		Long: `Show patterns in a day's orders and trades that surveillance should look at. Alerts never
stop a trade. The exchange sets the thresholds in the alert.* parameters, and the CCER
exchange its own in alert.ccer.*. A trade at an outside CCER exchange has the number 0.`,
		Example: "  carbonledger query alerts 2025-03-03 --genesis genesis.toml --party exchange --key exchange.key",
	}
	return q.list(cmd, access.Named, "alerts", []string{"kind", "instrument", "parties", "trade", "finding"}, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			day, err := listedDay(ctx, c, args, t)
			if err != nil {
				return api.Page{}, err
			}
			out, err := marketClient(c).ListAlerts(ctx, &marketdata.ListAlertsRequest{Day: day, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
			if err != nil {
				return api.Page{}, err
			}
			for i := range out.Alerts {
				a := &out.Alerts[i]
				for k, party := range a.Parties {
					if party == "" {
						a.Parties[k] = "(another province)"
					}
				}
				t.Row(enumWord(a.Kind), a.Instrument, a.Parties, a.Trade, finding(a))
			}
			return out.Page, nil
		})
}

func finding(a *tx.Alert) string {
	value, base := amount.Tonnes(tx.Tonnes(a.Value)), amount.Tonnes(tx.Tonnes(a.Base))
	switch a.Kind {
	case tx.AlertGroup:
		return value + " traded within one corporate group"
	case tx.AlertAway:
		return fmt.Sprintf("price %s after %s", tx.Fen(a.Value), tx.Fen(a.Base))
	case tx.AlertShare:
		return "a side of " + value + " of the day's listed " + base
	case tx.AlertWithdrawn:
		return "withdrew " + value + " of " + base + " ordered"
	case tx.AlertRound:
		return "bought " + value + " from a firm to which it sold " + base
	case tx.AlertHolder:
		if a.Value == 0 { // the exchange may not read the holding
			return "is near its limit of " + base
		}
		return "holds " + value + "; its limit is " + base
	}
	return strconv.FormatInt(a.Value, 10) + " of " + strconv.FormatInt(a.Base, 10)
}
