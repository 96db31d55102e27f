// Package raftcommit tells followers of a commit as soon as the leader knows of it (ADR 041).
//
// hashicorp/raft sends the commit index with the next entry, or when its CommitTimeout fires. A Notifier sends the
// timer's message early: an AppendEntries request without entries. It names a committed entry both as the previous
// entry and as the commit index. By the Log Matching property, a follower that accepts it commits only committed
// entries, however late it arrives. A lost message needs no retry, because Raft's timer still runs.
package raftcommit

import (
	"sync"

	"github.com/hashicorp/raft"
)

// Send delivers a request to a follower and waits for the reply.
type Send func(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error

// Notifier watches a leader's requests and commits. It is safe for concurrent use.
type Notifier struct {
	send  Send
	start func(func()) // the go statement, except in tests

	mu sync.Mutex
	// index and term name the newest entry that is known to be committed.
	index, term uint64
	followers   map[raft.ServerAddress]*follower
}

// follower is what one follower has acknowledged in one term.
type follower struct {
	id     raft.ServerID
	header raft.RPCHeader
	term   uint64
	// stored is its last entry, and told the highest commit index that it was sent.
	stored, told uint64
	// sending limits it to one message at a time, so that an unreachable follower holds one connection at most.
	sending bool
}

// New returns a Notifier. It calls send on goroutines of its own, which end when send returns.
func New(send Send) *Notifier {
	return &Notifier{send: send, start: func(f func()) { go f() }, followers: map[raft.ServerAddress]*follower{}}
}

// Acknowledged records a request of Raft that the follower accepted.
func (n *Notifier) Acknowledged(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest) {
	last := r.PrevLogEntry + uint64(len(r.Entries))
	if last == 0 {
		return // a heartbeat
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	f := n.followers[to]
	if f != nil && r.Term < f.term {
		return
	}
	if f == nil || r.Term > f.term || id != f.id {
		f = &follower{id: id, header: r.RPCHeader, term: r.Term}
		n.followers[to] = f
	}
	f.stored, f.told = max(f.stored, last), max(f.told, min(r.LeaderCommitIndex, last))
	n.notify(to, f)
}

// Committed records a committed entry. Only a leader should call it. It does not wait for the network.
func (n *Notifier) Committed(index, term uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.index, n.term = index, term
	for to, f := range n.followers {
		n.notify(to, f)
	}
}

// notify sends the commit index to a follower that has the entry and was not told yet. The caller holds the mutex.
func (n *Notifier) notify(to raft.ServerAddress, f *follower) {
	if f.sending || f.stored < n.index || f.told >= n.index || f.term < n.term {
		return
	}
	f.sending, f.told = true, n.index
	r := &raft.AppendEntriesRequest{
		RPCHeader: f.header, Term: f.term,
		PrevLogEntry: n.index, PrevLogTerm: n.term, LeaderCommitIndex: n.index,
	}
	n.start(func() {
		_ = n.send(f.id, to, r, new(raft.AppendEntriesResponse)) // Raft's own messages find failures and newer terms
		n.mu.Lock()
		defer n.mu.Unlock()
		f.sending = false
		if n.followers[to] == f {
			n.notify(to, f)
		}
	})
}
