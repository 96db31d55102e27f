package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// model is a second implementation of one instrument's clock days, written from the rules' description and sharing
// no code with them. It has no book and no running totals: it keeps the day's orders and trades in lists and derives
// every lock, level and limit by reading them all.
type model struct {
	passed                 int
	mayCross, refuseGroups bool
	over                   tx.Tonnes // holding.over; negative for none
	group                  map[string]string
	allocated, units       map[string]tx.Tonnes // units and money change only in settlement
	money                  map[string]tx.Fen
	previous               tx.Fen
	minute                 int
	open, suspended        bool
	references             map[tx.OrderName]bool
	orders                 []*modelOrder
	trades                 []modelTrade
	sessions               []*modelSession
}

type modelOrder struct {
	party, reference, to, session string
	kind                          tx.TradeKind
	side                          tx.Side
	price                         tx.Fen
	tonnes, left                  tx.Tonnes // left is 0 once it has ended
	answers                       *modelOrder
}

func (o *modelOrder) hiddenFrom(party string) bool {
	return o == nil || o.party != party && (o.session != "" || o.to != "" && o.to != party)
}

type modelTrade struct {
	kind          tx.TradeKind
	buyer, seller string
	price         tx.Fen
	tonnes        tx.Tonnes
}

type modelSession struct {
	name, seller    string
	tonnes          tx.Tonnes
	floor, ceiling  tx.Fen
	from, until     int
	payAsBid, ended bool
	calledOff       bool // it ends in the next block
}

// answer is a reason and its two numbers.
type answer struct {
	reason     tx.Reason
	have, want int64
}

var accepted answer

func no(r tx.Reason) answer { return answer{reason: r} }

func counted[N ~int64](r tx.Reason, have, want N) answer { return answer{r, int64(have), int64(want)} }

func cost(tonnes tx.Tonnes, price tx.Fen) tx.Fen { return tx.Fen(tonnes) * price }

// position is what the day's orders, trades and sessions add up to for one party.
type position struct {
	lockedUnits, buying   tx.Tonnes
	lockedMoney, proceeds tx.Fen
}

func (m *model) position(party string) (p position) {
	for _, o := range m.orders {
		if o.party == party && o.side == tx.Sell {
			p.lockedUnits += o.left
		} else if o.party == party {
			p.buying, p.lockedMoney = p.buying+o.left, p.lockedMoney+cost(o.left, o.price)
		}
	}
	for _, t := range m.trades {
		if t.buyer == party {
			p.buying, p.lockedMoney = p.buying+t.tonnes, p.lockedMoney+cost(t.tonnes, t.price)
		}
		if t.seller == party {
			p.proceeds += cost(t.tonnes, t.price)
			p.lockedUnits += t.tonnes
		}
	}
	for _, s := range m.sessions {
		if s.seller == party && !s.ended {
			p.lockedUnits += s.tonnes
		}
	}
	return p
}

func (m *model) cover(party string, side tx.Side, tonnes tx.Tonnes, amount tx.Fen) answer {
	p := m.position(party)
	if side == tx.Sell {
		if free := m.units[party] - p.lockedUnits; free < tonnes {
			return counted(tx.InsufficientHolding, free, tonnes)
		}
		return accepted
	}
	if room := max(0, m.allocated[party]+m.over-m.units[party]-p.buying); m.over >= 0 && room < tonnes {
		return counted(tx.HoldingLimit, room, tonnes)
	}
	if power := m.money[party] + p.proceeds - p.lockedMoney; power < amount {
		return counted(tx.InsufficientMoney, power, amount)
	}
	return accepted
}

func (m *model) common(kind tx.TradeKind, tonnes tx.Tonnes) answer {
	morning, afternoon := m.minute >= 9*60+30 && m.minute < 11*60+30, m.minute >= 13*60 && m.minute < 15*60
	switch {
	case tonnes <= 0:
		return counted(tx.AmountNotPositive, 0, tonnes)
	case !m.open:
		return no(tx.DayNotOpen)
	case !afternoon && !(morning && kind == tx.Listed):
		return no(tx.OutsideHours)
	case m.suspended:
		return no(tx.TradingSuspended)
	}
	return accepted
}

