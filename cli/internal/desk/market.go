package desk

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/taking"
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

func (v *visit) ownTrades(day tx.Day) []tx.TradeRecord {
	return list(v, func(cursor string) ([]tx.TradeRecord, api.Page, error) {
		out, err := v.desk.client.ListTrades(v.ctx, &api.ListTradesRequest{Day: day, Cursor: cursor})
		return out.GetTrades(), out.GetPage(), err
	})
}

func showMarket(v *visit) *page.Page {
	listing, all := v.chosenListing()
	p := &page.Page{Title: v.T("配额交易", "Trade allowances"), Refresh: page.OnNewBlock}
	parameters, today := v.parameters(), text("我的今日成交", "Your trades today")
	if parameters["engine.listed"] != "ledger" {
		p.Add(&page.Message{Title: v.T("本网络由交易机构的系统撮合，请在该系统中申报。",
			"On this network the exchange's own system matches orders. Place yours there.")})
		p.Add(&page.Live{ID: "own", Blocks: []page.Block{v.ordersTable(), v.tradesTable(today, v.head.Day)}})
		return p
	}
	tabs := &page.Tabs{Label: v.T("配额品种", "Vintage")}
	for _, l := range all {
		tabs.Links = append(tabs.Links, page.Link{Text: l.Instrument, Href: v.link("market", "instrument", l.Instrument),
			Current: l.Instrument == listing.Instrument})
	}
	board, held := v.board(listing.Instrument), holding(v.holdings(v.self.Id), listing.Instrument)
	state := page.Figure{Label: v.T("市场", "Market"), Value: v.T("开市", "Open"), Tone: page.Good,
		Note: parameters["hours.listed"]}
	if board.Suspended {
		state.Value, state.Tone = v.T("暂停交易", "Suspended"), page.Bad
	} else if board.Day == 0 {
		state.Value, state.Tone = v.T("休市", "Closed"), page.Bad
	}
	figures := page.Figures{
		state,
		{Label: v.T("最新价", "Last price"), Value: v.Show(cmp.Or(board.LastPrice, board.PreviousClose)),
			Note: v.T("前收盘%v", "Previous close %v", board.PreviousClose)},
		{Label: v.T("可用资金", "Money to spend"), Value: v.Show(spendable(v.ownMoney()))},
		{Label: v.T("可卖出", "Tonnes to sell"), Value: v.Show(held.TradingAvailable + held.RegistryAvailable)},
	}
	p.Add(tabs, &page.Live{ID: "figures", Blocks: []page.Block{figures}},
		&page.Columns{
			Left:  []page.Block{&page.Live{ID: "book", Blocks: []page.Block{v.bookTable(&board)}}},
			Right: []page.Block{v.orderForm(&listing, &board)},
		},
		&page.Live{ID: "own", Blocks: []page.Block{v.ordersTable(), v.tradesTable(today, v.head.Day),
			v.offersTable(listing.Instrument)}},
		page.Buttons{v.actionLink("OfferBlock", "Instrument", listing.Instrument, "Day", v.head.Day), v.actionLink("Bid")})
	return p
}

// bookTable shows the offers to sell above those to buy, with the best prices in the middle.
func (v *visit) bookTable(b *tx.Board) *page.Table {
	t := v.table(text("盘口", "Order book"), text("方向|价格（元）|数量（吨）|办理", "Side|Price (yuan)|Tonnes|Action"))
	t.Empty = v.T("暂无申报。", "There are no orders.")
	add := func(levels []tx.PriceLevel, side, action, taking string) {
		var depth tx.Tonnes
		for _, level := range levels {
			depth += level.Tonnes
			t.Row(side, level.Price, level.Tonnes, page.Link{
				Text: action, Href: v.link("market", "instrument", b.Instrument, "side", taking, "price",
					level.Price, "tonnes", int64(depth)),
			})
		}
	}
	add(b.Sell, v.T("卖", "For sale"), v.T("买入", "Buy"), "buy")
	slices.Reverse(t.Rows)
	add(b.Buy, v.T("买", "Wanted"), v.T("卖出", "Sell"), "sell")
	return t
}

