package consensus

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// leaderChanges wakes those who wait for another leader.
type leaderChanges struct {
	mu      sync.Mutex
	changed chan struct{}
}

// next returns a channel that is closed when this node next learns of a leader.
func (l *leaderChanges) next() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.changed == nil {
		l.changed = make(chan struct{})
	}
	return l.changed
}

// observe is the filter of a Raft observer, and lets nothing through.
func (l *leaderChanges) observe(o *raft.Observation) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now, ok := o.Data.(raft.LeaderObservation); ok && now.LeaderID != "" && l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
	return false
}

// untilReplaced returns a context that ends once another validator has taken a leader's place, but not before the
// grace period is over. A leader that hangs never answers.
func (rh *raftHandle) untilReplaced(ctx context.Context, leader string, grace time.Duration) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	late := time.AfterFunc(grace, func() {
		for ctx.Err() == nil {
			changed := rh.leaderChanges.next()
			if now := rh.leader(); now != "" && now != leader {
				cancel()
			}
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	})
	return ctx, func() {
		late.Stop()
		cancel()
	}
}
