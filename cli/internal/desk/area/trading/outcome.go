package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/taking"
	"carbonledger/tx"
)

var unreadOutcome = text("未能读取成交结果", "the result of this order could not be read")

// takingOutcome says how much an order took from the book, and at what cost.
func takingOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	if b.Party != v.Self.Id {
		return ""
	}
	asked := taking.TermsOf(op)
	reference := *op.OrderReference()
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
	party, reference := b.Party, op.OrderReference()
	if o := op.GetRegisterOrder(); o != nil {
		signed, _ := o.Order.Read() // the ledger has accepted it
		party, reference = signed.Party, &signed.Reference
	}
	if party != v.Self.Id {
		return ""
	}
	order := findOrder(b.Lookup, party, *reference)
	if order.Reference == "" {
		return v.Show(unreadOutcome)
	}
	name := v.T("%v申报", "order to %v", v.Term(order.Side))
	if order.Session != "" {
		name = v.T("竞买申报", "bid")
	} else if order.Kind == tx.BlockTrade {
		name = v.T("大宗%v报价", "block offer to %v", v.Term(order.Side))
	}
	var cut string
	if order.Cut > 0 {
		cut = v.T("；冻结削减了%v", "; a freeze removed %v", order.Cut)
	}
	ordered := order.Quantity + order.Cut
	switch {
	case order.Filled == ordered:
		return v.T("%v：%v全部成交", "%v: all %v traded", name, ordered)
	case order.Filled == 0 && order.Cut == 0: // the quantity of a sealed bid is only a bound
		return v.T("%v：未成交，%v", "%v: nothing traded, and it %v", name, fateOf(v, &order))
	}
	result := v.T("%[1]v：%[3]v中成交%[2]v", "%v: %v of %v traded", name, order.Filled, ordered) + cut
	if order.State != tx.OrderFilled {
		result += v.T("，余量%v", ", and the rest %v", fateOf(v, &order))
	}
	return result
}

// fateOf says what has become of the part of an order that has not traded.
func fateOf(v *core.Visit, o *tx.OrderRecord) string {
	switch {
	case o.State == tx.OrderOpen:
		return v.T("仍然有效", "is open")
	case o.EndCause != tx.EndCauseUnspecified:
		return v.T("%v", "was %v", v.Term(o.EndCause))
	case o.State == tx.OrderWithdrawn:
		return v.T("已撤单", "was withdrawn")
	case o.State == tx.OrderLapsed:
		return v.T("已失效", "lapsed")
	}
	return v.T("状态为%v", "has the state %v", v.Term(o.State))
}

// sessionOutcome says how a session has ended, once it has.
func sessionOutcome(b *core.Booking, op *tx.Operation) string {
	v := b.Visit
	switch s := newSession(v, findSession(b.Lookup, sessionNamedBy(form.Content(op)))); {
	case s.in(phaseConcluded):
		return v.T("场次%[1]v：%[3]v中成交%[2]v", "session %v: %v of %v sold", s.Session, s.Sold, s.Tonnes)
	case s.in(phaseNotHeld, phaseCancelled, phaseWithdrawn):
		return v.T("场次%v：未成交（%v）", "session %v: nothing sold (%v)", s.Session, v.Term(s.phase.name))
	}
	return ""
}
