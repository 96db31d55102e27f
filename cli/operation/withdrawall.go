package operation

import (
	"errors"
	"fmt"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newWithdrawAllCommand(g *access.Flags) *cobra.Command {
	o := &tx.WithdrawAllOrders{}
	cmd := &cobra.Command{
		Use:   "withdraw-all",
		Short: "Withdraw all open orders, block offers and bids of your party (trader)",
		Long: `Withdraw all open orders, block offers and bids of your party, whichever key signed them.
Trades that are already made settle. Bidding applications and scheduled sessions stay, and so do
prepared orders that wait for approval: end those with "prepared withdraw".

--instrument and either --own or --signed-by limit the withdrawal. Bids then stay,
unless you add --bids.`,
		Example: "  carbonledger order withdraw-all" + asParty("plant") +
			"\n  carbonledger order withdraw-all --own --instrument CEA23" + asParty("plant"),
	}
	f := cmd.Flags()
	f.StringVar(&o.Instrument, "instrument", "", "only orders of this vintage or CCER product")
	own := f.Bool("own", false, "only orders that --key signed")
	signedBy := f.String("signed-by", "", "only orders that this `KEY` of your party signed: a public key or a key file")
	f.BoolVar(&o.Bids, "bids", false, "include bids in a limited withdrawal")
	s := &Signing{Flags: g}
	return s.command(cmd, nil, func(cmd *cobra.Command, _ []string) ([]tx.Operation, error) {
		if err := s.Check(); err != nil {
			return nil, err
		}
		switch byKey := f.Changed("signed-by"); {
		case f.Changed("instrument") && o.Instrument == "": // an unset shell variable must not withdraw everything
			return nil, exit.Usage(errors.New("--instrument is empty: name one, or leave the flag out"))
		case *own && byKey:
			return nil, exit.Usage(errors.New("give --own or --signed-by, not both"))
		case *own:
			key, err := g.OpenKey(cmd, g.Key)
			if err != nil {
				return nil, err
			}
			o.Key = new(key.Public())
		case byKey:
			key, err := keyArgument(cmd, *signedBy)
			if err != nil {
				return nil, exit.Usage(fmt.Errorf("--signed-by: %w", err))
			}
			o.Key = &key
		case o.Bids && o.Instrument == "":
			return nil, exit.Usage(errors.New("--bids needs --instrument, --own or --signed-by: without them, bids are withdrawn anyway"))
		}
		return []tx.Operation{{Operation: &tx.Operation_WithdrawAllOrders{WithdrawAllOrders: o}}}, nil
	})
}
