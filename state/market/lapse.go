package market

import (
	"container/heap"

	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// An order can name a time at which it lapses. From then on mayFill refuses it, and the timer ends it.

const lapsesSince = 4

// The parts of a rule's row that describe that time.
const saysLapse, saysLapseChinese = "[, until {LapsesAt}]", "[，有效期至{LapsesAt}]"

var lapseFields = map[string]rule.Field{"LapsesAt": {Chinese: "失效时间", English: "Lapses at", Optional: true}}

const rangeLapse byte = 0xd4

// Position 0 has the heap's day and size instead. Each trading day overwrites the entries of the day before.
var lapseRecords = []rule.Record{
	{Range: rangeLapse, Name: "order that lapses, by position in a heap", Key: "number", Numbers: "time order"},
}

// priceLapse is charged in advance for taking an order out of the heap.
const priceLapse = 20 * meter.Unit

type lapse struct{ time, order int64 }

// lapses is a heap.Interface over the records of the open day, earliest first. It keeps orders that ended otherwise.
type lapses struct{ x *rule.Tx }

func (h lapses) cell(position int) *rule.Cell {
	return h.x.At(rule.AppendNumbers(append(h.x.Key(), rangeLapse), int64(position)))
}

func (h lapses) at(i int) (l lapse) {
	rule.Numbers(h.cell(i+1).Value, &l.time, &l.order)
	return l
}

func (h lapses) put(i int, l lapse) { h.x.Set(h.cell(i+1), rule.AppendNumbers(nil, l.time, l.order)) }

func (h lapses) resize(size int) {
	h.x.Set(h.cell(0), rule.AppendNumbers(nil, int64(h.x.Facts.OpenDay), int64(size)))
}

func (h lapses) Len() int {
	var day, size int64
	rule.Numbers(h.cell(0).Value, &day, &size)
	if day != int64(h.x.Facts.OpenDay) {
		return 0
	}
	return int(size)
}

func (h lapses) Less(i, j int) bool {
	a, b := h.at(i), h.at(j)
	return a.time < b.time || a.time == b.time && a.order < b.order
}

func (h lapses) Swap(i, j int) {
	a, b := h.at(i), h.at(j)
	h.put(i, b)
	h.put(j, a)
}

func (h lapses) Push(l any) {
	size := h.Len()
	h.put(size, l.(lapse))
	h.resize(size + 1)
}

func (h lapses) Pop() any {
	size := h.Len() - 1
	h.resize(size)
	return h.at(size)
}

func hasLapsed(x *rule.Tx, r *tx.OrderRecord) bool {
	return r.LapsesAt != 0 && r.LapsesAt <= x.Facts.Time
}

func scheduleLapse(x *rule.Tx, r *tx.OrderRecord) {
	if r.LapsesAt != 0 {
		x.Meter.Add(priceLapse)
		heap.Push(lapses{x}, lapse{int64(r.LapsesAt), r.Number})
	}
}

// lapseTime is when the next order lapses before the close.
func lapseTime(x *rule.Tx) tx.Instant {
	if h := (lapses{x}); x.Version >= lapsesSince && h.Len() > 0 && tradingDay(x) != 0 {
		return tx.Instant(h.at(0).time)
	}
	return rule.Never
}

// lapseOrders ends the orders whose time has come. It leaves half of the part to the backlog.
func (p *part) lapseOrders() {
	x := p.x
	for lapseTime(x) <= x.Facts.Time && x.Meter.Used()-p.began < meter.PerPart/2 {
		p.did(tx.WorkLapseOrders, x.Facts.OpenDay)
		c, r := orderOfDay(x, x.Facts.OpenDay, heap.Pop(lapses{x}).(lapse).order)
		if r.State == tx.OrderOpen {
			release(x, c, &r, tx.OrderLapsed)
		}
	}
}
