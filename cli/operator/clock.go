package operator

import (
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/clockconfirm"
	"carbonledger/node/datadir"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// typingTime is how far the time that an operator types may be from the machine's clock.
const typingTime = 2 * time.Minute

// NewClockConfirmCommand returns "clock confirm".
func NewClockConfirmCommand(g *access.Flags) *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:   "confirm TIME",
		Short: "Let the network follow a jump of the validators' clocks (operator)",
		Long: `A running network does not follow its clocks when they jump by more than a minute, and
"carbonledger status" reports the jump. If the new time is wrong, repair the clocks. If it
is right, run this on the machine of one voter whose clock shows it.

TIME is the present time, from a source other than this machine, such as a phone. It must
be within two minutes of the machine's clock. The network follows only if the clocks of a
majority of voters agree with it. Ledger time never goes back, so a confirmed jump ahead
can be undone only by forced recovery.`,
		Example: "  sudo carbonledger clock confirm 2027-03-01T10:42:00+08:00 --config /etc/carbonledger/node.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			typed, err := amount.ParseInstant(args[0])
			if err != nil {
				return exit.Usage(err)
			}
			if data == "" {
				return exit.Usage(errors.New("no data directory: run this on a voter's machine, with its --config or --data"))
			}
			v, err := datadir.ReadLine(data)
			if err != nil {
				return err
			}
			if off := time.Since(time.UnixMilli(int64(typed))); off.Abs() > typingTime {
				return fmt.Errorf("this machine's clock is %v off %s, so nothing was confirmed: check the time and its "+
					"zone, and if they are right, repair the clock", off.Abs().Round(time.Second), args[0])
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), g.Timeout)
			defer cancel()
			followed, err := clockconfirm.Send(ctx, data)
			if err != nil {
				return fmt.Errorf("%w: run this as the validator's user or as root", err)
			}
			if !followed {
				return fmt.Errorf("%s is not waiting at a jump to this time, so nothing was confirmed: see whether it "+
					"runs and reports a jump with \"carbonledger status\"", v.Name)
			}
			r := output.Record{Title: "clock confirmed"}
			r.Add("validator", v.Name)
			r.Add("network_time", tx.Instant(time.Now().UnixMilli()).String())
			return r.Print(cmd.OutOrStdout(), g.JSON)
		},
	}
	cmd.Flags().StringVar(&data, "data", "", "data directory of a running voter on this machine")
	return cmd
}
