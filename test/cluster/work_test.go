package cluster

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

// onEachVersion runs a test on a cluster that n1 leads, with a quota in KiB for every party.
func onEachVersion(t *testing.T, quota int, test func(*testing.T, *Cluster)) {
	t.Parallel()
	for version := uint32(1); version <= state.ProtocolVersion; version++ {
		if version > 1 && version < longtest.Size[uint32](state.ProtocolVersion, 2) {
			continue // the sample is the oldest and the newest version
		}
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := New(t, Options{Voters: 3, Entities: 2, NoConservation: true, Found: func(f *tx.Founding) {
					f.ProtocolVersion = version
					for _, name := range []string{"quota.entity", "quota.office"} {
						f.Parameters = append(f.Parameters, tx.SetParameter{Name: name, From: 20000101, Value: fmt.Sprint(quota)})
					}
				}})
				c.must(c.Lead("n1"))
				test(t, c)
			})
		})
	}
}

// costlyApprovals are small transactions of the bank, each of which carries out 3,000 operations and is then refused.
func (c *Cluster) costlyApprovals(count int) (raws [][]byte) {
	keys := c.Keys("bank")
	changes := marketOperations(&tx.ChangeAccount{Party: "bank", Contact: "a"}, &tx.ChangeAccount{Party: "bank", Contact: "b"})
	prepare := &tx.Prepare{Operations: append(slices.Repeat(changes, 1500), deposit(-1))}
	r, err := c.Submit("n1", c.SignBy("bank", "prepare", keys[:1], marketOperations(prepare)...))
	c.must(err)
	for i := range count {
		raws = append(raws, c.SignBy("bank", fmt.Sprint("approve", i), keys[1:], marketOperations(&tx.Approve{Prepared: r[0].Id})...))
	}
	return raws
}

func overQuota(err error) bool {
	_, ok := errors.AsType[*consensus.Later](err)
	return ok && !errors.Is(err, consensus.ErrUnknownOutcome)
}

func TestQuotaCountsWork(t *testing.T) {
	longtest.Slow(t)
	onEachVersion(t, 96, func(t *testing.T, c *Cluster) {
		raws := c.costlyApprovals(150) // their bytes fit the quota
		_, err := c.Submit("n2", raws...)
		later, ok := errors.AsType[*consensus.Later](err)
		if !ok || !errors.Is(err, consensus.ErrUnknownOutcome) {
			t.Fatalf("a request that needs several hours' work: %v", err)
		}
		executed := int(c.Nodes["n1"].Ledger().Head().Transactions) - 1
		if later.Executed() != executed {
			t.Errorf("%d transactions were executed: %v", executed, err)
		}
		receipts, err := c.Submit("n3", raws[:executed]...)
		c.must(err)
		if work := receipts[0].Work * int64(executed); work < 50_000 || work > 4*96<<10 {
			t.Errorf("%d approvals used %d units", executed, work)
		}
		time.Sleep(later.After)
		if _, err := c.Submit("n2", raws[:executed+1]...); err != nil {
			t.Errorf("after %v: %v", later.After, err)
		}
	})
}

func TestRefusedRequestCostsNoQuota(t *testing.T) {
	longtest.Slow(t)
	const quota = 16
	onEachVersion(t, quota, func(t *testing.T, c *Cluster) {
		deposits := func(prefix string) (raws [][]byte) {
			for i := range 100 {
				raws = append(raws, c.Sign("bank", fmt.Sprintf("%s%03d", prefix, i), deposit(1)))
			}
			return raws
		}
		for _, at := range []string{"n1", "n2"} {
			if _, err := c.Submit(at, deposits("a")...); !overQuota(err) {
				t.Fatalf("more than the quota at %s: %v", at, err)
			}
			if _, err := c.Submit(at, append(deposits("b")[:40], c.give("nobody", 0))...); err == nil {
				t.Fatalf("%s accepts an unknown party", at)
			}
		}
		raws, booked := deposits("c"), 0
		for _, raw := range raws {
			if _, err := c.Submit("n2", raw, raw); err == nil {
				booked++
			}
		}
		if want := quota << 10 / len(raws[0]); booked != want {
			t.Errorf("%d deposits were booked, want %d", booked, want)
		}
	})
}

func TestBlocksAreSharedByWork(t *testing.T) {
	longtest.Slow(t)
	onEachVersion(t, 0, func(t *testing.T, c *Cluster) {
		raws := c.costlyApprovals(25)
		_, err := c.Submit("n1", raws[0])
		c.must(err)
		c.Wire.Mute("report", true) // no block lands
		receipts := make(chan []tx.Receipt)
		for request := range slices.Chunk(raws[1:], 8) {
			go func() {
				r, err := c.Submit("n1", request...)
				if err != nil {
					t.Error(err)
				}
				receipts <- r
			}()
		}
		time.Sleep(100 * time.Millisecond)
		time.AfterFunc(100*time.Millisecond, func() { c.Wire.Mute("report", false) })
		other, err := c.Submit("n1", c.give("e0", 0))
		c.must(err)
		var ahead int64
		for _, r := range slices.Concat(<-receipts, <-receipts, <-receipts) {
			if r.Height <= other[0].Height {
				ahead += r.Work
			}
		}
		if ahead > state.MaxBlockWork {
			t.Errorf("another party waited for %d units", ahead)
		}
	})
}

