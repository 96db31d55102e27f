package market

import (
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const noticeOf2021 = "exchange's notice of 2021-06-22, part 2"

var listedRules = []*rule.Rule{
	{
		Operation: "PlaceOrder", Chinese: "挂牌申报", English: "listed order",
		Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Withdraw("WithdrawOrder").Note("for the part that has not traded", "限于未成交部分"),
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly,
		Says:        "place the listed order {Reference} of {party} for {Day}: {Side} {Tonnes} of {Instrument} at {Price} a tonne",
		SaysChinese: "{party}于{Day}挂牌申报{Reference}：{Side}{Instrument} {Tonnes}，每吨{Price}",
		Source:      noticeOf2021,
		Promise: "Locks units or money and puts the order into the book, where it rests until it is taken or withdrawn, or the day closes. " +
			"Orders never match by themselves: one that would meet or cross the other side's best price is refused, unless listed.crossing is stand.",
		Reasons: slices.Concat(commonReasons,
			[]tx.Reason{tx.ListedTooLarge, tx.PriceOutOfLimit, tx.OrderReferenceReused, tx.BetterPriceStands}, coverReasons,
			[]tx.Reason{tx.TooMany}),
		Run: rule.By((*tx.Operation).GetPlaceOrder, placeOrder),
	},
	{
		Operation: "TakeOrders", Chinese: "摘牌", English: "taking of listed orders",
		Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly, // the owner of a taken order must not see the other picks
		Says:        "{Side} {Instrument} for {party} on {Day} as order {Reference}, {Partial?as far as it is still available|all or nothing}:{Picks}",
		SaysChinese: "{party}于{Day}摘牌{Side}{Instrument}（申报{Reference}），{Partial?可部分成交|须全部成交}：{Picks}",
		Source:      noticeOf2021,
		Promise: "Trades with the picked orders, in their order, each at its own price. No pick may pass more than listed.passed better prices. " +
			"With partial, a pick that is gone is skipped, one that shrank is taken as it is, and a better price ends the taking.",
		Reasons: slices.Concat([]tx.Reason{tx.AmountNotPositive, tx.BadPicks}, commonReasons, []tx.Reason{
			tx.ListedTooLarge, tx.OrderReferenceReused, tx.UnknownOrder, tx.OrderWrongKind, tx.OrderWrongInstrument,
			tx.OrderWrongSide, tx.TermsDiffer, tx.SameParty, tx.SameGroup, tx.OrderNotOpen, tx.BetterPriceStands,
			tx.OrderOverfilled,
		}, coverReasons),
		Run: rule.By((*tx.Operation).GetTakeOrders, takeOrders),
	},
}

const (
	parameterCrossing = "listed.crossing"
	parameterPassed   = "listed.passed"
	parameterGroup    = "group.listed"
)

var listedParameters = []*rule.Parameter{
	{Name: parameterCrossing, Since: 2, Default: "refuse", Values: rule.Words("refuse", "stand"), Means: "what happens to a listed order that meets or crosses the other side's best price", Source: assumed},
	{Name: parameterPassed, Since: 2, Default: "0", Values: rule.ANumber, Means: "how many better prices a taker may pass over", Source: assumed},
	{Name: parameterGroup, Since: 2, Default: "watch", Values: rule.Words("watch", "refuse"), Means: "what happens to a listed trade within one corporate group", Source: assumed},
}

func placeOrder(x *rule.Tx, o *tx.PlaceOrder) *tx.Rejection {
	r := directOrder(x, tx.Listed, o.Reference, o.Day, o.Instrument)
	r.Side, r.LimitPrice, r.Quantity = o.Side, o.Price, o.Tonnes
	c, n := checkRestingOrder(x, &r)
	if n != nil {
		return n
	}
	if x.Parameter(parameterCrossing, r.Day) == "refuse" {
		other := sideOf(x, r.Instrument, r.Side.Opposite())
		for best := range other.prices() {
			if !other.better(r.LimitPrice, best) {
				return rule.Counted(tx.BetterPriceStands, r.Instrument, best, r.LimitPrice)
			}
			break
		}
	}
	if n := cover(x, &r); n != nil {
		return n
	}
	if n := takePlace(x, &r); n != nil {
		return n
	}
	// Past this point the order is in the book.
	addOrder(x, c, &r)
	lowest, _ := band(x, openedAt(x, r.Instrument))
	enterBook(x, &r, lowest)
	return nil
}

// checkRestingOrder has the checks that a listed order and a bulk offer share. It returns the place for the record.
func checkRestingOrder(x *rule.Tx, r *tx.OrderRecord) (*rule.Cell, *tx.Rejection) {
	if n := checkCommon(x, r); n != nil {
		return nil, n
	}
	if n := checkSize(x, r.Kind, r.Instrument, r.Quantity); n != nil {
		return nil, n
	}
	if n := checkLimit(x, r.Kind, r.Instrument, r.LimitPrice); n != nil {
		return nil, n
	}
	return unusedReference(x, r)
}

func takeOrders(x *rule.Tx, o *tx.TakeOrders) *tx.Rejection {
	asked, n := checkPicks(o.Picks)
	if n != nil {
		return n
	}
	r := directOrder(x, tx.Listed, o.Reference, o.Day, o.Instrument)
	r.Side, r.LimitPrice, r.Quantity = o.Side, o.Picks[0].Price, asked
	if n := checkCommon(x, &r); n != nil {
		return n
	}
	if n := checkSize(x, tx.Listed, r.Instrument, asked); n != nil {
		return n
	}
	c, n := unusedReference(x, &r)
	if n != nil {
		return n
	}
	t := taking{taker: &r, book: sideOf(x, r.Instrument, r.Side.Opposite()), taken: map[tx.Fen]tx.Tonnes{}}
	if n := t.match(x, o); n != nil {
		return n
	}
	// The taker's order is what it gets, with the worst of the prices as its limit.
	r.Quantity, r.LimitPrice = 0, t.trades[0].Price
	for i := range t.trades {
		r.Quantity += t.trades[i].Tonnes
		if t.book.better(r.LimitPrice, t.trades[i].Price) {
			r.LimitPrice = t.trades[i].Price
		}
	}
	if n := cover(x, &r, t.trades...); n != nil {
		return n
	}
	// Past this point the trades are made.
	r.Filled, r.State = r.Quantity, tx.OrderFilled
	addOrder(x, c, &r)
	for i := range t.trades {
		standing := &t.orders[i]
		addTrade(x, &t.trades[i])
		fill(x, standing.cell, &standing.order, t.trades[i].Tonnes)
		reduceBook(x, &standing.order, t.trades[i].Tonnes)
	}
	return nil
}

// checkPicks checks the form of the picks and returns their tonnes, capped at the greatest number.
func checkPicks(picks []tx.Pick) (sum tx.Tonnes, n *tx.Rejection) {
	for _, p := range picks {
		if p.Tonnes <= 0 {
			return 0, rule.Counted(tx.AmountNotPositive, "tonnes", 0, p.Tonnes)
		}
		sum = book.Capped(sum, p.Tonnes)
	}
	if len(picks) == 0 || len(picks) > tx.MaxPicks {
		return 0, rule.No(tx.BadPicks)
	}
	prices := 0
	for i, p := range picks {
		if slices.ContainsFunc(picks[:i], func(q tx.Pick) bool { return q.Order == p.Order }) {
			return 0, rule.About(tx.BadPicks, orderNumber(p.Order))
		}
		if !slices.ContainsFunc(picks[:i], func(q tx.Pick) bool { return q.Price == p.Price }) {
			prices++
		}
	}
	if prices > tx.MaxPickedPrices {
		return 0, rule.No(tx.BadPicks)
	}
	return sum, nil
}

// taking works out the trades of a TakeOrders without writing anything.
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
		if obstacle != nil && obstacle.Reason == tx.BetterPriceStands {
			break
		}
		if tonnes > 0 {
			t.taken[p.Price] += tonnes
			if int64(t.taken[p.Price]) == levelOf(x, o.Instrument, t.book.side, p.Price).tonnes {
				t.emptied = append(t.emptied, p.Price)
			}
			t.trades = append(t.trades, tradeBetween(t.taker, &standing.order, tonnes))
			t.orders = append(t.orders, standing)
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
	case r.Party == t.taker.Party:
		n = rule.About(tx.SameParty, orderNumber(p.Order))
	case x.Parameter(parameterGroup, r.Day) == "refuse" && sameGroup(x, r.Party, t.taker.Party):
		n = rule.About(tx.SameGroup, orderNumber(p.Order))
	}
	return storedOrder{c, r}, n
}

func sameGroup(x *rule.Tx, a, b string) bool {
	group := party.GroupOf(x, a)
	return group != "" && group == party.GroupOf(x, b)
}

// available is how much a pick can take, and why that is less than it asks for.
func (t *taking) available(x *rule.Tx, p tx.Pick, r *tx.OrderRecord) (tx.Tonnes, *tx.Rejection) {
	if !mayFill(x, r) {
		return 0, rule.About(tx.OrderNotOpen, orderNumber(p.Order))
	}
	better := t.book.countBetter(x, p.Price)
	for _, price := range t.emptied {
		if t.book.better(price, p.Price) {
			better--
		}
	}
	if better > x.WholeOn(parameterPassed, r.Day) {
		for best := range t.book.prices() {
			if !slices.Contains(t.emptied, best) {
				return 0, rule.Counted(tx.BetterPriceStands, r.Instrument, best, p.Price)
			}
		}
	}
	if left := remaining(r); left < p.Tonnes {
		return left, rule.Counted(tx.OrderOverfilled, orderNumber(p.Order), left, p.Tonnes)
	}
	return p.Tonnes, nil
}
