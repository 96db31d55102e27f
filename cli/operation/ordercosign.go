package operation

import (
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

const orderCosignUsage = "key `FILE` of a further person of the trader (repeatable)"

func newOrderCosignCommand(g *access.Flags) *cobra.Command {
	s := &Signing{Flags: g}
	cmd := &cobra.Command{
		Use:   "cosign FILE",
		Short: "Add a second person's signature to an order file, offline (trader)",
		Long: `Display a colleague's signed order, add the signature of --key, and write the result to a
new file. The key needs the right to approve. An order needs this if the trader has a
policy on trading, or if it exceeds its signer's limits.`,
		Example: "  carbonledger order cosign buy.order --out buy-2.order --genesis genesis.toml --party plant --key plant-2.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := s.Check(); err != nil {
				return err
			}
			f, err := g.Founding()
			if err != nil {
				return err
			}
			order, _, err := ReadOrder(args[0], tx.SideUnspecified)
			if err != nil {
				return exit.Usage(err)
			}
			if tx.HasUnknownParts(new(tx.OrderBody), order.Body) {
				return fmt.Errorf("%s: %w", args[0], cosigning.ErrLater)
			}
			body, ok := order.Read()
			if !ok || body.ChainId != f.ChainID || body.Party != g.Party {
				return exit.Usage(fmt.Errorf("%s is not an order of %s on chain %s: check --party and --genesis", args[0], g.Party, f.ChainID))
			}
			keys, err := s.confirmOrder(cmd, &f, &body)
			if err != nil {
				return err
			}
			return s.writeOrder(cmd, &f, &body, order, keys)
		},
	}
	s.addOrderFlags(cmd)
	return cmd
}

func (s *Signing) addOrderFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.out, "out", "", "new file for the signed order")
	f.StringArrayVar(&s.cosign, "cosign", nil, orderCosignUsage)
	s.addConfirmFlags(cmd)
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	_ = cmd.MarkFlagRequired("out")
}
