package trading

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func biddingBuys(v *core.Visit, s *biddingSale) bool {
	return v.Is(domain.Traders...) && s.Seller != v.Self.Id
}

// biddingOwnBids has only the open bids while the session runs, because its page is read again for every block.
func biddingOwnBids(v *core.Visit, s *biddingSale) []tx.OrderRecord {
	if !biddingBuys(v, s) || s.in(biddingComing) {
		return nil
	}
	read := domain.OwnOrders
	if s.in(biddingOpen) {
		read = domain.OpenOrders
	}
	bids := slices.DeleteFunc(read(v), func(o tx.OrderRecord) bool { return o.Session != s.Session })
	slices.SortFunc(bids, func(a, b tx.OrderRecord) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Number, b.Number))
	})
	return bids
}

// mayBid is what remains of a bidder's share of an auction.
func (c *biddingRules) mayBid(s *biddingSale, bids []tx.OrderRecord) tx.Tonnes {
	left := tx.Tonnes(domain.ParameterShare(c.parameters["auction.share"]).Of(int64(s.Tonnes)))
	for _, o := range bids {
		if o.State == tx.OrderOpen {
			left -= o.Quantity
		}
	}
	return left
}

func biddingBidsTable(v *core.Visit, s *biddingSale, bids []tx.OrderRecord) *page.Table {
	t := v.Table(text("我的出价", "Your bids"), text("时间|出价（元/吨）|数量（吨）|成交（吨）|状态", "Time|Bid (yuan/t)|Tonnes|Won (t)|Status"))
	for _, o := range bids {
		status := page.Tag(v.T("未成交", "Not won"), "")
		switch {
		case o.State == tx.OrderOpen:
			status = page.Tag(v.T("已密封", "Sealed"), page.Waiting)
			if s.in(biddingOpen) && o.Direct {
				status.Links = []page.Link{{Text: v.T("撤回", "Withdraw"), Href: v.Action("WithdrawOrder", "Reference", o.Reference)}}
			}
		case o.State == tx.OrderFilled:
			status = page.Tag(v.T("全部成交", "Won"), page.Good)
		case o.Filled > 0:
			status = page.Tag(v.T("部分成交", "Partly won"), page.Good)
		case o.EndCause != tx.EndCauseUnspecified:
			status = v.StateTag(o.EndCause, page.Bad)
		case o.State == tx.OrderWithdrawn || !s.in(biddingConcluded) || o.Direct && o.Time < s.Day.At(s.From):
			status = v.StateTag(o.State, "") // it did not compete
		}
		var when any = o.Time
		if o.Time == 0 {
			when = o.Day
		}
		t.Row(when, o.LimitPrice, o.Quantity, o.Filled, status)
	}
	return t
}

// biddingTrades returns those that the reader may see. A trade of an outside exchange names only its orders.
func biddingTrades(v *core.Visit, s *biddingSale, bids []tx.OrderRecord) []tx.TradeRecord {
	return slices.DeleteFunc(domain.OwnTrades(v, s.Day), func(t tx.TradeRecord) bool {
		sold := s.SellReference != "" && t.Sell.Party == s.Seller && t.Sell.Reference == s.SellReference
		won := slices.ContainsFunc(bids, func(o tx.OrderRecord) bool { return t.Buy.Party == o.Party && t.Buy.Reference == o.Reference })
		return t.Session != s.Session && !sold && !won
	})
}

func biddingResult(v *core.Visit, s *biddingSale, bids []tx.OrderRecord) []page.Block {
	if !s.in(biddingConcluded) || s.Sold == 0 {
		return nil
	}
	figures := page.Figures{
		{Label: v.T("成交量", "Sold"), Value: v.Show(s.Sold)}, {Label: v.T("未售出", "Unsold"), Value: v.Show(s.Tonnes - s.Sold)},
	}
	if listed := core.Find(biddingSchedule(v), func(o *biddingSale) bool { return o.Session == s.Session }); listed != nil {
		figures = append(figures, page.Figure{Label: v.T("成交价（每吨）", "Price per tonne"), Value: biddingPrice(v, listed)},
			page.Figure{Label: v.T("成交金额", "Amount"), Value: v.Show(listed.result.Amount)})
	}
	blocks := []page.Block{page.Heading(v.T("竞价结果", "Result")), figures}
	if trades := biddingTrades(v, s, bids); len(trades) > 0 {
		blocks = append(blocks, biddingTradesTable(v, s, trades))
	}
	return blocks
}

// biddingTradesTable shows a trader its own fees, and others those of both sides.
func biddingTradesTable(v *core.Visit, s *biddingSale, trades []tx.TradeRecord) *page.Table {
	title := text("成交明细", "Trades")
	if v.Is(domain.Traders...) {
		title = text("我的成交", "Your trades")
	}
	t := v.Table(title, text("买方|数量（吨）|价格（元/吨）|金额（元）|手续费（元）|状态",
		"Buyer|Tonnes|Price (yuan/t)|Amount (yuan)|Fees (yuan)|Status"))
	tones := map[tx.TradeState]page.Tone{tx.TradeRecorded: page.Waiting, tx.TradeSettled: page.Good, tx.TradeException: page.Bad}
	var tonnes tx.Tonnes
	var amount, fees tx.Fen
	for _, trade := range trades {
		fee := trade.BuyFee + trade.SellFee
		if biddingBuys(v, s) {
			fee = trade.BuyFee
		} else if s.Seller == v.Self.Id {
			fee = trade.SellFee
		}
		t.Row(v.Name(trade.Buy.Party), trade.Tonnes, trade.Price, trade.Amount, fee, v.StateTag(trade.State, tones[trade.State]))
		tonnes, amount, fees = tonnes+trade.Tonnes, amount+trade.Amount, fees+fee
	}
	if len(trades) > 1 {
		t.Total(v.T("合计", "Total"), tonnes, "", amount, fees, "")
	}
	return v.Downloadable("trades", t)
}
