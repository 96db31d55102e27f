package consensus

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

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

// stalledIn names the work that this node is stalled in; it is empty if there is none.
func (s *stall) stalledIn() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause
}

func (s *stall) recent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause != "" || time.Now().Before(s.avoidUntil)
}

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

// untilYield returns a context for a submission, which also ends when this node yields.
func (s *stall) untilYield(ctx context.Context) (context.Context, context.CancelFunc) {
	s.submitted.Store(true)
	s.mu.Lock()
	defer s.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(s.active, func() { cancel(errStalled) })
	return ctx, func() { stop(); cancel(nil) }
}
