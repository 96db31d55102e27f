package desk

import (
	"cmp"
	"net/http"
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// chosenListing returns the instrument that the address names, or else the newest that is traded.
func (v *visit) chosenListing() (chosen tx.Listing, all []tx.Listing) {
	all = slices.DeleteFunc(v.instruments(), func(l tx.Listing) bool { return l.From > v.head.Day })
	if i := slices.IndexFunc(all, func(l tx.Listing) bool { return l.Instrument == v.in.Values.Get("instrument") }); i >= 0 {
		return all[i], all
	}
	if len(all) == 0 || v.in.Values.Get("instrument") != "" {
		v.notFound()
		return chosen, nil
	}
	return all[len(all)-1], all
}

func (v *visit) board(instrument string) tx.Board {
	if v.err != nil {
		return tx.Board{}
	}
	out, err := v.marketData().GetBoard(v.ctx, &marketdata.GetBoardRequest{Instrument: instrument})
	v.fail(err)
	return out.GetBoard()
}

func (v *visit) ownOrders() []tx.OrderRecord {
	return list(v, func(cursor string) ([]tx.OrderRecord, api.Page, error) {
		out, err := v.desk.client.ListOrders(v.ctx, &api.ListOrdersRequest{Party: v.self.Id, Cursor: cursor})
		return out.GetOrders(), out.GetPage(), err
	})
}

// openOrders does not read the account's whole history, if the ledger has an index of them.
func (v *visit) openOrders() []tx.OrderRecord {
	if v.head.ProtocolVersion < 3 {
		return slices.DeleteFunc(v.ownOrders(), func(o tx.OrderRecord) bool { return o.State != tx.OrderOpen })
	}
	return list(v, func(cursor string) ([]tx.OrderRecord, api.Page, error) {
		out, err := marketdata.NewTradingClient(v.desk.client.Conn()).ListOpenOrders(v.ctx,
			&marketdata.ListOpenOrdersRequest{Party: v.self.Id, Cursor: cursor})
		return out.GetOrders(), out.GetPage(), err
	})
}

func (v *visit) ownTrades(day tx.Day) []tx.TradeRecord {
	return list(v, func(cursor string) ([]tx.TradeRecord, api.Page, error) {
		out, err := v.desk.client.ListTrades(v.ctx, &api.ListTradesRequest{Day: day, Cursor: cursor})
		return out.GetTrades(), out.GetPage(), err
	})
}

var outsideMatching = text("本网络由交易机构的系统撮合，请在该系统中申报。",
	"On this network the exchange's own system matches orders. Place yours there.")

func showMarket(v *visit) *page.Page {
	listing, all := v.chosenListing()
	p := &page.Page{Title: v.T("配额交易", "Trade allowances"), Refresh: page.OnNewBlock}
	parameters, orders, today := v.parameters(), v.ownOrders(), text("我的今日成交", "Your trades today")
	if parameters["engine.listed"] != "ledger" {
		p.Add(&page.Message{Title: v.Show(outsideMatching)})
		p.Add(&page.Live{ID: "own", Blocks: []page.Block{v.ordersTable(orders), v.tradesTable(today, v.head.Day)}})
		return p
	}
	tabs := &page.Tabs{Label: v.T("品种", "Vintage")}
	for _, l := range all {
		tabs.Links = append(tabs.Links, page.Link{Text: l.Instrument, Href: v.link("market", "instrument", l.Instrument),
			Current: l.Instrument == listing.Instrument})
	}
	t := v.newTicket(parameters, listing)
	if v.r.Method == http.MethodGet {
		t.prefill()
	}
	board, held := &t.board, holding(v.holdings(v.self.Id), listing.Instrument)
	state := v.marketState(parameters, board, "listed")
	figures := page.Figures{
		{Label: v.T("市场", "Market"), Value: state.name, Note: state.note, Tone: state.tone},
		{Label: v.T("最新价", "Last price"), Value: v.Show(cmp.Or(board.LastPrice, board.PreviousClose)),
			Note: v.T("前收盘%v", "Previous close %v", board.PreviousClose)},
		{Label: v.T("可用资金", "Money to spend"), Value: v.Show(spendable(v.ownMoney()))},
		{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(held.TradingAvailable + held.RegistryAvailable)},
	}
	p.Add(tabs, &page.Live{ID: "figures", Blocks: []page.Block{figures}},
		&page.Columns{
			Left:  []page.Block{&page.Live{ID: "book", Blocks: []page.Block{v.bookTable(board, orders)}}},
			Right: []page.Block{v.orderForm(t)},
		},
		&page.Live{ID: "own", Blocks: []page.Block{v.ordersTable(orders), v.tradesTable(today, v.head.Day),
			v.offersTable(listing.Instrument, v.marketState(parameters, board, "block"))}},
		page.Buttons{v.actionLink("OfferBlock", "Instrument", listing.Instrument, "Day", v.head.Day), v.actionLink("Bid")})
	return p
}

// othersAt is what a price level has apart from the own orders.
func othersAt(instrument string, side tx.Side, level tx.PriceLevel, own []tx.OrderRecord) tx.Tonnes {
	for _, o := range own {
		if o.State == tx.OrderOpen && o.Kind == tx.Listed && o.Instrument == instrument && o.Side == side && o.LimitPrice == level.Price {
			level.Tonnes -= o.Quantity - o.Filled
		}
	}
	return level.Tonnes
}

// bookTable shows the offers to sell above those to buy, with the best prices in the middle.
func (v *visit) bookTable(b *tx.Board, own []tx.OrderRecord) *page.Table {
	t := v.table(text("盘口", "Order book"), text("方向|价格（元）|数量（吨）|办理", "Side|Price (yuan)|Tonnes|Action"))
	t.Whole = true
	t.Empty = v.T("暂无申报。", "There are no orders.")
	add := func(levels []tx.PriceLevel, resting tx.Side, side, action, taking string) {
		var depth tx.Tonnes
		for _, level := range levels {
			others := othersAt(b.Instrument, resting, level, own)
			if others <= 0 {
				t.Row(side, level.Price, level.Tonnes, v.T("本单位", "Yours"))
				continue
			}
			depth += others
			t.Row(side, level.Price, level.Tonnes, page.Link{
				Text: action, Href: v.link("market", "instrument", b.Instrument, "side", taking, "price",
					level.Price, "tonnes", int64(depth)),
			})
		}
	}
	add(b.Sell, tx.Sell, v.T("卖", "For sale"), v.T("买入", "Buy"), "buy")
	slices.Reverse(t.Rows)
	add(b.Buy, tx.Buy, v.T("买", "Wanted"), v.T("卖出", "Sell"), "sell")
	return t
}

func (v *visit) orderForm(t *ticket) *page.Form {
	listing := &t.listing
	price := form.Field[tx.Fen](v.Language, "price", v.T("限价（每吨）", "Limit price per tonne"))
	price.Hint = v.T("盘口中不差于此价的申报立即成交，余量挂牌。",
		"Orders in the book at this price or better trade at once. The rest is placed in the book.")
	if listing.ListedHighest != 0 {
		price.Hint += v.T("今日价格范围：%v至%v。", " Today's range is %v to %v.", listing.ListedLowest, listing.ListedHighest)
	}
	quantity := form.Field[tx.Tonnes](v.Language, "tonnes", v.T("数量", "Quantity"))
	quantity.Hint = v.T("单笔至多%v。", "At most %v in one order.", t.largest())
	return &page.Form{Title: v.T("申报", "Your order"), Action: v.link("market", "instrument", listing.Instrument),
		Buttons: v.continueButton(), Fields: []page.Field{
			{Name: "side", Control: page.Radios,
				Label: v.T("买入或卖出%v", "Buy or sell %v", listing.Instrument), Options: []page.Option{
					{Value: "buy", Label: v.T("买入", "Buy")}, {Value: "sell", Label: v.T("卖出", "Sell")},
				}},
			quantity,
			price,
		}}
}

func (v *visit) ordersTable(orders []tx.OrderRecord) *page.Table {
	t := v.table(text("我的未成交申报", "Your open orders"),
		text("申报|价格（元）|未成交（吨）|已成交（吨）|办理", "Order|Price (yuan)|Open (t)|Traded (t)|Action"))
	imposed := []tx.EndCause{tx.EndedByRestriction, tx.EndedByDebt, tx.EndedByFreeze, tx.EndedByRemoval}
	for _, o := range orders {
		if slices.Contains(imposed, o.EndCause) && o.Day == v.head.Day {
			t.Row(v.Label(o.Side)+" "+o.Instrument, o.LimitPrice, tx.Tonnes(0), o.Filled, v.stateTag(o.EndCause, page.Bad))
		} else if o.State == tx.OrderOpen {
			t.Row(v.Label(o.Side)+" "+o.Instrument, o.LimitPrice, o.Quantity-o.Filled, o.Filled,
				page.Link{Text: v.T("撤单", "Withdraw"), Href: v.action("WithdrawOrder", "Reference", o.Reference)})
		}
	}
	return t
}

func (v *visit) tradesTable(title page.Text, days ...tx.Day) *page.Table {
	t := v.table(title, text("成交|数量（吨）|价格（元）|金额（元）|状态|日期|手续费（元）",
		"Trade|Tonnes|Price (yuan)|Amount (yuan)|Status|Date|Fee (yuan)"))
	tones := map[tx.TradeState]page.Tone{tx.TradeRecorded: page.Waiting, tx.TradeSettled: page.Good, tx.TradeException: page.Bad}
	var trades []tx.TradeRecord
	for _, day := range days {
		trades = append(trades, v.ownTrades(day)...)
	}
	for _, trade := range trades {
		side, fee := tx.Sell, trade.SellFee
		if trade.Buy.Party == v.self.Id {
			side, fee = tx.Buy, trade.BuyFee
		}
		t.Row(v.Label(side)+" "+trade.Instrument, trade.Tonnes, trade.Price, trade.Amount,
			v.stateTag(trade.State, tones[trade.State]), trade.Day, fee)
	}
	return v.downloadable("trades", t)
}

// bulkOffers lists the offers that the party may accept: the public ones, and those addressed to it.
func (v *visit) bulkOffers(instrument string) (offers []tx.BulkOffer) {
	seen := map[int64]bool{}
	for _, own := range []bool{true, false} {
		for _, o := range list(v, func(cursor string) ([]tx.BulkOffer, api.Page, error) {
			query := v.marketData().ListOffers
			if own {
				query = v.marketData().ListOwnOffers
			}
			out, err := query(v.ctx, &marketdata.ListOffersRequest{Instrument: instrument, Cursor: cursor})
			return out.GetOffers(), out.GetPage(), err
		}) {
			if !seen[o.Order] && o.Party != v.self.Id {
				offers = append(offers, o)
			}
			seen[o.Order] = true
		}
	}
	return offers
}

func (v *visit) acceptance(o *tx.BulkOffer) string {
	return v.action("AcceptBlock",
		"Day", v.head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price, "Tonnes", int64(o.Tonnes))
}

// addBulkOffers lists the offers that are addressed to the party.
func (v *visit) addBulkOffers(a *agenda) {
	if v.head.ProtocolVersion < 2 || v.head.OpenDay == 0 {
		return
	}
	for _, o := range v.bulkOffers("") {
		if o.Addressed {
			side := map[tx.Side]string{tx.Sell: v.T("卖出", "sell you"), tx.Buy: v.T("买入", "buy")}[o.Side]
			a.todo = append(a.todo, v.task(v.T("%v发来的大宗协议报价", "Bulk offer from %v", v.name(o.Party)), v.acceptance(&o),
				v.T("对方拟%v%v%v，每吨%v。不接受则收市时失效。", "It offers to %v %v of %v at %v a tonne. Unless you accept, this ends at the close.",
					side, o.Tonnes, o.Instrument, o.Price), v.head.OpenDay))
		}
	}
}

func (v *visit) offersTable(instrument string, state marketState) *page.Table {
	t := v.table(text("大宗协议报价", "Bulk offers"),
		text("方向|价格（元）|数量（吨）|办理", "Side|Price (yuan)|Tonnes|Action"))
	for _, o := range v.bulkOffers(instrument) {
		accept := page.Link{Text: state.name}
		if state.open {
			accept = page.Link{Text: v.T("接受", "Accept"), Href: v.acceptance(&o)}
		}
		side := map[tx.Side]string{tx.Sell: v.T("卖", "For sale"), tx.Buy: v.T("买", "Wanted")}[o.Side]
		t.Row(page.Cell{Text: side, Note: v.name(o.Party)}, o.Price, o.Tonnes, accept)
	}
	return t
}

func marketScreens() []*screen {
	return []*screen{
		{path: "market", menu: text("交易", "Trade"), roles: traders, show: showMarket, submit: submitOrder},
	}
}
