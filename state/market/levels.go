package market

import (
	"iter"
	"math/bits"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The order book of listed trading. Rules cannot scan keys, so each side of an instrument has a bitmap with one bit
// for each price of the day's band. A price level's totals are valid only while its bit is set, which lets the close
// empty a book with one write. CCER products are too many to visit at the close, so their bitmaps are kept by day.
// The index of resting orders is read by queries only.
const (
	rangeBookSide byte = 0x42
	rangeLevel    byte = 0x43
	rangeResting  byte = 0x44
	rangeCCERSide byte = 0x9b
)

var bookRecords = []rule.Record{
	{Range: rangeBookSide, Name: "prices in the book", Key: "instrument side", Value: "lowest price of the band, 8 bytes; one bit for each price from there, lowest bit first"},
	{Range: rangeLevel, Name: "price level, by price", Key: "instrument side number", Numbers: "tonnes orders first"},
	{Range: rangeResting, Name: "resting order, by price and order number", Key: "day instrument side number number", Numbers: "tonnes"},
	{Range: rangeCCERSide, Name: "prices in the CCER book", Key: "day batch side", Value: "as for allowances"},
}

// maxBand bounds the prices of a band, and so the size of a bitmap.
const maxBand = 1 << 16

// band is the range of prices that listed orders may have on the open day.
func band(x *rule.Tx, instrument string) (lowest, highest tx.Fen) {
	return bandAround(openedAt(x, instrument), x.ShareOn(venueOf(x, instrument).listedLimit, x.Facts.OpenDay))
}

func bandAround(previous tx.Fen, limit rule.Share) (lowest, highest tx.Fen) {
	away := tx.Fen(limit.Of(int64(previous)))
	return max(1, previous-away), min(rule.MaxPrice, previous+away)
}

// bookSide is the set of prices at which one side of an instrument has resting orders.
type bookSide struct {
	cell   *rule.Cell
	side   tx.Side
	lowest tx.Fen
	bits   []byte // shared with the cell: never changed in place
}

func sideName(side tx.Side) string {
	if side == tx.Buy {
		return "buy"
	}
	return "sell"
}

func sideOf(x *rule.Tx, instrument string, side tx.Side) bookSide {
	key := rule.KeyOf2(x.Key(), rangeBookSide, instrument, sideName(side))
	if book.IsCCER(x, instrument) {
		key = append(rule.DayKey(nil, rangeCCERSide, x.Facts.OpenDay), key[1:]...)
	}
	b := bookSide{cell: x.At(key), side: side}
	if b.cell.Exists() {
		b.lowest, b.bits = tx.Fen(rule.Number(b.cell.Value[:8])), b.cell.Value[8:]
	}
	return b
}

func (b *bookSide) has(price tx.Fen) bool {
	i := price - b.lowest
	return i >= 0 && i/8 < tx.Fen(len(b.bits)) && b.bits[i/8]>>(i%8)&1 != 0
}

// flip adds a price of the band to the set, or removes it.
func (b *bookSide) flip(x *rule.Tx, price tx.Fen) {
	i := int(price - b.lowest)
	value := rule.AppendNumbers(x.Room(8 + max(len(b.bits), i/8+1))[:0], int64(b.lowest))
	value = append(value, b.bits...)
	value = append(value, make([]byte, cap(value)-len(value))...)
	value[8+i/8] ^= 1 << (i % 8)
	x.Set(b.cell, value)
	b.bits = value[8:]
}

// prices yields the set, best price first: the highest bid or the lowest ask.
func (b *bookSide) prices() iter.Seq[tx.Fen] {
	return func(yield func(tx.Fen) bool) {
		bytes := slices.All(b.bits)
		if b.side == tx.Buy {
			bytes = slices.Backward(b.bits)
		}
		for i, set := range bytes {
			for set != 0 {
				bit := bits.TrailingZeros8(set)
				if b.side == tx.Buy {
					bit = bits.Len8(set) - 1
				}
				if !yield(b.lowest + tx.Fen(8*i+bit)) {
					return
				}
				set &^= 1 << bit
			}
		}
	}
}

// better reports whether a taker would prefer a resting order at price to one at other.
func (b *bookSide) better(price, other tx.Fen) bool {
	return b.side == tx.Buy && price > other || b.side == tx.Sell && price < other
}

// priceBitmapByte is counting the prices in one byte of a bitmap.
const priceBitmapByte meter.Work = 1

// countBetter counts the prices of the set that are better than one of them.
func (b *bookSide) countBetter(x *rule.Tx, price tx.Fen) int64 {
	at, bit := (price-b.lowest)/8, (price-b.lowest)%8
	whole, partial := b.bits[:at], b.bits[at]&(1<<bit-1)
	if b.side == tx.Buy {
		whole, partial = b.bits[at+1:], b.bits[at]>>(bit+1)
	}
	x.Meter.Add(priceBitmapByte * meter.Work(len(whole)))
	n := bits.OnesCount8(partial)
	for _, set := range whole {
		n += bits.OnesCount8(set)
	}
	return int64(n)
}

// clearBook empties both sides of an instrument.
func clearBook(x *rule.Tx, instrument string) {
	for _, side := range []tx.Side{tx.Buy, tx.Sell} {
		if b := sideOf(x, instrument, side); len(b.bits) > 0 {
			x.SetNumber(b.cell, 0)
		}
	}
}

// level is the totals at one price. first is the number of the order that set its bit: no older one rests there.
type level struct {
	cell                  *rule.Cell
	tonnes, orders, first int64
}

func levelOf(x *rule.Tx, instrument string, side tx.Side, price tx.Fen) level {
	key := append(rule.KeyOf2(x.Key(), rangeLevel, instrument, sideName(side)), 0)
	l := level{cell: x.At(rule.AppendNumbers(key, int64(price)))}
	rule.Numbers(l.cell.Value, &l.tonnes, &l.orders, &l.first)
	return l
}

// restingPrefix begins the index keys of the orders at one price. An order number completes it.
func restingPrefix(b []byte, day tx.Day, instrument string, side tx.Side, price tx.Fen) []byte {
	b = append(append(rule.DayKey(b, rangeResting, day), instrument...), 0)
	return rule.AppendNumbers(append(append(b, sideName(side)...), 0), int64(price))
}

func restingKey(x *rule.Tx, r *tx.OrderRecord) []byte {
	return rule.AppendNumbers(restingPrefix(x.Key(), r.Day, r.Instrument, r.Side, r.LimitPrice), r.Number)
}

// enterBook adds a new order to the book. lowest is the lowest price of the day's band.
func enterBook(x *rule.Tx, r *tx.OrderRecord, lowest tx.Fen) {
	b, l := sideOf(x, r.Instrument, r.Side), levelOf(x, r.Instrument, r.Side, r.LimitPrice)
	if b.lowest = lowest; !b.has(r.LimitPrice) {
		b.flip(x, r.LimitPrice)
		l.tonnes, l.orders, l.first = 0, 0, r.Number
	}
	l.tonnes, l.orders = l.tonnes+int64(r.Quantity), l.orders+1
	queueOf(r).push(x, r.Number)
	x.Fresh(restingKey(x, r)) // its number is new, so the store need not be searched
	putLevel(x, r, &l)
}

// reduceBook removes tonnes of an order from the book, after the order's record has changed.
func reduceBook(x *rule.Tx, r *tx.OrderRecord, tonnes tx.Tonnes) {
	l := levelOf(x, r.Instrument, r.Side, r.LimitPrice)
	l.tonnes -= int64(tonnes)
	if r.State != tx.OrderOpen {
		l.orders--
		queueOf(r).remove(x, r.Number)
	}
	if l.orders == 0 {
		b := sideOf(x, r.Instrument, r.Side)
		b.flip(x, r.LimitPrice)
	}
	putLevel(x, r, &l)
}

// putLevel writes a level and the index entry of the order that changed it, and publishes both.
func putLevel(x *rule.Tx, r *tx.OrderRecord, l *level) {
	x.Set(l.cell, rule.AppendNumbers(x.Room(24)[:0], l.tonnes, l.orders, l.first))
	x.SetNumber(x.At(restingKey(x, r)), int64(remaining(r)))
	e := orderEvent(tx.FeedOrder, r)
	e.LevelTonnes, e.LevelOrders = tx.Tonnes(l.tonnes), l.orders
	publish(x, e)
}
