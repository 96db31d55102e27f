package raftcommit

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// network records what a Notifier sends. Messages stay in flight until deliver is called.
type network struct {
	*Notifier
	t        *testing.T
	inFlight []func()
	sent     []string
	err      error
}

func newNetwork(t *testing.T) *network {
	n := &network{t: t}
	n.Notifier = New(func(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) error {
		if r.LeaderCommitIndex != r.PrevLogEntry || len(r.Entries) > 0 || string(r.ID) != "leader" || string(id) != string(to)+"#1" {
			t.Errorf("to %s: %+v", id, r)
		}
		n.sent = append(n.sent, fmt.Sprintf("%s in term %d: entry %d of term %d", to, r.Term, r.PrevLogEntry, r.PrevLogTerm))
		return n.err
	})
	n.start = func(f func()) { n.inFlight = append(n.inFlight, f) }
	return n
}

// stores acknowledges one entry, which was sent with a commit index.
func (n *network) stores(to string, term, entry, commit uint64) {
	n.Acknowledged(raft.ServerID(to+"#1"), raft.ServerAddress(to), &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ID: []byte("leader")}, Term: term,
		PrevLogEntry: entry - 1, Entries: []*raft.Log{{Index: entry, Term: term}}, LeaderCommitIndex: commit,
	})
}

func (n *network) deliver(want ...string) {
	n.t.Helper()
	messages := n.inFlight
	n.inFlight, n.sent = nil, nil
	for _, send := range messages {
		send()
	}
	if slices.Sort(n.sent); !slices.Equal(n.sent, want) {
		n.t.Errorf("sent %q, want %q", n.sent, want)
	}
}

func TestFollowerIsToldOnceItHasTheEntry(t *testing.T) {
	n := newNetwork(t)
	n.stores("a", 2, 7, 6)
	n.stores("b", 2, 6, 6)
	n.deliver()
	n.Committed(7, 2)
	n.deliver("a in term 2: entry 7 of term 2")
	n.stores("b", 2, 7, 6)
	n.deliver("b in term 2: entry 7 of term 2")
	n.deliver()
}

func TestNothingIsSentThatRaftHasSent(t *testing.T) {
	n := newNetwork(t)
	n.stores("a", 2, 8, 7)
	n.Committed(7, 2)
	n.deliver()
}

func TestOneMessageIsInFlight(t *testing.T) {
	n := newNetwork(t)
	n.err = errors.New("unreachable")
	n.stores("a", 2, 9, 6)
	for entry := uint64(7); entry <= 9; entry++ {
		n.Committed(entry, 2)
	}
	n.deliver("a in term 2: entry 7 of term 2")
	n.deliver("a in term 2: entry 9 of term 2")
	n.deliver()
}

func TestAcknowledgementsOfAnEarlierTermDoNotCount(t *testing.T) {
	n := newNetwork(t)
	n.stores("a", 2, 9, 6)
	n.Committed(8, 4) // another entry than the one that the follower has stored
	n.deliver()
	n.stores("a", 4, 7, 6)
	n.stores("a", 2, 10, 6) // a late reply
	n.deliver()
	n.stores("a", 4, 8, 6)
	n.deliver("a in term 4: entry 8 of term 4")
}
