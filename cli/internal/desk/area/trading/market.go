package trading

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"carbonledger/cli/internal/candles"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

var (
	exchanges   = []tx.Role{tx.Exchange, tx.CCERExchange}
	marketRoles = core.With(domain.Holders, exchanges...)
)

// marketPage starts the live page of a trading tab.
func marketPage(v *core.Visit, path, title string) *page.Page {
	return &page.Page{Title: title, Refresh: page.OnNewBlock, Styles: []string{"market.css"},
		Blocks: []page.Block{marketTabs(v, path)}}
}

func live(id string, blocks ...page.Block) *page.Live { return &page.Live{ID: id, Blocks: blocks} }

func columns(left, right page.Block) *page.Columns {
	return &page.Columns{Left: []page.Block{left}, Right: []page.Block{right}}
}

func showButton(v *core.Visit) []page.Button {
	return []page.Button{{Label: v.T("查看", "Show"), Secondary: true}}
}

func showMarket(v *core.Visit) *page.Page {
	l, all := chosenListing(v)
	p := marketPage(v, "market", v.T("配额交易", "Trade allowances"))
	if l.ccer {
		p.Title = v.T("CCER交易", "Trade CCER")
	}
	p.Add(listingChooser(v, l, all)...)
	parameters := domain.Parameters(v)
	matched := l.matched(parameters, tx.Listed)
	if !matched {
		p.Add(outsideNote(v, l.ccer, tx.Listed))
	}
	if l.Instrument == "" {
		when := v.T("品种上市后显示在这里。", "A vintage appears here once it is listed.")
		if l.ccer {
			when = v.T("交易机构设定基准价后，产品自下一交易日起显示在这里。",
				"A product appears here from the trading day after the exchange sets its base price.")
		}
		p.Add(page.Paragraph(v.T("暂无可交易的品种。%v", "There is nothing to trade yet. %v", when)))
		return p
	}
	switch {
	case !matched && v.Is(exchanges...):
		p.Add(append(oversight(v, l.Instrument), priceCharts(v, dailyPrices(v, l)...))...)
	case !matched:
		p.Add(append(ownOrders(v, domain.OpenOrders(v)), todaysTrades(v), priceCharts(v, dailyPrices(v, l)...))...)
	case v.Is(exchanges...):
		p.Add(newTicket(v, parameters, l).marketPanels(nil))
		p.Add(oversight(v, l.Instrument)...)
	default:
		t, own := newTicket(v, parameters, l), domain.OpenOrders(v)
		if v.Request.Method == http.MethodGet {
			t.prefill()
		}
		p.Scripts = []string{"market.js"}
		p.Add(t.marketPanels(own, panel("ticket", "", orderForm(v, t)),
			panel("orders", v.T("我的申报", "Your orders"), ownOrders(v, own)...),
			panel("fills", v.T("我的成交", "Your trades"), todaysTrades(v))))
	}
	return p
}

func panel(name, label string, blocks ...page.Block) page.Panel {
	return page.Panel{Name: name, Label: label, Blocks: blocks}
}

// marketPanels surrounds a trader's panels with the market's, in the order in which a phone shows them.
func (t *ticket) marketPanels(own []tx.OrderRecord, traders ...page.Panel) page.Panels {
	v, l := t.v, t.listing
	first := page.Panels{panel("figures", "", live("figures", t.figures())),
		panel("book", "", live("book", orderBook(v, &t.board, own)))}
	charts := append(dailyPrices(v, l), todaysPrices(v, l))
	return append(append(first, traders...), panel("chart", "", priceCharts(v, charts...)),
		panel("tape", v.T("市场成交", "The market's trades"), live("tape", latestTrades(v, l.Instrument))))
}

var outsideMatching = text("本网络由交易机构的系统撮合，请在该系统中申报。",
	"On this network the exchange's own system matches orders. Place yours there.")

