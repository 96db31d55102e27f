package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func threeSites(f *tx.Founding) {
	for i := range f.Validators {
		f.Validators[i].Site = []string{"Wuhan", "Shanghai", "Beijing"}[i%3]
	}
}

func setValidator(v tx.Validator) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_SetValidator{SetValidator: &tx.SetValidator{Validator: v}}}
}

func removeValidator(name string) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_RemoveValidator{RemoveValidator: &tx.RemoveValidator{Name: name}}}
}

// prepared returns a transaction in which one person of the ministry prepares operations, and another's approval.
func (c *Cluster) prepared(reference string, operations ...tx.Operation) (prepare, approve []byte) {
	keys := c.Keys("ministry")
	prepare = c.SignBy("ministry", reference, keys[:1], tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: operations}}})
	id, err := tx.TransactionID(c.Domain, prepare)
	c.must(err)
	return prepare, c.SignBy("ministry", reference+"-approve", keys[1:], tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: id[:]}}})
}

// accepts fails the test unless all the transactions are accepted.
func (c *Cluster) accepts(at string, raws ...[]byte) {
	c.t.Helper()
	receipts, err := c.Submit(at, raws...)
	c.must(err)
	for i := range receipts {
		if no := receipts[i].Rejection(); no != nil {
			c.t.Fatalf("transaction %d: %v", i, no)
		}
	}
}

// refuses fails the test unless the request is refused before Raft with these words, and the ledger goes on.
func (c *Cluster) refuses(at, words string, raws ...[]byte) {
	c.t.Helper()
	before := c.Nodes[at].Ledger().Head().Height
	_, err := c.Submit(at, raws...)
	if !errors.As(err, new(*consensus.Refused)) || !strings.Contains(err.Error(), words) {
		c.t.Fatalf("want a refusal with %q, got: %v", words, err)
	}
	if r := c.pay(at, fmt.Sprint("after-", before)); r.Height != before+1 {
		c.t.Errorf("the refused request left %d blocks", r.Height-before-1)
	}
}

// join admits a validator without a vote, starts it and waits until it has caught up.
func (c *Cluster) join(at, name, site string) {
	c.t.Helper()
	c.accepts(at, c.Sign("ministry", "admit-"+name, setValidator(c.Validator(name, site, 1, false))))
	c.Add(name, 1)
	c.Start(name)
	c.Level(1, at, name)
}

// TestUnsafeChangeIsRefused: n1 leads, n3 is down, and so is the non-voter n4.
func TestUnsafeChangeIsRefused(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	var p Parties
	demoted := p.Validator("n2", "Wuhan", 1, false)
	for name, test := range map[string]struct {
		change tx.Operation
		words  string
	}{
		"remove a running voter":      {removeValidator("n2"), "1 of 2 voters"},
		"remove the leader":           {removeValidator("n1"), "1 of 2 voters"},
		"demote a running voter":      {setValidator(demoted), "1 of 2 voters"},
		"promote one that is down":    {setValidator(p.Validator("n4", "Beijing", 1, true)), "n4 is not running"},
		"a new voter":                 {setValidator(p.Validator("n5", "Beijing", 1, true)), "without a vote"},
		"a new directory as a voter":  {setValidator(p.Validator("n3", "Shanghai", 2, true)), "new name"},
		"a new directory, old name":   {setValidator(p.Validator("n3", "Shanghai", 2, false)), "new name"},
		"ask for a site that is down": {twoSitesFrom(20240101), "two sites"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
				c.must(c.Lead("n1"))
				c.accepts("n1", c.Sign("ministry", "admit", setValidator(c.Validator("n4", "Beijing", 1, false))))
				c.Crash("n3") // a moment ago: its last report is still fresh
				direct := c.Sign("ministry", "direct", test.change)
				c.refuses("n1", test.words, direct)
				c.refuses("n2", test.words, direct)
				c.refuses("n1", test.words, c.Sign("bank", "batch", deposit(1)), direct)
				prepare, approve := c.prepared("prepared", test.change)
				c.refuses("n1", test.words, prepare, approve)
				c.accepts("n1", prepare)
				c.refuses("n2", test.words, approve)
			})
		})
	}
}

// A client gives its first attempt three seconds. A follower that has no answer by then reports an unknown outcome.
func TestFollowerRelaysRefusalWithinFirstAttempt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming})
		c.must(c.Lead("n1"))
		c.pay("n2", "ready")
		c.Crash("n3")
		ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer cancel()
		_, err := c.Nodes["n2"].Submit(ctx, [][]byte{c.Sign("ministry", "remove", removeValidator("n2"))})
		if !errors.As(err, new(*consensus.Refused)) {
			t.Errorf("want a refusal, got: %v", err)
		}
	})
}

// An election can leave so little of an attempt that no validator has had time to report.
func TestShortDeadlineDoesNotMakeChangeUnsafe(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true, timing: consensus.DefaultTiming})
		c.must(c.Lead("n1"))
		c.pay("n1", "ready")
		every := consensus.DefaultTiming.Lease / 4
		time.Sleep(time.Until(time.Now().Truncate(every).Add(4*every + every/5))) // between two reports
		ctx, cancel := context.WithTimeout(t.Context(), every/5)
		defer cancel()
		remove := c.Sign("ministry", "remove", removeValidator("n3"))
		if _, err := c.Nodes["n1"].Submit(ctx, [][]byte{remove}); !errors.Is(err, consensus.ErrNoLeader) {
			t.Errorf("want an error that clients retry, got: %v", err)
		}
		c.accepts("n1", remove)
	})
}

func twoSitesFrom(day tx.Day) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: &tx.SetParameter{Name: "sites.acknowledged", From: day, Value: "2"}}}
}

