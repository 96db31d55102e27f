package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// countSnapshots counts the snapshots that nodes answer, and loses the first replies.
func (c *Cluster) countSnapshots(lose int64) *atomic.Int64 {
	count := new(atomic.Int64)
	c.Wire.LoseReplies(func(r Reply) bool { return r.Snapshot && count.Add(1) <= lose })
	return count
}

// behindSnapshot returns a cluster whose stopped voter n3 needs a snapshot from the leader n1.
func behindSnapshot(t *testing.T) *Cluster {
	c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 4})
	c.must(c.Lead("n1"))
	c.Stop("n3")
	c.pays("n1", nil, 10)
	time.Sleep(time.Second)
	c.must(c.Nodes["n1"].Snapshot())
	c.pay("n1", "after-snapshot")
	return c
}

// TestSnapshotReplyIsLost: the follower catches up without a second transfer, and its vote counts again.
func TestSnapshotReplyIsLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := behindSnapshot(t)
		sent := c.countSnapshots(1)
		c.Start("n3")
		c.Level(11)
		if sent.Load() != 1 {
			t.Errorf("the snapshot was sent %d times", sent.Load())
		}
		c.Stop("n2")
		c.pay("n1", "with-n3")
	})
}

// TestSnapshotSentAgain: a leader of an earlier release resends a snapshot until it hears of success.
func TestSnapshotSentAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := behindSnapshot(t)
		c.Start("n3")
		height, _ := c.Level(11)
		c.Stop("n1")
		c.Leader("n2", "n3")
		label, content := c.newest("n1")
		sender, term := c.Liar("n1"), c.Nodes["n3"].Status().Term
		defer sender.Leave()
		for _, test := range []struct {
			term    uint64
			success bool
		}{{term, true}, {term - 1, false}} {
			var reply raft.InstallSnapshotResponse
			c.must(sender.InstallSnapshot("", "n3", sender.installation(test.term, label, len(content)), &reply, bytes.NewReader(content)))
			if reply.Success != test.success || reply.Term != term {
				t.Errorf("in term %d of %d the reply is %+v", test.term, term, reply)
			}
		}
		if now := c.Nodes["n3"].Ledger().Head().Height; now != height {
			t.Errorf("n3 went from height %d to %d", height, now)
		}
	})
}

// slowTransfer returns a cluster under load in which a snapshot for n3 takes longer than the leader needs for
// its next one, and a function that keeps up the load.
func slowTransfer(t *testing.T, bytesPerSecond int) (*Cluster, func(time.Duration)) {
	c := New(t, Options{
		Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true,
		SnapshotLogBytes: 4 << 10, TrailingLogs: 2, SnapshotBytesPerSecond: bytesPerSecond,
	})
	c.must(c.Lead("n1"))
	c.Stop("n3")
	paid := 0
	load := func(d time.Duration) {
		for began := time.Now(); time.Since(began) < d; paid++ {
			c.pay("n1", fmt.Sprint("r", paid))
			time.Sleep(100 * time.Millisecond)
		}
	}
	// A transfer begins with a burst of 256 KiB.
	for size := int64(0); size < 400<<10; {
		var raws [][]byte
		for range 200 {
			raws, paid = append(raws, c.Sign("bank", fmt.Sprint("r", paid), deposit(1))), paid+1
		}
		_, err := c.Submit("n1", raws...)
		c.must(err)
		load(time.Second)
		size, _, err = c.Nodes["n1"].snapshots.Newest()
		c.must(err)
	}
	return c, load
}

// TestCatchesUpUnderLoad: the leader keeps the log behind a snapshot that it is sending, and releases it afterwards.
func TestCatchesUpUnderLoad(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, load := slowTransfer(t, 48<<10)
		sent := c.countSnapshots(0)
		c.Start("n3")
		load(25 * time.Second)
		leader, follower := c.Nodes["n1"].Ledger().Head().Height, c.Nodes["n3"].Ledger().Head().Height
		if follower+2 < leader || sent.Load() != 1 {
			t.Errorf("after %d snapshots n3 is at height %d of %d", sent.Load(), follower, leader)
		}
		if first, last := c.LogRange("n1"); last-first > 60 {
			t.Errorf("the leader still keeps entries %d to %d", first, last)
		}
	})
}

// TestRetainedLogIsBounded: a follower that cannot keep up, or is down, does not fill the leader's disk.
func TestRetainedLogIsBounded(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, down := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, load := slowTransfer(t, 32<<10)
			c.Start("n3")
			for i := 0; c.Nodes["n1"].Status().LogBytes < 10<<10; i++ {
				if load(time.Second); i == 20 {
					t.Fatal("the leader keeps no log for the follower")
				}
			}
			limit := uint64(10 << 10)
			if down {
				c.Stop("n3")
				load(10 * time.Second) // the sender notices when its buffer is full
			} else {
				large := slices.Repeat([]tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: strings.Repeat("x", 250), Amount: 1}}}}, 220)
				for i := range 24 {
					_, err := c.Submit("n1", c.Sign("bank", fmt.Sprint("large", i), large...))
					c.must(err)
				}
				load(time.Second)
				limit += 2 * (64 << 10) // the two trailing entries that a snapshot leaves may be large ones
			}
			if size := c.Nodes["n1"].Status().LogBytes; size >= limit {
				t.Errorf("down=%v: the leader keeps %d bytes of log", down, size)
			}
		})
	}
}

