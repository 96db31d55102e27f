package operation

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/choice"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newTransferByLawCommand(g *access.Flags) *cobra.Command {
	o := &tx.TransferByLaw{}
	var kind, corrects string
	cmd := &cobra.Command{
		Use:   "transfer-by-law",
		Short: "Transfer units on legal grounds other than a trade (registries)",
		Long: `Transfer units on legal grounds other than a trade. The kinds are succession;
division and release, which the province also signs; judicial, for frozen units, which
the court also signs; and correction of an earlier transfer, which remains on record.
Two persons of the registry sign. Others sign with --cosign or with "cosign".

The CCER registry transfers CCER in the same way: name the batch with --instrument.

Of these kinds, only a release takes a table. Each company's province is then the holder.`,
		Example: "  carbonledger transfer-by-law --kind division --from plant --to mill --instrument CEA22 --tonnes 500 " +
			"--document HB-2024-61 --cosign registry-2.key --cosign hubei.key --cosign hubei-2.key" + AsRegistry +
			"\n  carbonledger transfer-by-law --kind release --table held.xlsx --instrument CEA25 " +
			"--document HB-2026-44 --send-to hubei" + AsRegistry,
	}
	f := cmd.Flags()
	f.StringVar(&kind, "kind", "", choice.TransferKinds.String())
	f.StringVar(&o.From, "from", "", "id of the holder")
	f.StringVar(&o.To, "to", "", "ID of the recipient")
	f.StringVar(&o.Instrument, "instrument", "", "vintage, such as CEA22")
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "whole tonnes")
	f.StringVar(&o.Document, "document", "", "number of the document that orders it")
	f.StringVar(&corrects, "corrects", "", "for a correction: ID of the transaction to correct")
	f.StringVar(&o.Freeze, "freeze", "", "for a judicial transfer: document number of the freeze")
	return verb(g, cmd, []string{"kind", "from", "to", "instrument", "tonnes", "document"}, func([]string) (op tx.Operation, err error) {
		if o.Kind, err = choice.TransferKinds.Parse("kind", kind); err != nil {
			return op, err
		}
		if corrects != "" {
			id, err := tx.ParseID(corrects)
			if err != nil {
				return op, fmt.Errorf("--corrects %w", err)
			}
			o.Corrects = id[:]
		}
		return tx.Operation{Operation: &tx.Operation_TransferByLaw{TransferByLaw: o}}, nil
	})
}
