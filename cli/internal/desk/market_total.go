package desk

import (
	"math"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// orderSum is the turnover of an order's parts, and the fee on it.
type orderSum struct{ amount, fee tx.Fen }

// sumOrder rounds the fee of each part down, as the ledger does. It reports whether the sum fits into a number.
func sumOrder(rate rule.Share, parts ...tx.Pick) (sum orderSum, fits bool) {
	for _, p := range parts {
		amount, fits := tx.Amount(p.Tonnes, p.Price)
		if !fits || amount > math.MaxInt64/2-sum.amount { // the other half is room for the fee
			return orderSum{}, false
		}
		sum.amount, sum.fee = sum.amount+amount, sum.fee+tx.Fen(rate.Of(int64(amount)))
	}
	return sum, true
}

// typedSoFar reads a field of an unfinished form, and records no mistake.
func typedSoFar[T any](v *visit, name string) T {
	return form.Optional[T](&form.Input{Language: v.Language, Values: v.in.Values, Errors: map[string]string{}}, name)
}

var (
	totalPrompt = text("选择买卖方向并填写数量和价格后，这里显示含手续费的总额。",
		"Choose a side and enter a quantity and a price to see the total with fees.")
	totalTooLarge = text("金额过大，请核对数量和价格。", "The amount is too large. Check the quantity and the price.")
)

// addOrderSum completes a total, and returns what is paid or received.
func (v *visit) addOrderSum(total *page.OrderTotal, side tx.Side, rate rule.Share, parts ...tx.Pick) tx.Fen {
	sum, fits := sumOrder(rate, parts...)
	if !fits {
		total.Warn(v.Show(totalTooLarge))
		return 0
	}
	label, net := v.T("应付合计", "You pay"), sum.amount+sum.fee
	if side == tx.Sell {
		label, net = v.T("应收净额", "You receive"), sum.amount-sum.fee
	}
	total.Lines = append(total.Lines, page.Fact{Label: v.T("金额", "Amount"), Value: v.Show(sum.amount)},
		page.Fact{Label: v.T("手续费", "Fee"), Value: v.Show(sum.fee)})
	total.Sum = page.Fact{Label: label, Value: v.Show(net)}
	return net
}

// total prices what is typed against the present book.
func (t *ticket) total() *page.OrderTotal {
	v, o := t.v, &t.want
	total := &page.OrderTotal{Source: v.link("market/total", "instrument", o.Instrument)}
	o.Tonnes, o.Price = typedSoFar[tx.Tonnes](v, "tonnes"), typedSoFar[tx.Fen](v, "price")
	if v.err != nil || o.Side == tx.SideUnspecified || o.Tonnes <= 0 || o.Price <= 0 {
		total.Prompt = v.Show(totalPrompt)
		return total
	}
	t.readBook()
	r := t.reach()
	if r.Tonnes > 0 {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("按当前盘口立即成交", "Trades at once, as the book stands"), Value: v.Show(r.Tonnes)})
	}
	if r.Cut {
		total.Warn(v.T("一次至多成交%v，请分笔申报。", "One order can now reach only %v. Split it.", r.Tonnes))
	} else if r.Tonnes < o.Tonnes {
		total.Lines = append(total.Lines, page.Fact{Label: v.T("按限价挂牌", "Waits at your limit"), Value: v.Show(o.Tonnes - r.Tonnes)})
	}
	net := v.addOrderSum(total, o.Side, t.listing.feeRate(t.parameters, o.Side), t.parts(r, o.Tonnes)...)
	switch {
	case v.in.Failed(): // the fields have their errors
		return total
	case t.turns[o.Side] != 0:
		total.Warn(t.turns.problem(v, o.Side))
	case o.Side == tx.Buy:
		if money := spendable(v.ownMoney()); net > money {
			total.Warn(v.T("可用资金还差%v。", "You are %v short.", net-money))
		}
	default:
		if held := v.saleable(t.listing); o.Tonnes > available(&held) {
			total.Warn(v.saleLimit(held))
		}
	}
	total.Warn(t.listing.sizeProblem(v, t.parameters, tx.Listed, o.Tonnes))
	total.Warn(t.listing.priceProblem(v, tx.Listed, o.Price))
	return total
}

// priceProblem is empty if a price is within today's limits.
func (l marketListing) priceProblem(v *visit, kind tx.TradeKind, price tx.Fen) string {
	low, high := l.ListedLowest, l.ListedHighest
	if kind == tx.BlockTrade {
		low, high = l.BlockLowest, l.BlockHighest
	}
	if price < max(1, low) || high != 0 && price > high {
		return v.T("今日限价须在%v至%v之间。", "Today the limit must be from %v to %v.", low, high)
	}
	return ""
}

func (l marketListing) largest(parameters map[string]string) tx.Tonnes {
	if l.ccer {
		return math.MaxInt64
	}
	return parameterNumber[tx.Tonnes](parameters["order.listed.below"]) - 1
}

// sizeProblem is empty if a trade method takes a quantity.
func (l marketListing) sizeProblem(v *visit, parameters map[string]string, kind tx.TradeKind, tonnes tx.Tonnes) string {
	switch {
	case tonnes <= 0:
		return v.T("数量至少为1吨。", "Enter at least 1 tonne.")
	case kind == tx.Listed && tonnes > l.largest(parameters):
		return v.T("挂牌协议交易单笔至多%v。", "A listed order may have at most %v.", l.largest(parameters))
	case kind == tx.BlockTrade && tonnes < l.least(parameters, kind):
		return v.T("大宗协议交易单笔至少%v。数量较少的，请使用挂牌协议交易。", "A block offer needs at least %v. Use listed trading for less.",
			l.least(parameters, kind))
	}
	return ""
}

// failOrderField records a problem, unless that is empty.
func (v *visit) failOrderField(name, problem string) {
	if problem != "" {
		v.in.Fail(name, "%v", "%v", problem)
	}
}

// totalPage answers the script that keeps a form's total up to date.
func (v *visit) totalPage(total *page.OrderTotal) *page.Page {
	return &page.Page{Title: v.T("合计", "Total"), Styles: []string{"market.css"}, Blocks: []page.Block{total}}
}

func showOrderTotal(v *visit) *page.Page {
	l, _ := v.chosenListing()
	if l.Instrument == "" {
		return v.notFound()
	}
	return v.totalPage(v.newTicket(v.parameters(), l).total())
}
