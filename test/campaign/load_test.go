//go:build linux

package campaign

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// fact is something that a client was told. It is kept if the ledger that is left says the same.
type fact struct {
	kind string
	at   time.Time
	// height, or size of the log, that it speaks of.
	height, size uint64
	kept         func(*state.View) (bool, error)
}

// Kinds of facts.
const (
	receipts    = "receipts"
	queries     = "queries"
	events      = "events"
	checkpoints = "checkpoints"
)

var kinds = []string{receipts, queries, events, checkpoints}

// load is what clients do at a network, and all that they were told.
type load struct {
	n    *network
	ctx  context.Context
	end  context.CancelFunc
	work sync.WaitGroup

	mu    sync.Mutex
	facts []fact
	// receipted is when each receipt came, in order.
	receipted []moment
	// paid are the payments that were sent, whatever came of them.
	paid []tx.ID
}

// moment is when a receipt came, from which validator, and after how long.
type moment struct {
	at   time.Time
	took time.Duration
	from *validator
}

var pause = flag.Duration("pause", 20*time.Millisecond, "time between two payments of one client; readers pause in proportion")

// payers at each validator pay into one account, one fen after the other.
const payers = 1

// begin has clients at each of these validators: they pay, ask for the account's money, follow
// the blocks and fetch checkpoints, until stop.
func (n *network) begin(at ...*validator) *load {
	n.t.Helper()
	l := &load{n: n}
	l.ctx, l.end = context.WithCancel(context.Background())
	n.t.Cleanup(l.stop)
	bank, began := n.keys("bank"), time.Now().UnixMilli()
	for place, v := range at {
		for i := range payers {
			c, k := n.client("bank", v), 0
			l.every(*pause, func() {
				l.pay(c, v, n.sign("bank", fmt.Sprintf("%x-%d-%d-%x", began, place, i, k), bank, deposit("entity-1", 1)))
				k++
			})
		}
		reader, follower := n.client("auditor", v), n.client("auditor", v)
		l.every(*pause*5/2, func() { l.ask(reader) })
		l.every(*pause*5, func() { l.fetch(v) })
		l.work.Go(func() { l.follow(follower) })
	}
	return l
}

func (l *load) every(interval time.Duration, do func()) {
	l.work.Go(func() {
		for l.ctx.Err() == nil {
			next := time.Now().Add(interval)
			do()
			awaitPast(next)
		}
	})
}

// times are those of the receipts that clients of a site have so far.
func (l *load) times(site string) (all []time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range l.receipted {
		if m.from.site == site {
			all = append(all, m.took)
		}
	}
	return all
}

// last is when the last receipt came, and how many there are.
func (l *load) last() (at time.Time, count int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if count = len(l.receipted); count > 0 {
		at = l.receipted[count-1].at
	}
	return at, count
}

// awaitConfirmed waits for a receipt of a payment that is submitted from now on, from a validator of one of the sites.
// The arrival time of a receipt would not do: a stalled validator sends receipts long after the commit.
func (l *load) awaitConfirmed(sites ...string) {
	l.n.t.Helper()
	since := time.Now()
	process.Await(l.n.t, fmt.Sprint("a new receipt from ", sites), func() (any, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if !slices.ContainsFunc(l.receipted, func(m moment) bool { return m.at.Add(-m.took).After(since) && slices.Contains(sites, m.from.site) }) {
			return nil, errors.New("none yet")
		}
		return nil, nil
	})
}

// awaitReplicated waits until clients were told facts of every kind, and a site has their blocks.
func (l *load) awaitReplicated(site string) {
	l.n.t.Helper()
	process.Await(l.n.t, "facts of every kind", func() (any, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, kind := range kinds {
			if !slices.ContainsFunc(l.facts, func(f fact) bool { return f.kind == kind }) {
				return nil, fmt.Errorf("no %s yet", kind)
			}
		}
		return nil, nil
	})
	l.awaitConfirmed(site)
}

