package consensus

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// raftHandle gives the other parts access to hashicorp/raft, which starts later than they do. The handle's own methods
// may be called at any time, and the embedded ones only after started is closed.
type raftHandle struct {
	cfg   *Config
	stall *stall

	*raft.Raft
	// started is closed once the embedded Raft is set and running.
	started chan struct{}
	// halted is closed when a disk error has ended Raft's main loop, or another of its goroutines.
	halted        chan struct{}
	haltOnce      sync.Once
	leaderChanges leaderChanges
}

// running returns the Raft instance, or nil if it has not started yet.
func (rh *raftHandle) running() *raft.Raft {
	select {
	case <-rh.started:
		return rh.Raft
	default:
		return nil
	}
}

// await waits for a Raft future and returns its error. It returns errHalted if a disk error has halted Raft, which may
// then never complete the future.
func (rh *raftHandle) await(f raft.Future) error {
	answer := make(chan error, 1)
	go func() { answer <- f.Error() }()
	select {
	case err := <-answer:
		return err
	case <-rh.halted:
		return errHalted
	}
}

// halt records that a disk error has halted Raft, which makes all current and later calls of await return.
func (rh *raftHandle) halt() { rh.haltOnce.Do(func() { close(rh.halted) }) }

// leader returns the name of the current leader, or "" if none is known. A stalled leader that has yielded (stopped
// leading) does not name itself.
func (rh *raftHandle) leader() string {
	r := rh.running()
	if r == nil || r.State() == raft.Candidate { // Raft can leave a candidate with the name of its lost leader
		return ""
	}
	address, _ := r.LeaderWithID()
	if string(address) == rh.cfg.Name && rh.stall.yielded.Load() {
		return ""
	}
	return string(address)
}

// leads reports whether this node is Raft's leader, and has not yielded (stopped leading) because it is stalled.
func (rh *raftHandle) leads() bool {
	r := rh.running()
	return r != nil && r.State() == raft.Leader && !rh.stall.yielded.Load()
}

// hasLeaderContact reports whether this node is the leader, or had contact with one within the last two leases.
func (rh *raftHandle) hasLeaderContact() bool {
	r := rh.running()
	return r != nil && (r.State() == raft.Leader || time.Since(r.LastContact()) <= 2*rh.cfg.Timing.Lease)
}

// voters returns the voters in Raft's latest configuration, by which Raft counts majorities. It returns nil before Raft
// has started.
func (rh *raftHandle) voters() []raft.Server {
	r := rh.running()
	if r == nil {
		return nil
	}
	servers := slices.Clone(r.GetConfiguration().Configuration().Servers)
	return slices.DeleteFunc(servers, func(s raft.Server) bool { return s.Suffrage != raft.Voter })
}

// otherVoters returns the voters in Raft's latest configuration, except this node.
func (rh *raftHandle) otherVoters() []raft.Server {
	return slices.DeleteFunc(rh.voters(), func(s raft.Server) bool { return s.ID == rh.cfg.serverID() })
}

// serversIn returns the servers in Raft's latest configuration if term is the current term, and nil otherwise.
func (rh *raftHandle) serversIn(term uint64) []raft.Server {
	r := rh.running()
	if r == nil {
		return nil
	}
	// The term is read second: a node enters a term before it takes a configuration from that term's leader.
	if servers := r.GetConfiguration().Configuration().Servers; r.CurrentTerm() == term {
		return servers
	}
	return nil
}

// untilReplaced returns a context for a request to the named leader. It is cancelled once another validator is known to
// lead, but not before grace has passed, so that the caller does not wait for a leader that hangs. The caller must call
// stop.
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

// leaderChanges notifies waiting goroutines each time Raft learns of a leader.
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

// observe wakes the waiters if the observation names a leader. It is used as the filter function of a raft.Observer,
// and always returns false, so the observer needs no channel.
func (l *leaderChanges) observe(o *raft.Observation) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now, ok := o.Data.(raft.LeaderObservation); ok && now.LeaderID != "" && l.changed != nil {
		close(l.changed)
		l.changed = nil
	}
	return false
}