// exhaust sends a party's transactions until one is refused for the quota, or by the dry run for an allowance.
func (c *Cluster) exhaust(nth func(reference string) []byte) {
	c.t.Helper()
	for i := range 1000 {
		_, err := c.Submit("n1", nth(fmt.Sprint(c.Nodes["n1"].Ledger().Head().Height, "-", i)))
		if no, ok := errors.AsType[*tx.Rejection](err); overQuota(err) || ok && no.Reason == tx.UnknownOrder {
			return
		}
		c.must(err)
	}
	c.t.Fatal("no quota applies")
}

// A thief uses up the quota, and then the allowance of the stolen key.
func TestKeyIsRevokedBeyondTheQuota(t *testing.T) {
	longtest.Slow(t)
	onEachVersion(t, 4, func(t *testing.T, c *Cluster) {
		keys, stolen := c.Keys("bank"), c.Key("stolen")
		proven, err := tx.ProveKey(c.Domain, "bank", stolen)
		c.must(err)
		c.accepts("n1", c.Sign("bank", "add", marketOperations(&tx.AddKey{Key: proven})...))
		prepare := func(key tx.PrivateKey) []tx.Operation {
			return marketOperations(&tx.Prepare{Operations: marketOperations(&tx.RevokeKey{Key: key.Public()})})
		}
		for _, ops := range [][]tx.Operation{{deposit(1)}, prepare(keys[0])} {
			c.exhaust(func(r string) []byte { return c.SignBy("bank", r, []tx.PrivateKey{stolen}, ops...) })
		}
		if _, err := c.Submit("n2", c.Sign("bank", "mixed", marketOperations(&tx.RevokeKey{Key: stolen.Public()})[0], deposit(1))); !overQuota(err) {
			t.Errorf("a deposit behind a revocation: %v", err)
		}
		replacement, err := tx.ProveKey(c.Domain, "bank", c.Key("replacement"))
		c.must(err)
		c.accepts("n2", c.Sign("bank", "replace", marketOperations(&tx.AddKey{Key: replacement})...))
		r, err := c.Submit("n2", c.SignBy("bank", "prepare", keys[:1], prepare(stolen)...))
		c.must(err)
		c.accepts("n3", c.SignBy("bank", "approve", keys[1:], marketOperations(&tx.Approve{Prepared: r[0].Id})...))
	})
}

// A runaway program uses up the quota, and keeps withdrawing orders that it could not place.
func TestOrderIsWithdrawnBeyondTheQuota(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newClockDay(t)
		c.must(c.Lead("n1"))
		time.Sleep(time.Until(marketTime(time.Second)))
		c.accepts("n1", c.Sign("e0", "sell", marketOperations(&tx.PlaceOrder{
			Reference: "sell", Day: marketDay, Instrument: "CEA23", Side: tx.Sell, Price: 7950, Tonnes: 10_000,
		})...))
		unknown := marketOperations(&tx.WithdrawOrder{Reference: "never placed"})
		for _, count := range []int{2000, 100, 1} {
			c.exhaust(func(r string) []byte { return c.Sign("e0", r, slices.Repeat(unknown, count)...) })
		}
		withdraw := c.Sign("e0", "withdraw", marketOperations(&tx.WithdrawOrder{Reference: "sell"})...)
		if r, err := c.Submit("n2", c.Sign("e0", "too-late", unknown...), withdraw); err != nil || r[1].Reason != tx.Accepted {
			t.Errorf("a withdrawal behind one that fails: %v, %v", r, err)
		}
	})
}

// Refusals cost no quota, but a key cannot have large transactions checked in vain without end.
func TestRefusedBytesAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(t, Options{Voters: 1, Entities: 1})
		c.must(c.Lead("n1"))
		falseProof := marketOperations(&tx.AddKey{Key: tx.ProvenKey{Key: c.Key("new").Public(), Proof: make([]byte, 64)}})
		padding := slices.Repeat([]tx.Operation{deposit(1e15)}, 1900)
		raw := c.Sign("bank", "false", append(padding, falseProof...)...)
		for sent := 0; ; sent += len(raw) {
			if _, err := c.Submit("n1", raw); errors.Is(err, consensus.ErrOverloaded) {
				break
			} else if err == nil || sent > 8<<20 {
				t.Fatalf("after %d bytes: %v", sent, err)
			}
		}
		c.pay("n1", "small")
		time.Sleep(time.Second)
		c.accepts("n1", c.Sign("bank", "large", slices.Repeat([]tx.Operation{deposit(1)}, 1900)...))
	})
}
