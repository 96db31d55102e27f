package market

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// From version 3 on, the orders of a price level form a doubly linked list, oldest first, so that rules can follow
// time priority without scanning keys. The links are further numbers in the records of the level and of its orders.

const queueSince = 3

// queued is a resting order's index entry. 0 stands for no neighbour.
type queued struct {
	cell                   *rule.Cell
	tonnes, previous, next int64
	// linked is false for an order of version 2 until it is adopted, and for one that has left the book.
	linked bool
}

func queuedAt(x *rule.Tx, r *tx.OrderRecord, number int64) queued {
	q := queued{cell: x.At(rule.AppendNumbers(restingPrefix(x.Key(), r.Day, r.Instrument, r.Side, r.LimitPrice), number))}
	if q.linked = len(q.cell.Value) > 8; q.linked {
		rule.Numbers(q.cell.Value, &q.tonnes, &q.previous, &q.next)
	}
	return q
}

func (q *queued) put(x *rule.Tx) {
	if q.linked {
		x.Set(q.cell, rule.AppendNumbers(x.Room(24)[:0], q.tonnes, q.previous, q.next))
	} else {
		x.SetNumber(q.cell, q.tonnes)
	}
}

// link appends an order to its level's queue. The caller writes l and q.
func (l *level) link(x *rule.Tx, r *tx.OrderRecord, q *queued) {
	if l.last == 0 {
		l.first = r.Number
	} else {
		last := queuedAt(x, r, l.last)
		last.next = r.Number
		last.put(x)
	}
	q.linked, q.previous, l.last = true, l.last, r.Number
}

// unlink takes an order out of its level's queue. The caller writes l and q.
func (l *level) unlink(x *rule.Tx, r *tx.OrderRecord, q *queued) {
	if q.linked = false; q.previous == 0 {
		l.first = q.next
	} else {
		previous := queuedAt(x, r, q.previous)
		previous.next = q.next
		previous.put(x)
	}
	if q.next == 0 {
		l.last = q.previous
	} else {
		next := queuedAt(x, r, q.next)
		next.previous = q.previous
		next.put(x)
	}
}

// store writes a level, and the index entry of the order that entered, changed or left it.
func (l *level) store(x *rule.Tx, r *tx.OrderRecord) {
	q := queuedAt(x, r, r.Number)
	switch q.tonnes = int64(remaining(r)); {
	case q.tonnes > 0 && !q.linked && x.Version >= queueSince:
		l.link(x, r, &q)
	case q.tonnes == 0 && q.linked:
		l.unlink(x, r, &q)
	}
	value := rule.AppendNumbers(x.Room(32)[:0], l.tonnes, l.orders, l.first)
	if l.last != 0 {
		value = rule.AppendNumbers(value, l.last)
	}
	x.Set(l.cell, value)
	q.put(x)
}
