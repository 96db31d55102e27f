package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// next makes an operation on a product, mostly a plausible one, and plays it in the model.
func (g *game) next(p *modelProduct) (party string, message any, a answer) {
	m, side := g.m, oneOf(g, tx.Buy, tx.Sell)
	party = g.trader(p, side)
	var s *modelSession
	if len(m.sessions) > 0 && !p.isCCER() {
		s = oneOf(g, m.sessions...)
	}
	// Behind a session that waits to be booked, orders end only in the next block.
	waiting := slices.ContainsFunc(m.sessions, func(s *modelSession) bool { return s.calledOff && !s.ended })
	switch n := g.r.IntN(100); {
	case m.version >= 3 && !waiting && g.r.IntN(14) == 0:
		return g.govern(party, p)
	case p.stopped() && n < 40, n == 0:
		return g.suspend(p)
	case n < 4 && m.version >= 3 && !waiting:
		return g.administer(party, p)
	case n < 13 && len(m.orders) > 0:
		o := oneOf(g, m.orders...)
		if n < 7 {
			remove := &tx.RemoveOrder{Party: o.party, Reference: o.reference, Document: "d"}
			return p.market.exchange, remove, m.withdraw(o.party, o.reference, p.market)
		}
		return o.party, &tx.WithdrawOrder{Reference: o.reference}, m.withdraw(o.party, o.reference, nil)
	case p.isCCER() && (n < 18 || p.stopped() && n > 85):
		return g.outsideTrade(p)
	case n < 45 && s != nil && (!s.ended && m.minute >= s.from || g.rarely()):
		o := &tx.Bid{Reference: g.name(), Session: s.name, Price: g.price(p, 10) + 3, Tonnes: oneOf(g, g.listedTonnes(), 12_500, 25_000, 45_000)}
		return party, o, m.bid(party, o)
	case n < 65 && n%2 == 0 && (m.minute >= 13*60 || n < 24):
		return g.bulk(party, p, side)
	case n < 72, len(m.resting(p, side.Opposite())) == 0 && !g.rarely():
		o := &tx.PlaceOrder{Reference: g.name(), Day: m.day, Instrument: p.name, Side: side, Price: g.price(p, 10), Tonnes: g.listedTonnes()}
		if others := m.resting(p, side); len(others) > 0 && g.r.IntN(3) == 0 {
			o.Price = others[0].price
		}
		o.LapsesAt = g.lapseTime()
		return party, o, m.place(party, o)
	case n < 84 && m.version >= 3:
		o := &tx.TakeBest{
			Reference: g.name(), Day: m.day, Instrument: p.name, Side: side, Price: g.price(p, 10), Tonnes: g.listedTonnes(), Partial: n%2 == 0,
		}
		if others := m.resting(p, side.Opposite()); len(others) > 0 && g.r.IntN(2) == 0 {
			o.Price = oneOf(g, others...).price
		}
		return party, o, m.takeBest(party, o)
	}
	o := &tx.TakeOrders{Reference: g.name(), Day: m.day, Instrument: p.name, Side: side, Picks: g.picks(p, side), Partial: g.r.IntN(2) == 0}
	return party, o, m.take(party, o)
}

// trader picks a party, mostly one that suits the product and the side.
func (g *game) trader(p *modelProduct, side tx.Side) string {
	for {
		party := oneOf(g, g.traders...)
		if !p.isCCER() && party != participant || g.leaning[[2]string{party, p.name}] == side || g.r.IntN(8) == 0 {
			return party
		}
	}
}

// suspend stops a product or its market, or lets it trade again.
func (g *game) suspend(p *modelProduct) (string, any, answer) {
	o := &tx.SuspendTrading{Suspended: !p.stopped(), Document: "d"}
	if p.suspended || o.Suspended && g.r.IntN(2) == 0 {
		o.Instrument, p.suspended = p.name, o.Suspended
	} else {
		p.market.suspended = o.Suspended
	}
	for _, s := range g.m.sessions {
		s.calledOff = s.calledOff || g.m.version >= 3 && !p.isCCER() && !o.Suspended && s.from < g.m.minute
	}
	return p.market.exchange, o, accepted
}

