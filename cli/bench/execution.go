package bench

import (
	"context"
	"errors"
	"os"
	"time"

	"carbonledger/internal/carry"
	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// executedBlock is how many transactions a block has where no network makes them.
const executedBlock = 256

// execute measures a ledger in this process: blocks whose signatures are verified before, so
// that only their execution and its writes count. What Pebble merges between two blocks is not timed.
func execute(ctx context.Context, cmd *cobra.Command, o options) (r result, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-bench-")
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	say(cmd, "making keys for %d accounts", o.Accounts)
	f := founding(&o)
	for _, p := range parties(&o) {
		a := tx.OpenAccount{Id: p.ID, Role: p.Role, Name: p.Name, Region: p.Region, USCC: p.USCC}
		driver.AddParty(f, a, p.Keys...)
	}
	f.Hash = tx.Domain{1}
	l := newLoad(o, *f)
	verifier := tx.NewVerifier(l.founding.Hash)
	say(cmd, "founding a ledger in %s", dir)
	ledger, err := state.Open(dir+"/state", l.founding, verifier, state.Options{})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, ledger.Close()) }()
	apply := func(raws [][]byte) (took time.Duration, err error) {
		receipts, err := carry.Blocks(raws, func(raws [][]byte) ([]tx.Receipt, error) {
			block := tx.Block{Proposer: "bench", Stamp: l.founding.Start, AppliedHash: make([]byte, len(tx.ID{})), Transactions: raws}
			encoded, err := block.Marshal()
			if err != nil {
				return nil, err
			}
			index := ledger.AppliedIndex() + 1
			decoded, _ := tx.DecodeBlock(encoded, index)
			verifier.VerifyAll(decoded.Transactions)
			began := time.Now()
			applied, err := ledger.Apply([]state.Entry{{Index: index, Block: encoded}})
			if took += time.Since(began); err != nil {
				return nil, err
			}
			return applied[0].Receipts, nil
		})
		for i := range receipts {
			if n := receipts[i].Rejection(); n != nil {
				return took, n
			}
		}
		return took, err
	}
	say(cmd, "issuing allowances")
	opening, err := l.opening()
	if err != nil {
		return r, err
	}
	for _, raw := range opening {
		if err := ctx.Err(); err != nil {
			return r, err
		}
		if _, err := apply([][]byte{raw}); err != nil {
			return r, err
		}
	}
	say(cmd, "executing for %d seconds, and signing in between", o.Seconds)
	l.PerRequest = executedBlock
	var spent time.Duration
	for spent < time.Duration(o.Seconds)*time.Second && ctx.Err() == nil {
		requests, err := l.requests(16 * executedBlock)
		if err != nil {
			return r, err
		}
		for _, raws := range requests {
			took, err := apply(raws)
			if err != nil {
				return r, err
			}
			spent += took
			r.Transactions += len(raws)
		}
	}
	r.options, r.ExecutedPerSecond = o, float64(r.Transactions)/spent.Seconds()
	return r, ctx.Err()
}
