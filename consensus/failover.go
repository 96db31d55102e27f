package consensus

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// failover starts an election as soon as a majority has lost the leader: after one lease of silence, or at once if
// its connections were reset. Raft's own timers take one to three leases, and remain as the fallback.
//
// It only makes Raft stand sooner, so safety does not depend on it. But such an election has no pre-vote, and would
// depose a live leader. The poll takes the pre-vote's place: a majority must have lost the leader, and have no longer
// log. A voter stands this way once a lease at most.
type failover struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	validators *validatorSet
	asker      *asker
	agreement  *agreement
	fitness    *fitness
	filter     *messageFilter

	started time.Time
	// reset wakes run.
	reset chan struct{}

	mu sync.Mutex
	// streams counts the open streams from each peer.
	streams map[string]int
	// broken is the last contact with a leader whose streams have all ended since.
	broken time.Time
}

// electionState is a voter's answer to the poll. An earlier release sends none.
type electionState struct {
	Lost bool   `json:"lost,omitempty"`
	Term uint64 `json:"term"`
	// Entry and EntryTerm are the end of its log.
	Entry     uint64 `json:"entry"`
	EntryTerm uint64 `json:"entry_term"`
	Unfit     bool   `json:"unfit,omitempty"`

	server raft.Server
}

func (s electionState) compareLog(other electionState) int {
	return cmp.Or(cmp.Compare(s.EntryTerm, other.EntryTerm), cmp.Compare(s.Entry, other.Entry))
}

// opened counts a peer's stream until the returned function is called.
func (f *failover) opened(peer string) (closed func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.streams[peer]++
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.streams[peer]--
		if f.streams[peer] == 0 && peer == f.raft.leader() {
			f.broken = f.contact()
			nudge(f.reset)
		}
	}
}

// contact is when this node last accepted a leader's request, granted a vote, or led.
func (f *failover) contact() time.Time {
	if last := f.raft.LastContact(); last.After(f.started) {
		return last
	}
	return f.started
}

// untilLost is the time until the leader counts as lost here; 0 or less if it does.
func (f *failover) untilLost() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch contact, lease := f.contact(), f.cfg.Timing.Lease; {
	case f.raft.State() == raft.Leader:
		return lease
	case contact.Equal(f.broken):
		return 0
	default:
		return lease - time.Since(contact)
	}
}

// electionState waits for a loss that is near, because the voters notice it at slightly different times. It returns nil if
// this node cannot vote.
func (f *failover) electionState(ctx context.Context) *electionState {
	if f.raft.running() == nil || f.life.failure() != nil {
		return nil
	}
	wait := f.untilLost()
	if wait > f.cfg.Timing.Lease/2 {
		wait = f.cfg.Timing.Lease / 20 // a reset may be on its way
	}
	pause(ctx, wait)
	term, entry, err := lastEntry(f.cfg.Log, f.cfg.Snapshots)
	if err != nil {
		return nil
	}
	return &electionState{
		Lost: f.untilLost() <= 0, Term: f.raft.CurrentTerm(), Entry: entry, EntryTerm: term,
		Unfit: f.fitness.unfitToLead(),
	}
}

// run polls a quarter of a lease ahead of the loss, so that the answers are on their way when it happens.
func (f *failover) run(ctx context.Context) {
	lease := f.cfg.Timing.Lease
	for tried := (time.Time{}); ctx.Err() == nil; {
		contact, wait := f.contact(), f.untilLost()-lease/4
		if contact.Equal(tried) {
			wait = lease / 2
		}
		if wait <= 0 {
			tried = contact
			f.replaceLeader(ctx, contact)
			continue
		}
		select {
		case <-ctx.Done():
		case <-f.reset:
		case <-time.After(wait):
		}
	}
}

// replaceLeader polls until this node stands, or has contact again, or Raft's timers have taken over. Each voter that
// is better placed gets a quarter of a lease to stand first.
func (f *failover) replaceLeader(ctx context.Context, contact time.Time) {
	lease := f.cfg.Timing.Lease
	ctx, cancel := context.WithTimeout(ctx, 3*lease)
	defer cancel()
	term := f.raft.CurrentTerm()
	for waited := 0; ctx.Err() == nil && f.contact().Equal(contact) && f.raft.CurrentTerm() == term; {
		switch rank := f.poll(ctx, term); {
		case rank < 0:
			pause(ctx, lease/20)
		case rank > waited:
			waited++
			pause(ctx, lease/4)
		default:
			f.filter.campaign(ctx, term, func() bool { return f.untilLost() <= 0 })
			return
		}
	}
}

// poll returns how many voters are better placed than this one, or -1 if it must not stand.
func (f *failover) poll(ctx context.Context, term uint64) (rank int) {
	lease := f.cfg.Timing.Lease
	ctx, cancel := context.WithTimeout(ctx, 3*lease/4)
	defer cancel()
	voters, leader := f.raft.voters(), f.raft.leader()
	own := slices.IndexFunc(voters, func(s raft.Server) bool { return s.ID == f.cfg.serverID() })
	if own < 0 {
		return -1
	}
	// Those that failed along with the leader would hold up the poll.
	reachable := slices.DeleteFunc(f.raft.otherVoters(), func(s raft.Server) bool {
		return string(s.Address) == leader || f.agreement.silence(string(s.Address)) > lease/2
	})
	var all []electionState
	for s, a := range poll(ctx, append(reachable, voters[own]), f.asker.askFunc(ctx, question{Standing: true})) {
		if a.Standing != nil && a.Standing.Lost && a.Standing.Term <= term {
			a.Standing.server = s
			all = append(all, *a.Standing)
		}
	}
	return slices.IndexFunc(f.ranking(all, len(voters)), func(s electionState) bool { return s.server == voters[own] })
}

// ranking lists those that a majority of the voters would elect, the best placed first.
func (f *failover) ranking(all []electionState, voters int) (electable []electionState) {
	slices.SortFunc(all, electionState.compareLog)
	for _, s := range all {
		if len(all) > voters/2 && s.compareLog(all[voters/2]) >= 0 {
			electable = append(electable, s)
		}
	}
	preference := func(s electionState) int { return f.validators.preference(s.server, s.Unfit) }
	slices.SortFunc(electable, func(a, b electionState) int {
		return cmp.Or(cmp.Compare(preference(b), preference(a)), b.compareLog(a), cmp.Compare(a.server.ID, b.server.ID))
	})
	return electable
}