func (v *visit) orderForm(listing *tx.Listing, b *tx.Board) *page.Form {
	price := form.Field[tx.Fen](v.Language, "price", v.T("限价（每吨）", "Limit price per tonne"))
	price.Hint = v.T("盘口中不差于此价的申报立即成交，余量挂牌。",
		"Orders in the book at this price or better trade at once. The rest is placed in the book.")
	if listing.ListedHighest != 0 {
		price.Hint += v.T("今日价格范围：%v至%v。", " Today's range is %v to %v.", listing.ListedLowest, listing.ListedHighest)
	}
	if wanted := v.in.Values.Get("tonnes"); v.r.Method == http.MethodGet && v.in.Values.Get("side") == "buy" && wanted != "" {
		price.Value = priceToBuy(b, form.Optional[tx.Tonnes](v.in, "tonnes"))
	}
	return &page.Form{Title: v.T("申报", "Your order"), Action: v.link("market"),
		Buttons: v.continueButton(), Fields: []page.Field{
			{Name: "instrument", Control: page.Hidden, Value: listing.Instrument},
			{Name: "side", Control: page.Radios,
				Label: v.T("买入或卖出%v", "Buy or sell %v", listing.Instrument), Options: []page.Option{
					{Value: "buy", Label: v.T("买入", "Buy")}, {Value: "sell", Label: v.T("卖出", "Sell")},
				}},
			form.Field[tx.Tonnes](v.Language, "tonnes", v.T("数量", "Quantity")),
			price,
		}}
}

// priceToBuy returns the lowest limit at which the book has so many tonnes, or nothing if it does not.
func priceToBuy(b *tx.Board, tonnes tx.Tonnes) string {
	for _, level := range b.Sell {
		if tonnes -= level.Tonnes; tonnes <= 0 {
			return level.Price.String()
		}
	}
	return ""
}

// submitOrder takes what the book has within the limit, and places the rest. A seller's allowances are moved to the
// trading holding as far as needed.
func submitOrder(v *visit) {
	listing, _ := v.chosenListing()
	side := map[string]tx.Side{"buy": tx.Buy, "sell": tx.Sell}[v.in.Values.Get("side")]
	tonnes, limit := form.Get[tx.Tonnes](v.in, "tonnes"), form.Get[tx.Fen](v.in, "price")
	if side == tx.SideUnspecified {
		v.in.Fail("side", "请选择买入或卖出。", "Choose whether to buy or sell.")
	}
	if tonnes <= 0 {
		v.in.Fail("tonnes", "数量至少为1吨。", "Enter at least 1 tonne.")
	}
	instrument, day := listing.Instrument, v.head.Day
	var messages []any
	if held := holding(v.holdings(v.self.Id), instrument); side == tx.Sell && tonnes > held.TradingAvailable {
		if most := held.TradingAvailable + held.RegistryAvailable; tonnes > most {
			v.in.Fail("tonnes", "最多可卖出%v。", "You have %v to sell.", most)
		}
		messages = append(messages,
			&tx.MoveHolding{Instrument: instrument, Tonnes: tonnes - held.TradingAvailable, To: tx.TradingAvailable})
	}
	plan := v.planTaking(tx.TakeBest{Day: day, Instrument: instrument, Side: side, Price: limit, Tonnes: tonnes})
	if plan.Tonnes > 0 {
		messages = append(messages, form.Message(&plan.Operation).Addr().Interface())
	}
	if rest := tonnes - plan.Tonnes; rest > 0 {
		if least, _ := strconv.ParseInt(v.parameters()["order.listed.least"], 10, 64); plan.Tonnes > 0 && int64(rest) < least {
			v.in.Fail("tonnes", "盘口可成交%v，余量低于最小挂牌数量%v。请修改数量或限价。",
				"The book has %v, and the rest is below the smallest order of %v. Change the quantity or the limit.", plan.Tonnes, tx.Tonnes(least))
		}
		messages = append(messages, &tx.PlaceOrder{Day: day, Instrument: instrument, Side: side, Price: limit, Tonnes: rest})
	}
	v.propose(messages...)
}