// outsideNote explains that the ledger does not match orders, and links to what the role does instead.
func outsideNote(v *core.Visit, ccer bool, kind tx.TradeKind) *page.Message {
	m := &page.Message{Title: v.Show(outsideMatching)}
	if v.Is(exchanges...) {
		m.Title = v.T("本网络由贵机构的系统撮合，账本只登记其结果。",
			"On this network your own system matches orders. The ledger records the results.")
		for _, operation := range []string{"RegisterOrder", "RecordTrade", "RecordCCERTrade"} {
			if v.MayAsk(operation) {
				m.Links = append(m.Links, v.ActionLink(operation))
			}
		}
	} else if !ccer {
		m.Links = []page.Link{{Text: v.Show(orderFileTitle), Href: v.Link("market/file", "kind", int(kind))}}
	}
	return m
}

func (t *ticket) figures() page.Figures {
	v, b := t.v, &t.board
	state := marketStateOf(v, t.parameters, t.listing, b, tx.Listed)
	last := page.Figure{Label: v.T("前收盘", "Previous close"), Value: v.Show(b.PreviousClose)}
	if t.listing.ccer {
		last.Label = v.T("基准价", "Base price")
	}
	if b.LastPrice > 0 {
		last = page.Figure{Label: v.T("最新价", "Last price"), Value: v.Show(b.LastPrice),
			Note: v.T("%v%v", "%v %v", last.Label, last.Value)}
	} else if b.Day == v.Head.Day {
		last.Note = v.T("今日尚无挂牌成交", "No listed trade yet today")
	}
	if b.LastPrice > 0 && b.PreviousClose > 0 {
		change := fmt.Sprintf(" · %+.2f%%", 100*float64(b.LastPrice-b.PreviousClose)/float64(b.PreviousClose))
		last.Note += strings.Replace(change, "-", "−", 1)
	}
	figures := page.Figures{{Label: v.T("市场", "Market"), Value: state.name, Note: state.note, Tone: state.tone}, last}
	if v.Is(exchanges...) {
		return append(figures, page.Figure{Label: v.T("跌停价", "Lower price limit"), Value: v.Show(t.listing.ListedLowest)},
			page.Figure{Label: v.T("涨停价", "Upper price limit"), Value: v.Show(t.listing.ListedHighest)})
	}
	held := saleable(v, t.listing)
	return append(figures,
		page.Figure{Label: v.T("可用资金", "Money to spend"), Value: v.Show(spendable(v)), Note: t.turns.problem(v, tx.Buy)},
		page.Figure{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(t.turns.toSell(held)),
			Note: cmp.Or(t.turns.problem(v, tx.Sell), unsaleable(v, held))})
}

// marketTabs links the trading screens that the role may open. current is the path of the screen that is shown.
func marketTabs(v *core.Visit, current string) *page.Tabs {
	tabs := &page.Tabs{Label: v.T("交易方式", "Ways to trade")}
	add := func(path, zh, en string) {
		if v.Openable(path) != nil {
			tabs.Links = append(tabs.Links, page.Link{Text: v.T(zh, en), Href: v.Link(path), Current: path == current})
		}
	}
	add("market", "挂牌协议", "Listed")
	add("market/offers", "大宗协议", "Block offers")
	add("bidding", "单向竞价", "Bidding")
	add("bidding/auctions", "有偿分配", "Auctions")
	add("market/alerts", "预警", "Alerts")
	return tabs
}

func restingSide(v *core.Visit, side tx.Side) string {
	if side == tx.Sell {
		return v.T("卖", "For sale")
	}
	return v.T("买", "Wanted")
}

