package query

import (
	"context"
	"errors"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/cli/receipt"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (q *querying) cancellations() *cobra.Command {
	cmd := &cobra.Command{
		Use: "cancellations", Args: cobra.NoArgs,
		Short: "CCER cancellations, with their purpose and obligation year (anyone)",
	}
	var owner string
	cmd.Flags().StringVar(&owner, "owner", "", "only this owner's")
	columns := []string{"cancellation", "owner", "batch", "tonnes", "for", "day", "booked"}
	return q.list(cmd, access.Anonymous, "cancellations", columns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListCancellations(ctx, &api.ListCancellationsRequest{Owner: owner, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, o := range out.Cancellations {
			t.Row(o.Cancellation, o.Owner, o.Batch, o.Tonnes, choice.CancelKinds.Word(o.Kind), o.Day, int(o.Booked))
		}
		return out.Page, nil
	})
}

func (q *querying) reductions() *cobra.Command {
	cmd := &cobra.Command{Use: "reductions", Short: "Issued batches of CCER (anyone)", Args: cobra.NoArgs}
	columns := []string{"batch", "project", "tonnes", "cancelled", "document", "old", "origin"}
	return q.list(cmd, access.Anonymous, "reductions", columns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListReductions(ctx, &api.ListReductionsRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, r := range out.Reductions {
			t.Row(r.Batch, r.Project, r.Tonnes, r.Cancelled, r.Document, r.Old, origin(r.ProjectNumber))
		}
		return out.Page, nil
	})
}

const ccerReaders = "(the party, its province, registries, CCER exchange, ministry, auditor)"

func (q *querying) ccer() *cobra.Command {
	var at string
	cmd := &cobra.Command{
		Use: "ccer [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "CCER holdings: free, locked, pledged, frozen " + ccerReaders,
		Long: `List CCER holdings by party and batch, each with its total and its free, locked, pledged and frozen
tonnes. "query reduction-holdings" lists the same holdings with only the total.`,
	}
	cmd.Flags().StringVar(&at, "at", "", "as of a height, or of the end of a day")
	columns := []string{"party", "batch", "tonnes", "free", "locked", "pledged", "frozen"}
	return q.list(cmd, access.Named, "holdings", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		w, err := receipt.ParseWhen("at", at)
		if err != nil {
			return api.Page{}, err
		}
		if err := w.Sure(ctx, q.g, c); err != nil {
			return api.Page{}, err
		}
		out, err := c.ListReductionHoldings(ctx, &api.ListReductionHoldingsRequest{
			Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight, AtHeight: w.Height, AtTime: w.Time,
		})
		if err != nil {
			return api.Page{}, err
		}
		if at != "" && !out.Past {
			return api.Page{}, errors.New("--at: this node runs an earlier release, which has only today's CCER: ask another one")
		}
		splits := map[[2]string]tx.Holding{}
		for _, split := range out.Encumbered {
			splits[[2]string{split.Party, split.Instrument}] = split
		}
		for _, h := range out.Holdings {
			split, encumbered := splits[[2]string{h.Party, h.Batch}]
			if !encumbered {
				split.RegistryAvailable = h.Tonnes
			}
			t.Row(h.Party, h.Batch, h.Tonnes, split.RegistryAvailable, split.Locked, split.Pledged, split.Frozen)
		}
		t.Hide(len(out.Holdings), out.Page.Hidden, nil)
		return out.Page, nil
	})
}

// noteCCER tells whoever asks for past holdings that the allowances are not all, unless the party is known to have had no CCER.
func noteCCER(ctx context.Context, cmd *cobra.Command, c *api.Client, party, at string, height uint64) {
	out, err := c.ListReductionHoldings(ctx, &api.ListReductionHoldingsRequest{Party: party, Limit: 1, AtHeight: height})
	if api.IsDenied(err) || err == nil && out.Past && len(out.Holdings) == 0 && out.Page.Complete {
		return
	}
	command := strings.TrimSpace("query ccer " + party)
	cmd.PrintErrf("carbonledger: note: these are only the allowances: \"%s --at %s\" lists the CCER\n", command, at)
}

