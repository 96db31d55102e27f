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
	started chan struct{}
	// halted is closed when Raft's main loop has ended because the disk failed.
	halted        chan struct{}
	haltOnce      sync.Once
	leaderChanges leaderChanges
}

// running is Raft once it runs, else nil.
func (rh *raftHandle) running() *raft.Raft {
	select {
	case <-rh.started:
		return rh.Raft
	default:
		return nil
	}
}

// await waits for an answer of Raft's. A main loop that ended with the disk
// gives none.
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

// halt releases everyone who waits for an answer from Raft's main loop, which has ended.
func (rh *raftHandle) halt() { rh.haltOnce.Do(func() { close(rh.halted) }) }

// leader is the name of the leader as Raft knows it, empty while none is.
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

// leads implements Node.Leads.
func (rh *raftHandle) leads() bool {
	r := rh.running()
	return r != nil && r.State() == raft.Leader && !rh.stall.yielded.Load()
}

// hasLeaderContact says whether this node leads, or heard the leader within two leases.
func (rh *raftHandle) hasLeaderContact() bool {
	r := rh.running()
	return r != nil && (r.State() == raft.Leader || time.Since(r.LastContact()) <= 2*rh.cfg.Timing.Lease)
}

// voters are the voters in Raft's latest configuration, by which it counts majorities.
func (rh *raftHandle) voters() []raft.Server {
	r := rh.running()
	if r == nil {
		return nil
	}
	servers := slices.Clone(r.GetConfiguration().Configuration().Servers)
	return slices.DeleteFunc(servers, func(s raft.Server) bool { return s.Suffrage != raft.Voter })
}

// otherVoters are raftVoters without this node.
func (rh *raftHandle) otherVoters() []raft.Server {
	return slices.DeleteFunc(rh.voters(), func(s raft.Server) bool { return s.ID == rh.cfg.serverID() })
}

// serversIn is Raft's latest configuration, or nil if the term is over.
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
