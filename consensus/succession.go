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

	// slow needs no lock, because only the upkeep goroutine uses it.
	slow slowDiskState
}

// choose returns the voter to which this leader should hand over, and the reason. to is empty if there is no reason or
// no suitable voter. The reasons are a full or slow disk, a failed signer, a wrong clock, Node.SetUnfit (a damaged
// transparency log), and a fit voter at the primary site once tenure, the time as leader, reaches ten leases. If Raft
// chose the target, two unfit leaders could hand over to each other indefinitely.
//
// A leader also hands over when it diverges (arbiter_divergence.go), stalls (watchdog.go) or shuts down (leave).
func (sc *succession) choose(tenure time.Duration) (to, why string) {
	if full := sc.fitness.diskFull(); full != nil {
		why = full.Error()
	} else if sc.agreement.signerDown() {
		why = "its signer failed"
	} else if off := sc.timekeeper.status().Offset; off.Abs() > maxClockOffset {
		why = fmt.Sprintf("its clock is %v off network time", off)
	} else {
		why = sc.fitness.unfitReason()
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

// slowDiskState records since when this leader's disk has been slow, and when it last handed over for that reason.
type slowDiskState struct{ since, handedOver time.Time }

const (
	// A disk is slow if a log write takes longer than slowSync, and more than slowTimes as long as on the median voter.
	slowSync  = 40 * time.Millisecond
	slowTimes = 4
	// slowPatience is how long a leader's disk must stay slow before it hands over. slowPause is the minimum time
	// between two such handovers by one node.
	slowPatience = 3 * time.Second
	slowPause    = time.Minute
)

// slowDisk returns the reason for a handover if this leader's disk has been slow for slowPatience and slowPause has
// passed, and "" otherwise. Every block waits for the leader's disk, but of the other disks only for the fastest that
// complete a majority.
func (sc *succession) slowDisk() string {
	own := sc.stages.syncs.median()
	usual := sc.medianSync(sc.agreement.view())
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

// medianSync returns the median time that the voters take for a log write, using the lower of two middle values. It
// returns 0 unless that time is known for a majority.
func (sc *succession) medianSync(view peerView) time.Duration {
	var all []time.Duration
	voters := sc.validators.voters()
	for _, v := range voters {
		took := sc.stages.syncs.median()
		if p := view.peer(v.Name); v.Name != sc.cfg.Name {
			if !sc.agreement.reachable(p) {
				continue
			}
			took = p.syncTime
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

// fittestVoter returns the best successor for a leader that must step down, or "" if no voter is fit. It prefers the
// primary site, and accepts a slow disk as a last resort.
func (sc *succession) fittestVoter() string {
	return cmp.Or(sc.fitVoter(sc.cfg.PrimarySite, false), sc.fitVoter("", false), sc.fitVoter("", true))
}

// fitVoter returns another voter that is fit to lead, or "" if there is none. The voter must be reachable, caught up
// and not banned, must not report itself unfit, and its clock must agree with network time. It must be at site, unless
// that is empty, and its disk must not be slow, unless allowSlow is set.
func (sc *succession) fitVoter(site string, allowSlow bool) string {
	view := sc.agreement.view()
	usual := sc.medianSync(view)
	for _, v := range sc.validators.voters() {
		p := view.peer(v.Name)
		if _, banned := sc.bans.of(v.Name); banned || v.Name == sc.cfg.Name || site != "" && v.Site != site {
			continue
		}
		// Both heights count: a restarted voter replays its log from below the height that it had agreed on.
		caughtUp := p.differsAt == 0 && min(p.agreed, p.latest.Height)+maxInFlight >= view.height
		if caughtUp && sc.agreement.reachable(p) && !p.unfit &&
			sc.timekeeper.peerOffset(p).Abs() <= maxClockOffset && (allowSlow || !isSlow(p.syncTime, usual)) {
			return v.Name
		}
	}
	return ""
}

// leave tries to hand over leadership before a shutdown, until ctx ends. If it fails, the followers notice the closed
// connections and elect another leader.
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
