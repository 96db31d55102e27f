package trading

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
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

// enterMarketFields completes the input with pairs of names and values.
func enterMarketFields(v *core.Visit, pairs ...any) {
	for pair := range slices.Chunk(pairs, 2) {
		v.In.Values.Set(pair[0].(string), fmt.Sprint(pair[1]))
	}
}

func orderWords(v *core.Visit, number int64, side tx.Side, instrument string, tonnes tx.Tonnes, price tx.Fen) string {
	return v.T("第%v号：%v%v %v，每吨%v", "No. %[1]v: %[2]v %[4]v of %[3]v at %[5]v", number, v.Term(side), instrument, tonnes, price)
}

func openOrderWords(v *core.Visit, index *marketIndex, o *tx.OrderRecord) string {
	name := cmp.Or(index.get(o.Instrument).name(v), o.Instrument)
	return orderWords(v, o.Number, o.Side, name, o.Quantity-o.Filled, o.LimitPrice) + " · " + v.Term(o.Kind)
}

func ownOrderOptions(v *core.Visit) (options []page.Option) {
	index := newMarketIndex(v)
	v.Attempt(func() {
		for _, o := range domain.OpenOrders(v) {
			options = append(options, page.Option{Value: o.Reference, Label: openOrderWords(v, index, &o)})
		}
	})
	return options
}

func orderChoice(v *core.Visit, name, label string, options []page.Option) page.Field {
	f := page.Field{Name: name, Label: label, Control: page.Select,
		Options: append([]page.Option{{Label: v.T("请选择", "Choose")}}, options...)}
	if len(options) == 0 {
		f.Hint = v.T("目前没有未成交的申报可供选择。", "There is no open order to choose.")
	}
	return f
}

// traderOrderChoice replaces the two fields that name a trader's order, PREFIXParty and PREFIXReference, by the list PREFIXorder.
func traderOrderChoice(f *core.Form, prefix, label string, orders []tx.OrderRecord) {
	var options []page.Option
	v, index := f.Visit, newMarketIndex(f.Visit)
	for _, o := range orders {
		options = append(options, page.Option{Value: o.Party + "/" + o.Reference,
			Label: v.Name(o.Party) + " · " + openOrderWords(v, index, &o)})
	}
	choice := orderChoice(v, prefix+"order", label, options)
	choice.Value = v.In.Values.Get(prefix+"Party") + "/" + v.In.Values.Get(prefix+"Reference")
	f.Omit(prefix+"Party", prefix+"Reference")
	f.Inputs.Fields = slices.Insert(f.Inputs.Fields, 0, choice)
}

// readTraderOrder fills the fields that traderOrderChoice has replaced. It returns the zero value if no order is chosen.
func readTraderOrder(v *core.Visit, prefix string) tx.OrderRecord {
	if !v.In.Values.Has(prefix + "order") {
		return tx.OrderRecord{}
	}
	party, reference, _ := strings.Cut(v.In.Values.Get(prefix+"order"), "/")
	o := openOrderOf(v, party, reference)
	if o.Reference == "" {
		v.In.Fail(prefix+"order", "请选择一笔仍未成交的申报。", "Choose an order that is still open.")
	}
	enterMarketFields(v, prefix+"Party", party, prefix+"Reference", reference)
	return o
}

// openOrderOf returns the zero value if there is no such open order.
func openOrderOf(v *core.Visit, party, reference string) (o tx.OrderRecord) {
	if party == "" || !tx.ValidReference(reference) {
		return o
	}
	out, err := v.Client.GetOrder(v.Ctx, &api.GetOrderRequest{Party: party, Reference: reference})
	v.FailUnlessMissing(err)
	if out.GetOrder().State == tx.OrderOpen {
		return out.Order
	}
	return o
}

