package auditor

import (
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/heap"
	"carbonledger/cli/internal/asowner"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/node"
	"carbonledger/node/audit"

	"github.com/spf13/cobra"
)

func NewRebuildCommand(g *access.Flags) *cobra.Command {
	var a Source
	var data string
	cmd := &cobra.Command{
		Use:   "rebuild URL|DIR",
		Short: "Rebuild a node's state from an archive of the log (operator)",
		Long: `Verify an archive of the transparency log as "audit" does, and re-execute it into the
data directory of a node that has not run yet ("carbonledger init node"). The node then
has the ledger, receipts, proofs and log up to the archive's end, even if no other node
is left. It catches up once it reaches the other validators and the ministry has
admitted it.

Only the genesis document and the policy are trusted. To resume an interrupted rebuild,
run the same command again. At the first difference in the archive the command prints
the entry, height and transaction, exits with 1 and creates no node state.`,
		Example: `  sudo carbonledger rebuild archive/ --data /var/lib/carbonledger/data --genesis genesis.toml --policy policy.txt`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, policy, logs, err := a.Given(cmd, g, args)
			if err != nil {
				return err
			}
			refounding, err := g.Refounded()
			if err != nil {
				return err
			}
			began := time.Now()
			defer heap.Replay()()
			bar := terminal.NewProgress(cmd, "rebuild")
			defer bar.End()
			var report *audit.Report
			err = asowner.Do(data, func() (err error) {
				report, err = node.Rebuild(cmd.Context(), node.RebuildConfig{
					Data: data, Founding: f, Policy: policy, Refounding: refounding, Archive: logs[0],
					Hashing: bar.Step("hash the copy"), Progress: bar.Step("rebuild"),
				})
				return err
			})
			bar.End()
			var d *audit.Difference
			switch {
			case errors.As(err, &d):
				return fmt.Errorf("rebuild: the archive is wrong at %w", err)
			case err != nil:
				return exit.Ended(cmd, data, err)
			}
			r := output.Record{Title: "rebuild"}
			r.Add("verdict", "rebuilt: start the node")
			r.Add("data", data)
			r.Add("milliseconds", time.Since(began).Milliseconds())
			addReport(&r, report)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	f := cmd.Flags()
	f.StringVar(&data, "data", "", "data directory of the node, which \"init node\" made")
	f.StringVar(&a.Policy, "policy", "", policyUsage)
	f.StringVar(&a.Token, "token-file", "", "file with a token for the entries; without one --party signs with --key")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	_ = cmd.MarkFlagRequired("data")
	return cmd
}
