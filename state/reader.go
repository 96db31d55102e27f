package state

import (
	"bytes"
	"errors"
	"fmt"
	"iter"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/internal/readwork"
	"carbonledger/state/book"
	"carbonledger/state/governance"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// reader reads ledger records, either their current values or, if past is set, their values after the block at height.
// View and Past share its queries.
type reader struct {
	store  storeReader
	past   bool
	height uint64 // the height to read at, if past is set
	// partyFilter is set by Only, and selects the parties whose records are listed. nil selects all.
	partyFilter func(party string) bool
	// instruments is set by AlsoInstruments, and selects instruments whose records bypass partyFilter. It may be nil.
	instruments func(instrument string) bool
	// ends caches block summaries. It may be nil.
	ends *blockEnds
}

// get returns a copy of a record's value at the reader's height, or nil if there is no such record.
func (r *reader) get(key []byte) ([]byte, error) {
	stored, err := getFrom(r.store, key)
	if err != nil {
		return nil, err
	}
	if r.past {
		value, _, _, err := r.stamped(key, stored, r.height)
		return value, err
	}
	value, _ := rule.Split(key[0], stored)
	return value, nil
}

// getFrom returns a copy of a record in its stored form, including any link to its history, or nil if there is none.
func getFrom(store storeReader, key []byte) ([]byte, error) {
	// These records are cached, because they are read often.
	keep := key[0] == governance.RangeValidators || key[0] == rule.LocalArchive
	b, ok, err := ledgerStore{store}.Read([]byte{}, key, keep)
	if err != nil {
		return nil, fmt.Errorf("state: read %x: %w", key, err)
	}
	if !ok {
		return nil, nil
	}
	return b, nil
}

// readMessage reads and decodes the record with a key. The bool is false if there is no such record.
func readMessage[M any, P interface {
	*M
	rule.Message
}](r *reader, key []byte) (M, bool, error) {
	var m M
	b, err := r.get(key)
	if err != nil || b == nil {
		return m, false, err
	}
	if err := P(&m).Unmarshal(b); err != nil {
		return m, false, fmt.Errorf("state: the record %x does not decode: %w", key, err)
	}
	return m, true, nil
}

// each yields, in key order, the records whose keys begin with prefix and that the reader may see. The yielded keys
// omit the prefix, and the slices are valid until the next iteration. A read error ends the iteration and is stored in
// *err.
func (r *reader) each(prefix []byte, err *error) iter.Seq2[[]byte, []byte] {
	return r.eachFrom(prefix, prefix, err)
}

// eachFrom is like each, but starts at the key from. It does not read the earlier records.
func (r *reader) eachFrom(prefix, from []byte, err *error) iter.Seq2[[]byte, []byte] {
	return r.walk(prefix, from, nil, err)
}

// walk is like eachFrom, but if stopped is not nil, it ends once the query has used the work allowed for one page. It
// then calls stopped with the key of the last record read, without the prefix. It reads at least one record, so that
// every page makes progress.
func (r *reader) walk(prefix, from []byte, stopped func(last []byte), err *error) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		var last []byte
		var failed error
		m := meterOf(r.store)
		scanErr := scanStored(r.store, prefix, from, func(key, stored []byte) bool {
			if stopped != nil && last != nil && m.PageFull() {
				stopped(last[len(prefix):])
				return false
			}
			last = append(last[:0], key...)
			value, exists := current(key, stored)
			if r.past { // a record with history is never deleted, so the current keys include all earlier ones
				if value, _, exists, failed = r.stamped(key, stored, r.height); failed != nil {
					return false
				}
			}
			if !exists || !r.showsRecord(key, value) {
				m.Blur()
				return true
			}
			return yield(key[len(prefix):], value)
		})
		if failed = errors.Join(scanErr, failed); failed != nil {
			*err = fmt.Errorf("state: read the records %x…: %w", prefix, failed)
		}
	}
}

// current returns the value of a stored record. The bool is false if the record was deleted and only its history
// remains.
func current(key, stored []byte) ([]byte, bool) {
	value, _ := rule.Split(key[0], stored)
	return value, value != nil || !rule.Versioned(key[0])
}

