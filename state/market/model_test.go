package market_test

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// model is a second implementation of clock days in both markets, written from the rules' description and sharing
// no code with them. It has no book and no running totals: it keeps the day's orders and trades in lists and derives
// every lock, level and limit by reading them all. Its files are model*_test.go.
type model struct {
	version                uint32
	passed, turnDays       int
	mayCross, refuseGroups bool
	over                   tx.Tonnes // holding.over; negative for none
	vat                    tx.Fen    // per cent
	allowances, ccer       *modelMarket
	products               map[string]*modelProduct
	group                  map[string]string
	allocated              map[string]tx.Tonnes
	money                  map[string]tx.Fen
	day                    tx.Day
	minute                 int
	open                   bool
	references             map[tx.OrderName]*modelOrder // of all days
	orders                 []*modelOrder
	trades                 []modelTrade
	sessions               []*modelSession
	payments               []modelPayment
	restrictions           map[restricted]tx.Restriction
	freezes                []modelFreeze // of the day
	last                   *modelDay
	signers                keySet // of the next transaction
	// seen counts the outcomes that occurred.
	seen map[string]int
}

type modelMarket struct {
	name, exchange, payee   string
	registry                string
	hoursName, awayName     string // of its parameters
	hours                   modelHours
	extended                int       // today's close, if it was extended
	away                    tx.Fen    // the alert threshold, in thousandths
	overdue                 *modelDay // whose totals it lacked when a later day opened
	leastListed, leastBlock tx.Tonnes
	rates                   map[tx.Side]tx.Fen // in ten-thousandths
	suspended               bool
}

// modelProduct is an allowance instrument or a batch of CCER.
type modelProduct struct {
	name          string
	market        *modelMarket
	base          tx.Fen // 0 while it has no price
	announced     tx.Fen // a first base price, for tomorrow
	suspended     bool
	units, frozen map[string]tx.Tonnes
	history       []modelTrade // of all days, with those of an outside exchange
}

func (p *modelProduct) isCCER() bool { return p.market.name == "ccer" }

func (p *modelProduct) stopped() bool { return p.suspended || p.market.suspended }

type modelOrder struct {
	party, reference, to, session string
	number                        int64
	of                            *modelProduct
	kind                          tx.TradeKind
	side                          tx.Side
	price                         tx.Fen
	tonnes, left                  tx.Tonnes // left is 0 once it has ended
	answers                       *modelOrder
	auction                       bool
	keys                          keySet
	lapses                        tx.Instant
	last                          tx.OrderEventKind // the last thing that happened to it
}

func (o *modelOrder) end(how tx.OrderEventKind) {
	if o.left > 0 {
		o.left, o.last = 0, how
	}
}

func (m *model) hidden(o *modelOrder, party string) bool {
	return o == nil || m.version >= 3 && o.party != party && (o.session != "" || o.to != "" && o.to != party)
}

type modelTrade struct {
	day           tx.Day
	of            *modelProduct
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
	lockedUnits, buying   tx.Tonnes // of one product
	lockedMoney, proceeds tx.Fen
}

func (m *model) position(party string, of *modelProduct) (p position) {
	count := func(sum *tx.Tonnes, product *modelProduct, tonnes tx.Tonnes) {
		if product == of {
			*sum += tonnes
		}
	}
	for _, o := range m.orders {
		if o.party == party && o.side == tx.Sell {
			count(&p.lockedUnits, o.of, o.left)
		} else if o.party == party {
			count(&p.buying, o.of, o.left)
			p.lockedMoney += o.gross(o.left)
		}
	}
	for _, t := range m.trades {
		if t.buyer == party {
			count(&p.buying, t.of, t.tonnes)
			p.lockedMoney += cost(t.tonnes, t.price) + t.fee(tx.Buy)
		}
		if t.seller == party {
			count(&p.lockedUnits, t.of, t.tonnes)
			p.proceeds += cost(t.tonnes, t.price) - t.fee(tx.Sell)
		}
	}
	for _, s := range m.sessions {
		if s.seller == party && !s.ended {
			count(&p.lockedUnits, m.products[cea], s.tonnes)
		}
	}
	return p
}

// cover checks that a party can afford a new order, which costs a buyer so much with fees.
func (m *model) cover(o *modelOrder, amount tx.Fen) answer {
	if a := m.turn(o.party, o.of, o.side); a != accepted {
		return a
	}
	p, units := m.position(o.party, o.of), o.of.units[o.party]
	if o.side == tx.Sell {
		if free := m.free(o.party, o.of); free < o.tonnes {
			return counted(tx.InsufficientHolding, free, o.tonnes)
		}
		return accepted
	}
	if room := max(0, m.allocated[o.party]+m.over-units-p.buying); m.over >= 0 && room < o.tonnes && !o.of.isCCER() {
		return counted(tx.HoldingLimit, room, o.tonnes)
	}
	if power := m.money[o.party] + p.proceeds - p.lockedMoney; power < amount {
		return counted(tx.InsufficientMoney, power, amount)
	}
	return accepted
}

