package cluster

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
)

// These tests count virtual time, which passes only for messages between sites and for timers.

// lease is that of the clusters in this file.
var lease = consensus.DefaultTiming.Lease

// acrossSites starts five voters at the default timing. n1 leads, n2 shares its site, and n5 is alone at the third.
func acrossSites(t *testing.T, o Options) *Cluster {
	o.Voters, o.Entities, o.ScriptClock, o.NoConservation = 5, 1, true, true
	o.timing, o.configure = consensus.DefaultTiming, withDistance
	c := New(t, o)
	c.must(c.Lead("n1"))
	c.pay("n1", "first")
	time.Sleep(2 * lease)
	return c
}

// longestWait submits a payment every 40 ms during an event and a moment after it. It returns the longest time that
// one of them took.
func (c *Cluster) longestWait(at string, event func()) (longest time.Duration) {
	var mu sync.Mutex
	var all sync.WaitGroup
	over := make(chan struct{})
	all.Go(func() {
		for {
			select {
			case <-over:
				return
			case <-time.After(40 * time.Millisecond):
			}
			all.Go(func() {
				began := time.Now()
				_, err := c.Submit(at, c.Sign("bank", fmt.Sprint("at", began.UnixMilli()), deposit(1)))
				if err != nil {
					c.t.Errorf("a payment at %s failed: %v", at, err)
				}
				mu.Lock()
				defer mu.Unlock()
				longest = max(longest, time.Since(began))
			})
		}
	})
	time.Sleep(lease / 4)
	event()
	time.Sleep(lease / 2)
	close(over)
	all.Wait()
	return longest
}

func (c *Cluster) expectWait(limit time.Duration, at, what string, event func()) {
	c.t.Helper()
	longest := c.longestWait(at, event)
	c.t.Logf("%s: %v", what, longest)
	if longest > limit {
		c.t.Errorf("%s: a payment at %s took %v, want at most %v", what, at, longest, limit)
	}
}

// await returns how long it took until a condition held.
func (c *Cluster) await(what string, holds func() bool) time.Duration {
	c.t.Helper()
	began := time.Now()
	for !holds() {
		if time.Since(began) > time.Minute {
			c.t.Fatalf("after a minute: not true that %s", what)
		}
		time.Sleep(5 * time.Millisecond)
	}
	return time.Since(began)
}

func (c *Cluster) awaitReady(name string) {
	c.t.Helper()
	c.await(name+" is ready", func() bool { return c.Nodes[name].Status().Serving })
}

func (c *Cluster) others(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(c.Names), func(name string) bool { return slices.Contains(names, name) })
}

func TestReturnedFollowerGetsEntriesAtOnce(t *testing.T) {
	t.Parallel()
	for name, absence := range map[string]struct{ begin, end func(*Cluster) }{
		"stopped":  {func(c *Cluster) { c.Stop("n3") }, func(c *Cluster) { c.Start("n3") }},
		"cut off":  {func(c *Cluster) { c.Wire.Cut("n3", c.Names...) }, func(c *Cluster) { c.Wire.Heal() }},
		"silenced": {func(c *Cluster) { c.Wire.Silence("n3") }, func(c *Cluster) { c.Wire.Heal() }},
		"lost during a snapshot": {func(c *Cluster) {
			c.Stop("n3")
			c.pays("n1", nil, 8)
			c.must(c.Nodes["n1"].Snapshot())
			sent := make(chan struct{}, 1)
			c.Wire.LoseReplies(func(r Reply) bool {
				if r.Snapshot {
					sent <- struct{}{}
				}
				return r.Snapshot
			})
			c.Start("n3")
			<-sent
			c.Wire.LoseReplies(nil)
			c.Stop("n3")
		}, func(c *Cluster) { c.Start("n3") }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 2, timing: consensus.DefaultTiming})
				c.must(c.Lead("n1"))
				c.Level(c.pay("n1", "before").Height)
				absence.begin(c)
				missed := c.pay("n1", "missed")
				time.Sleep(23 * time.Second)
				absence.end(c)
				took := c.await("n3 has caught up", func() bool { return c.Nodes["n3"].Ledger().Head().Height >= missed.Height })
				if took > 3*lease/2 { // a dial that began on a dead link lasts a lease
					t.Errorf("n3 got the block %v after its return", took)
				}
			})
		})
	}
}

