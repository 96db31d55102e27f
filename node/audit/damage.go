package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"carbonledger/tx/proof"
)

// DamageError reports a file of a log that is missing, or is not the one that the log's checkpoint signs.
type DamageError struct {
	Log, Path string
	// entry is the first one that the damage affects.
	entry uint64
	why   error
}

func (e *DamageError) Error() string { return "audit: " + e.describe() }

// Unwrap is the cause.
func (e *DamageError) Unwrap() error { return e.why }

func (e *DamageError) describe() string {
	state := "damaged"
	if errors.Is(e.why, fs.ErrNotExist) {
		state = "missing"
	}
	return fmt.Sprintf("%s of %s is %s: %v; the signed history may be right: take it from another copy", e.Path, e.Log, state, e.why)
}

func damagedTile(log Log, t proof.Tile, why error) error {
	first := t.Index * proof.TileWidth << (t.Level * proof.TileHeight)
	return &DamageError{Log: log.Name(), Path: t.Path(), entry: first, why: why}
}

// finding is the damage as the result of an audit. Changed content is a Difference; a missing file is not.
func (e *DamageError) finding() error {
	if errors.Is(e.why, fs.ErrNotExist) {
		return e
	}
	return &Difference{Entry: e.entry, Transaction: -1, What: e.describe(), Damaged: true}
}

// blockBundles is more than the bundles over which two blocks can reach.
const blockBundles = 32

// blame names the file if a difference comes from entries that the checkpoint does not sign: they say nothing about
// the history. It reads the block that differs and the next one. What cannot be read changes nothing.
func (d *Difference) blame(ctx context.Context, h *head) {
	t, err := openTree(ctx, *h, h.log)
	first := d.Entry / proof.TileWidth
	for i := first; err == nil && i < first+blockBundles && i*proof.TileWidth < h.Size; i++ {
		_, err = t.bundle(ctx, i, discard)
	}
	if damage, ok := errors.AsType[*DamageError](err); ok {
		d.What = damage.describe()
		d.Damaged = true
	}
}
