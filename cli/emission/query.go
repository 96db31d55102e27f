package emission

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/listing"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// readAll reads a list to its end. No page is older than the one before.
func readAll[T any](next func(cursor string, minHeight uint64) ([]T, api.Page, error)) (all []T, last api.Page, err error) {
	all, err = paging.All(func(cursor string) (items []T, _ api.Page, err error) {
		items, last, err = next(cursor, last.Height)
		return items, last, err
	})
	return all, last, err
}

// reads adds the flags of a command that only queries.
func reads(cmd *cobra.Command, who access.Identity) {
	if who != access.Anonymous {
		cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	}
}

// lists completes a command that prints a whole list.
func (c commands) lists(cmd *cobra.Command, who access.Identity, fill func(l ledger, args []string, t *output.Table) error) *cobra.Command {
	reads(cmd, who)
	format := listing.AddFlags(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if err := format.Check(c.g.JSON); err != nil {
			return err
		}
		return c.ask(cmd, who, func(l ledger) error {
			var t output.Table
			if err := fill(l, args, &t); err != nil {
				return err
			}
			t.Total = new(uint64(len(t.Rows)))
			return format.Print(cmd, &t, c.g.JSON)
		})
	}
	return cmd
}

func parseYear(text string) (tx.Year, error) {
	year, err := amount.ParseYear(text)
	if err != nil {
		return 0, exit.Usage(err)
	}
	return year, nil
}

// listsYear is lists for a command whose first argument is a year. fill gets the other arguments.
func (c commands) listsYear(cmd *cobra.Command, who access.Identity, fill func(ledger, tx.Year, []string, *output.Table) error) *cobra.Command {
	return c.lists(cmd, who, func(l ledger, args []string, t *output.Table) error {
		year, err := parseYear(args[0])
		if err != nil {
			return err
		}
		return fill(l, year, args[1:], t)
	})
}

func optional(args []string) string { return append(args, "")[0] }

// orNone shows a zero as absent.
func orNone[T comparable](v T) any {
	if v == *new(T) {
		return output.Missing("-")
	}
	return v
}

func (l ledger) progress(year tx.Year, firm string) ([]tx.EmissionProgress, api.Page, error) {
	return readAll(func(cursor string, height uint64) ([]tx.EmissionProgress, api.Page, error) {
		out, err := l.ListEmissionProgress(l.ctx, &emissions.ListEmissionProgressRequest{Year: year, Party: firm, Cursor: cursor, MinHeight: height})
		return out.GetFirms(), out.GetPage(), err
	})
}

func (c commands) status() *cobra.Command {
	cmd := &cobra.Command{
		Use: "status YEAR [COMPANY]", Args: cobra.RangeArgs(1, 2),
		Short: "Next steps, overdue months and findings (company, its reviewers, registry, ministry, auditor)",
		Long: `Show where the data year stands for each company that you may read. The steps are, in order: edition,
facilities, plan, evidence, findings, report, commission, verification, confirmation, objection,
obligation, allocation, adjustment and release. After the last one a company is done. An ended enrolment
shows ended, or settlement while its pre-allocation is unsettled.

The column unreleased has the company's allowances that are still in the province's account. The company
cannot surrender them before "transfer-by-law --kind release".

The column stale says why a verified result is not final: objection-open, objection-upheld, revised
(a corrected month, a new commission or a typed result), facilities-changed, body-banned,
body-conflicted, new-ban, new-edition or finding-open. With balance-corrected, only the allocation is outdated.
With uncharged-months, an ended enrolment has filed months without a current result and obligation.`,
		Example: example("status 2025", "hubei", 1),
	}
	next := cmd.Flags().String("next", "", "only companies whose next step is this one")
	return c.listsYear(cmd, access.Named, func(l ledger, year tx.Year, args []string, t *output.Table) error {
		all, page, err := l.progress(year, optional(args))
		t.Name, t.Page = "firms", page
		t.Columns = []string{"entity", "next", "due", "months_filed", "months_due", "overdue", "findings", "reported", "verified",
			"body", "stale", "unreleased"}
		for _, p := range all {
			if *next == "" || *next == p.Next {
				t.Row(p.Enrolment.Entity, p.Next, orNone(p.Due), p.MonthsFiled, p.MonthsDue, output.List(p.Overdue), p.FindingsOpen,
					p.Reported, p.Verified, p.Enrolment.Body, p.Stale, p.Unreleased)
			}
		}
		return err
	})
}

