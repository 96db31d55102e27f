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

// evidenceDir names the directory, beside the state directory, that has a file for each proof of double signing.
const evidenceDir = "evidence"

func fileNames(proofs []doublesign.Proof) (names []string) {
	for _, p := range proofs {
		names = append(names, p.FileName())
	}
	return names
}

// saveVerdict writes new proofs of double signing to their files, and saves the persisted state at once if the verdict
// or the proofs have changed. Other changes of the dispute book wait for the periodic save, once a second.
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

// saveUnconfirmed is a loop that saves the persisted state early while some voter has not attested this replica's
// newest block, because that voter may follow another history. If this replica forgot its blocks in a crash, it could
// follow that history too, and would then have signed both.
func (a *arbiter) saveUnconfirmed(ctx context.Context) {
	interval := a.cfg.Timing.Lease / 16
	saves := rate.NewLimiter(rate.Every(interval), 8) // each save delays the Raft log by a sync
	for {
		view := a.agreement.view()
		outOfTouch := func(v tx.Validator) bool {
			p := view.peer(v.Name)
			return v.Name != a.cfg.Name && (!a.agreement.reachable(p) || p.leader != a.raft.leader())
		}
		expected := !slices.ContainsFunc(a.validators.voters(), outOfTouch)
		if expected && !pause(ctx, interval) { // give the attestations time to arrive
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
		case <-view.changed: // a peer's report also closes it, and is saved as evidence
		}
	}
}

// writeProof writes a proof of double signing to its file in the evidence directory, and reports whether it did. It
// does not write the same proof twice. If an operator has removed the file, the proof is dismissed, unless this node is
// withholding receipts: then the file is written again.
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
