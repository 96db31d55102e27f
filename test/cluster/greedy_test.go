package cluster

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// give is an own transaction of an entity that leaves a record.
func (c *Cluster) give(party string, i int) []byte {
	return c.Sign(party, fmt.Sprint("g", i), tx.Operation{Operation: &tx.Operation_Surrender{Surrender: &tx.Surrender{Instrument: "CEA22", Tonnes: 1, Year: 2023, Application: fmt.Sprint("a-", i)}}})
}

// TestNobodyBesideAnOpening: while an account is being opened, transactions by others that
// do not exist reach no log, nor does a stranger open the way for himself.
func TestNobodyBesideAnOpening(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 2, ScriptClock: true})
		c.must(c.Lead("n1"))
		before := c.pay("n1", "before").Height
		c.Level(before)
		key := func(party string) tx.Operation {
			proven, err := tx.ProveKey(c.Domain, party, c.Key(party+"/new"))
			c.must(err)
			return tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}}
		}
		c.Wire.Mute("report", true) // nothing is acknowledged, and stays on its way
		honest := make(chan error, 1)
		go func() {
			_, err := c.Submit("n1", c.Sign("e1", "more", key("e1")))
			honest <- err
		}()
		time.Sleep(time.Second)
		height, _ := c.Level(before + 1)
		for _, at := range []string{"n1", "n2"} {
			for name, raws := range map[string][][]byte{
				"alone":             {c.give("nobody", 1)},
				"behind his AddKey": {c.SignBy("nobody", "k", []tx.PrivateKey{c.Key("nobody")}, key("nobody")), c.give("nobody", 1)},
			} {
				_, err := c.Submit(at, raws...)
				var refused *consensus.Refused
				if !errors.As(err, &refused) || refused.Rejection.Reason != tx.UnknownParty {
					t.Errorf("%s at %s: %v", name, at, err)
				}
			}
		}
		if now, _ := c.Level(height); now != height {
			t.Errorf("a stranger made %d blocks", now-height)
		}
		c.Wire.Mute("report", false)
		c.must(<-honest)
	})
}

// TestReusedBehindAnOpening: a new key opens no way for another party's used reference. In a block
// it would make every replica read that old entry, and stop those on which it is damaged.
func TestReusedBehindAnOpening(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 2, ScriptClock: true})
		c.must(c.Lead("n1"))
		used, err := c.Submit("n1", c.give("e0", 1))
		c.must(err)
		key := c.Key("e1/new")
		proven, err := tx.ProveKey(c.Domain, "e1", key)
		c.must(err)
		add := tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{Key: proven}}}
		other := tx.Operation{Operation: &tx.Operation_Surrender{Surrender: &tx.Surrender{Instrument: "CEA22", Tonnes: 2, Year: 2023, Application: "b"}}}
		r, err := c.Submit("n2", c.Sign("e1", "more", add), c.SignBy("e0", used[0].Reference, []tx.PrivateKey{key}, other))
		c.must(err)
		if r[1].Height >= r[0].Height || r[1].Reason != tx.UnknownKey || len(r[1].FirstId) > 0 {
			t.Errorf("the key came in block %d, and the stranger is answered %v", r[0].Height, &r[1])
		}
	})
}

// TestQuotaOnce: an entity that asks every validator has its quota once, and is told when to
// come again; others notice nothing.
func TestQuotaOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const quota = 8 << 10
		c := New(t, Options{Voters: 5, Entities: 1, Found: func(f *tx.Founding) {
			f.Parameters = append(f.Parameters, tx.SetParameter{Name: "quota.entity", From: 20000101, Value: "8"})
		}})
		c.must(c.Lead("n1"))
		taken, again := 0, time.Duration(0)
		for i := range 200 {
			raw := c.give("e0", i)
			_, err := c.Submit(c.Names[i%5], raw)
			var later *consensus.Later
			switch {
			case err == nil:
				taken += len(raw)
			case errors.As(err, &later) && later.Party == "e0" && later.After > 0:
				again = later.After
			default:
				t.Fatal(err)
			}
		}
		if taken > quota || taken < quota/2 {
			t.Errorf("%d bytes were taken of a quota of %d", taken, quota)
		}
		c.pay("n3", "beside")
		if time.Sleep(again); again > time.Hour {
			t.Errorf("it is to come again in %v", again)
		}
		if _, err := c.Submit("n1", c.give("e0", 199)); err != nil {
			t.Errorf("after the time that it was told: %v", err)
		}
		// What has its receipt is answered however much is in use.
		for i := range 200 {
			_, _ = c.Submit("n1", c.give("e0", 1000+i))
		}
		if _, err := c.Submit("n2", c.give("e0", 0)); err != nil {
			t.Errorf("the same bytes again: %v", err)
		}
	})
}

// TestOthersTurn: with 10,000 transactions of one entity waiting, another party's stands in
// one of the next two blocks that are packed.
func TestOthersTurn(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true})
		c.must(c.Lead("n1"))
		c.pay("n1", "before")
		raws := make([][]byte, 10_000)
		for i := range raws {
			raws[i] = c.give("e0", i)
		}
		c.Wire.Mute("report", true) // twelve blocks are on their way, and no more
		done := make(chan error, 10)
		for i := range 10 {
			go func() {
				_, err := c.Submit("n1", raws[i*1000:(i+1)*1000]...)
				done <- err
			}()
		}
		time.Sleep(time.Second)
		height, _ := c.Level(1)
		go func() { time.Sleep(time.Second); c.Wire.Mute("report", false) }()
		if r := c.pay("n1", "beside"); r.Height > height+2 {
			t.Errorf("it stands at height %d, the last block before it came was %d", r.Height, height)
		}
		for range 10 {
			c.must(<-done)
		}
	})
}
