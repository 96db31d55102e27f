package ccer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"carbonledger/cli/access"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// limitsSince is the first protocol version whose methodologies have limits.
const limitsSince = 3

func setLimits(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "set-limits CODE", Args: cobra.ExactArgs(1), Short: "Replace the ranges and checks of a published methodology (ministry)",
		Long: `Give a published methodology the sizes, ranges and checks of its entry in a file. They apply to its
existing projects too, and no formula changes. Run it for each methodology that was published
without them: until then, each of its reports has the finding NO_LIMITS.`,
		Example: "  carbonledger ccer set-limits CCER-01-002 --document N-31 --cosign ministry-2.key \\\n" +
			"    --genesis genesis.toml --party ministry --key ministry.key",
	}
	o, f := new(tx.SetMethodologyLimits), cmd.Flags()
	path := f.String("file", "", fileUsage)
	f.StringVar(&o.Version, "version", "", "published version (default: that of the file's entry)")
	f.StringVar(&o.Document, "document", "", "number of the notice")
	return signed(g, cmd, []string{"document"}, func(args []string) (none tx.Operation, _ error) {
		terms, err := readTerms(*path, args[0])
		if err != nil {
			return none, err
		}
		o.Code, o.Version, o.Limits = terms.Code, cmp.Or(o.Version, terms.Version), terms.Limits
		return tx.Operation{Operation: &tx.Operation_SetMethodologyLimits{SetMethodologyLimits: o}}, nil
	})
}

// dropUnknownLimits removes the limits of a methodology, unless the network is known to take them.
func dropUnknownLimits(cmd *cobra.Command, g *access.Flags, o *tx.PublishMethodology) {
	founding, err := g.Founding()
	version := founding.ProtocolVersion
	if err != nil || version >= limitsSince || o.Limits == nil { // signing reports the error
		return
	}
	answered := consult(cmd, g, func(ctx context.Context, c *api.Client) error {
		head, err := c.Head(ctx)
		version = head.GetProtocolVersion()
		return err
	})
	if version >= limitsSince {
		return
	}
	o.Limits = nil
	advice := `Add them with "ccer set-limits" after its activation.`
	if !answered {
		advice = "If it is active, repeat the command with --with-limits."
	}
	fmt.Fprintln(cmd.ErrOrStderr(), "carbonledger: note: ranges and checks need protocol version 3, and are left out.", advice)
}

// consult runs a public query that a signing command can do without, and reports whether it succeeded. A command that
// only writes a file contacts no node unless one is named.
func consult(cmd *cobra.Command, g *access.Flags, query func(context.Context, *api.Client) error) bool {
	if cmd.Flags().Changed("out") && !cmd.Flags().Changed("api") {
		return false
	}
	return g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		return query(ctx, c)
	}) == nil
}