func (l ledger) evidence(in emissions.ListEvidenceRequest) ([]tx.Evidence, api.Page, error) {
	return readAll(func(cursor string, height uint64) ([]tx.Evidence, api.Page, error) {
		in.Cursor, in.MinHeight = cursor, max(height, in.MinHeight)
		out, err := l.ListEvidence(l.ctx, &in)
		return out.GetEvidence(), out.GetPage(), err
	})
}

func (c commands) evidence() *cobra.Command {
	var in emissions.ListEvidenceRequest
	cmd := &cobra.Command{
		Use: "evidence COMPANY YEAR", Args: cobra.ExactArgs(2),
		Short:   "Filed months, their values or failed checks (company, its reviewers, registry, ministry, auditor)",
		Example: example("evidence plant 2025 --month 3 --values", "verifier", 1),
	}
	cmd.Flags().StringVar(&in.Facility, "facility", "", "only this facility")
	cmd.Flags().Uint32Var(&in.Month, "month", 0, "only this month")
	values := cmd.Flags().Bool("values", false, "list every filed and computed value, with how it was found")
	rules := cmd.Flags().Bool("rules", false, "list the broken rules, with their numbers")
	cmd.MarkFlagsMutuallyExclusive("values", "rules")
	return c.lists(cmd, access.Named, func(l ledger, args []string, t *output.Table) (err error) {
		if in.Year, err = parseYear(args[1]); err != nil {
			return err
		}
		in.Party = args[0]
		all, page, err := l.evidence(in)
		switch t.Page = page; {
		case *values:
			listValues(all, t)
			c.suggestFetch(cmd, in.Party, in.Year)
		case *rules:
			t.Name, t.Columns = "broken_rules", []string{"facility", "month", "rule", "result", "finding", "at", "needs", "verification"}
			for _, e := range all {
				for _, f := range e.Flags {
					t.Row(e.Facility, e.Month, f.Rule, word(f.Severity), orNone(f.Finding), f.Path, f.Detail, output.Missing("-"))
				}
			}
			if err == nil && len(all) > 0 {
				err = l.listBreaches(in, t)
			}
		default:
			t.Name, t.Columns = "months", []string{"facility", "month", "emissions", "filed", "version", "edition", "broken_rules"}
			for i, e := range all {
				t.Row(e.Facility, e.Month, emissionOf(&all[i]), e.Filed, e.Version, e.Edition, len(e.Flags))
			}
		}
		return err
	})
}

// listBreaches adds the rules that the newest verification breaks. The ledger keeps the numbers of each rule's first month.
func (l ledger) listBreaches(in emissions.ListEvidenceRequest, t *output.Table) error {
	out, err := l.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: in.Year, Party: in.Party, MinHeight: t.Page.Height})
	if err != nil || len(out.Firm.Verifications) == 0 {
		return err
	}
	v := &out.Firm.Verifications[len(out.Firm.Verifications)-1]
	for _, b := range v.Breaches {
		f, periods := b.Flag, max(b.Months<<1, 1) // bit 0 is the year
		for month := range uint32(13) {
			if periods&(1<<month) == 0 {
				continue
			}
			if cmp.Or(in.Facility, b.Facility) == b.Facility && cmp.Or(in.Month, month) == month {
				t.Row(b.Facility, orNone(month), f.Rule, word(f.Severity), orNone(f.Finding), f.Path, f.Detail, v.Number)
			}
			f.Path, f.Detail = "", ""
		}
	}
	return nil
}

