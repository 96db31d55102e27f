package drill

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/local"
	"carbonledger/cli/operation"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/node"
	"carbonledger/node/api"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/node/recovery"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// refoundDrill goes on from a copy in a network of its own, and throws it away.
type refoundDrill struct{ copyDrill }

func newDrillRefoundCommand(g *access.Flags) *cobra.Command {
	d := &refoundDrill{copyDrill{drilling: drilling{Signing: operation.Signing{Flags: g}}}}
	cmd := &cobra.Command{
		Use:   "refound SOURCE",
		Short: "Force a recovery from a copy in an isolated network, and measure it (ministry, auditor, operator)",
		Long: `Practise docs/operators/disaster-recovery.md: build a validator from SOURCE, plan the
refounding, sign it, apply it, start the validator, and let it accept a transaction.
SOURCE is the data directory of a stopped validator, or a copy of the log: a directory,
a URL or s3://HOST/BUCKET/PREFIX.

The live ledger is not touched. The drill has its own genesis document, validator and
keys, so nothing signed in it is valid on the live ledger. It runs on this machine
alone, in a scratch directory that is removed.

RTO is the time from the start to the first accepted transaction. It leaves out the
time that three institutions need to sign; measure that separately. RPO is how many
records of SOURCE are missing afterwards; with --log also those that the live
log had beyond SOURCE when the drill began.

With --party and --key the drill is recorded on the ledger. Without them the command
that does it is printed.`,
		Example: `  carbonledger drill refound backup/ --log https://wuhan:7091 --genesis genesis.toml --policy policy.txt
  carbonledger drill refound /mnt/shanghai-1 --document DR-2026-3 --out drill.tx --cosign registry-2.key` + operation.AsRegistry,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return d.measure(cmd, args[0]) },
	}
	d.addFlags(cmd)
	return cmd
}

// before is what there was when the drill began.
type before struct {
	founding tx.Founding
	policy   *proof.Policy
	// copied is the source where it is a log, live the register's own where it is named.
	copied, live audit.Log
	// size is how many records there were.
	size uint64
}

func (d *refoundDrill) look(cmd *cobra.Command, source string) (b before, err error) {
	var names []string
	stopped := recovery.IsDirectory(source)
	if !stopped {
		names = append(names, source)
	}
	if d.live != "" {
		names = append(names, d.live)
	}
	if len(names) == 0 {
		b.founding, err = d.Flags.Founding()
		return b, err
	}
	f, policy, logs, err := d.from.Given(cmd, d.Flags, names)
	if err != nil {
		return b, err
	}
	b.founding, b.policy = f, policy
	for _, l := range logs {
		c, err := audit.Newest(cmd.Context(), l, policy)
		if err != nil {
			return b, err
		}
		b.size = max(b.size, c.Size)
	}
	if !stopped {
		b.copied = logs[0]
	}
	if d.live != "" {
		b.live = logs[len(logs)-1]
	}
	return b, nil
}

func (d *refoundDrill) measure(cmd *cobra.Command, source string) (err error) {
	if d.signs() {
		if err := d.ready(cmd); err != nil {
			return err
		}
	}
	b, err := d.look(cmd, source)
	if err != nil {
		return err
	}
	scratch, err := d.scratch()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()

	began := time.Now()
	bar := terminal.NewProgress(cmd, "drill")
	defer bar.End()
	plan, accepted, err := d.goOn(cmd, &b, source, filepath.Join(scratch, "node"), bar)
	took := accepted.Sub(began)
	bar.End()
	if err != nil {
		return err
	}
	kept := &plan.Refound.Kept
	o := &tx.RecordDrill{Kind: tx.RefoundDrill, RTOMillis: uint64(took.Milliseconds()), Checkpoint: max(b.size, kept.LogSize)}
	o.RPORecords = o.Checkpoint - kept.LogSize
	if b.live != nil {
		restored := proof.Checkpoint{Size: kept.LogSize, Root: proof.Hash(kept.Root)}
		if _, err := compareLive(cmd.Context(), b.live, b.copied, b.policy, restored, int(plan.Refound.Number)-1); err != nil {
			return err
		}
	} else {
		d.unchecked = "the live log, so the RPO leaves out what SOURCE lacks: give --log"
	}
	lasted(o, took, b.founding.ScriptClock, plan.Chosen.Head.Time)
	return d.tell(cmd, o)
}

