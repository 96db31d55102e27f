package trading

import (
	"math"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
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

var (
	totalPrompt = text("选择买卖方向并填写数量和价格后，这里显示含手续费的总额。",
		"Choose a side and enter a quantity and a price to see the total with fees.")
	totalTooLarge = text("金额过大，请核对数量和价格。", "The amount is too large. Check the quantity and the price.")
)

// addOrderSum completes a total, and returns what is paid or received.
func addOrderSum(v *core.Visit, total *page.OrderTotal, side tx.Side, rate rule.Share, parts ...tx.Pick) tx.Fen {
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
	total := &page.OrderTotal{Source: v.Link("market/total", "instrument", o.Instrument)}
	o.Tonnes, o.Price = core.TypedSoFar[tx.Tonnes](v, "tonnes"), core.TypedSoFar[tx.Fen](v, "price")
	if v.Err != nil || o.Side == tx.SideUnspecified || o.Tonnes <= 0 || o.Price <= 0 {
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
	net := addOrderSum(v, total, o.Side, t.listing.feeRate(t.parameters, o.Side), t.parts(r, o.Tonnes)...)
	switch {
	case v.In.Failed(): // the fields have their errors
		return total
	case t.turns[o.Side] != 0:
		total.Warn(t.turns.problem(v, o.Side))
	case o.Side == tx.Buy:
		if money := domain.Spendable(domain.OwnMoney(v)); net > money {
			total.Warn(v.T("可用资金还差%v。", "You are %v short.", net-money))
		}
	default:
		if held := saleable(v, t.listing); o.Tonnes > domain.Available(&held) {
			total.Warn(saleLimit(v, held))
		}
	}
	total.Warn(t.listing.sizeProblem(v, t.parameters, tx.Listed, o.Tonnes))
	total.Warn(t.listing.priceProblem(v, tx.Listed, o.Price))
	return total
}

// priceProblem is empty if a price is within today's limits.
func (l marketListing) priceProblem(v *core.Visit, kind tx.TradeKind, price tx.Fen) string {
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
	return domain.ParameterNumber[tx.Tonnes](parameters["order.listed.below"]) - 1
}

// sizeProblem is empty if a trade method takes a quantity.
func (l marketListing) sizeProblem(v *core.Visit, parameters map[string]string, kind tx.TradeKind, tonnes tx.Tonnes) string {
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
func failOrderField(v *core.Visit, name, problem string) {
	if problem != "" {
		v.In.Fail(name, "%v", "%v", problem)
	}
}

// totalPage answers the script that keeps a form's total up to date.
func totalPage(v *core.Visit, total *page.OrderTotal) *page.Page {
	return &page.Page{Title: v.T("合计", "Total"), Styles: []string{"market.css"}, Blocks: []page.Block{total}}
}

func showOrderTotal(v *core.Visit) *page.Page {
	l, _ := chosenListing(v)
	if l.Instrument == "" {
		return v.NotFound()
	}
	return totalPage(v, newTicket(v, domain.Parameters(v), l).total())
}
