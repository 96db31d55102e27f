package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"carbonledger/internal/doublesign"
	"carbonledger/tx/proof"
)

// ErrFork reports two signed checkpoints of which neither continues the other.
var ErrFork = errors.New("the log has forked")

// forked describes a shorter checkpoint whose root is not the one that a longer log had at that size.
func forked(short, long head, root proof.Hash) error {
	return fmt.Errorf("%w: %s signed root %x at size %d, and %s has another history with root %x there; %w; "+
		"keep both as evidence", ErrFork, short.log.Name(), short.Root, short.Size, long.log.Name(), root,
		doublesign.Cosigners(long.Origin, short.cosigned, long.cosigned))
}

// misfit is the finding for a checkpoint whose root is not the one of the re-executed log. It names cosigners only if
// the audited checkpoint is of that log, because only then the two checkpoints are known to conflict.
func misfit(v *View, h, audited head, root proof.Hash) error {
	var both doublesign.Signers
	if h.Size <= audited.Size && audited.Size <= v.LogSize() {
		if own, err := proof.Root(audited.Size, v.Nodes); err == nil && own == audited.Root {
			both = doublesign.Cosigners(audited.Origin, h.cosigned, audited.cosigned)
		}
	}
	fork := fmt.Errorf("%w: %s signed root %x at size %d, re-execution gives %x: another history; %w",
		ErrFork, h.log.Name(), h.Root, h.Size, root, both)
	return &Difference{Entry: h.Size - 1, Transaction: -1, What: fork.Error(), fork: fork}
}

// sameHistory returns ErrFork unless one checkpoint continues the other. It reads a few tiles of the longer log.
func sameHistory(ctx context.Context, short, long head) error {
	if short.Size > long.Size {
		short, long = long, short
	}
	if short.Size == 0 || short.Root == long.Root {
		return nil
	}
	t, err := openTree(ctx, long, long.log)
	if err != nil {
		return err
	}
	return t.continues(ctx, short)
}

// continues returns ErrFork unless the tree begins with that of an earlier checkpoint.
func (t *tree) continues(ctx context.Context, earlier head) error {
	if earlier.Size == 0 {
		return nil
	}
	root, err := t.rootAt(ctx, earlier.Size)
	switch {
	case err != nil || root == earlier.Root:
		return err
	case proof.Succeeds(t.Origin, earlier.Origin):
		return beyondKept(earlier.log.Name(), t.Origin)
	}
	return forked(earlier, t.head, root)
}

// ownLog serves the tiles of the auditor's ledger, under the name of a checkpoint that they may lead to.
type ownLog struct {
	name string
	view *View
}

func (l ownLog) Name() string { return l.name }

func (l ownLog) Get(_ context.Context, path string) ([]byte, error) {
	t, ok := proof.ParseTile(path)
	if !ok {
		return nil, fs.ErrNotExist
	}
	return l.view.Tile(t)
}

// Known is a signed checkpoint that the auditor has from elsewhere, such as from a receipt.
type Known struct {
	Name       string
	Checkpoint []byte
}

// openKnown verifies the checkpoints of Options.Known.
func (a *auditor) openKnown() error {
	for _, k := range a.o.Known {
		c, cosigned, err := a.o.Policy.Open(k.Checkpoint)
		if err != nil {
			return fmt.Errorf("audit: %s is not valid by this policy, so no log can be compared with it: %w", k.Name, err)
		}
		if updated, err := a.o.Policy.Updated(k.Checkpoint); err == nil {
			a.o.Policy = updated
		}
		a.known = append(a.known, head{Checkpoint: c, log: ownLog{name: k.Name}, note: k.Checkpoint, cosigned: cosigned})
	}
	return nil
}

// compareKept compares the logs with what was verified or known before, so that a fork is not executed and then
// reported as a wrong block. If tiles cannot be read, conclude makes the comparison.
func (a *auditor) compareKept(ctx context.Context, heads []head, earlier head) error {
	v, err := a.ledger.View()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	kept := append([]head{earlier}, a.known...)
	if size := v.LogSize(); size > max(earlier.Size, 1) {
		root, err := proof.Root(size, v.Nodes)
		if err != nil {
			return fmt.Errorf("audit: %w", err)
		}
		name := "the log of an interrupted audit (unless that read damaged entries)"
		kept = append(kept, head{Checkpoint: proof.Checkpoint{Size: size, Root: root}, log: ownLog{name: name}})
	}
	for _, k := range kept {
		k.log = ownLog{k.log.Name(), v}
		for _, h := range heads {
			if k.Size > max(h.Size, v.LogSize()) {
				continue // nobody has its tiles
			}
			k.Origin = h.Origin // sameLog has handled refoundings
			if err := sameHistory(ctx, k, h); errors.Is(err, ErrFork) {
				return a.forkFinding(err, min(k.Size, h.Size), append(heads, k))
			}
		}
	}
	best := bestOf(heads)
	for _, k := range a.known {
		if best >= 0 && k.Size > heads[best].Size {
			return fmt.Errorf("audit: %w: %s has %d of the %d entries that %s proves: it lags, or was rolled back: ask another log",
				ErrBehind, heads[best].log.Name(), heads[best].Size, k.Size, k.log.Name())
		}
	}
	return nil
}

// forkFinding is a fork within the first size entries as the result of an audit.
func (a *auditor) forkFinding(fork error, size uint64, heads []head) error {
	return errors.Join(&Difference{Entry: size - 1, Transaction: -1, What: fork.Error(), fork: fork}, a.evidence(heads))
}
