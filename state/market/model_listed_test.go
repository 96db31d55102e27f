package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// worse reports whether a taker on a side likes a price less than another.
func worse(side tx.Side, price, other tx.Fen) bool {
	return side == tx.Buy && price > other || side == tx.Sell && price < other
}

// resting is one side of a book, by price and then by time.
func (m *model) resting(of *modelProduct, side tx.Side) (all []*modelOrder) {
	for _, o := range m.orders {
		if o.of == of && o.kind == tx.Listed && o.side == side && o.left > 0 {
			all = append(all, o)
		}
	}
	slices.SortStableFunc(all, func(a, b *modelOrder) int {
		if side == tx.Buy {
			a, b = b, a
		}
		return cmp.Compare(a.price, b.price)
	})
	return all
}

func pricesOf(orders []*modelOrder) (all []tx.Fen) {
	for _, o := range orders {
		all = append(all, o.price)
	}
	return slices.Compact(all)
}

func (m *model) mayTake(party string, standing *modelOrder) answer {
	switch {
	case standing.party == party:
		return no(tx.SameParty)
	case m.refuseGroups && m.group[party] != "" && m.group[party] == m.group[standing.party]:
		return no(tx.SameGroup)
	}
	return accepted
}

// modelFill is what a taker is about to take of a resting order.
type modelFill struct {
	from   *modelOrder
	tonnes tx.Tonnes
}

// facing is the other side of the book as it counts for a new order, after some fills.
func (m *model) facing(o *modelOrder, fills []modelFill) []*modelOrder {
	return slices.DeleteFunc(m.resting(o.of, o.side.Opposite()), func(standing *modelOrder) bool {
		return slices.Contains(fills, modelFill{standing, standing.left}) || m.version >= 3 && m.mayTake(o.party, standing) != accepted
	})
}

func (m *model) place(party string, o *tx.PlaceOrder) answer {
	own := m.draft(party, o.Reference, o.Instrument, tx.Listed, o.Side, o.Tonnes, o.Price)
	own.lapses = o.LapsesAt
	crosses := func(other []*modelOrder) bool {
		return (own.of.isCCER() || !m.mayCross) && len(other) > 0 && !worse(o.Side, other[0].price, o.Price)
	}
	switch a, other := cmp.Or(m.common(own), own.of.within(tx.Listed, o.Price), m.inTime(own), m.unused(own)), m.facing(own, nil); {
	case a != accepted:
		return a
	case o.Tonnes < own.of.market.leastListed:
		return counted(tx.OrderTooSmall, own.of.market.leastListed, o.Tonnes)
	case crosses(other):
		return counted(tx.BetterPriceStands, other[0].price, o.Price)
	case m.crossed(own) != nil:
		return counted(tx.OwnOrderCrossed, 0, o.Price)
	}
	if a := m.cover(own, own.gross(o.Tonnes)); a != accepted {
		return a
	}
	m.note("placed across an untakeable order", crosses(m.resting(own.of, o.Side.Opposite())))
	return m.add(own)
}

