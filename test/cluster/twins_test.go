package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/doublesign"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// receipts pays at each process for a while, and returns the times of the receipts.
func (c *twinCluster) receipts(names ...string) (times []time.Time) {
	for range 5 {
		for _, name := range names {
			if _, ok := c.tryPay(c.Nodes[name].Node, 500*time.Millisecond); ok {
				times = append(times, time.Now())
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	return times
}

// wantNamed checks that the validators name the twin and nobody else, and that none is told to discard its data.
func (c *Cluster) wantNamed(when string, names ...string) {
	c.t.Helper()
	for _, name := range names {
		if _, named := c.forkWarnings(name); !slices.Equal(named, []string{original}) || len(c.evidence(name)) == 0 {
			c.t.Errorf("%s: %s names %q, and has the evidence %q", when, name, named, c.evidence(name))
		}
		if c.toldToDiscard(name) {
			c.t.Errorf("%s: %s says %q", when, name, c.Nodes[name].Status().Problem)
		}
	}
}

// TestTwinIsStopped: each twin reaches half of the honest voters, and these reach each other. The second side starts
// level, or so far behind that it cannot compare any report of the first.
func TestTwinIsStopped(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	tests := []struct{ voters, lead int }{{5, 0}, {3, 100}, {3, 0}, {5, 100}}
	for _, test := range longtest.Size(tests[:2], tests) {
		t.Run(fmt.Sprintf("voters=%d/lead=%d", test.voters, test.lead), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTwinCluster(t, test.voters, 1, logIfFailed(t))
				first, second := c.honest[:test.voters/2], c.honest[test.voters/2:]
				c.connect(nil, false)
				c.must(c.Lead(original))
				c.Level(c.pay(original, "before").Height, c.honest...)
				c.copyDisk(original, copied)
				c.connect(second, test.lead > 0)
				for i := range test.lead + 1 {
					c.pay(first[0], fmt.Sprint("first-", i))
				}
				c.connect(second, false)
				c.Start(copied)
				time.Sleep(3 * time.Second)
				got := c.receipts(append([]string{copied}, second...)...)
				if len(got) > 0 && (test.lead == 0 || got[len(got)-1].Sub(got[0]) > forkBound) {
					t.Errorf("the second history has receipts at %v", got)
				}
				c.wantNamed("while both twins run", c.honest...)

				c.Stop(original)
				c.connect(c.honest, false)
				for _, name := range c.honest {
					c.reboot(name, true)
					if got := c.receipts(append([]string{copied}, c.honest...)...); got != nil {
						t.Errorf("%d receipts after a restart of %s", len(got), name)
					}
				}
				c.wantNamed("after the restarts", c.honest...)
			})
		})
	}
}

// TestCrashAfterAReceipt: the honest holder of the first history loses power before its periodic save. It must not follow
// the second history, because it would then have signed both. It saves early, because the other honest voter
// does not confirm the block: at once if that has long been out of reach. Otherwise that voter remembers its attestation.
func TestCrashAfterAReceipt(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	lease := consensus.LoopbackTiming.Lease
	for name, test := range map[string]struct {
		apart bool
		// before passes between the partition and the receipt, and after between the receipt and the crash.
		before, after time.Duration
	}{
		"connected":  {false, 0, hop},
		"just apart": {true, 0, lease / 4},
		"long apart": {true, 3 * lease, time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTwinCluster(t, 3, 1, logIfFailed(t))
				c.connect(nil, false)
				c.must(c.Lead(original))
				c.Level(c.pay(original, "before").Height, c.honest...)
				time.Sleep(2 * time.Second)
				c.copyDisk(original, copied)
				c.connect([]string{"n3"}, test.apart)
				time.Sleep(test.before)
				receipt := c.pay("n2", "first")
				hash := c.Nodes["n2"].Ledger().Head().Hash
				time.Sleep(test.after)
				c.end("n2", true)
				c.Stop(original)

				c.Start(copied)
				time.Sleep(3 * time.Second)
				if len(c.receipts("n3")) == 0 {
					t.Fatal("the second history has no receipt")
				}
				c.connect(c.honest, false)
				c.Start("n2")
				time.Sleep(5 * time.Second)
				if got, _, _ := c.Nodes["n2"].Ledger().HashAt(receipt.Height); !bytes.Equal(got[:], hash) {
					t.Errorf("n2 has lost the block of its receipt")
				}
				for _, name := range c.honest {
					reported, named := c.forkWarnings(name)
					if err := c.Nodes[name].Err(); !reported || slices.Contains(named, "n2") || err != nil {
						t.Errorf("%s reports a fork: %v, names %q, and has stopped with %v", name, reported, named, err)
					}
				}
				if test.apart { // otherwise the crash took the twin's signature
					c.wantNamed("after the restart", c.honest...)
				}
			})
		})
	}
}

// TestProofTravels: a voter signs two hashes, and shows that to one validator. All others learn it and go on.
func TestProofTravels(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n2"))
		height, hash := c.Level(c.pay("n2", "before").Height)
		key := c.nodeKey(c.Nodes[original])
		sign := func(hash []byte) tx.Attestation {
			a := tx.Attestation{Validator: original, Height: height, Hash: hash}
			var err error
			a.Signature, err = key.Sign(tx.AttestMessage(c.Domain, &a))
			c.must(err)
			return a
		}
		proof := doublesign.Proof{NodeKey: key.Public().Key, First: sign(hash[:]), Second: sign(bytes.Repeat([]byte{1}, 32))}
		conn, err := c.Wire.At(original).Dial(t.Context(), "n2", "ask")
		c.must(err)
		c.must(json.NewEncoder(conn).Encode(map[string]any{"testimony": map[string]any{"proofs": []any{proof}}}))
		c.must(json.NewDecoder(conn).Decode(new(any)))
		c.must(conn.Close())
		time.Sleep(time.Second)
		c.Crash("n3")
		c.Start("n3")
		c.Level(c.pay("n2", "after").Height)
		c.wantNamed("with the proof", "n2", "n3")

		// The named voter still counts, because no dispute is open.
		c.Stop("n3")
		c.pay("n2", "without-n3")
		c.Start("n3")

		c.must(c.Nodes["n3"].FS.Remove("evidence/" + proof.FileName()))
		time.Sleep(time.Second)
		c.Stop("n3")
		c.Start("n3")
		time.Sleep(2 * time.Second)
		if got := c.Nodes["n3"].Health(t.Context(), consensus.Survey).DoubleSigners; got != nil || len(c.evidence("n3")) > 0 {
			t.Errorf("after the dismissal n3 names %q, and has the evidence %q", got, c.evidence("n3"))
		}
	})
}