// orderBook shows the price levels. Each links to the order that would take everything up to its price.
func orderBook(v *core.Visit, b *tx.Board, own []tx.OrderRecord) *page.Book {
	levels := func(side tx.Side, all []tx.PriceLevel) (rows []page.BookLevel) {
		var depth tx.Tonnes
		for i, level := range all {
			others := max(0, domain.OthersTonnesAt(b.Instrument, side, level, own))
			name := restingSide(v, side) + v.T(fmt.Sprint(i+1), "") // only Chinese numbers the levels
			row := page.BookLevel{PriceLevel: level, Name: name, Own: level.Tonnes - others}
			depth += others
			if others > 0 && v.Is(domain.Holders...) {
				row.Take = page.Link{Text: v.T("以%[2]v%[1]v", "%v at %v", v.Label(side.Opposite()), level.Price),
					Href: v.Link("market", "instrument", b.Instrument, "side", sideNames[side.Opposite()], "price", level.Price,
						"tonnes", int64(depth))}
			}
			rows = append(rows, row)
		}
		return rows
	}
	return &page.Book{Sell: levels(tx.Sell, b.Sell), Buy: levels(tx.Buy, b.Buy)}
}

// clockTime formats the time of day in Beijing.
func clockTime(v *core.Visit, at tx.Instant) string {
	_, clock, _ := strings.Cut(v.Show(at), " ")
	return cmp.Or(clock, page.None)
}

// latestTrades lists an instrument's last trades. It searches only the end of the tape, which all instruments share.
func latestTrades(v *core.Visit, instrument string) *page.Table {
	const shown = 10
	t := v.Table(text("最新成交", "Latest trades"),
		text("时间|价格（元）|数量（吨）|方式", "Time|Price (yuan)|Tonnes|Method"))
	t.Whole, t.Empty = true, v.T("暂无最新成交。", "No recent trades.")
	var trades []tx.TapeTrade
	for _, window := range []uint32{50, 1000} {
		in := &marketdata.ListTapeRequest{Day: domain.TradingDay(v), Instrument: instrument, Last: window}
		trades = core.List(v, domain.MarketData(v).ListTape, in, (*marketdata.ListTapeResponse).GetTrades)
		if len(trades) >= shown {
			break
		}
	}
	for _, trade := range slices.Backward(trades[max(0, len(trades)-shown):]) {
		method := page.Cell{Text: v.Label(trade.Method)}
		if trade.Failed {
			method = v.StateTag(tx.TradeException, page.Bad)
		} else if trade.Auction {
			method.Text = v.T("有偿分配", "Auction")
		}
		t.Row(clockTime(v, trade.Time), trade.Price, trade.Tonnes, method)
	}
	return t
}

// priceCharts draws the charts that have prices side by side.
func priceCharts(v *core.Visit, charts ...candles.Chart) *page.Live {
	const panelWidth, phoneWidth, height, fewest = 720, 340, 180, 24
	all := live("prices")
	charts = slices.DeleteFunc(charts, func(c candles.Chart) bool { return len(c.Periods) == 0 })
	for _, c := range charts {
		summary := v.T("%v：从%v到%v", "%v: from %v to %v", c.Title, c.Periods[0].Open, c.Periods[len(c.Periods)-1].Close)
		sized := func(class string, width int) candles.Chart {
			return candles.Chart{Title: summary, Class: class, Width: width, Height: height, Fewest: fewest,
				Periods: c.Periods, Joined: c.Joined}
		}
		all.Blocks = append(all.Blocks,
			&page.Prices{Title: c.Title, Wide: sized("wide", panelWidth/len(charts)), Narrow: sized("narrow", phoneWidth)})
	}
	if len(charts) == 0 {
		return live("prices", page.Paragraph(v.T("近%v天没有挂牌成交。有成交后，这里显示价格走势。",
			"There was no listed trade in the last %v days. The chart starts with the next one.", priceChartDays)))
	}
	return all
}

func todaysPrices(v *core.Visit, l listing) candles.Chart {
	c := candles.Chart{Title: v.T("今日挂牌成交价（元/吨）", "Today's listed prices (yuan/t)")}
	in := &marketdata.GetCandlesRequest{Instrument: l.Instrument, Day: domain.TradingDay(v), Minutes: 5}
	for _, q := range core.List(v, domain.MarketData(v).GetCandles, in, (*marketdata.GetCandlesResponse).GetCandles) {
		c.Periods = append(c.Periods, candles.Period{Label: strings.TrimSuffix(clockTime(v, q.Start), ":00"),
			Open: q.Open, High: q.High, Low: q.Low, Close: q.Close, Tonnes: q.Tonnes})
	}
	return c
}

