package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Rest is called between the steps of a check that reads the whole history. It may take its time,
// and its error ends the check. nil never rests.
type Rest func() error

// pause rests, unless the ledger waits to be closed.
func (l *Ledger) pause(rest Rest) error {
	if !l.enter() {
		return ErrClosed
	}
	if l.leave(); rest == nil {
		return nil
	}
	return rest()
}

// Scrub reads every record, every block of every table and every node of the history, and so their
// checksums. An error that is not rest's or ErrClosed says that this store is damaged.
func (l *Ledger) Scrub(rest Rest) error {
	v, err := l.LogView()
	if err != nil {
		return err
	}
	defer v.Close()
	err = scanStored(l.db, nil, nil, func(_, _ []byte) bool { return true })
	if err := cmp.Or(err, l.db.CheckTables()); err != nil {
		return fmt.Errorf("state: read the store: %w", err)
	}
	store := paged(l.db)
	for place := uint64(len(historyBegins)); place < v.at.history; {
		n, err := readNode(store, place)
		if err := cmp.Or(err, l.pause(rest)); err != nil {
			return err
		}
		place = n.next
	}
	return nil
}

// CheckRecord compares what the ledger would answer about an entry of its log,
// its block, its receipt and the use of its reference, with the entry itself.
func (v *View) CheckRecord(index uint64, r *tx.OutcomeRecord) error {
	if err := v.checkEnds(index, r); err != nil || r.Receipt == nil {
		return err
	}
	id := tx.ID(r.Receipt.Id)
	records := loggedRecords(nil, r.Receipt)
	stored, err := v.store.Leads(records[1].Key, index)
	if err != nil {
		return err
	}
	kept, err := v.get(rule.HeightKey(rule.LocalReceipt, index)) // it would be read in place of the entry
	if err != nil {
		return err
	}
	if !stored || kept != nil && !bytes.Equal(kept, rule.Encode(nil, r.Receipt)) || r.Receipt.Index != index {
		return fmt.Errorf("state: the receipt of transaction %s is not the one of its entry %d in the log", id, index)
	}
	used, err := v.store.Leads(records[0].Key, index)
	if err != nil {
		return err
	}
	if !used {
		return fmt.Errorf("state: the reference %q of %s does not lead to its transaction %s", r.Receipt.Reference, r.Receipt.Party, id)
	}
	return nil
}

// checkEnds compares the ends of an entry's block and of the one before with the entry.
func (v *View) checkEnds(index uint64, r *tx.OutcomeRecord) error {
	if r.Height == 0 { // the founding's
		return nil
	}
	before, err := v.blockEnd(r.Height - 1)
	if err != nil {
		return err
	}
	end, err := v.blockEnd(r.Height)
	if err != nil {
		return err
	}
	within := before.size <= index && index < end.size && before.time <= end.time
	if o := r.Receipt; o != nil {
		within = within && before.time <= o.Time && o.Time <= end.time
	}
	if !within || !bytes.Equal(before.hash[:], r.PreviousHash) {
		return fmt.Errorf("state: the ends of the blocks %d and %d do not fit the entry %d of the log", r.Height-1, r.Height, index)
	}
	return nil
}

// checkStatements compares the entries of each statement with its head, which is state,
// and what they wrote with the versions that are kept for queries of the past.
func (v *View) checkStatements(rest Rest) (err error) {
	for party, value := range v.unfiltered().each([]byte{rangeStatement}, &err) {
		size, head := decodeStatement(value)
		var is proof.Hash
		past := writtenBlock{v: v}
		for after := uint64(0); after < size; {
			s, err := v.Statement(string(party), after, statementPage)
			if err != nil {
				return err
			}
			is, after = proof.StatementHead(is, s.Entries...), after+uint64(len(s.Entries))
			for i := range s.Entries {
				if err := cmp.Or(past.add(&s.Entries[i]), v.ledger.pause(rest)); err != nil {
					return err
				}
			}
		}
		if err := past.check(); err != nil {
			return err
		}
		if is != head {
			return fmt.Errorf("state: the entries of the statement of %s do not lead to its head", party)
		}
	}
	return err
}

// statementPage is how many entries of a statement are read at once.
const statementPage = 256

// writtenBlock is what the entries of a statement wrote in one block, as it left it.
type writtenBlock struct {
	v            *View
	height, size uint64 // of the log after it
	puts         []proof.Put
}

// add takes the next entry of the statement; the block before is checked where it is of
// a later one.
func (w *writtenBlock) add(e *proof.StatementEntry) error {
	if e.Index >= w.size {
		if err := w.check(); err != nil {
			return err
		}
		height, err := w.v.blockOf(e.Index, w.v.at.height)
		if err != nil {
			return err
		}
		w.height = height
		if w.size, err = w.v.SizeAt(height); err != nil {
			return err
		}
	}
	puts, err := proof.DecodePuts(e.Puts)
	if err != nil {
		return fmt.Errorf("state: the entry of number %d in a statement: %w", e.Index, err)
	}
	for _, p := range puts {
		if len(p.Key) == 0 || !rule.Versioned(p.Key[0]) {
			continue
		}
		same := func(q proof.Put) bool { return bytes.Equal(q.Key, p.Key) }
		if i := slices.IndexFunc(w.puts, same); i >= 0 {
			w.puts[i] = p
		} else {
			w.puts = append(w.puts, p)
		}
	}
	return nil
}

// check compares what was written with the versions of that height.
func (w *writtenBlock) check() error {
	for _, p := range w.puts {
		stored, err := getFrom(w.v.store, p.Key)
		if err != nil {
			return err
		}
		version, _, _, err := w.v.stamped(p.Key, stored, w.height)
		if err != nil {
			return err
		}
		if !bytes.Equal(version, p.Value) {
			return fmt.Errorf("state: the version of the record %x at height %d is not what was written there", p.Key, w.height)
		}
	}
	w.puts = w.puts[:0]
	return nil
}

// CheckState compares each record of the chosen ranges with its newest version, the
// versions with the root of the newest epoch, which is in the log, and statements with
// their entries.
func (v *View) CheckState(rest Rest) (err error) {
	v = &View{reader: v.reader, ledger: v.ledger, at: v.at, archive: v.archive}
	v.store = paged(v.store)
	var differs error
	for _, r := range rule.ChosenRanges {
		err := scanStored(v.store, []byte{r}, []byte{r}, func(key, stored []byte) bool {
			value, _ := rule.Split(r, stored)
			last, _, _, err := v.stamped(key, stored, v.at.height)
			if err == nil && !bytes.Equal(last, value) {
				err = fmt.Errorf("state: the record %x is not the one that was written last", key)
			}
			differs = cmp.Or(err, v.ledger.pause(rest))
			return differs == nil
		})
		if err := errors.Join(err, differs); err != nil {
			return err
		}
	}
	if err := v.checkStatements(rest); err != nil {
		return err
	}
	e, ok, err := v.EpochAt(v.at.height)
	if err != nil || !ok {
		return err
	}
	past, err := v.At(e.Height)
	if err != nil {
		return err
	}
	_, err = past.tree(&e)
	return err
}
