package emission

import (
	"fmt"
	"io"
	"slices"
	"strconv"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const textLimit = ", in at most 3,000 bytes (1,000 Chinese characters)"

func (c commands) finding() *cobra.Command {
	return group("finding", "Raise, answer and close findings", c.raiseFinding(), c.answerFinding(), c.closeFinding())
}

func parseNumber(what, text string) (uint32, error) {
	n, err := strconv.ParseUint(parse.Fold(text), 10, 32)
	if err != nil || n == 0 {
		return 0, exit.Usage(fmt.Errorf("%s is not the number of a %s", parse.Quote(text), what))
	}
	return uint32(n), nil
}

func (c commands) raiseFinding() *cobra.Command {
	o := &tx.RaiseFinding{}
	cmd := &cobra.Command{
		Use: "raise COMPANY", Args: cobra.ExactArgs(1), Short: "Raise a finding (city, province, ministry)",
		Example: example("finding raise plant --year 2025 --facility unit-1 --month 3 --text 'Coal differs from the stock count'", "wuhan", 1),
	}
	yearFlag(cmd, &o.Year)
	cmd.Flags().StringVar(&o.Facility, "facility", "", "the facility that it is about")
	cmd.Flags().Uint32Var(&o.Month, "month", 0, "the month that it is about")
	cmd.Flags().StringVar(&o.Text, "text", "", "the finding"+textLimit)
	file := cmd.Flags().String("file", "", "a supporting file"+fileUsage)
	return c.signs(cmd, "year text", func(args []string) (_ transactions, err error) {
		if o.Entity = args[0]; *file != "" {
			o.File = new(tx.FileDigest)
			*o.File, err = attachment.Of(cmd).Digest(*file)
		}
		return one(o), err
	})
}

func (c commands) answerFinding() *cobra.Command {
	o := &tx.AnswerFinding{}
	cmd := &cobra.Command{
		Use: "answer NUMBER", Args: cobra.ExactArgs(1), Short: "Answer a finding with an explanation or files (company)",
		Long:    "Answer a finding with an explanation, files or both. To answer with corrected values, use \"file month --finding\".",
		Example: example("finding answer 1 --year 2025 --text 'The count was late' --file count.pdf", "plant", 1),
	}
	yearFlag(cmd, &o.Year)
	cmd.Flags().StringVar(&o.Text, "text", "", "the explanation"+textLimit)
	originFlag(cmd, &o.Origin)
	files := filesFlag(cmd)
	return c.signs(cmd, "year", func(args []string) (_ transactions, err error) {
		if o.Finding, err = parseNumber("finding", args[0]); err == nil {
			o.Files, err = attachment.Of(cmd).Digests(*files...)
		}
		return one(o), err
	})
}

func (c commands) closeFinding() *cobra.Command {
	var o tx.CloseFinding
	cmd := &cobra.Command{
		Use: "close COMPANY NUMBER…", Args: cobra.MinimumNArgs(2),
		Short:   "Close findings raised by your tier or a lower one (city, province, ministry)",
		Example: example("finding close plant 1 2 --year 2025 --text 'Explained'", "wuhan", 1),
	}
	yearFlag(cmd, &o.Year)
	cmd.Flags().StringVar(&o.Text, "text", "", "the conclusion"+textLimit)
	return c.signs(cmd, "year text", func(args []string) (_ transactions, err error) {
		var all []any
		for _, arg := range args[1:] {
			if o.Finding, err = parseNumber("finding", arg); err != nil {
				return nil, err
			}
			o.Entity = args[0]
			all = append(all, new(o))
		}
		const textBytes = 26_000 // of one transaction
		return slices.Collect(slices.Chunk(all, max(1, min(batchSize/2, textBytes/(len(o.Text)+1))))), nil
	})
}

func (c commands) verify() *cobra.Command {
	o := &tx.SubmitVerification{}
	cmd := &cobra.Command{
		Use: "verify COMPANY", Args: cobra.ExactArgs(1), Short: "Submit a verification with its corrections (verification body)",
		Long: `Submit the verification of a company's data year. Three persons of the body sign. Unless --out is
given, the command first shows the result that the ledger will compute.

--corrections is a spreadsheet with the columns facility, period, field, value and reason.
The period is a month, facility or year. A field has its path, or its Chinese label with its item,
such as 烟煤燃料消耗量. The value "remove"
removes what was filed. A new verification starts again from the company's filings, so repeat
the corrections that still hold.` + partsHelp,
		Example: example("verify plant --year 2025 --file verification.pdf --corrections corrections.csv", "verifier", 3),
	}
	yearFlag(cmd, &o.Year)
	file := cmd.Flags().String("file", "", "the verification report"+fileUsage)
	corrections := cmd.Flags().String("corrections", "", "`SHEET` of corrected values")
	table.AddFlags(cmd.Flags())
	load := c.editionFlag(cmd, fromLedger)
	return c.signs(cmd, "year file", func(args []string) (transactions, error) {
		o.Entity = args[0]
		e, err := load(o.Year)
		if err == nil {
			o.File, err = attachment.Of(cmd).Digest(*file)
		}
		if err == nil && *corrections != "" {
			o.Corrections, err = readCorrections(cmd, *corrections, e)
		}
		if err != nil || offline(cmd) {
			return one(o), err
		}
		var d *dossier
		if err := c.ask(cmd, access.Named, func(l ledger) (err error) {
			if d, err = l.dossier(o.Entity, o.Year); err != nil {
				return err
			}
			return d.preview(cmd.ErrOrStderr(), e, o)
		}); err != nil {
			return nil, err
		}
		parts, err := c.parts(cmd, o.Entity, o.Year, o, d.months)
		return append(parts, one(o)...), err
	})
}

// preview shows the result of a verification before it is signed.
func (d *dossier) preview(to io.Writer, e *edition.Edition, o *tx.SubmitVerification) error {
	if d.Report == nil || d.Progress.MonthsFiled < d.Progress.MonthsDue {
		return nil // the ledger refuses, and says why
	}
	all, sum, no := emissionyear.Verify(e, 0, d.annuals(), o.Corrections)
	if no != nil {
		return exit.Usage(fmt.Errorf("the ledger would refuse this: %s", explain(no)))
	}
	for i := range all {
		warnOfCorrections(to, e, &all[i])
	}
	_, err := fmt.Fprintf(to, "%s reported %s for %d. This verification gives %s.\n", o.Entity, amount.Tonnes(d.Report.Tonnes), o.Year, amount.Tonnes(sum))
	return err
}

// warnOfCorrections names the rules that would have opened a finding if the firm had filed the corrected values.
func warnOfCorrections(to io.Writer, e *edition.Edition, v *emissionyear.Verified) {
	for month, flags := range v.Broken(e) {
		period := fmt.Sprint("month ", month)
		if month == 0 {
			period = periodYear
		}
		for _, f := range flags {
			fmt.Fprintf(to, "warning: with the corrections, %s %s breaks %s: %s It needs %s\n",
				v.Result.Facility, period, f.Rule, e.Rule(f.Rule).English, f.Detail)
		}
	}
}

// correctedInput returns the input that a correction names. The facility's sector is not known here. A path has the same
// type and unit in every sector that has it, except a capacity, for which the stated unit decides.
func correctedInput(l *labels, r table.Row, period string) (input, bool) {
	var found []input
	for _, s := range sector.IDs() {
		if period == periodPlan || !l.edition.Covers(s) {
			continue
		}
		if in, ok := l.find(formOf(l.edition, s, period), r); ok && in.filed() {
			found = append(found, in)
		}
	}
	if len(found) == 0 {
		r.Reject("field", "%s不是此处应填报的参数", "%s is not a field that a company files there", parse.Quote(r.Cell("field")))
		return input{}, false
	}
	in := found[max(0, slices.IndexFunc(found, func(in input) bool {
		_, err := parse.Quantity(r.Cell("value"), in.field.Unit, -1, r.Cell("unit"), in.unit)
		return err == nil
	}))]
	// Words and decimals differ between sectors, and the ledger checks them.
	field := *in.field
	field.Words, field.Decimals = nil, 6
	for _, other := range found {
		if other.path() != in.path() {
			r.Reject("field", "此名称有歧义，请写作%s或%s", "this label is ambiguous: write %s or %s", in.path(), other.path())
			return in, false
		}
		field.Words = append(field.Words, other.field.Words...)
	}
	field.Words, in.field = slices.Compact(slices.Sorted(slices.Values(field.Words))), &field
	return in, true
}

var correctionColumns = append(slices.Clone(valueColumns), itemColumn,
	table.Column{Name: "reason", Aliases: []string{"理由"}, Required: true})

func readCorrections(cmd *cobra.Command, path string, e *edition.Edition) ([]tx.ValueCorrection, error) {
	t, err := readTable(cmd, path, table.Schema{Columns: correctionColumns})
	if err != nil {
		return nil, err
	}
	return correctionsOf(t, e)
}

func correctionsOf(t *table.Table, e *edition.Edition) (all []tx.ValueCorrection, err error) {
	labels := newLabels(e)
	for _, r := range t.Rows {
		period := table.Value(r, "period", parsePeriod(e.Content.Year))
		in, ok := correctedInput(labels, r, period)
		c := tx.ValueCorrection{Facility: r.Text("facility"), Field: in.path(), Reason: r.Text("reason")}
		switch {
		case !ok:
		case !r.Has("value"):
			r.Reject("value", "请填写更正后的数值，或“删除”", `give the corrected value, or "remove"`)
		case !slices.Contains([]string{"remove", "删除"}, parse.Key(r.Cell("value"))):
			c.Value = readCell(cell{r, "value"}, in)
		}
		if period == periodFacility {
			c.Field = "facility." + c.Field
		}
		month, _ := strconv.Atoi(period)
		c.Month = uint32(month)
		all = append(all, c)
	}
	if err := t.Err(); err != nil {
		return nil, exit.Usage(err)
	}
	return all, nil
}
