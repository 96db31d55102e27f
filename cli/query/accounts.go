package query

import (
	"context"
	"errors"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// resolveAccounts replaces credit codes in a query's arguments and flags by account ids, and a province's name in
// --region by its department's.
func resolveAccounts(ctx context.Context, c *api.Client, cmd *cobra.Command, args []string) (err error) {
	r := accounts.Resolver{Load: func() ([]tx.Party, error) { return accounts.List(ctx, c) }}
	defer func() {
		if errors.Is(err, parse.ErrRounded) {
			err = exit.Usage(err)
		}
	}()
	for i := range args {
		if args[i], err = r.ID(args[i]); err != nil {
			return err
		}
	}
	for name, resolve := range map[string]func(string) (string, error){
		"entity": r.ID, "owner": r.ID, "beneficiary": r.ID, "region": r.Region,
	} {
		if f := cmd.Flags().Lookup(name); f != nil && f.Changed {
			id, err := resolve(f.Value.String())
			if err != nil {
				return err
			}
			if err := f.Value.Set(id); err != nil {
				return err
			}
		}
	}
	return nil
}
