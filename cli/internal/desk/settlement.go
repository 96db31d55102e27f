package desk

import (
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// afterSettlement shows the fills of the own orders in a preview, and what the orders cost or bring once they have
// traded in full and are settled. No rule computes that before the close.
func (l *lookup) afterSettlement(p *preview.PreviewResponse) (blocks []page.Block) {
	v := l.v
	fills := v.table(text("即时成交", "Trades"), text("品种|数量（吨）|价格（元/吨）|手续费（元）",
		"Product|Tonnes|Price (yuan/t)|Fee (yuan)"))
	var instruments []string
	var fees, paid, awaited tx.Fen // awaited is what the open part of sell orders will bring
	bought := map[string]tx.Tonnes{}
	for _, op := range l.operations {
		order := find(p.Orders, func(o tx.ReceiptOrder) bool {
			return op.OrderReference() != nil && o.Reference == *op.OrderReference() && o.Party == v.self.Id
		})
		if order.Filled+order.Remaining == 0 {
			continue
		}
		m := form.Message(&op)
		instrument, side := signed.Get[string](m, "Instrument"), signed.Get[tx.Side](m, "Side")
		var session tx.BiddingSession
		if o := op.GetAcceptBlock(); o != nil {
			side, _ = l.acceptance(o)
		} else if o := op.GetBid(); o != nil {
			session = l.session(o.Session)
			instrument, side = session.Instrument, tx.Buy
		}
		rate := marketListing{ccer: l.isCCER(instrument)}.feeRate(l.parameters(), side)
		sum, _ := sumOrder(rate, tx.Pick{Tonnes: order.Remaining, Price: signed.Get[tx.Fen](m, "Price")})
		if session.Auction {
			sum.fee = 0
		}
		tonnes := order.Remaining
		if !p.Booked { // or else the fills are among the unsettled trades
			tonnes += order.Filled
		}
		if side == tx.Sell {
			awaited += sum.amount - sum.fee
		}
		for _, f := range order.Fills {
			amount, _ := tx.Amount(f.Tonnes, f.Price) // the ledger has computed it
			sum.amount, sum.fee = sum.amount+amount, sum.fee+f.Fee
			fills.Row(instrument, f.Tonnes, f.Price, f.Fee)
		}
		if side == tx.Sell {
			tonnes, sum.amount = -tonnes, -sum.amount
		}
		fees, paid, instruments = fees+sum.fee, paid+sum.amount+sum.fee, appendNew(instruments, instrument)
		bought[instrument] += tonnes
	}
	if instruments == nil {
		return nil
	}
	facts := page.Facts{{Label: v.T("手续费", "Fees"), Value: v.Show(fees)},
		{Label: v.T("含手续费共支付", "You pay, with fees"), Value: v.Show(paid)}}
	if paid < 0 {
		facts[1] = page.Fact{Label: v.T("扣除手续费后收入", "You receive, after fees"), Value: v.Show(-paid)}
	}
	v.attempt(func() {
		var standing page.Facts
		add := func(label string, now, after any) {
			fact := page.Fact{Label: label, Value: v.Show(after)}
			if !p.Booked {
				fact.Note = v.T("现为%v", "Now %v", now)
			}
			standing = append(standing, fact)
		}
		for _, instrument := range instruments {
			held := l.heldWithUnsettled(instrument)
			add(v.T("%v持有量（含待交收）", "%v held, with unsettled trades", instrument), held, held+bought[instrument])
		}
		money := spendable(v.ownMoney())
		available := find(p.Changes, func(f preview.Figure) bool { return f.Name == "available" && f.Party == v.self.Id })
		_, after := available.Values()
		left, changes := after.(tx.Fen)
		if !changes || p.Booked {
			left = money
		}
		add(v.T("可用资金", "Money available"), money, left+awaited)
		if v.err == nil {
			facts = append(facts, standing...)
		}
	})
	if len(fills.Rows) > 0 {
		blocks = append(blocks, fills)
	}
	return append(blocks, page.Heading(v.T("交收后", "After settlement")), facts, page.Paragraph(
		v.T("未成交部分按所列价格全部成交计算。", "This assumes that what stays open trades in full, at its price.")))
}

// heldWithUnsettled is what the own party holds once its trades so far are settled.
func (l *lookup) heldWithUnsettled(instrument string) (held tx.Tonnes) {
	if l.isCCER(instrument) {
		held = find(l.v.credits(), func(h tx.ReductionHolding) bool { return h.Batch == instrument }).Tonnes
	} else {
		held = holding(l.v.holdings(l.party), instrument).Tonnes
	}
	for _, t := range l.trades(l.v.tradingDay()) {
		switch {
		case t.State != tx.TradeRecorded || t.Instrument != instrument:
		case t.Buy.Party == l.party:
			held += t.Tonnes
		case t.Sell.Party == l.party:
			held -= t.Tonnes
		}
	}
	return held
}