// goOn is the way from a copy to the first accepted transaction, and says when that was.
func (d *refoundDrill) goOn(cmd *cobra.Command, b *before, source, data string, bar *terminal.Progress) (plan *recovery.Plan, accepted time.Time, err error) {
	keys := keyfile.Options{Unprotected: true} // of a node that is thrown away
	if _, err := datadir.Create(data, datadir.Options{Name: "drill", Site: "drill", P2PAddress: "/ip4/127.0.0.1/tcp/7070", Keys: keys}); err != nil {
		return nil, accepted, err
	}
	if b.copied != nil {
		refounding, err := d.Flags.Refounded()
		if err != nil {
			return nil, accepted, err
		}
		c := node.RebuildConfig{
			Data: data, Founding: b.founding, Policy: b.policy, Refounding: refounding, Archive: b.copied,
			Hashing: bar.Step("hash the copy"), Progress: bar.Step("restore the ledger"),
		}
		if _, err := node.Rebuild(cmd.Context(), c); err != nil {
			return nil, accepted, exit.Ended(cmd, "", brokenCopy(b.copied, err))
		}
		source = data
	}
	bar.Describe("make a network of its own")
	r, err := recovery.Rehearse(b.founding, source, data)
	if err != nil {
		return nil, accepted, err
	}
	logKey, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		return nil, accepted, err
	}
	p := recovery.Planning{Founding: r.Founding, Directories: []string{data}, Document: "drill", Off: "a drill: nothing is off"}
	if r.Founding.LogOrigin != "" {
		p.LogKey = logKey.Public().Key
	}
	plan, err = recovery.NewPlan(p)
	if err != nil {
		return nil, accepted, err
	}
	signed, err := r.Sign(plan.Refound)
	if err != nil {
		return nil, accepted, err
	}
	a := recovery.Application{Founding: r.Founding, Data: data, Refounding: signed, Step: bar.Describe}
	if p.LogKey != nil {
		a.LogKey = &logKey
	}
	if _, err := recovery.Apply(a); err != nil {
		return nil, accepted, err
	}
	bar.Describe("start the validator")
	accepted, err = d.accepts(cmd.Context(), r, data, plan)
	return plan, accepted, err
}

// accepts starts the drill's validator, on this machine alone, and lets it accept a transaction.
// The log must show it, under its new name and key.
func (d *refoundDrill) accepts(ctx context.Context, r *recovery.Rehearsal, data string, plan *recovery.Plan) (at time.Time, err error) {
	n, err := node.Start(node.Config{Data: data, P2PListen: []string{"/ip4/127.0.0.1/tcp/0"}, APIListen: "127.0.0.1:0", Profile: "loopback", Version: output.ProgramVersion()})
	if err != nil {
		return at, err
	}
	defer func() {
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), local.StopTime)
		defer cancel()
		err = errors.Join(err, n.Stop(stop))
	}()
	ctx, cancel := context.WithTimeout(ctx, d.Flags.Timeout)
	defer cancel()
	registry := &r.Signers[1]
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{n.APIAddress()}, Domain: r.Founding.Hash, Party: registry.Party, Key: &registry.Keys[0]})
	if err != nil {
		return at, err
	}
	defer c.Close()
	first, err := r.First()
	if err != nil {
		return at, err
	}
	receipts, err := c.Submit(ctx, [][]byte{first})
	if err != nil {
		return at, fmt.Errorf("the drill's validator accepts no transaction: %w", err)
	}
	if no := receipts[0].Rejection(); no != nil {
		return at, fmt.Errorf("the drill's validator refuses its first transaction: %w", no)
	}
	if at = time.Now(); r.Founding.LogOrigin == "" {
		return at, nil
	}
	got, err := c.GetProof(ctx, &api.GetProofRequest{Id: receipts[0].Id})
	if err != nil {
		return at, fmt.Errorf("the drill's log publishes no checkpoint: %w", err)
	}
	shown, err := proof.ParseReceipt(got.Receipt)
	if err != nil {
		return at, err
	}
	policy, err := proof.ParsePolicy(plan.Policy())
	if err == nil {
		_, err = shown.Verify(policy)
	}
	return at, err
}
