//go:build unix

package process

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// loadInterval is the shortest time between two deposits. It leaves processor time to the test.
const loadInterval = 10 * time.Millisecond

// Load deposits one fen after another into the account of entity-1, and keeps every receipt. A deposit without an
// answer is sent again until it has one, so after Stop the account has gained one fen for each receipt.
type Load struct {
	n        *Network
	stopping atomic.Bool
	done     chan struct{}

	mu       sync.Mutex
	receipts []tx.Receipt
}

// StartLoad starts a load on the given validators, by default all. It ends with the test at the latest.
func (n *Network) StartLoad(at ...*Validator) *Load {
	n.T.Helper()
	t, l := n.T, &Load{n: n, done: make(chan struct{})}
	keys, client := n.Keys("bank"), n.Client("", at...)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer close(l.done)
		tick := time.NewTicker(loadInterval)
		defer tick.Stop()
		for ; ctx.Err() == nil && !l.stopping.Load(); <-tick.C {
			if err := l.deposit(ctx, client, keys); err != nil && ctx.Err() == nil {
				t.Errorf("the load's deposit failed: %v", err)
				return
			}
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-l.done
		// A test that lost a precondition never reached its own check, and a second run must not hide a lost receipt.
		if t.Skipped() {
			n.WantReceipts(l.Receipts())
		}
	})
	return l
}

func (l *Load) deposit(ctx context.Context, client *api.Client, keys []tx.PrivateKey) error {
	raw, err := tx.NewTransaction(l.n.Founding.Hash, l.n.Body("bank", Deposit("entity-1", 1)), keys...)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	for {
		receipts, err := client.Submit(ctx, [][]byte{raw})
		switch {
		case err == nil && receipts[0].Reason == tx.Accepted:
			l.mu.Lock()
			defer l.mu.Unlock()
			l.receipts = append(l.receipts, receipts[0])
			return nil
		case err == nil:
			return receipts[0].Rejection()
		case ctx.Err() != nil || !errors.Is(err, api.ErrUnknownOutcome) && !errors.Is(err, api.ErrWithoutEffect):
			return err
		}
	}
}

// Receipts returns the receipts so far.
func (l *Load) Receipts() []tx.Receipt {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.receipts)
}

// AwaitReceipts waits for the receipts of count deposits that are submitted from now on.
func (l *Load) AwaitReceipts(count int) {
	l.n.T.Helper()
	want := len(l.Receipts()) + 1 + count // one may be on its way
	Until(l.n.T, "more receipts", func() error {
		select {
		case <-l.done:
			l.n.T.Fatal("the load has ended")
		default:
		}
		if have := len(l.Receipts()); have < want {
			return fmt.Errorf("%d are missing", want-have)
		}
		return nil
	})
}

// Stop waits for the receipt of the last deposit, and returns all receipts.
func (l *Load) Stop() []tx.Receipt {
	l.stopping.Store(true)
	<-l.done
	return l.Receipts()
}

// WantKept stops the load, checks that every active validator has every receipt, and returns the receipts.
func (l *Load) WantKept() []tx.Receipt {
	l.n.T.Helper()
	receipts := l.Stop()
	l.n.WantReceipts(receipts)
	return receipts
}

// WantReceipts checks that each of the validators, by default the active ones, returns these receipts unchanged. A lost
// receipt is never retried, and neither is a test whose receipts cannot be checked.
func (n *Network) WantReceipts(receipts []tx.Receipt, at ...*Validator) {
	n.T.Helper()
	checked := false
	defer func() {
		if !checked {
			n.T.Error("the receipts could not be checked")
		}
	}()
	at = n.orActive(at)
	// A validator that serves may trail the others by a few blocks.
	var newest uint64
	for _, v := range at {
		newest = max(newest, n.AwaitStatus(v, "serves", func(s *api.StatusResponse) bool { return s.Serving }).Head.Height)
	}
	for _, v := range at {
		n.AwaitStatus(v, "catches up", func(s *api.StatusResponse) bool { return s.Head.Height >= newest })
		client := n.Client("auditor", v)
		for i := range receipts {
			answer := Await(n.T, "a receipt from "+v.Name, func() (*api.GetReceiptResponse, error) {
				ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
				defer cancel()
				return client.GetReceipt(ctx, &api.GetReceiptRequest{Id: receipts[i].Id})
			})
			if !answer.Found || !answer.Receipt.Equal(&receipts[i]) {
				n.T.Errorf("%s lost receipt %d of %d: it was %v, and is now %v", v.Name, i+1, len(receipts), receipts[i], answer)
				break
			}
		}
	}
	checked = len(at) > 0 || len(receipts) == 0
}
