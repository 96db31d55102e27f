package command

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
)

func newQuota(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "quota",
		Short:   "Show this year's quota, and your uploads that no record names (any party)",
		Example: "  carbonledger documents quota --party plant --key plant.key",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := connectAsParty(cmd, g)
			if err != nil {
				return err
			}
			usage, err := c.Usage(cmd.Context(), g.Party)
			if err != nil {
				return err
			}
			size := func(bytes int64) any {
				if g.JSON {
					return bytes
				}
				return humanize.IBytes(uint64(bytes))
			}
			t := &output.Table{Name: "files", Columns: []string{"sha256", "size", "received", "named_by"}}
			for _, f := range usage.Files {
				t.Row(f.SHA256, size(f.Size), f.Received.Day(), f.NamedBy)
			}
			return printTable(cmd, g, t, output.Record{
				Names: []string{"year", "used", "quota"}, Values: []any{usage.Year, size(usage.Used), size(usage.Quota)},
			})
		},
	}
	cmd.Flags().String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key file")
	return cmd
}

func newRemove(g *access.Flags) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "remove FILE|SHA256...",
		Short: "Remove your uploads that nothing names (any party)",
		Long: `Remove uploads from the document service, to free your quota. "documents quota" lists them.
A file that a record, an open request or a prepared transaction names cannot be removed.

The service does not know a transaction that was saved with --out, or that a colleague is
about to sign. If you remove its files, upload them again. Local files are not changed.`,
		Example: "  carbonledger documents remove draft.pdf --party plant --key plant.key",
		RunE: func(cmd *cobra.Command, args []string) error {
			if all == (len(args) > 0) {
				return exit.Usage(errors.New("give either files or their hashes, or --all"))
			}
			c, err := connectAsParty(cmd, g)
			if err != nil {
				return err
			}
			sums, err := hashesOf(args)
			if all {
				sums, err = removable(cmd, c, g.Party)
			}
			if err != nil {
				return err
			}
			removed, err := c.Remove(cmd.Context(), g.Party, sums)
			if err != nil && len(sums) > 1 {
				cmd.PrintErrln(`warning: some files may have been removed: "carbonledger documents quota" lists the rest`)
			}
			if err != nil {
				return err
			}
			for i, arg := range args {
				if !slices.Contains(removed, sums[i]) {
					cmd.PrintErrf("warning: %s has no upload %q: it was removed already, or the file has changed\n", g.Party, arg)
				}
			}
			summary := output.Record{Names: []string{"removed"}, Values: []any{len(removed)}}
			return summary.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "remove all your uploads that nothing names")
	cmd.Flags().String(access.PassphraseFlag, "", "`FILE` with the passphrase of the key file")
	return cmd
}

func hashesOf(filesOrHashes []string) (sums []string, err error) {
	for _, arg := range filesOrHashes {
		sum, err := attachment.Sources{}.Sum(arg)
		if err != nil {
			return nil, exit.Usage(err)
		}
		sums = append(sums, fmt.Sprintf("%x", sum))
	}
	return sums, nil
}

func removable(cmd *cobra.Command, c *documents.Client, party string) (sums []string, err error) {
	usage, err := c.Usage(cmd.Context(), party)
	for _, f := range usage.Files {
		if f.NamedBy == "" {
			sums = append(sums, f.SHA256)
		}
	}
	return sums, err
}
