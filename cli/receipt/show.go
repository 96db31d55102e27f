package receipt

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/operation"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/internal/cut"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// NewShowCommand looks at signed transactions without any network.
func NewShowCommand(g *access.Flags) *cobra.Command {
	return bidterms.WithFlag(&cobra.Command{
		Use:   "show FILE…",
		Short: "Display files with signed transactions, orders or proofs (anyone)",
		Long: `Display the content and signers of transaction and order files, offline. With --genesis,
the command also verifies the signatures and shows the ids.

For a receipt, a state proof or a statement, it displays the content and names the command
that verifies it.`,
		Example: `  carbonledger show issue.tx --genesis genesis.toml
  carbonledger show deposit.tlog-proof`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var f *tx.Founding
			if g.Genesis != "" {
				founding, err := g.Founding()
				if err != nil {
					return err
				}
				f = &founding
			}
			for _, path := range args {
				r, err := showFile(cmd, path, f)
				if err != nil {
					return err
				}
				if err := r.Print(cmd.OutOrStdout(), g.JSON); err != nil {
					return err
				}
			}
			return nil
		},
	})
}

func showFile(cmd *cobra.Command, path string, f *tx.Founding) (output.Record, error) {
	r := output.Record{Title: "file"}
	r.Add("file", path)
	raw, err := operation.ReadTransaction(path)
	if err != nil {
		return r, err
	}
	d, err := tx.ReadTransaction(raw)
	if err != nil {
		if o, body, none := operation.ReadOrder(path, tx.SideUnspecified); none == nil {
			r.Add("chain", body.ChainId)
			r.Add("order", sentence.Words.Order(&body))
			r.Add("signed_by", o.Signature.Key.String())
			// The verifier checks an order's signatures as part of the operation that registers it.
			register := tx.Operation{Operation: &tx.Operation_RegisterOrder{RegisterOrder: &tx.RegisterOrder{Order: o}}}
			later := tx.HasUnknownParts(&o, raw)
			verdict, err := verifySignatures(path, &tx.Decoded{Body: tx.Body{Operations: []tx.Operation{register}}}, f, later)
			r.Add("signatures", verdict)
			noteLater(&r, later)
			return r, err
		}
		if shown, is, damaged := showProof(path, raw); is {
			return shown, damaged
		}
		return r, exit.With(exit.Failed, fmt.Errorf("%s holds neither a transaction, an order nor a proof: %w", path, err))
	}
	r.Add("chain", d.Body.ChainId)
	verdict, err := verifySignatures(path, d, f, tx.HasUnknownParts(&d.Transaction, raw))
	if f != nil {
		r.Add("transaction", d.ID(f.Hash).String())
	}
	if len(d.Transaction.Signatures) == 0 {
		verdict = "none yet: add them with \"carbonledger cosign\""
	}
	r.Add("signatures", verdict)
	AddTransaction(&r, d, sentence.Words)
	if err == nil && cmd.Flags().Changed("bid-code") {
		_, err = bidterms.Show(cmd, d.Body.Party, d.Body.Operations)
	}
	return r, err
}

// verifySignatures verifies the signatures in a file if the genesis document is known, and says what it has checked.
func verifySignatures(path string, d *tx.Decoded, f *tx.Founding, later bool) (string, error) {
	if f == nil {
		return "not verified: give --genesis FILE", nil
	}
	if err := tx.NewVerifier(f.Hash).VerifySignatures(d); err != nil {
		return "", exit.With(exit.Failed, fmt.Errorf("%s, on chain %s with genesis %s: %w", path, f.ChainID, f.Hash, err))
	}
	if later {
		return "verified, except for any in parts that a later release wrote", nil
	}
	return "good on the chain of the genesis document", nil
}

// AddTransaction shows a transaction's frame and what it asks for.
func AddTransaction(r *output.Record, d *tx.Decoded, w sentence.Wording) {
	r.Add("party", d.Body.Party)
	r.Add("reference", d.Body.Reference)
	if d.Body.Expiry != 0 {
		r.Add("expiry", d.Body.Expiry)
	}
	if warning := cut.Warning(&d.Body); warning != "" {
		r.Add("warning", warning)
	}
	operations := output.Lines{}
	for i := range d.Body.Operations {
		operations = append(operations, w.Describe(&d.Body.Operations[i], d.Body.Party)...)
	}
	signers := output.Lines{}
	for i := range d.Transaction.Signatures {
		signers = append(signers, d.Transaction.Signatures[i].Key.String())
	}
	r.Add("operations", operations)
	r.Add("signed_by", signers)
	noteLater(r, tx.HasUnknownParts(&d.Body, d.Transaction.Body))
}
