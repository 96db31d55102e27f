package state

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"carbonledger/state/book"
	"carbonledger/state/market"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// BookStatus returns the state of the order book of an allowance or a batch of CCER. ok is false for an unknown
// instrument.
func (v *View) BookStatus(instrument string) (s tx.BookStatus, ok bool, err error) {
	err = v.marketData(v.public(), func(d market.Data) { s, ok = d.BookStatus(instrument) })
	return s, ok, err
}

// Books lists the status of the order books of all allowances, and then of the CCER that have a base price. only
// restricts the list to "allowance" or "ccer" unless it is empty.
func (v *View) Books(only, after string, limit int) (_ []tx.BookStatus, total int, next string, err error) {
	defer rule.Recover(&err)
	d, p := market.Data{X: v.rules()}, page[tx.BookStatus]{after: after, limit: limit}
	for _, code := range slices.Sorted(maps.Keys(v.at.chain.Instrument)) {
		status := func() tx.BookStatus { s, _ := d.BookStatus(code); return s }
		if matchesFilter(only, "allowance") && !p.add("\x01"+code, status) { // the cursor sorts before every batch
			return p.result(nil)
		}
	}
	if !matchesFilter(only, "ccer") {
		return p.result(nil)
	}
	for batch := range p.scan(v.public(), []byte{rule.RangeOf[tx.Product]()}, "", &err) {
		s, _ := d.BookStatus(batch)
		if s.Market == "ccer" && s.BasePrice > 0 && !p.add(batch, func() tx.BookStatus { return s }) {
			break
		}
	}
	return p.result(err)
}

// RestingOrders lists the orders in an instrument's book, without their parties: buy orders and then sell orders, each
// by rising price and then by time.
func (v *View) RestingOrders(instrument, after string, limit int) (_ []tx.RestingOrder, total int, next string, err error) {
	p := page[tx.RestingOrder]{after: after, limit: limit}
	prefix, decode := market.Data{X: v.rules()}.Resting(instrument)
	for cursor, value := range p.scan(v.public(), prefix, "", &err) {
		if o := decode([]byte(cursor), value); o.Tonnes > 0 && !p.add(cursor, func() tx.RestingOrder { return o }) {
			break
		}
	}
	return p.result(err)
}

// OpenOrders lists open orders, offers and bids by number. party and instrument filter the list unless they are empty.
func (v *View) OpenOrders(party, instrument, after string, limit int) ([]tx.OrderRecord, int, string, error) {
	p := page[tx.OrderRecord]{after: after, limit: limit, meter: meterOf(v.store)}
	start := p.meter.Resume("open orders "+party, after)
	position := func(number int64) string { return fmt.Sprintf("%010d", number) }
	afterNumber, _ := strconv.ParseUint(start.After, 10, 32) // 0 without a cursor
	p.meter.Blur()
	// The indexes name no party, so the filter applies to each order.
	return p.result(v.marketData(v.unfiltered(), func(d market.Data) {
		for number, r := range d.OpenOrders(party, int64(afterNumber)) {
			shown := r != nil && matchesFilter(instrument, r.Instrument) && v.showsIn(r.Instrument, r.Party)
			if shown && !p.add(position(number), func() tx.OrderRecord { return *r }) {
				return
			}
			if p.endedEarly = p.meter.PageFull(); p.endedEarly {
				if p.next == "" {
					p.next = start.Suspend(p.last, position(number))
				}
				return
			}
		}
	}))
}

// Fees lists fee statements by month and payer. month (YYYY-MM) and party filter the list unless they are empty.
func (v *View) Fees(month, party, after string, limit int) ([]tx.FeeStatement, int, string, error) {
	within := ""
	if month != "" {
		within = month + "\x00" + withinParty(party)
	}
	return records(&v.reader, []byte{rule.RangeOf[tx.FeeStatement]()}, within, after, limit,
		where(party != "", func(s *tx.FeeStatement) bool { return s.Party == party }))
}

// OrderEvents returns up to limit of a party's order events with numbers above after, and the number of its newest
// event.
func (v *View) OrderEvents(party string, after uint64, limit int) (all []tx.OrderEvent, newest uint64, err error) {
	if v.shows(party) {
		err = v.marketData(&v.reader, func(d market.Data) { all, newest = d.OrderEvents(party, after, limit) })
	}
	return all, newest, err
}

// Encumbered returns a breakdown into available, locked, pledged and frozen tonnes for each of the given CCER holdings
// that is not fully available.
func (v *View) Encumbered(holdings []tx.ReductionHolding) ([]tx.Holding, error) {
	return v.EncumberedAt(v.at.height, holdings)
}

// EncumberedAt is like Encumbered, but reads the state after the block at height.
func (v *View) EncumberedAt(height uint64, holdings []tx.ReductionHolding) (all []tx.Holding, err error) {
	r := &v.reader
	if height != v.at.height {
		p, err := v.At(height)
		if err != nil {
			return nil, err
		}
		r = &p.reader
	}
	for _, held := range holdings {
		value, getErr := r.get(rule.KeyOf2(nil, book.RangeEncumbrance, held.Party, held.Batch))
		err = errors.Join(err, getErr)
		if h := book.DecodeBatchHolding(held.Tonnes, value); h.Of[book.RegistryAvailable] != held.Tonnes && v.shows(held.Party) {
			all = append(all, tx.Holding{
				Party: held.Party, Instrument: held.Batch, Tonnes: held.Tonnes, RegistryAvailable: h.Of[book.RegistryAvailable],
				Locked: h.Of[book.Locked], Pledged: h.Of[book.Pledged], Frozen: h.Of[book.Frozen],
			})
		}
	}
	return all, err
}
