package trading

import (
	"net/url"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// removedOrders returns what the exchange or the ledger has taken from the own orders, among the newest order events.
func removedOrders(v *core.Visit) (all []tx.OrderEvent) {
	const searched = 500
	if v.Head.ProtocolVersion < 3 {
		return nil
	}
	if v.Config.OnDevice() { // a stream takes no token, so every refresh would ask the device for a signature
		for _, o := range domain.OwnOrders(v) {
			if o.EndCause != tx.EndCauseUnspecified {
				all = append(all, tx.OrderEvent{Day: o.Day, Instrument: o.Instrument, Side: o.Side, Price: o.LimitPrice,
					Tonnes: o.Quantity - o.Filled, Cause: o.EndCause})
			}
		}
		return all
	}
	out, err := domain.OpenOrdersPage(v, marketdata.ListOpenOrdersRequest{Party: v.Self.Id, Limit: 1})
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

// ownTrading shows the own orders and trades of the day, in all instruments.
func ownTrading(v *core.Visit, open []tx.OrderRecord) []page.Block {
	index := newMarketIndex(v)
	t := v.Table(text("我的未成交申报", "Your open orders"),
		text("申报|价格（元）|未成交（吨）|已成交（吨）|办理", "Order|Price (yuan)|Open (t)|Traded (t)|Action"))
	for _, o := range open {
		name := index.cell(v.Label(o.Side), o.Instrument)
		if o.Kind != tx.Listed {
			name.Links = append(name.Links, page.Link{Text: v.Label(o.Kind)})
		}
		if o.Kind == tx.Bidding {
			name.Href = v.Link("bidding/session/" + url.PathEscape(o.Session))
		}
		t.Row(withLapse(v, name, &o), o.LimitPrice, o.Quantity-o.Filled, o.Filled, orderWithdrawal(v, &o))
	}
	// These blocks come and go in a part of their own, so that a refresh keeps what is typed into the lists' search fields.
	occasional := &page.Live{ID: "removed"}
	if len(open) > 1 && v.MayAsk("WithdrawAllOrders") {
		occasional.Blocks = append(occasional.Blocks, page.Buttons{v.ActionLink("WithdrawAllOrders")})
	}
	removed := v.Table(text("今日被撤销的申报", "Removed from your orders today"),
		text("申报|价格（元）|撤销量（吨）|原因", "Order|Price (yuan)|Removed (t)|Cause"))
	if !v.Attempt(func() {
		for _, e := range removedOrders(v) {
			if e.Day == v.Head.Day {
				removed.Row(index.cell(v.Label(e.Side), e.Instrument), e.Price, e.Tonnes, v.StateTag(e.Cause, page.Bad))
			}
		}
	}) || len(removed.Rows) > 0 {
		removed.Empty = v.T("暂时无法读取，请稍后刷新。", "This could not be read. Reload the page later.")
		occasional.Blocks = append(occasional.Blocks, removed)
	}
	return []page.Block{&page.Live{ID: "own", Blocks: []page.Block{t}}, occasional,
		&page.Live{ID: "fills", Blocks: []page.Block{tradesTable(v, text("我的今日成交", "Your trades today"), domain.OwnTrades(v, v.Head.Day))}}}
}

func orderWithdrawal(v *core.Visit, o *tx.OrderRecord) page.Link {
	return page.Link{Text: v.T("撤单", "Withdraw"), Href: v.Action("WithdrawOrder", "Reference", o.Reference)}
}

func tradesTable(v *core.Visit, title page.Text, trades []tx.TradeRecord) *page.Table {
	t := v.Table(title, text("成交|数量（吨）|价格（元）|金额（元）|状态|日期|手续费（元）",
		"Trade|Tonnes|Price (yuan)|Amount (yuan)|Status|Date|Fee (yuan)"))
	tones := map[tx.TradeState]page.Tone{tx.TradeRecorded: page.Waiting, tx.TradeSettled: page.Good, tx.TradeException: page.Bad}
	index := newMarketIndex(v)
	for _, trade := range trades {
		side, fee := tx.Sell, trade.SellFee
		if trade.Buy.Party == v.Self.Id {
			side, fee = tx.Buy, trade.BuyFee
		}
		t.Row(index.cell(v.Label(side), trade.Instrument), trade.Tonnes, trade.Price, trade.Amount,
			v.StateTag(trade.State, tones[trade.State]), trade.Day, fee)
	}
	return v.Downloadable("trades", t)
}