func listValues(all []tx.Evidence, t *output.Table) {
	t.Name, t.Columns = "values", []string{"facility", "period", "field", "value", "origin", "files"}
	for _, e := range all {
		for _, r := range e.Readings {
			files := output.Lines{}
			for _, f := range r.Files {
				files = append(files, fileLine(f))
			}
			t.Row(e.Facility, e.Month, r.Field, r.Value, origin(r.Facts), files)
		}
		for _, v := range e.Computed {
			t.Row(e.Facility, e.Month, v.Field, v.Value, "computed", output.Lines{})
		}
	}
}

func fileLine(f tx.FileDigest) string { return fmt.Sprintf("%s %x", f.Name, f.Sha256) }

// origin says how a value was found: "measured, rank 1, meter belt-1".
func origin(facts []tx.FiledValue) string {
	parts := []string{cmp.Or(edition.ValueOf(facts, "method"), "stated")}
	for _, f := range facts {
		if f.Field != "method" {
			parts = append(parts, f.Field+" "+f.Value)
		}
	}
	return strings.Join(parts, ", ")
}

func (l ledger) findings(year tx.Year, firm string, open bool) ([]tx.Finding, api.Page, error) {
	return readAll(func(cursor string, height uint64) ([]tx.Finding, api.Page, error) {
		out, err := l.ListFindings(l.ctx, &emissions.ListFindingsRequest{Year: year, Party: firm, Open: open, Cursor: cursor, MinHeight: height})
		return out.GetFindings(), out.GetPage(), err
	})
}

func findingState(f *tx.Finding) string {
	switch {
	case f.Closed != 0:
		return "closed"
	case f.Answered != 0:
		return "answered"
	}
	return "open"
}

func (c commands) findings() *cobra.Command {
	cmd := &cobra.Command{
		Use: "findings YEAR [COMPANY]", Args: cobra.RangeArgs(1, 2),
		Short:   "Findings, their deadlines and answers (company, its reviewers, registry, ministry, auditor)",
		Example: example("findings 2025 --open", "wuhan", 1),
	}
	open := cmd.Flags().Bool("open", false, "only findings that are not closed")
	return c.listsYear(cmd, access.Named, func(l ledger, year tx.Year, args []string, t *output.Table) error {
		all, page, err := l.findings(year, optional(args), *open)
		t.Name, t.Page = "findings", page
		t.Columns = []string{"entity", "finding", "state", "tier", "due", "facility", "month", "by", "text", "answer", "files", "conclusion",
			"reviewer_file"}
		for _, f := range all {
			var due tx.Day
			if i := int(f.CurrentTier - f.Tier); i >= 0 && i < len(f.Deadlines) {
				due = f.Deadlines[i]
			}
			files := output.Lines{}
			for _, file := range f.Files {
				files = append(files, fileLine(file))
			}
			attached := ""
			if f.ReviewerFile != nil {
				attached = fileLine(*f.ReviewerFile)
			}
			if attached != "" || len(files) > 0 {
				c.suggestFetch(cmd, cmp.Or(optional(args), "COMPANY"), year)
			}
			t.Row(f.Entity, f.Number, findingState(&f), word(f.CurrentTier), orNone(due), f.Facility, orNone(f.Month), f.Rule+f.Reviewer,
				f.Text, f.Answer, files, f.Conclusion, attached)
		}
		return err
	})
}

func (l ledger) fixedPoints(year tx.Year) ([]tx.BalancePoint, api.Page, error) {
	out, err := l.ListBalancePoints(l.ctx, &emissions.ListBalancePointsRequest{Year: year})
	return out.GetPoints(), out.GetPage(), err
}

// allocated returns a function that leaves out the results of the sectors that only report in a year.
func (l ledger) allocated(year tx.Year) (func([]tx.FacilityYear) []tx.FacilityYear, error) {
	head, err := l.client.Head(l.ctx)
	if err != nil {
		return nil, err
	}
	out, err := l.client.ListParameters(l.ctx, &api.ListParametersRequest{})
	return func(all []tx.FacilityYear) []tx.FacilityYear {
		kept, _ := rule.CoverageOn(head.Day, out.GetParameters()).Results(rule.ParameterFinal, all, year)
		return kept
	}, err
}

