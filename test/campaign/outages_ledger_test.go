//go:build linux

package campaign

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// ledgerCluster is carbonledger in TestOutages.
type ledgerCluster struct {
	n    *network
	bank []tx.PrivateKey

	mu       sync.Mutex
	receipts []tx.Receipt
}

func startLedgerCluster(t *testing.T, primary string) cluster {
	o := defaultTiming(process.FiveSites())
	o.PrimarySite = primary
	n := start(t, o)
	c := &ledgerCluster{n: n, bank: n.Keys("bank")}
	t.Cleanup(c.wantReceiptsKept)
	return c
}

// wantReceiptsKept looks every receipt up on the disk of a validator, after all have reached the same hash.
func (c *ledgerCluster) wantReceiptsKept() {
	n := c.n
	if n.T.Failed() {
		return
	}
	n.AwaitSame()
	n.Kill(n.Validators...)
	view, err := n.left(n.Validators...).View()
	must(n.T, err)
	defer view.Close()
	for _, given := range c.receipts {
		kept, found, err := view.Receipt(tx.ID(given.Id))
		must(n.T, err)
		if !found || !kept.Equal(&given) {
			n.T.Fatalf("a receipt is lost: %v", given)
		}
	}
	n.T.Logf("all %d receipts are kept", len(c.receipts))
}

func (c *ledgerCluster) validators(members []int) (all []*validator) {
	for _, i := range members {
		all = append(all, c.n.Validators[i])
	}
	return all
}

func (c *ledgerCluster) leader() int           { return slices.Index(c.n.Validators, c.n.Leader()) }
func (c *ledgerCluster) start(members ...int)  { c.n.Start(c.validators(members)...) }
func (c *ledgerCluster) stop(members ...int)   { c.n.Stop(c.validators(members)...) }
func (c *ledgerCluster) kill(members ...int)   { c.n.Kill(c.validators(members)...) }
func (c *ledgerCluster) freeze(members ...int) { c.n.Pause(c.validators(members)...) }

func (c *ledgerCluster) writer(ctx context.Context, member int) write {
	return c.connect(ctx, api.ClientConfig{Addresses: []string{c.n.Validators[member].API}, NoMerging: true})
}

func (c *ledgerCluster) failoverWriter(ctx context.Context, first int) write {
	all := slices.Concat(c.n.Validators[first:], c.n.Validators[:first])
	return c.connect(ctx, api.ClientConfig{Addresses: strings.Split(process.Addresses(all...), ",")})
}

func (c *ledgerCluster) connect(ctx context.Context, config api.ClientConfig) write {
	config.Domain = c.n.Founding.Hash
	client, err := api.NewClient(config)
	must(c.n.T, err)
	context.AfterFunc(ctx, func() { _ = client.Close() })
	return func() error {
		got, err := client.Submit(ctx, [][]byte{c.n.deposit(c.bank, "entity-1", 1)})
		if err != nil {
			return err
		}
		if got[0].Reason != tx.Accepted {
			return got[0].Rejection()
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.receipts = append(c.receipts, got[0])
		return nil
	}
}
