package audit

import (
	"context"
	"errors"
	"fmt"
	"sort"

	"carbonledger/internal/policytext"
	"carbonledger/tx/proof"
)

// Receipt makes the receipt of an entry from the static form of a log: from a
// validator's, or from an archive, under its newest checkpoint. That it counts is
// for whoever verifies the receipt; that the path leads to its root is checked.
func Receipt(ctx context.Context, log Log, index uint64) (*proof.Receipt, error) {
	signed, err := log.Get(ctx, proof.CheckpointPath)
	if err != nil {
		return nil, err
	}
	c, err := policytext.Claimed(signed)
	if err != nil {
		return nil, fmt.Errorf("audit: the checkpoint of %s: %w", log.Name(), err)
	}
	if index >= c.Size {
		return nil, fmt.Errorf("audit: %s ends with number %d: ask a log that has number %d", log.Name(), c.Size-min(1, c.Size), index)
	}
	r := &proof.Receipt{Index: index, Checkpoint: signed}
	r.Path, err = proof.Inclusion(index, c.Size, nodesOf(ctx, log, c.Size))
	if err != nil {
		return nil, err
	}
	t := proof.Tile{Entries: true, Index: index / proof.TileWidth}
	t.Width = int(min(proof.TileWidth, c.Size-t.Index*proof.TileWidth))
	entries, err := bundle(ctx, log, t)
	if err != nil {
		return nil, err
	}
	r.Record = entries[index%proof.TileWidth]
	if err := proof.VerifyInclusion(index, c.Size, proof.LeafHash(r.Record), r.Path, c.Root); err != nil {
		return nil, fmt.Errorf("audit: %s is damaged, or lies: %w", log.Name(), err)
	}
	return r, nil
}

// nodesOf reads the tree of a log of this size from its tiles. What they lead to is for the
// caller to check.
func nodesOf(ctx context.Context, log Log, size uint64) proof.Nodes {
	t := &tree{head: head{Checkpoint: proof.Checkpoint{Size: size}}, from: log}
	return func(level uint, first uint64, count int) ([]proof.Hash, error) {
		all, err := t.read(ctx, t.tileAt(level/proof.TileHeight, first/proof.TileWidth))
		if err != nil {
			return nil, err
		}
		first %= proof.TileWidth
		return all[first : first+uint64(count)], nil
	}
}

// Newest is a log's checkpoint, which must count by the policy.
func Newest(ctx context.Context, log Log, p *proof.Policy) (proof.Checkpoint, error) {
	signed, err := log.Get(ctx, proof.CheckpointPath)
	if err != nil {
		return proof.Checkpoint{}, err
	}
	c, _, err := p.Open(signed)
	if err != nil {
		return c, fmt.Errorf("audit: %s: %w: %w", log.Name(), ErrNotCounted, err)
	}
	return c, nil
}

// Shared is how many entries a log under this checkpoint and another tree have in common, from
// the founding on.
func Shared(ctx context.Context, log Log, c proof.Checkpoint, size uint64, of proof.Nodes) (uint64, error) {
	t, err := openTree(ctx, head{Checkpoint: c, log: log}, log)
	if err != nil {
		return 0, err
	}
	return t.shared(ctx, size, of)
}

func (t *tree) shared(ctx context.Context, size uint64, of proof.Nodes) (_ uint64, failed error) {
	n := sort.Search(int(min(size, t.Size)), func(i int) bool { // the first entry that differs
		if failed != nil {
			return true
		}
		ours, err := proof.Root(uint64(i)+1, of)
		root, err2 := t.rootAt(ctx, uint64(i)+1)
		failed = errors.Join(err, err2)
		return ours != root
	})
	if failed == nil && n == 0 {
		return 0, fmt.Errorf("audit: %s is the log of another network", t.from.Name())
	}
	return uint64(n), failed
}

// BeginsWith checks that a log under this checkpoint begins with a tree of this size and
// root: a copy that ends there has the log's own history.
func BeginsWith(ctx context.Context, log Log, c proof.Checkpoint, size uint64, root proof.Hash) error {
	if size > c.Size {
		return fmt.Errorf("audit: %s ends with size %d, before the size %d of the copy: ask a log that is as far", log.Name(), c.Size, size)
	}
	t, err := openTree(ctx, head{Checkpoint: c, log: log}, log)
	if err != nil {
		return err
	}
	own, err := t.rootAt(ctx, size)
	if err != nil || own == root {
		return err
	}
	return fmt.Errorf("audit: %w: %s has another history than the one with root %x at size %d: keep both, and call the auditors",
		ErrFork, log.Name(), root, size)
}
