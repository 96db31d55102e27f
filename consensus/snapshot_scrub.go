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
	// scrubRest sets the pause between two checksum passes over the snapshots, as a multiple of the last pass's
	// duration.
	scrubRest = 1000
	// shortestScrubGap and longestScrubGap bound the pause between two scheduled checksum passes.
	shortestScrubGap, longestScrubGap = time.Minute, 24 * time.Hour
	// peerReportGap is the minimum time between two snapshot replacements that rest only on a peer's claim of damage,
	// which a faulty peer could repeat.
	peerReportGap = time.Hour
)

// snapshotScrub is the state that the background check of the snapshots (scrubSnapshots) shares with other goroutines.
type snapshotScrub struct {
	// suspect is signalled after a failed transfer, to have the snapshots checked ahead of schedule.
	suspect chan struct{}
	// reported is the ID of a local snapshot that a peer has found damaged, or nil.
	reported atomic.Pointer[string]
	// problem describes a damaged snapshot for the node's status until it is replaced, and is nil otherwise.
	problem atomic.Pointer[string]
}

// scrubSnapshots verifies the checksums of the stored snapshots shortly after the start, periodically, and after a
// failed transfer. It replaces a damaged snapshot, and runs until ctx ends.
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
		// A peer's report counts too, because checksums do not reveal a file that was damaged before it was copied.
		name := sn.scrub.reported.Swap(nil)
		if name != nil && *name == sn.history.snapshotName() && found == nil && time.Since(lastPeerReport) > peerReportGap {
			found = errors.New("a peer found the snapshot damaged")
			lastPeerReport = time.Now()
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

// replaceSnapshot takes a new snapshot in place of one that is damaged or has no checksums, and reports whether it
// succeeded. found is the error that describes the defect.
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

// tooEarly reports whether Raft could not take a snapshot only because the node has just started. It matches
// errReplaying by its text, because Raft does not wrap the state machine's errors.
func tooEarly(err error) bool {
	return errors.Is(err, raft.ErrNothingNewToSnapshot) || err != nil && strings.Contains(err.Error(), errReplaying.Error())
}

// renew runs renewSnapshot as one of the node's goroutines, waits for it, and returns the new snapshot's name. It gives
// up when ctx ends or the node stops.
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

// renewSnapshot verifies the ledger, takes a snapshot that shares no file with an earlier one, verifies that too, and
// returns its name. It does not compact the log.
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
		sn.snapshotting.Store(false)
		if err == nil {
			break
		} else if !tooEarly(err) {
			return "", fmt.Errorf("consensus: take a snapshot: %w", err)
		} else if time.Since(began) > 2*sn.cfg.Timing.Idle {
			return "", errTooEarly
		}
	}
	if err = sn.cfg.Snapshots.Scrub(ctx); err != nil && ctx.Err() == nil {
		sn.cfg.Logger.Warn("consensus: a snapshot is damaged", "error", err)
		err = sn.cfg.Snapshots.Scrub(ctx) // the first pass has removed the damaged snapshot, if it was an older one
	}
	if err != nil {
		return "", fmt.Errorf("consensus: read the new snapshot back: %w", err)
	}
	sn.scrub.problem.Store(nil)
	name = sn.history.snapshotName()
	sn.cfg.Logger.Info("consensus: took a new snapshot", "name", name)
	return name, nil
}

// checkBeforeCopy returns an error if a full copy of the ledger would leave less than MinFreeDisk free, or if the
// ledger fails its checksums.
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

// problem describes damaged and refused snapshots for the node's status. It returns "" if there are none.
func (sn *snapshotter) problem() string {
	all := sn.refusals.describe(sn.stores.ledger().Head().Height)
	if p := sn.scrub.problem.Load(); p != nil {
		all = append(all, *p)
	}
	return strings.Join(all, "; ")
}
