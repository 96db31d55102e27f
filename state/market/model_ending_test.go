package market_test

import (
	"slices"

	"carbonledger/tx"
)

// This file has the ways in which version 4 ends an order, or refuses one.

func (m *model) at(minute int) tx.Instant { return m.day.At(tx.Minute(minute)) }

func (m *model) inTime(o *modelOrder) answer {
	if o.lapses != 0 && o.lapses <= m.at(m.minute) {
		return counted(tx.LapseTimePassed, m.at(m.minute), o.lapses)
	}
	return accepted
}

func (m *model) lapseOrders() {
	for _, o := range m.orders {
		if m.inTime(o) != accepted && o.left > 0 {
			m.note("lapsed before the close", m.minute < m.closes())
			o.end(tx.EventLapsed)
		}
	}
}

// closeMarkets ends the orders of a market that closes before the other.
func (m *model) closeMarkets() {
	for _, o := range m.orders {
		if o.left > 0 && m.minute >= m.ownClose(o.of.market) && m.minute < m.closes() {
			m.note("lapsed at its market's earlier close", true)
			o.end(tx.EventLapsed)
		}
	}
}

// crossed is the best of a trader's public orders of allowances that a new one would meet, or nil.
func (m *model) crossed(o *modelOrder) (best *modelOrder) {
	if m.version < 4 || o.of.isCCER() || o.to != "" {
		return nil
	}
	for _, own := range m.orders {
		opposite := own.party == o.party && own.of == o.of && own.kind != tx.Bidding && own.side != o.side
		if opposite && own.left > 0 && own.to == "" && !worse(o.side, own.price, o.price) &&
			(best == nil || worse(o.side, best.price, own.price)) {
			best = own
		}
	}
	return best
}

// keySet has one bit for each of a trader's two keys.
type keySet int

// withdrawSome withdraws a party's orders of a product, if one is given, that one of the keys signed.
func (m *model) withdrawSome(party string, of *modelProduct, keys keySet, bids bool) answer {
	for _, o := range m.orders {
		if o.party != party || o.left == 0 {
			continue
		}
		switch {
		case of != nil && o.of != of:
			m.note("order of another instrument spared", true)
		case o.keys&keys == 0:
			m.note("order of another key spared", true)
		case o.kind == tx.Bidding && !bids:
			m.note("bid spared", true)
		default:
			m.note("bid withdrawn on request", o.kind == tx.Bidding)
			o.end(tx.EventWithdrawn)
		}
	}
	return accepted
}

// modelFreeze is a court's order, and the tonnes that it got.
type modelFreeze struct {
	*tx.Freeze
	taken tx.Tonnes
}

// freeze takes free units, and then those of sell orders, newest first. Only before version 4 it takes sold ones. It
// does not know what becomes of a seller's session.
func (m *model) freeze(o *tx.Freeze) answer {
	p := m.products[o.Instrument]
	have := p.units[o.Party] - p.frozen[o.Party]
	if have < o.Tonnes {
		return counted(tx.InsufficientHolding, have, o.Tonnes)
	}
	for _, t := range m.trades {
		if t.seller == o.Party && t.of == p && m.version >= 4 {
			have -= t.tonnes
		}
	}
	taken := min(have, o.Tonnes)
	p.frozen[o.Party] += taken
	m.freezes = append(m.freezes, modelFreeze{o, taken})
	m.note("freeze of sold "+p.market.name+" units", taken < o.Tonnes)
	for _, sell := range slices.Backward(m.orders) {
		if sell.party != o.Party || sell.of != p || sell.side != tx.Sell || sell.left == 0 {
			continue
		}
		switch missing := -m.free(o.Party, p); {
		case missing <= 0:
		case sell.kind == tx.Listed && missing < sell.left:
			m.note("order cut by a freeze", true)
			sell.left, sell.last = sell.left-missing, tx.EventRemoved
		default:
			sell.end(tx.EventRemoved)
		}
	}
	return accepted
}

func (m *model) free(party string, of *modelProduct) tx.Tonnes {
	return of.units[party] - of.frozen[party] - m.position(party, of).lockedUnits
}
