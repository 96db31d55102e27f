package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/amount"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// siteLoss is what happened when a site lost power.
type siteLoss struct {
	site  string
	day   tx.Day
	nodes []*localnet.Node
	// killed is when the last process had ended; outage how long after that the
	// next transactions were acknowledged. Guarded by mu.
	mu     sync.Mutex
	killed time.Time
	outage time.Duration
}

// acknowledged notes the first acknowledgment after the loss.
func (l *siteLoss) acknowledged(at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.killed.IsZero() && l.outage == 0 && at.After(l.killed) {
		l.outage = at.Sub(l.killed)
	}
}

// loseSite ends every process of the leader's site with SIGKILL while a step is
// being submitted.
func (d *demo) loseSite(ctx context.Context, step scenario.Step) error {
	find, cancel := context.WithTimeout(ctx, localnet.StartDeadline)
	defer cancel()
	// Of three cities one may be dark. Another one that a visitor left so has its power back now.
	done, err := d.lightUp()
	if err != nil {
		return err
	}
	defer done()
	leader, err := d.net.Leader(find)
	if err != nil {
		return err
	}
	d.loss.site, d.loss.day, d.loss.nodes = leader.Site, step.Day, d.net.At(leader.Site)
	var names []string
	for _, n := range d.loss.nodes {
		names = append(names, n.Name)
	}
	submitted := make(chan error, 1)
	go func() { submitted <- d.submit(ctx, step) }()
	killAll(d.loss.nodes)
	d.loss.mu.Lock()
	d.loss.killed = time.Now()
	d.loss.mu.Unlock()
	d.say("%s: %s loses power: %s killed; %s was the leader", step.Day, leader.Site, strings.Join(names, " and "), leader.Name)
	d.tell("%s lost power: %d validators are down, including the leader.", leader.Site, len(names))
	if err := <-submitted; err != nil {
		return err
	}
	d.tell("Trading resumed after %.1f s, without %s.", d.loss.outage.Seconds(), leader.Site)
	return nil
}

// killAll ends nodes at once, as a power cut does.
func killAll(nodes []*localnet.Node) {
	var all sync.WaitGroup
	for _, n := range nodes {
		all.Go(n.Process.Load().Kill)
	}
	all.Wait()
}

// restoreSite starts the lost processes again. Trading does not wait for them.
func (d *demo) restoreSite() error {
	done, err := d.lightUp()
	done()
	if err != nil {
		return err
	}
	if len(d.loss.nodes) > 0 {
		d.say("%s has power again", d.loss.site)
		d.tell("%s is on again and is catching up.", d.loss.site)
	}
	return nil
}

// lookupBatch is how many receipts one request looks up.
const lookupBatch = 1000

// countLost asks the nodes that lost power, or the first node where none did,
// for every transaction that was acknowledged.
func (d *demo) countLost(ctx context.Context) (lost int, err error) {
	nodes := d.loss.nodes
	if len(nodes) == 0 {
		nodes = d.net.Validators[:1]
	}
	for _, n := range nodes {
		if err := d.net.WaitServing(ctx, n); err != nil {
			return 0, err
		}
		missing, err := d.missingAt(ctx, n)
		if err != nil {
			return 0, err
		}
		lost += missing
	}
	return lost, nil
}

func (d *demo) missingAt(ctx context.Context, n *localnet.Node) (int, error) {
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{n.API}, AllowStale: true})
	if err != nil {
		return 0, err
	}
	c.SetMinHeight(d.client.MinHeight())
	what := "receipts at " + n.Name
	if d.screen != nil {
		what = fmt.Sprintf("Looking up all %s transactions at %s", amount.Grouped(int64(len(d.played))), n.Name)
	}
	bar := d.progress(what)
	defer bar.End()
	missing := 0
	for done := 0; done < len(d.played); {
		batch := d.played[done:min(done+lookupBatch, len(d.played))]
		heights, err := blockHeights(ctx, c, batch)
		if err != nil {
			return 0, errors.Join(fmt.Errorf("ask %s for receipts: %w", n.Name, err), c.Close())
		}
		for i, height := range heights {
			if height != batch[i].height {
				missing++
			}
		}
		done += len(heights)
		bar.Set(uint64(done), uint64(len(d.played)))
	}
	return missing, c.Close()
}

// blockHeights returns the block heights of the first transactions of a batch, at least one. A missing one has 0.
func blockHeights(ctx context.Context, c *api.Client, batch []acknowledged) ([]uint64, error) {
	in := &api.GetReceiptRequest{Id: batch[0].id}
	for _, t := range batch[1:] {
		in.MoreIds = append(in.MoreIds, t.id)
	}
	out, err := c.GetReceipt(ctx, in)
	if err != nil {
		return nil, err
	}
	return append([]uint64{out.Block}, out.MoreBlocks...), nil
}
