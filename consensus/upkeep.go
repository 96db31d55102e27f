package consensus

import (
	"context"
	"time"
)

// upkeep runs the node's periodic tasks twice a lease. It checks the disk, the signer and the clocks, saves the
// persisted state, and takes a snapshot when one is due. On the leader, it also moves Raft's configuration towards the
// ledger's list of validators, and hands over if another voter should lead.
func (n *Node) upkeep(ctx context.Context) {
	tick := time.NewTicker(n.cfg.Timing.Lease / 2)
	defer tick.Stop()
	var leaderSince time.Time
	saved := time.Now()
	accepting := time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.life.done:
			return
		case <-tick.C:
		}
		n.fitness.watchDisk()
		n.agreement.retrySigner()
		n.timekeeper.update()
		n.filter.reviewClocks()
		if time.Since(saved) >= time.Second {
			if err := n.persisted.save(); err != nil {
				n.life.fail(err)
				return
			}
			saved = time.Now()
		}
		n.snapshotter.snapshotIfDue()
		n.discovery.refresh(func() bool { return n.Status().Serving })
		n.validators.updateLeaving()
		n.health.watchLeaders()
		n.transport.prepareStreams()
		accepting = n.proposer.watchIdle(accepting)
		if !n.raft.leads() {
			leaderSince = time.Time{}
			continue
		}
		if leaderSince.IsZero() {
			leaderSince = time.Now()
		}
		n.proposer.wakeIfBehind()
		n.membership.reconfigure()
		if to, why := n.succession.choose(time.Since(leaderSince)); to != "" {
			n.cfg.Logger.Warn("consensus: handing over leadership", "to", to, "because", why)
			if n.HandOver(to) != nil {
				leaderSince = time.Now() // delays a move to the primary site: each attempt may pause writes
			}
		}
	}
}
