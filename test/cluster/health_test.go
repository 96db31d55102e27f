package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// maxBehind is by how many blocks a node that serves may trail a majority.
const maxBehind = 48

// TestReturningNode: a node that comes back does not say that it serves before it is as
// far as the others.
func TestReturningNode(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true})
	c.must(c.Lead("n1"))
	c.Stop("n3")
	var last tx.Receipt
	for i := range 300 {
		last = c.pay("n1", fmt.Sprint("r", i))
	}
	c.Nodes["n3"].Slow.Store(int64(15 * time.Millisecond)) // so that it takes its time to catch up
	c.Start("n3")
	behind := 0
	for ended := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		s, height := c.Nodes["n3"].Status(), c.Nodes["n3"].Ledger().Head().Height
		if height+maxBehind < last.Height {
			if behind++; s.Serving {
				t.Fatalf("it serves at height %d, the others are at %d", height, last.Height)
			}
		} else if s.Serving {
			break
		}
		if time.Now().After(ended) {
			t.Fatalf("it does not serve after a minute: %s", s.Problem)
		}
	}
	if behind < 3 {
		t.Errorf("it was asked %d times while it was behind", behind)
	}
}

// TestSlowLeader: a leader whose disk is much slower than the others' hands over once.
func TestSlowLeader(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true})
	c.must(c.Lead("n1"))
	for _, n := range c.Nodes {
		n.Slow.Store(int64(5 * time.Millisecond))
	}
	paid := 0
	pay := func(count int) consensus.Status {
		for range count {
			paid++
			c.pay("n2", fmt.Sprint("r", paid))
		}
		return c.Nodes["n2"].Status()
	}
	if s := pay(18); s.Leader != "n1" {
		t.Fatalf("n1 handed over to %q while its disk was as fast as the others", s.Leader)
	}
	c.Nodes["n1"].Slow.Store(int64(155 * time.Millisecond))
	for pay(1).Leader == "n1" {
		if paid > 100 {
			t.Fatalf("n1 still leads after %d transactions", paid)
		}
	}
	moved := pay(1)
	time.Sleep(2 * time.Second)
	if s := pay(1); s.Term != moved.Term || s.Leader == "n1" {
		t.Errorf("the leadership moves on: %s in term %d, it was %d", s.Leader, s.Term, moved.Term)
	}
}

// TestTwoHistories shows what a lying voter can still do: it leads, and tells one half of
// the others one block and the other half another. Nothing is acknowledged from then on,
// every status names both histories and the liar, and what had a receipt stands. Which
// history goes on is for the operators to decide (docs/operators/troubleshooting.md).
func TestTwoHistories(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 5, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		given := c.pay("n1", "before")
		c.Level(given.Height)
		time.Sleep(time.Second)
		c.Stop("n5")
		liar, honest := c.Liar("n5"), []string{"n1", "n2", "n3", "n4"}
		term := c.Nodes["n1"].Status().Term + 1
		for i, name := range honest {
			head := c.Nodes[name].Ledger().Head()
			block := tx.Block{Proposer: "n5", Stamp: tx.Instant(1 + i/2), AppliedHeight: head.Height, AppliedHash: head.Hash}
			raw, err := block.Marshal()
			c.must(err)
			_, last := c.LogRange(name)
			var end raft.Log
			c.must(c.Nodes[name].log.GetLog(last, &end))
			var said raft.AppendEntriesResponse
			c.must(liar.AppendEntries("", raft.ServerAddress(name), &raft.AppendEntriesRequest{
				RPCHeader: c.Header("n5"), Term: term, PrevLogEntry: last, PrevLogTerm: end.Term, LeaderCommitIndex: last + 1,
				Entries: []*raft.Log{{Index: last + 1, Term: term, Type: raft.LogCommand, Data: raw}},
			}, &said))
			if !said.Success {
				t.Fatalf("%s does not take the liar's block: %+v", name, said)
			}
		}
		time.Sleep(10 * time.Second)
		for _, name := range honest {
			s := c.Nodes[name].Status()
			if s.Serving || !strings.Contains(s.Problem, "fork: ") || !strings.Contains(s.Problem, "came from n5") {
				t.Errorf("%s says %q", name, s.Problem)
			}
			if hash, ok, err := c.Nodes[name].Ledger().HashAt(given.Height); !ok || err != nil || hash == (tx.ID{}) {
				t.Errorf("%s lost the block of the receipt: %v", name, err)
			}
		}
		if _, err := c.Submit("n2", c.Sign("bank", "after", deposit(1))); !errors.Is(err, consensus.ErrUnknownOutcome) && !errors.Is(err, consensus.ErrNoLeader) {
			t.Errorf("a transaction is answered with %v", err)
		}
	})
}

// TestMisledNode: a leader that lies to one validator alone parts it from the others. They go
// on; it says that its history is the false one, and how to come back.
func TestMisledNode(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, restarted := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 5, Entities: 1, ScriptClock: true})
			c.must(c.Lead("n1"))
			c.Level(c.pay("n1", "before").Height)
			time.Sleep(time.Second)
			c.Stop("n5")
			liar := c.Liar("n5")
			head := c.Nodes["n4"].Ledger().Head()
			raw, err := (&tx.Block{Proposer: "n5", Stamp: 1, AppliedHeight: head.Height, AppliedHash: head.Hash}).Marshal()
			c.must(err)
			_, last := c.LogRange("n4")
			var end raft.Log
			c.must(c.Nodes["n4"].log.GetLog(last, &end))
			c.must(liar.AppendEntries("", "n4", &raft.AppendEntriesRequest{
				RPCHeader: c.Header("n5"), Term: end.Term + 1, PrevLogEntry: last, PrevLogTerm: end.Term, LeaderCommitIndex: last + 1,
				Entries: []*raft.Log{{Index: last + 1, Term: end.Term + 1, Type: raft.LogCommand, Data: raw}},
			}, &raft.AppendEntriesResponse{}))
			liar.Leave()
			// Its log is the newest now: heard, it might lead, and its history be everybody's.
			c.Wire.Cut("n4", c.Names...)
			if restarted {
				time.Sleep(2 * time.Second) // what it executed is noted
				c.Crash("n4")
			}
			for i := range 5 {
				c.pay(c.Leader("n1", "n2", "n3"), fmt.Sprint("r", i))
			}
			if restarted {
				c.Start("n4")
			} else {
				c.Wire.join("n4", c.Names...)
			}
			time.Sleep(20 * time.Second)
			said := c.Nodes["n4"].Status().Problem
			if !strings.Contains(said, "init node") {
				t.Errorf("restarted %v: it says %q", restarted, said)
			}
			c.pay(c.Leader("n1", "n2", "n3"), "after")
		})
	}
}