// stop ends the clients. What they were not told by then they never are.
func (l *load) stop() {
	l.end()
	l.work.Wait()
}

func (l *load) told(f fact) {
	f.at = time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.facts = append(l.facts, f)
}

// void: it was above what a later refounding kept.
func (f *fact) void(all []refounding) bool {
	return slices.ContainsFunc(all, func(r refounding) bool {
		return f.at.Before(r.planned) && (f.height > r.Kept.Height || f.size > r.Kept.LogSize)
	})
}

// longest is the longest time without a receipt since a moment.
func (l *load) longest(since time.Time) (gap time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range l.receipted {
		if m.at.After(since) {
			gap, since = max(gap, m.at.Sub(since)), m.at
		}
	}
	return gap
}

// booked is how many of the payments the ledger has.
func (l *load) booked(ledger *state.Ledger) (count int64) {
	l.n.t.Helper()
	v, err := ledger.View()
	if err != nil {
		l.n.t.Fatal(err)
	}
	defer v.Close()
	for _, id := range l.paid {
		r, ok, err := v.Receipt(id)
		if err != nil {
			l.n.t.Fatal(err)
		}
		if ok && r.Reason == tx.Accepted {
			count++
		}
	}
	return count
}

// pay submits one transaction. Where it gets no receipt, nobody was told anything.
func (l *load) pay(c *api.Client, from *validator, raw []byte) {
	id, err := tx.TransactionID(l.n.founding.Hash, raw)
	if err != nil {
		panic(err)
	}
	l.mu.Lock()
	l.paid = append(l.paid, id)
	l.mu.Unlock()
	began := time.Now()
	got, err := c.Submit(l.ctx, [][]byte{raw})
	if err != nil {
		return
	}
	r, took := got[0], time.Since(began)
	l.mu.Lock()
	l.receipted = append(l.receipted, moment{time.Now(), took, from})
	l.mu.Unlock()
	l.told(fact{kind: receipts, height: r.Height, kept: func(v *state.View) (bool, error) {
		left, ok, err := v.Receipt(tx.ID(r.Id))
		return ok && left.Equal(&r), err
	}})
}

// ask reads how much money the account has.
func (l *load) ask(c *api.Client) {
	out, err := c.ListMoney(l.ctx, &api.ListMoneyRequest{Party: "entity-1", Limit: 1})
	if err != nil || len(out.Money) == 0 {
		return
	}
	height, money := out.Page.Height, out.Money[0]
	l.told(fact{kind: queries, height: height, kept: func(v *state.View) (bool, error) {
		if height > v.Head().Height {
			return false, nil
		}
		left, _, _, err := v.MoneyAt(height, "entity-1", "", 1)
		return len(left) == 1 && left[0].Equal(&money), err
	}})
}

// follow hears of each block from now on.
func (l *load) follow(c *api.Client) {
	for l.ctx.Err() == nil {
		if head, err := c.Head(l.ctx); err == nil {
			_ = c.EachBlock(l.ctx, max(head.Height, 1), 0, true, l.hear) // begins anew until the load ends
		}
	}
}

func (l *load) hear(b *tx.BlockRecord) error {
	heard := *b
	l.told(fact{kind: events, height: b.Height, kept: func(v *state.View) (bool, error) {
		left, ok, err := v.Block(heard.Height)
		return ok && left.Equal(&heard), err
	}})
	return nil
}

// fetch reads the checkpoint that a validator publishes.
func (l *load) fetch(of *validator) {
	c, err := l.n.checkpoint(l.ctx, of)
	if err != nil {
		return
	}
	l.told(fact{kind: checkpoints, size: c.Size, kept: func(v *state.View) (bool, error) {
		if c.Size > v.LogSize() {
			return false, nil
		}
		root, err := proof.Root(c.Size, v.Nodes)
		return root == c.Root, err
	}})
}
