// Package raftcommit tells followers of a commit as early as is safe (ADR 071).
//
// hashicorp/raft sends the commit index with the next entry, or when its CommitTimeout fires. A Notifier sends the
// timer's message early. Such a notice is an AppendEntries request without entries that names one entry both as the
// previous entry and as the commit index. A follower accepts it only if it has synced that entry and has entered no
// later term. So the entry need not be committed yet: it is enough that the follower's copy completes a majority in the
// entry's own term. A late notice is harmless, and a lost one needs no retry, because Raft's timer still runs.
package raftcommit

import (
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// Send delivers a commit notice (an AppendEntries request without entries) to a follower. The notice must arrive after
// all requests to that follower that were passed to Notifier.Sending.
type Send func(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest)

// Servers returns the leader's latest Raft configuration, or nil if the given term is over.
type Servers func(term uint64) []raft.Server

// Notifier tracks a leader's AppendEntries requests and commits, and sends each follower the commit index as early as
// is safe. It is safe for concurrent use.
type Notifier struct {
	send    Send
	servers Servers
	start   func(func()) // the go statement, except in tests

	mu sync.Mutex
	// index and term name the newest entry that is known to be committed.
	index, term uint64
	followers   map[raft.ServerAddress]*follower
}

// follower is the progress of one follower in one term.
type follower struct {
	id     raft.ServerID
	header raft.RPCHeader
	term   uint64
	// sent is the index of the last entry that reaches the follower before any new notice does. sentCommit is the
	// highest commit index that the follower was sent.
	sent, sentCommit uint64
	// sentCommand is the index of the last command of this term that the follower was sent, and storedCommand that of
	// the last one that it acknowledged.
	sentCommand, storedCommand uint64
	// sending is set while a call of Send to this follower runs. Only one runs at a time, so an unreachable follower
	// holds at most one connection.
	sending bool
}

// New returns a Notifier. It calls send on goroutines of its own, which end when send returns.
func New(send Send, servers Servers) *Notifier {
	return &Notifier{send: send, servers: servers, start: func(f func()) { go f() }, followers: map[raft.ServerAddress]*follower{}}
}

// Sending records an AppendEntries request that is about to be written to a follower's ordered stream. It returns the
// commit notice to send along with the request, or nil.
func (n *Notifier) Sending(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	n.mu.Lock()
	defer n.mu.Unlock()
	if f := n.record(id, to, r); f != nil {
		return n.notice(f)
	}
	return nil
}

// Acknowledged records that a follower accepted one of Raft's AppendEntries requests, and sends any commit notices that
// have become safe.
func (n *Notifier) Acknowledged(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if f := n.record(id, to, r); f != nil {
		f.storedCommand = max(f.storedCommand, lastCommand(r))
		n.notifyAll()
	}
}

// Committed records that an entry is committed, and notifies the followers in the background. Only a leader should call
// it.
func (n *Notifier) Committed(index, term uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.index, n.term = index, term
	n.notifyAll()
}

// record updates a follower's progress with the request r, and returns that progress. It returns nil for a heartbeat,
// and for a request of an earlier term.
func (n *Notifier) record(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest) *follower {
	f, last := n.followers[to], r.PrevLogEntry+uint64(len(r.Entries))
	if last == 0 || f != nil && r.Term < f.term {
		return nil
	}
	if f == nil || r.Term > f.term || id != f.id {
		f = &follower{id: id, header: r.RPCHeader, term: r.Term}
		n.followers[to] = f
	}
	f.sent = max(f.sent, last)
	f.sentCommit = max(f.sentCommit, min(r.LeaderCommitIndex, last))
	f.sentCommand = max(f.sentCommand, lastCommand(r))
	return f
}

// lastCommand returns the index of the last command in r that is of r's own term, or 0. Only the replicas of such
// entries may be counted towards a commit. An entry of an earlier term can be lost although a majority has it (Raft
// paper, section 5.4.2), and Raft sends a configuration entry before it publishes the configuration.
func lastCommand(r *raft.AppendEntriesRequest) uint64 {
	for _, e := range slices.Backward(r.Entries) {
		if e.Term == r.Term && e.Type == raft.LogCommand {
			return e.Index
		}
	}
	return 0
}

// completedBy returns the index of the last command that a majority of voters will have once f has stored all that it
// was sent, or 0. The leader's copy counts, because the leader syncs an entry before it sends it.
func (n *Notifier) completedBy(f *follower) uint64 {
	var stored []uint64
	for _, s := range n.servers(f.term) {
		switch other := n.followers[s.Address]; {
		case s.Suffrage != raft.Voter:
		case s.ID == f.id || s.ID == raft.ServerID(f.header.ID):
			stored = append(stored, f.sentCommand)
		case other != nil && other.id == s.ID && other.term == f.term:
			stored = append(stored, min(other.storedCommand, f.sentCommand))
		default:
			stored = append(stored, 0)
		}
	}
	if len(stored) == 0 {
		return 0
	}
	slices.Sort(stored)
	return stored[(len(stored)-1)/2]
}

// notice returns a request that raises f's commit index as far as is safe, or nil if it cannot be raised. It records
// the request as sent, so the caller must send it.
func (n *Notifier) notice(f *follower) *raft.AppendEntriesRequest {
	if f.sentCommit >= f.sent {
		return nil
	}
	index, term := n.completedBy(f), f.term
	if index < n.index && n.index <= f.sent && n.term <= f.term {
		index, term = n.index, n.term
	}
	if index <= f.sentCommit {
		return nil
	}
	f.sentCommit = index
	return &raft.AppendEntriesRequest{RPCHeader: f.header, Term: f.term, PrevLogEntry: index, PrevLogTerm: term, LeaderCommitIndex: index}
}

func (n *Notifier) notifyAll() {
	for to, f := range n.followers {
		if f.sending {
			continue
		}
		if r := n.notice(f); r != nil {
			f.sending = true
			n.start(func() {
				n.send(f.id, to, r)
				n.mu.Lock()
				defer n.mu.Unlock()
				f.sending = false
				n.notifyAll()
			})
		}
	}
}
