package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/compare"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"

	"github.com/spf13/cobra"
)

func newVerify(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "verify DIR", Args: cobra.ExactArgs(1),
		Short: "Compare received files with the ledger (company, its reviewers, registry, ministry, auditor)",
		Long: `Hash every file below DIR, and compare it with the newest version of each record of a company's
data year. The files may have any names and be in any subdirectories. The command needs the
right to read that year, as the company, its verification body and its authorities have. It needs no
document service, and sends no file or hash anywhere.

The exit code is 1 if a file has a filed name but other content, if no file matches, or if
one of the company's own files is missing. Missing files of reviewers and verification bodies are only
listed. So are unmatched files, which no current record names, such as earlier versions.`,
		Example: "  carbonledger documents verify received --entity plant --year 2025 --party verifier --key verifier.key",
	}
	var y compare.Year
	f := cmd.Flags()
	f.StringVar(&y.Firm, "entity", "", "account `ID` of the company")
	f.Var(amount.YearFlag(&y.Year), "year", "the data year")
	partial := f.Bool("partial", false, "DIR holds only some of the files: list the others without failing")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if y.Firm == "" || y.Year == 0 {
			return exit.Usage(errors.New("give the company with --entity and its data year with --year"))
		}
		if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
			return exit.Usage(fmt.Errorf("%s is not a directory: put the files into one, and unpack any archive", args[0]))
		}
		client, err := g.Client(cmd, access.Named)
		if err != nil {
			return err
		}
		ctx, cancel := g.Patience(cmd)
		defer cancel()
		if err := errors.Join(readYear(ctx, client, &y), client.Close()); err != nil {
			return err
		}
		result, err := compare.Directory(cmd.Context(), args[0], y.Files())
		if err != nil {
			return err
		}
		return errors.Join(comparisonRecord(result).Print(cmd.OutOrStdout(), g.JSON), comparisonError(result, y.Firm, *partial))
	}
	return cmd
}

// readYear fills in the records of a firm and year.
func readYear(ctx context.Context, client *api.Client, y *compare.Year) error {
	c := emissions.NewEmissionsClient(client.Conn())
	year, err := c.GetEmissionYear(ctx, &emissions.GetEmissionYearRequest{Year: y.Year, Party: y.Firm})
	if err != nil {
		return err
	}
	results, err := client.ListVerifications(ctx, &api.ListVerificationsRequest{Year: y.Year, Entity: y.Firm, MinHeight: year.Height})
	if err != nil {
		return err
	}
	y.Records, y.Results = &year.Firm, results.Verifications
	y.Evidence, err = paging.List(ctx, c.ListEvidence,
		&emissions.ListEvidenceRequest{Year: y.Year, Party: y.Firm, MinHeight: year.Height},
		(*emissions.ListEvidenceResponse).GetEvidence)
	if err != nil {
		return err
	}
	y.Findings, err = paging.List(ctx, c.ListFindings,
		&emissions.ListFindingsRequest{Year: y.Year, Party: y.Firm, MinHeight: year.Height},
		(*emissions.ListFindingsResponse).GetFindings)
	return err
}

func comparisonRecord(result compare.Result) output.Record {
	var absent output.Lines
	for _, f := range result.Absent {
		absent = append(absent, f.Record+": "+cmp.Or(f.Name, f.SHA256))
	}
	r := output.Record{Title: "files"}
	r.Add("files_equal", result.Equal)
	r.Add("files_damaged", output.Lines(result.Differing))
	r.Add("files_not_supplied", absent)
	r.Add("files_unmatched", output.Lines(result.Unknown))
	return r
}

func comparisonError(result compare.Result, firm string, partial bool) error {
	switch {
	case len(result.Differing) > 0:
		return errors.New("a file differs from the one on the ledger: ask for the version that was filed last")
	case result.Equal == 0:
		return errors.New("the directory holds no file that these records name: check --entity and --year")
	case !partial && slices.ContainsFunc(result.Absent, func(f compare.File) bool { return f.Sender == firm }):
		return errors.New("some of the company's files are missing: ask for them, or give --partial to compare only those that you have")
	}
	return nil
}
