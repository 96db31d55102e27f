package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"carbonledger/internal/backuplayout"
	"carbonledger/internal/policytext"
	"carbonledger/node/audit"
	"carbonledger/node/internal/voidlist"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// voidedImport copies the transactions that forced recoveries discarded (voided) from the backup and the archive into
// the data directory, so that no query waits for a remote store.
type voidedImport struct {
	data     string
	founding tx.Founding
	view     func() (*state.View, error)
	// sources holds the configured copies of the transparency log, under the keys "backup" and "archive".
	sources map[string]audit.Log
	// imported holds the last checkpoint that was imported for each forced recovery and source, so that an unchanged
	// copy is not read again.
	imported map[string]proof.Checkpoint
}

func (n *Node) newVoidedImport(founding tx.Founding) *voidedImport {
	c, sources := &n.config, map[string]audit.Log{}
	if c.Backup != "" {
		sources["backup"] = c.backupPart(backuplayout.Log)
	}
	if c.Archive != "" {
		sources["archive"] = c.fileSource(c.Archive)
	}
	view := func() (*state.View, error) { return n.consensus.Ledger().View() }
	return &voidedImport{n.dir.Path(), founding, view, sources, map[string]proof.Checkpoint{}}
}

// Voided returns the imported lists of transactions that the forced recovery with the given ID discarded, and the names
// of the configured sources of such lists.
func (b *backend) Voided(recovery []byte) ([]voidlist.File, []string) {
	return voidlist.Files(b.n.dir.Path(), recovery), slices.Sorted(maps.Keys(b.n.voided.sources))
}

// importVoided imports the transactions that forced recoveries discarded. It polls the backup and the archive until the
// node stops, because either may become reachable or follow a recovery at any time.
func (n *Node) importVoided() {
	ctx, cancel := n.untilStopping()
	defer cancel()
	reported := map[string]string{}
	for pause := time.Second; ; pause = min(2*pause, time.Minute) {
		for source, log := range n.voided.sources {
			err := n.voided.read(ctx, source, log)
			if err != nil && ctx.Err() == nil && err.Error() != reported[source] {
				n.log.Warn("node: cannot read voided transactions", "source", source, "error", err)
			}
			reported[source] = fmt.Sprint(err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

func (i *voidedImport) read(ctx context.Context, source string, log audit.Log) (failed error) {
	v, err := i.view()
	if err != nil {
		return err
	}
	recoveries, err := v.Refoundings()
	failed = errors.Join(err, v.Close())
	var before *tx.Refound
	for _, r := range recoveries {
		failed = errors.Join(failed, i.readBranch(ctx, source, log, before, r))
		before = &r.Refound
	}
	return failed
}

// readBranch imports the transactions that the forced recovery r discarded from one copy of the transparency log.
// before is the preceding recovery, which began the log that r ended, or nil if r is the first.
func (i *voidedImport) readBranch(ctx context.Context, source string, log audit.Log, before *tx.Refound, r tx.Refounding) error {
	branch, err := audit.OpenBranch(ctx, log, r.Refound.Number)
	if err != nil {
		return err
	}
	origin := cmp.Or(before.GetLogOrigin(), i.founding.LogOrigin)
	key, from := fmt.Sprint(r.Refound.Number, source), branch.Size
	ended := branch.Origin == origin
	if last, ok := i.imported[key]; ok && (last == branch.Checkpoint || !ended) {
		return nil
	}
	if ended {
		if from, err = i.shared(ctx, branch, before); err != nil {
			return err
		}
	}
	err = voidlist.Write(i.data, r.Id, source, func(take func(*tx.OutcomeRecord) error) error {
		return audit.Records(ctx, branch.Log, branch.Checkpoint, from, take)
	})
	if err == nil {
		i.imported[key] = branch.Checkpoint
	}
	return err
}

// shared verifies the signatures on the checkpoint of a log that a forced recovery ended, and returns how many leading
// entries that log has in common with the local ledger. before is the recovery that began the log, or nil.
func (i *voidedImport) shared(ctx context.Context, branch *audit.Branch, before *tx.Refound) (uint64, error) {
	policy, err := policytext.Initial(&i.founding, before)
	if err != nil {
		return 0, err
	}
	if _, _, err := policy.Open(branch.Note); err != nil {
		return 0, err
	}
	v, err := i.view()
	if err != nil {
		return 0, err
	}
	defer v.Close()
	return audit.Shared(ctx, branch.Log, branch.Checkpoint, v.LogSize(), v.Nodes)
}
