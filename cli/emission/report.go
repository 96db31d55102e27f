package emission

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func (c commands) report() *cobra.Command {
	cmd := &cobra.Command{
		Use: "report COMPANY YEAR", Args: cobra.ExactArgs(2),
		Short:   "Facilities, plan and annual report (company, its reviewers, registry, ministry, auditor)",
		Example: example("report plant 2025", "verifier", 1),
	}
	return c.lists(cmd, access.Named, func(l ledger, args []string, t *output.Table) error {
		year, err := parseYear(args[1])
		if err != nil {
			return err
		}
		out, err := l.GetEmissionYear(l.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: args[0]})
		if err != nil {
			return err
		}
		t.Name, t.Page = "values", api.Page{Height: out.Height, Complete: true}
		t.Columns = []string{"facility", "period", "field", "value", "origin"}
		for _, f := range out.Firm.Facilities {
			t.Row(f.Id, periodFacility, fieldSector, word(f.Sector), "stated")
			for _, v := range f.Values {
				t.Row(f.Id, periodFacility, v.Field, v.Value, "stated")
			}
			for _, v := range f.Computed {
				t.Row(f.Id, periodFacility, v.Field, v.Value, "computed")
			}
		}
		if plan := out.Firm.Plan; plan != nil {
			c.suggestFetch(cmd, args[0], year)
			t.Row("", periodPlan, "file", fileLine(plan.File), fmt.Sprintf("version %d %s", plan.Version, plan.Reason))
			for _, p := range plan.Items {
				t.Row("", periodPlan, p.Parameter, p.Source, fmt.Sprintf("%s, rank %d, meter %s; if missing: %s", p.Method, p.Rank, output.OrDash(p.Meter), p.MissingRule))
			}
			listFlags(t, periodPlan, plan.Flags)
		}
		if report := out.Firm.Report; report != nil {
			listReport(t, report)
		}
		return nil
	})
}

func listReport(t *output.Table, report *tx.EmissionReport) {
	t.Row("", periodYear, "file", fileLine(report.Filing.File), fmt.Sprint("version ", report.Version))
	t.Row("", periodYear, "writer", report.Filing.Writer, "stated")
	if c := report.WriterCorrection; c != nil {
		t.Row("", periodYear, "writer", c.Writer, "corrected by "+c.Document)
	}
	t.Row("", periodYear, "explanation", report.Filing.Explanation, "stated")
	for _, result := range report.Results {
		for _, v := range result.Values {
			origin := "computed"
			for _, stated := range report.Filing.Facilities {
				if stated.Facility == result.Facility && edition.ValueOf(stated.Values, v.Field) != "" {
					origin = "stated"
				}
			}
			t.Row(result.Facility, periodYear, v.Field, v.Value, origin)
		}
	}
	listFlags(t, periodYear, report.Flags)
}

func listFlags(t *output.Table, period string, flags []tx.RuleFlag) {
	for _, f := range flags {
		t.Row(f.Path, period, f.Rule, f.Detail, word(f.Severity))
	}
}