func arrangeOrderRemoval(v *core.Visit, f *core.Form) {
	var named tx.OrderRecord
	v.Attempt(func() { named = openOrderOf(v, v.In.Values.Get("Party"), v.In.Values.Get("Reference")) })
	if orders, complete := supervisedOrders(v, ""); complete {
		traderOrderChoice(f, "", v.T("申报", "Order"), orders)
	} else if named.Reference != "" {
		traderOrderChoice(f, "", v.T("申报", "Order"), []tx.OrderRecord{named})
	}
}

func readOrderRemoval(f *core.Form) []any {
	readTraderOrder(f.Visit, "")
	if f.In.Failed() {
		return nil
	}
	return []any{f.Message()}
}

func arrangeTradeRecord(v *core.Visit, f *core.Form) {
	orders, complete := supervisedOrders(v, "")
	if !complete {
		return
	}
	bySide := map[tx.Side][]tx.OrderRecord{}
	for _, o := range orders {
		if !o.Direct && o.Kind != tx.Bidding {
			bySide[o.Side] = append(bySide[o.Side], o)
		}
	}
	f.Page.Lead = v.T("挂牌协议按先登记（序号较小）一方的价格成交。", "A listed trade has the price of the order with the lower number.")
	f.Omit("Kind", "Instrument")
	traderOrderChoice(f, "Sell-", v.T("卖方申报", "Sell order"), bySide[tx.Sell])
	traderOrderChoice(f, "Buy-", v.T("买方申报", "Buy order"), bySide[tx.Buy])
}

func readTradeRecord(f *core.Form) []any {
	if buy := readTraderOrder(f.Visit, "Buy-"); buy.Reference != "" {
		enterMarketFields(f.Visit, "Kind", int(buy.Kind), "Instrument", buy.Instrument)
	}
	readTraderOrder(f.Visit, "Sell-")
	if f.In.Failed() {
		return nil
	}
	return []any{f.Message()}
}

// selectionSince is the first protocol version in which a withdrawal can be limited, and an order can lapse at a time.
const selectionSince = 4

func arrangeWithdrawal(v *core.Visit, f *core.Form) {
	for _, field := range f.Inputs.Fields {
		if field.Control == page.Select {
			field.Options[0].Label = v.T("全部", "All")
		}
	}
	f.Page.Lead = v.T("不选品种和密钥时，撤销全部申报、大宗报价和竞价出价。"+
		"选择其一后，竞价出价仅在勾选时撤销。",
		"Without a vintage or a key, this withdraws all orders, block offers and bids. With either, bids stay unless you tick the box.")
	if v.Head.ProtocolVersion < selectionSince {
		f.Page.Lead = v.T("撤销全部申报、大宗报价和竞价出价。按品种或密钥撤单需要协议版本4。",
			"This withdraws all orders, block offers and bids. Limiting it to a vintage or a key needs protocol version 4.")
	}
}

// lapseFields ask for the time of day at which an order lapses, if the network's orders can have one.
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

// readLapse returns the time that lapseFields ask for, or 0.
func readLapse(v *core.Visit) tx.Instant {
	if strings.TrimSpace(v.In.Values.Get("lapses")) == "" {
		return 0
	}
	return v.Head.Day.At(form.Get[tx.Minute](v.In, "lapses"))
}

// withLapse adds to an order's name when it lapses, if that is not the close.
func withLapse(v *core.Visit, name page.Cell, o *tx.OrderRecord) page.Cell {
	if o.LapsesAt != 0 && o.LapsesAt.Day() == o.Day {
		name.Links = append(name.Links, page.Link{Text: v.T("%v失效", "Lapses at %v", marketClock(v, o.LapsesAt))})
	}
	return name
}

// arrangeSuspension titles the form by the decision that its link has made, if any.
func arrangeSuspension(v *core.Visit, f *core.Form) {
	if v.In.Values.Get("Suspended") == "" {
		f.Page.Title = v.T("暂停或恢复交易", "Suspend or resume trading")
	} else if !core.TypedSoFar[bool](v, "Suspended") {
		f.Page.Title = v.T("恢复交易", "Resume trading")
	}
}