const priceChartDays = 90

// newVintageDays is the number of closed days from which a vintage's own chart is shown without the composite's.
const newVintageDays = 5

// dailyPrices charts the closed days. One without listed trades has only a close, and a batch only its average price.
// For a new vintage, the composite price comes first.
func dailyPrices(v *core.Visit, l listing) []candles.Chart {
	c, from := candles.Chart{Title: v.T("每日价格（元/吨）", "Daily prices (yuan/t)")}, v.DaysAgo(priceChartDays)
	add := func(to *candles.Chart, day tx.Day, q tx.Quote) {
		to.Periods = append(to.Periods, candles.Period{Label: day.String()[len("2006-"):], Close: q.Close, Tonnes: q.ListedTonnes,
			Open: cmp.Or(q.Open, q.Close), High: max(q.High, q.Close), Low: min(cmp.Or(q.Low, q.Close), q.Close)})
	}
	if l.ccer {
		c.Title, c.Joined = v.T("每日挂牌成交均价（元/吨）", "Daily average listed prices (yuan/t)"), true
		in := &ccerdata.ListCCERBulletinsRequest{From: from, ByBatch: true}
		bulletins := core.List(v, domain.CCERData(v).ListCCERBulletins, in, (*ccerdata.ListCCERBulletinsResponse).GetBulletins)
		for _, b := range bulletins {
			if tonnes := tx.Fen(b.ListedTonnes); b.Batch == l.Instrument && tonnes > 0 && b.Day != v.Head.OpenDay {
				add(&c, b.Day, tx.Quote{Close: (b.ListedAmount + tonnes/2) / tonnes, ListedTonnes: b.ListedTonnes})
			}
		}
		return []candles.Chart{c}
	}
	composite := candles.Chart{Title: v.T("市场综合价格（元/吨）", "Composite price (yuan/t)")}
	for _, b := range core.List(v, v.Client.ListBulletins, &api.ListBulletinsRequest{From: from, To: v.Head.Day},
		(*api.ListBulletinsResponse).GetBulletins) {
		q := core.Find(b.Instruments, func(q tx.Quote) bool { return q.Instrument == l.Instrument })
		if b.Closed && q.Close > 0 {
			add(&c, b.Day, q)
		}
		if b.Closed && b.Composite.Close > 0 {
			add(&composite, b.Day, b.Composite)
		}
	}
	if len(c.Periods) < min(newVintageDays, len(composite.Periods)) {
		return []candles.Chart{composite, c}
	}
	return []candles.Chart{c}
}

// removedOrders returns the recent events in which the exchange or the ledger removed the party's orders.
func removedOrders(v *core.Visit) (all []tx.OrderEvent) {
	const searched = 500
	if v.Head.ProtocolVersion < 3 {
		return nil
	}
	if v.Config.OnDevice() { // a stream takes no token, so every refresh would ask the device for a signature
		for _, o := range domain.OwnOrders(v) {
			if o.EndCause != tx.EndCauseUnspecified {
				all = append(all, tx.OrderEvent{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Price: o.LimitPrice,
					Tonnes: o.Quantity - o.Filled, Cause: o.EndCause, Sealed: o.Sealed})
			}
		}
		return all
	}
	out, err := domain.Trading(v).ListOpenOrders(v.Ctx, &marketdata.ListOpenOrdersRequest{Party: v.Self.Id, Limit: 1})
	v.Fail(err)
	if out.GetEvent() > 0 {
		in := &marketdata.OrderEventsRequest{Party: v.Self.Id, After: out.Event - min(out.Event, searched), Once: true}
		v.Fail(marketdata.FollowOrders(v.Ctx, v.Client, in, func(e *tx.OrderEvent) error {
			if e.Kind == tx.EventRemoved {
				all = append(all, *e)
			}
			return nil
		}))
	}
	return all
}