// administer ends many orders, sets a first price again, or pays out fees.
func (g *game) administer(party string, p *modelProduct) (string, any, answer) {
	m, market := g.m, p.market
	switch n := g.r.IntN(8); {
	case n < 2:
		return party, &tx.WithdrawAllOrders{}, m.withdrawAll(party, nil)
	case n < 4:
		return market.exchange, &tx.RemoveAllOrders{Party: party, Document: "d"}, m.withdrawAll(party, market)
	case n < 5:
		return market.exchange, &tx.RemoveAllOrders{AllTraders: true, Document: "d"}, m.withdrawAll("", market)
	case n < 6 && p.isCCER():
		o := &tx.SetCCERPrice{Batch: p.name, Price: g.price(p, 30), Document: "d"}
		return market.exchange, o, m.setPrice(o)
	}
	o := &tx.Withdraw{Party: market.payee, Amount: max(1, m.money[market.payee]+oneOf[tx.Fen](g, -100, 0, 1))}
	return "bank", o, m.payOut(o)
}

func (g *game) outsideTrade(p *modelProduct) (string, any, answer) {
	o := &tx.RecordCCERTrade{
		Batch: p.name, Method: oneOf(g, tx.Listed, tx.BlockTrade), Price: g.price(p, oneOf[tx.Fen](g, 10, 30)), Tonnes: max(1, g.listedTonnes()),
	}
	for o.Seller == o.Buyer {
		o.Seller, o.Buyer = g.trader(p, tx.Sell), g.trader(p, tx.Buy)
	}
	a := g.m.recordOutside(o)
	if a == accepted { // it has no order, and so no event, but both parties have signed it
		g.followers[o.Seller].units[p.name] -= o.Tonnes
		g.followers[o.Buyer].units[p.name] += o.Tonnes
	}
	return "other-ccer-exchange", o, a
}

// price is near the base price, or at the edge of a band of so many percent.
func (g *game) price(of *modelProduct, percent tx.Fen) tx.Fen {
	p := cmp.Or(of.base, of.announced)
	if g.r.IntN(8) == 0 {
		p += oneOf(g, -percent, percent) * p / 100
	}
	return max(1, p+tx.Fen(g.r.IntN(13)-6))
}

func (g *game) listedTonnes() tx.Tonnes {
	if g.rarely() {
		return oneOf[tx.Tonnes](g, -1, 0, 99_999, 100_000)
	}
	return tx.Tonnes(1 + g.r.IntN(oneOf(g, 3, 400, 30_000)))
}

// picks follow the book from its best price, with omissions and mistakes.
func (g *game) picks(of *modelProduct, side tx.Side) (picks []tx.Pick) {
	depth := oneOf(g, 1, 2, 3, 8)
	for _, price := range pricesOf(g.m.resting(of, side.Opposite())) {
		for _, o := range g.m.orders {
			if o.of != of || o.kind != tx.Listed || o.side == side || o.price != price || len(picks) == depth ||
				g.r.IntN(8) == 0 || o.left == 0 && g.r.IntN(3) > 0 {
				continue
			}
			p := tx.Pick{Order: o.number, Price: price, Tonnes: max(1, o.left)}
			switch g.r.IntN(30) {
			case 0:
				p.Order = g.r.Int64N(int64(len(g.m.orders) + 2))
			case 1:
				p.Price++
			case 2, 3, 4, 5, 6, 7:
				p.Tonnes = g.listedTonnes()
			}
			picks = append(picks, p)
		}
	}
	return picks
}

func (g *game) bulk(party string, p *modelProduct, side tx.Side) (string, any, answer) {
	m := g.m
	var offers []int64
	for _, o := range m.orders {
		if o.of == p && o.kind == tx.BlockTrade && o.left > 0 || g.r.IntN(400) == 0 {
			offers = append(offers, o.number)
		}
	}
	o := &tx.OfferBlock{
		Reference: g.name(), Day: m.day, Instrument: p.name, Side: side, Price: g.price(p, 30),
		Tonnes: p.market.leastBlock + oneOf[tx.Tonnes](g, -1, 0, 0, 1, 50_000, 190_000), LapsesAt: g.lapseTime(),
	}
	if len(offers) == 0 || g.r.IntN(4) == 0 {
		o.To = oneOf(g, "", "", g.trader(p, side.Opposite()))
		return party, o, m.offer(party, o)
	}
	o.Answers = oneOf(g, offers...)
	standing := m.numbered(o.Answers)
	if !g.rarely() {
		party = cmp.Or(standing.to, g.trader(p, standing.side.Opposite()))
	}
	if g.r.IntN(2) == 0 {
		if !g.rarely() {
			o.Side = standing.side.Opposite()
		}
		return party, o, m.offer(party, o)
	}
	accept := &tx.AcceptBlock{
		Reference: o.Reference, Day: m.day, Order: o.Answers, Instrument: p.name, Price: standing.price, Tonnes: standing.tonnes,
	}
	if g.rarely() {
		accept.Price, accept.Tonnes = oneOf(g, accept.Price, o.Price), o.Tonnes
	}
	return party, accept, m.accept(party, accept)
}
