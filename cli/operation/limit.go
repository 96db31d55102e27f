package operation

import (
	"errors"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func newKeyLimitCommand(g *access.Flags) *cobra.Command {
	o := &tx.SetKeyLimit{}
	var none bool
	cmd := &cobra.Command{
		Use:   "limit KEY",
		Short: "Set the tonnes and yuan above which a key needs a second person (holder)",
		Long: `Set how much the holder of a key may commit alone. KEY is a public key or a key file.
Orders, bids, CCER trades, surrenders, cancellations, pledges and transfers all count.
Above a limit, a second person signs (--cosign or --prepare).

The limits hold for all keys of that person together. They replace the earlier ones, so
a limit that you leave out is lifted. A person with limits cannot change keys, policies
or limits alone. "query party" shows the limits.`,
		Example: "  carbonledger key limit trader.key --tonnes 10,000 --day-yuan 2,000,000" + asParty("plant"),
		Args:    cobra.ExactArgs(1),
	}
	f := cmd.Flags()
	f.Var(amount.TonnesFlag(&o.Tonnes), "tonnes", "maximum tonnes in one transaction")
	f.Var(amount.YuanFlag(&o.Amount), "yuan", "maximum yuan in one transaction")
	f.Var(amount.TonnesFlag(&o.DayTonnes), "day-tonnes", "maximum tonnes in one day")
	f.Var(amount.YuanFlag(&o.DayAmount), "day-yuan", "maximum yuan in one day")
	f.BoolVar(&none, "none", false, "lift all limits")
	return verb(g, cmd, nil, func(args []string) (op tx.Operation, err error) {
		limited := false
		for flag, value := range map[string]int64{
			"tonnes": int64(o.Tonnes), "yuan": int64(o.Amount), "day-tonnes": int64(o.DayTonnes), "day-yuan": int64(o.DayAmount),
		} {
			if f.Changed(flag) && value <= 0 {
				return op, errors.New(`a limit must be above 0: to require a second person always, use "policy set"`)
			}
			limited = limited || value > 0
		}
		if limited == none {
			return op, errors.New("give either limits (--tonnes, --yuan, --day-tonnes, --day-yuan) or --none")
		}
		o.Key, err = keyArgument(cmd, args[0])
		return tx.Operation{Operation: &tx.Operation_SetKeyLimit{SetKeyLimit: o}}, err
	})
}

// keyArgument reads a public key, or that of a key file.
func keyArgument(cmd *cobra.Command, arg string) (tx.PublicKey, error) {
	key, err := tx.ParsePublicKey(arg)
	if err == nil {
		return key, nil
	}
	key, fromFile := access.PublicKey(cmd, arg)
	if fromFile != nil {
		return key, errors.Join(err, fromFile)
	}
	return key, nil
}