func (m *model) common(o *modelOrder) answer {
	switch {
	case o.party == participant && !o.of.isCCER():
		return no(tx.WrongRole)
	case o.tonnes <= 0:
		return counted(tx.AmountNotPositive, 0, o.tonnes)
	case !m.open || o.of.market.overdue != nil:
		return no(tx.DayNotOpen)
	case !m.inHours(o.of.market, o.kind):
		return no(tx.OutsideHours)
	case o.of.stopped():
		return no(tx.TradingSuspended)
	case o.of.base == 0:
		return no(tx.NoBasePrice)
	case m.barred(o.party, o.of.market):
		return no(tx.AccountRestricted)
	case o.kind == tx.Listed && o.tonnes > 99_999 && !o.of.isCCER():
		return counted(tx.ListedTooLarge, 99_999, o.tonnes)
	}
	return accepted
}

// within checks the price limits. A refusal names the previous close of allowances, and the nearest lawful price of CCER.
func (p *modelProduct) within(kind tx.TradeKind, price tx.Fen) answer {
	percent, nearest := map[tx.TradeKind]tx.Fen{tx.Listed: 10, tx.BlockTrade: 30}[kind], price
	for 100*nearest < (100-percent)*p.base {
		nearest++
	}
	for 100*nearest > (100+percent)*p.base {
		nearest--
	}
	switch {
	case nearest == price:
		return accepted
	case p.isCCER():
		return counted(tx.PriceOutOfLimit, nearest, price)
	}
	return counted(tx.PriceOutOfLimit, p.base, price)
}

func (m *model) draft(party, reference, instrument string, kind tx.TradeKind, side tx.Side, tonnes tx.Tonnes, price tx.Fen) *modelOrder {
	return &modelOrder{
		party: party, reference: reference, of: m.products[instrument], kind: kind, side: side, price: price,
		tonnes: tonnes, left: tonnes, last: tx.EventPlaced, keys: m.signers,
	}
}

func (m *model) add(o *modelOrder) answer {
	m.orders, m.references[tx.OrderName{Party: o.party, Reference: o.reference}] = append(m.orders, o), o
	o.number = int64(len(m.orders))
	return accepted
}

func (m *model) unused(o *modelOrder) answer {
	if m.references[tx.OrderName{Party: o.party, Reference: o.reference}] != nil {
		return no(tx.OrderReferenceReused)
	}
	return accepted
}

func (m *model) note(outcome string, occurred bool) {
	if occurred {
		m.seen[outcome]++
	}
}

func (m *model) numbered(n int64) *modelOrder {
	if n < 1 || n > int64(len(m.orders)) {
		return nil
	}
	return m.orders[n-1]
}

func (m *model) trade(kind tx.TradeKind, taker string, standing *modelOrder, tonnes tx.Tonnes) {
	t := modelTrade{m.day, standing.of, kind, taker, standing.party, standing.price, tonnes}
	if standing.side == tx.Buy {
		t.buyer, t.seller = t.seller, t.buyer
	}
	standing.left, standing.last = standing.left-tonnes, tx.EventFilled
	m.record(t)
	m.trades = append(m.trades, t)
	for _, other := range m.markets() {
		if name := t.of.market.name; other != t.of.market && kind != tx.Bidding {
			m.note(name+" trade while the other market is shut", other.overdue != nil)
			m.note(name+" trade outside the other market's hours", !m.inHours(other, tx.Listed))
			m.note(name+" trade of a party that the other exchange bars", m.barred(t.buyer, other) || m.barred(t.seller, other))
		}
	}
}

// reachable checks that an order may answer or accept an offer.
func (m *model) reachable(o, offer *modelOrder) answer {
	switch {
	case m.hidden(offer, o.party):
		return no(tx.UnknownOrder)
	case offer.kind != tx.BlockTrade:
		return no(tx.OrderWrongKind)
	case offer.of != o.of:
		return no(tx.OrderWrongInstrument)
	case offer.side == o.side:
		return no(tx.OrderWrongSide)
	case offer.party == o.party:
		return no(tx.SameParty)
	case offer.to != "" && offer.to != o.party:
		return no(tx.NotAddressed)
	case offer.left == 0:
		return no(tx.OrderNotOpen)
	}
	return accepted
}

// coverInstead is cover for an order that takes the place of an earlier offer, which may be nil.
func (m *model) coverInstead(earlier, o *modelOrder) answer {
	if earlier == nil {
		earlier = &modelOrder{}
	}
	before := *earlier
	earlier.end(tx.EventWithdrawn)
	a := m.cover(o, o.gross(o.tonnes))
	if a != accepted {
		*earlier = before
	}
	return a
}