// ownOrders shows the party's open and removed orders, in all instruments.
func ownOrders(v *core.Visit, open []tx.OrderRecord) []page.Block {
	index := newIndex(v)
	t := v.Table(text("我的未成交申报", "Your open orders"),
		text("申报|价格（元）|未成交（吨）|已成交（吨）|办理", "Order|Price (yuan)|Open (t)|Traded (t)|Action"))
	t.Empty = v.T("没有未成交的申报。申报后未成交的部分列在这里，可以撤单。",
		"No open orders. Place one: what does not trade waits here, where you can withdraw it.")
	for _, o := range open {
		name := index.cell(v.Label(o.Side), o.Instrument)
		if o.Kind != tx.Listed {
			name.Links = append(name.Links, page.Link{Text: v.Label(o.Kind)})
		}
		if o.Kind == tx.Bidding {
			name.Href = sessionLink(v, o.Session)
		}
		t.Row(withRemarks(v, name, &o), o.LimitPrice, o.Quantity-o.Filled, o.Filled, orderWithdrawal(v, &o))
	}
	// These blocks come and go in parts of their own, so that a refresh keeps what is typed into the lists' search fields.
	occasional, tools := live("removed"), live("order-tools")
	if len(open) > 1 && v.MayAsk("WithdrawAllOrders") {
		tools.Blocks = append(tools.Blocks, page.Buttons{v.ActionLink("WithdrawAllOrders")})
	}
	removed := v.Table(text("今日被撤销的申报", "Removed from your orders today"),
		text("申报|价格（元）|撤销量（吨）|原因", "Order|Price (yuan)|Removed (t)|Cause"))
	if !v.Attempt(func() {
		for _, e := range removedOrders(v) {
			if e.Day == v.Head.Day {
				name := withRemarks(v, index.cell(v.Label(e.Side), e.Instrument), &tx.OrderRecord{Sealed: e.Sealed})
				removed.Row(name, e.Price, e.Tonnes, v.StateTag(e.Cause, page.Bad))
			}
		}
	}) || len(removed.Rows) > 0 {
		removed.Empty = v.T("暂时无法读取，请稍后刷新。", "This could not be read. Reload the page later.")
		occasional.Blocks = append(occasional.Blocks, removed)
		tools.Blocks = append(tools.Blocks, &page.Message{Tone: page.Waiting,
			Links: []page.Link{{Text: removed.Title, Href: "#removed"}}})
	}
	return []page.Block{live("own", t), occasional, tools}
}

func orderWithdrawal(v *core.Visit, o *tx.OrderRecord) page.Link {
	return page.Link{Text: v.T("撤单", "Withdraw"), Href: v.Action("WithdrawOrder", "Reference", o.Reference)}
}

func todaysTrades(v *core.Visit) *page.Live {
	t := tradesTable(v, text("我的今日成交", "Your trades today"), domain.OwnTrades(v, v.Head.Day))
	t.Empty = v.T("今日尚无成交。以往的成交请在“账户”中查询。",
		"No trades yet today. Find earlier ones under Account.")
	slices.Reverse(t.Rows)
	return live("fills", t)
}

var tradeTones = map[tx.TradeState]page.Tone{
	tx.TradeRecorded: page.Waiting, tx.TradeSettled: page.Good, tx.TradeException: page.Bad,
}

func tradesTable(v *core.Visit, title page.Text, trades []tx.TradeRecord) *page.Table {
	t := v.Table(title, text("成交|数量（吨）|价格（元）|金额（元）|状态|日期|手续费（元）",
		"Trade|Tonnes|Price (yuan)|Amount (yuan)|Status|Date|Fee (yuan)"))
	index := newIndex(v)
	for _, trade := range trades {
		side, fee := tx.Sell, trade.SellFee
		if trade.Buy.Party == v.Self.Id {
			side, fee = tx.Buy, trade.BuyFee
		}
		t.Row(index.cell(v.Label(side), trade.Instrument), trade.Tonnes, trade.Price, trade.Amount,
			v.StateTag(trade.State, tradeTones[trade.State]), trade.Day, fee)
	}
	return v.Downloadable("trades", t)
}
