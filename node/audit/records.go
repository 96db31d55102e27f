package audit

import (
	"context"
	"fmt"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Records passes a log's records to take, from an index to the end of a checkpoint. It executes nothing, and passes on
// only entries that hash to the checkpoint's root. The caller verifies the checkpoint's signatures. A missing or damaged
// file is a *ReadError.
func Records(ctx context.Context, log Log, c proof.Checkpoint, from uint64, take func(*tx.OutcomeRecord) error) error {
	if from >= c.Size {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t, err := openTree(ctx, head{Checkpoint: c, log: log}, log)
	if err != nil {
		return &ReadError{err}
	}
	for got := range bundles(ctx, log, from, c.Size) {
		if got.err != nil {
			return &ReadError{got.err}
		}
		leaves, err := t.tile(ctx, t.tileAt(0, got.tile.Index))
		if err != nil {
			return &ReadError{err}
		}
		for i, entry := range got.entries {
			index := got.tile.Index*proof.TileWidth + uint64(i)
			if index < from {
				continue
			}
			if proof.LeafHash(entry) != leaves[i] {
				return &ReadError{damagedTile(log, got.tile, fmt.Errorf("the entry %d is not the one in the tree", index))}
			}
			r, err := tx.DecodeRecord(entry)
			if err != nil {
				return fmt.Errorf("audit: entry %d of %s: %w", index, log.Name(), err)
			}
			if err := take(r); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}
