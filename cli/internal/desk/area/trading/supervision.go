package trading

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// mostSupervisedOrders bounds the open orders that a page reads.
const mostSupervisedOrders = 2000

// supervisedOrders returns the oldest open orders in an exchange's market, of one instrument unless that is empty. The
// address can confine them to one trader. A failure makes them incomplete: an old validator lacks the list.
func supervisedOrders(v *core.Visit, instrument string) (all []tx.OrderRecord, complete bool) {
	if v.Err != nil {
		return nil, false
	}
	err := paging.Each(func(cursor string) (api.Page, error) {
		out, err := domain.Trading(v).ListOpenOrders(v.Ctx, &marketdata.ListOpenOrdersRequest{Party: v.In.Values.Get("trader"),
			Instrument: instrument, Cursor: cursor})
		all, complete = append(all, out.GetOrders()...), out.GetPage().Complete
		if len(all) >= mostSupervisedOrders {
			err = paging.ErrSkipRest
		}
		return out.GetPage(), err
	})
	return all, complete && err == nil
}

// supervisedOrdersTable lists the open orders of some trade methods.
func supervisedOrdersTable(v *core.Visit, title page.Text, instrument string, kinds ...tx.TradeKind) []page.Block {
	t := v.Table(title, text("单位|申报|价格（元）|未成交（吨）|已成交（吨）|时间|办理",
		"Trader|Order|Price (yuan)|Open (t)|Traded (t)|Time|Action"))
	orders, complete := supervisedOrders(v, instrument)
	index, removable := newIndex(v), v.MayAsk("RemoveOrder")
	for _, o := range orders {
		if !slices.Contains(kinds, o.Kind) {
			continue
		}
		method, remove := v.Label(o.Kind), page.Link{Text: page.None}
		if o.Kind == tx.BlockTrade && o.Direct {
			method += " · " + offerAudience(v, o.Answers, o.To)
		}
		if removable {
			remove = page.Link{Text: v.T("撤销", "Remove"), Href: v.Action("RemoveOrder", "Party", o.Party, "Reference", o.Reference)}
		}
		name := withRemarks(v, offerCell(v, index, v.Label(o.Side), o.Instrument, o.Number, method), &o)
		t.Row(v.CompanyCell(o.Party), name, o.LimitPrice, o.Quantity-o.Filled, o.Filled, clockTime(v, o.Time), remove)
	}
	list, trader := live("orders", t), v.In.Values.Get("trader")
	if trader != "" {
		t.Title += " · " + v.Name(trader)
	}
	if !complete {
		list.Blocks = append(list.Blocks, &page.Message{Tone: page.Waiting,
			Title: v.T("此表不完整：只读取了最早的%v笔申报。",
				"This list is incomplete: only the oldest %v orders were read.", len(orders))})
	}
	if complete && trader == "" {
		return []page.Block{list}
	}
	choice := page.Field{Name: "trader", Label: v.T("只看一家单位的申报", "Orders of one trader"), Control: page.Select,
		Options: append([]page.Option{{Label: v.T("全部", "All")}}, domain.AccountOptions(v, domain.Holders...)...)}
	return []page.Block{list, &page.Form{Search: true, Buttons: showButton(v),
		Fields: []page.Field{choice, {Name: "instrument", Control: page.Hidden, Value: instrument}}}}
}

// oversight returns the tasks, open orders and buttons that an exchange sees on the market screen.
func oversight(v *core.Visit, instrument string) []page.Block {
	var a core.Agenda
	v.Attempt(func() { addSuspensionTasks(v, &a) })
	if v.Is(tx.Exchange) {
		addApplicationTasks(v, &a)
	}
	buttons := exchangeButtons(v, instrument)
	tasks := live("waiting")
	if items := slices.Concat(a.Todo, a.Waiting); len(items) > 0 {
		tasks.Blocks = []page.Block{&page.Tasks{Title: v.T("待处理", "Waiting for you"), Items: items}}
	}
	orders := supervisedOrdersTable(v, text("未成交申报", "Open orders"), instrument, tx.Listed, tx.BlockTrade)
	return slices.Concat([]page.Block{tasks}, orders, []page.Block{buttons})
}

