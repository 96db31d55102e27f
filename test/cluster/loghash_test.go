package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/tx"
)

// paidCluster has three voters that have executed a few blocks.
func paidCluster(t *testing.T) *Cluster {
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
	c.must(c.Lead("n1"))
	for i := range 3 {
		c.pay("n1", fmt.Sprint("r", i))
	}
	c.Level(3)
	return c
}

// restartWithoutState restarts every node so that it executes its whole log again.
func (c *Cluster) restartWithoutState(meanwhile func()) {
	for _, name := range c.Names {
		c.Stop(name)
		c.LoseState(name)
	}
	meanwhile()
	for _, name := range c.Names {
		c.Start(name)
	}
	time.Sleep(30 * time.Second)
}

// TestAllReplicasChange: every validator gets a program with a changed default. They agree with each other, and
// stop because they disagree with the log. With the previous program they go on.
func TestAllReplicasChange(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := paidCluster(t)
		released := c.Founding.Parameters
		c.restartWithoutState(func() {
			c.Founding.Parameters = append(released[:len(released):len(released)],
				tx.SetParameter{Name: "risk.days", From: c.Founding.Start.Day(), Value: "31"})
		})
		stopped := 0
		for _, name := range c.Names {
			s, err := c.Nodes[name].Status(), c.Nodes[name].Err()
			if s.Serving {
				t.Errorf("%s serves", name)
			}
			if errors.Is(err, consensus.ErrDiverged) && strings.Contains(s.Problem, "execution disagrees with the log") {
				stopped++
			}
		}
		// The last one may never learn what is committed, and then executes nothing.
		if stopped < 2 {
			t.Fatalf("%d of 3 validators stopped as diverged", stopped)
		}
		c.restartWithoutState(func() { c.Founding.Parameters = released })
		c.pay(c.Leader(), "after")
	})
}

// TestWrongHashOfOneLeader: the hash that a faulty leader wrote into the log stops nobody else, neither at once nor
// when the log is executed again.
func TestWrongHashOfOneLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		released := c.Founding.Parameters
		// n1 alone gets another state. It has no block to replay first, so it leads and proposes with its wrong hash.
		c.Stop("n1")
		c.LoseState("n1")
		c.Founding.Parameters = append(released[:len(released):len(released)],
			tx.SetParameter{Name: "risk.days", From: c.Founding.Start.Day(), Value: "31"})
		c.Start("n1")
		c.Founding.Parameters = released
		c.must(c.Lead("n1"))
		deposit := c.Sign("bank", "d", tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "e0", Amount: 1}}})
		if _, err := c.Submit("n1", deposit); err == nil {
			t.Error("a leader with a wrong state returned a receipt")
		}
		time.Sleep(30 * time.Second)
		if _, err := c.Nodes["n2"].FS.Stat("hash-mismatch-overruled.json"); err != nil {
			t.Fatalf("the log has no wrong hash: %v", err)
		}
		c.pay(c.Leader("n2", "n3"), "meanwhile")
		c.Stop("n1")
		c.Names = c.Names[1:]
		c.restartWithoutState(func() {})
		c.pay(c.Leader("n2", "n3"), "after")
	})
}
