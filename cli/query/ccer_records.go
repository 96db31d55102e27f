package query

import (
	"context"
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/choice"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// ccerRecord completes the command of a public query that answers with one record.
func (q *querying) ccerRecord(cmd *cobra.Command, title string,
	fill func(ctx context.Context, c ccerdata.CCERDataClient, args []string, r *output.Record) error,
) *cobra.Command {
	return q.one(cmd, access.Anonymous, func(ctx context.Context, c *api.Client, args []string) (output.Record, error) {
		r := output.Record{Title: title}
		c.SetMinHeight(q.minHeight)
		err := fill(ctx, ccerdata.NewCCERDataClient(c.Conn()), args, &r)
		return r, err
	})
}

// addRows adds a table of rows to a record, unless it is empty.
func addRows[T any](to *output.Record, name string, columns []string, items []T, row func(*T) []any) {
	var rows []output.Record
	for i := range items {
		rows = append(rows, output.Record{Names: columns, Values: row(&items[i])})
	}
	if len(rows) > 0 {
		to.Add(name, rows)
	}
}

func (q *querying) methodology() *cobra.Command {
	cmd := &cobra.Command{
		Use: "methodology CODE [VERSION]", Args: cobra.RangeArgs(1, 2),
		Short:   "Show a methodology's inputs, conditions and formulas (anyone)",
		Example: "  carbonledger ccer methodology CCER-01-002",
	}
	return q.ccerRecord(cmd, "methodology", func(ctx context.Context, c ccerdata.CCERDataClient, args []string, r *output.Record) error {
		m, err := ccerview.Methodology(ctx, c, args[0], optional(args, 1))
		if err != nil {
			return err
		}
		r.Add("code", m.Code)
		r.Add("version", m.Version)
		r.Add("name", m.Name)
		r.Add("chinese_name", m.ChineseName)
		r.Add("field", m.Field)
		r.Add("from", m.From)
		r.Add("until", m.Until)
		r.Add("least_years", m.LeastYears)
		r.Add("most_years", m.MostYears)
		r.Add("certificate_input", m.CertificateInput)
		r.Add("document", m.Document)
		r.Add("text_sha256", m.TextSha256)
		addRows(r, "inputs", []string{"input", "source", "value", "unit", "meaning"}, m.Inputs, func(in *tx.MethodologyInput) []any {
			return []any{ccerview.InputName(in, 1), ccerview.Sources[in.Source].EN, in.Value, in.Unit, in.Meaning}
		})
		addRows(r, "conditions", []string{"condition", "holds", "year_counts_zero", "text"}, m.Conditions, func(k *tx.MethodologyCondition) []any {
			return []any{k.Name, k.Holds, k.YearCountsZero, k.Text}
		})
		addRows(r, "steps", []string{"step", "unit", "formula"}, m.Steps, func(s *tx.MethodologyStep) []any {
			return []any{s.Name, s.Unit, s.Formula}
		})
		addRows(r, "sizes", []string{"size", "unit", "meaning"}, m.Limits.GetSizes(), func(in *tx.MethodologyInput) []any {
			return []any{in.Name, in.Unit, in.Meaning}
		})
		addRows(r, "ranges", []string{"number", "min", "max", "unit", "deduction"}, m.Limits.GetRanges(), func(v *tx.InputRange) []any {
			return []any{v.Name, v.Min, v.Max, v.Unit, v.Deduction}
		})
		addRows(r, "checks", []string{"check", "finding", "holds"}, m.Limits.GetChecks(), func(k *tx.MethodologyCheck) []any {
			return []any{k.Name, k.Finding, k.Holds}
		})
		return nil
	})
}

func addProject(r *output.Record, p *tx.Project) {
	r.Add("project", p.Number.String())
	r.Add("status", ccerview.Status(p).EN)
	r.Add("owner", p.Owner)
	r.Add("methodology", p.Design.Methodology+" "+p.Design.Version)
	r.Add("facility", p.Design.Facility)
	r.Add("region", p.Design.Region)
	if len(p.FormerOwners) > 0 {
		r.Add("former_owners", p.FormerOwners)
	}
	if p.Ordered > 0 {
		r.Add("compensation", p.Ordered)
		r.Add("compensation_unpaid", p.Owed)
	}
	if p.Loss > 0 {
		r.Add("loss_to_make_up", p.Loss)
	}
	if p.Correcting != nil {
		r.Add("correction", `unfinished: continue it with "ccer correct-project"`)
	}
}

func (q *querying) showFile() *cobra.Command {
	cmd := &cobra.Command{
		Use: "show PROJECT", Args: cobra.ExactArgs(1),
		Short: "Show a project's design, or a report with the computation of its tonnes (anyone)",
		Long: `Show a project's design or one of its reports: its history, whose turn it is, and the hashes of
its documents. Until a report is issued, its tonnes are those that the third review would issue
today, after the green certificates reported so far.`,
		Example: "  carbonledger ccer show 000002 --report 1",
	}
	report := cmd.Flags().Uint32("report", 0, "number of the report (default: the project's design)")
	return q.ccerRecord(cmd, "file", func(ctx context.Context, c ccerdata.CCERDataClient, args []string, r *output.Record) error {
		number, err := amount.ParseProject(args[0])
		if err != nil {
			return exit.Usage(err)
		}
		project, err := c.GetProject(ctx, &ccerdata.GetProjectRequest{Project: number, MinHeight: q.minHeight})
		if err != nil {
			return err
		}
		file, err := c.GetProjectFile(ctx, &ccerdata.GetProjectFileRequest{Project: number, Report: *report, MinHeight: project.Height})
		if err != nil {
			return err
		}
		design := &project.Project.Design
		r.Add("name", design.Name)
		addProject(r, &project.Project)
		addFile(r, &file.File)
		if *report == 0 {
			if design.Grid != "" {
				r.Add("grid", design.Grid)
			}
			r.Add("built", design.Built)
			r.Add("crediting_from", design.CreditingFrom)
			r.Add("crediting_until", design.CreditingUntil)
			r.Add("issued", project.Project.Issued)
			addRows(r, "facts", []string{"fact", "value"}, design.Facts, func(v *tx.MonitoredValue) []any { return []any{v.Name, v.Value} })
			return nil
		}
		var years []output.Record
		var tonnes tx.Tonnes
		for i := range file.Years {
			years, tonnes = append(years, ccerview.Year(&file.Years[i])), tonnes+file.Years[i].Tonnes
		}
		r.Add("from", file.File.From)
		r.Add("until", file.File.Until)
		if len(years) == 0 {
			r.Add("tonnes", output.Missing("cannot be computed with today's factors and certificates"))
			return nil
		}
		r.Add("tonnes", tonnes)
		r.Add("years", years)
		return nil
	})
}

func addFile(r *output.Record, f *tx.ProjectFile) {
	r.Add("report", f.Report)
	r.Add("state", ccerview.States[f.State].EN)
	r.Add("turn", ccerview.Turns[f.Turn].EN)
	if f.Stale != "" {
		r.Add("stale", ccerview.Stale(f).EN)
	}
	r.Add("due", f.Due)
	r.Add("late", f.Late)
	r.Add("body", f.Body)
	r.Add("published", f.Published)
	r.Add("comments_until", f.CommentsUntil)
	r.Add("comments", f.Comments)
	r.Add("unanswered", f.Unanswered)
	r.Add("attested", f.Attested)
	r.Add("applied", f.Applied)
	r.Add("closed", f.Closed)
	r.Add("document_sha256", f.DocumentSha256)
	r.Add("opinion_sha256", f.OpinionSha256)
	if f.Series != nil {
		r.Add("series", f.Series.Name)
		r.Add("series_sha256", f.Series.Sha256)
		r.Add("check_series", checkCommand(f.Project, f.Report))
	}
	if last := len(f.Reviews) - 1; last >= 0 && f.Reviews[last].Accepted != "" {
		r.Add("findings_accepted", f.Reviews[last].Accepted)
	}
	addRows(r, "reviews", []string{"day", "document", "returned"}, f.Reviews, func(v *tx.FileReview) []any {
		return []any{v.Day, v.Document, v.Returned}
	})
}

func (q *querying) why() *cobra.Command {
	cmd := &cobra.Command{
		Use: "why SERIAL", Args: cobra.ExactArgs(1), Short: "Trace a retired tonne to its report, values, formula and files (anyone)",
		Example: "  carbonledger ccer why CCER.000002.2022:1201",
	}
	return q.ccerRecord(cmd, "serial", func(ctx context.Context, c ccerdata.CCERDataClient, args []string, r *output.Record) error {
		batch, serial, err := ccerview.ParseSerial(args[0])
		if err != nil {
			return exit.Usage(err)
		}
		t, err := ccerview.Why(ctx, c, batch, serial)
		if err != nil {
			return err
		}
		if serial < t.Range.First {
			r.Add("warning", "this number is void: its cancellation was reversed")
		}
		ccerview.AddSerialRange(r, t.Range)
		if t.Issue == nil {
			r.Add("origin", "a batch that the CCER registry typed in; its report is not on this ledger")
			return nil
		}
		addProject(r, t.Project)
		r.Add("validated_by", t.Project.Design.Body)
		r.Add("report", t.File.Report)
		r.Add("verified_by", t.File.Body)
		r.Add("opinion_sha256", t.File.OpinionSha256)
		r.Add("computation", ccerview.Year(t.Year))
		q.addTraceFiles(cmd, r, t)
		return nil
	})
}

func (q *querying) retirementCertificate() *cobra.Command {
	cmd := &cobra.Command{
		Use: "certificate [SERIAL] --out FILE", Args: cobra.MaximumNArgs(1),
		Short: "Write a retirement certificate that verifies offline (anyone)",
		Long: `Write the certificate of the retirement that holds a serial number, or of the one named by
--cancellation. It is a state proof, so it is available from the next state root on: normally
the close of the next trading day. "prove verify" and the public site's Verify page check it.`,
		Example: "  carbonledger ccer certificate --cancellation R-2025-1 --out retirement.proof",
	}
	var in ccerdata.GetSerialRangeRequest
	cmd.Flags().StringVar(&in.Cancellation, "cancellation", "", "number of the retirement, in place of a serial number")
	out := cmd.Flags().String("out", "", "file to write; it must not exist")
	_ = cmd.MarkFlagRequired("out")
	return q.ccerRecord(cmd, "certificate", func(ctx context.Context, c ccerdata.CCERDataClient, args []string, r *output.Record) (err error) {
		if (len(args) == 0) == (in.Cancellation == "") {
			return exit.Usage(fmt.Errorf("give a serial number or --cancellation"))
		}
		if len(args) > 0 {
			if in.Batch, in.Serial, err = ccerview.ParseSerial(args[0]); err != nil {
				return exit.Usage(err)
			}
		}
		found, err := c.GetSerialRange(ctx, &in)
		if err != nil {
			return err
		}
		in.MinHeight = found.Height
		proven, err := c.GetSerialProof(ctx, &in)
		if err != nil {
			return err
		}
		if err := checkShowsReversal(proven.File, &found.Range); err != nil {
			return err
		}
		r.Add("file", *out)
		ccerview.AddSerialRange(r, &found.Range)
		return durable.Create(*out, proven.File, 0o644)
	})
}

// checkShowsReversal refuses a proof whose state root precedes the newest reversal of its retirement.
func checkShowsReversal(file []byte, current *tx.SerialRange) error {
	if current.Reversed == 0 {
		return nil
	}
	s, err := proof.ParseStateReceipt(file)
	if err != nil {
		return err
	}
	record, err := recordOfProof(s.Receipt.Record)
	if err != nil {
		return err
	}
	var root proof.Hash
	copy(root[:], record.StateRoot.GetRoot())
	value, _, err := proof.VerifyState(root, s.Proof, s.Key)
	if err != nil {
		return err
	}
	proven, err := proof.DecodeSerialRange(s.Key, value)
	if err == nil && proven.GetReversed() != current.Reversed {
		return errors.New("no state root covers this retirement's reversal yet: try again after the close of the next trading day")
	}
	return err
}

func recordOfProof(encoded []byte) (*tx.OutcomeRecord, error) {
	if !proof.IsExtract(encoded) {
		return tx.ReadRecord(encoded)
	}
	extract, err := proof.DecodeExtract(encoded)
	if err != nil {
		return nil, err
	}
	return extract.Record(), nil
}

func (q *querying) ccerTotals() *cobra.Command {
	cmd := &cobra.Command{
		Use: "totals", Args: cobra.NoArgs, Short: "Count the projects, issues, trades and accounts of a period (anyone)",
		Example: "  carbonledger ccer totals --until 2025-08-31",
	}
	from, until := periodFlags(cmd)
	return q.ccerRecord(cmd, "totals", func(ctx context.Context, c ccerdata.CCERDataClient, _ []string, r *output.Record) error {
		out, err := c.GetCCERTotals(ctx, &ccerdata.GetCCERTotalsRequest{From: *from, To: *until, MinHeight: q.minHeight})
		if err != nil {
			return err
		}
		t := &out.Totals
		r.Add("height", out.Height)
		r.Add("projects_published", t.ProjectsPublished)
		r.Add("projects_registered", t.ProjectsRegistered)
		r.Add("projects_credited", t.ProjectsCredited)
		r.Add("issued", t.Issued)
		r.Add("trades", t.Trades)
		r.Add("traded", t.Traded)
		r.Add("yuan", t.Amount)
		r.Add("mean", output.Price(ccerview.Mean(t.Amount, t.Traded)))
		r.Add("sold_by_owners", t.SoldByOwners)
		r.Add("new_traders", t.NewTraders)
		r.Add("accounts", t.Accounts)
		return nil
	})
}

func (q *querying) touched() *cobra.Command {
	cmd := &cobra.Command{
		Use: "touched PROJECT", Args: cobra.ExactArgs(1), Short: "Show the retirements and offsets that used a project's credits (anyone)",
		Long: `Show the retirements and offsets that used a project's credits. With --party and --key, also show
who holds them, as far as that party may read holdings.`,
		Example: "  carbonledger ccer touched 000002 --genesis genesis.toml --party ccer-registry --key ccer-registry.key",
	}
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	show := func(ctx context.Context, c *api.Client, args []string) (r output.Record, err error) {
		number, err := amount.ParseProject(args[0])
		if err != nil {
			return r, exit.Usage(err)
		}
		data := ccerdata.NewCCERDataClient(c.Conn())
		project, err := data.GetProject(ctx, &ccerdata.GetProjectRequest{Project: number, MinHeight: q.minHeight})
		if err != nil {
			return r, err
		}
		r.Title = "project"
		addProject(&r, &project.Project)
		r.Add("issued", project.Project.Issued)
		ranges, err := paging.List(ctx, data.ListSerialRanges,
			&ccerdata.ListSerialRangesRequest{Project: number, MinHeight: project.Height},
			(*ccerdata.ListSerialRangesResponse).GetRanges)
		addRows(&r, "retirements", []string{"serials", "tonnes", "owner", "for", "obligation_year"}, ranges, func(s *tx.SerialRange) []any {
			return []any{s.Serials(), s.Tonnes(), s.Owner, choice.CancelKinds.Word(s.Kind), int(s.Obligation)}
		})
		if err != nil || q.g.Party == "" && !q.g.OnCopy() {
			return r, err
		}
		holdings, err := paging.All(func(cursor string) (held []tx.ReductionHolding, _ api.Page, _ error) {
			out, err := c.ListReductionHoldings(ctx, &api.ListReductionHoldingsRequest{Cursor: cursor, MinHeight: project.Height})
			for _, h := range out.GetHoldings() {
				if of, _, ok := tx.ParseProductName(h.Batch); ok && of == number && h.Tonnes > 0 {
					held = append(held, h)
				}
			}
			return held, out.GetPage(), err
		})
		addRows(&r, "holders", []string{"party", "batch", "tonnes"}, holdings, func(h *tx.ReductionHolding) []any {
			return []any{h.Party, h.Batch, h.Tonnes}
		})
		return r, err
	}
	return q.one(cmd, access.Known, show)
}