// scan calls yield for each existing record whose key begins with prefix, in key order, until yield returns false.
func scan(store pebble.Reader, prefix []byte, yield func(key, value []byte) bool) (err error) {
	return scanStored(store, prefix, prefix, func(key, stored []byte) bool {
		value, exists := current(key, stored)
		return !exists || yield(key, value)
	})
}

// scanStored is like scan, but starts at the key from, and yields values in their stored form. It includes deleted
// records that are kept for their history.
func scanStored(store pebble.Reader, prefix, from []byte, yield func(key, value []byte) bool) (err error) {
	if bytes.Compare(from, prefix) < 0 {
		from = prefix
	}
	end := rule.After(prefix)
	if end != nil && bytes.Compare(from, end) >= 0 {
		return nil // Pebble requires the lower bound to be below the upper one
	}
	i, err := store.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: end})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	meterOf(store).Add(priceLookup)
	for ok := i.First(); ok; ok = i.Next() {
		value, err := i.ValueAndErr()
		if err == nil {
			err = spend(store, priceScanStep, len(value))
		}
		if err != nil || !yield(i.Key(), value) {
			return err
		}
	}
	return nil
}

// page collects one page of a list: up to limit items after the cursor after. The first page, whose cursor is empty,
// also counts the items of the whole list.
type page[T any] struct {
	after string
	limit int
	items []T
	total int
	next  string
	last  string
	// meter is the query's meter, and endedEarly reports that the page ran out of work before the list ended. scan sets
	// both.
	meter      *readwork.Meter
	endedEarly bool
}

// add offers the list's next item to the page, and calls make only if the page includes it. Cursors must be ascending.
// It reports whether the caller should continue; a full page continues only to count the total.
func (p *page[T]) add(cursor string, make func() T) bool {
	if p.after != "" && cursor <= p.after {
		return true
	}
	p.total++
	if len(p.items) < p.limit {
		p.items, p.last = append(p.items, make()), cursor
		p.meter.AddItem(encodedSize(&p.items[len(p.items)-1]))
		return true
	}
	p.next = p.last
	return p.counts()
}

// maxCounted is the most items that a first page reads to compute a list's total. It exceeds the number of holdings in
// the market. Without it, the first page of an ever-growing list, such as the orders, would get slower each day.
const maxCounted = 50_000

func (p *page[T]) counts() bool {
	wanted := p.meter == nil || !p.meter.NoTotal
	return p.after == "" && (p.next == "" || wanted && p.total <= maxCounted)
}

func (p *page[T]) result(err error) ([]T, int, string, error) {
	if err != nil {
		return nil, notCounted, "", err
	}
	if !p.counts() || p.endedEarly {
		p.total = notCounted
	}
	return p.items, p.total, p.next, nil
}

// notCounted is the total of a page after the first, and of a list that is too long to count. It is negative so that it
// cannot be mistaken for a count.
const notCounted = -1

// scan yields the records after the page's cursor whose keys begin with base followed by within. A record's cursor is
// its key without base. The page ends early if it uses up its work before the list ends.
func (p *page[T]) scan(r *reader, base []byte, within string, err *error) iter.Seq2[string, []byte] {
	p.meter = meterOf(r.store)
	prefix, from := append(bytes.Clone(base), within...), base
	start := p.meter.Resume(string(prefix), p.after)
	if start.After != "" {
		from = append(append(bytes.Clone(base), start.After...), 0)
	}
	stopped := func(last []byte) {
		if p.endedEarly = true; p.next == "" {
			p.next = start.Suspend(p.last, within+string(last))
		}
	}
	return func(yield func(cursor string, value []byte) bool) {
		for key, value := range r.walk(prefix, from, stopped, err) {
			before := p.total
			if !yield(within+string(key), value) {
				return
			}
			if p.total == before {
				p.meter.Blur()
			}
		}
	}
}

// encodedSize returns the encoded size of a protobuf message, the length of a *[]byte, or 0 for any other item.
func encodedSize(item any) int {
	switch item := item.(type) {
	case interface{ Size() int }:
		return item.Size()
	case *[]byte:
		return len(*item)
	}
	return 0
}

// Party returns the account with an ID. The bool is false if there is none.
func (r *reader) Party(id string) (tx.Party, bool, error) {
	return readMessage[tx.Party](r, rule.KeyOf1(nil, rule.RangeOf[tx.Party](), id))
}