// TestCatchingUpIsNotReady: while a voter works through its backlog, the others cannot be spared.
func TestCatchingUpIsNotReady(t *testing.T) {
	t.Parallel()
	for _, backlog := range []int{10, 100} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, Found: threeSites})
			c.must(c.Lead("n1"))
			c.Stop("n3")
			c.pays("n1", nil, backlog)
			c.Nodes["n3"].Storing.Store(int64(3 * time.Second))
			c.Start("n3")
			time.Sleep(2 * time.Second)
			if s := c.Nodes["n3"].Status(); s.Serving {
				t.Fatalf("n3 is ready already: %+v", s)
			}
			if s := c.Nodes["n1"].Status(); !s.Peers[1].Reachable || !slices.Equal(s.CriticalSites, []string{"Shanghai", "Wuhan"}) {
				t.Errorf("with a backlog of %d blocks: %+v", backlog, s)
			}
			c.Nodes["n3"].Storing.Store(0)
			c.Level(uint64(backlog))
			time.Sleep(5 * time.Second)
			if s := c.Nodes["n1"].Status(); len(s.CriticalSites) > 0 {
				t.Errorf("after the backlog: %+v", s)
			}
		})
	}
}

// A rolling restart checks the network right after a stop, while the voter's last report is still recent.
func TestStoppedVoterCannotReplaceAnother(t *testing.T) {
	t.Parallel()
	for how, stop := range map[string]func(*Cluster, string){"stop": (*Cluster).Stop, "crash": (*Cluster).Crash} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, Found: threeSites})
			c.must(c.Lead("n1"))
			redundant := func(s consensus.Status) bool { return len(s.SurvivableSites) == 3 }
			c.awaitStatus("n1", "survives the loss of any site", redundant)
			stop(c, "n3")
			time.Sleep(100 * time.Millisecond)
			s := c.Nodes["n1"].Status()
			if !s.Serving || s.Peers[1].Reachable || !slices.Equal(s.CriticalSites, []string{"Shanghai", "Wuhan"}) {
				t.Errorf("after a %s: %+v", how, s)
			}
			c.Start("n3")
			c.awaitStatus("n1", "counts the restarted voter", redundant)
		})
	}
}

// TestSnapshotOfEarlierVoters: a node that knows today's voters refuses a snapshot that too few of them have signed,
// so a change of voters needs a new snapshot.
func TestSnapshotOfEarlierVoters(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := behindSnapshot(t)
		for _, name := range []string{"n4", "n5"} {
			c.join("n1", name, "Beijing")
			c.accepts("n1", c.Sign("ministry", "promote-"+name, setValidator(c.Validator(name, "Beijing", 1, true))))
		}
		c.Start("n3")
		c.Level(15)
	})
}

// TestChangeOfVotersKeepsTheLog: a voter that was down while another was replaced knows too few of the new snapshot's
// signers, and catches up from the log. Once that is cut, its status names the remedy.
func TestChangeOfVotersKeepsTheLog(t *testing.T) {
	t.Parallel()
	for _, cut := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 2})
			c.must(c.Lead("n1"))
			given := c.pays("n1", nil, 3)
			c.Level(3)
			c.must(c.Nodes["n1"].Snapshot())
			c.join("n1", "n4", "Beijing")
			c.Level(4)
			c.Stop("n3")
			time.Sleep(time.Second) // the request that the leader repeats has none of the next blocks
			c.accepts("n1", c.Sign("ministry", "swap", removeValidator("n2"), setValidator(c.Validator("n4", "Beijing", 1, true))))
			c.pays("n1", given, 3)
			time.Sleep(5 * time.Second)
			c.Stop("n2")
			if cut {
				c.must(c.Nodes["n1"].Snapshot())
			}
			c.Start("n3")
			time.Sleep(30 * time.Second)
			if s := c.Nodes["n3"].Status(); s.Serving == cut || strings.Contains(s.Problem, "--introduce") != cut {
				t.Errorf("cut=%v: ready %v, problem %q", cut, s.Serving, s.Problem)
			}
		})
	}
}

// TestFollowerAheadOfItsReplies: the follower has stored entries and cut them off again, while its replies were lost.
func TestFollowerAheadOfItsReplies(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 2})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 2)
		c.Level(2)
		c.Stop("n3")
		given = c.pays("n1", given, 8)
		_, last := c.LogRange("n1")
		c.Start("n3")
		c.Wire.LoseReplies(func(r Reply) bool {
			_, stored := c.LogRange("n3")
			return r.From == "n3" && r.Stream == raftStream && stored == last
		})
		c.Level(10)
		c.must(c.Nodes["n3"].Snapshot())
		c.Wire.LoseReplies(nil)
		c.pays("n1", given, 1)
		c.Level(11)
	})
}

// TestSnapshotBeforeAStaleTail: a deposed leader's uncommitted entries reach past the snapshot that it is sent.
func TestSnapshotBeforeAStaleTail(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 1})
		c.must(c.Lead("n1"))
		given := c.pays("n1", nil, 3)
		c.Level(3)
		c.Crash("n1") // without a handover, so that its log ends in its own term
		var tail raft.Log
		log, err := raftlog.Open("raftlog", raftlog.Options{FS: c.Nodes["n1"].FS})
		c.must(err)
		last, err := log.LastIndex()
		c.must(errors.Join(err, log.GetLog(last, &tail)))
		for i := range uint64(20) {
			c.must(log.StoreLog(&raft.Log{Index: last + 1 + i, Term: tail.Term, Type: raft.LogBarrier}))
		}
		c.must(log.Close())
		leader := c.Leader("n2", "n3")
		given = c.pays(leader, given, 2)
		time.Sleep(time.Second)
		c.must(c.Nodes[leader].Snapshot())
		c.pays(leader, given, 1)
		c.Start("n1")
		c.Level(6)
	})
}
