package trading

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// marketForm returns an Action.Show that generates the inputs, adds the market's styles, and then calls arrange.
func marketForm(arrange func(*core.Visit, *core.Form)) func(*core.Form) {
	return func(f *core.Form) {
		f.Page.Styles = []string{"market.css"}
		f.Generate()
		arrange(f.Visit, f)
	}
}

// fixAtEnd replaces inputs with hidden values at the end of a form. It takes pairs of names and values.
func fixAtEnd(f *core.Form, pairs ...any) {
	for pair := range slices.Chunk(pairs, 2) {
		name := pair[0].(string)
		f.Omit(name)
		f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: name, Control: page.Hidden, Value: fmt.Sprint(pair[1])})
	}
}

// enterValues completes the input with pairs of names and values.
func enterValues(v *core.Visit, pairs ...any) {
	for pair := range slices.Chunk(pairs, 2) {
		v.In.Values.Set(pair[0].(string), fmt.Sprint(pair[1]))
	}
}

func describeOrder(v *core.Visit, number int64, side tx.Side, instrument string, tonnes tx.Tonnes, price tx.Fen) string {
	return v.T("第%v号：%v%v %v，每吨%v", "No. %[1]v: %[2]v %[4]v of %[3]v at %[5]v", number, v.Term(side), instrument, tonnes, price)
}

func describeOpenOrder(v *core.Visit, index *listingIndex, o *tx.OrderRecord) string {
	name := cmp.Or(index.get(o.Instrument).name(v), o.Instrument)
	return describeOrder(v, o.Number, o.Side, name, o.Quantity-o.Filled, o.LimitPrice) + " · " + v.Term(o.Kind) +
		v.Aside(boundsNote(v, o))
}

func ownOrderOptions(v *core.Visit) (options []page.Option) {
	index := newIndex(v)
	v.Attempt(func() {
		for _, o := range domain.OpenOrders(v) {
			options = append(options, page.Option{Value: o.Reference, Label: describeOpenOrder(v, index, &o)})
		}
	})
	return options
}

func orderChoice(v *core.Visit, name, label string, options []page.Option) page.Field {
	f := page.Field{Name: name, Label: label, Control: page.Select, Options: v.Choose(options...)}
	if len(options) == 0 {
		f.Hint = v.T("目前没有未成交的申报可供选择。", "There is no open order to choose.")
	}
	return f
}

// selectionSince is the first protocol version in which a withdrawal can be limited, and an order can lapse at a time.
const selectionSince = 4

// orderKeyOptions lists the account's keys, including revoked ones, whose orders stay open.
func orderKeyOptions(v *core.Visit) []page.Option { return domain.KeyOptions(v, true) }

func arrangeWithdrawal(v *core.Visit, f *core.Form) {
	for _, field := range f.Inputs.Fields {
		if field.Control == page.Select {
			field.Options[0].Label = v.T("全部", "All")
		}
	}
	f.Page.Lead = v.T("不选品种和密钥时，撤销全部申报、大宗报价和竞价出价。"+
		"选择其一后，竞价出价仅在勾选时撤销。",
		"Without a vintage or a key, this withdraws all orders, block offers and bids. "+
			"With either, bids stay unless you tick the box.")
	if v.Head.ProtocolVersion < selectionSince {
		f.Page.Lead = v.T("撤销全部申报、大宗报价和竞价出价。按品种或密钥撤单需要协议版本4。",
			"This withdraws all orders, block offers and bids. Limiting it to a vintage or a key needs protocol version 4.")
	}
}

// lapseFields returns the input for the time at which an order of type M lapses, if the protocol version has one.
func lapseFields[M any](v *core.Visit) []page.Field {
	if v.Head.ProtocolVersion < selectionSince {
		return nil
	}
	f := form.Field[tx.Minute](v.Language, "lapses", core.FieldLabel[M](v, "LapsesAt"))
	f.Hint = v.T("今日的北京时间，如14:30。不填则在收市时失效。",
		"Beijing time today, such as 14:30. Without it, the order lapses at the close.")
	f.Optional, f.Folded = true, true
	return []page.Field{f}
}

// readLapse returns the time entered into lapseFields, or 0.
func readLapse(v *core.Visit) tx.Instant {
	if strings.TrimSpace(v.In.Values.Get("lapses")) == "" {
		return 0
	}
	return v.Head.Day.At(form.Get[tx.Minute](v.In, "lapses"))
}

// withRemarks adds to an order's name whether its figures are bounds, and when it lapses unless that is the close.
func withRemarks(v *core.Visit, name page.Cell, o *tx.OrderRecord) page.Cell {
	name.Note = core.JoinNames(name.Note, boundsNote(v, o))
	if o.LapsesAt != 0 && o.LapsesAt.Day() == o.Day {
		name.Links = append(name.Links, page.Link{Text: v.T("%v失效", "Lapses at %v", clockTime(v, o.LapsesAt))})
	}
	return name
}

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

func addLine(total *page.OrderTotal, label, value string) {
	total.Lines = append(total.Lines, page.Fact{Label: label, Value: value})
}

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
	addLine(total, v.T("金额", "Amount"), v.Show(sum.amount))
	addLine(total, v.T("手续费", "Fee"), v.Show(sum.fee))
	total.Sum = page.Fact{Label: label, Value: v.Show(net)}
	return net
}

// failField records a problem with a field. An empty problem is ignored.
func failField(v *core.Visit, name, problem string) {
	if problem != "" {
		v.In.Fail(name, "%v", "%v", problem)
	}
}

// totalPage answers the script that keeps a form's total up to date.
func totalPage(v *core.Visit, total *page.OrderTotal) *page.Page {
	return &page.Page{Title: v.T("合计", "Total"), Styles: []string{"market.css"}, Blocks: []page.Block{total}}
}
