// Package receipt fetches and checks the files that prove something without a network:
// receipts, proofs of a holding and statements. The command show tells what such a file says.
package receipt

import (
	"context"
	"errors"
	"fmt"
	"os"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/operation"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// NewCommand asks for outcomes, and has the commands for their proofs.
func NewCommand(g *access.Flags) *cobra.Command {
	cmd := NewOutcomeCommand(g)
	cmd.AddCommand(newReceiptGetCommand(g), newReceiptVerifyCommand(g), newCertificateCommand(g))
	return cmd
}

func NewOutcomeCommand(g *access.Flags) *cobra.Command {
	var minHeight uint64
	cmd := &cobra.Command{
		Use:   "receipt ID|FILE",
		Short: "Look up a transaction's outcome (anyone)",
		Long: `Look up the outcome of a transaction by its id or its signed file. The exit code is 0 if it was
accepted, 3 if it was rejected, and 4 if it is in no block up to the reported height. In that
case it may still be recorded, unless it has expired. It is safe to submit the file again.

Anyone can see whether a transaction was accepted. The full receipt is for its party, the
registry, the ministry and auditors: give --party, --key and --genesis. Submitting the signed
file again with "carbonledger submit" also returns it.`,
		Example: "  carbonledger receipt 5f0c…",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return g.Ask(cmd, access.Known, func(ctx context.Context, c *api.Client) error {
				id, err := transactionID(g, ctx, c, args[0])
				if err != nil {
					return err
				}
				out, err := c.GetReceipt(ctx, &api.GetReceiptRequest{Id: id[:], MinHeight: minHeight})
				if err != nil {
					return err
				}
				if !out.Found {
					return explainVoid(ctx, c, id, notSeen(cmd, g, id, out.Height))
				}
				if out.Receipt == nil {
					err = printOutcome(cmd, g, out)
				} else {
					err = errors.Join(outcome.Print(cmd.OutOrStdout(), out.Receipt, g.JSON), outcome.Error(out.Receipt))
				}
				if err == nil || exit.CodeOf(err) == exit.Rejected {
					operation.Answered(cmd, args[0], id)
				}
				return err
			})
		},
	}
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	cmd.Flags().Uint64Var(&minHeight, "min-height", 0, "wait until the node has this height")
	return cmd
}

// printOutcome shows what everybody may know of a transaction.
func printOutcome(cmd *cobra.Command, g *access.Flags, out *api.GetReceiptResponse) error {
	r := output.Record{Title: "receipt"}
	r.Add("id", out.Id)
	r.Add("accepted", out.Accepted)
	r.Add("height", out.Block)
	r.Add("position", out.Position)
	var err error
	if g.JSON {
		err = r.Print(cmd.OutOrStdout(), true)
	} else {
		word := "accepted"
		if !out.Accepted {
			word = "rejected"
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s at height %d\n  transaction %x\n  position %d in the block\n", word, out.Block, out.Id, out.Position)
		fmt.Fprintln(cmd.ErrOrStderr(), "The receipt is for the transaction's party: give --party, --key and --genesis.")
	}
	if !out.Accepted {
		err = errors.Join(err, exit.With(exit.Rejected, errors.New("the ledger rejected the transaction")))
	}
	return err
}

func notSeen(cmd *cobra.Command, g *access.Flags, id tx.ID, height uint64) error {
	if g.JSON {
		r := output.Record{Title: "receipt"}
		r.Add("id", id.String())
		r.Add("found", false)
		r.Add("height", height)
		if err := r.Print(cmd.OutOrStdout(), true); err != nil {
			return err
		}
	}
	return exit.With(exit.Unknown, fmt.Errorf("no block up to height %d holds transaction %s", height, id))
}

// transactionID reads an id, or computes that of a file.
func transactionID(g *access.Flags, ctx context.Context, c *api.Client, s string) (tx.ID, error) {
	id, err := tx.ParseID(s)
	if err == nil {
		return id, nil
	}
	if _, none := os.Stat(s); none != nil {
		return id, exit.Usage(fmt.Errorf("%w, and there is no such file", err))
	}
	raw, err := operation.ReadTransaction(s)
	if err != nil {
		return id, err
	}
	d, _, err := operation.ServedChain(ctx, g, c)
	if err != nil {
		return id, err
	}
	t, err := tx.ReadTransaction(raw)
	if err != nil {
		return id, exit.Usage(fmt.Errorf("%s: %w", s, err))
	}
	return t.ID(d), nil
}
