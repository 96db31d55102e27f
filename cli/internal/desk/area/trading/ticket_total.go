package trading

import (
	"maps"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/taking"
	"carbonledger/tx"
)

// total computes what the entered order would cost or bring in the present book.
func (t *ticket) total() *page.OrderTotal {
	v, o := t.v, &t.want
	total := &page.OrderTotal{Source: v.Link("market/total", "instrument", o.Instrument)}
	o.Tonnes, o.Price = core.TypedSoFar[tx.Tonnes](v, "tonnes"), core.TypedSoFar[tx.Fen](v, "price")
	priced := v.Err == nil && o.Side != tx.SideUnspecified && o.Price > 0
	if priced {
		t.readBook()
		t.addMost(total)
	}
	if !priced || o.Tonnes <= 0 {
		total.Prompt = v.Show(totalPrompt)
		return total
	}
	r := t.reach()
	if r.Tonnes > 0 {
		addLine(total, v.T("按当前盘口立即成交", "Trades at once, as the book stands"), v.Show(r.Tonnes))
	}
	counted := o.Tonnes
	if r.Cut {
		total.Warn(v.T("一次至多成交%v，请分笔申报。", "One order can now reach only %v. Split it.", r.Tonnes))
	} else if r.Tonnes < o.Tonnes {
		label, placed := t.describeRest(r)
		addLine(total, label, v.Show(o.Tonnes-r.Tonnes))
		if !placed {
			counted = r.Tonnes
		}
	}
	rate := t.listing.feeRate(t.parameters, o.Side)
	if counted < o.Tonnes && t.book.Version >= taking.BestSince { // the order takes what appears until it is signed
		if most, fits := sumOrder(rate, tx.Pick{Tonnes: o.Tonnes, Price: o.Price}); fits {
			addLine(total, v.T("届时如全部成交，金额", "Amount if all trades by then"), v.Show(most.amount))
		}
	}
	net := addOrderSum(v, total, o.Side, rate, t.parts(r, counted)...)
	switch {
	case v.In.Failed(): // the fields have their errors
		return total
	case t.turns[o.Side] != 0:
		total.Warn(t.turns.problem(v, o.Side))
	case o.Side == tx.Buy:
		if money := spendable(v); net > money {
			total.Warn(v.T("可用资金还差%v。", "You are %v short.", net-money))
		}
	case o.Tonnes > domain.Available(&t.held):
		total.Warn(saleLimit(v, t.held))
	}
	total.Warn(t.listing.sizeProblem(v, t.parameters, tx.Listed, o.Tonnes))
	total.Warn(t.listing.priceProblem(v, tx.Listed, o.Price))
	return total
}

// describeRest says what becomes of the tonnes that the book does not have. Only a dry run of this very order tells
// whether others must sign it, because a key's limits depend on the quantity.
func (t *ticket) describeRest(r taking.Reach) (label string, placed bool) {
	v := t.v
	switch {
	case r.Tonnes == 0: // an order that takes nothing is placed whoever signs it
	case !t.mayTry():
		return v.T("按限价挂牌（须同事签名时不挂牌）", "Waits at your limit, unless a colleague must sign"), true
	case t.try(t.want.Tonnes).later:
		return v.T("须同事签名，余量不挂牌", "Not placed, because a colleague must sign"), false
	}
	return v.T("按限价挂牌", "Waits at your limit"), true
}

// mayTry reports whether the total can use dry runs. A hardware key would be asked at each keystroke, and a refresh of
// the whole page does not replace the form.
func (t *ticket) mayTry() bool {
	return !t.v.Config.OnDevice() && (core.ByPerson(t.v.Request) || t.v.Path() == "market/total")
}

// try plans an order for some tonnes on a copy of the ticket and its visit, and returns that copy.
func (t *ticket) try(tonnes tx.Tonnes) *ticket {
	v := *t.v
	trial := *t
	v.In = &form.Input{Language: v.Language, Errors: map[string]string{}}
	v.Report = nil
	trial.v = &v
	trial.book.Barred = maps.Clone(t.book.Barred)
	trial.want.Tonnes = tonnes
	trial.suggested = 0
	trial.takeable = nil
	trial.checkEntry()
	trial.acceptedPlan()
	return &trial
}

// addMost states the largest order at the entered limit. Without dry runs, it claims only what the balance covers.
func (t *ticket) addMost(total *page.OrderTotal) {
	v := t.v
	var covered tx.Tonnes
	if t.want.Side == tx.Sell {
		t.held = saleable(v, t.listing)
		covered = min(t.largest(), t.turns.toSell(t.held))
	} else {
		covered = t.affordable(t.largest(), spendable(v))
	}
	if t.mayTry() {
		if most, known := t.mostAccepted(covered); known {
			addLine(total, v.T("按此限价最多可%v", "Most you can %v at this limit", v.Term(t.want.Side)), v.Show(most))
			return
		}
	}
	addLine(total, v.T("余额足够申报", "Your balance covers"), v.Show(covered))
}

// mostAccepted tries a quantity and follows the suggestions, so that every ledger rule counts.
func (t *ticket) mostAccepted(tonnes tx.Tonnes) (most tx.Tonnes, known bool) {
	const maxSuggestions = 4 // the book's reach, the holding limit, the money and the least size
	trial := t
	for i := 0; i <= maxSuggestions && tonnes > 0; i++ {
		trial = trial.try(tonnes)
		if !trial.v.In.Failed() {
			return tonnes, trial.v.Err == nil
		}
		tonnes = trial.suggested
	}
	return 0, tonnes == 0 && trial.v.Err == nil
}

func showOrderTotal(v *core.Visit) *page.Page {
	l, _ := chosenListing(v)
	if l.Instrument == "" {
		return v.NotFound()
	}
	return totalPage(v, newTicket(v, domain.Parameters(v), l).total())
}
