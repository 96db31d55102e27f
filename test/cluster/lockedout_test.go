package cluster

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// returns: a validator that was away is as far as the others within a minute.
func (c *Cluster) returns(name string, height uint64) {
	c.t.Helper()
	c.Start(name)
	time.Sleep(time.Minute)
	if at := c.Nodes[name].Ledger().Head().Height; at < height {
		c.t.Errorf("after a minute %s is at height %d of %d: %+v", name, at, height, c.Nodes[name].Status())
	}
}

// TestClockJumps: a leader whose clock jumps for half a second, while one of three voters
// is down, leaves no block in its log that the other one never takes: neither could lead.
func TestClockJumps(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		time.Sleep(5 * time.Second)
		c.must(c.Lead("n1"))
		c.Nodes["n1"].Clock.Store(int64(365 * 24 * time.Hour))
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		_, _ = c.Nodes["n1"].Submit(ctx, [][]byte{c.Sign("bank", "meanwhile", deposit(1))})
		c.Nodes["n1"].Clock.Store(0)
		time.Sleep(15 * time.Minute) // nobody is distrusted for longer than ten
		c.pay("n2", "after")
	})
}

// TestReturnsWithSlowClock: a validator whose clock is a minute behind judges no stamp
// before it has heard the clocks of the others.
func TestReturnsWithSlowClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		c.Nodes["n3"].Clock.Store(-int64(time.Minute))
		c.returns("n3", c.pay("n1", "after").Height)
	})
}

// TestReturnsAfterWrongClocks: a validator that was away takes the blocks of a time when
// all clocks were wrong: they stand in the ledger.
func TestReturnsAfterWrongClocks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		for _, ahead := range []time.Duration{time.Hour, 0} {
			for _, name := range c.Names {
				c.Nodes[name].Clock.Store(int64(ahead))
			}
			c.Nodes["n1"].Confirms.Store(true)
			time.Sleep(5 * time.Second)
			c.pay("n1", ahead.String())
		}
		c.returns("n3", c.Nodes["n1"].Ledger().Head().Height)
	})
}

// TestReturnsAmongOthers: a validator that was away while others became voters takes the
// snapshot of a leader that it knows, though it knows only one of those who signed it: the
// voters that it does know can tell who the others are.
func TestReturnsAmongOthers(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, TrailingLogs: 1})
		c.must(c.Lead("n1"))
		c.Level(c.pay("n1", "before").Height)
		c.Stop("n3")
		for _, name := range []string{"n4", "n5"} {
			for _, voter := range []bool{false, true} {
				set := tx.SetValidator{Validator: c.Validator(name, "Wuhan", 1, voter)}
				receipts, err := c.Submit("n1", c.Sign("ministry", fmt.Sprint(name, voter), tx.Operation{Operation: &tx.Operation_SetValidator{SetValidator: &set}}))
				c.must(err)
				if receipts[0].Reason != tx.Accepted {
					t.Fatal(receipts[0].Rejection())
				}
				if !voter {
					c.Add(name, 1)
					c.Start(name)
				}
				time.Sleep(3 * time.Second)
			}
		}
		c.Stop("n2")
		c.must(c.Nodes["n1"].Snapshot())
		c.Start("n2")
		c.returns("n3", c.pay("n1", "after").Height)
	})
}
