package trading

import (
	"cmp"
	"slices"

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
		out, err := domain.OpenOrdersPage(v, marketdata.ListOpenOrdersRequest{Party: v.In.Values.Get("trader"),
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
	t := v.Table(title, text("单位|申报|价格（元）|未成交（吨）|已成交（吨）|时间|办理", "Trader|Order|Price (yuan)|Open (t)|Traded (t)|Time|Action"))
	orders, complete := supervisedOrders(v, instrument)
	index, removable := newMarketIndex(v), v.MayAsk("RemoveOrder")
	for _, o := range orders {
		if !slices.Contains(kinds, o.Kind) {
			continue
		}
		method, remove := v.Label(o.Kind), page.Link{Text: page.None}
		if o.Kind == tx.BlockTrade && o.Direct {
			method += " · " + bulkAudience(v, o.Answers, o.To)
		}
		if removable {
			remove = page.Link{Text: v.T("撤销", "Remove"), Href: v.Action("RemoveOrder", "Party", o.Party, "Reference", o.Reference)}
		}
		name := withLapse(v, offerCell(v, index, v.Label(o.Side), o.Instrument, o.Number, method), &o)
		t.Row(v.CompanyCell(o.Party), name, o.LimitPrice, o.Quantity-o.Filled, o.Filled, marketClock(v, o.Time), remove)
	}
	live, trader := &page.Live{ID: "orders", Blocks: []page.Block{t}}, v.In.Values.Get("trader")
	if trader != "" {
		t.Title += " · " + v.Name(trader)
	}
	if !complete {
		live.Blocks = append(live.Blocks, &page.Message{Tone: page.Waiting,
			Title: v.T("此表不完整：只读取了最早的%v笔申报。", "This list is incomplete: only the oldest %v orders were read.", len(orders))})
	}
	if complete && trader == "" {
		return []page.Block{live}
	}
	choice := page.Field{Name: "trader", Label: v.T("只看一家单位的申报", "Orders of one trader"), Control: page.Select,
		Options: append([]page.Option{{Label: v.T("全部", "All")}}, domain.AccountOptions(v, domain.Holders...)...)}
	return []page.Block{live, &page.Form{Search: true, Buttons: []page.Button{{Label: v.T("查看", "Show"), Secondary: true}},
		Fields: []page.Field{choice, {Name: "instrument", Control: page.Hidden, Value: instrument}}}}
}

// marketOversight is what an exchange sees in place of own orders and trades.
func marketOversight(v *core.Visit, instrument string) []page.Block {
	var a core.Agenda
	v.Attempt(func() { addSuspensions(v, &a) })
	if v.Is(tx.Exchange) {
		addBiddingApplications(v, &a)
	}
	buttons := exchangeButtons(v, instrument)
	tasks := &page.Live{ID: "waiting"}
	if items := slices.Concat(a.Todo, a.Waiting); len(items) > 0 {
		tasks.Blocks = []page.Block{&page.Tasks{Title: v.T("待处理", "Waiting for you"), Items: items}}
	}
	orders := supervisedOrdersTable(v, text("未成交申报", "Open orders"), instrument, tx.Listed, tx.BlockTrade)
	return slices.Concat([]page.Block{tasks}, orders, []page.Block{buttons})
}

func showMarketAlerts(v *core.Visit) *page.Page {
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
		&page.Form{Search: true, Fields: []page.Field{field}, Buttons: []page.Button{{Label: v.T("查看", "Show"), Secondary: true}}},
		&page.Live{ID: "alerts", Blocks: []page.Block{marketAlerts(v, text("预警", "Alerts"), day)}})
	return p
}

func marketAlerts(v *core.Visit, title page.Text, day tx.Day) *page.Table {
	t, index := v.Table(title, text("预警|单位|品种|情况", "Alert|Companies|Vintage|What was measured")), newMarketIndex(v)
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
