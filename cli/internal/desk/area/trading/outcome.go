package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/taking"
	"carbonledger/tx"
)

var unreadOutcome = text("未能读取成交结果", "the result of this order could not be read")

// takingOutcome says how much an order took from the book, and at what cost.
func takingOutcome(b *core.Booking, op *tx.Operation) string {
	v, asked, reference := b.Visit, taking.TermsOf(op), *op.OrderReference()
	if b.Party != v.Self.Id {
		return ""
	}
	order := core.Find(b.Orders, func(o tx.ReceiptOrder) bool { return o.Reference == reference })
	if order.Reference == "" {
		order.Filled = findOrder(b.Lookup, b.Party, reference).Filled
	}
	if order.Filled == 0 { // the ledger rejects an order that takes nothing
		return v.Show(unreadOutcome)
	}
	result := v.T("已买入%v", "bought %v", order.Filled)
	if asked.Side == tx.Sell {
		result = v.T("已卖出%v", "sold %v", order.Filled)
	}
	var rest string
	if order.Filled < asked.Tonnes {
		result += v.T("（申报%v）", " of %v", asked.Tonnes)
		rest = v.T("；余量未挂牌", "; the rest was not placed")
	}
	if amount, _ := sumFills(order.Fills); amount > 0 {
		result += v.T("，成交金额%v", " for %v", amount)
	}
	return result + rest
}

func sumFills(fills []tx.Fill) (amount, fees tx.Fen) {
	for _, fill := range fills {
		cost, _ := tx.Amount(fill.Tonnes, fill.Price) // the ledger has computed it
		amount += cost
		fees += fill.Fee
	}
	return amount, fees
}

// restingOutcome says what has become of an order, an offer or a bid that waits for a counterparty. Its trades have
// entries of their own, so the text names the order and does not say "bought".
func restingOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	if b.Party != v.Self.Id {
		return ""
	}
	order := findOrder(b.Lookup, b.Party, *op.OrderReference())
	if order.Reference == "" {
		return v.Show(unreadOutcome)
	}
	name := v.T("%v申报", "order to %v", v.Term(order.Side))
	if order.Session != "" {
		name = v.T("竞买申报", "bid")
	} else if order.Kind == tx.BlockTrade {
		name = v.T("大宗%v报价", "block offer to %v", v.Term(order.Side))
	}
	ordered := order.Quantity + order.Cut
	switch {
	case order.Sealed: // its quantity is only a bound
		return v.T("%v：未成交，申报%v", "%v: nothing traded, and it %v", name, restFates[order.State])
	case order.Filled == ordered:
		return v.T("%v：%v全部成交", "%v: all %v traded", name, ordered)
	}
	return v.T("%[1]v：%[3]v中成交%[2]v，余量%[4]v", "%v: %v of %v traded, and the rest %v",
		name, order.Filled, ordered, restFates[order.State])
}

var restFates = map[tx.OrderState]page.Text{
	tx.OrderOpen:      text("仍然有效", "is open"),
	tx.OrderWithdrawn: text("已撤销", "was withdrawn"),
	tx.OrderLapsed:    text("已失效", "lapsed"),
	tx.OrderFilled:    text("因冻结被削减", "was cut by a freeze"),
}

// sessionOutcome says how much of its offer a session has sold, once it is concluded.
func sessionOutcome(b *core.Booking, op *tx.Operation) string {
	s := findSession(b.Lookup, sessionNamedBy(form.Content(op)))
	if !s.Concluded {
		return ""
	}
	return b.Visit.T("场次%[1]v：%[3]v中成交%[2]v", "session %v: %v of %v sold", s.Session, s.Sold, s.Tonnes)
}
