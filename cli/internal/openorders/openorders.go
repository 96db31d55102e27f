// Package openorders checks whether a repeated withdrawal has left orders open.
package openorders

import (
	"context"
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// Any reports whether a trader, or with "" anybody, has an open order that the withdrawal selects. Nil selects all.
func Any(ctx context.Context, c *api.Client, trader string, withdrawal *tx.WithdrawAllOrders) (found bool, err error) {
	err = paging.Each(func(cursor string) (api.Page, error) {
		in := &marketdata.ListOpenOrdersRequest{Party: trader, Instrument: withdrawal.GetInstrument(), Cursor: cursor}
		out, err := marketdata.NewTradingClient(c.Conn()).ListOpenOrders(ctx, in)
		found = slices.ContainsFunc(out.GetOrders(), func(r tx.OrderRecord) bool { return withdrawal.Selects(&r) })
		if found {
			err = paging.ErrSkipRest
		}
		return out.GetPage(), err
	})
	return found, err
}
