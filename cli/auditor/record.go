package auditor

import (
	"fmt"
	"slices"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/captable"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/node/audit"
	"carbonledger/tx"
)

func addReport(r *output.Record, a *audit.Report) {
	r.Add("chain", a.ChainID)
	r.Add("genesis_hash", a.GenesisHash)
	r.Add("clock", outcome.Clock(a.ScriptClock))
	r.Add("height", a.Height)
	r.Add("effects_up_to", a.EffectsHeight)
	r.Add("hash", a.Hash)
	r.Add("ledger_time", a.Time)
	r.Add("size", a.Size)
	r.Add("root", a.Root)
	r.Add("read_from", a.ReadFrom)
	r.Add("executed_from", a.Resumed)
	r.Add("since_size", a.Since)
	if a.Resumed > a.Since { // an audit was broken off there
		r.Add("resumed_size", a.Resumed)
	}
	r.Add("blocks", a.Blocks)
	r.Add("transactions", a.Transactions)
	r.Add("signatures", a.Signatures)
	r.Add("accepted", a.Accepted)
	reasons, rejected := []output.Record{}, uint64(0)
	for _, c := range a.Rejected {
		one := output.Record{}
		one.Add("reason", c.Reason)
		one.Add("count", c.Count)
		reasons = append(reasons, one)
		rejected += c.Count
	}
	r.Add("rejected", rejected)
	r.Add("log", a.Log)
	r.Add("cosigned_by", output.List(Cosigners(a.Cosigned)))
	r.Add("compared_with", output.List(a.Compared))
	r.Add("hashed_copies", output.List(a.Hashed))
	if len(a.Unchecked) > 0 {
		r.Add("not_checked", output.List(a.Unchecked))
	}
	sizes := []output.Record{}
	for _, s := range a.Sizes {
		one := output.Record{}
		one.Add("name", s.Log)
		one.Add("checkpoint_size", s.Size)
		sizes = append(sizes, one)
	}
	r.Add("checkpoints", sizes)
	if len(a.Unused) > 0 {
		r.Add("logs_not_used", output.Lines(a.Unused))
	}
	if a.Evidence != "" {
		r.Add("evidence", a.Evidence)
	}
	r.Add("rejections", reasons)
	if len(a.Refoundings) > 0 {
		r.Add("refoundings", refoundings(a.Refoundings))
	}
	addYears(r, a)
	addTotals(r, a)
	r.Add("outages", outages(a.Outages))
	if len(a.Sealed) > 0 {
		r.Add("sealed_sessions", sealedSessions(a.Sealed))
	}
	if a.Conservation == nil {
		r.Add("conservation", output.Missing("not added up: the audit ended before"))
		return
	}
	r.Add("conservation", Conservation(a.Conservation))
}

// addDoubleSigning adds the verified proofs, if there are any.
func addDoubleSigning(r *output.Record, all []audit.DoubleSigning, asJSON bool) {
	var lines output.Lines
	var records []output.Record
	for _, d := range all {
		lines = append(lines, fmt.Sprintf("WARNING: %s signed two hashes at height %d", d.Validator, d.Height))
		one := output.Record{}
		one.Add("validator", d.Validator)
		one.Add("height", d.Height)
		one.AddJSON("proof", d.Proof)
		records = append(records, one)
	}
	addWarnings(r, "double_signing", lines, records, asJSON)
}

// addAmbiguousKeys names the keepers that could choose between two private keys, if there are any.
func addAmbiguousKeys(r *output.Record, all []audit.AmbiguousKey, asJSON bool) {
	var lines output.Lines
	var records []output.Record
	for _, k := range all {
		lines = append(lines, fmt.Sprintf("WARNING: %s revealed an ambiguous key in the session %s", k.Keeper, k.Session))
		records = append(records, output.Record{Names: []string{"keeper", "session"}, Values: []any{k.Keeper, k.Session}})
	}
	addWarnings(r, "ambiguous_keys", lines, records, asJSON)
}

// addWarnings adds findings that do not change the verdict. People get lines, because a table is printed last.
func addWarnings(r *output.Record, name string, lines output.Lines, records []output.Record, asJSON bool) {
	switch {
	case len(records) == 0:
	case asJSON:
		r.Add(name, records)
	default:
		r.Add(name, lines)
	}
}

// addYears adds the market's sums by year, and the recovery drills.
func addYears(r *output.Record, a *audit.Report) {
	trading, obligations := []output.Record{}, []output.Record{}
	for i := range a.Trading {
		y, one := &a.Trading[i], output.Record{}
		one.Add("year", int(y.Year))
		one.Add("trading_days", y.TradingDays)
		one.Add("trades", y.Trades)
		one.Add("tonnes", y.ListedTonnes+y.BlockTonnes+y.BiddingTonnes)
		one.Add("amount_yuan", y.ListedAmount+y.BlockAmount+y.BiddingAmount)
		one.Add("parties_trading", y.PartiesTrading)
		trading = append(trading, one)
	}
	for i := range a.Obligations {
		y, one := &a.Obligations[i], output.Record{}
		one.Add("year", int(y.Year))
		one.Add("entities", y.Entities)
		one.Add("complete", y.Complete)
		one.Add("due", y.Due)
		one.Add("surrendered", y.Surrendered)
		one.Add("offset", y.Offset)
		obligations = append(obligations, one)
	}
	r.Add("trading", trading)
	r.Add("obligations", obligations)
	drills := []output.Record{}
	for i := range a.Drills {
		d, one := &a.Drills[i], output.Record{}
		one.Add("document", d.Drill.Document)
		one.Add("kind", choice.DrillKinds.Word(d.Drill.Kind))
		one.Add("site", d.Drill.Site)
		one.Add("ended", d.Drill.Ended)
		one.Add("rto_ms", d.Drill.RTOMillis)
		one.Add("rpo_records", d.Drill.RPORecords)
		one.Add("drill_checkpoint", d.Drill.Checkpoint)
		one.Add("auditor", d.Auditor)
		drills = append(drills, one)
	}
	r.Add("drills", drills)
}

