package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/worstcase"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/node/api"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

const (
	// floodCalls is how many of its worst transactions the flooding party keeps waiting.
	floodCalls        = 12
	depositsPerSecond = 40
)

// floodResult is what another party notices while one role sends its worst input as fast as the network takes it.
type floodResult struct {
	Role       string  `json:"role"`
	Case       string  `json:"case"`
	Work       int64   `json:"work"`
	Deposits   int     `json:"deposits"`
	DepositP50 float64 `json:"deposit_p50_ms"`
	DepositP99 float64 `json:"deposit_p99_ms"`
}

// caseNetwork is a worstcase.Network of real validators. It has a script clock, so no quota slows a flood down.
type caseNetwork struct {
	ctx     context.Context
	dir     string
	nodes   int
	network *localnet.Network
	client  *api.Client
}

func (n *caseNetwork) Found(f tx.Founding) (_ tx.Founding, err error) {
	o := localnet.Options{
		Dir: n.dir, Sites: localnet.Sites(n.nodes), ChainID: "script-" + f.ChainID, ScriptClock: true, FreeTransfers: f.FreeTransfers,
		Instruments: f.Instruments, ClosedDays: f.ClosedDays, Start: f.Start, Parameters: f.Parameters,
	}
	for _, a := range f.Parties {
		p := localnet.Party{ID: a.Id, Role: a.Role, Name: a.Name, Region: a.Region, USCC: a.USCC, KeysElsewhere: true}
		for person := range a.Keys {
			p.Keys = append(p.Keys, worstcase.Key(a.Id, person))
		}
		o.Parties = append(o.Parties, p)
	}
	if o.P2PPorts, err = local.FreePorts(n.nodes); err != nil {
		return f, err
	}
	founded, err := localnet.Found(o)
	if err != nil {
		return f, err
	}
	if n.network, err = localnet.New(founded); err != nil {
		return f, err
	}
	if err := n.network.StartAll(n.ctx); err != nil {
		return f, err
	}
	n.client, err = api.NewClient(api.ClientConfig{Addresses: n.network.Addresses(), NoMerging: true})
	return founded.Document.Founding(), err
}

func (n *caseNetwork) Repeat(raw []byte, want *tx.Receipt) error {
	if before := want.Height - 1; n.client.MinHeight() < before { // blocks of time-driven work come first
		if err := waitHeight(n.ctx, n.network.Addresses()[0], before); err != nil {
			return err
		}
	}
	got, err := n.client.Submit(n.ctx, [][]byte{raw})
	if err == nil && got[0].Reason != want.Reason {
		return fmt.Errorf("the network answers %s of %s with %s instead of %s", want.Reference, want.Party, got[0].Reason, want.Reason)
	}
	return err
}

func (n *caseNetwork) close() error {
	if n.client != nil {
		_ = n.client.Close() // every call has ended
	}
	if n.network != nil {
		n.network.Stop()
	}
	return os.RemoveAll(n.dir)
}

func (n *caseNetwork) submit(sign func() ([]byte, error)) ([]tx.Receipt, error) {
	raw, err := sign()
	if err != nil {
		return nil, err
	}
	return n.client.Submit(n.ctx, [][]byte{raw})
}

// flood builds a case on a network of its own, and measures deposits while the case's sender floods it.
func flood(ctx context.Context, dir string, o *options, c measuredCase) (r floodResult, err error) {
	if dir, err = os.MkdirTemp(dir, "flood-"); err != nil {
		return r, fmt.Errorf("make a directory for the network: %w", err)
	}
	n := &caseNetwork{ctx: ctx, dir: dir, nodes: o.Nodes}
	builder := &worstcase.Builder{Dir: dir, Network: n}
	defer func() { err = errors.Join(err, builder.Close(), n.close()) }()
	trial, err := builder.Build(c.Case)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, trial.Close()) }()
	signer, err := trial.Flood(c.Operations)
	if err != nil {
		return r, err
	}
	var calls errgroup.Group
	var work atomic.Int64
	began := time.Now()
	for range floodCalls {
		calls.Go(func() error {
			for time.Since(began) < time.Duration(o.Seconds)*time.Second {
				receipts, err := n.submit(signer.Worst)
				if err != nil {
					return err
				}
				work.Add(receipts[0].Work)
			}
			return nil
		})
	}
	var deposits tally
	for k := 0; k < o.Seconds*depositsPerSecond && ctx.Err() == nil; k++ {
		at := due(began, k, 1, depositsPerSecond)
		time.Sleep(time.Until(at))
		calls.Go(func() error {
			receipts, err := n.submit(signer.Deposit)
			deposits.add(time.Since(at), receipts, err)
			return nil
		})
	}
	if err := calls.Wait(); err != nil || deposits.failed != nil {
		return r, errors.Join(err, deposits.failed)
	}
	return floodResult{
		Case: c.Name, Work: work.Load(), Deposits: deposits.accepted, DepositP50: deposits.at(0.5), DepositP99: deposits.at(0.99),
	}, nil
}
