package drill

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/operation"
	"carbonledger/cli/terminal"
	"carbonledger/node"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// restoreDrill rebuilds the ledger from a copy, and throws it away.
type restoreDrill struct{ copyDrill }

func newDrillRestoreCommand(g *access.Flags) *cobra.Command {
	d := &restoreDrill{copyDrill{drilling: drilling{Signing: operation.Signing{Flags: g}}}}
	cmd := &cobra.Command{
		Use:   "restore SOURCE",
		Short: "Rebuild the ledger from a copy, and measure it (ministry, auditor, operator)",
		Long: `Rebuild a node from SOURCE, a directory, a URL or s3://HOST/BUCKET/PREFIX with a copy of
the log, as "carbonledger rebuild" does after a disaster. The live ledger is not touched,
and the scratch directory is removed.

RTO is how long that took. RPO is how many records the live log, --log, had
beyond the copy when the drill began. The copy must be the beginning of that log.
Exit code 1, with the file's name, if the copy is damaged.

With --party and --key the drill is recorded on the ledger. Without them the command
that does it is printed.`,
		Example: `  carbonledger drill restore backup/ --log https://wuhan:7091 --genesis genesis.toml --policy policy.txt
  carbonledger drill restore s3://s3.example/ledger/log --log https://wuhan:7091 --policy policy.txt --document DR-2026-1 --out drill.tx \
    --cosign registry-2.key` + operation.AsRegistry,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return d.measure(cmd, args[0]) },
	}
	d.addFlags(cmd)
	_ = cmd.MarkFlagRequired("log")
	_ = cmd.MarkFlagRequired("policy")
	return cmd
}

func (d *restoreDrill) measure(cmd *cobra.Command, source string) (err error) {
	if d.signs() {
		if err := d.ready(cmd); err != nil {
			return err
		}
	}
	f, policy, logs, err := d.from.Given(cmd, d.Flags, []string{source, d.live})
	if err != nil {
		return err
	}
	copied, live := logs[0], logs[1]
	refounding, err := d.Flags.Refounded()
	if err != nil {
		return err
	}
	before, err := audit.Newest(cmd.Context(), live, policy)
	if err != nil {
		return err
	}
	scratch, err := d.scratch()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()

	began := time.Now()
	data := filepath.Join(scratch, "node")
	keys := keyfile.Options{Unprotected: true} // of a node that never runs
	if _, err := datadir.Create(data, datadir.Options{Name: "drill", Site: "drill", P2PAddress: "/ip4/127.0.0.1/tcp/7070", Keys: keys}); err != nil {
		return err
	}
	bar := terminal.NewProgress(cmd, "drill")
	defer bar.End()
	report, err := node.Rebuild(cmd.Context(), node.RebuildConfig{Data: data, Founding: f, Policy: policy, Refounding: refounding, Archive: copied, Progress: bar.Set})
	took := time.Since(began)
	bar.End()
	if err != nil {
		return exit.Ended(cmd, "", brokenCopy(copied, err))
	}
	root, err := hex.DecodeString(report.Root)
	if err != nil || len(root) != len(proof.Hash{}) {
		return fmt.Errorf("the copy's root is %q", report.Root)
	}
	after, err := compareLive(cmd.Context(), live, copied, policy, proof.Checkpoint{Size: report.Size, Root: proof.Hash(root)})
	if err != nil {
		return err
	}
	o := &tx.RecordDrill{
		Kind: tx.RestoreDrill, RTOMillis: uint64(took.Milliseconds()), RPORecords: before.Size - min(before.Size, report.Size), Checkpoint: after.Size,
	}
	lasted(o, took, report.ScriptClock, report.Time)
	return d.tell(cmd, o)
}

// brokenCopy says that a copy is, where an audit found something wrong in it: that names the
// file.
func brokenCopy(copied audit.Log, err error) error {
	if errors.As(err, new(*audit.Difference)) {
		return fmt.Errorf("%s is broken: %w", copied.Name(), err)
	}
	return err
}

// compareLive returns the live log's checkpoint, which must continue what was restored. If it is shorter, the tiles of
// the copy tell a fork from a lag. copied is nil if the source was a data directory.
func compareLive(ctx context.Context, live, copied audit.Log, p *proof.Policy, restored proof.Checkpoint) (proof.Checkpoint, error) {
	c, err := audit.Newest(ctx, live, p)
	if err != nil {
		return c, err
	}
	if copied != nil && c.Size < restored.Size {
		if err := audit.BeginsWith(ctx, copied, restored, c.Size, c.Root); err != nil {
			return c, fmt.Errorf("compare with %s: %w", live.Name(), err)
		}
	}
	return c, audit.BeginsWith(ctx, live, c, restored.Size, restored.Root)
}
