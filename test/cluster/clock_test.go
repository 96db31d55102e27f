package cluster

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

const day = 24 * time.Hour

func (c *Cluster) setClocks(offset time.Duration, names ...string) {
	for _, name := range names {
		c.Nodes[name].Clock.Store(int64(offset))
	}
}

// outside is how far an instant lies after an interval, or before it if negative.
func outside(instant tx.Instant, from, until time.Time) time.Duration {
	at := time.UnixMilli(int64(instant))
	return min(at.Sub(from), 0) + max(at.Sub(until), 0)
}

// payOnTime pays, and checks that the receipt comes soon and carries the real time plus offset.
func (c *Cluster) payOnTime(at, reference string, offset time.Duration) {
	c.t.Helper()
	began := time.Now()
	receipt := c.pay(at, reference)
	if took := time.Since(began); took > 10*time.Second {
		c.t.Errorf("%s took %v", reference, took)
	}
	if off := outside(receipt.Time, began.Add(offset), time.Now().Add(offset)); off.Abs() > time.Second {
		c.t.Errorf("the time of %s is %v off", reference, off)
	}
}

// newWallCluster is a running wall-clock cluster that n1 leads.
func newWallCluster(t *testing.T, voters int) *Cluster {
	c := New(t, Options{Voters: voters, Entities: 1, NoConservation: true})
	c.must(c.Lead("n1"))
	c.Level(c.pay("n1", "before").Height)
	time.Sleep(time.Second)
	return c
}

func (c *Cluster) outage(length time.Duration, restart ...string) {
	for _, name := range c.Names {
		c.Crash(name)
	}
	time.Sleep(length)
	for _, name := range restart {
		c.Start(name)
	}
}

func TestNothingIsBookedInThePastAfterAnOutage(t *testing.T) {
	t.Parallel()
	for _, version := range []uint32{1, 2, 3} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 3, Entities: 1, NoConservation: true, Found: func(f *tx.Founding) {
				f.ProtocolVersion = version
			}})
			c.pay(c.Leader(), "before")
			late, err := tx.NewTransaction(c.Domain, &tx.Body{
				ChainId: c.ChainID, Party: "bank", Reference: "late", Operations: []tx.Operation{deposit(1)},
				Expiry: tx.Instant(time.Now().Add(4 * time.Hour).UnixMilli()),
			}, c.Keys("bank")...)
			c.must(err)
			for _, n := range c.Nodes {
				n.Executing.Store(int64(20 * time.Millisecond)) // catching up takes time
			}
			c.outage(9*time.Hour, c.Names...)
			receipts, err := c.Submit("n1", late)
			c.must(err)
			if r := receipts[0]; r.Reason != tx.Expired || time.Since(time.UnixMilli(int64(r.Time))) > time.Second {
				t.Errorf("version %d: a deposit that expired five hours ago is %v at %v", version, r.Reason, r.Time)
			}
		})
	}
}

func TestLargeJumpIsNotFollowed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		jump  time.Duration
		wrong []string
	}{
		"a majority ahead": {30 * day, []string{"n1", "n2"}},
		"all ahead":        {30 * day, []string{"n1", "n2", "n3"}},
		"all behind":       {-time.Hour, []string{"n1", "n2", "n3"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newWallCluster(t, 3)
				c.setClocks(test.jump, test.wrong...)
				time.Sleep(10 * time.Second)
				c.payOnTime("n1", "during", 0)
				if got := c.Nodes["n3"].Status().Clock.Jump; (got - test.jump).Abs() > time.Second {
					t.Errorf("the status shows a jump of %v", got)
				}
				for _, name := range c.Names {
					c.Stop(name)
					c.Start(name)
					time.Sleep(5 * time.Second)
					c.payOnTime(name, "restarted-"+name, 0)
				}
				c.setClocks(0, test.wrong...)
				time.Sleep(5 * time.Second)
				c.payOnTime("n1", "after", 0)
				if got := c.Nodes["n3"].Status().Clock; got.Jump != 0 || got.Offset != 0 {
					t.Errorf("after the repair the status shows %+v", got)
				}
			})
		})
	}
}

func TestJumpIsFollowedOnceConfirmed(t *testing.T) {
	t.Parallel()
	for _, at := range []string{"n1", "n2"} {
		synctest.Test(t, func(t *testing.T) {
			c := newWallCluster(t, 3)
			c.setClocks(time.Hour, at)
			c.Nodes[at].Confirms.Store(true)
			time.Sleep(5 * time.Second)
			c.payOnTime("n1", "one-clock", 0)
			c.setClocks(time.Hour, c.Names...)
			time.Sleep(2 * time.Second)
			c.payOnTime("n3", "confirmed", time.Hour)
		})
	}
}

func TestSmallStepsAreFollowedUpToAMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newWallCluster(t, 3)
		c.setClocks(40*time.Second, c.Names...)
		time.Sleep(2 * time.Second)
		c.payOnTime("n1", "first", 40*time.Second)
		c.setClocks(80*time.Second, c.Names...)
		time.Sleep(2 * time.Second)
		c.payOnTime("n1", "second", 40*time.Second)
	})
}

func TestFrozenClocksDoNotStopLedgerTime(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newWallCluster(t, 3)
		for _, n := range c.Nodes {
			n.Frozen.Store(new(time.Now()))
		}
		time.Sleep(3 * time.Minute)
		if lag := time.Since(time.UnixMilli(int64(c.pay("n1", "frozen").Time))); lag > 70*time.Second {
			t.Errorf("ledger time is %v behind", lag)
		}
	})
}

