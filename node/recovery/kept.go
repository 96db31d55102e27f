package recovery

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/genesis"
	"carbonledger/internal/cut"
	"carbonledger/node/audit"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// openKept opens a copy of the directory with the history that the refounding keeps. It drops blocks only if the
// signers saw that, and only as many as they saw.
func (a *Application) openKept(d *datadir.Dir, work string, r *genesis.Refounding, histories []history) (_ *survivor, err error) {
	t, err := tx.Decode(r.Raw)
	if err != nil {
		return nil, fmt.Errorf("recovery: %w", err)
	}
	a.Step("execute the Raft log")
	var b *boundary
	extent, drops := cut.Of(&t.Body)
	if drops {
		if b, err = newBoundary(a.Founding, r.Kept.Height+1, 0); err != nil {
			return nil, err
		}
	}
	s, lost, err := a.openOwn(d, work, r, histories, b)
	if err != nil {
		return nil, err
	}
	last := r.Kept.Height + extent.Blocks
	if !s.has(r.Kept.Height, r.Kept.Hash) {
		s, err = a.takeKept(s, r, lost, copiesOf(histories, int(r.Number)-1-len(lost)))
	} else if drops {
		s, err = a.drop(s, b, r, last)
	}
	if head := s.Ledger().Head(); err == nil && (head.Height != r.Kept.Height || !s.has(r.Kept.Height, r.Kept.Hash)) {
		err = fmt.Errorf("recovery: %s ends at height %d with hash %x, the refounding keeps height %d with hash %x: "+
			"apply it where that is, bring the plan's %s here, give a copy that has it (--log), or make a new plan",
			a.Data, head.Height, head.Hash, r.Kept.Height, r.Kept.Hash, PlannedDir)
		err = errors.Join(err, errors.Join(s.unread...))
	}
	for i := 0; err == nil && i < len(histories); i++ {
		err = a.checkCopy(s, histories[i], r, last)
	}
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	a.saveVoided(copiesOf(histories, int(r.Number)-1), r)
	return s, nil
}

// openOwn opens a copy of the directory and executes its Raft log up to a boundary. If the refounding follows others whose
// logs are lost, it returns these, executes only what the first of them kept, and saves the rest as void.
func (a *Application) openOwn(d *datadir.Dir, work string, r *genesis.Refounding, histories []history, b *boundary,
) (s *survivor, lost []*genesis.Refounding, err error) {
	if s, _, err = openStored(a.Data, work, configOf(a.Founding, d.Validator(), d.Keys().Node)); err != nil {
		return nil, nil, err
	}
	o := &opened{Found: &Found{}, survivor: s}
	defer func() {
		if err != nil {
			err = errors.Join(err, o.survivor.close())
		}
	}()
	if err := o.describe(&a.Founding); err != nil {
		return nil, nil, err
	}
	logged, _ := newestLog([]*opened{o}, histories)
	lost, _ = lostLogs(signedRefoundings(&a.Founding, a.Earlier, []string{a.Data}, histories), logged, int(r.Number)-1, "")
	if lost == nil {
		return s, nil, s.ExecuteWhile(b.wanted())
	}
	if err := o.execute(&Planning{Founding: a.Founding, BeforeHeight: lost[0].Kept.Height + 1}); err != nil {
		return nil, nil, err
	}
	a.saveVoided(copiesOf(histories, logged), lost[0])
	return s, lost, a.saveDropped(s, o.boundary, lost[0])
}

// takeKept adds the kept blocks that the directory lacks. The result takes the place of s, also after an error.
func (a *Application) takeKept(s *survivor, r *genesis.Refounding, lost []*genesis.Refounding, copies []history) (*survivor, error) {
	next := append(slices.Clip(lost), r)[0].Kept
	if planned := s.openPlanned(&r.Kept, min(s.Executed(), next.Height)); planned != nil {
		return planned, s.close()
	}
	a.Step("execute the entries of the copies")
	b, err := newBoundary(a.Founding, next.Height+1, 0)
	if err == nil && !s.has(next.Height, next.Hash) {
		s, err = s.catchUp(copies, b)
	}
	if err != nil {
		return s, err
	}
	return s.resume(lost, a.Archives)
}

// drop goes back to the kept height, unless the directory has blocks after the last one that the signers saw.
func (a *Application) drop(s *survivor, b *boundary, r *genesis.Refounding, last uint64) (*survivor, error) {
	kept := r.Kept.Height
	if end, _ := b.end(s.Ledger().Head()); end > last {
		return s, fmt.Errorf("recovery: %s ends at height %d, but the signers agreed to drop heights %d to %d: "+
			"keep all validators stopped, and make a new plan", a.Data, end, kept+1, last)
	}
	if err := a.saveDropped(s, b, r); err != nil {
		return s, fmt.Errorf("recovery: keep the dropped transactions: %w", err)
	}
	a.Step(rebuildStep(kept))
	return s.rewind(kept, a.Archives)
}

// checkCopy refuses to void what a copy has gained since the plan, whose last block has this height.
func (a *Application) checkCopy(s *survivor, c history, r *genesis.Refounding, last uint64) error {
	if c.refoundings >= int(r.Number) {
		return fmt.Errorf("recovery: %s already follows a refounding %d, and a second one would fork the ledger: "+
			"make a new plan with it", c.Name, r.Number)
	}
	if c.records == nil || c.refoundings < int(r.Number)-1 || a.AcceptLoss {
		return nil
	}
	var unread error
	known := c.end.Size <= r.Kept.LogSize
	if !known {
		unread = c.records(c.end, c.end.Size-1, func(newest *tx.OutcomeRecord) error {
			known = newest.Height <= last
			return nil
		})
	}
	if known && !errors.Is(s.compare(c), audit.ErrFork) {
		return nil
	}
	return errors.Join(fmt.Errorf("recovery: %s has %d entries, of which some are not in the plan and would become void: "+
		"make sure that all old validators are off and make a new plan, or give --accept-loss", c.Name, c.end.Size), unread)
}
