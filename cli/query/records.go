package query

import (
	"context"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (q *querying) order() *cobra.Command {
	cmd := &cobra.Command{
		Use: "order PARTY REFERENCE", Args: cobra.ExactArgs(2),
		Short: "One order and its filled amount (the party, exchanges, registry, ministry, auditor)",
		Long:  `Show one order. If it is "sealed", its limit and quantity are only upper bounds.`,
	}
	return q.one(cmd, access.Named, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		out, err := c.GetOrder(ctx, &api.GetOrderRequest{Party: args[0], Reference: args[1], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		o := &out.Order
		r := output.Record{Title: "order"}
		r.Add("height", out.Height)
		r.Add("party", o.Party)
		r.Add("reference", o.Reference)
		r.Add("order_id", o.OrderId)
		r.Add("number", o.Number)
		r.Add("day", o.Day)
		r.Add("kind", choice.TradeKinds.Word(o.Kind))
		r.Add("session", o.Session)
		r.Add("side", choice.Sides.Word(o.Side))
		r.Add("instrument", o.Instrument)
		r.Add("limit", output.Price(o.LimitPrice))
		r.Add("quantity", o.Quantity)
		addIfSet(&r, "sealed", o.Sealed)
		r.Add("filled", o.Filled)
		r.Add("state", choice.OrderStates.Word(o.State))
		r.Add("key", o.Key.String())
		if o.Cut > 0 {
			r.Add("cut", o.Cut)
		}
		addEndCause(&r, o.EndCause)
		addIfSet(&r, "fee_locked_yuan", o.FeeLocked)
		addIfSet(&r, "lapses_at", o.LapsesAt)
		if len(o.Keys) > 0 {
			r.Add("keys", cell(o.Keys))
		}
		return r, nil
	})
}

func addEndCause(r *output.Record, cause tx.EndCause) {
	if cause != tx.EndCauseUnspecified {
		r.Add("end_cause", choice.Word(cause))
	}
}

func (q *querying) trades() *cobra.Command {
	cmd := &cobra.Command{
		Use: "trades DAY", Args: cobra.ExactArgs(1),
		Short: "A day's trades, in settlement order (the party, exchanges, registry, ministry, auditor)",
		Long: `List those of a day's trades that you may read, in settlement order. The count covers only these,
so a province or a bank can get an empty list on a day with trades. "query tape" is public, and
shows trades without their parties.`,
	}
	columns := []string{"number", "kind", "instrument", "price", "tonnes", "yuan", "buyer", "buy", "seller", "sell", "state",
		"buy_fee_yuan", "sell_fee_yuan"}
	return q.list(cmd, access.Named, "trades", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		day, err := parse.Day(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		out, err := c.ListTrades(ctx, &api.ListTradesRequest{Day: day, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, r := range out.Trades {
			t.Row(r.Number, choice.TradeKinds.Word(r.Kind), r.Instrument, output.Price(r.Price), r.Tonnes, r.Amount,
				r.Buy.Party, r.Buy.Reference, r.Sell.Party, r.Sell.Reference, choice.TradeStates.Word(r.State), r.BuyFee, r.SellFee)
		}
		return out.Page, nil
	})
}

func (q *querying) settlement() *cobra.Command {
	cmd := &cobra.Command{Use: "settlement DAY", Short: "The settlement and reconciliation of a day (anyone)", Args: cobra.ExactArgs(1)}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		day, err := parse.Day(args[0])
		if err != nil {
			return output.Record{}, exit.Usage(err)
		}
		out, err := c.GetSettlement(ctx, &api.GetSettlementRequest{Day: day, MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		s := &out.Settlement
		r := output.Record{Title: "settlement"}
		r.Add("height", out.Height)
		r.Add("day", s.Day)
		r.Add("trades", s.Trades)
		r.Add("exceptions", s.Exceptions)
		r.Add("tonnes", s.Tonnes)
		r.Add("yuan", s.Amount)
		r.Add("money_yuan", s.Money)
		r.Add("exchange_stated", s.Exchange != nil)
		r.Add("bank_stated", s.Bank != nil)
		r.Add("reconciled", s.Reconciled)
		r.Add("breaks", output.Lines(s.Breaks))
		tradable := []output.Record{}
		for _, i := range s.Tradable {
			one := output.Record{}
			one.Add("instrument", i.Instrument)
			one.Add("tradable", i.Tonnes)
			tradable = append(tradable, one)
		}
		r.Add("in_trading_holdings", tradable)
		if s.Ccer != nil {
			r.Add("ccer_trades", s.Ccer.Trades)
			r.Add("ccer_exceptions", s.Ccer.Exceptions)
			r.Add("ccer_tonnes", s.Ccer.Tonnes)
			r.Add("ccer_yuan", s.Ccer.Amount)
		}
		if s.Ccer.GetMustReconcile() || s.Ccer.GetExchange() != nil {
			r.Add("ccer_exchange_stated", s.Ccer.Exchange != nil)
			r.Add("ccer_reconciled", s.Ccer.Reconciled)
			r.Add("ccer_breaks", output.Lines(s.CcerBreaks))
		}
		return r, nil
	})
}

func (q *querying) session() *cobra.Command {
	cmd := &cobra.Command{
		Use: "session NAME", Short: "One bidding session or auction (anyone)", Args: cobra.ExactArgs(1),
		Long: `Show a one-way bidding session or an auction. It is public once it has a day. Only the seller, the
exchange, the registry, the ministry and auditors see it before that, and see who sells.`,
	}
	return q.one(cmd, access.Known, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		out, err := c.GetSession(ctx, &api.GetSessionRequest{Session: args[0], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		s := &out.Session
		r := output.Record{Title: "session"}
		r.Add("height", out.Height)
		r.Add("session", s.Session)
		r.Add("day", s.Day)
		r.Add("seller", s.Seller)
		r.Add("instrument", s.Instrument)
		r.Add("tonnes", s.Tonnes)
		r.Add("mode", choice.BiddingModes.Word(s.Mode))
		r.Add("floor", output.Price(s.Floor))
		r.Add("ceiling", output.Price(s.Ceiling))
		r.Add("orders", s.Orders)
		r.Add("concluded", s.Concluded)
		r.Add("sold", s.Sold)
		if s.State != tx.SessionStateUnspecified { // the ledger runs it
			r.Add("from", s.From.String())
			r.Add("until", s.Until.String())
			r.Add("state", sessionState(s))
			r.Add("reason", notHeldReason(s))
		}
		addEndCause(&r, s.EndCause)
		addSeal(&r, s)
		return r, nil
	})
}

func (q *querying) lots() *cobra.Command {
	var instrument string
	cmd := &cobra.Command{
		Use: "lots [COMPANY]", Args: cobra.MaximumNArgs(1),
		Short: "Issued allowances, with their documents (the party, its province, registry, ministry, auditor)",
	}
	cmd.Flags().StringVar(&instrument, "instrument", "", "only this vintage")
	columns := []string{"number", "to", "beneficiary", "instrument", "tonnes", "stage", "region", "document", "carry_over", "table_sha256", "height"}
	return q.list(cmd, access.Named, "lots", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListLots(ctx, &api.ListLotsRequest{Entity: optional(args, 0), Instrument: instrument, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, l := range out.Lots {
			stage := ""
			if l.Stage != tx.StageUnspecified {
				stage = choice.Stages.Word(l.Stage)
			}
			t.Row(l.Number, l.To, l.Beneficiary, l.Instrument, l.Tonnes, stage, l.Region, l.Document, l.CarryOver, l.TableSha256, l.Height)
		}
		return out.Page, nil
	})
}

func (q *querying) allocation() *cobra.Command {
	cmd := &cobra.Command{
		Use: "allocation COMPANY INSTRUMENT", Args: cobra.ExactArgs(2),
		Short: "A company's allocation of a vintage, by stage (anyone)",
	}
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		out, err := c.GetAllocation(ctx, &api.GetAllocationRequest{Entity: args[0], Instrument: args[1], MinHeight: q.minHeight})
		if err != nil {
			return output.Record{}, err
		}
		a := &out.Allocation
		r := output.Record{Title: "allocation"}
		r.Add("height", out.Height)
		r.Add("entity", a.Entity)
		r.Add("instrument", a.Instrument)
		r.Add("pre", a.Pre)
		r.Add("pre_tonnes", a.PreTonnes)
		r.Add("final", a.Final)
		r.Add("final_tonnes", a.FinalTonnes)
		r.Add("at_region", a.AtRegion)
		if a.Adjusted != 0 {
			r.Add("adjusted", a.Adjusted)
		}
		err = addCuts(ctx, c, &r, a)
		return r, err
	})
}

func (q *querying) verifications() *cobra.Command {
	cmd := &cobra.Command{Use: "verifications YEAR [COMPANY]", Short: "Verified emissions of a year (anyone)", Args: cobra.RangeArgs(1, 2)}
	columns := []string{"entity", "year", "tonnes", "verifier", "report_sha256", "height"}
	return q.list(cmd, access.Anonymous, "verifications", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		year, err := amount.ParseYear(args[0])
		if err != nil {
			return api.Page{}, exit.Usage(err)
		}
		out, err := c.ListVerifications(ctx, &api.ListVerificationsRequest{Year: year, Entity: optional(args, 1), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for _, v := range out.Verifications {
			t.Row(v.Entity, int(v.Year), v.Tonnes, v.Verifier, v.ReportSha256, v.Height)
		}
		return out.Page, nil
	})
}

var applicationColumns = []string{"applicant", "application", "kind", "instrument", "tonnes", "beneficiary", "year", "purpose", "state", "submitted", "decided", "decider", "remark", "batch", "decided_by"}

func applicationRow(t *output.Table, a *tx.Application) {
	year := ""
	if a.Year != 0 {
		year = fmt.Sprint(int(a.Year))
	}
	t.Row(a.Applicant, a.Application, choice.ApplicationKinds.Word(a.Kind), a.Instrument, a.Tonnes, a.Beneficiary, year, a.Purpose,
		choice.ApplicationStates.Word(a.State), a.Submitted, a.Decided, a.Decider, a.Remark, a.Batch, fmt.Sprintf("%x", a.DecidedBy))
}

func (q *querying) applications() *cobra.Command {
	var beneficiary, state string
	cmd := &cobra.Command{
		Use: "applications [APPLICANT]", Args: cobra.MaximumNArgs(1),
		Short: "Applications and their decisions (the party, its province, registry, ministry, auditor)",
	}
	cmd.Flags().StringVar(&beneficiary, "beneficiary", "", "only surrenders for this company")
	cmd.Flags().StringVar(&state, "state", "", "only those "+choice.ApplicationStates.String())
	return q.list(cmd, access.Named, "applications", applicationColumns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (page api.Page, err error) {
		in := &api.ListApplicationsRequest{Applicant: optional(args, 0), Beneficiary: beneficiary, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight}
		if state != "" {
			if in.State, err = choice.ApplicationStates.Parse("state", state); err != nil {
				return page, exit.Usage(err)
			}
		}
		out, err := c.ListApplications(ctx, in)
		if err != nil {
			return page, err
		}
		for i := range out.Applications {
			applicationRow(t, &out.Applications[i])
		}
		return out.Page, nil
	})
}

func (q *querying) voluntary() *cobra.Command {
	cmd := &cobra.Command{Use: "voluntary", Short: "Voluntary cancellations and their purposes (anyone)", Args: cobra.NoArgs}
	return q.list(cmd, access.Anonymous, "cancellations", applicationColumns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListVoluntaryCancellations(ctx, &api.ListVoluntaryCancellationsRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Cancellations {
			applicationRow(t, &out.Cancellations[i])
		}
		return out.Page, nil
	})
}

func (q *querying) prepared() *cobra.Command {
	cmd := &cobra.Command{
		Use: "prepared [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Prepared transactions and their approvals (the party, registry, ministry, auditor)",
	}
	columns := []string{"id", "party", "state", "signers", "lapses", "operations", "refusal", "refusal_checked"}
	var listed previewed.PreparedList
	return q.list(cmd, access.Named, "prepared", columns, true, func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListPrepared(ctx, &api.ListPreparedRequest{Party: optional(args, 0), Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Prepared {
			o := &out.Prepared[i]
			operations := output.Lines{}
			for k := range o.Operations {
				operations = append(operations, sentence.Figures.Describe(&o.Operations[k], o.Party)...)
			}
			refusal, checked := listed.Refusal(ctx, cmd, q.g, c, o)
			t.Row(o.Id, o.Party, choice.PreparedStates.Word(o.State), len(o.Signers), o.Lapses, operations, refusal, checked)
		}
		return out.Page, nil
	})
}

func (q *querying) drills() *cobra.Command {
	cmd := &cobra.Command{Use: "drills", Short: "Recovery drills, with their outage and data loss (anyone)", Args: cobra.NoArgs}
	columns := []string{"document", "kind", "site", "began", "ended", "rto_ms", "rpo_records", "checkpoint", "auditor"}
	return q.list(cmd, access.Anonymous, "drills", columns, true, func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListDrills(ctx, &api.ListDrillsRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Drills {
			d := &out.Drills[i].Drill
			t.Row(d.Document, choice.DrillKinds.Word(d.Kind), d.Site, d.Began, d.Ended, d.RTOMillis, d.RPORecords, d.Checkpoint, out.Drills[i].Auditor)
		}
		return out.Page, nil
	})
}