func TestSleepNeedsNoConfirmation(t *testing.T) {
	t.Parallel()
	for _, voters := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			c := newWallCluster(t, voters)
			for _, n := range c.Nodes {
				n.Asleep.Store(int64(9 * time.Hour))
			}
			c.payOnTime("n1", "awake", 9*time.Hour)
		})
	}
}

func TestTieBetweenClocksDoesNotStopTheLedger(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		voters int
		step   time.Duration
		wrong  []string
	}{
		"two of four ahead":    {5, 30 * time.Second, []string{"n1", "n2"}},
		"the leader ahead":     {3, 30 * time.Second, []string{"n1"}},
		"the follower ahead":   {3, 30 * time.Second, []string{"n2"}},
		"the leader behind":    {3, -30 * time.Second, []string{"n1"}},
		"the follower far off": {3, -30 * day, []string{"n2"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newWallCluster(t, test.voters)
				c.Stop(c.Names[test.voters-1])
				c.setClocks(test.step, test.wrong...)
				time.Sleep(10 * time.Second)
				c.payOnTime("n1", "during", 0)
				c.Crash(test.wrong[0])
				c.Start(test.wrong[0])
				c.payOnTime("n1", "restarted", 0)
				c.setClocks(0, test.wrong...)
				c.payOnTime("n2", "after", 0)
			})
		})
	}
}

// After a power cut, a clock that is an hour slow looks like another that is an hour fast. Nothing is booked until
// a third voter or a repair decides.
func TestUndecidableTieAfterAPowerCut(t *testing.T) {
	t.Parallel()
	for _, decide := range []func(*Cluster){
		func(c *Cluster) { c.Start("n3") },
		func(c *Cluster) { c.setClocks(0, "n2") },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newWallCluster(t, 3)
			c.setClocks(-time.Hour, "n2")
			c.outage(2*time.Hour, "n1", "n2")
			if receipts, err := c.Submit("n1", c.Sign("bank", "tied", deposit(1))); !errors.Is(err, consensus.ErrNoLeader) {
				t.Fatalf("with the clocks an hour apart: %v, %v", receipts, err)
			}
			if s := c.Nodes["n1"].Status(); s.Serving || !strings.Contains(s.Problem, "clocks disagree") {
				t.Errorf("serving=%v, with the problem %q", s.Serving, s.Problem)
			}
			decide(c)
			c.payOnTime("n1", "tied", 0)
		})
	}
}

// After a power cut, two validators that disagree rule out a clock that the ledger has passed, or that is weeks ahead.
func TestTieAfterAPowerCut(t *testing.T) {
	t.Parallel()
	for _, offset := range []time.Duration{30 * day, -30 * day} {
		for _, wrong := range []string{"n1", "n2"} {
			synctest.Test(t, func(t *testing.T) {
				c := newWallCluster(t, 3)
				c.setClocks(offset, wrong)
				c.outage(time.Hour, "n1", "n2")
				c.payOnTime("n1", "tied", 0)
				c.Start("n3")
				c.payOnTime("n3", "decided", 0)
			})
		}
	}
}

// dishonestLeader replaces n3 by a bare Raft node, and makes it the leader.
func (c *Cluster) dishonestLeader() *raft.Raft {
	c.Stop("n3")
	r := c.Liar("n3").RunRaft()
	time.Sleep(2 * time.Second) // it catches up
	for range 100 {
		for _, name := range []string{"n1", "n2"} {
			if c.Nodes[name].Leads() {
				_ = c.Nodes[name].HandOver("n3") // fails while it is behind
			}
		}
		if time.Sleep(100 * time.Millisecond); r.State() == raft.Leader {
			return r
		}
	}
	c.t.Fatal("n3 does not become the leader")
	return nil
}

func TestLeaderThatHoldsTimeBackIsReplaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newWallCluster(t, 3)
		r := c.dishonestLeader()
		head := c.Nodes["n1"].Ledger().Head()
		time.Sleep(20 * time.Second)
		raw, err := (&tx.Block{
			Proposer: "n3", Stamp: head.Time, AppliedHeight: head.Height, AppliedHash: head.Hash,
			Transactions: [][]byte{c.Sign("bank", "late", deposit(1))},
		}).Marshal()
		c.must(err)
		if r.Apply(raw, 0).Error() == nil {
			t.Fatal("a block that is 20 seconds old was committed")
		}
		for _, name := range []string{"n1", "n2"} {
			if s := c.Nodes[name].Status(); !strings.Contains(s.Problem, "ignores n3") {
				t.Errorf("%s, serving=%v, does not name the leader that it ignores: %q", name, s.Serving, s.Problem)
			}
		}
		c.payOnTime("n1", "late", 0)
	})
}

func TestLeaderThatProposesNothingIsReplaced(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newWallCluster(t, 3)
		c.dishonestLeader()
		time.Sleep(115 * time.Second)
		if lag := c.lag("n1"); lag > time.Minute {
			t.Errorf("ledger time is %v behind", lag)
		}
	})
}

func TestOldBlocksAreReplicatedWithoutAnElection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newWallCluster(t, 3)
		term := c.Nodes["n1"].Status().Term
		c.Stop("n3")
		height := c.pay("n1", "missed").Height
		time.Sleep(30 * time.Second)
		c.Start("n3")
		c.Level(height)
		time.Sleep(time.Second)
		if s := c.Nodes["n3"].Status(); s.Term != term || s.Problem != "" {
			t.Errorf("term %d after %d, with the problem %q", s.Term, term, s.Problem)
		}
	})
}
