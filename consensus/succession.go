package consensus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// succession decides when this leader should hand over, and to which voter.
type succession struct {
	cfg        *Config
	raft       *raftHandle
	validators *validatorSet
	stages     *stages
	followers  *followers
	agreement  *agreement
	timekeeper *timekeeper
	fitness    *fitness
	bans       *banList
	handover   *handover

	// slow is used only by upkeep.
	slow slowDiskState
}

// choose names a voter that should lead instead of this leader, and why: this one's disk
// is full or slow, its clock is wrong, its log is damaged (SetUnfit, by node/publish), or a
// voter of the primary site can lead. A leader that differs from the others (divergence.go),
// stalls (stall.go) or shuts down (node.go) hands over too. The name is empty where there is no reason, or
// nobody better. Were the choice Raft's, two leaders that are both unfit would hand over to
// each other for ever.
func (sc *succession) choose(tenure time.Duration) (to, why string) {
	if full := sc.fitness.diskFull(); full != nil {
		why = full.Error()
	} else if sc.agreement.signerDown() {
		why = "its signer failed"
	} else if off := sc.timekeeper.status().Offset; off.Abs() > maxClockOffset {
		why = fmt.Sprintf("its clock is %v off network time", off)
	} else {
		why = sc.fitness.unfitness()
	}
	if why != "" {
		return sc.fittestVoter(), why
	}
	if why = sc.slowDisk(); why != "" {
		if to = sc.fitVoter("", false); to != "" {
			sc.slow.handedOver = time.Now()
		}
		return to, why
	}
	me, listed := sc.validators.find(sc.cfg.Name)
	if sc.cfg.PrimarySite == "" || tenure < 10*sc.cfg.Timing.Lease || !listed || me.Site == sc.cfg.PrimarySite {
		return "", ""
	}
	return sc.fitVoter(sc.cfg.PrimarySite, false), "a voter of the primary site can lead"
}

// slowDiskState is since when this leader's disk is slow, and when it last handed over for that.
type slowDiskState struct{ since, handedOver time.Time }

const (
	// A disk is slow if a write takes this long, and this many times as long as is usual.
	slowSync, slowTimes = 40 * time.Millisecond, 4
	// slowPatience is how long a leader looks at its slow disk, slowPause how long it
	// stays in office after it has handed over for one.
	slowPatience, slowPause = 3 * time.Second, time.Minute
)

// slowDisk says why this leader should hand over because of its disk, "" where it should not.
// Each block waits for the leader's disk; of the other disks it waits for the fastest majority only.
func (sc *succession) slowDisk() string {
	own, usual := sc.stages.syncs.median(), sc.medianSync(sc.agreement.view())
	switch {
	case !isSlow(own, usual):
		sc.slow.since = time.Time{}
	case sc.slow.since.IsZero():
		sc.slow.since = time.Now()
	case time.Since(sc.slow.since) >= slowPatience && time.Since(sc.slow.handedOver) >= slowPause:
		return fmt.Sprintf("its disk takes %v for a write, the others' %v", own.Round(time.Millisecond), usual.Round(time.Millisecond))
	}
	return ""
}

func isSlow(sync, usual time.Duration) bool {
	return usual > 0 && sync > slowSync && sync > slowTimes*usual
}

// medianSync is the median of how long the voters' disks take, of the two in the middle the
// shorter; 0 where fewer than a majority tell.
func (sc *succession) medianSync(view peerView) time.Duration {
	var all []time.Duration
	voters := sc.validators.voters()
	for _, v := range voters {
		took := sc.stages.syncs.median()
		if p := view.peer(v.Name); v.Name != sc.cfg.Name {
			if !sc.agreement.reachable(p) {
				continue
			}
			took = p.sync
		}
		if took > 0 {
			all = append(all, took)
		}
	}
	if len(all) <= len(voters)/2 {
		return 0
	}
	slices.Sort(all)
	return all[(len(all)-1)/2]
}

// fittestVoter is the voter that should follow a leader that must go; empty if none is fit.
func (sc *succession) fittestVoter() string {
	return cmp.Or(sc.fitVoter(sc.cfg.PrimarySite, false), sc.fitVoter("", false), sc.fitVoter("", true))
}

// fitVoter is a voter, of the given site if one is given, that could lead: it is heard
// and level, its disk has room and is not slow, unless that is allowed, and its clock
// agrees with the others'.
func (sc *succession) fitVoter(site string, allowSlow bool) string {
	view := sc.agreement.view()
	usual := sc.medianSync(view)
	for _, v := range sc.validators.voters() {
		p := view.peer(v.Name)
		if _, banned := sc.bans.of(v.Name); banned || v.Name == sc.cfg.Name || site != "" && v.Site != site {
			continue
		}
		// After a restart a voter replays its log, from below the height that it had agreed on.
		caughtUp := p.differs == 0 && min(p.agreed, p.latest.Height)+maxInFlight >= view.height
		if caughtUp && sc.agreement.reachable(p) && !p.unfit &&
			sc.timekeeper.peerOffset(p).Abs() <= maxClockOffset && (allowSlow || !isSlow(p.sync, usual)) {
			return v.Name
		}
	}
	return ""
}

// leave hands over leadership, and gives up with ctx. If it fails, the followers notice the closed connections.
func (sc *succession) leave(ctx context.Context) {
	to := sc.fittestVoter()
	for _, s := range sc.raft.otherVoters() {
		if to == "" && sc.followers.reachable(s.Address, sc.cfg.Timing.Lease) {
			to = string(s.Address)
		}
	}
	if sc.followers.reachable(raft.ServerAddress(to), sc.cfg.Timing.Lease) {
		_ = sc.handover.planned(ctx, to)
	}
}