func (m *model) offer(party string, o *tx.OfferBlock) answer {
	offer := m.draft(party, o.Reference, o.Instrument, tx.BlockTrade, o.Side, o.Tonnes, o.Price)
	offer.lapses = o.LapsesAt
	if a := m.common(offer); a != accepted {
		return a
	}
	switch a := cmp.Or(offer.of.within(tx.BlockTrade, o.Price), m.inTime(offer), m.unused(offer)); {
	case o.Tonnes < offer.of.market.leastBlock:
		return counted(tx.BlockTooSmall, offer.of.market.leastBlock, o.Tonnes)
	case a != accepted:
		return a
	case o.To == party:
		return no(tx.SameParty)
	case o.To == participant && !offer.of.isCCER():
		return no(tx.NotTrader)
	}
	var earlier *modelOrder
	if offer.to = o.To; o.Answers != 0 {
		offer.answers = m.numbered(o.Answers)
		if a := m.reachable(offer, offer.answers); a != accepted {
			return a
		}
		offer.to, earlier = offer.answers.party, offer.answers.answers
	}
	if m.crossed(offer) != nil { // it may name the price of any such offer
		return counted(tx.OwnOrderCrossed, 0, o.Price)
	}
	if a := m.coverInstead(earlier, offer); a != accepted {
		return a
	}
	return m.add(offer)
}

func (m *model) accept(party string, o *tx.AcceptBlock) answer {
	own, offer := m.draft(party, o.Reference, o.Instrument, tx.BlockTrade, tx.SideUnspecified, o.Tonnes, o.Price), m.numbered(o.Order)
	switch a := cmp.Or(m.common(own), m.unused(own), m.reachable(own, offer)); {
	case a != accepted:
		return a
	case offer.price != o.Price:
		return counted(tx.TermsDiffer, offer.price, o.Price)
	case offer.tonnes != o.Tonnes:
		return counted(tx.TermsDiffer, offer.tonnes, o.Tonnes)
	case offer.answers != nil && offer.answers.left == 0:
		return no(tx.OrderNotOpen)
	}
	own.side = tx.Buy + tx.Sell - offer.side
	if a := m.coverInstead(offer.answers, own); a != accepted {
		return a
	}
	m.trade(tx.BlockTrade, party, offer, o.Tonnes)
	own.end(tx.EventFilled)
	return m.add(own)
}

// withdraw ends an order for its trader, or for the exchange of a market.
func (m *model) withdraw(party, reference string, by *modelMarket) answer {
	switch o := m.references[tx.OrderName{Party: party, Reference: reference}]; {
	case o == nil, by != nil && by != o.of.market:
		return no(tx.UnknownOrder)
	case o.left == 0, slices.ContainsFunc(m.sessions, func(s *modelSession) bool { return s.name == o.session && s.calledOff }):
		return no(tx.OrderNotOpen)
	case by != nil:
		o.end(tx.EventRemoved)
	default:
		o.end(tx.EventWithdrawn)
	}
	return accepted
}

// withdrawAll is withdraw for all orders of a party, or with "" of everybody.
func (m *model) withdrawAll(party string, by *modelMarket) answer {
	for _, o := range m.orders {
		if o.left > 0 && (party == "" || party == o.party) {
			ended := m.withdraw(o.party, o.reference, by) == accepted
			m.note("all of a trader withdrawn", ended && by == nil)
			m.note("all of a trader removed", ended && by != nil && party != "")
			m.note("all of a market removed", ended && party == "")
			m.note("other market spared", !ended)
		}
	}
	return accepted
}

// settle closes the day, and returns the numbers of the trades that fail: sales of frozen units, and purchases that
// relied on their proceeds.
func (m *model) settle() (failed []int64) {
	m.last = &modelDay{day: m.day, totals: map[*modelMarket]tx.StateTotals{}, reconciled: map[*modelMarket]bool{}}
	for i, t := range m.trades {
		sum := m.last.totals[t.of.market]
		sum.Trades, sum.Tonnes, sum.Amount = sum.Trades+1, sum.Tonnes+t.tonnes, sum.Amount+cost(t.tonnes, t.price)
		m.last.totals[t.of.market] = sum
		amount, units, issued := cost(t.tonnes, t.price), t.of.units, t.seller == "ministry"
		if m.money[t.buyer] < amount+t.fee(tx.Buy) || !issued && units[t.seller]-t.of.frozen[t.seller] < t.tonnes {
			failed = append(failed, int64(i+1))
			m.note(t.of.market.name+" trade with a fee failed", t.fee(tx.Buy)+t.fee(tx.Sell) > 0)
			continue
		}
		m.money[t.buyer] -= amount
		m.money[t.seller] += amount
		if units[t.buyer] += t.tonnes; !issued {
			units[t.seller] -= t.tonnes
		}
		m.payFees(t)
	}
	for _, o := range m.orders {
		o.end(tx.EventLapsed)
	}
	m.open, m.orders, m.trades, m.sessions = false, nil, nil, nil
	return failed
}

// nextDay moves to the next trading day, whose base prices are the means of today's listed trades.
func (m *model) nextDay() {
	for _, p := range m.products {
		var tonnes, amount tx.Fen
		for _, t := range p.history {
			if t.day == m.day && t.kind == tx.Listed {
				tonnes, amount = tonnes+tx.Fen(t.tonnes), amount+cost(t.tonnes, t.price)
			}
		}
		if p.base = cmp.Or(p.base, p.announced); tonnes > 0 {
			p.base = (2*amount + tonnes) / (2 * tonnes)
		}
	}
	m.day = weekdaysAfter(m.day, 1)
}