func (l ledger) balancePoints(year tx.Year) (map[tx.Sector]string, error) {
	all, _, err := l.fixedPoints(year)
	points := map[tx.Sector]string{}
	for _, p := range all {
		if p.Point != "" { // else it is confidential
			points[p.Sector] = p.Point
		}
	}
	return points, err
}

func (c commands) balance() *cobra.Command {
	cmd := &cobra.Command{
		Use: "balance YEAR", Args: cobra.ExactArgs(1), Short: "The sectors' fixed balance points (anyone)",
		Example: "  carbonledger emission balance 2025",
	}
	return c.listsYear(cmd, access.Known, func(l ledger, year tx.Year, _ []string, t *output.Table) error {
		all, page, err := l.fixedPoints(year)
		t.Name, t.Page, t.Columns = "points", page, []string{"sector", "point", "given", "facilities", "document"}
		for _, p := range all {
			var point any = p.Point
			if p.Point == "" {
				point = output.NotShown
			}
			t.Row(word(p.Sector), point, p.Given, orNone(p.Lines), p.Document)
		}
		return err
	})
}

func (c commands) entities() *cobra.Command {
	cmd := &cobra.Command{
		Use: "entities YEAR", Args: cobra.ExactArgs(1), Short: "The public list of enrolled companies (anyone)",
		Long: `List the companies of a data year. verified_last_year and verified_year_before are the public verified
tonnes of the two years before YEAR, with those of the companies that have merged into it.
"emission enrol --table" reads the list that --csv writes.`,
		Example: "  carbonledger emission entities 2025 --region hubei",
	}
	region := cmd.Flags().String("region", "", "only the companies of this province")
	return c.listsYear(cmd, access.Anonymous, func(l ledger, year tx.Year, _ []string, t *output.Table) error {
		all, page, err := readAll(func(cursor string, height uint64) ([]tx.Enrolment, api.Page, error) {
			out, err := l.ListEnrolments(l.ctx, &emissions.ListEnrolmentsRequest{Year: year, Region: *region, Cursor: cursor, MinHeight: height})
			return out.GetEnrolments(), out.GetPage(), err
		})
		if err != nil {
			return err
		}
		accounts, accountsErr := l.accounts()
		successors := map[string]string{}
		for _, a := range accounts {
			successors[a.Id] = a.Successor
		}
		last, lastErr := l.verifiedTonnes(year-1, successors)
		before, beforeErr := l.verifiedTonnes(year-2, successors)
		t.Name, t.Page, t.Columns = "entities", page, entityColumns
		for _, e := range all {
			var sectors []string
			for _, s := range e.Sectors {
				sectors = append(sectors, word(s))
			}
			t.Row(e.Entity, e.Region, e.City, sectors, e.Day, e.Ended, e.Document, e.Body,
				orNone(last[e.Entity]), orNone(before[e.Entity]), successors[e.Entity])
		}
		return cmp.Or(accountsErr, lastErr, beforeErr)
	})
}

// verifiedTonnes returns a year's public results by company, as cells: a result of 0 t differs from none.
// A successor's includes those of its origins.
func (l ledger) verifiedTonnes(year tx.Year, successors map[string]string) (tonnes map[string]any, err error) {
	tonnes = map[string]any{}
	if api.CheckYear(year) == nil {
		err = paging.Each(func(cursor string) (api.Page, error) {
			out, err := l.client.ListVerifications(l.ctx, &api.ListVerificationsRequest{Year: year, Cursor: cursor})
			for _, v := range out.GetVerifications() {
				for id := v.Entity; id != ""; id = successors[id] {
					sum, _ := tonnes[id].(tx.Tonnes)
					tonnes[id] = sum + v.Tonnes
				}
			}
			return out.GetPage(), err
		})
	}
	return tonnes, err
}

