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

// stallCause names the work that this node is stalled in; it is empty if there is none.
func (n *Node) stallCause() string {
	n.stall.mu.Lock()
	defer n.stall.mu.Unlock()
	return n.stall.cause
}

func (n *Node) stalledLately() bool {
	n.stall.mu.Lock()
	defer n.stall.mu.Unlock()
	return n.stall.cause != "" || time.Now().Before(n.stall.avoidUntil)
}

func (n *Node) setStall(cause string, yielded bool) {
	s := &n.stall
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cause = cause
	if was := s.yielded.Swap(yielded); yielded && !was {
		s.yield()
	} else if was && !yielded {
		s.active, s.yield = context.WithCancel(context.Background())
		s.avoidUntil = time.Now().Add(10 * n.cfg.Timing.Lease)
	}
}

// untilYield returns a context for a submission, which also ends when this node yields.
func (n *Node) untilYield(ctx context.Context) (context.Context, context.CancelFunc) {
	n.stall.submitted.Store(true)
	n.stall.mu.Lock()
	defer n.stall.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(n.stall.active, func() { cancel(errStalled) })
	return ctx, func() { stop(); cancel(nil) }
}

// watchProgress decides whether this node is stalled. It must never wait for a disk, the signer, Raft's main loop or the
// agreement's lock, and it logs only after it has acted.
func (n *Node) watchProgress(ctx context.Context) {
	unit := n.stallUnit()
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
		if n.stall.submitted.Swap(false) && n.Leads() { // requests that hang in admission lead to no block
			n.startProbe(&n.stages.reading)
		}
		h, slow, yielded := n.holdup(), n.retrySlowStages(), n.stall.yielded.Load()
		switch {
		case !slow && !n.signerDown(), !yielded && h.cause == "":
			n.setStall("", false)
		case yielded:
			if step = max(step, h.step); n.fasterMajority(ctx, step, true) != nil {
				dispensable = time.Now()
			} else if time.Since(dispensable) > 2*unit && !h.hangs { // it may hold the only log that can win an election
				n.setStall("", false)
			}
		default:
			if n.tryYield(ctx, h) {
				step, dispensable = h.step, time.Now()
			}
		}
	}
}

// tryYield yields if the others can do better, and reports whether it did.
func (n *Node) tryYield(ctx context.Context, h holdup) bool {
	others := n.fasterMajority(ctx, h.step, false)
	if h = n.holdup(); others == nil || h.cause == "" {
		if !h.hangs {
			h.cause = ""
		}
		n.setStall(h.cause, false)
		return false
	}
	led := n.Leads()
	if n.setStall(h.cause, true); led {
		why := fmt.Sprintf("%s has taken %v", h.cause, h.step.Round(time.Millisecond))
		n.run(func(context.Context) { n.handover.urgent(others, why) })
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

func (n *Node) vitalsFor(asker string) vitals {
	if n.running() == nil || n.Err() != nil || n.signerDown() || n.stallCause() != "" {
		return vitals{Unable: true}
	}
	step, known := n.slowestStep()
	connected := n.majorityAgrees(func(p *peer) bool { return p.name != asker })
	return vitals{Step: step, Unable: !known || !connected, Unfit: n.unfitToLead(), Recovering: n.stalledLately()}
}

// standby is a voter that works much faster than this node.
type standby struct {
	raft.Server
	vitals
}

// fasterMajority returns a majority of voters whose steps take a fraction of the given one, or nil. Leaving out those
// that are recovering keeps leadership from circling when it is the leader's load that slows a node down.
func (n *Node) fasterMajority(ctx context.Context, step time.Duration, withRecovering bool) (faster []standby) {
	ctx, cancel := context.WithTimeout(ctx, n.stallUnit())
	defer cancel()
	voters := n.raftVoters()
	for s, a := range poll(ctx, n.otherVoters(), n.asking(ctx, question{Vitals: true})) {
		if v := a.Vitals; !v.Unable && v.Step < step/slowTimes && (withRecovering || !v.Recovering) {
			faster = append(faster, standby{s, v})
		}
		if len(faster) > len(voters)/2 {
			return faster
		}
	}
	return nil
}
