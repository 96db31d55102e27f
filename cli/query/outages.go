package query

import (
	"context"

	"carbonledger/cli/access"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"

	"github.com/spf13/cobra"
)

func (q *querying) outages() *cobra.Command {
	cmd := &cobra.Command{
		Use: "outages", Args: cobra.NoArgs,
		Short: "Periods of more than two minutes without a block (anyone)",
		Long: `List the recorded outages, oldest first. An outage runs from the last block before it until
ledger time has caught up with the clock. Its heights are those of the blocks that caught up.
A network on a script clock records none.`,
		Example: "  carbonledger query outages --all",
	}
	columns := []string{"number", "from", "until", "seconds", "first_height", "last_height"}
	return q.list(cmd, access.Anonymous, "outages", columns, true,
		func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := marketdata.NewOutagesClient(c.Conn()).ListOutages(ctx, &marketdata.ListOutagesRequest{
				Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, o := range out.Outages {
				t.Row(o.Number, o.From, o.Until, int64(o.Until-o.From)/1000, o.FirstHeight, o.LastHeight)
			}
			return out.Page, nil
		})
}
