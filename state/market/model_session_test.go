package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

func (m *model) bid(party string, o *tx.Bid) answer {
	i := slices.IndexFunc(m.sessions, func(s *modelSession) bool { return s.name == o.Session })
	if i < 0 {
		return no(tx.UnknownSession)
	}
	s, bids, bidden := m.sessions[i], 0, tx.Tonnes(0)
	for _, earlier := range m.orders {
		if earlier.session == s.name && earlier.party == party {
			bids, bidden = bids+1, bidden+earlier.left
		}
	}
	bid := m.draft(party, o.Reference, cea, tx.Bidding, tx.Buy, o.Tonnes, o.Price)
	bid.session, bid.auction = s.name, s.seller == "ministry"
	switch {
	case party == participant:
		return no(tx.WrongRole)
	case o.Tonnes <= 0:
		return counted(tx.AmountNotPositive, 0, o.Tonnes)
	case s.ended || s.calledOff:
		return no(tx.SessionConcluded)
	case m.minute < s.from:
		return no(tx.OutsideHours)
	case bid.of.stopped():
		return no(tx.TradingSuspended)
	case m.barred(party, m.allowances):
		return no(tx.AccountRestricted)
	case party == s.seller:
		return no(tx.SameParty)
	case o.Price < s.floor:
		return counted(tx.PriceOutOfLimit, s.floor, o.Price)
	case o.Price > s.ceiling:
		return counted(tx.PriceOutOfLimit, s.ceiling, o.Price)
	case m.unused(bid) != accepted:
		return no(tx.OrderReferenceReused)
	case bids == 20:
		return answer{tx.TooMany, 20, 21}
	case bid.auction && bidden+o.Tonnes > s.tonnes/4:
		return counted(tx.BidOverShare, s.tonnes/4-bidden, o.Tonnes)
	}
	if a := m.cover(bid, bid.gross(o.Tonnes)); a != accepted {
		return a
	}
	return m.add(bid)
}

// advance moves the clock to a minute of the day, and ends the slots that are then over.
func (m *model) advance(minute int) {
	m.minute = minute
	m.lapseOrders()
	slices.SortFunc(m.sessions, func(a, b *modelSession) int { return cmp.Or(a.until-b.until, cmp.Compare(a.name, b.name)) })
	for _, s := range m.sessions {
		if !s.ended && (s.until <= minute || s.calledOff) {
			m.endSlot(s)
		}
	}
	m.closeMarkets()
}

func (m *model) endSlot(s *modelSession) {
	first, unsold := len(m.trades), s.tonnes
	for {
		var best *modelOrder
		for _, o := range m.orders {
			if o.session == s.name && o.left > 0 && (best == nil || o.price > best.price) {
				best = o
			}
		}
		if best == nil {
			break
		}
		if won := min(unsold, best.left); won > 0 && !best.of.stopped() && !s.calledOff {
			m.trade(tx.Bidding, s.seller, best, won)
			unsold -= won
		}
		best.end(tx.EventLapsed)
	}
	for i := first; i < len(m.trades) && !s.payAsBid; i++ {
		m.trades[i].price = m.trades[len(m.trades)-1].price
	}
	s.ended = true
}
