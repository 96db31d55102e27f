package query

import (
	"context"
	"fmt"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/captable"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (q *querying) obligations() *cobra.Command {
	var region, entity string
	cmd := &cobra.Command{
		Use: "obligations YEAR", Args: cobra.ExactArgs(1),
		Short: "Each company's obligation, surrender and allocation for a year (anyone)",
	}
	cmd.Flags().StringVar(&region, "region", "", "only this province")
	cmd.Flags().StringVar(&entity, "entity", "", "only this company")
	columns := []string{"entity", "region", "year", "due", "surrendered", "offset", "submitted", "short", "state", "allocated", "surplus", "completed"}
	return q.list(cmd, access.Anonymous, "obligations", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		out, err := c.ListObligations(ctx, &api.ListObligationsRequest{Year: year, Region: region, Entity: entity, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, o := range out.Obligations {
			t.Row(o.Entity, o.Region, int(o.Year), o.Due, o.Surrendered, o.Offset, o.Submitted, o.Due-o.Surrendered-o.Offset-o.Deducted, obligationState(o.State),
				o.Allocated, o.Allocated-o.Due, o.Completed)
		}
		notes, err := obligationNotes(ctx, c, year, entity, out.Obligations)
		t.Notes = append(t.Notes, notes...)
		return out.Page, err
	})
}

func obligationState(s tx.ObligationState) string {
	switch s {
	case tx.ObligationOpen:
		return "open"
	case tx.ObligationPartly:
		return "partly"
	case tx.ObligationComplete:
		return "complete"
	case tx.ObligationIncomplete:
		return "incomplete"
	case tx.ObligationSubmitted:
		return "submitted"
	case tx.ObligationLate:
		return "late"
	case tx.ObligationForced:
		return "forced"
	case tx.ObligationNoDuty:
		return "no-duty"
	}
	return s.String()
}

func (q *querying) regions() *cobra.Command {
	cmd := &cobra.Command{Use: "regions YEAR", Short: "A year's obligations by province (anyone)", Args: cobra.ExactArgs(1)}
	columns := []string{"region", "year", "entities", "complete", "due", "surrendered", "offset", "offset_entities"}
	return q.list(cmd, access.Anonymous, "regions", columns, false, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		out, err := c.ListRegionObligations(ctx, &api.ListRegionObligationsRequest{Year: year, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, r := range out.Regions {
			t.Row(r.Region, int(r.Year), r.Entities, r.Complete, r.Due, r.Surrendered, r.Offset, r.OffsetEntities)
		}
		return out.Page, nil
	})
}

func (q *querying) year() *cobra.Command {
	cmd := &cobra.Command{Use: "year YEAR", Short: "The totals of an obligation year (anyone)", Args: cobra.ExactArgs(1)}
	cmd.Long = `Show the totals of an obligation year. "allocated net" is the sum of the companies'
allocations; validators of earlier releases do not report it. "allocated" is all that was
ever issued of the vintage, including what was taken back. If the ledger counts what is used
of the vintage's cap, the last figures are those of "query instruments".`
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetYearObligation(ctx, &api.GetYearObligationRequest{Year: year, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		y := &out.Obligation
		r := output.Record{Title: "year"}
		r.Add("height", out.Height)
		r.Add("year", int(y.Year))
		r.Add("closed", y.Closed)
		r.Add("entities", y.Entities)
		r.Add("complete", y.Complete)
		r.Add("regions", y.Regions)
		r.Add("regions_complete", y.RegionsComplete)
		r.Add("due", y.Due)
		r.Add("surrendered", y.Surrendered)
		r.Add("surrendered_own_vintage", y.SurrenderedOwnVintage)
		r.Add("surrendered_older", y.SurrenderedOlder)
		r.Add("offset", y.Offset)
		r.Add("offset_entities", y.OffsetEntities)
		r.Add("offset_regions", y.OffsetRegions)
		r.Add("allocated", y.Allocated)
		if y.HasAllocatedNet {
			r.Add("allocated_net", y.AllocatedNet)
		}
		listed, err := c.ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: out.Height})
		for _, l := range listed.GetInstruments() {
			if l.Vintage == year && l.Cap != nil {
				r.Names = append(r.Names, captable.Columns...)
				r.Values = append(r.Values, captable.Row(l.Cap)...)
			}
		}
		return r, err
	})
}

func quoteRecord(u *tx.Quote) output.Record {
	r := output.Record{}
	r.Add("instrument", u.Instrument)
	r.Add("open", output.Price(u.Open))
	r.Add("high", output.Price(u.High))
	r.Add("low", output.Price(u.Low))
	r.Add("close", output.Price(u.Close))
	r.Add("previous_close", output.Price(u.PreviousClose))
	r.Add("listed_tonnes", u.ListedTonnes)
	r.Add("listed_yuan", u.ListedAmount)
	r.Add("block_tonnes", u.BlockTonnes)
	r.Add("block_yuan", u.BlockAmount)
	r.Add("bidding_tonnes", u.BiddingTonnes)
	r.Add("bidding_yuan", u.BiddingAmount)
	r.Add("trades", u.Trades)
	return r
}

