package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"

	"github.com/spf13/cobra"
)

// The two parts of "bench --market". Each has a network of its own, so that the audit covers one day and no more.
const partOrders, partDay = "orders", "day"

// takingsPerSecond is the rate at which latency is measured.
const takingsPerSecond = 500

// marketResult is the line that "bench --market" prints.
type marketResult struct {
	Nodes   int `json:"nodes"`
	Traders int `json:"traders"`
	Cores   int `json:"cores"`

	TransfersPerSecond float64 `json:"transfers_per_s"`
	OrdersPerSecond    float64 `json:"orders_per_s"`
	TakingP50          float64 `json:"taking_p50_ms"`
	TakingP99          float64 `json:"taking_p99_ms"`

	// SlotEnd is the longest block of the end of a bidding slot, and SlotEndSeconds all of them.
	Bids           int     `json:"bids"`
	SlotEnd        float64 `json:"slot_end_ms"`
	SlotEndSeconds float64 `json:"slot_end_s"`
	// LongestBlock is the longest that a client of the leader waited for a new block during the settlement, so it
	// includes replication.
	SettledTrades     int64   `json:"settled_trades"`
	SettlementBlocks  uint64  `json:"settlement_blocks"`
	LongestBlock      float64 `json:"longest_block_ms"`
	SettlementSeconds float64 `json:"settlement_s"`
	// Transactions are those of the large day, which the audit replays.
	Transactions int     `json:"transactions"`
	AuditSeconds float64 `json:"audit_s"`

	PeakMemory float64 `json:"peak_memory_mb"`
	OthersCPU  float64 `json:"others_cpu"`
	Goals      []goal  `json:"goals,omitempty"`
}

// goal compares a measure with its bound. The bounds are meant for the default sizes.
type goal struct {
	Measure string  `json:"measure"`
	Value   float64 `json:"value"`
	AtLeast float64 `json:"at_least,omitempty"`
	AtMost  float64 `json:"at_most,omitempty"`
	Met     bool    `json:"met"`
}

func atMost(measure string, value, bound float64) goal {
	return goal{Measure: measure, Value: value, AtMost: bound, Met: value <= bound}
}

func (r *marketResult) goals() []goal {
	const leastRatio = 0.5
	ratio := r.OrdersPerSecond / r.TransfersPerSecond
	return []goal{
		{Measure: "orders_per_transfer", Value: ratio, AtLeast: leastRatio, Met: ratio >= leastRatio},
		atMost("taking_p99_ms", r.TakingP99, 50),
		atMost("longest_block_ms", r.LongestBlock, 100),
		atMost("settlement_s", r.SettlementSeconds, 30),
		atMost("slot_end_ms", r.SlotEnd, 100),
		atMost("audit_s", r.AuditSeconds, 20),
		atMost("peak_memory_mb", r.PeakMemory, 600),
	}
}

// checkMarket refuses options that do not apply to the market.
func (o *options) checkMarket() error {
	switch {
	case o.execution || o.audit || o.NoLog || o.pairs > 0 || o.History > 0 || o.Rate > 0 || o.Trades > 0 || o.Ops > 1:
		return errors.New("--market has its own workload: use it with --nodes, --accounts, --seconds, --day-trades, " +
			"--per-request, --in-flight, --streams and --warm-up only")
	case o.dayTrades < 10 || o.dayTrades > 1_000_000:
		return errors.New("use --day-trades 10 to 1000000")
	case o.PerRequest < len(orderMix):
		return fmt.Errorf("use --per-request %d or more with --market: a request withdraws some of its own orders", len(orderMix))
	}
	return nil
}

// runMarket measures trading on the ledger's own matching.
func runMarket(ctx context.Context, cmd *cobra.Command, o options) error {
	orders, err := marketPart(ctx, cmd, o, partOrders)
	if err != nil {
		return err
	}
	r, err := marketPart(ctx, cmd, o, partDay)
	if err != nil {
		return err
	}
	r.Nodes, r.Traders, r.Cores = o.Nodes, o.Accounts, runtime.NumCPU()
	r.TransfersPerSecond, r.OrdersPerSecond = orders.TransfersPerSecond, orders.OrdersPerSecond
	r.TakingP50, r.TakingP99 = orders.TakingP50, orders.TakingP99
	r.PeakMemory, r.OthersCPU = max(r.PeakMemory, orders.PeakMemory), max(r.OthersCPU, orders.OthersCPU)
	r.Goals = r.goals()
	for _, g := range r.Goals {
		if !g.Met {
			say(cmd, "goal missed: %s is %.2f, the goal is %g", g.Measure, g.Value, g.AtLeast+g.AtMost)
		}
	}
	return json.NewEncoder(cmd.OutOrStdout()).Encode(r)
}

// marketPart runs one part on a new network.
func marketPart(ctx context.Context, cmd *cobra.Command, o options, part string) (r marketResult, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-bench-")
	if err != nil {
		return r, fmt.Errorf("make a directory for the network: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	o.marketPart = part
	say(cmd, "%d validators in %s, %d traders", o.Nodes, dir, o.Accounts)
	n, err := found(dir, &o)
	if err != nil {
		return r, err
	}
	defer n.Stop()
	if err := n.StartAll(ctx); err != nil {
		return r, err
	}
	if r, err = runClient[marketResult](ctx, cmd, n, &o); err != nil || part != partDay {
		return r, err
	}
	audited := result{options: o, Transactions: r.Transactions}
	err = auditCopy(cmd, n, &audited)
	r.AuditSeconds = audited.auditTime.Seconds()
	return r, err
}
