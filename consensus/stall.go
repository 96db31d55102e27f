package consensus

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// stall holds the watchdog's verdict on this node: whether its local work is stalled, and whether it has yielded, that
// is, stopped leading and campaigning so that faster voters can take over.
type stall struct {
	cfg *Config

	// yielded is set while this node neither leads nor stands for election. It still votes and replicates if it can.
	yielded atomic.Bool
	// submitted is set by each submission and cleared by the watchdog, which then probes the leader's disk reads.
	submitted atomic.Bool

	mu sync.Mutex
	// cause names the stalled work that makes this node not ready. It is empty if there is no stall.
	cause string
	// avoidUntil is the time until which this node, having recovered from a stall, still reports itself unfit to lead.
	avoidUntil time.Time
	// active is cancelled when this node yields because of a stall, and is replaced when it recovers.
	active context.Context
	yield  context.CancelFunc
}

func newStall(cfg *Config) *stall {
	active, yield := context.WithCancel(context.Background())
	return &stall{cfg: cfg, active: active, yield: yield}
}

// stalledIn returns the name of the work in which this node is stalled, such as "signing", or "" if it is not stalled.
func (s *stall) stalledIn() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause
}

// recent reports whether this node is stalled, or stopped yielding less than ten leases ago.
func (s *stall) recent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause != "" || time.Now().Before(s.avoidUntil)
}

// set records the watchdog's verdict: the stalled work, or "" for none, and whether this node yields (neither leads nor
// campaigns). Yielding cancels the submissions in progress.
func (s *stall) set(cause string, yielded bool) {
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

// untilYield notes a submission, and returns a context for it that is also cancelled, with errStalled, when this node
// yields because of a stall.
func (s *stall) untilYield(ctx context.Context) (context.Context, context.CancelFunc) {
	s.submitted.Store(true)
	s.mu.Lock()
	defer s.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(s.active, func() { cancel(errStalled) })
	return ctx, func() { stop(); cancel(nil) }
}
