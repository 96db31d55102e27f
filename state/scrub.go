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

// Rest is a callback that throttles a check of the whole history. It is called between steps and may block. If it
// returns an error, the check stops. A nil Rest does not throttle.
type Rest func() error

// pause calls rest, unless it is nil, between two steps of a long check. It returns ErrClosed instead if Close has been
// called.
func (l *Ledger) pause(rest Rest) error {
	if !l.enter() {
		return ErrClosed
	}
	if l.leave(); rest == nil {
		return nil
	}
	return rest()
}

// Scrub reads every record, every block of every Pebble table and every history node, to verify their checksums. Any
// error other than ErrClosed or one from rest means that the store is corrupt.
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

// CheckRecord checks that the data derived from the log entry r at index agrees with it: the summaries of its block and
// the previous one, the stored receipt, and the indexes by transaction ID and by reference.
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
	kept, err := v.get(rule.HeightKey(rule.LocalReceipt, index)) // a stored receipt takes precedence over the entry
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

// checkEnds checks the index, time and previous hash of a log entry against the stored summaries (blockEnd) of its
// block and the previous one.
func (v *View) checkEnds(index uint64, r *tx.OutcomeRecord) error {
	if r.Height == 0 { // the genesis entry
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

// checkStatements checks that the entries of each party's statement hash to the head that is stored in the state, and
// that the values they wrote match the history.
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

// writtenBlock collects the final values that one statement's entries wrote in one block, to check them against the
// history.
type writtenBlock struct {
	v            *View
	height, size uint64 // the block's height, and the log's size after it
	puts         []proof.Put
}

// add collects the writes of the statement's next entry. If that entry starts a later block, add first checks the
// previous block.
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

// check verifies that the collected writes match the history at the block's height, and clears them.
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

// CheckState checks the state for consistency. Each provable record must equal its newest version in the history, each
// statement must match its entries, and the history must reproduce the newest state root, which the log publishes.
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