func TestPlannedChangesCostNoPause(t *testing.T) {
	t.Parallel()
	const limit = 300 * time.Millisecond
	t.Run("rolling restart", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			c := acrossSites(t, Options{})
			for range 4 { // each new leader has streams to validators that have restarted since
				leader := c.Leader()
				c.expectWait(limit, c.others(leader, "n1", "n2")[0], "restart "+leader, func() { c.Stop(leader) })
				c.Start(leader)
				c.awaitReady(leader)
			}
		})
	})
	t.Run("the primary site returns", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			c := acrossSites(t, Options{PrimarySite: "Wuhan"})
			c.Stop("n2")
			c.Stop("n1")
			c.pay("n5", "missed")
			time.Sleep(15 * time.Second)
			c.expectWait(limit, "n5", "Wuhan returns", func() {
				c.Start("n1")
				c.await("n1 leads", c.Nodes["n1"].Leads)
			})
		})
	})
}

// A handover to a validator that has just failed costs little, and leaves a leader that can lead and hand over again.
func TestFailedHandoverLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{})
		leader := c.Nodes["n1"]
		term := leader.Status().Term
		c.expectWait(lease/2, "n5", "the target is silent", func() {
			c.Wire.Silence("n3")
			time.Sleep(2 * hop) // a reply that is still on its way would pass for a sign of life
			failures := make([]error, 3)
			var attempts sync.WaitGroup
			for i := range failures {
				attempts.Go(func() { failures[i] = leader.HandOver("n3") })
			}
			attempts.Wait()
			if slices.Contains(failures, nil) {
				t.Errorf("a handover to a silent validator succeeded: %v", failures)
			}
		})
		if now := leader.Status().Term; now != term {
			t.Errorf("the term went from %d to %d", term, now)
		}

		// The leader loses its office during an attempt, and is elected again.
		failed := make(chan error)
		go func() { failed <- leader.HandOver("n3") }()
		c.Wire.Cut("n1", c.Names...)
		c.Leader(c.others("n1", "n3")...)
		if <-failed == nil {
			t.Error("a handover by a leader that is cut off succeeded")
		}
		c.Wire.Heal()
		time.Sleep(2 * lease)
		c.must(c.Lead("n1"))
		c.expectWait(lease/2, "n5", "it leads again", func() { c.must(leader.HandOver("n3")) })
	})
}

func TestFailover(t *testing.T) {
	t.Parallel()
	for name, loss := range map[string]struct {
		limit time.Duration
		event func(*Cluster)
	}{
		"the site falls silent": {lease + 350*time.Millisecond, func(c *Cluster) { c.Wire.Silence("n1", "n2") }},
		"the process is killed": {lease / 2, func(c *Cluster) { c.Crash("n1") }},
	} {
		t.Run(name, func(t *testing.T) {
			for range 3 { // the library's timers are random
				synctest.Test(t, func(t *testing.T) {
					c := acrossSites(t, Options{})
					c.expectWait(loss.limit, "n5", name, func() { loss.event(c) })
				})
			}
		})
	}
}

