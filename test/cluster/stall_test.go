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
)

const (
	hung     = time.Hour
	sluggish = 1500 * time.Millisecond
)

// stages are the delays that work in a bubble, by the words that the status has for them.
var stages = map[string]func(*Node) *delay{
	"Raft log":  func(n *Node) *delay { return &n.writing },
	"executing": func(n *Node) *delay { return &n.executing },
}

func eachStage(t *testing.T, length time.Duration, test func(*testing.T, string, func(*Node) *delay)) {
	for cause, of := range stages {
		t.Run(fmt.Sprint(cause, " ", length), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, cause, of) })
		})
	}
}

func (c *Cluster) hold(d *delay, length time.Duration) {
	d.Store(int64(length))
	c.t.Cleanup(func() { d.Store(0) })
}

func (c *Cluster) awaitStatus(name, what string, holds func(consensus.Status) bool) {
	c.t.Helper()
	for began := time.Now(); !holds(c.Nodes[name].Status()); time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			c.t.Fatalf("%s is not %s: %+v", name, what, c.Nodes[name].Status())
		}
	}
}

func serving(s consensus.Status) bool { return s.Serving }

// displace pays through n2 until n1 has given way for a cause.
func (c *Cluster) displace(cause string) {
	c.t.Helper()
	for i := 0; i == 0 || c.Nodes["n1"].Leads(); i++ {
		if i == 15 {
			c.t.Fatal("n1 still leads")
		}
		c.pay("n2", fmt.Sprint("stalled-", i))
	}
	c.awaitStatus("n1", "stalled", func(s consensus.Status) bool {
		return !s.Serving && s.Role != "Leader" && strings.Contains(s.Problem, cause)
	})
}

// A stalled leader gives way, does not return although its site is preferred, and recovers by itself.
func TestStalledLeader(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, length := range []time.Duration{hung, sluggish} {
		eachStage(t, length, func(t *testing.T, cause string, of func(*Node) *delay) {
			c := New(t, Options{
				Voters: 3, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming,
				PrimarySite: "Xian", Found: func(f *tx.Founding) { f.Validators[0].Site = "Xian" },
			})
			c.must(c.Lead("n1"))
			c.pay("n2", "before")
			c.hold(of(c.Nodes["n1"]), length)
			c.displace(cause)
			c.pay("n2", "resumed")
			term := c.Nodes["n2"].Status().Term
			for i := range 25 {
				c.pay("n3", fmt.Sprint("meanwhile-", i))
				time.Sleep(time.Second)
				if s := c.Nodes["n2"].Status(); s.Term != term || s.Problem != "" || c.Nodes["n1"].Status().Serving {
					t.Fatalf("n2 went from term %d to %d and reports %q; n1 reports %q", term, s.Term, s.Problem, c.Nodes["n1"].Status().Problem)
				}
			}
			of(c.Nodes["n1"]).Store(0)
			c.awaitStatus("n1", "the leader again", func(s consensus.Status) bool { return s.Serving && s.Leader == "n1" })
			c.Level(c.pay("n1", "after").Height)
		})
	}
}

// This one runs in real time, because a mutex is held during a signature.
func TestStalledSigner(t *testing.T) {
	longtest.Slow(t)
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, signers: true, timing: consensus.DefaultTiming})
	c.must(c.Lead("n1"))
	c.hold(&c.Nodes["n1"].signing, sluggish)
	c.displace("signing")
	c.Nodes["n1"].signing.Store(0)
	c.awaitStatus("n1", "ready", serving)
}

// Either admission or execution meets the disk first.
func TestStalledStateDisk(t *testing.T) {
	longtest.Slow(t)
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming})
	c.must(c.Lead("n1"))
	c.pay("n1", "before")
	c.must(c.Nodes["n1"].Ledger().Flush())
	c.hold(&c.Nodes["n1"].stateDisk, hung)
	c.displace("stalled")
	c.Nodes["n1"].stateDisk.Store(0)
	c.awaitStatus("n1", "ready", serving)
}

// The clients of a stalled leader are released, so that they can try another validator.
func TestStalledLeaderReleasesClients(t *testing.T) {
	t.Parallel()
	eachStage(t, hung, func(t *testing.T, _ string, of func(*Node) *delay) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pay("n1", "before")
		c.hold(of(c.Nodes["n1"]), hung)
		for i, want := range []error{consensus.ErrUnknownOutcome, consensus.ErrNoLeader} {
			_, err := c.Submit("n1", c.Sign("bank", fmt.Sprint("r", i), deposit(1)))
			if !errors.Is(err, want) || !strings.Contains(err.Error(), "stalled") {
				t.Errorf("request %d: %v", i, err)
			}
		}
	})
}

// A slow leader stays, and stays ready, if no majority would do better without it.
func TestStalledWithoutAlternative(t *testing.T) {
	t.Parallel()
	const slowly = 700 * time.Millisecond // Raft itself needs writes within a lease
	eachStage(t, slowly, func(t *testing.T, _ string, of func(*Node) *delay) {
		for name, test := range map[string]struct{ voters, slow, down int }{
			"one voter": {1, 1, 0}, "all are slow": {3, 3, 0}, "one is down": {3, 1, 1},
		} {
			c := New(t, Options{Voters: test.voters, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming})
			c.must(c.Lead("n1"))
			c.pay("n1", "before")
			for _, down := range c.Names[test.voters-test.down:] {
				c.Stop(down)
			}
			for _, slow := range c.Names[:test.slow] {
				c.hold(of(c.Nodes[slow]), slowly)
			}
			term := c.Nodes["n1"].Status().Term
			for i := range 15 {
				c.pay("n1", fmt.Sprint("r", i))
				if s := c.Nodes["n1"].Status(); s.Term != term || !s.Serving {
					t.Fatalf("%s: from term %d to %d, problem %q", name, term, s.Term, s.Problem)
				}
			}
		}
	})
}

// A slow voter that gave way takes part again when the majority needs it.
func TestStalledVoterIsNeededAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming})
		c.must(c.Lead("n1"))
		c.hold(&c.Nodes["n1"].writing, 600*time.Millisecond)
		c.displace("Raft log")
		c.Crash(c.Leader())
		c.awaitStatus("n1", "ready", serving)
		c.pay("n1", "after")
	})
}

// The only voter cannot give way, but it reports that it hangs.
func TestStalledOnlyVoter(t *testing.T) {
	t.Parallel()
	eachStage(t, hung, func(t *testing.T, cause string, of func(*Node) *delay) {
		c := New(t, Options{Voters: 1, Entities: 1})
		c.pay(c.Leader(), "before")
		c.hold(of(c.Nodes["n1"]), hung)
		c.awaitStatus("n1", "stalled", func(s consensus.Status) bool { return !s.Serving && strings.Contains(s.Problem, cause) })
		of(c.Nodes["n1"]).Store(0)
		c.pay(c.Leader(), "after")
	})
}
