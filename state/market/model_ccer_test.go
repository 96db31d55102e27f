package market_test

import (
	"cmp"
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

func weekdaysAfter(day tx.Day, n int) tx.Day {
	for n > 0 {
		if day = day.Next(); !rule.Weekend(day) {
			n--
		}
	}
	return day
}

// turnDay is the first day on which a party's earlier trades let it trade a batch on a side; 0 if none is in the way.
func (m *model) turnDay(party string, of *modelProduct, side tx.Side) tx.Day {
	for _, t := range slices.Backward(of.history) {
		if side == tx.Buy && t.seller == party || side == tx.Sell && t.buyer == party {
			return weekdaysAfter(t.day, m.turnDays)
		}
	}
	return 0
}

// turn checks the five-day rule, and that a party's open orders are on one side.
func (m *model) turn(party string, of *modelProduct, side tx.Side) answer {
	if !of.isCCER() {
		return accepted
	}
	if from := m.turnDay(party, of, side); m.day < from {
		return answer{tx.TurnTooSoon, int64(from), int64(m.day)}
	}
	if slices.ContainsFunc(m.orders, func(o *modelOrder) bool { return o.party == party && o.of == of && o.side != side && o.left > 0 }) {
		return no(tx.OppositeOrderOpen)
	}
	return accepted
}

// breach is an outcome that must never occur. No rule checks a resting order again when it is filled.
const breach = "trade against the five-day rule"

// record adds a trade to its product's history.
func (m *model) record(t modelTrade) {
	if t.of.isCCER() {
		from := max(m.turnDay(t.buyer, t.of, tx.Buy), m.turnDay(t.seller, t.of, tx.Sell))
		m.note(breach, m.day < from)
		m.note("turned on the fifth day", m.day == from && m.turnDays == 5)
	}
	t.of.history = append(t.of.history, t)
}

// recordOutside delivers at once, without money or fees. Before version 4 it ignores hours and suspensions.
func (m *model) recordOutside(o *tx.RecordCCERTrade) answer {
	p := m.products[o.Batch]
	if m.barred(o.Seller, m.ccer) || m.barred(o.Buyer, m.ccer) {
		return no(tx.AccountRestricted)
	}
	if free := m.free(o.Seller, p); free < o.Tonnes {
		return counted(tx.InsufficientHolding, free, o.Tonnes)
	}
	if p.base == 0 {
		return no(tx.NoBasePrice)
	}
	if a := cmp.Or(p.within(o.Method, o.Price), m.turn(o.Seller, p, tx.Sell), m.turn(o.Buyer, p, tx.Buy)); a != accepted {
		return a
	}
	switch {
	case m.version < 4:
	case !m.inHours(m.ccer, o.Method):
		return no(tx.OutsideHours)
	case p.stopped():
		return no(tx.TradingSuspended)
	case (!m.open || m.ccer.overdue != nil) && m.lacks(m.ccer) != nil && m.lacks(m.ccer).totals[m.ccer].Trades > 0:
		return no(tx.DayNotOpen)
	}
	p.units[o.Seller] -= o.Tonnes
	p.units[o.Buyer] += o.Tonnes
	m.record(modelTrade{m.day, p, o.Method, o.Buyer, o.Seller, o.Price, o.Tonnes})
	return accepted
}

func (m *model) setPrice(o *tx.SetCCERPrice) answer {
	p := m.products[o.Batch]
	if slices.ContainsFunc(p.history, func(t modelTrade) bool { return t.kind == tx.Listed }) {
		return no(tx.PriceExists)
	}
	p.base, p.announced = 0, o.Price
	return accepted
}