func TestBestPlacedVoterStands(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		prepare func(*Cluster)
		want    string
	}{
		"of the primary site": {func(*Cluster) {}, "n5"},
		"even if it is a candidate already": {func(c *Cluster) {
			c.Wire.Cut("n1", "n5")
			c.await("n5 is a candidate", func() bool { return c.Nodes["n5"].Status().Role == "Candidate" })
		}, "n5"},
		"not one that is unfit": {func(c *Cluster) {
			for _, name := range []string{"n2", "n3", "n5"} {
				c.Nodes[name].SetUnfit("a test says so")
			}
		}, "n4"},
		"not one that lacks entries": {func(c *Cluster) {
			c.Wire.Cut("n1", "n5", "n2")
			c.pay("n1", "missed")
		}, "n3"},
	} {
		t.Run(name, func(t *testing.T) {
			// Raft's random timer makes a voter a candidate after one to three leases. Near three, its failover has left
			// the election to Raft, where any voter may win, so such a run starts again.
			inTime := false
			for run := 0; run < 10 && !inTime; run++ {
				synctest.Test(t, func(t *testing.T) {
					c := acrossSites(t, Options{PrimarySite: "Beijing"})
					term := c.Nodes["n1"].Status().Term
					began := time.Now()
					test.prepare(c)
					inTime = time.Since(began) < 5*lease/2
					if !inTime {
						return
					}
					c.Crash("n1")
					leader := c.Leader()
					if leader != test.want || c.Nodes[leader].Status().Term != term+1 {
						t.Errorf("%s leads term %d, want %s in term %d", leader, c.Nodes[leader].Status().Term, test.want, term+1)
					}
				})
			}
			if !inTime {
				t.Error("the preparation never ended before the failover")
			}
		})
	}
}

func TestMinorityDeposesNoLeader(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*Cluster){
		"a follower is reset": func(c *Cluster) { c.Wire.Leave("n5") },
		"a site is reset": func(c *Cluster) {
			c.Wire.Leave("n3")
			c.Wire.Leave("n4")
		},
		"a site cannot reach the leader": func(c *Cluster) { c.Wire.Cut("n1", "n3", "n4") },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := acrossSites(t, Options{})
				term := c.Nodes["n1"].Status().Term
				for i := range 40 {
					fault(c)
					time.Sleep(time.Duration(i) * 10 * time.Millisecond)
				}
				var changed error
				for name, n := range c.Nodes {
					if now := n.Status().Term; now != term {
						changed = errors.Join(changed, fmt.Errorf("%s went from term %d to %d", name, term, now))
					}
				}
				c.must(changed)
			})
		})
	}
}

// A voter that cannot reach a majority would depose the leader, and then lose its election.
func TestNoHandoverToAVoterWithoutQuorum(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{PrimarySite: "Beijing"})
		term := c.Nodes["n1"].Status().Term
		c.Wire.Cut("n5", "n2", "n3", "n4")
		time.Sleep(15 * lease)
		if now := c.Nodes["n1"].Status().Term; now != term {
			t.Errorf("the term went from %d to %d", term, now)
		}
	})
}

// A non-voter's higher term is not believed. It must not strand a validator that entered the term as a voter.
func TestVoterDemotedInALaterTermCatchesUp(t *testing.T) {
	t.Parallel()
	t.Run("demoted", func(t *testing.T) { strandInALaterTerm(t, false) })
	t.Run("removed and admitted again", func(t *testing.T) { strandInALaterTerm(t, true) })
}

func strandInALaterTerm(t *testing.T, removed bool) {
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{})
		term := c.Nodes["n1"].Status().Term
		go func() { _ = c.Nodes["n1"].HandOver("n5") }()
		c.Wire.Cut("n5", "n2", "n3", "n4")
		c.Nodes["n5"].writing.Store(int64(hop)) // it is cut off before it has asked for votes
		c.await("n5 stands", func() bool { return c.Nodes["n5"].Status().Role == "Candidate" })
		c.Wire.Cut("n5", "n1")
		if removed {
			c.accepts("n1", c.Sign("ministry", "remove", removeValidator("n5")))
			time.Sleep(3 * lease)
		}
		c.accepts("n1", c.Sign("ministry", "demote", setValidator(c.Validator("n5", "Beijing", 1, false))))
		time.Sleep(3 * lease)
		if ours, its := c.Nodes["n1"].Status().Term, c.Nodes["n5"].Status().Term; ours != term || its != term+1 {
			t.Fatalf("after term %d, the leader is in %d and n5 in %d", term, ours, its)
		}
		c.expectWait(lease/2, "n3", "n5 returns", func() {
			c.Wire.Heal()
			c.awaitReady("n5")
		})
	})
}
