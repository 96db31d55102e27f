//go:build linux

package campaign

import (
	"context"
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
	// unanswered are the payments that got an error instead of a receipt.
	unanswered [][]byte
}

// moment is when a receipt came, from which validator, and after how long.
type moment struct {
	at      time.Time
	took    time.Duration
	from    *validator
	receipt tx.Receipt
}

func (m moment) sent() time.Time { return m.at.Add(-m.took) }

var pause = flag.Duration("pause", 20*time.Millisecond, "time between two payments of one client; readers pause in proportion")

// begin has clients at each of these validators: they pay, ask for the account's money, follow
// the blocks and fetch checkpoints, until stop.
func (n *network) begin(at ...*validator) *load {
	n.T.Helper()
	l := &load{n: n}
	l.ctx, l.end = context.WithCancel(context.Background())
	n.T.Cleanup(func() {
		l.stop()
		// A test that lost a precondition never reached its comparison, and its second run must not hide a lost receipt.
		if n.T.Skipped() && len(n.refoundings) == 0 {
			n.links.Cut("")
			var given []tx.Receipt
			for _, m := range l.receipted {
				given = append(given, m.receipt)
			}
			n.WantReceipts(given)
		}
	})
	bank := n.Keys("bank")
	for _, v := range at {
		payer := n.Client("bank", v)
		l.every(*pause, func() { l.pay(payer, v, n.deposit(bank, "entity-1", 1)) })
		reader, follower := n.Client("auditor", v), n.Client("auditor", v)
		l.every(*pause*5/2, func() { l.ask(reader) })
		l.every(*pause*5, func() { l.fetch(v) })
		l.every(*pause, func() { l.follow(follower) })
	}
	return l
}

func (l *load) every(interval time.Duration, do func()) {
	l.work.Go(func() { every(l.ctx, interval, do) })
}

// deposit signs a payment with the bank's keys. Unlike Sign, any goroutine may call it.
func (n *network) deposit(bank []tx.PrivateKey, to string, fen tx.Fen) []byte {
	raw, err := tx.NewTransaction(n.Founding.Hash, n.Body("bank", process.Deposit(to, fen)), bank...)
	if err != nil {
		panic(err)
	}
	return raw
}

// times are those of the receipts that clients of a site have so far.
func (l *load) times(site string) (all []time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, m := range l.receipted {
		if m.from.Site == site {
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

// awaitReceipts waits until these validators together have given receipts for count payments that are sent from now on.
// The arrival time of a receipt would not do: a stalled validator sends receipts long after the commit.
func (l *load) awaitReceipts(count int, from ...*validator) {
	l.n.T.Helper()
	since := time.Now()
	process.Until(l.n.T, "new receipts", func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		have := 0
		for _, m := range l.receipted {
			if m.sent().After(since) && slices.Contains(from, m.from) {
				have++
			}
		}
		if have < count {
			return fmt.Errorf("%d of %d from %s", have, count, process.Addresses(from...))
		}
		return nil
	})
}

// awaitReplicated waits until clients were told facts of every kind, and a site has their blocks.
func (l *load) awaitReplicated(site string) {
	l.n.T.Helper()
	process.Await(l.n.T, "facts of every kind", func() (any, error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, kind := range kinds {
			if !slices.ContainsFunc(l.facts, func(f fact) bool { return f.kind == kind }) {
				return nil, fmt.Errorf("no %s yet", kind)
			}
		}
		return nil, nil
	})
	l.awaitReceipts(1, l.n.At(site)...)
}

// stop ends the clients. What they were not told by then they never are.
func (l *load) stop() {
	l.end()
	l.work.Wait()
}

// settle stops the clients and sends the payments without a receipt again, so that none is booked later.
func (l *load) settle() {
	l.n.T.Helper()
	l.stop()
	for some := range slices.Chunk(l.unanswered, 256) {
		l.n.Commit(some...)
	}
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
	l.n.T.Helper()
	v, err := ledger.View()
	if err != nil {
		l.n.T.Fatal(err)
	}
	defer v.Close()
	for _, id := range l.paid {
		r, ok, err := v.Receipt(id)
		if err != nil {
			l.n.T.Fatal(err)
		}
		if ok && r.Reason == tx.Accepted {
			count++
		}
	}
	return count
}

// pay submits one transaction. Where it gets no receipt, nobody was told anything.
func (l *load) pay(c *api.Client, from *validator, raw []byte) {
	id, err := tx.TransactionID(l.n.Founding.Hash, raw)
	if err != nil {
		panic(err)
	}
	l.mu.Lock()
	l.paid = append(l.paid, id)
	l.mu.Unlock()
	began := time.Now()
	got, err := c.Submit(l.ctx, [][]byte{raw})
	l.mu.Lock()
	if err != nil {
		l.unanswered = append(l.unanswered, raw)
		l.mu.Unlock()
		return
	}
	r := got[0]
	l.receipted = append(l.receipted, moment{time.Now(), time.Since(began), from, r})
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
	if head, err := c.Head(l.ctx); err == nil {
		_ = c.EachBlock(l.ctx, max(head.Height, 1), 0, true, l.hear) // the caller tries again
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
