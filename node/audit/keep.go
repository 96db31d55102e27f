package audit

import (
	"errors"
	"fmt"
	"path/filepath"

	"carbonledger/tx/proof"
)

// keep writes what was verified: the copy if one is wanted, and the checkpoint.
func (a *auditor) keep(h head) error {
	var saved error
	if a.o.Save != "" {
		saved = a.save(h)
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
func (a *auditor) save(h head) error {
	v, err := a.ledger.View()
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer v.Close()
	copied := newStatic(a.o.Save)
	if err := a.continues(v, copied, h); err != nil {
		return err
	}
	for _, t := range proof.TilesOf(0, h.Size) {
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
