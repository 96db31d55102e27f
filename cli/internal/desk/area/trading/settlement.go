package trading

import (
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// outlay is what orders cost and bring. A sale counts negative.
type outlay struct {
	fees, paid tx.Fen
	bought     map[string]tx.Tonnes
}

func (o *outlay) add(instrument string, side tx.Side, tonnes tx.Tonnes, sum orderSum) {
	if side == tx.Sell {
		tonnes, sum.amount = -tonnes, -sum.amount
	}
	o.fees, o.paid = o.fees+sum.fee, o.paid+sum.amount+sum.fee
	o.bought[instrument] += tonnes
}

// afterSettlement shows the fills of the own orders in a preview, and what the orders cost or bring once they are
// settled. No rule computes that before the close. The book may change before the booking, so the worst case that the
// signature allows comes first, with or without a preview.
func afterSettlement(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	l, p := signing.NewLookup(v, d), d.Preview
	fills := v.Table(text("即时成交", "Trades"), text("品种|数量（吨）|价格（元/吨）|手续费（元）",
		"Product|Tonnes|Price (yuan/t)|Fee (yuan)"))
	now, worst := outlay{bought: map[string]tx.Tonnes{}}, outlay{bought: map[string]tx.Tonnes{}}
	var awaited tx.Fen // what the open part of sell orders will bring
	differs, staysOpen := false, false
	for _, op := range l.Operations {
		if op.OrderReference() == nil || l.Party != v.Self.Id {
			continue
		}
		order := core.Find(p.GetOrders(), func(o tx.ReceiptOrder) bool {
			return o.Reference == *op.OrderReference() && o.Party == v.Self.Id
		})
		m := form.Message(&op)
		instrument, side := signed.Get[string](m, "Instrument"), signed.Get[tx.Side](m, "Side")
		var session tx.BiddingSession
		if o := op.GetAcceptBlock(); o != nil {
			side, _ = acceptance(l, o)
		} else if o := op.GetBid(); o != nil {
			session = domain.FindSession(l, o.Session)
			instrument, side = session.Instrument, tx.Buy
		}
		rate := marketListing{ccer: domain.IsCCER(l, instrument)}.feeRate(domain.KnownParameters(l), side)
		limit := tx.Pick{Tonnes: signed.Get[tx.Tonnes](m, "Tonnes"), Price: signed.Get[tx.Fen](m, "Price")}
		most, _ := sumOrder(rate, append(slices.Clone(op.GetTakeOrders().GetPicks()), limit)...)
		for _, pick := range op.GetTakeOrders().GetPicks() {
			limit.Tonnes += pick.Tonnes
		}
		sum, _ := sumOrder(rate, tx.Pick{Tonnes: order.Remaining, Price: limit.Price})
		if session.Auction {
			sum.fee, most.fee = 0, 0
		}
		if side == tx.Sell {
			awaited += sum.amount - sum.fee
		}
		for _, f := range order.Fills {
			amount, _ := tx.Amount(f.Tonnes, f.Price) // the ledger has computed it
			sum.amount, sum.fee = sum.amount+amount, sum.fee+f.Fee
			fills.Row(instrument, f.Tonnes, f.Price, f.Fee)
		}
		if tonnes := order.Filled + order.Remaining; tonnes > 0 {
			now.add(instrument, side, tonnes, sum)
		}
		worst.add(instrument, side, limit.Tonnes, most)
		differs = differs || most.amount != sum.amount
		staysOpen = staysOpen || order.Remaining > 0
	}
	var traded []page.Block
	if len(fills.Rows) > 0 {
		traded = append(traded, fills)
	}
	if p.GetBooked() {
		return append(traded, presentPosition(l, slices.Sorted(maps.Keys(now.bought)))...)
	}
	title, paid, received := text("交收后", "After settlement"), text("含手续费共支付", "You pay, with fees"),
		text("扣除手续费后收入", "You receive, after fees")
	if differs {
		title = text("交收后（按当前盘口）", "After settlement, as the book stands now")
		blocks = append(blocks, page.Heading(v.T("交收后（按限价全部成交）", "After settlement, if all of it trades at your limit")),
			outlayFacts(l, p, worst, awaited+now.paid-worst.paid, text("含手续费最多支付", "You pay at most, with fees"),
				text("全部成交时扣除手续费后至少收入", "You receive at least, after fees")))
	}
	if len(now.bought) == 0 {
		return blocks
	}
	blocks = append(blocks, page.Heading(v.Show(title)), outlayFacts(l, p, now, awaited, paid, received))
	if staysOpen {
		blocks = append(blocks, page.Paragraph(v.T("未成交部分按所列价格全部成交计算。",
			"This assumes that what stays open trades in full, at its price.")))
	}
	return append(blocks, traded...)
}

// presentPosition replaces the forecast on a receipt, which can be opened when the order and the fees have changed.
func presentPosition(l *core.Lookup, instruments []string) []page.Block {
	v := l.Visit
	var facts page.Facts
	read := func() {
		for _, instrument := range instruments {
			facts = append(facts, page.Fact{Label: heldLabel(v, instrument), Value: v.Show(heldWithUnsettled(l, instrument))})
		}
		facts = append(facts, page.Fact{Label: v.T("可用资金", "Money available"), Value: v.Show(domain.Spendable(domain.OwnMoney(v)))})
	}
	if len(instruments) == 0 || !v.Attempt(read) {
		return nil
	}
	return []page.Block{page.Heading(v.T("账户现状", "Your account now")), facts}
}

func heldLabel(v *core.Visit, instrument string) string {
	return v.T("%v持有量（含待交收）", "%v held, with unsettled trades", instrument)
}

// outlayFacts has an outlay, and the holdings and money that follow. further is the money that the preview leaves out.
func outlayFacts(l *core.Lookup, p *preview.PreviewResponse, o outlay, further tx.Fen, paid, received page.Text) page.Facts {
	v := l.Visit
	facts := page.Facts{{Label: v.T("手续费", "Fees"), Value: v.Show(o.fees)}, {Label: v.Show(paid), Value: v.Show(o.paid)}}
	if o.paid < 0 {
		facts[1] = page.Fact{Label: v.Show(received), Value: v.Show(-o.paid)}
	}
	v.Attempt(func() {
		var standing page.Facts
		add := func(label string, now, after any) {
			standing = append(standing, page.Fact{Label: label, Value: v.Show(after), Note: v.T("现为%v", "Now %v", now)})
		}
		for _, instrument := range slices.Sorted(maps.Keys(o.bought)) {
			held := heldWithUnsettled(l, instrument)
			add(heldLabel(v, instrument), held, held+o.bought[instrument])
		}
		money := domain.Spendable(domain.OwnMoney(v))
		available := core.Find(p.GetChanges(), func(f preview.Figure) bool {
			return f.Name == "available" && f.Party == v.Self.Id
		})
		_, after := available.Values()
		left, changes := after.(tx.Fen)
		if !changes {
			left = money
		}
		add(v.T("可用资金", "Money available"), money, left+further)
		if v.Err == nil {
			facts = append(facts, standing...)
		}
	})
	return facts
}

// heldWithUnsettled is what the own party holds once its trades so far are settled.
func heldWithUnsettled(l *core.Lookup, instrument string) (held tx.Tonnes) {
	if domain.IsCCER(l, instrument) {
		held = core.Find(domain.Credits(l.Visit), func(h tx.ReductionHolding) bool { return h.Batch == instrument }).Tonnes
	} else {
		held = domain.Holding(domain.Holdings(l.Visit, l.Party), instrument).Tonnes
	}
	for _, t := range domain.FindTrades(l, domain.TradingDay(l.Visit)) {
		switch {
		case t.State != tx.TradeRecorded || t.Instrument != instrument:
		case t.Buy.Party == l.Party:
			held += t.Tonnes
		case t.Sell.Party == l.Party:
			held -= t.Tonnes
		}
	}
	return held
}
