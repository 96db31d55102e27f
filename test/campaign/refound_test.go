//go:build linux

package campaign

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"carbonledger/test/process"
	"carbonledger/tx"
)

var records = flag.Int("records", 2000, "how many transactions a ledger has before a majority is lost")

// fill books so many transactions, as fast as the network takes them.
func (n *network) fill(count int) {
	n.t.Helper()
	const batch = 256
	bank, c := n.keys("bank"), n.client("bank", n.nodes...)
	var work sync.WaitGroup
	next := make(chan int)
	for range 8 {
		work.Go(func() {
			for first := range next {
				raws := make([][]byte, 0, batch)
				for i := first; i < min(first+batch, count); i++ {
					raws = append(raws, n.sign("bank", fmt.Sprintf("fill-%d", i), bank, deposit("entity-1", 1)))
				}
				ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
				if _, err := c.Submit(ctx, raws); err != nil {
					n.t.Errorf("fill the ledger: %v", err)
				}
				cancel()
			}
		})
	}
	for first := 0; first < count; first += batch {
		next <- first
	}
	close(next)
	work.Wait()
}

// takes waits until a validator gives a receipt for a new transaction.
func (n *network) takes(at *validator, reference string) {
	n.t.Helper()
	c, raw := n.client("bank", at), n.sign("bank", reference, n.keys("bank"), deposit("entity-1", 1))
	process.Await(n.t, "the register takes a transaction", func() (any, error) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		return c.Submit(ctx, [][]byte{raw})
	})
}

// clerk signs a payment to entity-2 every few moments and sends with one journal what has no
// receipt yet, over and over, as a clerk's script does.
type clerk struct {
	n    *network
	dir  string
	ids  []tx.ID
	paid int64
	end  context.CancelFunc
	work sync.WaitGroup
}

func (n *network) clerk(at ...*validator) *clerk {
	n.t.Helper()
	c := &clerk{n: n, dir: filepath.Join(n.dir, "payments")}
	if err := os.Mkdir(c.dir, 0o755); err != nil {
		n.t.Fatal(err)
	}
	ctx, end := context.WithCancel(context.Background())
	c.end = end
	n.t.Cleanup(c.stop)
	keys := n.keys("bank")
	c.work.Go(func() {
		for ctx.Err() == nil {
			next := time.Now().Add(20 * time.Millisecond)
			c.paid += int64(len(c.ids) + 1)
			raw := n.sign("bank", fmt.Sprintf("payment-%d", len(c.ids)), keys, deposit("entity-2", int64(len(c.ids)+1)))
			id, err := tx.TransactionID(n.founding.Hash, raw)
			path := filepath.Join(c.dir, fmt.Sprintf("%06d", len(c.ids)))
			if err == nil {
				err = os.WriteFile(path, raw, 0o644)
			}
			if err == nil {
				err = os.Rename(path, path+".tx")
			}
			if err != nil {
				n.t.Error(err)
				return
			}
			c.ids = append(c.ids, id)
			awaitPast(next)
		}
	})
	c.work.Go(func() {
		for ctx.Err() == nil {
			// What fails is sent again by the next one.
			_ = exec.CommandContext(ctx, program, c.submit("1s", at)...).Run()
		}
	})
	return c
}

func (c *clerk) submit(timeout string, at []*validator) []string {
	args := []string{"submit", c.dir, "--journal", filepath.Join(c.n.dir, "journal"), "--timeout", timeout}
	for _, v := range at {
		args = append(args, "--api", v.api)
	}
	return args
}

func (c *clerk) stop() {
	c.end()
	c.work.Wait()
}

// settle sends the rest, and looks whether each payment was booked exactly once.
func (c *clerk) settle(at *validator) {
	c.n.t.Helper()
	c.stop()
	c.n.command(c.submit("30s", []*validator{at})...)
	c.n.kill(at)
	v, err := c.n.left(at).View()
	if err != nil {
		c.n.t.Fatal(err)
	}
	defer v.Close()
	for i, id := range c.ids {
		if r, ok, err := v.Receipt(id); err != nil || !ok || r.Reason != tx.Accepted {
			c.n.t.Errorf("payment %d: %+v %v %v", i, r, ok, err)
		}
	}
	money, _, _, err := v.MoneyAt(v.Head().Height, "entity-2", "", 1)
	if err != nil || len(money) != 1 || int64(money[0].Amount) != c.paid {
		c.n.t.Errorf("entity-2 has %v after %d payments over %d fen: %v", money, len(c.ids), c.paid, err)
	}
}

// TestTwoSitesBurn: two of three sites are lost for ever under load, a second after the line to
// the third was cut. The register goes on from the third. What had a receipt and was there still
// has it; a clerk's journal sends again what was not.
func TestTwoSitesBurn(t *testing.T) {
	t.Parallel()
	for run := range *runs {
		t.Run(fmt.Sprint(run+1), twoSitesBurn)
	}
}

func twoSitesBurn(t *testing.T) {
	n := found(t, "Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing")
	left, lost := n.at("Beijing")[0], append(n.at("Wuhan"), n.at("Shanghai")...)
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	if n.leader() == left { // the leader burns too: else the others elect one first, and may tell nobody anything
		n.kill(left)
		n.start(left)
		n.awaitServing(left)
	}
	n.fill(*records)
	l, clerk := n.begin(n.nodes...), n.clerk(lost...)
	awaitPast(time.Now().Add(2 * time.Second))
	l.awaitReplicated(left.site)
	n.lines.cut(left.site)
	awaitPast(time.Now().Add(time.Second))
	l.awaitConfirmed("Wuhan", "Shanghai")
	n.kill(lost...)
	l.stop()
	n.kill(left)

	before := l.compare(n.left(left))
	planned := time.Now()
	r := n.plan(left)
	began := time.Now()
	n.apply(r, left)
	applied := time.Now()
	n.start(left)
	n.takes(left, "after-the-fire")
	t.Logf("%d transactions: plan and signatures %v, apply %v, writing %v after apply began",
		*records, began.Sub(planned), applied.Sub(began), time.Since(began))
	clerk.settle(left)
	t.Logf("%d payments with a journal", len(clerk.ids))
	after := l.compare(n.left(left))
	for _, kind := range kinds {
		// The clerk's journal sends again what was lost, so that some answers come true after all.
		if b, a := before[kind], after[kind]; b.told != a.told || a.lost > b.lost || b.told == b.lost {
			t.Errorf("%s: before %+v, after the refounding %+v", kind, b, a)
		}
		t.Logf("%s: %d told, %d were only at the lost sites", kind, after[kind].told, after[kind].lost)
	}
	if before[receipts].lost == 0 {
		t.Error("nothing was lost: the fire came too early")
	}
}
