package operation

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/status"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newProtocolSetCommand(g *access.Flags) *cobra.Command {
	s, o := &Signing{Flags: g}, &tx.SetProtocolVersion{}
	cmd := &cobra.Command{
		Use:   "set VERSION",
		Short: "Activate the next protocol version from a given day (ministry)",
		Long: `Activate the next protocol version from a given day. Each voter signs which versions its
program supports. This command fetches those statements and names the voters that are
not ready. A majority must be ready. A voter excluded with --without stops on that day
until it is upgraded. To cancel before that day, set the current version without --from.
Versions are activated one at a time, and none can be skipped.
Before signing, the command names the releases that must be replaced before that day.`,
		Example: "  carbonledger protocol set 6 --from 2027-03-02 --cosign ministry-2.key" + asParty("ministry") +
			"\n  carbonledger protocol set 5 --cosign ministry-2.key" + asParty("ministry"),
		Args: cobra.ExactArgs(1),
	}
	s.AddFlags(cmd)
	cmd.Flags().Var(amount.DayFlag(&o.From), "from", "first day on which it applies")
	cmd.Flags().StringSliceVar(&o.Without, "without", nil, "voters to exclude, which will stop until they are upgraded")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		n, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil || n == 0 {
			return exit.Usage(fmt.Errorf("%q is not a protocol version, such as 2", args[0]))
		}
		if err := s.Check(); err != nil {
			return err
		}
		o.Version = uint32(n)
		if o.From == 0 {
			fmt.Fprintf(cmd.ErrOrStderr(), "Without --from, this cancels a planned activation. To activate version %d, give --from.\n", n)
		} else {
			err := g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
				status, err := c.Status(ctx, &api.StatusRequest{})
				if err != nil {
					return err
				}
				return gatherKnown(o, status)
			})
			if err != nil {
				return err
			}
		}
		return s.Run(cmd, [][]tx.Operation{{{Operation: &tx.Operation_SetProtocolVersion{SetProtocolVersion: o}}}})
	}
	return cmd
}

// gatherKnown takes from a node's status what the voters' programs know, and refuses where
// one that is not left behind lacks the version.
func gatherKnown(o *tx.SetProtocolVersion, s *api.StatusResponse) error {
	var lack []string
	for _, p := range status.Programs(s) {
		switch {
		case !p.Voter || slices.Contains(o.Without, p.Name):
		case p.Known.Version < o.Version:
			lack = append(lack, fmt.Sprintf("%s (knows %d)", p.Name, p.Known.Version))
		default:
			o.Known = append(o.Known, p.Known)
		}
	}
	if len(lack) == 0 {
		return nil
	}
	if next := s.Head.ProtocolVersion + 1; o.Version > next {
		return fmt.Errorf("the ledger follows protocol version %d: activate version %d first", next-1, next)
	}
	for _, name := range o.Without {
		if !slices.ContainsFunc(status.Programs(s), func(p api.PeerStatus) bool { return p.Name == name }) {
			return fmt.Errorf("--without %q is not a validator: \"carbonledger status\" lists their names", name)
		}
	}
	return fmt.Errorf("these voters' programs do not know protocol version %d: %s; install a newer program there first, or leave them behind with --without",
		o.Version, strings.Join(lack, ", "))
}
