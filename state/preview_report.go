package state

import (
	"bytes"
	"cmp"
	"slices"

	"carbonledger/internal/previewing"
	"carbonledger/state/internal/figure"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Limits on the size of a preview's result, and the cost of building it.
const (
	maxPreviewFigures     = 4000
	maxPreviewRecordBytes = 2 << 20
	// priceComparison is the fixed work charged for comparing two values of a record. Their bytes are charged in
	// addition.
	priceComparison = 10 * meter.Unit
)

// report adds the changed figures (labelled values) and records to the preview's result, as far as the reader may read
// them.
func (s *series) report() {
	if !s.Booked && s.Rejection != nil || s.Note == noteForgotten {
		s.changes = nil
	}
	if !s.Booked && s.Rejection != nil || !s.readsSender() {
		s.Orders = nil
	}
	if !s.Booked && !s.viewer.ReadsAll() {
		for i := range s.Orders {
			s.Orders[i].Number = 0 // the number would reveal how many sealed bids exist
		}
	}
	room, changes := maxPreviewRecordBytes, merged(s.changes)
	for _, c := range changes {
		s.Changes = s.appendFigures(s.Changes, s.figures(c))
		r, shown := s.viewer.Record(c)
		if size := len(r.Before) + len(r.After); shown && size <= room {
			s.Records, room = append(s.Records, r), room-size
		} else if shown {
			s.Omitted++
		}
	}
	if s.Booked {
		return
	}
	if sender, _ := s.ledger.Account(s.sender); sender.Role == tx.SettlementBank && !s.viewer.ReadsAll() &&
		slices.ContainsFunc(s.changes, recordChange.LowersMoney) {
		s.Note = noteLockedMoney
	}
	s.reportOutdated()
	s.reportComputation(changes)
}

// merged returns one change for each record, from its first value to its last.
func merged(changes []recordChange) (all []figure.Change) {
	at := map[string]int{}
	for _, c := range changes {
		if i, earlier := at[c.Key]; earlier {
			all[i].After = c.After
		} else {
			at[c.Key], all = len(all), append(all, c.Change)
		}
	}
	return all
}

func (s *series) figures(c figure.Change) []previewing.Figure {
	if bytes.Equal(c.Before, c.After) {
		return nil
	}
	s.spend(priceComparison + 4*meter.ReadByte*meter.Work(len(c.Before)+len(c.After)))
	return s.viewer.Figures(c)
}

func (s *series) appendFigures(all, more []previewing.Figure) []previewing.Figure {
	room := min(len(more), maxPreviewFigures-len(all))
	s.Omitted += len(more) - room
	return append(all, more[:room]...)
}

// noteHeight lowers s.made to the earliest drafting height that t names, in its own reference or through a prepared
// transaction that it approves.
func (s *series) noteHeight(t partial) {
	heights := []uint64{previewing.HeightOf(t.Body().Reference)}
	for _, o := range t.Body().Operations {
		if id := o.GetApprove().GetPrepared(); len(id) == len(tx.ID{}) && s.readsSender() {
			r, _, err := s.v.Receipt(tx.ID(id))
			must(err)
			heights = append(heights, r.Height, previewing.HeightOf(r.Reference))
		}
	}
	for _, height := range heights {
		if height != 0 && (s.made == 0 || height < s.made) {
			s.made = height
		}
	}
}

// reportOutdated adds to s.Outdated the figures that the rules read and that have changed since the request was
// drafted.
func (s *series) reportOutdated() {
	since, head := cmp.Or(s.since, s.made), s.v.at.height
	if since == 0 || since > head {
		return
	}
	from, to, err := replacedSpan(s.v.store)
	must(err)
	if since == head || from <= since && to == head {
		s.Since = since
	}
	id := func(f previewing.Figure) [5]string { return [5]string{f.Kind, f.Name, f.Party, f.Subject, f.Label} }
	compared, replaced := map[string]bool{}, map[[5]string]bool{}
	for _, f := range s.Changes {
		replaced[id(f)] = true
	}
	for _, key := range s.store.read {
		key = figure.Source(key)
		if kind := figure.Of(key); !kind.Shown() || kind.Transient || compared[key] || since == head {
			continue
		}
		compared[key] = true
		earlier, now, err := s.v.valuesSince(key, since)
		must(err)
		for i, value := range earlier {
			// Every rule reads accounts, and a value in between matters only if it is about to be replaced again.
			onlyReplaced := i > 0 || key[0] == rule.RangeParty
			for _, f := range s.figures(figure.Change{Key: key, Before: value, After: now}) {
				if !onlyReplaced || replaced[id(f)] {
					s.Outdated, replaced[id(f)] = s.appendFigures(s.Outdated, []previewing.Figure{f}), false
				}
			}
		}
	}
}
