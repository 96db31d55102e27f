package consensus

import (
	"context"
	"fmt"
	"time"
)

// upkeep does what is due from time to time: snapshots by the size of the
// log, hints to disk, membership as the ledger lists it, and the leader's
// fitness for office.
func (n *Node) upkeep(ctx context.Context) {
	tick := time.NewTicker(n.cfg.Timing.Lease / 2)
	defer tick.Stop()
	var office time.Time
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
		n.timekeeper.updateClock()
		n.gate.reviewClocks()
		if time.Since(saved) >= time.Second {
			if err := n.memory.save(); err != nil {
				n.life.fail(err)
				return
			}
			saved = time.Now()
		}
		n.snapshotter.snapshotIfDue()
		n.discovery.acquaint(func() bool { return n.Status().Serving })
		n.validators.dismiss()
		n.health.watchLeaders()
		n.transport.prepareStreams()
		accepting = n.proposer.watchIdle(accepting)
		if !n.raft.leads() {
			office = time.Time{}
			continue
		}
		if office.IsZero() {
			office = time.Now()
		}
		n.proposer.wakeIfBehind()
		n.membership.changeMembership()
		if to, why := n.succession.successor(time.Since(office)); to != "" {
			n.cfg.Logger.Warn("consensus: handing over leadership", "to", to, "because", why)
			if n.HandOver(to) != nil {
				office = time.Now() // the primary site can wait, and each attempt may pause writes
			}
		}
	}
}

// watchDisk refuses submissions while the disk is nearly full; freeing space
// heals it.
func (ft *fitness) watchDisk() {
	if ft.cfg.FreeDisk == nil {
		return
	}
	free, err := ft.cfg.FreeDisk()
	if err == nil && free < ft.cfg.MinFreeDisk {
		err = fmt.Errorf("consensus: %w: the data directory of %s has %d MiB free, the minimum is %d MiB: free some space, or submit to another node",
			ErrDiskFull, ft.cfg.Name, free>>20, ft.cfg.MinFreeDisk>>20)
	} else if err != nil {
		err = fmt.Errorf("consensus: %w: the free space of the data directory is not known: %v", ErrDiskFull, err)
	}
	ft.disk.Store(&err)
}

func (ft *fitness) diskFull() error {
	if p := ft.disk.Load(); p != nil {
		return *p
	}
	return nil
}
