package cluster

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// currentHeight is the height that a current read sees.
func (c *Cluster) currentHeight(at string, limit time.Duration) (uint64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	n := c.Nodes[at]
	err := n.WaitCurrent(ctx)
	return n.Ledger().Head().Height, err
}

// The leader's commit index is too low for a read: a follower may have executed more.
func TestCurrentReadSeesWhatAFollowerExecutedFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := spread(t, "WSB", withDistance)
		height, _ := c.Level(c.pay("n1", "before").Height)
		time.Sleep(lease)
		leader := c.Nodes["n1"]
		submit := func(reference string) {
			go func() { _, _ = leader.Submit(t.Context(), [][]byte{c.Sign("bank", reference, deposit(1))}) }()
		}
		leader.Executing.Store(int64(lease / 4)) // after the first block, it is busy for longer than the read's round trip
		submit("busy")
		time.Sleep(3 * hop)
		submit("early")
		time.Sleep(3 * hop / 2)
		if early, s := c.Nodes["n2"].Ledger().Head().Height, leader.Status(); early != height+2 || s.CommitIndex == s.LastLogIndex {
			t.Fatalf("after height %d, n2 is at %d, and the leader has %+v", height, early, s)
		}
		if seen, err := c.currentHeight("n1", lease); err != nil || seen != height+2 {
			t.Errorf("the leader shows height %d, and n2 had shown %d (%v)", seen, height+2, err)
		}
	})
}

// A leader that was replaced within its lease, and the follower that still hears it, must not answer.
func TestCurrentReadAtADeposedLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{})
		for _, name := range []string{"n1", "n2"} {
			c.Wire.Cut(name, "n3", "n4", "n5")
		}
		booked := c.pay("n5", "elsewhere")
		if !c.Nodes["n1"].Leads() {
			t.Fatal("n1 has noticed already")
		}
		for _, name := range []string{"n1", "n2"} {
			if seen, err := c.currentHeight(name, lease/4); err == nil {
				t.Errorf("%s shows height %d after a receipt of height %d", name, seen, booked.Height)
			}
		}
		c.Wire.Heal()
		if seen, err := c.currentHeight("n2", 5*lease); err != nil || seen < booked.Height {
			t.Errorf("n2 shows height %d after a receipt of height %d (%v)", seen, booked.Height, err)
		}
	})
}

func TestCurrentReadsShareOneRoundTrip(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{})
		read := func() {
			if _, err := c.currentHeight("n5", lease); err != nil {
				t.Error(err)
			}
		}
		read() // it opens the streams
		time.Sleep(lease)
		began := time.Now()
		read()
		if took := time.Since(began); took != 2*hop {
			t.Errorf("a read took %v, want one round trip", took)
		}
		var rounds atomic.Int64
		c.Wire.LoseReplies(func(r Reply) bool {
			if r.From == "n1" && r.Stream == "ask" {
				rounds.Add(1)
			}
			return false
		})
		var readers sync.WaitGroup
		for range 100 {
			readers.Go(read)
			time.Sleep(hop / 100)
		}
		readers.Wait()
		if rounds.Load() != 2 {
			t.Errorf("100 reads within half a round trip took %d rounds, want 2", rounds.Load())
		}
	})
}

func TestCurrentReadOutlastsTheLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := acrossSites(t, Options{})
		booked := c.pay("n1", "last")
		c.Wire.Silence("n1", "n2")
		if seen, err := c.currentHeight("n5", 3*lease/2); err != nil || seen < booked.Height {
			t.Errorf("n5 shows height %d after a receipt of height %d (%v)", seen, booked.Height, err)
		}
	})
}

// Only the leader's word on its log counts.
func TestCurrentReadIgnoresAFollowerThatClaimsToLead(t *testing.T) {
	t.Parallel()
	for _, block := range []uint64{0, 1 << 60} {
		synctest.Test(t, func(t *testing.T) {
			c := acrossSites(t, Options{})
			liar, id := c.scripted("n4"), string(c.Header("n4").ID)
			claim := map[string]any{"id": id, "term": 1 << 30, "voters": []string{id}, "block": block}
			liar.AnswerQuestions(map[string]any{"position": claim})
			c.Nodes["n3"].Storing.Store(int64(lease / 4))
			booked := c.pay("n1", "unseen")
			if seen, err := c.currentHeight("n3", lease); err != nil || seen < booked.Height {
				t.Errorf("n3 shows height %d after a receipt of height %d (%v)", seen, booked.Height, err)
			}
		})
	}
}
