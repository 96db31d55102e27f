package query

import (
	"context"
	"errors"
	"os"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

func (q *querying) refoundings() *cobra.Command {
	newest := ""
	cmd := &cobra.Command{
		Use: "refoundings", Short: "Forced recoveries after the loss of a majority, and what each kept (anyone)", Args: cobra.NoArgs,
		Long: `List the refoundings (forced recoveries) of this ledger. Receipts that were issued
before one, above its kept height, are void.

--out writes the newest as a signed transaction to FILE, and the proof that it was
applied to FILE.applied. Keep the two together. New validators need them ("recover
join"). A command that is given the file as --refounding uses no validator from before
it, and with the proof makes such a validator retire.`,
	}
	cmd.Flags().StringVar(&newest, "out", "", "new `FILE` for the newest refounding")
	return q.list(cmd, access.Anonymous, "refoundings", auditor.RefoundingColumns, false, func(ctx context.Context, c *api.Client, _ []string, _ pageRequest, t *output.Table) (api.Page, error) {
		out, err := c.ListRefoundings(ctx, &api.ListRefoundingsRequest{})
		if err != nil {
			return api.Page{}, err
		}
		for i := range out.Refoundings {
			t.Row(auditor.RefoundingRow(&out.Refoundings[i])...)
		}
		if newest != "" {
			err = saveRefounding(newest, out)
		}
		return api.Page{Height: out.Height, Complete: true}, err
	})
}

func saveRefounding(path string, out *api.ListRefoundingsResponse) error {
	if len(out.Newest) == 0 {
		return errors.New("there was no refounding: no file is written")
	}
	if err := durable.Create(path, out.Newest, 0o644); err != nil {
		return err
	}
	if err := genesis.WriteApplied(path, out.Applied, 0o644); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
