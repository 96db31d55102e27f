package operation

import (
	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/cli/internal/attachment"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newIssueCommand(g *access.Flags) *cobra.Command {
	o := &tx.IssueAllowances{}
	var stage, table string
	cmd := &cobra.Command{
		Use:   "issue",
		Short: "Issue allowances that a province has allocated (registry, with the province)",
		Long: `Issue allowances according to an allocation document. The stage is pre, final (the
whole year's amount, including the pre-allocation) or adjustment (negative to take
allowances back). Two persons each of the registry and of the company's province sign,
in their inboxes (--send-to) or with --cosign. A document can be used once per
holder and instrument.

A final stage of 0 t with a --reason takes back the pre-allocation of a company that has no
result, also of an enrolled one. The company owes what it no longer has.

--table is always needed: the ledger records its hash. Without --tonnes, all its rows are issued.

By default, vintages from 2025 on go to the province first: give --to PROVINCE, and with --tonnes
--beneficiary COMPANY. The company holds them only after "transfer-by-law --kind release".`,
		Example: "  carbonledger issue --stage final --to plant --instrument CEA23 --tonnes 80_000 --document HB-2024-017 " +
			"--table table.xlsx --cosign registry-2.key --cosign hubei.key --cosign hubei-2.key" + AsRegistry +
			"\n  carbonledger issue --stage final --instrument CEA23 --document HB-2024-017 --table table.xlsx --out issue.tx" + AsRegistry,
	}
	f := cmd.Flags()
	f.StringVar(&stage, "stage", "", choice.Stages.String())
	f.StringVar(&o.To, "to", "", "ID of the receiving company, or of its province (with --tonnes, add --beneficiary)")
	f.StringVar(&o.Beneficiary, "beneficiary", "", "company on whose behalf the province receives them")
	f.StringVar(&o.Instrument, "instrument", "", "vintage, such as CEA23")
	f.Var(amount.SignedTonnesFlag(&o.Tonnes), "tonnes", "whole tonnes; an adjustment may be negative: --tonnes=-200")
	f.StringVar(&o.Document, "document", "", "number of the document that determined the allocation")
	f.StringVar(&o.Reason, "reason", "", "why an adjustment or a final stage of 0 t is needed")
	f.StringVar(&table, "table", "", "the allocation table: without --tonnes, the `FILE` whose rows are issued; otherwise a file or its SHA-256, for the record")
	cmd.PostRun = func(cmd *cobra.Command, _ []string) {
		if (o.Beneficiary != "" && o.Tonnes > 0) || (o.To != "" && tableKind(cmd) != nil) {
			printNotes(cmd, []string{`the province holds what is issued to it until "transfer-by-law --kind release"`})
		}
	}
	return verb(g, cmd, []string{"stage", "to", "instrument", "tonnes", "document", "table"}, func([]string) (op tx.Operation, err error) {
		if o.Stage, err = choice.Stages.Parse("stage", stage); err != nil {
			return op, err
		}
		o.TableSha256, err = attachment.Of(cmd).Sum(table)
		return tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: o}}, err
	})
}

func newVerificationRecordCommand(g *access.Flags) *cobra.Command {
	o := &tx.RecordVerification{}
	var report string
	cmd := &cobra.Command{
		Use:     "record",
		Short:   "Record a company's verified emissions for a year (verification body)",
		Long:    "Record a company's verified emissions. Until the year is closed, a later record replaces an earlier one.",
		Example: "  carbonledger verification record --entity plant --year 2023 --tonnes 85,000 --report report.pdf" + asParty("verifier"),
	}
	f := cmd.Flags()
	f.StringVar(&o.Entity, "entity", "", "id of the company")
	f.Var(amount.YearFlag(&o.Year), "year", "year of the emissions")
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "whole tonnes")
	f.StringVar(&report, "report", "", "the verification report: its file, or its SHA-256 in hexadecimal")
	return verb(g, cmd, []string{"entity", "year", "tonnes", "report"}, func([]string) (op tx.Operation, err error) {
		o.ReportSha256, err = attachment.Of(cmd).Sum(report)
		return tx.Operation{Operation: &tx.Operation_RecordVerification{RecordVerification: o}}, err
	})
}

const applicationUsage = "your own application number, not used before"
