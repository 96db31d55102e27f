package audit

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"carbonledger/tx/proof"
)

// keep writes what was verified: the copy if one is wanted, and the checkpoint.
func (a *auditor) keep(ctx context.Context, h head) error {
	var saved error
	if a.o.Save != "" {
		saved = a.save(ctx, h)
	}
	// The ledger first: a crash between the two goes on from an older checkpoint.
	if a.kept {
		err := a.ledger.Flush()
		if err == nil {
			err = replacePrivate(filepath.Join(a.o.Dir, checkpointFile), h.note)
		}
		saved = errors.Join(saved, err)
	}
	if saved != nil {
		return &KeepError{saved}
	}
	return nil
}

// save writes the auditor's own tree, which the log was found equal to.
func (a *auditor) save(ctx context.Context, h head) error {
	v, err := a.ledger.View()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	old, err := openCopy(ctx, Directory(a.o.Save), a.o.Policy)
	if err != nil {
		return err
	}
	h.log = ownLog{h.log.Name(), v}
	if err := sameHistory(ctx, old, h); err != nil {
		return fmt.Errorf("the copy in %s is of another history: %w", a.o.Save, err)
	}
	if old.Size > h.Size || old.Size > 0 && old.Origin != h.Origin {
		return fmt.Errorf("audit: the copy in %s has size %d in the log %s, what was audited has %d in %s; it stays as it is: "+
			"save into an empty directory", a.o.Save, old.Size, old.Origin, h.Size, h.Origin)
	}
	copied := newStatic(a.o.Save)
	for _, t := range proof.TilesOf(old.Size, h.Size) {
		b, err := v.Tile(t)
		if err != nil {
			return fmt.Errorf("audit: %w", err)
		}
		if err := copied.put(t.Path(), b); err != nil {
			return err
		}
	}
	return copied.publish(h.note)
}
