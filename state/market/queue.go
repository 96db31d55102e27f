package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// From version 3 on, the orders of a price level form a circular, doubly linked list, so that rules can follow time
// priority without scanning keys. The number 0 is its head: the next order is the oldest, the previous one the newest.

const queueSince = 3

const rangeQueue byte = 0xd0

var queueRecords = []rule.Record{
	{Range: rangeQueue, Name: "queue link, by price and order number", Key: "day instrument side number number", Numbers: "previous next"},
}

// queue names the list of one price level on the open day.
type queue struct {
	instrument string
	side       tx.Side
	price      tx.Fen
}

func queueOf(r *tx.OrderRecord) queue { return queue{r.Instrument, r.Side, r.LimitPrice} }

type link struct {
	cell           *rule.Cell
	previous, next int64
}

func (l link) put(x *rule.Tx) { x.Set(l.cell, rule.AppendNumbers(x.Room(16)[:0], l.previous, l.next)) }

func (q queue) key(x *rule.Tx, number int64) []byte {
	key := restingPrefix(x.Key(), x.Facts.OpenDay, q.instrument, q.side, q.price)
	key[0] = rangeQueue
	return rule.AppendNumbers(key, number)
}

func (q queue) at(x *rule.Tx, number int64) link {
	l := link{cell: x.At(q.key(x, number))}
	rule.Numbers(l.cell.Value, &l.previous, &l.next)
	return l
}

func (q queue) join(x *rule.Tx, earlier, later int64) {
	l := q.at(x, earlier)
	l.next = later
	l.put(x)
	l = q.at(x, later)
	l.previous = earlier
	l.put(x)
}

func (q queue) push(x *rule.Tx, number int64) {
	if x.Version >= queueSince {
		x.Fresh(q.key(x, number)) // spares a search of the store
		q.join(x, q.at(x, 0).previous, number)
		q.join(x, number, 0)
	}
}

func (q queue) remove(x *rule.Tx, number int64) {
	if x.Version < queueSince {
		return
	}
	if l := q.at(x, number); l.cell.Exists() { // an order of version 2 has no link until it is adopted
		q.join(x, l.previous, l.next)
		x.Set(l.cell, nil)
	}
}
