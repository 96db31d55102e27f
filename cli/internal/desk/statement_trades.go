package desk

import (
	"maps"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// tradeEntry is what an event did to the own trades. The holder may not read the operations of such an event.
type tradeEntry struct {
	trades  []tx.TradeRecord
	settled bool
	// shared is set if the trades belong to several events of the same time, and cannot be told apart.
	shared bool
}

// tradeEntries recognizes a settlement by the tonnes that it moved, and a fill by its time.
func (l *lookup) tradeEntries(m *movements) map[*api.Event]tradeEntry {
	entries, moved, fills := map[*api.Event]tradeEntry{}, m.tonnesMoved(), map[tx.Instant][]*api.Event{}
	var days []tx.Day
	settled := map[tx.Day]int{}
	for _, e := range m.events {
		if days = appendNew(days, e.Time.Day()); !e.Accepted || len(shownOperations(e)) > 0 {
			continue
		}
		if moved[e] != nil {
			for _, day := range days[max(0, len(days)-2):] { // a day can be settled after midnight
				if trades := tradesMoving(l.trades(day)[settled[day]:], l.v.self.Id, moved[e]); len(trades) > 0 {
					entries[e], settled[day] = tradeEntry{trades: trades, settled: true}, settled[day]+len(trades)
					break
				}
			}
		}
		if !entries[e].settled && len(moved[e]) == 0 {
			fills[e.Time] = append(fills[e.Time], e)
		}
	}
	for at, events := range fills {
		var trades []tx.TradeRecord
		for _, t := range l.trades(at.Day()) {
			if t.Time == at {
				trades = append(trades, t)
			}
		}
		for _, e := range events {
			entries[e] = tradeEntry{trades: trades, shared: len(events) > 1}
		}
	}
	return entries
}

// tonnesMoved returns each event's changes by instrument. They are empty, but not nil, if only money moved.
func (m *movements) tonnesMoved() map[*api.Event]map[string]tx.Tonnes {
	moved := map[*api.Event]map[string]tx.Tonnes{}
	for _, item := range m.items {
		for _, line := range item.lines {
			for _, e := range line.events {
				if moved[e] == nil && (item.code != "" || len(line.events) == 1) {
					moved[e] = map[string]tx.Tonnes{}
				}
				if item.code != "" {
					moved[e][item.code] = tx.Tonnes(line.change)
				}
			}
		}
	}
	return moved
}

// tradesMoving returns the longest prefix of trades whose settlement changes a party's holdings by exactly so much.
func tradesMoving(trades []tx.TradeRecord, party string, moved map[string]tx.Tonnes) (prefix []tx.TradeRecord) {
	net := map[string]tx.Tonnes{}
	for i, t := range trades {
		switch {
		case t.State == tx.TradeRecorded:
			return prefix
		case t.State != tx.TradeSettled:
		case t.Buy.Party == party:
			net[t.Instrument] += t.Tonnes
		default:
			net[t.Instrument] -= t.Tonnes
		}
		if net[t.Instrument] == 0 {
			delete(net, t.Instrument)
		}
		if maps.Equal(net, moved) {
			prefix = trades[:i+1]
		}
	}
	return prefix
}

// tradeLines words an entry, with a line for each trade.
func (v *visit) tradeLines(e tradeEntry) (title string, lines []string) {
	for _, t := range e.trades {
		side := tx.Sell
		if t.Buy.Party == v.self.Id {
			side = tx.Buy
		}
		line := v.T("%v，%v，%v，每吨%v", "%v, %v, %v, at %v", v.Label(side), t.Instrument, t.Tonnes, t.Price)
		if t.State == tx.TradeException {
			line += v.T("（%v）", " (%v)", v.Term(t.State))
		}
		lines = append(lines, line)
	}
	switch {
	case len(lines) == 0:
		return v.T("日终处理，或其他单位的业务", "End of the day, or another party's action"), nil
	case e.settled:
		return v.T("交收", "Settlement"), lines
	case e.shared:
		return v.T("成交（列出同一时刻的全部成交）", "Trade (all trades of this moment are listed)"), lines
	}
	return v.T("成交", "Trade"), lines
}