func (m *model) within(price tx.Fen, percent tx.Fen) bool {
	return 100*price >= (100-percent)*m.previous && 100*price <= (100+percent)*m.previous
}

func (m *model) add(o *modelOrder) answer {
	m.orders, m.references[tx.OrderName{Party: o.party, Reference: o.reference}] = append(m.orders, o), true
	return accepted
}

func (m *model) used(party, reference string) bool {
	return m.references[tx.OrderName{Party: party, Reference: reference}]
}

func (m *model) numbered(n int64) *modelOrder {
	if n < 1 || n > int64(len(m.orders)) {
		return nil
	}
	return m.orders[n-1]
}

// prices are those of one side of the book, best first, without what a taker is about to take.
func (m *model) prices(side tx.Side, taken map[*modelOrder]tx.Tonnes) (all []tx.Fen) {
	for _, o := range m.orders {
		if o.kind == tx.Listed && o.side == side && o.left > taken[o] {
			all = append(all, o.price)
		}
	}
	slices.Sort(all)
	if side == tx.Buy {
		slices.Reverse(all)
	}
	return slices.Compact(all)
}

func (m *model) trade(kind tx.TradeKind, taker string, standing *modelOrder, tonnes tx.Tonnes) {
	t := modelTrade{kind, taker, standing.party, standing.price, tonnes}
	if standing.side == tx.Buy {
		t.buyer, t.seller = t.seller, t.buyer
	}
	standing.left -= tonnes
	m.trades = append(m.trades, t)
}

func (m *model) place(party string, o *tx.PlaceOrder) answer {
	if a := m.common(tx.Listed, o.Tonnes); a != accepted {
		return a
	}
	asks, bids := m.prices(tx.Sell, nil), m.prices(tx.Buy, nil)
	switch {
	case o.Tonnes > 99_999:
		return counted(tx.ListedTooLarge, 99_999, o.Tonnes)
	case !m.within(o.Price, 10):
		return counted(tx.PriceOutOfLimit, m.previous, o.Price)
	case m.used(party, o.Reference):
		return no(tx.OrderReferenceReused)
	case !m.mayCross && o.Side == tx.Buy && len(asks) > 0 && o.Price >= asks[0]:
		return counted(tx.BetterPriceStands, asks[0], o.Price)
	case !m.mayCross && o.Side == tx.Sell && len(bids) > 0 && o.Price <= bids[0]:
		return counted(tx.BetterPriceStands, bids[0], o.Price)
	}
	if a := m.cover(party, o.Side, o.Tonnes, cost(o.Tonnes, o.Price)); a != accepted {
		return a
	}
	return m.add(&modelOrder{party: party, reference: o.Reference, kind: tx.Listed, side: o.Side, price: o.Price, tonnes: o.Tonnes, left: o.Tonnes})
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
	switch a := m.common(tx.Listed, asked); {
	case a != accepted:
		return a
	case asked > 99_999:
		return counted(tx.ListedTooLarge, 99_999, asked)
	case m.used(party, o.Reference):
		return no(tx.OrderReferenceReused)
	}
	taken := map[*modelOrder]tx.Tonnes{}
	var obstacles []answer
	var total tx.Tonnes
	var amount tx.Fen
picks:
	for _, p := range o.Picks {
		standing := m.numbered(p.Order)
		switch {
		case standing.hiddenFrom(party):
			return no(tx.UnknownOrder)
		case standing.kind != tx.Listed:
			return no(tx.OrderWrongKind)
		case standing.side == o.Side:
			return no(tx.OrderWrongSide)
		case standing.price != p.Price:
			return counted(tx.TermsDiffer, standing.price, p.Price)
		case standing.party == party:
			return no(tx.SameParty)
		case m.refuseGroups && m.group[party] != "" && m.group[party] == m.group[standing.party]:
			return no(tx.SameGroup)
		}
		book := m.prices(standing.side, taken)
		switch {
		case standing.left == 0:
			obstacles = append(obstacles, no(tx.OrderNotOpen))
		case slices.Index(book, p.Price) > m.passed:
			obstacles = append(obstacles, counted(tx.BetterPriceStands, book[0], p.Price))
			break picks
		case standing.left < p.Tonnes:
			obstacles = append(obstacles, counted(tx.OrderOverfilled, standing.left, p.Tonnes))
		}
		if len(obstacles) > 0 && !o.Partial {
			break
		}
		taken[standing] = min(standing.left, p.Tonnes)
		total, amount = total+taken[standing], amount+cost(taken[standing], p.Price)
	}
	if len(obstacles) > 0 && (!o.Partial || total == 0) {
		return obstacles[0]
	}
	if a := m.cover(party, o.Side, total, amount); a != accepted {
		return a
	}
	var paid []tx.Fen
	for _, p := range o.Picks {
		if standing := m.numbered(p.Order); taken[standing] > 0 {
			m.trade(tx.Listed, party, standing, taken[standing])
			paid = append(paid, p.Price)
		}
	}
	worst := map[tx.Side]tx.Fen{tx.Buy: slices.Max(paid), tx.Sell: slices.Min(paid)}[o.Side]
	return m.add(&modelOrder{party: party, reference: o.Reference, kind: tx.Listed, side: o.Side, price: worst})
}

