// Command migrate carries a ledger of release f66bc66 (0.321.0) into a new network. Run it inside a git clone of the
// repository: it builds the old release from history. See docs/operators/migrate-f66bc66.md.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"carbonledger/cmd/migrate/internal/migrate"
	"carbonledger/internal/release"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

func main() {
	root := &cobra.Command{
		Use:          "migrate",
		Short:        "Carry a ledger of release f66bc66 (0.321.0) into a new network",
		Long:         "Carry a ledger of release f66bc66 (0.321.0) into a new network: docs/operators/migrate-f66bc66.md.",
		SilenceUsage: true, CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.SetErrPrefix("migrate:")
	root.AddCommand(newReaderCommand(), newExportCommand(), newGenesisCommand())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := root.ExecuteContext(ctx)
	stop()
	if err != nil {
		os.Exit(1)
	}
}

// mustBeNew fails before long work whose result could not be stored.
func mustBeNew(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s exists and is not overwritten: give another --out", path)
	}
	return nil
}

func require(cmd *cobra.Command, flags ...string) {
	for _, name := range flags {
		_ = cmd.MarkFlagRequired(name)
	}
}

func newReaderCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "reader",
		Short: "Build the program of release 0.321.0, which verifies the old log, receipts and statements",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := mustBeNew(out); err != nil {
				return err
			}
			if err := release.Build(cmd.Context(), release.Format3, out); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), "built", out)
			return err
		},
	}
	cmd.Flags().StringVar(&out, "out", "carbonledger-f66bc66", "new `FILE` for the program")
	return cmd
}

func newExportCommand() *cobra.Command {
	var genesis, policy, out string
	var height uint64
	var forfeit bool
	cmd := &cobra.Command{
		Use:   "export LOG-DIR",
		Short: "Audit a copy of the old log and write the ledger at its end",
		Long: `Audit a copy of the old log under the old rules, and write the ledger at its end to a file. The old
program's "audit --save" makes the copy. The file holds every account's balances: keep it confidential.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := mustBeNew(out); err != nil {
				return err
			}
			if info, err := os.Stat(args[0]); err != nil || !info.IsDir() {
				return fmt.Errorf(`%s is not a directory: copy the log with the old program's "audit --save DIR"`, args[0])
			}
			old, err := migrate.Export(cmd.Context(), genesis, policy, args[0])
			if err != nil {
				return err
			}
			if old.Height < height {
				return fmt.Errorf("the copy ends at height %d, before %d: copy the log again", old.Height, height)
			}
			open := old.OpenBusiness()
			if unbooked := old.Unbooked(); unbooked != nil && !forfeit {
				open = append(append(open, unbooked...), `book those with the old "offset book", or give --forfeit-unbooked-ccer`)
			}
			if open != nil {
				return errors.New("finish this on the old network, then copy its log again:\n  " + strings.Join(open, "\n  "))
			}
			content, err := json.Marshal(old)
			if err != nil {
				return err
			}
			if err := durable.Create(out, content, 0o600); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "wrote %s: %s at height %d, hash %s, %d accounts\n", out, old.ChainID, old.Height, old.Hash, len(old.Parties))
			return err
		},
	}
	f := cmd.Flags()
	f.StringVar(&genesis, "genesis", "", "`FILE` with the old genesis document")
	f.StringVar(&policy, "policy", "", "`FILE` with the old log's policy")
	f.Uint64Var(&height, "min-height", 0, `height that the old "status" shows after the last transaction; a shorter copy is refused`)
	f.BoolVar(&forfeit, "forfeit-unbooked-ccer", false, "accept that CCER cancelled for an offset but never booked will count for no obligation")
	f.StringVar(&out, "out", "ledger.json", "new `FILE` for the ledger")
	require(cmd, "genesis", "policy", "min-height")
	return cmd
}