func (c commands) bodies() *cobra.Command {
	cmd := &cobra.Command{
		Use: "bodies", Args: cobra.NoArgs, Short: "Bans and evaluations of verification bodies, consultants and laboratories (anyone)",
		Long: `List the public bans and evaluations of service bodies.

With --year, list instead the laboratories and consultants that companies named for that data year,
whether each is banned today, and those companies. This needs --party and --key, and covers only the
companies whose filings you may read.`,
		Example: "  carbonledger emission bodies\n" + example("bodies --year 2025", "hubei", 1),
	}
	var year tx.Year
	cmd.Flags().Var(amount.YearFlag(&year), "year", "count the companies that named each body for this data year")
	reads(cmd, access.Named)
	return c.lists(cmd, access.Anonymous, func(l ledger, _ []string, t *output.Table) error {
		bans, _, banErr := readAll(func(cursor string, height uint64) ([]tx.BodyBan, api.Page, error) {
			out, err := l.ListBodyBans(l.ctx, &emissions.ListBodyBansRequest{Cursor: cursor, MinHeight: height})
			return out.GetBans(), out.GetPage(), err
		})
		if banErr != nil {
			return banErr
		}
		evaluations, page, err := readAll(func(cursor string, height uint64) ([]tx.BodyEvaluation, api.Page, error) {
			out, err := l.ListBodyEvaluations(l.ctx, &emissions.ListBodyEvaluationsRequest{Cursor: cursor, MinHeight: height})
			return out.GetEvaluations(), out.GetPage(), err
		})
		t.Name, t.Page = "bodies", page
		if err == nil && year != 0 {
			timeout := func() (context.Context, context.CancelFunc) { return c.g.Patience(cmd) }
			return c.ask(cmd, access.Named, func(l ledger) error { return l.listNamedBodies(year, bans, evaluations, t, timeout) })
		}
		t.Columns = []string{"body", "name", "kind", "record", "result", "year", "day", "until", "by", "document", "remark"}
		for _, b := range bans {
			t.Row(b.Ban.Body, b.Ban.Name, word(b.Ban.Kind), "ban", word(b.Ban.Term), output.Missing("-"), b.From, orNone(b.Until), "", b.Ban.Document, "")
		}
		for _, record := range evaluations {
			e := &record.Evaluation
			t.Row(e.Body, e.Name, word(e.Kind), "evaluation", word(e.Grade), e.Year, record.Day, output.Missing("-"), record.By, e.Document, e.Remark)
		}
		return err
	})
}

func (c commands) enforcements() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list [TRADER|BODY]", Args: cobra.MaximumNArgs(1),
		Short:   "Fines and orders to correct, and whether they were fulfilled (anyone)",
		Example: "  carbonledger emission enforcement list plant",
	}
	return c.lists(cmd, access.Anonymous, func(l ledger, args []string, t *output.Table) error {
		all, page, err := readAll(func(cursor string, height uint64) ([]tx.Enforcement, api.Page, error) {
			out, err := l.ListEnforcements(l.ctx, &emissions.ListEnforcementsRequest{Party: optional(args), Cursor: cursor, MinHeight: height})
			return out.GetDecisions(), out.GetPage(), err
		})
		if err != nil {
			return err
		}
		head, err := l.client.Head(l.ctx)
		t.Name, t.Page = "decisions", page
		t.Columns = []string{"entity", "year", "document", "offence", "fine", "order", "due", "state", "closed", "region", "file",
			"overdue", "kind", "name"}
		for _, e := range all {
			d, file, kind := &e.Decision, "", ""
			if d.Kind != tx.BodyKindUnspecified {
				kind = word(d.Kind)
			}
			if d.File != nil {
				file = fileLine(*d.File)
			}
			t.Row(d.Entity, d.Year, d.Document, cmp.Or(d.OtherOffence, word(d.Offence)), d.Fine, d.Order, d.Due, e.State(),
				orNone(e.Closed), e.Region, file, e.Overdue(head.GetDay()), kind, d.Name)
		}
		return err
	})
}

// print writes a record. For people, a label stands only before the first of its lines.
func (c commands) print(cmd *cobra.Command, r output.Record) error {
	if c.g.JSON {
		return r.Print(cmd.OutOrStdout(), true)
	}
	var plain output.Record
	for i, name := range r.Names {
		lines, several := r.Values[i].(output.Lines)
		if !several {
			plain.Add(name, r.Values[i])
		}
		for _, line := range lines {
			plain.Add(name, line)
			name = ""
		}
	}
	return plain.Print(cmd.OutOrStdout(), false)
}
