package query

import (
	"context"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/output"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"

	"github.com/spf13/cobra"
)

func (q *querying) movements() *cobra.Command {
	cmd := &cobra.Command{
		Use: "movements [PARTY]", Args: cobra.MaximumNArgs(1),
		Short: "Every change of an account's allowances, CCER and money (the party, registry, ministry, auditor)",
		Long: `List movements by account, oldest first. Tonnes and yuan are the changes of the account's
balances: negative if they fall. Yuan includes the fee. A trade appears when it is settled.

"statement PARTY --format text" adds opening and closing balances.`,
		Example: "  carbonledger query movements plant --from 2025-01-01 --to 2025-12-31 --all --csv --party plant --key plant.key",
	}
	var in movements.ListMovementsRequest
	f := cmd.Flags()
	f.Var(amount.DayFlag(&in.From), "from", "first day")
	f.Var(amount.DayFlag(&in.To), "to", "last day")
	f.StringVar(&in.Instrument, "instrument", "", "only this vintage or batch of CCER")
	f.StringVar(&in.Kind, "kind", "", "only this kind, such as deposit, purchase, sale, allocation or surrender")
	return q.list(cmd, access.Named, "movements", statement.Columns, true,
		func(ctx context.Context, c *api.Client, args []string, p pageRequest, t *output.Table) (api.Page, error) {
			in.Party, in.Cursor, in.Limit, in.MinHeight = optional(args, 0), p.cursor, p.limit, p.minHeight
			out, err := movements.NewMovementsClient(c.Conn()).ListMovements(ctx, &in)
			for i := range out.GetMovements() {
				t.Row(statement.Row(&out.Movements[i])...)
			}
			return out.GetPage(), err
		})
}
