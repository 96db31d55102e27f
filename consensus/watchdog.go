package consensus

import (
	"context"
	"fmt"
	"time"
)

// Raft sends heartbeats from goroutines of their own, so a leader whose disk, signer or execution hangs would keep its
// office. A validator therefore watches its own progress, and yields if a majority does better without it (ADR 061).

// watchdog watches this node's own progress, and makes it yield if a majority of voters does better without it.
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

// run decides whether this node is stalled. It must never wait for a disk, the signer, Raft's main loop or the
// agreement's lock, and it logs only after it has acted.
func (w *watchdog) run(ctx context.Context) {
	unit := w.cfg.stallUnit()
	tick := time.NewTicker(unit / 4)
	defer tick.Stop()
	var step time.Duration // of the holdup for which this node yielded
	var dispensable time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if w.stall.submitted.Swap(false) && w.raft.leads() { // requests that hang in admission lead to no block
			w.stages.startProbe(&w.stages.reading)
		}
		h, slow, yielded := w.bottleneck(), w.stages.retrySlowStages(), w.stall.yielded.Load()
		switch {
		case !slow && !w.agreement.signerDown(), !yielded && h.cause == "":
			w.stall.set("", false)
		case yielded:
			if step = max(step, h.step); w.handover.fasterMajority(ctx, step, true) != nil {
				dispensable = time.Now()
			} else if time.Since(dispensable) > 2*unit && !h.hangs { // it may hold the only log that can win an election
				w.stall.set("", false)
			}
		default:
			if w.tryYield(ctx, h) {
				step, dispensable = h.step, time.Now()
			}
		}
	}
}

// tryYield yields if the others can do better, and reports whether it did.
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
	if w.stall.set(h.cause, true); led {
		why := fmt.Sprintf("%s has taken %v", h.cause, h.step.Round(time.Millisecond))
		w.life.run(func(context.Context) { w.handover.urgent(others, why) })
	}
	return true
}

// bottleneck is what keeps this node from finishing blocks in time.
type bottleneck struct {
	cause string
	// step is how long one step takes.
	step  time.Duration
	hangs bool
}

// bottleneck returns the zero value unless a stage has been slow for two leases, and still is.
func (w *watchdog) bottleneck() bottleneck {
	if w.agreement.signerDown() && !w.raft.leads() { // its steps fail quickly; a leader hands over in upkeep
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
			stalled, h.step, h.hangs = true, max(h.step, r.Peak), h.hangs || r.Running > s.hangsAfter
		}
	}
	if !stalled {
		return bottleneck{}
	}
	return h
}

// vitals are a validator's answer to a stalled peer. An earlier release sends none, and counts as sound.
type vitals struct {
	// Step is its longest recent step of work.
	Step time.Duration `json:"step,omitempty"`
	// Unable: it cannot be part of a majority without the peer that asks.
	Unable bool `json:"unable,omitempty"`
	// Unfit: it should not lead. Recovering: it was stalled itself a moment ago.
	Unfit      bool `json:"unfit,omitempty"`
	Recovering bool `json:"recovering,omitempty"`
}

func (w *watchdog) vitalsFor(asker string) vitals {
	if w.raft.running() == nil || w.life.failure() != nil || w.agreement.signerDown() || w.stall.stalledIn() != "" {
		return vitals{Unable: true}
	}
	step, known := w.stages.slowestStep()
	connected := w.agreement.majorityAgrees(func(p *peer) bool { return p.name != asker })
	return vitals{Step: step, Unable: !known || !connected, Unfit: w.fitness.unfitToLead(), Recovering: w.stall.recent()}
}
