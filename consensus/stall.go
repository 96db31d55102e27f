package consensus

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Raft sends heartbeats from goroutines of their own, so a leader whose disk, signer or execution hangs would keep its
// office. A validator therefore watches its own progress, and yields if a majority does better without it (ADR 061).

// stall is the verdict of watchProgress.
type stall struct {
	cfg *Config

	// yielded is set while this node neither leads nor stands for election. It still votes and replicates if it can.
	yielded atomic.Bool
	// submitted is set by each submission.
	submitted atomic.Bool

	mu sync.Mutex
	// cause is why this node is not ready, or empty.
	cause string
	// avoidUntil is when leadership may be handed to this node again.
	avoidUntil time.Time
	// active ends when this node yields, and is replaced when it returns.
	active context.Context
	yield  context.CancelFunc
}

func newStall(cfg *Config) *stall {
	active, yield := context.WithCancel(context.Background())
	return &stall{cfg: cfg, active: active, yield: yield}
}

// stallCause names the work that this node is stalled in; it is empty if there is none.
func (s *stall) stallCause() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause
}

func (s *stall) stalledLately() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause != "" || time.Now().Before(s.avoidUntil)
}

func (s *stall) setStall(cause string, yielded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cause = cause
	if was := s.yielded.Swap(yielded); yielded && !was {
		s.yield()
	} else if was && !yielded {
		s.active, s.yield = context.WithCancel(context.Background())
		s.avoidUntil = time.Now().Add(10 * s.cfg.Timing.Lease)
	}
}

// untilYield returns a context for a submission, which also ends when this node yields.
func (s *stall) untilYield(ctx context.Context) (context.Context, context.CancelFunc) {
	s.submitted.Store(true)
	s.mu.Lock()
	defer s.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(s.active, func() { cancel(errStalled) })
	return ctx, func() { stop(); cancel(nil) }
}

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

// watchProgress decides whether this node is stalled. It must never wait for a disk, the signer, Raft's main loop or the
// agreement's lock, and it logs only after it has acted.
func (w *watchdog) watchProgress(ctx context.Context) {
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
		h, slow, yielded := w.holdup(), w.stages.retrySlowStages(), w.stall.yielded.Load()
		switch {
		case !slow && !w.agreement.signerDown(), !yielded && h.cause == "":
			w.stall.setStall("", false)
		case yielded:
			if step = max(step, h.step); w.handover.fasterMajority(ctx, step, true) != nil {
				dispensable = time.Now()
			} else if time.Since(dispensable) > 2*unit && !h.hangs { // it may hold the only log that can win an election
				w.stall.setStall("", false)
			}
		default:
			if w.tryYield(ctx, h) {
				step, dispensable = h.step, time.Now()
			}
		}
	}
}

// tryYield yields if the others can do better, and reports whether it did.
func (w *watchdog) tryYield(ctx context.Context, h holdup) bool {
	others := w.handover.fasterMajority(ctx, h.step, false)
	if h = w.holdup(); others == nil || h.cause == "" {
		if !h.hangs {
			h.cause = ""
		}
		w.stall.setStall(h.cause, false)
		return false
	}
	led := w.raft.leads()
	if w.stall.setStall(h.cause, true); led {
		why := fmt.Sprintf("%s has taken %v", h.cause, h.step.Round(time.Millisecond))
		w.life.run(func(context.Context) { w.handover.urgent(others, why) })
	}
	return true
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
	if w.raft.running() == nil || w.life.failure() != nil || w.agreement.signerDown() || w.stall.stallCause() != "" {
		return vitals{Unable: true}
	}
	step, known := w.stages.slowestStep()
	connected := w.agreement.majorityAgrees(func(p *peer) bool { return p.name != asker })
	return vitals{Step: step, Unable: !known || !connected, Unfit: w.fitness.unfitToLead(), Recovering: w.stall.stalledLately()}
}

// standby is a voter that works much faster than this node.
type standby struct {
	raft.Server
	vitals
}

// fasterMajority returns a majority of voters whose steps take a fraction of the given one, or nil. Leaving out those
// that are recovering keeps leadership from circling when it is the leader's load that slows a node down.
func (h *handover) fasterMajority(ctx context.Context, step time.Duration, withRecovering bool) (faster []standby) {
	ctx, cancel := context.WithTimeout(ctx, h.cfg.stallUnit())
	defer cancel()
	voters := h.raft.voters()
	for s, a := range poll(ctx, h.raft.otherVoters(), h.asker.asking(ctx, question{Vitals: true})) {
		if v := a.Vitals; !v.Unable && v.Step < step/slowTimes && (withRecovering || !v.Recovering) {
			faster = append(faster, standby{s, v})
		}
		if len(faster) > len(voters)/2 {
			return faster
		}
	}
	return nil
}
