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
	slot, err := c.followWork(ctx, slotUntil, func() (uint64, bool, error) {
		out, err := c.connections[0].GetSession(ctx, &api.GetSessionRequest{Session: session})
		return out.GetHeight(), out.GetSession().Concluded, err
	})
	if err != nil {
		return fmt.Errorf("follow the end of the slot: %w", err)
	}
	r.SlotEnd, r.SlotEndSeconds = milliseconds(slot.longest), slot.total.Seconds()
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

// timedWork is how long the blocks of some time-driven work took.
type timedWork struct {
	blocks         uint64
	longest, total time.Duration
}

// followWork sets the clock, and follows the leader's blocks until finished reports true at some height.
func (c *client) followWork(ctx context.Context, to tx.Minute, finished func() (uint64, bool, error)) (w timedWork, err error) {
	raw, err := c.setClock(to)
	if err != nil {
		return w, err
	}
	began := time.Now()
	first, err := c.submitAccepted(ctx, raw)
	if err != nil {
		return w, err
	}
	w.longest = time.Since(began)
	for height := first; ; {
		seen := time.Now()
		if last, done, err := finished(); done || err != nil {
			return timedWork{last - first + 1, max(w.longest, time.Since(seen)), time.Since(began)}, err
		}
		next, err := c.connections[0].ListInstruments(ctx, &api.ListInstrumentsRequest{MinHeight: height + 1})
		if err != nil {
			return w, err
		}
		height, w.longest = next.Page.Height, max(w.longest, time.Since(seen))
	}
}

// measureSettlement closes the day and follows the blocks until it is settled.
func (c *client) measureSettlement(ctx context.Context, r *marketResult) error {
	var settled tx.DaySettlement
	w, err := c.followWork(ctx, closingTime, func() (uint64, bool, error) {
		out, err := c.connections[0].GetSettlement(ctx, &api.GetSettlementRequest{Day: tradingDay})
		if api.IsNotFound(err) {
			return 0, false, nil
		}
		settled = out.GetSettlement()
		return out.GetHeight(), true, err
	})
	switch {
	case err != nil:
		return fmt.Errorf("follow the settlement: %w", err)
	case settled.Exceptions > 0:
		return fmt.Errorf("%d trades failed to settle", settled.Exceptions)
	}
	r.SettledTrades, r.SettlementBlocks = settled.Trades, w.blocks
	r.LongestBlock, r.SettlementSeconds = milliseconds(w.longest), w.total.Seconds()
	return nil
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
