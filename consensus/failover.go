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
// It only makes Raft campaign sooner, so safety does not depend on it. But such an election has no pre-vote, and would
// depose a live leader. A poll of the voters replaces the pre-vote: a majority must have lost the leader, and have logs
// no more up to date than the candidate's. A voter campaigns this way at most once a lease.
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
	// reset is signalled when the last stream from the leader closes, to wake run.
	reset chan struct{}

	mu sync.Mutex
	// streams counts the open streams from each peer.
	streams map[string]int
	// broken is what contact returned when the last stream from the leader closed. The leader counts as lost until
	// there is a newer contact.
	broken time.Time
}

// electionState is a voter's reply to the poll that precedes a failover election: whether it has lost the leader, its
// term, the end of its log, and whether it is unfit to lead. An earlier release sends none.
type electionState struct {
	Lost bool   `json:"lost,omitempty"`
	Term uint64 `json:"term"`
	// Entry and EntryTerm are the index and term of the voter's last log entry.
	Entry     uint64 `json:"entry"`
	EntryTerm uint64 `json:"entry_term"`
	Unfit     bool   `json:"unfit,omitempty"`

	server raft.Server
}

// compareLog compares two voters' logs by Raft's rule. The result is positive if the log of s is more up to date.
func (s electionState) compareLog(other electionState) int {
	return cmp.Or(cmp.Compare(s.EntryTerm, other.EntryTerm), cmp.Compare(s.Entry, other.Entry))
}

// opened counts a stream from peer as open until the returned function is called. When the leader's last stream closes,
// the leader counts as lost.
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

// contact returns when this node last accepted a leader's request, granted a vote, or led. Before any of these, it
// returns the node's start time.
func (f *failover) contact() time.Time {
	if last := f.raft.LastContact(); last.After(f.started) {
		return last
	}
	return f.started
}

// untilLost returns the time until this node regards the leader as lost, or 0 or less if it already does.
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

// electionState returns this node's reply to a failover poll, or nil if it cannot vote. If it is about to regard the
// leader as lost, it waits for that first, because the voters notice the loss at slightly different times.
func (f *failover) electionState(ctx context.Context) *electionState {
	if f.raft.running() == nil || f.life.failure() != nil {
		return nil
	}
	wait := f.untilLost()
	if wait > f.cfg.Timing.Lease/2 {
		wait = f.cfg.Timing.Lease / 20 // the leader's streams may be about to close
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

// run watches for the loss of the leader until ctx ends. It starts to poll the voters a quarter of a lease before the
// leader would count as lost, so that their replies are already in transit by then.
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

// replaceLeader polls the voters until this node campaigns, has a newer contact with a leader than the given one, or
// Raft's own timers have taken over. Each better-ranked voter gets a quarter of a lease to campaign first.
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

// poll asks the voters whether they have lost the leader, and returns how many of them rank above this node as a
// candidate. It returns -1 if this node must not campaign, because a majority would not elect it.
func (f *failover) poll(ctx context.Context, term uint64) (rank int) {
	lease := f.cfg.Timing.Lease
	ctx, cancel := context.WithTimeout(ctx, 3*lease/4)
	defer cancel()
	voters := f.raft.voters()
	leader := f.raft.leader()
	own := slices.IndexFunc(voters, func(s raft.Server) bool { return s.ID == f.cfg.serverID() })
	if own < 0 {
		return -1
	}
	// Skip the leader and silent voters, which may have failed with it and would delay the poll.
	reachable := slices.DeleteFunc(f.raft.otherVoters(), func(s raft.Server) bool {
		return string(s.Address) == leader || f.agreement.sinceLastReport(string(s.Address)) > lease/2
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

// ranking returns the voters in all whose log is up to date enough to win an election, best candidate first. voters is
// the size of the whole voter set. Fit voters come first, then those at the primary site, then the longest logs.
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
