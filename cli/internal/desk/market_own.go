package desk

import (
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

func (v *visit) ownOrders() []tx.OrderRecord {
	return list(v, func(cursor string) ([]tx.OrderRecord, api.Page, error) {
		out, err := v.client.ListOrders(v.ctx, &api.ListOrdersRequest{Party: v.self.Id, Cursor: cursor})
		return out.GetOrders(), out.GetPage(), err
	})
}

func (v *visit) openOrdersPage(in marketdata.ListOpenOrdersRequest) (*marketdata.ListOpenOrdersResponse, error) {
	return marketdata.NewTradingClient(v.client.Conn()).ListOpenOrders(v.ctx, &in)
}

// openOrders returns the own open orders, offers and bids.
func (v *visit) openOrders() (open []tx.OrderRecord) {
	read := func() {
		open = list(v, func(cursor string) ([]tx.OrderRecord, api.Page, error) {
			out, err := v.openOrdersPage(marketdata.ListOpenOrdersRequest{Party: v.self.Id, Cursor: cursor})
			return out.GetOrders(), out.GetPage(), err
		})
	}
	if v.head.ProtocolVersion >= 3 {
		read()
	} else if !v.attempt(read) { // the validator may run a release without this list
		open = slices.DeleteFunc(v.ownOrders(), func(o tx.OrderRecord) bool { return o.State != tx.OrderOpen })
	}
	return open
}

// removedOrders returns what the exchange or the ledger has taken from the own orders, among the newest order events.
func (v *visit) removedOrders() (all []tx.OrderEvent) {
	const searched = 500
	if v.head.ProtocolVersion < 3 {
		return nil
	}
	if v.config.onDevice() { // a stream takes no token, so every refresh would ask the device for a signature
		for _, o := range v.ownOrders() {
			if o.EndCause != tx.EndCauseUnspecified {
				all = append(all, tx.OrderEvent{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Price: o.LimitPrice,
					Tonnes: o.Quantity - o.Filled, Cause: o.EndCause})
			}
		}
		return all
	}
	out, err := v.openOrdersPage(marketdata.ListOpenOrdersRequest{Party: v.self.Id, Limit: 1})
	if v.fail(err); out.GetEvent() > 0 {
		in := &marketdata.OrderEventsRequest{Party: v.self.Id, After: out.Event - min(out.Event, searched), Once: true}
		v.fail(marketdata.FollowOrders(v.ctx, v.client, in, func(e *tx.OrderEvent) error {
			if e.Kind == tx.EventRemoved {
				all = append(all, *e)
			}
			return nil
		}))
	}
	return all
}

func (v *visit) ownTrades(day tx.Day) []tx.TradeRecord {
	return list(v, func(cursor string) ([]tx.TradeRecord, api.Page, error) {
		out, err := v.client.ListTrades(v.ctx, &api.ListTradesRequest{Day: day, Cursor: cursor})
		return out.GetTrades(), out.GetPage(), err
	})
}

// ownTrading shows the own orders and trades of the day, in all instruments.
func (v *visit) ownTrading(open []tx.OrderRecord) []page.Block {
	index := v.newMarketIndex()
	t := v.table(text("我的未成交申报", "Your open orders"),
		text("申报|价格（元）|未成交（吨）|已成交（吨）|办理", "Order|Price (yuan)|Open (t)|Traded (t)|Action"))
	for _, o := range open {
		name := index.cell(v.Label(o.Side), o.Instrument)
		if o.Kind != tx.Listed {
			name.Links = append(name.Links, page.Link{Text: v.Label(o.Kind)})
		}
		if o.Kind == tx.Bidding {
			name.Href = v.link("bidding/session/" + url.PathEscape(o.Session))
		}
		t.Row(v.withLapse(name, &o), o.LimitPrice, o.Quantity-o.Filled, o.Filled, v.orderWithdrawal(&o))
	}
	// These blocks come and go in a part of their own, so that a refresh keeps what is typed into the lists' search fields.
	occasional := &page.Live{ID: "removed"}
	if len(open) > 1 && v.mayAsk("WithdrawAllOrders") {
		occasional.Blocks = append(occasional.Blocks, page.Buttons{v.actionLink("WithdrawAllOrders")})
	}
	removed := v.table(text("今日被撤销的申报", "Removed from your orders today"),
		text("申报|价格（元）|撤销量（吨）|原因", "Order|Price (yuan)|Removed (t)|Cause"))
	if !v.attempt(func() {
		for _, e := range v.removedOrders() {
			if e.Day == v.head.Day {
				removed.Row(index.cell(v.Label(e.Side), e.Instrument), e.Price, e.Tonnes, v.stateTag(e.Cause, page.Bad))
			}
		}
	}) || len(removed.Rows) > 0 {
		removed.Empty = v.T("暂时无法读取，请稍后刷新。", "This could not be read. Reload the page later.")
		occasional.Blocks = append(occasional.Blocks, removed)
	}
	return []page.Block{&page.Live{ID: "own", Blocks: []page.Block{t}}, occasional,
		&page.Live{ID: "fills", Blocks: []page.Block{v.tradesTable(text("我的今日成交", "Your trades today"), v.ownTrades(v.head.Day))}}}
}

func (v *visit) orderWithdrawal(o *tx.OrderRecord) page.Link {
	return page.Link{Text: v.T("撤单", "Withdraw"), Href: v.action("WithdrawOrder", "Reference", o.Reference)}
}

func (v *visit) tradesTable(title page.Text, trades []tx.TradeRecord) *page.Table {
	t := v.table(title, text("成交|数量（吨）|价格（元）|金额（元）|状态|日期|手续费（元）",
		"Trade|Tonnes|Price (yuan)|Amount (yuan)|Status|Date|Fee (yuan)"))
	tones := map[tx.TradeState]page.Tone{tx.TradeRecorded: page.Waiting, tx.TradeSettled: page.Good, tx.TradeException: page.Bad}
	index := v.newMarketIndex()
	for _, trade := range trades {
		side, fee := tx.Sell, trade.SellFee
		if trade.Buy.Party == v.self.Id {
			side, fee = tx.Buy, trade.BuyFee
		}
		t.Row(index.cell(v.Label(side), trade.Instrument), trade.Tonnes, trade.Price, trade.Amount,
			v.stateTag(trade.State, tones[trade.State]), trade.Day, fee)
	}
	return v.downloadable("trades", t)
}
