package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"carbonledger/consensus/snapshots"

	"github.com/hashicorp/raft"
)

const (
	// Between two passes the scrub rests scrubRest times as long as the last one took, within these bounds.
	scrubRest                         = 1000
	shortestScrubGap, longestScrubGap = time.Minute, 24 * time.Hour
	// peerReportGap is the least time between two replacements on a peer's word alone, which a faulty peer could repeat.
	peerReportGap = time.Hour
)

// snapshotScrub is the state of scrubSnapshots.
type snapshotScrub struct {
	// suspect asks for an early pass.
	suspect chan struct{}
	// reported names a snapshot of this node that a peer has found damaged.
	reported atomic.Pointer[string]
	// problem describes damage until it is repaired.
	problem atomic.Pointer[string]
}

// scrubSnapshots checks the snapshots after the start, from time to time and after a failed transfer, and replaces a bad
// one.
func (sn *snapshotter) scrubSnapshots(ctx context.Context) {
	var lastPeerReport time.Time
	for gap := 10 * sn.cfg.Timing.Lease; ; {
		select {
		case <-ctx.Done():
			return
		case <-sn.scrub.suspect:
		case <-time.After(gap):
		}
		began := time.Now()
		found := sn.cfg.Snapshots.Scrub(ctx)
		took := time.Since(began)
		// Checksums do not show what was damaged before it was copied.
		name := sn.scrub.reported.Swap(nil)
		if name != nil && *name == sn.history.snapshotName() && found == nil && time.Since(lastPeerReport) > peerReportGap {
			found, lastPeerReport = errors.New("a peer found the snapshot damaged"), time.Now()
		}
		for wait := shortestScrubGap; found != nil && ctx.Err() == nil && !sn.replaceSnapshot(ctx, found); wait = min(2*wait, time.Hour) {
			pause(ctx, wait)
			found = sn.cfg.Snapshots.Scrub(ctx)
		}
		sn.scrub.problem.Store(nil)
		gap = min(max(scrubRest*took, shortestScrubGap), longestScrubGap)
		pause(ctx, max(10*took, 10*sn.cfg.Timing.Lease)) // bounds what failed transfers cost
	}
}

// replaceSnapshot acts on a finding of the scrub, and reports whether it succeeded.
func (sn *snapshotter) replaceSnapshot(ctx context.Context, found error) bool {
	damaged := !errors.Is(found, snapshots.ErrNoChecksums)
	if damaged {
		sn.scrub.problem.Store(new(found.Error() + "; a new snapshot is being taken"))
		sn.cfg.Logger.Warn("consensus: replacing a damaged snapshot", "because", found)
	} else {
		sn.cfg.Logger.Warn("consensus: replacing a snapshot without a manifest; unless it is from before an upgrade, check the disk")
	}
	_, err := sn.renewSnapshot(ctx)
	if err != nil && ctx.Err() == nil && (damaged || !errors.Is(err, errTooEarly)) {
		sn.scrub.problem.Store(new(fmt.Sprintf("%v; taking a new snapshot failed: %v", found, err)))
		sn.cfg.Logger.Warn("consensus: cannot replace the snapshot yet", "error", err)
	}
	return err == nil
}

var errTooEarly = errors.New("consensus: no snapshot before this node has caught up and received a new entry: try again after the next block")

// tooEarly reports whether Raft could not take a snapshot only because the node has just started. Raft passes on the
// text of the state machine's errors, and not the errors.
func tooEarly(err error) bool {
	return errors.Is(err, raft.ErrNothingNewToSnapshot) || err != nil && strings.Contains(err.Error(), errReplaying.Error())
}

// renew implements Node.RenewSnapshot.
func (sn *snapshotter) renew(ctx context.Context) (name string, err error) {
	if sn.raft.running() == nil {
		return "", errTooEarly
	}
	// Shutdown waits for this work, because Raft does not answer once it has ended.
	done := make(chan struct{})
	if !sn.life.run(func(running context.Context) {
		defer close(done)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(running, cancel)()
		name, err = sn.renewSnapshot(ctx)
	}) {
		return "", ErrStopping
	}
	<-done
	return name, err
}

func (sn *snapshotter) renewSnapshot(ctx context.Context) (name string, err error) {
	if err := sn.checkBeforeCopy(ctx); err != nil {
		return "", err
	}
	for began := time.Now(); ; pause(ctx, sn.cfg.Timing.Lease) {
		if err := cmp.Or(ctx.Err(), sn.life.failure()); err != nil {
			return "", err
		}
		if sn.snapshotting.Swap(true) {
			continue
		}
		sn.cfg.Snapshots.Unshare()
		err := sn.takeSnapshot(false)
		if sn.snapshotting.Store(false); err == nil {
			break
		} else if !tooEarly(err) {
			return "", fmt.Errorf("consensus: take a snapshot: %w", err)
		} else if time.Since(began) > 2*sn.cfg.Timing.Idle {
			return "", errTooEarly
		}
	}
	if err = sn.cfg.Snapshots.Scrub(ctx); err != nil && ctx.Err() == nil {
		sn.cfg.Logger.Warn("consensus: a snapshot is damaged", "error", err)
		err = sn.cfg.Snapshots.Scrub(ctx) // if it was the one before, it is gone now
	}
	if err != nil {
		return "", fmt.Errorf("consensus: read the new snapshot back: %w", err)
	}
	sn.scrub.problem.Store(nil)
	name = sn.history.snapshotName()
	sn.cfg.Logger.Info("consensus: took a new snapshot", "name", name)
	return name, nil
}

// checkBeforeCopy makes sure that the state is sound, and that a copy leaves the ledger its minimum of free space.
func (sn *snapshotter) checkBeforeCopy(ctx context.Context) error {
	if sn.cfg.FreeDisk != nil {
		free, err := sn.cfg.FreeDisk()
		if need := sn.stores.liveBytes() + sn.cfg.MinFreeDisk; err == nil && free < need {
			return fmt.Errorf("consensus: a new snapshot needs %d MiB of free disk space, and there are %d: free some", need>>20+1, free>>20)
		}
	}
	if err := sn.stores.ledger().Scrub(ctx.Err); err != nil {
		return fmt.Errorf("consensus: check the state before a snapshot: %w", err)
	}
	return nil
}

// problem describes damaged and refused snapshots; it is empty if there are none.
func (sn *snapshotter) problem() string {
	all := sn.refusals.describe(sn.stores.ledger().Head().Height)
	if p := sn.scrub.problem.Load(); p != nil {
		all = append(all, *p)
	}
	return strings.Join(all, "; ")
}