// reachable checks that a party may answer or accept an offer.
func reachable(party string, side tx.Side, offer *modelOrder) answer {
	switch {
	case offer.hiddenFrom(party):
		return no(tx.UnknownOrder)
	case offer.kind != tx.BlockTrade:
		return no(tx.OrderWrongKind)
	case offer.side == side:
		return no(tx.OrderWrongSide)
	case offer.party == party:
		return no(tx.SameParty)
	case offer.left == 0:
		return no(tx.OrderNotOpen)
	}
	return accepted
}

// coverInstead is cover for an order that takes the place of an earlier offer, which may be nil.
func (m *model) coverInstead(earlier *modelOrder, party string, side tx.Side, tonnes tx.Tonnes, price tx.Fen) answer {
	if earlier == nil {
		earlier = &modelOrder{}
	}
	left := earlier.left
	earlier.left = 0
	a := m.cover(party, side, tonnes, cost(tonnes, price))
	if a != accepted {
		earlier.left = left
	}
	return a
}

func (m *model) offer(party string, o *tx.OfferBlock) answer {
	switch a := m.common(tx.BlockTrade, o.Tonnes); {
	case a != accepted:
		return a
	case o.Tonnes < 100_000:
		return counted(tx.BlockTooSmall, 100_000, o.Tonnes)
	case !m.within(o.Price, 30):
		return counted(tx.PriceOutOfLimit, m.previous, o.Price)
	case m.used(party, o.Reference):
		return no(tx.OrderReferenceReused)
	case o.To == party:
		return no(tx.SameParty)
	}
	offer := &modelOrder{party: party, reference: o.Reference, kind: tx.BlockTrade, side: o.Side, price: o.Price, tonnes: o.Tonnes, left: o.Tonnes, to: o.To}
	var earlier *modelOrder
	if o.Answers != 0 {
		offer.answers = m.numbered(o.Answers)
		if a := reachable(party, o.Side, offer.answers); a != accepted {
			return a
		}
		offer.to, earlier = offer.answers.party, offer.answers.answers
	}
	if a := m.coverInstead(earlier, party, o.Side, o.Tonnes, o.Price); a != accepted {
		return a
	}
	return m.add(offer)
}

