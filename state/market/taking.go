package market

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/meter"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// maxFills bounds the trades of a TakeBest, so that it fits into the work of one transaction, also with the widest band
// of prices and the most instruments.
const maxFills = 100

// taking works out the trades of a TakeOrders or a TakeBest without writing anything.
type taking struct {
	taker *tx.OrderRecord
	book  bookSide
	// taken is what the earlier picks take, by price.
	taken map[tx.Fen]tx.Tonnes
	// emptied are the prices at which they leave nothing.
	emptied []tx.Fen
	// trades[i] takes from orders[i].
	trades []tx.TradeRecord
	orders []storedOrder
	// used has the numbers of the orders that the trades exhaust.
	used []int64
	// fronts is how far each price's queue has been searched; 0 at its end.
	fronts map[tx.Fen]int64
}

func newTaking(x *rule.Tx, taker *tx.OrderRecord) taking {
	return taking{
		taker: taker, book: sideOf(x, taker.Instrument, taker.Side.Opposite()),
		taken: map[tx.Fen]tx.Tonnes{}, fronts: map[tx.Fen]int64{},
	}
}

func (t *taking) add(standing storedOrder, tonnes tx.Tonnes) {
	t.trades = append(t.trades, tradeBetween(t.taker, &standing.order, tonnes))
	t.orders = append(t.orders, standing)
	if tonnes == remaining(&standing.order) {
		t.used = append(t.used, standing.order.Number)
	}
}

// trade books the trades. The taker's order is what it gets, with the worst of the prices as its limit.
func (t *taking) trade(x *rule.Tx, c *rule.Cell) *tx.Rejection {
	r := t.taker
	r.Quantity, r.LimitPrice = 0, t.trades[0].Price
	for i := range t.trades {
		r.Quantity += t.trades[i].Tonnes
		if t.book.better(r.LimitPrice, t.trades[i].Price) {
			r.LimitPrice = t.trades[i].Price
		}
	}
	return tradeAtOnce(x, c, r, t.trades, t.orders)
}

// priceSearched is looking at one price or one order, apart from reading it.
const priceSearched meter.Work = 300

// front is the oldest order at a price that the taker may still take. Its number is 0 if there is none.
func (t *taking) front(x *rule.Tx, price tx.Fen) storedOrder {
	q := queue{t.taker.Instrument, t.book.side, price}
	number, searched := t.fronts[price]
	if !searched {
		number = q.at(x, 0).next
	}
	for {
		x.Meter.Add(priceSearched)
		if t.fronts[price] = number; number == 0 {
			return storedOrder{}
		}
		c, r := orderOfDay(x, t.taker.Day, number)
		if !slices.Contains(t.used, number) && t.checkCounterparty(x, &r) == nil && mayFill(x, &r) {
			return storedOrder{c, r}
		}
		number = q.at(x, number).next
	}
}

// stands reports whether a price of the book must be taken before worse ones.
func (t *taking) stands(x *rule.Tx, price tx.Fen) bool {
	return !slices.Contains(t.emptied, price) && (x.Version < queueSince || t.front(x, price).order.Number != 0)
}

// matchBest takes orders by price and time, within the taker's limit and tonnes. It returns the tonnes that it found.
func (t *taking) matchBest(x *rule.Tx) (got tx.Tonnes) {
	for price := range t.book.prices() {
		if t.book.better(t.taker.LimitPrice, price) {
			break
		}
		for standing := t.front(x, price); standing.order.Number != 0; standing = t.front(x, price) {
			tonnes := min(t.taker.Quantity-got, remaining(&standing.order))
			t.add(standing, tonnes)
			if got += tonnes; got == t.taker.Quantity || len(t.trades) == maxFills {
				return got
			}
		}
	}
	return got
}

