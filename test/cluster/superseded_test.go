package cluster

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
)

// TestSupersededAtWork: the news of a refounding comes while blocks are on their way.
// The node stops all the same, and closes no store that Raft still uses.
func TestSupersededAtWork(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, test := range []struct {
		name, node         string
		executing, storing time.Duration
	}{
		{"the leader executes", "n1", time.Second, 0},
		{"the leader stores", "n1", 0, time.Second},
		{"a follower executes", "n2", time.Second, 0},
		{"a follower stores", "n2", 0, time.Second},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
				for round := range 6 { // chance decides whether Raft takes one more block or ends
					c.must(c.Lead("n1"))
					c.Level(c.pay("n1", fmt.Sprint("before", round)).Height)
					n := c.Nodes[test.node]
					n.Executing.Store(int64(test.executing))
					n.Storing.Store(int64(test.storing))
					var all sync.WaitGroup
					for i := range 3 {
						raw := c.Sign("bank", fmt.Sprintf("r%d/%d", round, i), deposit(1))
						all.Go(func() { _, _ = c.Submit("n1", raw) }) // either outcome is right
						time.Sleep(100 * time.Millisecond)
					}
					n.Supersede("by the test")
					stopped := make(chan struct{})
					go func() { defer close(stopped); c.Stop(test.node) }()
					select {
					case <-stopped:
					case <-time.After(time.Minute):
						t.Fatal("the node does not stop")
					}
					all.Wait()
					n.Executing.Store(0)
					n.Storing.Store(0)
					time.Sleep(time.Second) // what outlived the stop panics now
					c.Start(test.node)
				}
			})
		})
	}
}

// TestSupersededIsCutOff: between the news and its stop, a node of two helps to commit nothing,
// as leader or as follower.
func TestSupersededIsCutOff(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]string{"n1": "n2", "n2": "n1"} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 2, Entities: 1, ScriptClock: true})
			c.must(c.Lead("n1"))
			before, _ := c.Level(c.pay("n1", "before").Height)
			c.Nodes[name].Supersede("by the test")
			synctest.Wait()
			for _, at := range []string{other, name} {
				if _, err := c.Submit(at, c.Sign("bank", at, deposit(1))); err == nil {
					t.Errorf("%s is superseded, and %s gives a receipt", name, at)
				}
			}
			time.Sleep(10 * time.Second)
			if after, _ := c.Level(before); after != before {
				t.Errorf("%s is superseded, and %d blocks follow", name, after-before)
			}
			if leader := c.Nodes[other].Status().Leader; leader != "" {
				t.Errorf("%s is superseded, and %s leads", name, leader)
			}
		})
	}
}
