package ccer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/methodfile"
	"carbonledger/state/methodology"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// trial is a report that is computed without a project.
type trial struct {
	terms       *tx.PublishMethodology
	factors     []tx.SetGridFactor
	grid        string
	facts       []tx.MonitoredValue
	from, until tx.Day
}

func compute(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "compute CODE", Args: cobra.ExactArgs(1), Short: "Compute tonnes from monitored values, without signing (anyone)",
		Long: `Compute each year's tonnes as the ledger would, and show every step. It works offline unless you
give --from-ledger. Conditions and checks whose facts you leave out are skipped; a report needs
them all. Findings go to standard error. Green certificates, and the losses of a sink's earlier
reports, are not subtracted here.`,
		Example: "  carbonledger ccer compute CCER-01-002 --grid east --fact distance_km=36 --fact capacity_mw=500 \\\n" +
			"    --value 2023:exported_mwh=1761020 --value 2023:imported_mwh=0",
	}
	from := source{g: g}
	from.addFlags(cmd)
	var values monitored
	values.addFlags(cmd)
	cmd.MarkFlagsOneRequired("table", "value")
	t, f := new(trial), cmd.Flags()
	f.StringVar(&t.grid, "grid", "", "regional grid, such as east")
	f.Var(amount.DayFlag(&t.from), "from", "first day of the period (default: 1 January)")
	f.Var(amount.DayFlag(&t.until), "until", "last day of the period (default: 31 December)")
	facts := f.StringArray("fact", nil, factUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if t.terms, t.factors, err = from.load(cmd, args[0]); err != nil {
			return err
		}
		t.terms = methodfile.WithLimits(t.terms)
		if t.facts, err = parseFacts(t.terms, *facts); err != nil {
			return exit.Usage(err)
		}
		filed, err := values.years(cmd, t.terms)
		if err != nil {
			return exit.Usage(err)
		}
		years, err := t.run(filed)
		if err != nil {
			return err
		}
		printFindings(cmd.ErrOrStderr(), years)
		return t.record(years, g.JSON).Print(cmd.OutOrStdout(), g.JSON)
	}
	return cmd
}

func (t *trial) run(filed []tx.MonitoredYear) (years []tx.ComputedYear, _ error) {
	m, err := compile(t.terms)
	if err != nil {
		return nil, err
	}
	if len(filed) == 0 {
		return nil, exit.Usage(errors.New("the table has no rows: add a row for each value"))
	}
	for i, y := range filed {
		in := methodology.Year{Facts: t.facts, Filed: &filed[i], Trial: true, Explain: true, Check: true, AllDeductions: true}
		if in.Days = methodology.Days(y.Year, t.from, cmp.Or(t.until, 9999_12_31)); in.Days == 0 {
			return nil, exit.Usage(fmt.Errorf("%d is outside the period: correct --from or --until", y.Year))
		}
		for k := range t.factors {
			if t.factors[k].Grid == t.grid && t.factors[k].Year <= y.Year {
				in.Grid = &t.factors[k]
			}
		}
		if m.UsesGrid() && in.Grid == nil {
			return nil, exit.Usage(fmt.Errorf("%s needs grid factors for %d: give --grid with a grid that has them, or add grid_factors to --file",
				t.terms.Code, y.Year))
		}
		year, n := m.Compute(in)
		switch {
		case year.Impossible != "":
			n = &tx.Rejection{Reason: tx.ImpossibleValue, Subject: year.Impossible}
		case methodology.IsSink(t.terms) && i > 0 && filed[i-1].Year != y.Year-1:
			n = &tx.Rejection{Reason: tx.PeriodGap, Subject: fmt.Sprintf("%d", y.Year-1)}
		}
		if n != nil {
			return nil, fmt.Errorf("%d would be refused: %s", y.Year, n.Error())
		}
		years = append(years, year)
	}
	if methodology.IsSink(t.terms) {
		methodology.OffsetLosses(years, 0)
	}
	return years, nil
}

func printFindings(to io.Writer, years []tx.ComputedYear) {
	if missing := years[0].MissingSizes; len(missing) > 0 {
		fmt.Fprintf(to, "carbonledger: note: give --fact for %s to compare the values with the project's size\n", strings.Join(missing, ", "))
	}
	for _, y := range years {
		for _, f := range y.Findings {
			fmt.Fprintf(to, "carbonledger: finding %s in %d: %s\n", f.Name, y.Year, f.Text)
		}
	}
}

func (t *trial) record(years []tx.ComputedYear, withFindings bool) *output.Record {
	var shown []output.Record
	var total tx.Tonnes
	for _, y := range years {
		if !withFindings {
			y.Findings, y.MissingSizes = nil, nil
		}
		shown, total = append(shown, ccerview.Year(&y)), total+y.Tonnes
	}
	r := &output.Record{Title: "computation"}
	r.Add("methodology", t.terms.Code+" "+t.terms.Version)
	r.Add("tonnes", total)
	r.Add("years", shown)
	return r
}
