package ccer

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/series"
	"carbonledger/cli/output"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func check(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "check PROJECT", Args: cobra.ExactArgs(1), Short: "Recompute a report's sums from its sensor series (anyone)",
		Long: `Add up a report's sensor series for each calendar year, and compare the sums with its current
values. Gaps, repeated times and readings above the capacity are listed with their lines. The exit
code is 1 if there is a problem. No key is needed.

The series comes from the document service, or from --series. If the report names a series, the
file must have its SHA-256. Before publishing, give --from and --until in place of --report.
--table and --value replace the report's values. docs/reference/sensor-series.md has the format.`,
		Example: `  carbonledger ccer check 000002 --report 1
  carbonledger ccer check 000002 --from 2024-01-01 --until 2024-12-31 --series meter.csv --table values.xlsx`,
	}
	draft, f := new(tx.PublishReport), cmd.Flags()
	var values monitored
	values.addFlags(cmd)
	number := f.Uint32("report", 0, "number of the report")
	path := f.String("series", "", "read the series from this CSV `FILE`, not from the document service")
	f.Var(amount.DayFlag(&draft.From), "from", "first day of a period that is not published yet")
	f.Var(amount.DayFlag(&draft.Until), "until", "last day of that period")
	cmd.MarkFlagsRequiredTogether("from", "until")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if (*number == 0) == (draft.From == 0) {
			return exit.Usage(errors.New("give either --report NUMBER, or --from and --until for a report that is not published yet"))
		}
		if draft.Project, err = amount.ParseProject(args[0]); err == nil {
			_, draft.Years, err = values.ofProject(cmd, g, draft.Project, nil)
		}
		if err != nil {
			return exit.Usage(err)
		}
		report, err := loadReport(cmd, g, draft, *number)
		if err != nil {
			return err
		}
		result, err := checkSeries(cmd, g, report, *path)
		if err != nil {
			return err
		}
		if err := checkRecord(report, result, g.JSON).Print(cmd.OutOrStdout(), g.JSON); err != nil || result.Passed() {
			return err
		}
		return errors.New(result.Summary().String())
	}
	return cmd
}

// loadReport returns the draft, or else the published report with the draft's values, if it has any.
func loadReport(cmd *cobra.Command, g *access.Flags, draft *tx.PublishReport, number uint32) (report *series.Report, err error) {
	err = g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) (err error) {
		ledger := ccerdata.NewCCERDataClient(c.Conn())
		if number == 0 {
			report, err = series.Draft(ctx, ledger, draft)
		} else if report, err = series.Load(ctx, ledger, draft.Project, number); err == nil {
			report.Propose(draft.Years)
		}
		return err
	})
	return report, err
}

func checkSeries(cmd *cobra.Command, g *access.Flags, report *series.Report, path string) (*series.Result, error) {
	switch {
	case path != "":
		return report.CheckFile(path)
	case report.Series == nil:
		return nil, exit.Usage(errors.New("the report names no sensor series: give --series FILE"))
	}
	service, err := documents.Connect(cmd, g)
	if err != nil {
		return nil, fmt.Errorf("%w, or a copy of %q with --series", err, report.Series.Name)
	}
	return report.CheckStored(cmd.Context(), service)
}

func checkRecord(report *series.Report, result *series.Result, asJSON bool) *output.Record {
	r := &output.Record{Title: "check"}
	r.Add("project", report.Project)
	if report.Number != 0 || asJSON {
		r.Add("report", report.Number)
	}
	r.Add("from", report.From)
	r.Add("until", report.Until)
	r.Add("values", report.Basis)
	if report.Series != nil {
		r.Add("series", report.Series.Name)
	} else {
		r.Add("series", output.Missing("a local file that the ledger does not name"))
	}
	if result.Rows > 0 && !asJSON {
		r.Add("rows", fmt.Sprintf("%s at intervals of %s", amount.Grouped(int64(result.Rows)), result.IntervalText()))
	}
	r.Add("result", result.Summary())
	sums := []output.Record{}
	for _, s := range result.Sums {
		sums = append(sums, output.Record{
			Names:  []string{"year", "input", "unit", "filed", "series", "difference", "verdict"},
			Values: []any{s.Year, s.Input, s.Unit, s.Filed, s.Series, s.Difference, s.Verdict},
		})
	}
	r.Add("sums", sums)
	if asJSON {
		addProblems(r, result)
	} else if lines := bilingual.English(result.Details()); len(lines) > 0 {
		r.Add("details", output.Verbatim(strings.Join(lines, "\n")+"\n"))
	}
	return r
}

// addProblems adds for programs what people read as text.
func addProblems(r *output.Record, result *series.Result) {
	problems, counts := []output.Record{}, map[string]int{}
	for _, p := range result.Problems {
		problems = append(problems, output.Record{Names: []string{"kind", "line", "text"}, Values: []any{p.Kind, p.Line, p.Text}})
		counts[p.Kind] = result.Counts[p.Kind]
	}
	r.Add("passed", result.Passed())
	r.Add("sums_confirmed", result.Confirms())
	r.Add("rows", result.Rows)
	r.Add("interval_seconds", int64(result.Interval/time.Second))
	r.Add("problems", problems)
	r.Add("problem_counts", counts)
	r.Add("unchecked", output.List(result.Unchecked))
	r.Add("notes", output.List(bilingual.English(result.Notes)))
}
