package raftcommit

import (
	"fmt"
	"math/bits"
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
	servers  []raft.Server
}

func newNetwork(t *testing.T) *network {
	n := &network{t: t}
	n.Notifier = New(func(id raft.ServerID, to raft.ServerAddress, r *raft.AppendEntriesRequest) {
		if r.LeaderCommitIndex != r.PrevLogEntry || len(r.Entries) > 0 || string(r.ID) != "leader#1" || string(id) != string(to)+"#1" {
			t.Errorf("to %s: %+v", id, r)
		}
		n.sent = append(n.sent, fmt.Sprintf("%s in term %d: entry %d of term %d", to, r.Term, r.PrevLogEntry, r.PrevLogTerm))
	}, func(uint64) []raft.Server { return n.servers })
	n.start = func(f func()) { n.inFlight = append(n.inFlight, f) }
	return n
}

// stores acknowledges one entry, which was sent with a commit index.
func (n *network) stores(to string, term, entry, commit uint64) {
	n.Acknowledged(raft.ServerID(to+"#1"), raft.ServerAddress(to), &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ID: []byte("leader#1")}, Term: term,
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

func (n *network) configure(voters ...string) {
	n.servers = []raft.Server{{ID: "learner#1", Address: "learner", Suffrage: raft.Nonvoter}}
	for _, v := range voters {
		n.servers = append(n.servers, raft.Server{ID: raft.ServerID(v + "#1"), Address: raft.ServerAddress(v)})
	}
}

// sends returns the notice that goes along with an entry in term 2.
func (n *network) sends(to string, e raft.Log) *raft.AppendEntriesRequest {
	return n.Sending(raft.ServerID(to+"#1"), raft.ServerAddress(to), &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ID: []byte("leader#1")}, Term: 2, PrevLogEntry: e.Index - 1, Entries: []*raft.Log{&e},
	})
}

// TestNoticeNeedsAMajority tries every configuration of up to seven voters with every set of acknowledgements.
func TestNoticeNeedsAMajority(t *testing.T) {
	names := []string{"leader", "receiver", "a", "b", "c", "d", "e"}
	for votes := range uint(1 << len(names)) {
		for has := uint(0b11); has < 1<<len(names); has += 0b100 {
			n, voters := newNetwork(t), []string{}
			n.stores("learner", 2, 7, 6)
			for i, name := range names {
				if votes>>i&1 == 1 {
					voters = append(voters, name)
				}
				if i >= 2 && has>>i&1 == 1 {
					n.stores(name, 2, 7, 6)
				} else if i >= 2 {
					n.sends(name, raft.Log{Index: 7, Term: 2})
				}
			}
			n.configure(voters...)
			got, want := n.sends("receiver", raft.Log{Index: 7, Term: 2}), 2*bits.OnesCount(votes&has) > len(voters)
			if got != nil != want || want && (got.PrevLogEntry != 7 || got.PrevLogTerm != 2 || got.LeaderCommitIndex != 7) {
				t.Fatalf("voters %v, copies %07b: %+v", voters, has, got)
			}
		}
	}
}

func TestNoticeFollowsTheFirstAcknowledgement(t *testing.T) {
	n := newNetwork(t)
	n.configure("leader", "near", "b", "c", "d")
	for _, to := range []string{"near", "b", "c"} {
		n.sends(to, raft.Log{Index: 7, Term: 2})
		n.sends(to, raft.Log{Index: 8, Term: 2})
	}
	n.deliver()
	n.stores("near", 2, 7, 6)
	n.deliver("b in term 2: entry 7 of term 2", "c in term 2: entry 7 of term 2")
	n.stores("b", 2, 7, 6)
	n.deliver("near in term 2: entry 7 of term 2")
}

func TestCopiesThatDoNotCount(t *testing.T) {
	command := raft.Log{Index: 7, Term: 2}
	for name, test := range map[string]struct {
		entry  raft.Log
		before func(*network)
	}{
		"of an entry from an earlier term": {raft.Log{Index: 7, Term: 1}, func(n *network) { n.stores("a", 2, 8, 6) }},
		"of a configuration":               {raft.Log{Index: 7, Term: 2, Type: raft.LogConfiguration}, func(n *network) { n.stores("a", 2, 8, 6) }},
		"acknowledged in an earlier term":  {command, func(n *network) { n.stores("a", 1, 7, 6) }},
		"on a replaced machine":            {command, func(n *network) { n.stores("a", 2, 7, 6); n.servers[2].ID = "a#2" }},
		"after the term":                   {command, func(n *network) { n.stores("a", 2, 7, 6); n.servers = nil }},
	} {
		n := newNetwork(t)
		n.configure("leader", "a", "b", "c", "d")
		test.before(n)
		if got := n.sends("b", test.entry); got != nil {
			t.Errorf("a copy %s led to %+v", name, got)
		}
	}
}
