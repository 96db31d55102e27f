package consensus

import (
	"context"
	"time"
)

// upkeep does what is due from time to time: snapshots by the size of the
// log, hints to disk, membership as the ledger lists it, and the leader's
// fitness for office.
func (n *Node) upkeep(ctx context.Context) {
	tick := time.NewTicker(n.cfg.Timing.Lease / 2)
	defer tick.Stop()
	var leaderSince time.Time
	saved, accepting := time.Now(), time.Now()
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
				leaderSince = time.Now() // the primary site can wait, and each attempt may pause writes
			}
		}
	}
}
