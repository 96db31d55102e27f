package query

import (
	"context"

	"carbonledger/cli/access"
	"carbonledger/cli/choice"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"

	"github.com/spf13/cobra"
)

func (q *querying) biddingApplications() *cobra.Command {
	cmd := &cobra.Command{
		Use: "bidding-applications", Args: cobra.NoArgs,
		Short: "Applications that wait for a session (the party, exchange, registry, ministry, auditor)",
	}
	columns := []string{"session", "seller", "instrument", "tonnes", "mode", "low_floor", "applied", "valid_until"}
	return q.list(cmd, access.Named, "applications", columns, true,
		func(ctx context.Context, c *api.Client, _ []string, p pageRequest, t *output.Table) (api.Page, error) {
			in := &marketdata.ListBiddingApplicationsRequest{Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight}
			out, err := marketdata.NewBiddingApplicationsClient(c.Conn()).ListBiddingApplications(ctx, in)
			for _, s := range out.GetApplications() {
				t.Row(s.Session, s.Seller, s.Instrument, s.Tonnes, choice.BiddingModes.Word(s.Mode), s.LowFloor, s.Applied, s.ValidUntil)
			}
			return out.GetPage(), err
		})
}
