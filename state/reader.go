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

// reader reads the records of a snapshot: as they are, or as a past block left
// them. Its queries answer for both.
type reader struct {
	store  storeReader
	past   bool
	height uint64 // of the past
	// partyFilter is the filter of Only, nil for none.
	partyFilter func(party string) bool
	// instruments is the addition of AlsoInstruments, nil for none.
	instruments func(instrument string) bool
	// ends may be nil.
	ends *blockEnds
}

// get reads a copy of a record, nil where there is none.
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

// getFrom reads a copy of a record as it is stored, nil where there is none.
func getFrom(store storeReader, key []byte) ([]byte, error) {
	keep := key[0] == governance.RangeValidators || key[0] == rule.LocalArchive // asked for after each block
	b, ok, err := ledgerStore{store}.Read([]byte{}, key, keep)
	if err != nil {
		return nil, fmt.Errorf("state: read %x: %w", key, err)
	}
	if !ok {
		return nil, nil
	}
	return b, nil
}

// readMessage reads a message, false where there is none.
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

// each yields, in order, the records whose keys begin with prefix and that the reader may see. The slices are valid
// until the next step. A failure of the store ends it and is in *err.
func (r *reader) each(prefix []byte, err *error) iter.Seq2[[]byte, []byte] {
	return r.eachFrom(prefix, prefix, err)
}

// eachFrom is each without the records before the key from, which are not read.
func (r *reader) eachFrom(prefix, from []byte, err *error) iter.Seq2[[]byte, []byte] {
	return r.walk(prefix, from, nil, err)
}

// walk is eachFrom that ends once the work of a page is used, unless stopped is nil. It then calls stopped with the key
// of the last record read, without the prefix. It reads at least one, so that every page makes progress.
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
			if r.past { // a record whose past is kept leaves its key, so every key of the past is among today's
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

// current is the value of a stored record; false if only its past is left.
func current(key, stored []byte) ([]byte, bool) {
	value, _ := rule.Split(key[0], stored)
	return value, value != nil || !rule.Versioned(key[0])
}

// scan walks over the records whose keys begin with prefix until yield says no.
func scan(store pebble.Reader, prefix []byte, yield func(key, value []byte) bool) (err error) {
	return scanStored(store, prefix, prefix, func(key, stored []byte) bool {
		value, exists := current(key, stored)
		return !exists || yield(key, value)
	})
}

// scanStored is scan for records as they are stored, from a key on.
func scanStored(store pebble.Reader, prefix, from []byte, yield func(key, value []byte) bool) (err error) {
	if bytes.Compare(from, prefix) < 0 {
		from = prefix
	}
	end := rule.After(prefix)
	if end != nil && bytes.Compare(from, end) >= 0 {
		return nil // Pebble takes no bounds that cross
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

// page collects a part of a list: what lies after the cursor, up to a limit. The
// first page, which has no cursor, counts the list.
type page[T any] struct {
	after string
	limit int
	items []T
	total int
	next  string
	last  string
	// meter and endedEarly are set by scan.
	meter      *readwork.Meter
	endedEarly bool
}

// add takes the next item of the list, and says whether the page wants to see more:
// a full one only to count them. Cursors go up.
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

// maxCounted items are read for a total: more than the market has holdings. Lists that grow for
// ever, such as orders, would else make a first page slower each day.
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

// notCounted is the total behind a cursor, and of a long list: no number of items, so that who takes it
// for one sees it.
const notCounted = -1

// scan yields the records behind the page's cursor whose keys are base, within and a rest. A cursor is what follows
// base in a key. If the work of a page is used before the list ends, the page ends early.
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

// encodedSize is the size of a message, or of an encoded one.
func encodedSize(item any) int {
	switch item := item.(type) {
	case interface{ Size() int }:
		return item.Size()
	case *[]byte:
		return len(*item)
	}
	return 0
}

// Party is an account, false where there is none.
func (r *reader) Party(id string) (tx.Party, bool, error) {
	return readMessage[tx.Party](r, rule.KeyOf1(nil, rule.RangeOf[tx.Party](), id))
}

// Parties lists accounts in order of id, of one role unless it is unspecified,
// and of one region unless it is empty.
func (r *reader) Parties(role tx.Role, region, after string, limit int) ([]tx.Party, int, string, error) {
	return records(r.public(), []byte{rule.RangeOf[tx.Party]()}, "", after, limit, where(role != tx.RoleUnspecified || region != "", func(p *tx.Party) bool {
		return (role == tx.RoleUnspecified || p.Role == role) && matchesFilter(region, p.Region)
	}))
}

// Holdings lists holdings by party and instrument, of one party or one
// instrument unless these are empty. Positions that came down to nothing are
// listed too.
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

// withinParty begins the keys of one party in a range of party 0 something, and
// every key where the party is empty.
func withinParty(party string) string {
	if party == "" {
		return ""
	}
	return party + "\x00"
}

// Money lists money by party, of one party unless it is empty.
func (r *reader) Money(party, after string, limit int) ([]tx.Money, int, string, error) {
	p := page[tx.Money]{after: after, limit: limit}
	var err error
	for holder, value := range p.scan(r, []byte{book.RangeMoney}, party, &err) {
		if !matchesFilter(party, holder) {
			break // an id that begins with the one asked for, which comes first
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

// ReductionHoldings lists holdings of CCER by party and batch, of one party unless
// it is empty. Those that came down to nothing are listed too.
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
