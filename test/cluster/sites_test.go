package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/node/publish"
	"carbonledger/tx"
)

// inTwoSites has three voters in Beijing, a majority, and two in Shanghai; the ledger asks
// for so many sites.
func inTwoSites(asked string) Options {
	return Options{Voters: 5, Entities: 1, Found: func(f *tx.Founding) {
		for i := range f.Validators {
			f.Validators[i].Site = []string{"Beijing", "Beijing", "Beijing", "Shanghai", "Shanghai"}[i]
		}
		f.Parameters = append(f.Parameters, tx.SetParameter{Name: "sites.acknowledged", From: 20000101, Value: asked})
	}}
}

func twoSites(t *testing.T, asked string) *Cluster {
	c := New(t, inTwoSites(asked))
	c.must(c.Lead("n1"))
	c.pay("n1", "before")
	return c
}

func (c *Cluster) cutSites() {
	for _, name := range []string{"n1", "n2", "n3"} {
		c.Wire.Cut(name, "n4", "n5")
	}
}

// within submits a deposit and waits so long for its receipt.
func (c *Cluster) within(most time.Duration, at, reference string) error {
	ctx, cancel := context.WithTimeout(context.Background(), most)
	defer cancel()
	_, err := c.Nodes[at].Submit(ctx, [][]byte{c.Sign("bank", reference, deposit(1))})
	return err
}

// shown is what a reader of a node's newest state hears.
func (c *Cluster) shown(at string, height uint64) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return c.Nodes[at].WaitSites(ctx, height)
}

// TestOneSiteAcknowledges: three of five voters are a majority, at one site or not.
func TestOneSiteAcknowledges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := twoSites(t, "1")
		c.cutSites()
		at := c.pay("n2", "alone").Height
		if err := c.shown("n3", at); err != nil {
			t.Errorf("one site is enough, and %v", err)
		}
	})
}

// TestTwoSitesAcknowledge: nobody is told what only the site of the majority has, until the
// other one has it too.
func TestTwoSitesAcknowledge(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := twoSites(t, "2")
		before, _ := c.Level(1)
		synctest.Wait() // until all of Beijing has heard how far Shanghai is
		c.cutSites()
		// Nobody knows yet that the line is cut: it is committed, and not acknowledged.
		if err := c.within(500*time.Millisecond, "n1", "cut"); !errors.Is(err, consensus.ErrUnknownOutcome) {
			t.Errorf("submitted while the line was cut: %v", err)
		}
		after, _ := c.Level(before+1, "n1", "n2", "n3")
		if agreed, _ := c.Nodes["n1"].AgreedHeight(); agreed != before {
			t.Errorf("the leader would publish height %d, Shanghai is at %d", agreed, before)
		}
		for _, name := range []string{"n1", "n2"} {
			if err := c.shown(name, before); err != nil {
				t.Errorf("%s shows nothing of what both sites have: %v", name, err)
			}
			if err := c.shown(name, after); !errors.Is(err, consensus.ErrOneSite) || !strings.Contains(err.Error(), "start the validators in Shanghai") {
				t.Errorf("%s shows what only Beijing has: %v", name, err)
			}
			// Now it is known, and nothing is begun.
			if err := c.within(5010*time.Millisecond, name, "later"); !errors.Is(err, consensus.ErrOneSite) || !strings.Contains(err.Error(), "nothing was submitted") {
				t.Errorf("submitted at %s without a second site: %v", name, err)
			}
			if s := c.Nodes[name].Status(); s.Serving || !strings.Contains(s.Problem, "no voter of a second site answers") || len(s.SurvivableSites) > 0 {
				t.Errorf("%s serves: %v, says %q, and would survive the loss of %v", name, s.Serving, s.Problem, s.SurvivableSites)
			}
		}
		time.Sleep(5 * time.Minute)
		if height, _ := c.Level(after, "n1", "n2", "n3"); height != after {
			t.Errorf("%d blocks that nobody may see", height-after)
		}
		// What Shanghai shows was committed, so Beijing has it.
		if err := c.shown("n4", before); err != nil {
			t.Errorf("the other site does not show what it has: %v", err)
		}
		c.Wire.Heal()
		c.Leader()
		if first := c.pay("n5", "cut"); first.Height != after {
			t.Errorf("the transaction of the cut is at height %d, first it was at %d", first.Height, after)
		}
		c.pay("n1", "later")
	})
}

// TestTwoSitesOfThree: where no site has a majority by itself, whatever is committed is at two.
func TestTwoSitesOfThree(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 5, Entities: 1, Found: func(f *tx.Founding) {
			f.Parameters = append(f.Parameters, tx.SetParameter{Name: "sites.acknowledged", From: 20000101, Value: "2"})
		}})
		c.must(c.Lead("n1"))
		c.Crash("n3")
		c.Crash("n4")
		at := c.pay("n2", "without-shanghai").Height
		if err := c.shown("n1", at); err != nil {
			t.Errorf("Wuhan and Beijing have it: %v", err)
		}
	})
}

// TestCheckpointOfTwoSites: three cosigners in Beijing are a majority, and publish nothing
// without one in Shanghai where the ledger asks for two sites.
func TestCheckpointOfTwoSites(t *testing.T) {
	t.Parallel()
	for _, asked := range []string{"1", "2"} {
		synctest.Test(t, func(t *testing.T) {
			l := publishingBy(t, inTwoSites(asked))
			l.must(l.Lead("n1"))
			before := l.published(1, l.Names...)
			l.silence("n4")
			l.silence("n5")
			l.pay("n1", "both-sites-execute-it")
			if asked == "2" {
				l.awaitLog("n1", "without a cosigner in Shanghai", func(s publish.Status) bool {
					return strings.Contains(s.Problem, "cosigned at one site")
				})
				if c, _ := l.running["n1"].Newest(); c.Size != before.Size {
					t.Errorf("size %d is published with cosigners of one site", c.Size)
				}
				l.publish("n5")
			}
			l.published(before.Size+1, "n1", "n2", "n3")
		})
	}
}