func (m *model) accept(party string, o *tx.AcceptBlock) answer {
	if a := m.common(tx.BlockTrade, o.Tonnes); a != accepted {
		return a
	}
	if m.used(party, o.Reference) {
		return no(tx.OrderReferenceReused)
	}
	offer := m.numbered(o.Order)
	switch a := reachable(party, tx.SideUnspecified, offer); {
	case a != accepted:
		return a
	case offer.price != o.Price:
		return counted(tx.TermsDiffer, offer.price, o.Price)
	case offer.tonnes != o.Tonnes:
		return counted(tx.TermsDiffer, offer.tonnes, o.Tonnes)
	case offer.answers != nil && offer.answers.left == 0:
		return no(tx.OrderNotOpen)
	}
	side := tx.Buy + tx.Sell - offer.side
	if a := m.coverInstead(offer.answers, party, side, o.Tonnes, o.Price); a != accepted {
		return a
	}
	m.trade(tx.BlockTrade, party, offer, o.Tonnes)
	return m.add(&modelOrder{party: party, reference: o.Reference, kind: tx.BlockTrade, side: side, price: o.Price})
}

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
	switch {
	case o.Tonnes <= 0:
		return counted(tx.AmountNotPositive, 0, o.Tonnes)
	case s.ended || s.calledOff:
		return no(tx.SessionConcluded)
	case m.minute < s.from:
		return no(tx.OutsideHours)
	case m.suspended:
		return no(tx.TradingSuspended)
	case party == s.seller:
		return no(tx.SameParty)
	case o.Price < s.floor:
		return counted(tx.PriceOutOfLimit, s.floor, o.Price)
	case o.Price > s.ceiling:
		return counted(tx.PriceOutOfLimit, s.ceiling, o.Price)
	case m.used(party, o.Reference):
		return no(tx.OrderReferenceReused)
	case bids == 20:
		return answer{tx.TooMany, 20, 21}
	case s.seller == "ministry" && bidden+o.Tonnes > s.tonnes/4:
		return counted(tx.BidOverShare, s.tonnes/4-bidden, o.Tonnes)
	}
	if a := m.cover(party, tx.Buy, o.Tonnes, cost(o.Tonnes, o.Price)); a != accepted {
		return a
	}
	return m.add(&modelOrder{party: party, reference: o.Reference, kind: tx.Bidding, side: tx.Buy, price: o.Price, left: o.Tonnes, session: s.name})
}

func (m *model) withdraw(party, reference string) answer {
	for _, o := range m.orders {
		calledOff := slices.ContainsFunc(m.sessions, func(s *modelSession) bool { return s.name == o.session && s.calledOff })
		if o.party == party && o.reference == reference && o.left > 0 && !calledOff {
			o.left = 0
			return accepted
		}
	}
	if m.used(party, reference) {
		return no(tx.OrderNotOpen)
	}
	return no(tx.UnknownOrder)
}

// advance moves the clock to a minute of the day, and ends the slots that are then over.
func (m *model) advance(minute int) {
	m.minute = minute
	slices.SortFunc(m.sessions, func(a, b *modelSession) int { return cmp.Or(a.until-b.until, cmp.Compare(a.name, b.name)) })
	for _, s := range m.sessions {
		if !s.ended && (s.until <= minute || s.calledOff) {
			m.endSlot(s)
		}
	}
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
		if won := min(unsold, best.left); won > 0 && !m.suspended && !s.calledOff {
			m.trade(tx.Bidding, s.seller, best, won)
			unsold -= won
		}
		best.left = 0
	}
	for i := first; i < len(m.trades) && !s.payAsBid; i++ {
		m.trades[i].price = m.trades[len(m.trades)-1].price
	}
	s.ended = true
}

// settle closes the day, and returns the numbers of the trades that fail. A buyer who bought with proceeds fails if
// its own sale settles later.
func (m *model) settle() (failed []int64) {
	var tonnes, amount int64
	for i, t := range m.trades {
		if t.kind == tx.Listed {
			tonnes, amount = tonnes+int64(t.tonnes), amount+int64(cost(t.tonnes, t.price))
		}
		if m.money[t.buyer] < cost(t.tonnes, t.price) {
			failed = append(failed, int64(i+1))
			continue
		}
		m.money[t.buyer] -= cost(t.tonnes, t.price)
		m.money[t.seller] += cost(t.tonnes, t.price)
		if m.units[t.buyer] += t.tonnes; t.seller != "ministry" {
			m.units[t.seller] -= t.tonnes
		}
	}
	if tonnes > 0 {
		m.previous = tx.Fen((2*amount + tonnes) / (2 * tonnes))
	}
	m.open, m.orders, m.trades, m.sessions = false, nil, nil, nil
	return failed
}
