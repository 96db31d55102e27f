package query

import (
	"context"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/groups"

	"github.com/spf13/cobra"
)

func (q *querying) groups() *cobra.Command {
	cmd := &cobra.Command{
		Use: "groups YEAR", Args: cobra.ExactArgs(1),
		Short: "Surplus and deficit by corporate group (province, registry, ministry, auditor)",
		Long: `Show the surplus and deficit of each corporate group for a compliance year, in tonnes.

Surplus is the sum of the usable allowances that members do not need for their own obligation.
Deficit is the sum of what members lack. Net is surplus minus deficit; each company still has to
cover its own obligation. A province sees the sums over its own companies.`,
		Example: "  carbonledger query groups 2023 --genesis genesis.toml --party registry --key registry.key",
	}
	group := cmd.Flags().String("group", "", "only the group with this name")
	columns := []string{"group", "members", "due", "covered", "usable", "surplus", "deficit", "net"}
	return q.list(cmd, access.Named, "groups", columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			year, err := amount.ParseYear(args[0])
			if err != nil {
				return api.Page{}, exit.Usage(err)
			}
			out, err := groups.NewGroupsClient(c.Conn()).ListGroupPositions(ctx, &groups.ListGroupPositionsRequest{
				Year: year, Group: *group, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, g := range out.Groups {
				t.Row(g.Group, g.Members, g.Due, g.Covered, g.Usable, g.Surplus, g.Deficit, g.Net)
			}
			return out.Page, nil
		})
}

func (q *querying) groupMembers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "group-members [PARTY]", Args: cobra.MaximumNArgs(1),
		Short:   "Members of corporate groups (company, its province, exchange, registry, ministry, auditor)",
		Example: "  carbonledger query group-members --group Qinglan --genesis genesis.toml --party registry --key registry.key",
	}
	group := cmd.Flags().String("group", "", "only the group with this name")
	return q.list(cmd, access.Named, "members", []string{"party", "group", "document"}, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			out, err := groups.NewGroupsClient(c.Conn()).ListGroupMembers(ctx, &groups.ListGroupMembersRequest{
				Party: optional(args, 0), Group: *group, Cursor: p.cursor, Limit: p.limit, MinHeight: p.minHeight,
			})
			if err != nil {
				return api.Page{}, err
			}
			for _, m := range out.Members {
				t.Row(m.Party, m.Group, m.Document)
			}
			return out.Page, nil
		})
}
