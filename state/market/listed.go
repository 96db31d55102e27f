package market

import (
	"slices"
	"strconv"

	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const noticeOf2021 = "exchange's notice of 2021-06-22, part 2"

var listedRules = []*rule.Rule{
	{
		Operation: "PlaceOrder", Chinese: "挂牌申报", English: "listed order",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Withdraw("WithdrawOrder").Note("for the part that has not traded", "限于未成交部分"),
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly,
		Says:        "place the listed order {Reference} of {party} for {Day}: {Side} {Tonnes} of {Instrument} at {Price} a tonne" + saysLapse,
		SaysChinese: "{party}于{Day}挂牌申报{Reference}：{Side}{Instrument} {Tonnes}，每吨{Price}" + saysLapseChinese,
		Fields:      lapseFields,
		Source:      noticeOf2021,
		Promise: "Locks units or money and puts the order into the book, where it rests until it is taken or withdrawn, or the day " +
			"closes. Orders never match by themselves: one that would meet or cross the other side's best price is refused, unless " +
			"listed.crossing is `stand`. From version 3 on, orders that the sender may not take do not count, and the instrument " +
			"can be a CCER product. From version 4 on, it must not meet an order or a public offer of its own trader, and it " +
			"can name a time at which it lapses.",
		Reasons: slices.Concat(commonReasons, []tx.Reason{
			tx.ListedTooLarge, tx.PriceOutOfLimit, tx.LapseTimePassed, tx.OrderReferenceReused, tx.OrderTooSmall,
			tx.BetterPriceStands, tx.OwnOrderCrossed,
		}, coverReasons, []tx.Reason{tx.TooMany}),
		Run: rule.By((*tx.Operation).GetPlaceOrder, placeOrder),
	},
	{
		Operation: "TakeOrders", Chinese: "摘牌", English: "taking of listed orders",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightTrade, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Trade,
		Audience:    rule.SenderOnly, // the owner of a taken order must not see the other picks
		Says:        "{Side} {Instrument} for {party} on {Day} as order {Reference}, {Partial?as far as it is still available|all or nothing}:{Picks}",
		SaysChinese: "{party}于{Day}摘牌{Side}{Instrument}（申报{Reference}），{Partial?可部分成交|须全部成交}：{Picks}",
		Source:      noticeOf2021,
		Promise: "Trades with the named orders in the given sequence, each at its own price. None may skip more than listed.passed " +
			"better price levels. With `partial`, an order that is no longer open is skipped, one that shrank is taken for its " +
			"remainder, and matching stops at a better price. From version 3 on, orders that the sender may not take do not count " +
			"as better prices, and `partial` skips them. CCER orders must be taken by price, then by time.",
		Reasons: slices.Concat([]tx.Reason{tx.AmountNotPositive, tx.BadPicks}, commonReasons, []tx.Reason{
			tx.ListedTooLarge, tx.OrderReferenceReused, tx.UnknownOrder, tx.OrderWrongKind, tx.OrderWrongInstrument,
			tx.OrderWrongSide, tx.TermsDiffer, tx.SameParty, tx.SameGroup, tx.OrderNotOpen, tx.BetterPriceStands,
			tx.EarlierOrderStands, tx.OrderOverfilled, tx.OrderProtected,
		}, coverReasons),
		Run: rule.By((*tx.Operation).GetTakeOrders, takeOrders),
	},
	{
		Operation: "TakeBest", Chinese: "按最优价摘牌", English: "taking of the best listed orders",
		Roles: asset.Holders, Right: tx.RightTrade, Persons: 1, Since: queueSince, Preparable: true,
		WayOut:   wayout.Final,
		Effects:  effect.Trade,
		Audience: rule.SenderOnly,
		Says: "{Side} {Tonnes} of {Instrument} for {party} on {Day} as order {Reference}, at {Price} a tonne or better, " +
			"{Partial?as far as it is still available|all or nothing}",
		SaysChinese: "{party}于{Day}摘牌{Side}{Instrument} {Tonnes}（申报{Reference}），" +
			"价格不劣于每吨{Price}，{Partial?可部分成交|须全部成交}",
		Fields: map[string]rule.Field{
			"Reference":  {Chinese: "申报编号", English: "Order reference"},
			"Day":        {Chinese: "交易日", English: "Trading day"},
			"Instrument": {Chinese: "品种", English: "Instrument"},
			"Side":       {Chinese: "买卖方向", English: "Side"},
			"Price":      {Chinese: "限价", English: "Limit price"},
			"Tonnes":     {Chinese: "数量", English: "Tonnes"},
			"Partial":    {Chinese: "可部分成交", English: "Partial fill allowed", Optional: true},
		},
		Source: "CCER trading rules, Art. 13: by price, then by time",
		Promise: "Trades with up to " + strconv.Itoa(maxFills) + " resting orders within the limit price, best price first and at one price " +
			"oldest first, each at its own price. It skips orders that the sender may not take. No remainder rests in the book.",
		Reasons: slices.Concat(commonReasons,
			[]tx.Reason{tx.ListedTooLarge, tx.PriceOutOfLimit, tx.OrderReferenceReused, tx.BookTooThin, tx.OrderProtected}, coverReasons),
		Run: rule.By((*tx.Operation).GetTakeBest, takeBest),
	},
}

const (
	parameterCrossing = "listed.crossing"
	parameterPassed   = "listed.passed"
	parameterGroup    = "group.listed"
)

var listedParameters = []*rule.Parameter{
	{Name: parameterCrossing, Since: 2, Default: "refuse", Values: rule.Words("refuse", "stand"),
		Means: "whether a listed order of allowances that meets or crosses the best opposite price is refused, or rests in the book " +
			"(`stand`)",
		Source: assumed},
	{Name: parameterPassed, Since: 2, Default: "0", Values: rule.ANumber,
		Means: "number of better price levels that a taker of allowances may skip", Source: assumed},
	{Name: parameterGroup, Since: 2, Default: "watch", Values: rule.Words("watch", "refuse"),
		Means: "whether the ledger's book allows (`watch`) or refuses a listed trade within one corporate group", Source: assumed},
	{Name: allowanceMarket.leastListed, Since: queueSince, Default: "1", Values: rule.ANumber, Source: rule.TradingRules,
		Means: "minimum size of an order placed in the ledger's book of allowances, in tonnes; a taker may take less"},
}

func placeOrder(x *rule.Tx, o *tx.PlaceOrder) *tx.Rejection {
	r := directOrder(x, tx.Listed, o.Reference, o.Day, o.Instrument)
	r.Side, r.LimitPrice, r.Quantity, r.LapsesAt = o.Side, o.Price, o.Tonnes, o.LapsesAt
	c, n := checkPricedOrder(x, &r)
	if n != nil {
		return n
	}
	if x.Version >= queueSince {
		if least := x.WholeOn(venueOf(x, r.Instrument).leastListed, r.Day); int64(r.Quantity) < least {
			return rule.Counted(tx.OrderTooSmall, r.Instrument, least, r.Quantity)
		}
	}
	if x.Parameter(parameterCrossing, r.Day) == "refuse" || book.IsCCER(x, r.Instrument) {
		t := newTaking(x, &r)
		for price := range t.book.prices() {
			if t.book.better(r.LimitPrice, price) {
				break
			}
			if t.stands(x, price) {
				return rule.Counted(tx.BetterPriceStands, r.Instrument, price, r.LimitPrice)
			}
		}
	}
	if n := checkNotCrossed(x, &r); n != nil {
		return n
	}
	if n := cover(x, &r); n != nil {
		return n
	}
	if n := takePlace(x, &r); n != nil {
		return n
	}
	// Past this point the order is in the book.
	addOrder(x, c, &r)
	lowest, _ := band(x, r.Instrument)
	enterBook(x, &r, lowest)
	return nil
}

// checkPricedOrder has the checks of an order that names its own price. It returns the place for the record.
func checkPricedOrder(x *rule.Tx, r *tx.OrderRecord) (*rule.Cell, *tx.Rejection) {
	if n := checkCommon(x, r); n != nil {
		return nil, n
	}
	if n := checkSize(x, r.Kind, r.Instrument, r.Quantity); n != nil {
		return nil, n
	}
	if n := checkLimit(x, r.Kind, r.Instrument, r.LimitPrice); n != nil {
		return nil, n
	}
	if hasLapsed(x, r) {
		return nil, rule.Counted(tx.LapseTimePassed, r.Reference, x.Facts.Time, r.LapsesAt)
	}
	if r.LapsesAt >= r.Day.Next().Start() { // the close comes first
		r.LapsesAt = 0
	}
	if n := checkMayOrder(x, r); n != nil { // before a search of the book, in which no order could trade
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
	t := newTaking(x, &r)
	if n := t.match(x, o); n != nil {
		return n
	}
	return t.trade(x, c)
}

func takeBest(x *rule.Tx, o *tx.TakeBest) *tx.Rejection {
	r := directOrder(x, tx.Listed, o.Reference, o.Day, o.Instrument)
	r.Side, r.LimitPrice, r.Quantity = o.Side, o.Price, o.Tonnes
	c, n := checkPricedOrder(x, &r)
	if n != nil {
		return n
	}
	t := newTaking(x, &r)
	switch got := t.matchBest(x); {
	case got == o.Tonnes, got > 0 && o.Partial:
		return t.trade(x, c)
	case len(t.trades) == maxFills:
		return rule.Counted(tx.BookTooThin, o.Instrument+" within the "+strconv.Itoa(maxFills)+" orders of one taking", got, o.Tonnes)
	default:
		return rule.Counted(tx.BookTooThin, o.Instrument, got, o.Tonnes)
	}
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
