package ccer

import (
	"errors"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/operation"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func correctProject(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "correct-project PROJECT", Args: cobra.ExactArgs(1),
		Short: "Correct a design or a registered report (project owner, CCER registry)",
		Long: `Correct a project's design, or a registered report's values or sensor series. Give only the design
data that change, but all values of each year that changes. The owner signs, the body if it has
attested, and the CCER registry if it has reviewed. A design that is not attested gets a new
comment period.

The ledger computes the reports again. It issues a shortfall, and the owner must compensate an
excess within 30 days. While "ccer show" reports an unfinished correction, repeat the command with
only --document and --reason; the owner or the CCER registry can do that alone.`,
		Example: `  carbonledger ccer correct-project 000002 --grid south --document C-1 --reason 'Wrong grid' \
    --cosign ccer-registry-2.key --cosign owner.key --cosign body-1.key --cosign body-1-2.key \
    --genesis genesis.toml --party ccer-registry --key ccer-registry.key`,
	}
	o, f := new(tx.CorrectProject), cmd.Flags()
	var values monitored
	values.addFlags(cmd)
	f.StringVar(&o.Name, "name", "", "name of the project")
	f.StringVar(&o.Facility, "facility", "", "number of the construction approval")
	f.StringVar(&o.Region, "region", "", "account of the province")
	f.StringVar(&o.Grid, "grid", "", `regional grid: see "ccer grid-factors"`)
	f.Var(amount.DayFlag(&o.Built), "built", "day on which construction began")
	f.Var(amount.DayFlag(&o.CreditingFrom), "from", "first day of the crediting period")
	f.Var(amount.DayFlag(&o.CreditingUntil), "until", "last day of the crediting period")
	f.Var(operation.HashFlag(&o.DesignSha256), "design", "the corrected design document, or its SHA-256")
	f.Uint32Var(&o.Report, "report", 0, "number of the registered report that --table, --value or --series correct")
	f.Var(attachment.Flag(&o.Series), "series", `the report's corrected sensor readings, as a public CSV file: see "ccer check"`)
	f.BoolVar(&o.Refresh, "refresh", false, "compute all reports with today's grid factors and green certificates")
	f.StringVar(&o.Accept, "accept", "", "findings that the document resolves, comma-separated; needed where tonnes rise")
	f.StringVar(&o.Document, "document", "", "number of the public document")
	f.StringVar(&o.Reason, "reason", "", "the reason, which is published")
	facts := f.StringArray("fact", nil, factUsage)
	return signed(g, cmd, []string{"document", "reason"}, func(args []string) (_ tx.Operation, err error) {
		if o.Project, err = amount.ParseProject(args[0]); err == nil {
			o.Facts, o.Years, err = values.ofProject(cmd, g, o.Project, *facts)
		}
		if err == nil && (o.Report == 0) != (len(o.Years) == 0 && o.Series == nil) {
			err = errors.New("give --report together with --table, --value or --series")
		}
		return tx.Operation{Operation: &tx.Operation_CorrectProject{CorrectProject: o}}, err
	})
}