// planTaking finds what the party can take now. It prefers picks, which show the signer the exact total.
// Only a dry run tells which of the book's orders are its group's.
func (v *visit) planTaking(want tx.TakeBest) taking.Plan {
	own := v.ownOrders()
	if v.err != nil || v.in.Failed() {
		return taking.Plan{}
	}
	picks, err := taking.Picks(v.ctx, v.desk.client, want, own)
	if v.fail(err); err != nil || v.head.ProtocolVersion < taking.BestSince {
		return picks
	}
	plan, err := taking.Best(v.ctx, v.desk.client, want, own)
	if best := plan.Operation.GetTakeBest(); err == nil && best.GetTonnes() > 0 && v.parameters()["group.listed"] == "refuse" {
		var no *tx.Rejection
		trial := *best
		if no, err = v.desk.drafts.TryOrder(v.ctx, form.Wrap(&trial)); no != nil && no.Reason == tx.BookTooThin {
			best.Tonnes = min(best.Tonnes, max(0, tx.Tonnes(no.Have)))
			plan.Tonnes = best.Tonnes
		}
	} else if plan.Tonnes == picks.Tonnes {
		plan = picks
	}
	v.fail(err)
	return plan
}

func (v *visit) sideName(side tx.Side) string { return capitalize(form.Name(v.Language, side)) }

func (v *visit) ordersTable() *page.Table {
	t := v.table(text("我的未成交申报", "Your open orders"),
		text("申报|价格（元）|未成交（吨）|已成交（吨）|办理", "Order|Price (yuan)|Open (t)|Traded (t)|Action"))
	causes := map[tx.EndCause]string{
		tx.EndedByRestriction: v.T("因账户受限已撤销", "Ended: account restricted"),
		tx.EndedByDebt:        v.T("因欠缴配额已撤销", "Ended: allowances owed"),
		tx.EndedByFreeze:      v.T("因司法冻结已撤销", "Ended: allowances frozen"),
		tx.EndedByRemoval:     v.T("已由交易机构撤销", "Removed by the exchange"),
	}
	for _, o := range v.ownOrders() {
		if cause, ended := causes[o.EndCause]; ended && o.Day == v.head.Day {
			t.Row(v.sideName(o.Side)+" "+o.Instrument, o.LimitPrice, tx.Tonnes(0), o.Filled, page.Tag(cause, page.Bad))
		} else if o.State == tx.OrderOpen {
			t.Row(v.sideName(o.Side)+" "+o.Instrument, o.LimitPrice, o.Quantity-o.Filled, o.Filled,
				page.Link{Text: v.T("撤单", "Withdraw"), Href: v.action("WithdrawOrder", "Reference", o.Reference)})
		}
	}
	return t
}

func (v *visit) tradesTable(title page.Text, days ...tx.Day) *page.Table {
	t := v.table(title, text("成交|数量（吨）|价格（元）|金额（元）|状态|日期|手续费（元）",
		"Trade|Tonnes|Price (yuan)|Amount (yuan)|Status|Date|Fee (yuan)"))
	states := map[tx.TradeState]page.Cell{
		tx.TradeRecorded:  page.Tag(v.T("收市后交收", "Settles at the close"), page.Waiting),
		tx.TradeSettled:   page.Tag(v.T("已交收", "Settled"), page.Good),
		tx.TradeException: page.Tag(v.T("交收失败", "Not settled"), page.Bad),
	}
	var trades []tx.TradeRecord
	for _, day := range days {
		trades = append(trades, v.ownTrades(day)...)
	}
	for _, trade := range trades {
		side, fee := tx.Sell, trade.SellFee
		if trade.Buy.Party == v.self.Id {
			side, fee = tx.Buy, trade.BuyFee
		}
		t.Row(v.sideName(side)+" "+trade.Instrument, trade.Tonnes, trade.Price, trade.Amount, states[trade.State], trade.Day, fee)
	}
	return v.downloadable("trades", t)
}

// offersTable lists the bulk offers that the party may accept: the public ones, and those addressed to it.
func (v *visit) offersTable(instrument string) *page.Table {
	t := v.table(text("大宗协议报价", "Bulk offers"),
		text("方向|价格（元）|数量（吨）|办理", "Side|Price (yuan)|Tonnes|Action"))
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
				side := map[tx.Side]string{tx.Sell: v.T("卖", "For sale"), tx.Buy: v.T("买", "Wanted")}[o.Side]
				t.Row(page.Cell{Text: side, Note: v.name(o.Party)}, o.Price, o.Tonnes,
					page.Link{Text: v.T("接受", "Accept"), Href: v.action("AcceptBlock",
						"Day", v.head.Day, "Order", o.Order, "Instrument", o.Instrument, "Price", o.Price,
						"Tonnes", int64(o.Tonnes))})
			}
			seen[o.Order] = true
		}
	}
	return t
}
