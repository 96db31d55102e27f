// Package ccer has the commands of the voluntary market that do more than fill in one message. The others follow
// from their rules, and the queries are in package query.
package ccer

import (
	"context"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/operation"
	"carbonledger/cli/query"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// Complete adds the remaining commands to the group "ccer".
func Complete(group *cobra.Command, g *access.Flags) {
	group.AddCommand(publishMethodology(g), setLimits(g), compute(g), template(g), check(g))
	group.AddCommand(publishProject(g), publishReport(g), attest(g), correctProject(g))
	group.AddCommand(query.CCERCommands(g)...)
}

// signed completes a command that signs the one operation which build returns.
func signed(g *access.Flags, cmd *cobra.Command, required []string, build func(args []string) (tx.Operation, error)) *cobra.Command {
	s := &operation.Signing{Flags: g}
	s.AddFlags(cmd)
	for _, name := range required {
		_ = cmd.MarkFlagRequired(name)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		op, err := build(args)
		if err != nil {
			return exit.Usage(err)
		}
		return s.Run(cmd, [][]tx.Operation{{op}})
	}
	return cmd
}

const factUsage = "a fact of the project as NAME=VALUE, such as distance_km=36; repeat it"

func publishProject(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "publish-project NAME", Args: cobra.ExactArgs(1), Short: "Publish a project's design for comments (project owner)",
		Long: `Publish a project's design and open it for comments. The project gets the next number, which
"ccer projects --owner ID" shows. "ccer methodology CODE" lists the facts that its conditions need,
and the sizes, such as a capacity, without which no report can be verified.
Everything in the transaction is public.`,
		Example: `  carbonledger ccer publish-project 'East Shoal offshore wind' --methodology CCER-01-002 --version V01 \
    --facility JS-2019-114 --region jiangsu --grid east --built 2019-12-20 --from 2022-01-01 --until 2031-12-31 \
    --fact distance_km=36 --fact capacity_mw=400 --body body-1 --design design.pdf \
    --genesis genesis.toml --party owner --key owner.key`,
	}
	o, f := new(tx.PublishProject), cmd.Flags()
	f.StringVar(&o.Methodology, "methodology", "", "code of the methodology")
	f.StringVar(&o.Version, "version", "", "version of the methodology, such as V01")
	f.StringVar(&o.Facility, "facility", "", "number of the construction approval")
	f.StringVar(&o.Region, "region", "", "account of the province")
	f.StringVar(&o.Grid, "grid", "", `regional grid, if the methodology uses one: see "ccer grid-factors"`)
	f.Var(amount.DayFlag(&o.Built), "built", "day on which construction began")
	f.Var(amount.DayFlag(&o.CreditingFrom), "from", "first day of the crediting period")
	f.Var(amount.DayFlag(&o.CreditingUntil), "until", "last day of the crediting period")
	f.StringVar(&o.Body, "body", "", "id of the body that will validate the design")
	f.BoolVar(&o.UnderAllowances, "under-allowances", false, "declare that a law demands the reduction, or that allowances cover it")
	f.Var(operation.HashFlag(&o.DesignSha256), "design", "the design document, or its SHA-256")
	facts := f.StringArray("fact", nil, factUsage)
	required := []string{"methodology", "version", "facility", "region", "built", "from", "until", "body", "design"}
	return signed(g, cmd, required, func(args []string) (_ tx.Operation, err error) {
		o.Name = args[0]
		var terms *tx.PublishMethodology
		consult(cmd, g, func(ctx context.Context, c *api.Client) (err error) {
			terms, err = ccerview.Methodology(ctx, ccerdata.NewCCERDataClient(c.Conn()), o.Methodology, o.Version)
			return err
		})
		o.Facts, err = parseFacts(terms, *facts)
		return tx.Operation{Operation: &tx.Operation_PublishProject{PublishProject: o}}, err
	})
}

func publishReport(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "publish-report PROJECT", Args: cobra.ExactArgs(1), Short: "Publish a period's monitored values for comments (project owner)",
		Long: `Publish a monitoring report and open it for comments. Give values for each calendar year of the
period; "ccer compute" tries them first. The report gets the project's next report number, which
"ccer files --project PROJECT" shows. Everything in the transaction is public.`,
		Example: `  carbonledger ccer publish-report 000002 --from 2022-01-01 --until 2023-12-31 --table values.xlsx \
    --body body-2 --report-file report.pdf --genesis genesis.toml --party owner --key owner.key`,
	}
	o, f := new(tx.PublishReport), cmd.Flags()
	var values monitored
	values.addFlags(cmd)
	f.Var(amount.DayFlag(&o.From), "from", "first day of the period")
	f.Var(amount.DayFlag(&o.Until), "until", "last day of the period")
	f.StringVar(&o.Body, "body", "", "id of the body that will verify the report; not the one that validated the design")
	f.Var(operation.HashFlag(&o.ReportSha256), "report-file", "the monitoring report, or its SHA-256")
	f.Var(attachment.Flag(&o.Series), "series", `the sensor readings behind the values, as a public CSV file: see "ccer check"`)
	cmd.MarkFlagsOneRequired("table", "value")
	return signed(g, cmd, []string{"from", "until", "body", "report-file"}, func(args []string) (_ tx.Operation, err error) {
		if o.Project, err = amount.ParseProject(args[0]); err == nil {
			_, o.Years, err = values.ofProject(cmd, g, o.Project, nil)
		}
		return tx.Operation{Operation: &tx.Operation_PublishReport{PublishReport: o}}, err
	})
}

func attest(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "attest PROJECT", Args: cobra.ExactArgs(1), Short: "Validate a design or verify a report (verification body)",
		Long: `Record the body's opinion on a design or report, after its comment period. Three persons sign:
the team leader, the reviewer and the decider. Without --fact, --table or --value the opinion
confirms what was published. With them, give all facts or all values: they replace the published ones.`,
		Example: `  carbonledger ccer attest 000002 --report 1 --opinion opinion.pdf --commitment commitment.pdf \
    --cosign body-2-2.key --cosign body-2-3.key --genesis genesis.toml --party body-2 --key body-2.key`,
	}
	o, f := new(tx.AttestFile), cmd.Flags()
	var values monitored
	values.addFlags(cmd)
	facts := f.StringArray("fact", nil, factUsage)
	f.Uint32Var(&o.Report, "report", 0, "number of the report (default: the project's design)")
	f.BoolVar(&o.Negative, "negative", false, "give a negative opinion, which ends the submission")
	f.Var(operation.HashFlag(&o.OpinionSha256), "opinion", "the validation or verification report, or its SHA-256")
	f.Var(operation.HashFlag(&o.CommitmentSha256), "commitment", "the body's commitment, or its SHA-256")
	f.Uint32Var(&o.OwnerDays, "owner-days", 0, "days of delay that the owner caused")
	return signed(g, cmd, []string{"opinion", "commitment"}, func(args []string) (_ tx.Operation, err error) {
		if o.Project, err = amount.ParseProject(args[0]); err == nil {
			o.Facts, o.Years, err = values.ofProject(cmd, g, o.Project, *facts)
		}
		return tx.Operation{Operation: &tx.Operation_AttestFile{AttestFile: o}}, err
	})
}
