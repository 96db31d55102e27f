package operator

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/snapshotrequest"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
)

// NewSnapshotCommand returns "snapshot".
func NewSnapshotCommand(g *access.Flags) *cobra.Command {
	var data string
	var limit time.Duration
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "Make a running validator take a new snapshot (operator)",
		Long: `The validator checks its state, copies it into a new snapshot and reads the copy back.
It keeps working meanwhile. It needs free disk space of the size of its state, and a
majority of voters must be reachable to sign the snapshot. The Raft log is not truncated.

Validators replace damaged snapshots by themselves. Use this to try again at once after
that has failed, or after a disk was repaired. Run it on the validator's machine, as its
user or as root. --timeout bounds the wait until the validator begins.`,
		Example: "  sudo carbonledger snapshot --config /etc/carbonledger/node.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if data == "" {
				return exit.Usage(errors.New("no data directory: run this on a validator's machine, with its --config or --data"))
			}
			if limit <= 0 {
				return exit.Usage(fmt.Errorf("--max-wait %s: give a positive duration, such as 1h", limit))
			}
			v, err := datadir.ReadLine(data)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), limit)
			defer cancel()
			name, err := snapshotrequest.Send(ctx, data, g.Timeout)
			switch {
			case errors.Is(err, fs.ErrPermission):
				return fmt.Errorf("%w: run this as the validator's user or as root", err)
			case errors.Is(err, snapshotrequest.ErrNotTaken):
				return fmt.Errorf("%w: %s is stopped, busy with an earlier request, or of an older release: see its log", err, v.Name)
			case errors.Is(err, snapshotrequest.ErrUnfinished):
				return exit.With(exit.Unknown, fmt.Errorf("%w: the log of %s will have the result", err, v.Name))
			case err != nil:
				return err
			}
			r := output.Record{Title: "snapshot taken"}
			r.Add("validator", v.Name)
			r.Add("snapshot", name)
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	cmd.Flags().StringVar(&data, "data", "", "data directory of a running validator on this machine")
	cmd.Flags().DurationVar(&limit, "max-wait", time.Hour, "how long to wait for the result; the validator continues regardless")
	return cmd
}