// Parties lists accounts in order of ID. role and region filter the list unless they are zero.
func (r *reader) Parties(role tx.Role, region, after string, limit int) ([]tx.Party, int, string, error) {
	return records(r.public(), []byte{rule.RangeOf[tx.Party]()}, "", after, limit, where(role != tx.RoleUnspecified || region != "", func(p *tx.Party) bool {
		return (role == tx.RoleUnspecified || p.Role == role) && matchesFilter(region, p.Region)
	}))
}

// Holdings lists allowance holdings in order of party and instrument, including those that have dropped to zero. party
// and instrument filter the list unless they are empty.
func (r *reader) Holdings(party, instrument, after string, limit int) ([]tx.Holding, int, string, error) {
	p := page[tx.Holding]{after: after, limit: limit}
	var err error
	for cursor, value := range p.scan(r, []byte{book.RangeHolding}, withinParty(party), &err) {
		holder, code := rule.CutKey(cursor)
		more := !matchesFilter(instrument, code) || p.add(cursor, func() tx.Holding {
			h := book.DecodeHolding(value)
			return tx.Holding{
				Party: holder, Instrument: code, Tonnes: h.All(), RegistryAvailable: h.Of[book.RegistryAvailable], TradingAvailable: h.Of[book.TradingAvailable],
				Locked: h.Of[book.Locked], Pending: h.Of[book.Pending], Pledged: h.Of[book.Pledged], Frozen: h.Of[book.Frozen],
			}
		})
		if !more {
			break
		}
	}
	for i := range p.items {
		h := &p.items[i]
		old, getErr := r.get(rule.KeyOf2(nil, book.RangeHoldingBroughtForward, h.Party, h.Instrument))
		err = errors.Join(err, getErr)
		owed, owedErr := r.get(rule.KeyOf2(nil, book.RangeReceivable, h.Party, h.Instrument))
		err = errors.Join(err, owedErr)
		h.BroughtForward, h.Receivable = tx.Tonnes(rule.Number(old)), tx.Tonnes(rule.Number(owed))
	}
	return p.result(err)
}

// withinParty returns the prefix that selects one party's keys among keys of the form party ‖ 0x00 ‖ rest. For an empty
// party it returns "", which selects all.
func withinParty(party string) string {
	if party == "" {
		return ""
	}
	return party + "\x00"
}

// Money lists money balances in order of party. party filters the list unless it is empty.
func (r *reader) Money(party, after string, limit int) ([]tx.Money, int, string, error) {
	p := page[tx.Money]{after: after, limit: limit}
	var err error
	for holder, value := range p.scan(r, []byte{book.RangeMoney}, party, &err) {
		if !matchesFilter(party, holder) {
			break // a longer ID with party as its prefix; the exact match sorts first
		}
		more := p.add(holder, func() tx.Money {
			var m book.Money
			m.Read(value)
			return tx.Money{Party: holder, Amount: m.Balance, Locked: m.Locked, Proceeds: m.Proceeds}
		})
		if !more {
			break
		}
	}
	for i := range p.items {
		old, getErr := r.get(rule.KeyOf1(nil, book.RangeMoneyBroughtForward, p.items[i].Party))
		err = errors.Join(err, getErr)
		p.items[i].BroughtForward = tx.Fen(rule.Number(old))
	}
	return p.result(err)
}

// ReductionHoldings lists CCER holdings in order of party and batch, including those that have dropped to zero. party
// filters the list unless it is empty.
func (r *reader) ReductionHoldings(party, after string, limit int) ([]tx.ReductionHolding, int, string, error) {
	p := page[tx.ReductionHolding]{after: after, limit: limit}
	var err error
	for cursor, value := range p.scan(r, []byte{book.RangeReductionHeld}, withinParty(party), &err) {
		holder, batch := rule.CutKey(cursor)
		more := p.add(cursor, func() tx.ReductionHolding {
			return tx.ReductionHolding{Party: holder, Batch: batch, Tonnes: tx.Tonnes(rule.Number(value))}
		})
		if !more {
			break
		}
	}
	return p.result(err)
}

// Validators lists the validators by name.
func (r *reader) Validators() ([]tx.Validator, error) {
	b, err := r.get([]byte{governance.RangeValidators})
	return rule.DecodeValidators(b), err
}