func showAlerts(v *core.Visit) *page.Page {
	p := marketPage(v, "market/alerts", v.T("市场监察", "Market surveillance"))
	if v.Head.ProtocolVersion < 2 || !tradesAllowances(v) && !tradesCCER(v) {
		p.Add(page.Paragraph(v.T("本网络的协议版本不提供预警。", "This network's protocol version has no alerts.")))
		return p
	}
	day := cmp.Or(form.Optional[tx.Day](v.In, "day"), domain.TradingDay(v))
	field := form.Field[tx.Day](v.Language, "day", v.T("交易日", "Trading day"))
	field.Value, field.Hint = day.String(), ""
	p.Refresh = page.Periodically // alerts are computed from all of the day's orders
	p.Add(page.Paragraph(v.T("预警仅供核查，不会阻止成交。", "An alert is a pattern to look into. It never stops a trade.")),
		&page.Form{Search: true, Fields: []page.Field{field}, Buttons: showButton(v)},
		live("alerts", alertsTable(v, text("预警", "Alerts"), day)))
	return p
}

func alertsTable(v *core.Visit, title page.Text, day tx.Day) *page.Table {
	t, index := v.Table(title, text("预警|单位|品种|情况", "Alert|Companies|Vintage|What was measured")), newIndex(v)
	t.Empty = v.T("当日没有预警。预警标准见“参数”。", "No alert on this day. The thresholds are under Parameters.")
	for _, a := range core.List(v, domain.MarketData(v).ListAlerts, &marketdata.ListAlertsRequest{Day: day},
		(*marketdata.ListAlertsResponse).GetAlerts) {
		l, companies, measured := index.get(a.Instrument), page.Cell{}, page.Cell{Text: alertMeasure(v, &a)}
		for _, id := range a.Parties {
			companies.Links = append(companies.Links, page.Link{Text: v.Name(id), Href: v.CompanyLink(id)})
		}
		if a.Trade != 0 {
			measured.Note = v.T("第%v笔成交，买方列在前", "Trade %v; the buyer is named first", a.Trade)
		} else if len(a.Parties) > 1 {
			measured.Note = v.T("账本外撮合的成交，买方列在前", "Matched outside the ledger; the buyer is named first")
		}
		t.Row(v.Category(a.Kind), companies, l.name(v), measured)
	}
	return t
}

func alertMeasure(v *core.Visit, a *tx.Alert) string {
	value, base := tx.Tonnes(a.Value), tx.Tonnes(a.Base)
	switch a.Kind {
	case tx.AlertAway:
		return v.T("成交价%v，此前为%v", "%v after %v", tx.Fen(a.Value), tx.Fen(a.Base))
	case tx.AlertShare:
		return v.T("成交%v，全市场%v", "%v of the market's %v", value, base)
	case tx.AlertWithdrawn:
		return v.T("撤单%v，共申报%v", "%v withdrawn of %v ordered", value, base)
	case tx.AlertRound:
		return v.T("成交%v，此前反向成交%v", "%v after %v the other way", value, base)
	case tx.AlertHolder: // an exchange may not read the holding
		return v.T("持仓限额为%v", "The limit is %v", base)
	}
	return v.T("成交%v", "%v traded", value)
}

// traderOrderChoice replaces the inputs PREFIXParty and PREFIXReference with one list of orders, named PREFIXorder.
func traderOrderChoice(f *core.Form, prefix, label string, orders []tx.OrderRecord) {
	var options []page.Option
	v, index := f.Visit, newIndex(f.Visit)
	for _, o := range orders {
		options = append(options, page.Option{Value: o.Party + "/" + o.Reference,
			Label: v.Name(o.Party) + " · " + describeOpenOrder(v, index, &o)})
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
	enterValues(v, prefix+"Party", party, prefix+"Reference", reference)
	return o
}

// openOrderOf returns a trader's order, or the zero value if it is missing or no longer open.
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
	f.Page.Lead = v.T("挂牌协议按先登记（序号较小）一方的价格成交。",
		"A listed trade has the price of the order with the lower number.")
	f.Omit("Kind", "Instrument")
	traderOrderChoice(f, "Sell-", core.FieldLabel[tx.RecordTrade](v, "Sell"), bySide[tx.Sell])
	traderOrderChoice(f, "Buy-", core.FieldLabel[tx.RecordTrade](v, "Buy"), bySide[tx.Buy])
}

func readTradeRecord(f *core.Form) []any {
	if buy := readTraderOrder(f.Visit, "Buy-"); buy.Reference != "" {
		enterValues(f.Visit, "Kind", int(buy.Kind), "Instrument", buy.Instrument)
	}
	readTraderOrder(f.Visit, "Sell-")
	if f.In.Failed() {
		return nil
	}
	return []any{f.Message()}
}