// match processes the picks in order. It returns nil only if there is a trade.
func (t *taking) match(x *rule.Tx, o *tx.TakeOrders) *tx.Rejection {
	var firstObstacle *tx.Rejection
	for _, p := range o.Picks {
		standing, n := t.picked(x, p)
		if n != nil {
			return n
		}
		tonnes, obstacle := t.available(x, p, &standing.order)
		if obstacle != nil && !o.Partial {
			return obstacle
		}
		if firstObstacle == nil {
			firstObstacle = obstacle
		}
		if obstacle != nil && (obstacle.Reason == tx.BetterPriceStands || obstacle.Reason == tx.EarlierOrderStands) {
			break
		}
		if tonnes > 0 {
			t.taken[p.Price] += tonnes
			if int64(t.taken[p.Price]) == levelOf(x, o.Instrument, t.book.side, p.Price).tonnes {
				t.emptied = append(t.emptied, p.Price)
			}
			t.add(standing, tonnes)
		}
	}
	if len(t.trades) == 0 {
		return firstObstacle
	}
	return nil
}

// picked is the order that a pick names. Its refusals hold even with partial.
func (t *taking) picked(x *rule.Tx, p tx.Pick) (storedOrder, *tx.Rejection) {
	c, r, n := standingOrder(x, p.Order, tx.Listed, t.taker.Instrument)
	switch {
	case n != nil:
	case r.Side == t.taker.Side:
		n = rule.About(tx.OrderWrongSide, orderNumber(p.Order))
	case r.LimitPrice != p.Price:
		n = rule.Counted(tx.TermsDiffer, "price", r.LimitPrice, p.Price)
	case x.Version < queueSince:
		n = t.checkCounterparty(x, &r)
	}
	return storedOrder{c, r}, n
}

// checkCounterparty refuses the taker's own orders and, if group.listed says so, those of its group.
func (t *taking) checkCounterparty(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	switch {
	case r.Party == t.taker.Party:
		return rule.About(tx.SameParty, orderNumber(r.Number))
	case x.Parameter(parameterGroup, r.Day) == "refuse" && sameGroup(x, r.Party, t.taker.Party):
		return rule.About(tx.SameGroup, orderNumber(r.Number))
	}
	return nil
}

func sameGroup(x *rule.Tx, a, b string) bool {
	group := party.GroupOf(x, a)
	return group != "" && group == party.GroupOf(x, b)
}

// available is how much a pick can take, and why that is less than it asks for.
func (t *taking) available(x *rule.Tx, p tx.Pick, r *tx.OrderRecord) (tx.Tonnes, *tx.Rejection) {
	if n := t.checkCounterparty(x, r); n != nil {
		return 0, n
	}
	if !mayFill(x, r) {
		return 0, rule.About(tx.OrderNotOpen, orderNumber(p.Order))
	}
	if n := t.checkPriority(x, r); n != nil {
		return 0, n
	}
	if left := remaining(r); left < p.Tonnes {
		return left, rule.Counted(tx.OrderOverfilled, orderNumber(p.Order), left, p.Tonnes)
	}
	return p.Tonnes, nil
}

// checkPriority refuses a pick that passes too many better prices, or for CCER any better or earlier order.
func (t *taking) checkPriority(x *rule.Tx, r *tx.OrderRecord) *tx.Rejection {
	if !book.IsCCER(x, r.Instrument) {
		return t.checkPassed(x, r.LimitPrice, x.WholeOn(parameterPassed, r.Day))
	}
	if n := t.checkPassed(x, r.LimitPrice, 0); n != nil {
		return n
	}
	if first := t.front(x, r.LimitPrice).order.Number; first != r.Number {
		return rule.About(tx.EarlierOrderStands, orderNumber(first))
	}
	return nil
}

func (t *taking) checkPassed(x *rule.Tx, picked tx.Fen, allowed int64) *tx.Rejection {
	if t.book.countBetter(x, picked) <= allowed {
		return nil
	}
	var best tx.Fen
	for price := range t.book.prices() {
		if price == picked {
			break
		}
		if !t.stands(x, price) {
			continue
		}
		if best, allowed = cmp.Or(best, price), allowed-1; allowed < 0 {
			return rule.Counted(tx.BetterPriceStands, t.taker.Instrument, best, picked)
		}
	}
	return nil
}
