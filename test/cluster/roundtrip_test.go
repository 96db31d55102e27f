package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

// earlierRelease neither opens nor serves the streams that release 4f746d7 lacks.
type earlierRelease struct{ consensus.Network }

func (e earlierRelease) Listen(name string) (net.Listener, error) {
	if kindOf(name) != name {
		name += "-unused"
	}
	return e.Network.Listen(name)
}

func (e earlierRelease) Dial(ctx context.Context, to, name string) (net.Conn, error) {
	if kindOf(name) != name {
		return nil, errors.ErrUnsupported
	}
	return e.Network.Dial(ctx, to, name)
}

// spread starts a voter for each letter of sites, with n1 as the leader, and lets them open their streams.
func spread(t *testing.T, sites string, configure func(*consensus.Config)) *Cluster {
	c := New(t, Options{
		Voters: len(sites), Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming, configure: configure,
		Found: func(f *tx.Founding) {
			for i := range f.Validators {
				f.Validators[i].Site = sites[i : i+1]
			}
		},
	})
	c.must(c.Lead("n1"))
	time.Sleep(5 * time.Second)
	return c
}

// TestHopsOfAReceipt counts the messages between sites that a receipt waits for, while every validator has a caller.
func TestHopsOfAReceipt(t *testing.T) {
	for _, test := range []struct {
		name, sites string
		earlier     []string
		most        []int
	}{
		{"three sites", "WWSSB", nil, []int{2, 2, 4, 4, 4}},
		{"the leader is alone at its site", "BWWSS", nil, []int{4, 4, 4, 4, 4}},
		{"three voters", "WSB", nil, []int{2, 4, 4}},
		{"one follower of an earlier release", "WWSSB", []string{"n5"}, []int{2, 2, 4, 4, 10}},
		{"a leader of an earlier release", "WWSSB", []string{"n1"}, []int{8, 8, 12, 12, 12}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := spread(t, test.sites, func(c *consensus.Config) {
					if withDistance(c); slices.Contains(test.earlier, c.Name) {
						c.Network = earlierRelease{c.Network}
					}
				})
				var callers sync.WaitGroup
				for i, name := range c.Names {
					callers.Go(func() {
						for k := range 12 {
							time.Sleep(time.Duration(1+i+k) * time.Millisecond)
							began := time.Now()
							receipts, err := c.Submit(name, c.Sign("bank", fmt.Sprint(name, "-", k), deposit(1)))
							if err != nil || receipts[0].Reason != tx.Accepted {
								t.Errorf("%s: %v, %v", name, receipts, err)
								return
							}
							// The leader learns from its first block how many may be in flight.
							if hops := float64(time.Since(began)) / float64(hop); k > 0 && hops > float64(test.most[i]) {
								t.Errorf("receipt %d at %s took %.1f hops, want at most %d", k, name, hops, test.most[i])
							}
							if agreed, _ := c.Nodes[name].AgreedHeight(); agreed < receipts[0].Height {
								t.Errorf("%s gave a receipt of height %d, with a majority's hashes up to %d", name, receipts[0].Height, agreed)
							}
						}
					})
				}
				callers.Wait()
			})
		})
	}
}

// TestFollowerWaitsForAMajority: a block that only the leader and the forwarder have confirmed gives no receipt.
func TestFollowerWaitsForAMajority(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WWSSB", nil)
		hold := func(d time.Duration) {
			for _, name := range c.Names[2:] {
				c.Nodes[name].executing.Store(int64(d))
			}
		}
		hold(time.Hour)
		height := c.pay("n2", "before").Height
		c.Level(height)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		raw := c.Sign("bank", "held", deposit(1))
		receipts, err := c.Nodes["n2"].Submit(ctx, [][]byte{raw})
		if !errors.Is(err, consensus.ErrUnknownOutcome) || !strings.Contains(err.Error(), "the leader n1") {
			t.Errorf("without a majority: %v, %v", receipts, err)
		}
		c.Level(height+1, "n1", "n2")
		hold(0)
		if receipts, err := c.Submit("n2", raw); err != nil || receipts[0].Height != height+1 {
			t.Errorf("the repeat: %v, %v", receipts, err)
		}
	})
}

