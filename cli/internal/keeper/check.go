package keeper

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

var (
	lastSuccess = promauto.NewGaugeVec(prometheus.GaugeOpts{
		Name: "carbonledger_keeper_success_timestamp_seconds", Help: "When the keeper's work and self-test last succeeded at a node.",
	}, []string{"node"})
	sessionCount = promauto.NewGaugeVec(prometheus.GaugeOpts{
		Name: "carbonledger_keeper_sessions", Help: "Sessions whose key is unpublished, mismatched, unrevealed or missed.",
	}, []string{"node", "state"})
)

// check tries at start-up, and then every minute, what a reveal will need. It also counts the missed sessions.
func (k *keeper) check(ctx context.Context, n *node) error {
	if time.Since(n.checked) < time.Minute {
		return nil
	}
	probe := k.confirmation("keeper-self-test", make([]byte, 32))
	dry, err := tx.NewDryRun(k.network.Hash, probe, k.key)
	if err != nil {
		return err
	}
	out, err := n.Check(ctx, &api.CheckRequest{Transaction: dry})
	if err != nil {
		return err
	}
	if r := out.Receipt; r.Reason != tx.NotKeeper && r.Reason != tx.WrongSeal && r.Reason != tx.SessionConcluded {
		return fmt.Errorf("the key must be able to sign alone, and needs the right to trade: %s", out.Explanation)
	}
	probe.Reference = k.instance + time.Now().Format("060102") // so the log gets one refused transaction a day
	if _, err := k.book(ctx, n, probe); err != nil {
		return fmt.Errorf("self-test: %w", err)
	}
	today := out.Receipt.Time.Day()
	if err := k.countMissed(ctx, n, today); err != nil {
		return err
	}
	if err := k.checkNamed(ctx, n, today); err != nil {
		return err
	}
	n.checked = time.Now()
	return nil
}

func (k *keeper) countMissed(ctx context.Context, n *node, today tx.Day) error {
	sessions, err := n.sessions(ctx, false)
	if err != nil {
		return err
	}
	missed := slices.DeleteFunc(sessions, func(s tx.BiddingSession) bool {
		return s.NotHeld != tx.NotHeldKeeperAbsent || s.Day.Next() < today || !slices.Contains(s.Seal.Awaited(), k.party)
	})
	sessionCount.WithLabelValues(n.address, "missed").Set(float64(len(missed)))
	return nil
}

// checkNamed checks that the party is a keeper today, or from a later day on.
func (k *keeper) checkNamed(ctx context.Context, n *node, today tx.Day) error {
	out, err := n.ListParameters(ctx, &api.ListParametersRequest{})
	if err != nil {
		return err
	}
	for _, p := range slices.Backward(out.Parameters) { // the latest value first
		if p.Name != "bidding.keepers" {
			continue
		}
		if slices.Contains(strings.Fields(p.Value), k.party) {
			return nil
		}
		if p.From <= today {
			break
		}
	}
	return fmt.Errorf("%s is not a keeper: check --party, and the parameter bidding.keepers", k.party)
}
