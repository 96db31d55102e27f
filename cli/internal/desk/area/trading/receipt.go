package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/openorders"
	"carbonledger/internal/protection"
	"carbonledger/tx"
)

// warnOfOpenOrders warns that orders may still be open if a withdrawal of all orders may have been booked earlier.
func warnOfOpenOrders(o *core.Receipt, done []tx.Operation) {
	v, m := o.Visit, o.Repetition
	if m == nil {
		return
	}
	open, known := ordersOpen(o, done)
	switch {
	case open && o.Earlier:
		m.Tone, m.Lines = page.Bad, []string{v.T("仍有未成交申报，本次未撤销任何申报。如需撤销，请重新发起撤单。",
			"Orders are open, and this withdrew nothing now. To end them, sign a new withdrawal.")}
	case open:
		m.Lines = []string{v.T("仍有未成交申报。如需撤销，请重新发起撤单。",
			"Orders are open. To end them, sign a new withdrawal.")}
	case !known:
		m.Lines = []string{v.T("未能核对是否仍有未成交申报。", "The desk could not check whether orders are open.")}
	}
	if open && v.Is(domain.Traders...) {
		m.Lines = append(m.Lines, finalBids(o)...)
	}
}

// ordersOpen reports whether orders are open that the operations would end if they were new. An exchange sees its market.
func ordersOpen(o *core.Receipt, done []tx.Operation) (open, known bool) {
	known = true
	open = slices.ContainsFunc(done, func(op tx.Operation) bool {
		trader, ends := protection.EndsOrdersOf(&op, o.Party)
		if !ends {
			return false
		}
		found, err := openorders.Any(o.Visit.Ctx, o.Visit.Client, trader, op.GetWithdrawAllOrders())
		known = known && err == nil && o.Party == o.Visit.Self.Id
		return known && found
	})
	return open, known
}

// reportSession adds to a receipt the state of the session that an operation concerns.
func reportSession(o *core.Receipt, op *tx.Operation) {
	v, name := o.Visit, sessionNamedBy(form.Content(op))
	if m := op.GetWithdrawOrder(); m != nil {
		name = findOrder(o.Lookup, o.Party, m.Reference).Session
	}
	if name == "" || !v.Is(biddingRoles...) {
		return
	}
	o.Links = slices.Insert(o.Links, 0, page.Link{Text: v.T("查看场次%v", "Go to session %v", name), Href: sessionLink(v, name)})
	if record := findSession(o.Lookup, name); record.Session != "" {
		var next string
		if v.Attempt(func() { next = nextStep(v, newSession(v, record), calendarOn(v, record.Day)) }) {
			o.Steps = core.AppendNew(o.Steps, next)
		}
	}
}

func reportConclusion(o *core.Receipt, op *tx.Operation) {
	if s := findSession(o.Lookup, op.GetConcludeBidding().Session); s.Session == "" {
		o.Unread()
	} else {
		o.Result("本场成交%v。", "%v were sold in this session.", s.Sold)
	}
	reportSession(o, op)
}

// reportOrders adds up what has traded and what rests. Receipts have the figures, unless an approval placed the orders.
func reportOrders(o *core.Receipt, done []tx.Operation) {
	booked := map[string]tx.ReceiptOrder{}
	for _, part := range o.Draft.Parts {
		for _, order := range part.Receipt.GetOrders() {
			booked[order.Reference] = order
		}
	}
	var asked signing.Total
	var traded, open tx.Tonnes
	var fills []tx.Fill
	units := o.Visit.T("配额", "allowances")
	for i := range done {
		reference := done[i].OrderReference()
		if reference == nil || done[i].GetSealedBid() != nil { // its figures are only bounds
			continue
		}
		order, ok := booked[*reference]
		if !ok {
			record := findOrder(o.Lookup, o.Party, *reference)
			order.Filled = record.Filled
			if record.Reference == "" {
				o.Unread()
				return
			} else if record.State == tx.OrderOpen {
				order.Remaining = record.Quantity - record.Filled
			}
		}
		asked.Add(o.Visit, &done[i])
		traded, open = traded+order.Filled, open+order.Remaining
		fills = append(fills, order.Fills...)
		instrument := signed.Get[string](form.Message(&done[i]), "Instrument")
		if instrument != "" && isCCER(o.Lookup, instrument) { // a bid names only its session
			units = "CCER"
		}
		if instrument != "" && o.Visit.Is(domain.Holders...) {
			o.Link(o.Visit.T("返回交易", "Back to trading"), o.Visit.Link("market", "instrument", instrument))
		}
	}
	dropped := tx.Tonnes(asked.Tonnes.Int64()) - traded - open
	if traded > 0 {
		if open+dropped > 0 {
			o.SetTitle("部分成交", "Partly traded")
		}
		o.SetTitle("已成交", "Traded")
		if amount, fees := sumFills(fills); amount > 0 {
			o.Result("已成交%v，成交金额%v，手续费%v。", "%v traded for %v. Fees: %v.", traded, amount, fees)
		} else {
			o.Result("已成交%v。", "%v traded.", traded)
		}
		o.Step("%v和资金在今日收市后交收。", "The %v and the money change hands after today's close.", units)
	}
	if open > 0 {
		o.SetTitle("申报已登记", "Order placed")
		o.Result("%v已申报，尚未成交。", "%v placed, and not yet traded.", open)
		o.Step("未成交部分的资金或%v已锁定，直至成交、撤单或失效（最迟在收市时）。",
			"The order's money or %v are locked until it trades, you withdraw it, or it lapses, at the close at the latest.", units)
	}
	if dropped > 0 {
		o.Result("%v未成交，也不再挂单。", "%v did not trade, and no order is open for them.", dropped)
	}
}

func reportReconciliation(o *core.Receipt, op *tx.Operation) {
	day := op.GetReconcile().Day
	switch s := domain.VenueOf(o.Record(o.Party).Role).PartOf(signing.FindSettlement(o.Lookup, day)); {
	case s.Day == 0:
		o.Unread()
	case s.Reconciled:
		o.Result("%v%v对账一致。", "The statements for %v agree in the %v.", day, s.Venue.Name)
	default:
		o.Result("%v对账不一致，差异%v项。", "The statements for %v do not agree. Differences: %v.", day, len(s.Breaks))
		o.Step("请%v或结算银行更正对账单，然后重新对账。",
			"Have the %v or the bank correct its statement, and reconcile again.", o.Visit.Term(s.Venue.Exchange))
	}
}
