package consensus

import (
	"context"
	"fmt"
	"time"
)

// Raft sends heartbeats from separate goroutines, so a leader whose disk, signer or execution hangs would remain
// leader. A validator therefore watches its own progress, and yields if a majority does better without it (ADR 061).

// watchdog detects when this node's disk, signer or execution stalls. If a majority of voters is much faster, it makes
// the node yield: stop leading and campaigning until it recovers.
type watchdog struct {
	cfg       *Config
	life      *lifecycle
	stall     *stall
	raft      *raftHandle
	stages    *stages
	agreement *agreement
	fitness   *fitness
	handover  *handover
}

// run periodically decides whether this node is stalled, and whether it should yield or resume. Because any of them may
// hang, it must never wait for a disk, the signer, Raft's main loop or the agreement's lock, and it logs only after it
// has acted.
func (w *watchdog) run(ctx context.Context) {
	unit := w.cfg.stallUnit()
	tick := time.NewTicker(unit / 4)
	defer tick.Stop()
	var step time.Duration    // the duration of the slow step for which this node yielded
	var dispensable time.Time // when a faster majority was last seen
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if w.stall.submitted.Swap(false) && w.raft.leads() { // a request that hangs in admission produces no block
			w.stages.startProbe(&w.stages.reading)
		}
		h := w.bottleneck()
		slow := w.stages.retrySlowStages()
		yielded := w.stall.yielded.Load()
		switch {
		case !slow && !w.agreement.signerDown(), !yielded && h.cause == "":
			w.stall.set("", false)
		case yielded:
			if step = max(step, h.step); w.handover.fasterMajority(ctx, step, true) != nil {
				dispensable = time.Now()
			} else if time.Since(dispensable) > 2*unit && !h.hangs { // resume: its log may be the only electable one
				w.stall.set("", false)
			}
		default:
			if w.tryYield(ctx, h) {
				step = h.step
				dispensable = time.Now()
			}
		}
	}
}

// tryYield makes this stalled node yield (stop leading and campaigning) if a majority of voters is much faster, and
// reports whether it did. A leader also hands over. Otherwise it marks the node as not ready, but only if the work
// hangs.
func (w *watchdog) tryYield(ctx context.Context, h bottleneck) bool {
	others := w.handover.fasterMajority(ctx, h.step, false)
	if h = w.bottleneck(); others == nil || h.cause == "" {
		if !h.hangs {
			h.cause = ""
		}
		w.stall.set(h.cause, false)
		return false
	}
	led := w.raft.leads()
	w.stall.set(h.cause, true)
	if led {
		why := fmt.Sprintf("%s has taken %v", h.cause, h.step.Round(time.Millisecond))
		w.life.run(func(context.Context) { w.handover.urgent(others, why) })
	}
	return true
}

// bottleneck describes the stalled work that keeps this node from finishing blocks in time. The zero value means none.
type bottleneck struct {
	cause string
	// step is the duration of the slowest recent step of the stalled work.
	step time.Duration
	// hangs is set if a running step has exceeded its stage's hangsAfter.
	hangs bool
}

// bottleneck returns the work in which this node is stalled: a stage that has been slow for two stall units and still
// is, or a follower's failed signer. It returns the zero value if there is none.
func (w *watchdog) bottleneck() bottleneck {
	if w.agreement.signerDown() && !w.raft.leads() { // a failed signer is not slow; a leader hands over in upkeep
		return bottleneck{cause: w.stages.signing.name, step: w.stages.signing.hangsAfter}
	}
	var h bottleneck
	stalled := false
	for _, s := range w.stages.all() {
		r := s.Read()
		if r.Streak > 0 && h.cause == "" {
			h.cause = s.name
		}
		if r.Running > s.Slow && r.Streak > 2*w.cfg.stallUnit() {
			stalled = true
			h.step = max(h.step, r.Peak)
			h.hangs = h.hangs || r.Running > s.hangsAfter
		}
	}
	if !stalled {
		return bottleneck{}
	}
	return h
}

// vitals is a validator's reply to a stalled or diverged peer that asks whether the others can continue without it. An
// earlier release sends none, and the zero value counts as healthy.
type vitals struct {
	// Step is the duration of the validator's longest recent step of local work, such as a log write.
	Step time.Duration `json:"step,omitempty"`
	// Unable means that the validator cannot be part of a majority that excludes the asking peer.
	Unable bool `json:"unable,omitempty"`
	// Unfit means that the validator should not lead. Recovering means that it was recently stalled itself.
	Unfit      bool `json:"unfit,omitempty"`
	Recovering bool `json:"recovering,omitempty"`
}

// vitalsFor returns this node's vitals for the peer named asker, which wants to know whether a majority can continue
// without it.
func (w *watchdog) vitalsFor(asker string) vitals {
	if w.raft.running() == nil || w.life.failure() != nil || w.agreement.signerDown() || w.stall.stalledIn() != "" {
		return vitals{Unable: true}
	}
	step, known := w.stages.slowestStep()
	connected := w.agreement.majorityAgrees(func(p *peer) bool { return p.name != asker })
	return vitals{Step: step, Unable: !known || !connected, Unfit: w.fitness.unfitToLead(), Recovering: w.stall.recent()}
}
