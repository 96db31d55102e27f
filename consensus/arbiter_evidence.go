package consensus

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"carbonledger/consensus/internal/dispute"
	"carbonledger/internal/doublesign"
	"carbonledger/tx"

	"golang.org/x/time/rate"
)

// evidenceDir is beside the state directory. It has a file for each proof of double signing.
const evidenceDir = "evidence"

func fileNames(proofs []doublesign.Proof) (names []string) {
	for _, p := range proofs {
		names = append(names, p.FileName())
	}
	return names
}

// saveVerdict stores a new verdict or proof at once. The rest of the book is saved with the node's memory, once a second.
func (a *arbiter) saveVerdict(verdict dispute.Verdict) error {
	filed := false
	for _, p := range a.disputes.book.Proofs() {
		wrote, err := a.writeProof(p, verdict.Height != 0)
		if err != nil {
			return fmt.Errorf("consensus: keep the proof that %s signed two histories: %w", p.Validator(), err)
		}
		filed = filed || wrote
	}
	summary := fmt.Sprint(verdict.Height != 0, verdict.Excluded, fileNames(a.disputes.book.Proofs()))
	if summary == a.savedSummary && !filed {
		return nil
	}
	a.savedSummary = summary
	return a.persisted.saveWith(a.cfg.Log.Set, true)
}

// saveUnconfirmed saves early while a voter does not confirm this replica's blocks, because that voter may follow another
// history. A replica that forgot its blocks in a crash could follow that too, and would then have signed both.
func (a *arbiter) saveUnconfirmed(ctx context.Context) {
	interval := a.cfg.Timing.Lease / 16
	saves := rate.NewLimiter(rate.Every(interval), 8) // each delays the Raft log by a sync
	for {
		view := a.agreement.view()
		outOfTouch := func(v tx.Validator) bool {
			p := view.peer(v.Name)
			return v.Name != a.cfg.Name && (!a.agreement.reachable(p) || p.leader != a.raft.leader())
		}
		expected := !slices.ContainsFunc(a.validators.voters(), outOfTouch)
		if expected && !pause(ctx, interval) { // the confirmations are on their way
			return
		}
		unconfirmed := func(v tx.Validator) bool { return a.disputes.book.Agreed(v) < view.height }
		if slices.ContainsFunc(a.validators.voters(), unconfirmed) && saves.Wait(ctx) == nil {
			if err := a.persisted.saveWith(a.cfg.Log.Set, true); err != nil {
				a.life.fail(err)
				return
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-view.changed: // also by a report, which is saved as evidence
		}
	}
}

// writeProof writes a proof's file if that is missing. An operator who moves it away outside a dispute dismisses the proof.
func (a *arbiter) writeProof(p doublesign.Proof, withholding bool) (wrote bool, err error) {
	name := a.cfg.FS.PathJoin(evidenceDir, p.FileName())
	if a.disputes.book.Filed(p.Validator()) {
		if _, err := a.cfg.FS.Stat(a.stores.besideState(name)); !errors.Is(err, fs.ErrNotExist) {
			return false, nil
		}
		if !withholding {
			a.cfg.Logger.Warn("consensus: a proof of double signing was dismissed", "validator", p.Validator())
			a.disputes.book.Dismiss(p)
			return false, nil
		}
	}
	a.cfg.Logger.Error("consensus: a validator has signed two histories",
		"validator", p.Validator(), "height", p.Height(), "proof", a.stores.besideState(name))
	if err := a.cfg.FS.MkdirAll(a.stores.besideState(evidenceDir), 0o700); err != nil {
		return false, err
	}
	if err := errors.Join(syncDir(a.cfg.FS, a.stores.besideState("")), a.stores.writeJSON(name, p)); err != nil {
		return false, err
	}
	a.disputes.book.SetFiled(p)
	return true, nil
}
