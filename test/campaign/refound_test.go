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

	"carbonledger/cli/local"
	"carbonledger/test/process"
	"carbonledger/tx"
)

var records = flag.Int("records", 2000, "how many transactions a ledger has before a majority is lost")

// fill books so many transactions, as fast as the network takes them.
func (n *network) fill(count int) {
	n.T.Helper()
	const batch = 256
	bank, c := n.Keys("bank"), n.Client("bank", n.Validators...)
	var work sync.WaitGroup
	next := make(chan int)
	for range 8 {
		work.Go(func() {
			for first := range next {
				raws := make([][]byte, 0, batch)
				for i := first; i < min(first+batch, count); i++ {
					raws = append(raws, n.deposit(bank, "entity-1", 1))
				}
				ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
				if _, err := c.Submit(ctx, raws); err != nil {
					n.T.Errorf("fill the ledger: %v", err)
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
	n.T.Helper()
	c := &clerk{n: n, dir: n.Path("payments")}
	if err := os.Mkdir(c.dir, 0o755); err != nil {
		n.T.Fatal(err)
	}
	ctx, end := context.WithCancel(context.Background())
	c.end = end
	n.T.Cleanup(c.stop)
	keys := n.Keys("bank")
	c.work.Go(func() {
		every(ctx, 20*time.Millisecond, func() {
			c.paid += int64(len(c.ids) + 1)
			raw := n.deposit(keys, "entity-2", tx.Fen(len(c.ids)+1))
			id, err := tx.TransactionID(n.Founding.Hash, raw)
			path := filepath.Join(c.dir, fmt.Sprintf("%06d", len(c.ids)))
			if err == nil {
				err = os.WriteFile(path, raw, 0o644)
			}
			if err == nil {
				err = os.Rename(path, path+".tx")
			}
			if err != nil {
				n.T.Error(err)
				end()
				return
			}
			c.ids = append(c.ids, id)
		})
	})
	c.work.Go(func() {
		for ctx.Err() == nil {
			// What fails is sent again by the next one.
			out, _ := exec.CommandContext(ctx, process.Program(), c.submit("1s", at)...).CombinedOutput()
			if crash := local.Crash(out); crash != "" {
				n.T.Errorf("submit panicked or raced:\n%s", crash)
			}
		}
	})
	return c
}

func (c *clerk) submit(timeout string, at []*validator) []string {
	args := []string{"submit", c.dir, "--journal", c.n.Path("journal"), "--timeout", timeout}
	for _, v := range at {
		args = append(args, "--api", v.API)
	}
	return args
}

func (c *clerk) stop() {
	c.end()
	c.work.Wait()
}

// settle sends the rest, and looks whether each payment was booked exactly once.
func (c *clerk) settle(at *validator) {
	c.n.T.Helper()
	c.stop()
	c.n.command(c.submit(process.Patience.String(), []*validator{at})...)
	c.n.Kill(at)
	v, err := c.n.left(at).View()
	if err != nil {
		c.n.T.Fatal(err)
	}
	defer v.Close()
	for i, id := range c.ids {
		if r, ok, err := v.Receipt(id); err != nil || !ok || r.Reason != tx.Accepted {
			c.n.T.Errorf("payment %d: %+v %v %v", i, r, ok, err)
		}
	}
	money, _, _, err := v.MoneyAt(v.Head().Height, "entity-2", "", 1)
	if err != nil || len(money) != 1 || int64(money[0].Amount) != c.paid {
		c.n.T.Errorf("entity-2 has %v after %d payments over %d fen: %v", money, len(c.ids), c.paid, err)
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
	n := start(t, process.Options{Sites: process.FiveSites()})
	left, lost := n.At("Beijing")[0], append(n.At("Wuhan"), n.At("Shanghai")...)
	if n.Leader() == left { // the leader must burn too
		n.MoveLeader()
	}
	n.fill(*records)
	l, clerk := n.begin(n.Validators...), n.clerk(lost...)
	l.awaitReceipts(100, n.Validators...)
	l.awaitReplicated(left.Site)
	n.links.Cut(left.Site)
	process.HoldFault(time.Second)
	l.awaitReceipts(1, lost...)
	n.Kill(lost...)
	l.stop()
	n.Kill(left)

	before := l.compare(n.left(left))
	planned := time.Now()
	r := n.plan(left)
	began := time.Now()
	n.apply(r, left)
	applied := time.Now()
	n.Start(left)
	n.takes(left)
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
