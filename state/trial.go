package state

import (
	"errors"

	"carbonledger/internal/bug"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Try executes transactions as the next block, with the work that is due at stamp, and discards the result. It returns
// the error that Apply would return if that block panics. It computes no state root, and may run concurrently with
// Apply.
func (l *Ledger) Try(stamp tx.Instant, all []tx.Verified) error {
	if err := tryOn(l.trialView, stamp, all); !errors.Is(err, errOvertaken) {
		return err
	}
	return tryOn(l.View, stamp, all)
}

func tryOn(open func() (*View, error), stamp tx.Instant, all []tx.Verified) (err error) {
	v, err := open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	if v.at.facts.Version > rule.ProtocolVersion {
		return ErrVersion
	}
	w := &pendingBlock{block: &tx.Block{Stamp: stamp}, rejection: make([]error, len(all))}
	for _, t := range all {
		// Apply reuses the decoded transaction. If a rule changed it here, this replica would diverge.
		w.verified, w.block.Transactions = append(w.verified, t.Clone()), append(w.block.Transactions, t.Raw())
	}
	x := newTx(v.at.chain, v.store, v.at.facts)
	return w.guard(x, func() { execute(x, w, &v.at, nil) })
}

// guard runs a block's execution, and turns a panic into a *bug.Report. The overlay is unusable after an error.
func (w *pendingBlock) guard(x *rule.Tx, execution func()) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = w.report(x, cause)
		}
	}()
	defer rule.Recover(&err)
	w.phase = bug.DueWork
	execution()
	return nil
}

func (w *pendingBlock) report(x *rule.Tx, cause any) *bug.Report {
	r := bug.New(cause)
	r.Height, r.Phase, r.LedgerTime, r.ProtocolVersion = x.Height, w.phase, x.Facts.Time.String(), x.Version
	if r.Block = w.entry.Block; r.Block == nil && w.block != nil {
		r.Block, _ = w.block.Marshal() // the report is useful without it
	}
	if w.phase != bug.Transactions || w.rejection[w.running] != nil {
		return r
	}
	v := w.verified[w.running]
	body := v.Body()
	r.Transaction = &bug.Transaction{Position: w.running, ID: v.ID().String(), Party: body.Party, Reference: body.Reference}
	if x.Verified.ID() == v.ID() { // otherwise its operations have not begun
		r.Transaction.Operation = min(x.Op, len(body.Operations)-1)
	}
	r.Transaction.Rule = rule.For(&body.Operations[r.Transaction.Operation]).Operation
	return r
}
