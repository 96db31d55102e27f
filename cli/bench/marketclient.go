package bench

import (
	"context"
	"fmt"
	"time"

	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// runMarket is the client's side of one part of "bench --market".
func (c *client) runMarket(cmd *cobra.Command) (r marketResult, err error) {
	defer c.close()
	if err := c.prepare(cmd.Context()); err != nil {
		return r, err
	}
	opening, err := c.marketOpening()
	if err != nil {
		return r, err
	}
	if _, err := c.submitAccepted(cmd.Context(), opening...); err != nil {
		return r, err
	}
	before := measure(c.validators)
	if c.marketPart == partOrders {
		err = c.measureOrders(cmd, &r)
	} else {
		err = c.measureDay(cmd, &r)
	}
	after := measure(c.validators)
	r.PeakMemory, r.OthersCPU = float64(after.peak)/1e6, others(before, after)
	return r, err
}

// measureOrders measures transfers, mixed orders, and the latency of takings.
func (c *client) measureOrders(cmd *cobra.Command, r *marketResult) error {
	say(cmd, "transfers")
	transfers, err := c.measured(cmd)
	if err != nil {
		return err
	}
	say(cmd, "orders")
	c.kind = (*load).mixedOrder
	orders, err := c.measured(cmd)
	if err != nil {
		return err
	}
	say(cmd, "takings, %d a second", takingsPerSecond)
	c.kind, c.PerRequest, c.Rate = (*load).take, 1, takingsPerSecond
	takings, err := c.measured(cmd)
	r.TransfersPerSecond, r.OrdersPerSecond = transfers.SignedTxPerSecond, orders.SignedTxPerSecond
	r.TakingP50, r.TakingP99 = takings.P50, takings.P99
	return err
}

// measureDay trades a large day, and measures the end of its bidding slot and its settlement.
func (c *client) measureDay(cmd *cobra.Command, r *marketResult) error {
	ctx := cmd.Context()
	r.Bids, r.Transactions = c.bids(), c.bids()+c.dayTrades
	say(cmd, "a day of %d bids and %d takings", r.Bids, c.dayTrades)
	if err := c.submitAll(ctx, (*load).bid, r.Bids); err != nil {
		return err
	}
	if err := c.submitAll(ctx, (*load).take, c.dayTrades); err != nil {
		return err
	}
	_, took, err := c.moveClock(ctx, slotUntil)
	if err != nil {
		return err
	}
	r.SlotEnd = milliseconds(took)
	say(cmd, "settling")
	return c.measureSettlement(ctx, r)
}

// submitAll submits exactly so many transactions of a kind.
func (c *client) submitAll(ctx context.Context, kind func(*load, int) ([]byte, error), count int) error {
	c.kind = kind
	requests, err := c.requests(count)
	if err != nil {
		return err
	}
	last := len(requests) - 1
	requests[last] = requests[last][:count-last*c.PerRequest]
	_, err = c.drive(ctx, requests, 0, time.Time{})
	return err
}

// moveClock returns the block that did the work due at that time, and how long its receipt took.
func (c *client) moveClock(ctx context.Context, to tx.Minute) (height uint64, took time.Duration, err error) {
	raw, err := c.setClock(to)
	if err != nil {
		return 0, 0, err
	}
	began := time.Now()
	height, err = c.submitAccepted(ctx, raw)
	return height, time.Since(began), err
}

// measureSettlement closes the day and follows the blocks until it is settled.
func (c *client) measureSettlement(ctx context.Context, r *marketResult) error {
	began, leader := time.Now(), c.connections[0]
	first, longest, err := c.moveClock(ctx, closingTime)
	for height, seen := first, time.Now(); err == nil; seen = time.Now() {
		var settled *api.GetSettlementResponse
		if settled, err = leader.GetSettlement(ctx, &api.GetSettlementRequest{Day: tradingDay}); err == nil {
			if failed := settled.Settlement.Exceptions; failed > 0 {
				return fmt.Errorf("%d trades failed to settle", failed)
			}
			r.SettledTrades, r.SettlementBlocks = settled.Settlement.Trades, settled.Height-first+1
			r.LongestBlock, r.SettlementSeconds = milliseconds(max(longest, time.Since(seen))), time.Since(began).Seconds()
			return nil
		} else if !api.IsNotFound(err) {
			break
		}
		var next *api.ListInstrumentsResponse
		if next, err = leader.ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: height + 1}); err == nil {
			height, longest = next.Page.Height, max(longest, time.Since(seen))
		}
	}
	return fmt.Errorf("follow the settlement: %w", err)
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