// addTotals adds CCER trading, fees and corrections by year.
func addTotals(r *output.Record, a *audit.Report) {
	trading, fees, corrections := []output.Record{}, []output.Record{}, []output.Record{}
	for _, t := range a.CCERTrading {
		trading = append(trading, output.Record{
			Names:  []string{"year", "status", "trades", "tonnes", "amount_yuan"},
			Values: []any{int(t.Year), t.Status, t.Trades, t.Tonnes, t.Amount},
		})
	}
	for _, f := range a.Fees {
		fees = append(fees, output.Record{
			Names:  []string{"year", "market", "payee", "net_yuan", "vat_yuan", "gross_yuan"},
			Values: []any{int(f.Year), f.Market, f.Payee, f.Net, f.VAT, f.Gross},
		})
	}
	for _, c := range a.Corrections {
		corrections = append(corrections, output.Record{
			Names:  []string{"year", "corrected", "count", "public", "for_closed_year"},
			Values: []any{int(c.Year), c.Kind, c.Count, c.Public, c.ForClosedYear},
		})
	}
	r.Add("ccer_trading", trading)
	r.Add("fees", fees)
	r.Add("corrections", corrections)
}

func sealedSessions(all []audit.SealedSession) (rows []output.Record) {
	for _, slot := range all {
		s := &slot.Session
		rows = append(rows, output.Record{
			Names: []string{"session", "day", "was_held", "bids_opened", "bids_void", "sold", "keepers", "absent"},
			Values: []any{s.Session, s.Day, s.State == tx.SessionEnded, slot.Opened, slot.Void, s.Sold,
				s.Seal.Parties(), output.List(term.MissingKeepers(s))},
		})
	}
	return rows
}

func outages(all []tx.Outage) []output.Record {
	rows := []output.Record{}
	for _, o := range all {
		one := output.Record{}
		one.Add("number", o.Number)
		one.Add("from", o.From)
		one.Add("until", o.Until)
		one.Add("seconds", int64(o.Until-o.From)/1000)
		one.Add("first_height", o.FirstHeight)
		one.Add("last_height", o.LastHeight)
		rows = append(rows, one)
	}
	return rows
}

// Conservation shows the sums over all accounts.
func Conservation(c *tx.Conservation) output.Record {
	r := output.Record{Title: "conservation"}
	r.Add("height", c.Height)
	all := []output.Record{}
	for i := range c.Instruments {
		s := &c.Instruments[i]
		one := output.Record{}
		one.Add("instrument", s.Instrument)
		one.Add("brought_forward", s.BroughtForward)
		one.Add("issued", s.Issued)
		one.Add("held", s.Held)
		one.Add("surrendered", s.Surrendered)
		one.Add("clawed_back", s.ClawedBack)
		one.Add("cancelled", s.Cancelled)
		one.Add("carried_over", s.CarriedOver)
		all = append(all, one)
	}
	r.Add("instruments", all)
	money := output.Record{}
	money.Add("brought_forward", c.Money.BroughtForward)
	money.Add("deposited", c.Money.Deposited)
	money.Add("withdrawn", c.Money.Withdrawn)
	money.Add("held", c.Money.Held)
	r.Add("money_yuan", money)
	ccer := output.Record{}
	ccer.Add("registered", c.Reductions.Registered)
	ccer.Add("held", c.Reductions.Held)
	ccer.Add("cancelled", c.Reductions.Cancelled)
	ccer.Add("for_national_offset", c.Reductions.NationalOffset)
	ccer.Add("submitted", c.Reductions.Submitted)
	ccer.AddJSON("booked", c.Reductions.NationalOffset) // the key of release f66bc66
	r.Add("ccer", ccer)
	r.Add("breaks", output.List(c.Breaks))
	r.Add("caps", caps(c.Instruments))
	return r
}

// caps is a table of all vintages, or captable.NotCounted.
func caps(all []tx.Supply) any {
	rows := []output.Record{}
	for _, s := range all {
		if s.Cap == nil {
			return captable.NotCounted
		}
		rows = append(rows, output.Record{
			Names:  slices.Concat([]string{"instrument"}, captable.Columns, []string{"allocated_net", "auctioned"}),
			Values: slices.Concat([]any{s.Instrument}, captable.Row(s.Cap), []any{s.Cap.AllocatedNet, s.Cap.Auctioned}),
		})
	}
	return rows
}

var RefoundingColumns = []string{"number", "time", "kept_height", "kept_entries", "document", "log"}

// RefoundingRow has the values of RefoundingColumns.
func RefoundingRow(r *tx.Refounding) []any {
	return []any{r.Refound.Number, r.Time, r.Refound.Kept.Height, r.Refound.Kept.LogSize, r.Refound.Document, r.Refound.LogOrigin}
}

// refoundings are a table of them.
func refoundings(all []tx.Refounding) []output.Record {
	rows := []output.Record{}
	for i := range all {
		one := output.Record{}
		for k, value := range RefoundingRow(&all[i]) {
			one.Add(RefoundingColumns[k], value)
		}
		rows = append(rows, one)
	}
	return rows
}