func (q *querying) bulletin() *cobra.Command {
	cmd := &cobra.Command{
		Use: "bulletin DAY", Args: cobra.ExactArgs(1),
		Short: "The exchange's bulletin of a day, as the ledger computed it (anyone)",
	}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		day, err := parse.Day(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetBulletin(ctx, &api.GetBulletinRequest{Day: day, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		b := &out.Bulletin
		r := output.Record{Title: "bulletin"}
		r.Add("height", out.Height)
		r.Add("day", b.Day)
		r.Add("closed", b.Closed)
		quotes := []output.Record{quoteRecord(&b.Composite)}
		for i := range b.Instruments {
			quotes = append(quotes, quoteRecord(&b.Instruments[i]))
		}
		r.Add("year_tonnes", b.YearTonnes)
		r.Add("year_yuan", b.YearAmount)
		r.Add("cumulative_tonnes", b.CumulativeTonnes)
		r.Add("cumulative_yuan", b.CumulativeAmount)
		r.Add("quotes", quotes)
		return r, nil
	})
}

func (q *querying) bulletins() *cobra.Command {
	var from, to tx.Day
	var instruments bool
	cmd := &cobra.Command{Use: "bulletins", Short: "The bulletins of a range of days (anyone)", Args: cobra.NoArgs}
	cmd.Flags().Var(amount.DayFlag(&from), "from", "first day")
	cmd.Flags().Var(amount.DayFlag(&to), "to", "last day")
	cmd.Flags().BoolVar(&instruments, "instruments", false, "a row for each instrument besides the composite's")
	probe := quoteRecord(&tx.Quote{})
	columns := append(append([]string{"day", "closed"}, probe.Names...), "year_tonnes", "year_yuan", "cumulative_tonnes", "cumulative_yuan")
	return q.list(cmd, access.Anonymous, "bulletins", columns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListBulletins(ctx, &api.ListBulletinsRequest{From: from, To: to, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Bulletins {
			b := &out.Bulletins[i]
			quotes := []tx.Quote{b.Composite}
			if instruments {
				quotes = append(quotes, b.Instruments...)
			}
			for k := range quotes {
				row := append([]any{b.Day, b.Closed}, quoteRecord(&quotes[k]).Values...)
				t.Row(append(row, b.YearTonnes, b.YearAmount, b.CumulativeTonnes, b.CumulativeAmount)...)
			}
			t.Items++
		}
		return out.Page, nil
	})
}

func (q *querying) totals() *cobra.Command {
	cmd := &cobra.Command{Use: "totals YEAR", Short: "The trading totals of a calendar year (anyone)", Args: cobra.ExactArgs(1)}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetYearTotals(ctx, &api.GetYearTotalsRequest{Year: year, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		y := &out.Totals
		r := output.Record{Title: "totals"}
		r.Add("height", out.Height)
		r.Add("year", int(y.Year))
		r.Add("trading_days", y.TradingDays)
		r.Add("trades", y.Trades)
		r.Add("listed_tonnes", y.ListedTonnes)
		r.Add("listed_yuan", y.ListedAmount)
		r.Add("block_tonnes", y.BlockTonnes)
		r.Add("block_yuan", y.BlockAmount)
		r.Add("bidding_tonnes", y.BiddingTonnes)
		r.Add("bidding_yuan", y.BiddingAmount)
		r.Add("parties_trading", y.PartiesTrading)
		r.Add("buyers", y.Buyers)
		r.Add("sellers", y.Sellers)
		r.Add("orders", y.Orders)
		r.Add("ordered_tonnes", y.OrderedTonnes)
		r.Add("cumulative_tonnes", y.CumulativeTonnes)
		r.Add("cumulative_yuan", y.CumulativeAmount)
		r.Add("cumulative_mean_price", output.Price(Mean(y.CumulativeAmount, y.CumulativeTonnes)))
		return r, nil
	})
}

// Mean price of a tonne, half up to a fen; 0 where nothing was traded.
func Mean(amount tx.Fen, tonnes tx.Tonnes) tx.Fen {
	if tonnes == 0 {
		return 0
	}
	price, rest := amount/tx.Fen(tonnes), amount%tx.Fen(tonnes)
	if rest >= tx.Fen(tonnes)-rest {
		price++
	}
	return price
}

func (q *querying) volumes() *cobra.Command {
	cmd := &cobra.Command{
		Use: "volumes YEAR", Args: cobra.ExactArgs(1),
		Short: "A year's trading by quarter, instrument and method (anyone)",
	}
	columns := []string{"quarter", "instrument", "trades", "listed_tonnes", "listed_yuan", "block_tonnes", "block_yuan", "bidding_tonnes", "bidding_yuan"}
	return q.list(cmd, access.Anonymous, "volumes", columns, false, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		out, err := c.ListVolumes(ctx, &api.ListVolumesRequest{Year: year, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, v := range out.Volumes {
			t.Row(fmt.Sprintf("Q%d", v.Quarter), v.Instrument, v.Trades, v.ListedTonnes, v.ListedAmount, v.BlockTonnes, v.BlockAmount, v.BiddingTonnes, v.BiddingAmount)
		}
		return out.Page, nil
	})
}

func (q *querying) parameters() *cobra.Command {
	cmd := &cobra.Command{Use: "parameters", Short: "The market's parameters and their effective dates (anyone)", Args: cobra.NoArgs}
	return q.list(cmd, access.Anonymous, "parameters", []string{"name", "from", "value", "height"}, false, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListParameters(ctx, &api.ListParametersRequest{MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, v := range out.Parameters {
			t.Row(v.Name, v.From, v.Value, v.Height)
		}
		return out.Page, nil
	})
}

func (q *querying) instruments() *cobra.Command {
	cmd := &cobra.Command{Use: "instruments", Short: "The vintages, with today's price limits and caps (anyone)", Args: cobra.NoArgs}
	cmd.Long = `List the vintages, with today's price limits and caps. "used" is the net allocation plus what
auctions have sold or announced. "above cap" is the part of it that exceeds a lowered cap.
"not counted" means that the network or the validator is too old to have caps, or that the ledger
is still counting after an upgrade.`
	columns := []string{"instrument", "vintage", "from", "previous_close", "listed_lowest", "listed_highest", "block_lowest", "block_highest", "suspended"}
	columns = append(columns, captable.Columns...)
	return q.list(cmd, access.Anonymous, "instruments", columns, false, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, l := range out.Instruments {
			row := []any{l.Instrument, int(l.Vintage), l.From, output.Price(l.PreviousClose), output.Price(l.ListedLowest),
				output.Price(l.ListedHighest), output.Price(l.BlockLowest), output.Price(l.BlockHighest), l.Suspended}
			t.Row(append(row, captable.Row(l.Cap)...)...)
		}
		return out.Page, nil
	})
}

func (q *querying) calendar() *cobra.Command {
	cmd := &cobra.Command{Use: "calendar YEAR", Short: "The holidays and working weekends of a year (anyone)", Args: cobra.ExactArgs(1)}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetCalendar(ctx, &api.GetCalendarRequest{Year: year, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		r := output.Record{Title: "calendar"}
		r.Add("height", out.Height)
		r.Add("year", int(year))
		r.Add("closed", amount.Days(out.Calendar.Closed))
		r.Add("working", amount.Days(out.Calendar.Working))
		return r, nil
	})
}

func (q *querying) validators() *cobra.Command {
	cmd := &cobra.Command{Use: "validators", Short: "The validators on the ledger (anyone)", Args: cobra.NoArgs}
	columns := []string{"name", "site", "voter", "address", "node_key", "cosign_key", "incarnation_sha256", "tls_key_sha256"}
	return q.list(cmd, access.Anonymous, "validators", columns, false, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListValidators(ctx, &api.ListValidatorsRequest{MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Validators {
			v := &out.Validators[i]
			t.Row(v.Name, v.Site, v.Voter, v.Address, v.NodeKey, v.CosignKey, v.IncarnationSha256, v.TlsKeySha256)
		}
		return out.Page, nil
	})
}

func (q *querying) conservation() *cobra.Command {
	cmd := &cobra.Command{
		Use: "conservation", Short: "Check that the sums over all accounts balance (anyone)", Args: cobra.NoArgs,
		Long: `Have a node add up all accounts. Units that were brought forward or issued must equal those held,
surrendered, taken back, cancelled or carried over. Money that was brought forward or deposited
must equal that held or withdrawn. What a vintage's cap counts as used must equal the sum of its
allocations and auctions. The exit code is 1 if a sum differs.`,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return q.g.Ask(cmd, access.Known, func(ctx context.Context, c *api.Client) error {
			out, err := c.CheckConservation(ctx, &api.CheckConservationRequest{MinHeight: q.minHeight})
			if err != nil {
				return err
			}
			r := auditor.Conservation(&out.Conservation)
			if err := r.Print(cmd.OutOrStdout(), q.g.JSON); err != nil {
				return err
			}
			return notConserved(&out.Conservation)
		})
	}
	return cmd
}

func notConserved(c *tx.Conservation) error {
	if len(c.Breaks) == 0 {
		return nil
	}
	return fmt.Errorf("the accounts do not add up: %s", strings.Join(c.Breaks, "; "))
}