func (q *querying) freezes() *cobra.Command {
	cmd := &cobra.Command{
		Use: "freezes [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Units frozen by courts (the party, its province, court, registries, ministry, auditor)",
		Long: `List the freezes that you may read, or those of one party. A court leaves out PARTY, and gets
the freezes that it ordered. "tonnes" are frozen now. "shortfall" is what a freeze could not
take, because the holder had already sold it.`,
	}
	columns := []string{"document", "party", "instrument", "tonnes", "court", "shortfall"}
	return q.list(cmd, access.Named, "freezes", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListFreezes(ctx, &api.ListFreezesRequest{Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		sold := map[string]tx.Tonnes{}
		for _, s := range out.Shortfalls {
			sold[s.Document] = s.Tonnes
		}
		for _, f := range out.Freezes {
			t.Row(f.Document, f.Party, f.Instrument, f.Tonnes, f.Court, sold[f.Document])
		}
		return out.Page, nil
	})
}

func (q *querying) pledges() *cobra.Command {
	cmd := &cobra.Command{
		Use: "pledges [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Pledges by or to a party (the party, its province, registries, ministry, auditor)",
	}
	columns := []string{"registration", "pledgor", "pledgee", "instrument", "tonnes", "condition", "released"}
	return q.list(cmd, access.Named, "pledges", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListPledges(ctx, &api.ListPledgesRequest{Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, o := range out.Pledges {
			t.Row(o.Registration, o.Pledgor, o.Pledgee, o.Instrument, o.Tonnes, o.Condition, o.Released)
		}
		return out.Page, nil
	})
}

func (q *querying) carryOver() *cobra.Command {
	cmd := &cobra.Command{
		Use: "carry-over COMPANY", Args: cobra.ExactArgs(1),
		Short: "The carry-over limit and its basis (company, its province, registry, ministry, auditor)",
	}
	return q.one(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		out, err := c.GetCarryOver(ctx, &api.GetCarryOverRequest{Entity: args[0], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		s := &out.Standing
		r := output.Record{Title: "carry-over"}
		r.Add("height", out.Height)
		r.Add("entity", s.Entity)
		r.Add("sold", s.Sold)
		r.Add("bought", s.Bought)
		r.Add("net_sales", s.NetSales)
		r.Add("maximum", s.Maximum)
		r.Add("held_at_year_end", s.Held)
		r.Add("applied", s.Applied)
		left := max(0, min(s.Maximum, s.Held)-s.Applied)
		if s.Missed != 0 {
			left = 0
		}
		r.Add("left", left)
		r.Add("missed_year", int(s.Missed))
		return r, nil
	})
}

func (q *querying) risks() *cobra.Command {
	var region, entity, standing string
	cmd := &cobra.Command{
		Use: "risks YEAR", Args: cobra.ExactArgs(1),
		Short:   "Shortfalls, and who has not applied (company, its province, registry, ministry, auditor)",
		Example: "  carbonledger query risks 2023 --standing not-applied --party hubei --key hubei.key --genesis genesis.toml",
	}
	cmd.Flags().StringVar(&standing, "standing", "", "only those "+choice.Standings.String())
	cmd.Flags().StringVar(&region, "region", "", "only this province")
	cmd.Flags().StringVar(&entity, "entity", "", "only this company")
	columns := []string{"entity", "region", "due", "covered", "usable", "frozen", "reductions", "money_yuan", "gap", "days_left", "risk", "standing", "submitted"}
	return q.list(cmd, access.Named, "risks", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		var of tx.Standing
		if standing != "" {
			if of, err = choice.Standings.Parse("standing", standing); err != nil {
				return api.Page{}, exit.Usage(err)
			}
		}
		out, err := c.ListRisks(ctx, &api.ListRisksRequest{Year: year, Region: region, Entity: entity, Standing: of, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, r := range out.Risks {
			t.Row(r.Entity, r.Region, r.Due, r.Covered, r.Usable, r.Frozen, r.Reductions, r.Money, r.Gap, r.DaysLeft, choice.RiskClasses.Word(r.Class), choice.Standings.Word(r.Standing), r.Submitted)
		}
		t.Hide(len(out.Risks), out.Page.Hidden, map[string]string{"money": "money_yuan"})
		return out.Page, nil
	})
}

func (q *querying) penalty() *cobra.Command {
	cmd := &cobra.Command{
		Use: "penalty COMPANY YEAR", Args: cobra.ExactArgs(2),
		Short: "The range of the fine for a shortfall (company, its province, registry, ministry, auditor)",
		Long: `Show the range of the fine for a company's shortfall, and what its next allocation may lose. The fine
is 5 to 10 times the average price of the month before the deadline (Interim Regulations, Art. 24).
That month has two interpretations: the parameter fine.window selects one, and the other is shown too.

The fine is unknown if nothing was traded in that month, or if the month began before the ledger took
over from an earlier system. The ledger only computes the range; the province sets the fine.`,
	}
	return q.one(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		year, err := amount.ParseYear(args[1])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetPenalty(ctx, &api.GetPenaltyRequest{Entity: args[0], Year: year, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		p := &out.Penalty
		r := output.Record{Title: "penalty"}
		r.Add("height", out.Height)
		r.Add("entity", p.Entity)
		r.Add("year", int(p.Year))
		r.Add("unsurrendered", p.Unsurrendered)
		r.Add("month_tonnes", p.MonthTonnes)
		r.Add("month_yuan", p.MonthAmount)
		r.Add("average_price", output.Price(p.AveragePrice))
		q.addFine(&r, "", p)
		r.Add("deduction", p.Deduction)
		r.Add("first", p.First)
		r.Add("last", p.Last)
		if o := p.Other; o != nil {
			r.Add("or_first", o.First)
			r.Add("or_last", o.Last)
			r.Add("or_average_price", output.Price(o.AveragePrice))
			q.addFine(&r, "or_", o)
		}
		return r, nil
	})
}

// addFine adds the range of a fine. Without an average price there is none; in JSON the amounts stay 0.00.
func (q *querying) addFine(r *output.Record, prefix string, p *tx.Penalty) {
	var least, most any = p.Least, p.Most
	known := p.MonthTonnes > 0
	if !known && !q.g.JSON {
		least, most = output.Missing("not known: the ledger lacks the trades of those days"), output.Missing("not known")
	}
	r.Add(prefix+"least_yuan", least)
	r.Add(prefix+"most_yuan", most)
	r.AddJSON(prefix+"known", known)
}