func (m *model) take(party string, o *tx.TakeOrders) answer {
	var asked tx.Tonnes
	numbers, prices := map[int64]bool{}, map[tx.Fen]bool{}
	for _, p := range o.Picks {
		if p.Tonnes <= 0 {
			return counted(tx.AmountNotPositive, 0, p.Tonnes)
		}
		asked, numbers[p.Order], prices[p.Price] = asked+p.Tonnes, true, true
	}
	if len(o.Picks) == 0 || len(o.Picks) > 50 || len(numbers) < len(o.Picks) || len(prices) > 5 {
		return no(tx.BadPicks)
	}
	own := m.draft(party, o.Reference, o.Instrument, tx.Listed, o.Side, asked, 0)
	if a := cmp.Or(m.common(own), m.unused(own)); a != accepted {
		return a
	}
	var fills []modelFill
	obstacle := accepted // the first
picks:
	for _, p := range o.Picks {
		standing := m.numbered(p.Order)
		if a := m.pickable(own, standing, p.Price); a != accepted {
			return a
		}
		switch book := m.facing(own, fills); {
		case !slices.Contains(book, standing):
			obstacle = cmp.Or(obstacle, m.mayTake(party, standing), no(tx.OrderNotOpen))
		case slices.Index(pricesOf(book), p.Price) > m.passed, own.of.isCCER() && book[0].price != p.Price:
			obstacle = cmp.Or(obstacle, counted(tx.BetterPriceStands, book[0].price, p.Price))
			break picks
		case own.of.isCCER() && book[0] != standing:
			obstacle = cmp.Or(obstacle, no(tx.EarlierOrderStands))
			break picks
		case standing.left < p.Tonnes:
			obstacle = cmp.Or(obstacle, counted(tx.OrderOverfilled, standing.left, p.Tonnes))
			fallthrough
		default:
			fills = append(fills, modelFill{standing, min(standing.left, p.Tonnes)})
		}
		if obstacle != accepted && !o.Partial {
			break
		}
	}
	if obstacle != accepted && (!o.Partial || len(fills) == 0) {
		return obstacle
	}
	return m.fill(own, fills)
}

// pickable has the refusals that hold even for a partial taking.
func (m *model) pickable(own, standing *modelOrder, price tx.Fen) answer {
	switch {
	case m.hidden(standing, own.party):
		return no(tx.UnknownOrder)
	case standing.kind != tx.Listed:
		return no(tx.OrderWrongKind)
	case standing.of != own.of:
		return no(tx.OrderWrongInstrument)
	case standing.side == own.side:
		return no(tx.OrderWrongSide)
	case standing.price != price:
		return counted(tx.TermsDiffer, standing.price, price)
	case m.version < 3:
		return m.mayTake(own.party, standing)
	}
	return accepted
}

// takeBest knows no limit of fills, which a random day is too short to reach.
func (m *model) takeBest(party string, o *tx.TakeBest) answer {
	own := m.draft(party, o.Reference, o.Instrument, tx.Listed, o.Side, o.Tonnes, o.Price)
	if a := cmp.Or(m.common(own), own.of.within(tx.Listed, o.Price), m.unused(own)); a != accepted {
		return a
	}
	var fills []modelFill
	missing := o.Tonnes
	for _, standing := range m.facing(own, nil) {
		if tonnes := min(missing, standing.left); tonnes > 0 && !worse(o.Side, standing.price, o.Price) {
			fills, missing = append(fills, modelFill{standing, tonnes}), missing-tonnes
		}
	}
	if len(fills) == 0 || missing > 0 && !o.Partial {
		return counted(tx.BookTooThin, o.Tonnes-missing, o.Tonnes)
	}
	a := m.fill(own, fills)
	m.note("best orders taken in part", a == accepted && missing > 0)
	m.note("best orders taken by time", a == accepted && len(fills) > 1 && fills[0].from.price == fills[1].from.price)
	return a
}

// fill makes a taker's trades. Its order has the tonnes that it gets, and the worst of the prices.
func (m *model) fill(own *modelOrder, fills []modelFill) answer {
	var amount tx.Fen
	own.tonnes, own.price = 0, fills[0].from.price
	for _, f := range fills {
		own.tonnes, amount = own.tonnes+f.tonnes, amount+f.from.gross(f.tonnes)
		if worse(own.side, f.from.price, own.price) {
			own.price = f.from.price
		}
	}
	if a := m.cover(own, amount); a != accepted {
		return a
	}
	skipped := m.mayTake(own.party, m.resting(own.of, own.side.Opposite())[0]).reason
	m.note("taken behind "+skipped.String(), skipped != tx.Accepted && m.version >= 3)
	m.note("taken below the minimum size", own.tonnes < own.of.market.leastListed)
	for _, f := range fills {
		m.trade(tx.Listed, own.party, f.from, f.tonnes)
	}
	own.end(tx.EventFilled)
	return m.add(own)
}
