package recovery

import (
	"errors"
	"slices"

	"carbonledger/node/audit"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// listVoid sets p.Void: what the sources hold from branches that an earlier refounding ended, or that were never
// committed, unless the kept ledger has it.
func (p *Plan) listVoid(by *Planning, chosen *opened, all []*opened, histories []history) error {
	kept, err := chosen.survivor.Ledger().View()
	if err != nil {
		return err
	}
	defer kept.Close()
	found := chosen.cut
	verifier := chosen.survivor.config.Verifier
	take := func(r *tx.OutcomeRecord) error { return found.addExecuted(r, verifier) }
	for _, h := range histories {
		if h.refoundings == len(chosen.refoundings) {
			continue
		}
		err := h.eachRecord(chosen.refoundings[h.refoundings].Refound.Kept.LogSize, take)
		if errors.As(err, new(*audit.ReadError)) {
			p.Unread = append(p.Unread, err)
		} else if err != nil {
			return err
		}
	}
	for _, o := range all {
		if o.EndedBy > 0 {
			err = o.survivor.eachRecord(by.Archives, chosen.refoundings[o.EndedBy-1].Refound.Kept.LogSize, take)
		}
		if err != nil {
			return err
		}
	}
	for _, o := range all { // last, so that a known outcome wins
		if err := found.addTail(kept, o.abandoned, verifier); err != nil {
			return err
		}
	}
	return p.addVoid(kept, found.Transactions)
}

// addVoid leaves out what the ledger has, and what the plan lists already.
func (p *Plan) addVoid(kept *state.View, found []DroppedTransaction) error {
	seen := map[tx.ID]bool{}
	for _, t := range p.NotKept() {
		seen[t.ID] = true
	}
	for _, t := range found {
		_, has, err := kept.Receipt(t.ID)
		if err != nil {
			return err
		}
		if !has && !seen[t.ID] {
			p.Void = append(p.Void, t)
		}
		seen[t.ID] = true
	}
	return nil
}

// NotKept returns the dropped transactions, and then the other void ones.
func (p *Plan) NotKept() []DroppedTransaction {
	if p.Dropped == nil {
		return p.Void
	}
	return slices.Concat(p.Dropped.Transactions, p.Void)
}

// eachRecord passes on the records of a copy from an index on, or the one that a receipt proves.
func (h *history) eachRecord(from uint64, take func(*tx.OutcomeRecord) error) error {
	if h.records != nil {
		return h.records(h.end, from, take)
	}
	r := h.Receipt
	if r == nil || proof.VerifyInclusion(r.Index, h.end.Size, proof.LeafHash(r.Record), r.Path, h.end.Root) != nil {
		return nil // it has no record, or only an extract
	}
	record, err := tx.DecodeRecord(r.Record)
	if err != nil || r.Index < from {
		return err
	}
	return take(record)
}

func (s *survivor) eachRecord(archives []Archive, from uint64, take func(*tx.OutcomeRecord) error) error {
	v, err := s.Ledger().View()
	if err != nil {
		return err
	}
	defer v.Close()
	return eachRecord(v, archives, from, v.LogSize(), take)
}
