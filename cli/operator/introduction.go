package operator

import (
	"context"
	"errors"
	"fmt"
	"os"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/operation"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func NewIntroductionCommand(g *access.Flags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "introduction",
		Short: "Sign validator-set updates for nodes and clients with an outdated list",
		Long: `Nodes and clients follow changes of validators by themselves. Those of earlier releases
do not, and nobody can follow a change that "carbonledger query voters" shows as not verified.
They need an introduction: a file that lists the current validators, signed by a majority
of the previous ones. Each change adds a list to the file.

  carbonledger introduction new FILE      fetch the current validators from a node
  carbonledger introduction sign FILE     on each operator's machine
  carbonledger introduction check FILE    anywhere
  carbonledger node --introduce FILE      on the new node, until it has caught up`,
	}
	cmd.AddCommand(newIntroductionNewCommand(g), newIntroductionSignCommand(g), newIntroductionCheckCommand(g))
	return cmd
}

func newIntroductionNewCommand(g *access.Flags) *cobra.Command {
	return &cobra.Command{
		Use:     "new FILE",
		Short:   "Write the current validators to a file, or append them to one (anyone)",
		Example: "  carbonledger introduction new introduction.toml --api wuhan:7071 --genesis genesis.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := g.Founding()
			if err != nil {
				return err
			}
			return g.Ask(cmd, access.Anonymous, func(ctx context.Context, c *api.Client) error {
				if err := access.SameChain(ctx, c, &f); err != nil {
					return err
				}
				out, err := c.ListValidators(ctx, &api.ListValidatorsRequest{})
				if err != nil {
					return err
				}
				n := genesis.NewIntroduction(f.Hash)
				if _, err := os.Stat(args[0]); err == nil {
					if n, err = genesis.ReadIntroduction(args[0]); err != nil {
						return err
					}
				}
				n.Add(out.Validators)
				if err := n.Write(args[0]); err != nil {
					return err
				}
				first, err := g.FirstKnown(&f)
				if err != nil {
					return err
				}
				return printIntroduction(cmd, g, n, first)
			})
		},
	}
}

func newIntroductionSignCommand(g *access.Flags) *cobra.Command {
	var data string
	var yes bool
	cmd := &cobra.Command{
		Use:   "sign FILE",
		Short: "Sign the newest list of an introduction with a validator's cosigning key (operator)",
		Long: `Sign the newest list of an introduction with the cosigning key of a validator's
data directory, which may be in use. You vouch that these are the network's
validators: compare them with "carbonledger query validators" at your own node.`,
		Example: "  sudo carbonledger introduction sign introduction.toml --data /var/lib/carbonledger/data",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := genesis.ReadIntroduction(args[0])
			if err != nil {
				return err
			}
			v, err := datadir.ReadLine(data)
			if err != nil {
				return err
			}
			for _, w := range n.Last() {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s (voter: %s)\n", datadir.FormatLine(w), output.YesNo(w.Voter))
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "%s vouches that these are the validators of the network with genesis %s.\n", v.Name, n.GenesisHash)
			if err := operation.Confirm(cmd, yes); err != nil {
				return err
			}
			key, err := access.OpenKey(cmd, datadir.CosignKeyFile(data))
			if err != nil {
				return err
			}
			if err := n.Sign(v.Name, key); err != nil {
				return exit.Usage(err)
			}
			return n.Write(args[0])
		},
	}
	f := cmd.Flags()
	f.StringVar(&data, "data", "", "data directory of the signing validator")
	f.BoolVarP(&yes, "yes", "y", false, "do not ask before signing")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key files")
	_ = cmd.MarkFlagRequired("data")
	return cmd
}

func newIntroductionCheckCommand(g *access.Flags) *cobra.Command {
	return &cobra.Command{
		Use:     "check FILE",
		Short:   "Check that an introduction leads from the genesis document to its newest list (anyone)",
		Example: "  carbonledger introduction check introduction.toml --genesis genesis.toml",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f, err := g.Founding()
			if err != nil {
				return err
			}
			n, err := genesis.ReadIntroduction(args[0])
			if err != nil {
				return err
			}
			first, err := g.FirstKnown(&f)
			if err != nil {
				return err
			}
			_, notYet := n.Current(f.Hash, first)
			return errors.Join(printIntroduction(cmd, g, n, first), notYet)
		},
	}
}

// printIntroduction says who signed what, from those who are known at first on.
func printIntroduction(cmd *cobra.Command, g *access.Flags, n *genesis.Introduction, trusted []tx.Validator) error {
	r := output.Record{Title: "introduction"}
	r.Add("genesis_hash", n.GenesisHash)
	lists := []output.Record{}
	for i := range n.Steps {
		signers, need := n.Signers(i, trusted)
		trusted = n.List(i)
		var names []string
		for _, v := range trusted {
			names = append(names, v.Name)
		}
		one := output.Record{}
		one.Add("list", i+1)
		one.Add("validators", output.List(names))
		one.Add("signed_by", output.List(signers))
		one.Add("needed", need)
		lists = append(lists, one)
	}
	r.Add("lists", lists)
	return r.Print(cmd.OutOrStdout(), g.JSON)
}