func TestFollowerThatHearsOnlyTheLeaderGivesReceipts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WWSSB", nil)
		c.Wire.Cut("n5", "n2", "n3", "n4")
		if first, second := c.pay("n5", "unaware"), c.pay("n5", "afterwards"); second.Height != first.Height+1 {
			t.Errorf("heights %d and %d", first.Height, second.Height)
		}
	})
}

// TestClosedStreamIsNotUsed: the caller learns that nothing was submitted, rather than that the outcome is unknown.
func TestClosedStreamIsNotUsed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WSB", nil)
		c.pay("n2", "before")
		c.Crash("n3")
		c.Crash("n1")
		synctest.Wait()
		if _, err := c.Submit("n2", c.Sign("bank", "after", deposit(1))); !errors.Is(err, consensus.ErrNoLeader) {
			t.Error(err)
		}
	})
}

// TestBlockExecutedBeforeTheLeaderSurvives: a follower executes a block whose commit the leader never learns of.
func TestBlockExecutedBeforeTheLeaderSurvives(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WWSSB", withDistance)
		height, _ := c.Level(c.pay("n1", "before").Height)
		c.Wire.Cut("n1", "n3", "n4")
		leader, raw := c.Nodes["n1"].Node, c.Sign("bank", "early", deposit(1))
		go func() { _, _ = leader.Submit(t.Context(), [][]byte{raw}) }()
		time.Sleep(hop * 3 / 2)
		early := c.Nodes["n5"].Ledger().Head()
		if at := leader.Ledger().Head().Height; early.Height != height+1 || at != height {
			t.Fatalf("after height %d, n5 is at %d and the leader at %d", height, early.Height, at)
		}
		c.Crash("n1")
		c.Crash("n5")
		if _, hash := c.Level(early.Height); hash != tx.ID(early.Hash) {
			t.Errorf("the survivors have %s, and n5 had %x", hash, early.Hash)
		}
	})
}

type countedLog struct {
	consensus.Log
	syncs *atomic.Int64
}

func (l countedLog) StoreLogs(entries []*raft.Log) error {
	l.syncs.Add(1)
	return l.Log.StoreLogs(entries)
}

func TestSlowFollowerSyncsBlocksTogether(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var syncs atomic.Int64
		c := spread(t, "WSB", func(c *consensus.Config) {
			if c.Name == "n3" {
				c.Log = countedLog{c.Log, &syncs}
			}
		})
		c.Nodes["n3"].Storing.Store(int64(100 * time.Millisecond))
		for _, burst := range []struct{ blocks, syncs int64 }{{10, 2}, {100, 25}} { // the second overruns the pipeline
			syncs.Store(0)
			for i := range burst.blocks {
				c.pay("n1", fmt.Sprint(burst.blocks, "-", i))
			}
			if c.Level(0); syncs.Load() > burst.syncs {
				t.Errorf("%d blocks took %d syncs, want at most %d", burst.blocks, syncs.Load(), burst.syncs)
			}
		}
	})
}

// TestBadFrames: an invalid frame ends its append stream without a reply, and nothing else.
func TestBadFrames(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WSB", nil)
		frame := func(body string) []byte { return append([]byte{0, 0, 0, byte(len(body))}, body...) }
		for name, sent := range map[string][]byte{
			"empty":     frame(""),
			"huge":      {0x40, 0, 0, 0},
			"garbage":   frame("\xc1\xc1"),
			"countless": frame("\x81\xa6Append\x81\xa7Entries\xdd\x40\x00\x00\x00"),
			"truncated": frame("\x81\xa6Append\x81\xa4Addr\xc6\x40\x00\x00\x00"),
			"anonymous": frame("\x81\xa6Append\x81\xa7Entries\x91\xc0"),
			"notice":    frame("\x81\xa6Notice\x80"),
		} {
			conn, err := c.Wire.At("n3").Dial(t.Context(), "n2", "append")
			c.must(err)
			c.must(conn.SetDeadline(time.Now().Add(time.Second)))
			_, _ = conn.Write(sent) // it may be cut off
			if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
				t.Errorf("%s: %v", name, err)
			}
			conn.Close()
			c.pay("n2", name)
		}
	})
}
