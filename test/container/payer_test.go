//go:build container && linux

package container

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"carbonledger/node/api"
	"carbonledger/node/secure"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// payer deposits one fen after another. Unlike process.Load, it reaches the validators by host name and over TLS.
type payer struct {
	n        *process.Network
	paid     atomic.Int64
	stopping atomic.Bool
	// receipts may be read once done is closed.
	receipts []tx.Receipt
	done     chan struct{}
}

func startPayer(n *process.Network) *payer {
	p := &payer{n: n, done: make(chan struct{})}
	client, keys, ctx := p.client(n.Validators...), n.Keys("bank"), n.T.Context()
	go func() {
		defer close(p.done)
		for tick := time.Tick(50 * time.Millisecond); !p.stopping.Load(); <-tick {
			body := n.Body("bank", process.Deposit("entity-1", 1))
			if err := p.submit(ctx, client, must(tx.NewTransaction(n.Founding.Hash, body, keys...))); err != nil {
				n.T.Errorf("a payment failed: %v", err)
				return
			}
		}
	}()
	n.T.Cleanup(func() { <-p.done })
	return p
}

func (p *payer) client(at ...*process.Validator) *api.Client {
	config := api.ClientConfig{
		Trust: secure.Trust{Validators: p.n.Founding.Validators}, Domain: p.n.Founding.Hash,
		Party: "bank", Key: &p.n.Keys("bank")[0], Linearizable: true,
	}
	for _, v := range at {
		config.Addresses = append(config.Addresses, v.API)
	}
	client := must(api.NewClient(config))
	p.n.T.Cleanup(func() { _ = client.Close() })
	return client
}

// submit repeats a transaction until it has a receipt.
func (p *payer) submit(ctx context.Context, client *api.Client, raw []byte) error {
	ctx, cancel := context.WithTimeout(ctx, process.Patience)
	defer cancel()
	for {
		receipts, err := client.Submit(ctx, [][]byte{raw})
		switch {
		case err == nil && receipts[0].Reason == tx.Accepted:
			p.receipts = append(p.receipts, receipts[0])
			p.paid.Add(1)
			return nil
		case err == nil:
			return receipts[0].Rejection()
		case ctx.Err() != nil || !errors.Is(err, api.ErrUnknownOutcome) && !errors.Is(err, api.ErrWithoutEffect):
			return err
		}
	}
}

func (p *payer) awaitProgress() {
	p.n.T.Helper()
	want := p.paid.Load() + 5
	process.Until(p.n.T, "more payments", func() error {
		if paid := p.paid.Load(); paid < want {
			return fmt.Errorf("%d of %d have a receipt", paid, want)
		}
		return nil
	})
}

// wantExactlyOnce stops paying. Every validator must have every receipt, and a balance of one fen for each.
func (p *payer) wantExactlyOnce() {
	p.stopping.Store(true)
	<-p.done
	t, count := p.n.T, len(p.receipts)
	t.Logf("%d payments have a receipt.", count)
	for _, v := range p.n.Validators {
		client := p.client(v)
		for _, receipt := range p.receipts {
			answer := process.Await(t, "a receipt from "+v.Name, func() (*api.GetReceiptResponse, error) {
				ctx, cancel := context.WithTimeout(t.Context(), process.Patience)
				defer cancel()
				return client.GetReceipt(ctx, &api.GetReceiptRequest{Id: receipt.Id})
			})
			if !answer.Found || !answer.Receipt.Equal(&receipt) {
				t.Fatalf("%s lost the receipt %v", v.Name, receipt)
			}
		}
		p.n.AsAt([]*process.Validator{v}, "bank", "query", "money", "entity-1", "--json", "--timeout=2m").
			Want(0, fmt.Sprintf(`"yuan":"%d.%02d"`, count/100, count%100))
	}
}
