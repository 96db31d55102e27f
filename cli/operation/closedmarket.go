package operation

import (
	"context"
	"fmt"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// hintTimeout bounds the queries for a hint, which must not hold up the result.
const hintTimeout = 3 * time.Second

// marketClosed reports whether a transaction was rejected because the market is closed, without saying why.
func marketClosed(r *tx.Receipt) bool {
	no := r.Rejection()
	return no != nil && no.Reason == tx.DayNotOpen && no.Subject == ""
}

// explainClosedMarket prints which day keeps the market closed, if one does. It uses public queries that every release
// answers, and prints nothing if they fail.
func explainClosedMarket(cmd *cobra.Command, c *api.Client) {
	ctx, cancel := context.WithTimeout(cmd.Context(), hintTimeout)
	defer cancel()
	head, err := c.Head(ctx)
	if err != nil || head.OpenDay != 0 || head.ProtocolVersion >= 3 { // from version 3 on, the rejection says it
		return
	}
	day := lastTradingDay(ctx, c, head.Time)
	if day == 0 {
		return
	}
	var settlement *tx.DaySettlement
	switch out, err := c.GetSettlement(ctx, &api.GetSettlementRequest{Day: day}); {
	case api.IsNotFound(err): // the ledger is still settling
	case err != nil || out.Settlement.Reconciled:
		return
	default:
		settlement = &out.Settlement
	}
	what, _ := warning.WaitsFor(day, settlement)
	fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: hint: the market cannot open while %s\n", what)
}

// lastTradingDay is the latest day that was opened. It is 0 if there is none, or if a query fails.
func lastTradingDay(ctx context.Context, c *api.Client, now tx.Instant) (last tx.Day) {
	const fortnight = tx.Instant(14 * 24 * time.Hour / time.Millisecond)
	for _, from := range []tx.Day{(now - fortnight).Day(), 0} {
		for request := (&api.ListBulletinsRequest{From: from}); ; {
			out, err := c.ListBulletins(ctx, request)
			if err != nil {
				return 0
			}
			if n := len(out.Bulletins); n > 0 {
				last = out.Bulletins[n-1].Day
			}
			if out.Page.Complete {
				break
			}
			request.Cursor = out.Page.Cursor
		}
		if last != 0 {
			break
		}
	}
	return last
}
