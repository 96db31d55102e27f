package trading

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

var (
	exchanges   = []tx.Role{tx.Exchange, tx.CCERExchange}
	marketRoles = core.With(domain.Holders, exchanges...)
)

// marketPage starts the live page of a tab.
func marketPage(v *core.Visit, path, title string) *page.Page {
	return &page.Page{Title: title, Refresh: page.OnNewBlock, Styles: []string{"market.css"}, Blocks: []page.Block{marketTabs(v, path)}}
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
	var own []tx.OrderRecord
	var business []page.Block
	if v.Is(exchanges...) {
		business = marketOversight(v, l.Instrument)
	} else {
		own = domain.OpenOrders(v)
		business = ownTrading(v, own)
	}
	if !matched {
		p.Add(append(business, dailyPriceChart(v, l))...)
		return p
	}
	t := newTicket(v, parameters, l)
	live := func(id string, blocks ...page.Block) []page.Block {
		return []page.Block{&page.Live{ID: id, Blocks: blocks}}
	}
	book, trades := live("book", orderBook(v, &t.board, own)), live("tape", latestTrades(v, l.Instrument))
	charts := live("prices", priceCharts(v, l)...)
	p.Add(live("figures", t.figures())...)
	if v.Is(exchanges...) {
		p.Add(&page.Columns{Left: book, Right: trades})
		p.Add(append(business, charts...)...)
		return p
	}
	if v.Request.Method == http.MethodGet {
		t.prefill()
	}
	p.Scripts = []string{"market.js"}
	p.Add(&page.Columns{Left: book, Right: []page.Block{orderForm(v, t)}})
	p.Add(append(business, &page.Columns{Left: charts, Right: trades})...)
	return p
}

var outsideMatching = text("本网络由交易机构的系统撮合，请在该系统中申报。",
	"On this network the exchange's own system matches orders. Place yours there.")

// outsideNote says that the ledger does not match, and leads to what the role does instead.
func outsideNote(v *core.Visit, ccer bool, kind tx.TradeKind) *page.Message {
	m := &page.Message{Title: v.Show(outsideMatching)}
	if v.Is(exchanges...) {
		m.Title = v.T("本网络由贵机构的系统撮合，账本只登记其结果。", "On this network your own system matches orders. The ledger records the results.")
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
	state := readMarketState(v, t.parameters, t.listing, b, tx.Listed)
	last := page.Figure{Label: v.T("前收盘", "Previous close"), Value: v.Show(b.PreviousClose)}
	if t.listing.ccer {
		last.Label = v.T("基准价", "Base price")
	}
	if b.LastPrice > 0 {
		last = page.Figure{Label: v.T("最新价", "Last price"), Value: v.Show(b.LastPrice), Note: v.T("%v%v", "%v %v", last.Label, last.Value)}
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
		page.Figure{Label: v.T("可用资金", "Money to spend"), Value: v.Show(domain.Spendable(domain.OwnMoney(v))), Note: t.turns.problem(v, tx.Buy)},
		page.Figure{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(t.turns.toSell(held)),
			Note: cmp.Or(t.turns.problem(v, tx.Sell), unsaleable(v, held))})
}

func orderForm(v *core.Visit, t *ticket) *page.Form {
	listing := &t.listing
	price := form.Field[tx.Fen](v.Language, "price", core.FieldLabel[tx.PlaceOrder](v, "Price"))
	price.Hint = v.T("盘口中不差于此价的申报立即成交，余量挂牌。",
		"Orders in the book at this price or better trade at once. The rest is placed in the book.")
	if listing.ListedHighest != 0 {
		price.Hint += v.T("今日价格范围：%v至%v。", " Today's range is %v to %v.", listing.ListedLowest, listing.ListedHighest)
	}
	tonnes := form.Field[tx.Tonnes](v.Language, "tonnes", core.FieldLabel[tx.PlaceOrder](v, "Tonnes"))
	tonnes.Hint = v.T("单笔至多%v。", "At most %v in one order.", t.largest())
	if listing.ccer {
		tonnes.Hint = v.T("买入或卖出后，自第%v个交易日起方可反向交易同一产品。",
			"After buying or selling a product, you can do the opposite %v trading days later.", t.parameters["ccer.turn.days"])
	}
	return &page.Form{Title: v.T("申报", "Your order"), Action: v.Link("market", "instrument", listing.Instrument),
		Buttons: v.ContinueButton(), Below: []page.Block{t.total()}, Fields: append([]page.Field{
			{Name: "side", Control: page.Radios,
				Label: v.T("买入或卖出%v", "Buy or sell %v", listing.name(v)), Options: []page.Option{
					{Value: "buy", Label: v.T("买入", "Buy")}, {Value: "sell", Label: v.T("卖出", "Sell")},
				}},
			tonnes,
			price,
		}, lapseFields[tx.PlaceOrder](v)...)}
}

// marketTabs links the trading screens that the role may open. current is the path of the screen that is shown.
func marketTabs(v *core.Visit, current string) *page.Tabs {
	tabs := &page.Tabs{Label: v.T("交易方式", "Ways to trade")}
	for _, tab := range []struct {
		path string
		name page.Text
	}{
		{"market", text("挂牌协议", "Listed")},
		{"market/offers", text("大宗协议", "Block offers")},
		{"bidding", text("单向竞价", "Bidding")},
		{"bidding/auctions", text("有偿分配", "Auctions")},
		{"market/alerts", text("预警", "Alerts")},
	} {
		if v.Openable(tab.path) != nil {
			tabs.Links = append(tabs.Links, page.Link{Text: v.Show(tab.name), Href: v.Link(tab.path), Current: tab.path == current})
		}
	}
	return tabs
}