// TestRefusedChangeCanBeRepeated: a refusal uses up neither the reference nor the signatures.
func TestRefusedChangeCanBeRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 1, Entities: 1, ScriptClock: true})
		promote := c.Sign("ministry", "promote", setValidator(c.Validator("n2", "Beijing", 1, true)))
		c.refuses(c.Leader(), "without a vote", promote)
		c.join("n1", "n2", "Beijing")
		c.accepts("n1", promote)
		if s := c.Nodes["n1"].Status(); len(s.Pending) > 0 {
			t.Errorf("the receipt came while %v", s.Pending)
		}
	})
}

// TestLaggingValidatorGetsNoVote, although the other voters are a majority without it.
func TestLaggingValidatorGetsNoVote(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.join("n1", "n4", "Beijing")
		c.Nodes["n4"].Storing.Store(int64(8 * time.Second))
		c.pays("n1", nil, 3)
		promote := c.Sign("ministry", "promote", setValidator(c.Validator("n4", "Beijing", 1, true)))
		c.refuses("n1", "has not caught up", promote)
		c.Nodes["n4"].Storing.Store(0)
		c.Level(5)
		c.accepts("n1", promote)
	})
}

// TestChangesAreCheckedTogether: of five voters n5 is down. Either of two changes is safe, but not both.
func TestChangesAreCheckedTogether(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 5, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Stop("n5")
		one, two := []tx.Operation{removeValidator("n2"), removeValidator("n3")}, []tx.Operation{removeValidator("n4")}
		raws := [][]byte{c.Sign("ministry", "one", one...), c.Sign("ministry", "two", two...)}
		c.refuses("n1", "1 of 2 voters", c.Sign("ministry", "all", append(one, two...)...))
		c.refuses("n1", "1 of 2 voters", raws...)
		// The ledger rejects the first, which has one signature only: the others must not rely on it.
		c.refuses("n1", "1 of 2 voters", c.SignBy("ministry", "alone", c.Keys("ministry")[:1], removeValidator("n5")), raws[0], raws[1])
		var all sync.WaitGroup
		errs := make([]error, len(raws))
		for i, raw := range raws {
			all.Go(func() { _, errs[i] = c.Submit("n1", raw) })
		}
		all.Wait()
		if (errs[0] == nil) == (errs[1] == nil) || !errors.As(errors.Join(errs...), new(*consensus.Refused)) {
			t.Errorf("submitted at the same time: %v", errs)
		}
		c.pay("n1", "goes-on")
	})
}

// TestOthersCannotProbeValidators: the ledger rejects a change by another party, whoever is down.
func TestOthersCannotProbeValidators(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.Stop("n3")
		receipts, err := c.Submit("n1", c.Sign("bank", "remove", removeValidator("n2")))
		if err != nil || receipts[0].Reason != tx.WrongRole {
			t.Errorf("%v, %v", receipts, err)
		}
	})
}

// TestSwapInOneTransaction: Raft's configuration changes in steps, and each must leave a running majority.
func TestSwapInOneTransaction(t *testing.T) {
	t.Parallel()
	for _, leaves := range []string{"n1", "n2"} {
		synctest.Test(t, func(t *testing.T) {
			c := New(t, Options{Voters: 3, Entities: 1, ScriptClock: true})
			c.must(c.Lead("n1"))
			c.join("n1", "n4", "Beijing")
			c.Stop("n3")
			// A node that is removed may not learn the outcome.
			_, _ = c.Submit("n4", c.Sign("ministry", "swap", removeValidator(leaves), setValidator(c.Validator("n4", "Beijing", 1, true))))
			time.Sleep(10 * time.Second)
			c.Stop(leaves)
			c.pay("n4", "after")
			if s := c.Nodes["n4"].Status(); !s.Voter || len(s.Pending) > 0 {
				t.Errorf("without %s: %+v", leaves, s)
			}
		})
	}
}

// TestPowerCutDuringRemoval: the ledger has dropped a voter that Raft still needs when all lose power.
func TestPowerCutDuringRemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 2, Entities: 1, ScriptClock: true})
		c.must(c.Lead("n1"))
		c.pay("n1", "before")
		c.Nodes["n1"].Storing.Store(int64(100 * time.Millisecond))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		n1, raw := c.Nodes["n1"].Node, c.Sign("ministry", "remove", removeValidator("n2"))
		go func() { _, _ = n1.Submit(ctx, [][]byte{raw}) }()
		for len(n1.Validators()) == 2 {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(10 * time.Millisecond) // the new list reaches the disk
		c.Crash("n1")
		c.Crash("n2")
		c.Nodes["n1"].Storing.Store(0)
		c.Start("n1")
		c.Start("n2")
		c.pay("n1", "after")
	})
}

// TestIntroductionOlderThanAVote: a node hears a voter that its introduction still lists without a vote.
func TestIntroductionOlderThanAVote(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 1, Entities: 1, ScriptClock: true})
		c.join(c.Leader(), "n2", "Shanghai")
		c.accepts("n1", c.Sign("ministry", "admit-n3", setValidator(c.Validator("n3", "Beijing", 1, false))))
		c.Add("n3", 1).Introduced = c.Nodes["n1"].Validators()
		c.Nodes["n3"].Full.Store(true) // a node keeps its introduction until it is ready
		c.Start("n3")
		c.Level(2)
		c.accepts("n1", c.Sign("ministry", "promote", setValidator(c.Validator("n2", "Shanghai", 1, true))))
		c.Level(3)
		c.Wire.Leave("n3") // its peers have to connect again
		time.Sleep(2 * time.Second)
		c.Nodes["n3"].Full.Store(false)
		time.Sleep(10 * time.Second)
		if s := c.Nodes["n3"].Status(); !s.Serving {
			t.Error(s.Problem)
		}
	})
}
