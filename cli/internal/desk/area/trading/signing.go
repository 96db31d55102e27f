package trading

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// combineOrder identifies a listed order by its terms. The variant is the limit price, which picks do not state.
func combineOrder(operations []tx.Operation) (key, limit string) {
	o, ok := domain.ListedOrderOf(operations)
	if !ok {
		return "", ""
	}
	if o.Kind != taking.Picked && o.Price != 0 {
		limit = o.Price.String()
	}
	return fmt.Sprintln(o.Day, o.Instrument, o.Side, o.Tonnes), limit
}

// sideVerb returns an Action.VerbOf that puts an order's side into a format.
func sideVerb(zh, en string) func(page.Language, *tx.Operation) string {
	return func(l page.Language, op *tx.Operation) string { return l.T(zh, en, l.Term(taking.TermsOf(op).Side)) }
}

func orderEnded(l *core.Lookup, op *tx.Operation) bool {
	o := findOrder(l, l.Party, *op.OrderReference())
	return o.Filled == 0 && (o.State == tx.OrderWithdrawn || o.State == tx.OrderLapsed && o.Session != "")
}

func sessionEnded(l *core.Lookup, op *tx.Operation) bool {
	s := newSession(l.Visit, findSession(l, sessionNamedBy(form.Content(op))))
	return s.Sold == 0 && s.in(phaseCancelled, phaseWithdrawn, phaseUnconcluded, phaseConcluded)
}

// crossedOrders finds an order of the party that would buy at or above the price at which the party sells.
func crossedOrders(v *core.Visit, d *draft.Draft) []*page.Message {
	operations := signing.Effective(d)
	m := &page.Message{Tone: page.Bad, Title: v.T("本单位的买价不低于卖价。", "You would bid at least as much as you ask.")}
	o, ok := domain.ListedOrderOf(v.Catalog.Principal(operations))
	if !ok || !slices.ContainsFunc(operations, func(op tx.Operation) bool { return op.GetPlaceOrder() != nil }) {
		return nil
	}
	for _, own := range domain.OpenOrders(v) {
		if own.Kind == tx.Listed && own.Instrument == o.Instrument && own.Side != o.Side &&
			(own.Side == tx.Buy && own.LimitPrice >= o.Price || own.Side == tx.Sell && own.LimitPrice <= o.Price) {
			m.Lines = []string{v.T(
				"此申报与本单位%v的反向申报价格交叉。两者不会相互成交，他人却可两边摘牌，赚取差价。",
				"This crosses your own order at %v. The two do not trade with each other, but others can take both at your cost.",
				own.LimitPrice)}
			m.Links = []page.Link{withdrawalLink(v, own.Reference)}
			return []*page.Message{m}
		}
	}
	return nil
}

// orderRemedies tell a trader what to do about a refused order.
var orderRemedies = map[tx.Reason]page.Text{
	tx.OrderNotOpen: text("该申报已成交或已撤销。请按当前盘口重新办理。",
		"That order has traded or was withdrawn. Start again from the present book."),
	tx.OrderOverfilled: text("请按该申报的剩余数量重新申报。", "Order again, for what is left of that order."),
	tx.BetterPriceStands: text("请先与该价位的申报成交（属本单位的请撤单），或修改限价。",
		"First take the orders at that price, or withdraw them if they are yours. Or change your limit."),
	tx.SameGroup:       text("请选择本集团以外的申报。", "Choose an order from outside your group."),
	tx.ListedTooLarge:  text("请改用大宗协议，或分笔申报。", "Use a block trade, or several smaller orders."),
	tx.BlockTooSmall:   text("较小的数量请用挂牌协议交易。", "Use a listed order for this quantity."),
	tx.PriceOutOfLimit: text("请填写范围内的价格。", "Enter a price within the range."),
	tx.HoldingLimit:    text("请减少数量，或撤销未成交的买入申报。", "Lower the quantity, or withdraw an open buy order."),
	tx.OrderWrongDay: text("申报仅在其交易日有效，请重新申报。",
		"An order is valid only on its trading day. Enter a new one."),
	tx.OwnOrderCrossed: text("也可以修改价格，使两笔申报不再交叉。", "Or change your price, so that the two do not meet."),
	tx.LapseTimePassed: text("不填失效时间的申报在收市时失效。", "Without a time, the order lapses at the close."),
	tx.OrderProtected: text("请届时重试，或以不与该申报成交的价格挂牌。",
		"Try again then, or place an order at a price that does not reach that one."),
	tx.TradingSuspended:      suspendedAdvice,
	tx.WrongEngine:           outsideMatching,
	tx.ReceivableOutstanding: text("请先退回多发的配额。", "First hand back what was allocated in excess."),
}

func addRemedy(v *core.Visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	say := func(zh, en string, values ...any) { m.Lines = append(m.Lines, v.T(zh, en, values...)) }
	if advice, ok := orderRemedies[no.Reason]; ok && v.Is(domain.Holders...) {
		say(advice.ZH, advice.EN)
	}
	if op.GetSealedBid() != nil && bidterms.CausedByBounds(no.Reason, no.Subject) {
		say(lowerBounds.ZH, lowerBounds.EN)
	}
	switch no.Reason {
	case tx.BookTooThin:
		if taking.TermsOf(op).Partial && m.Title == v.Label(no.Reason) { // that title advises a partial fill
			m.Title = v.T("该价格内没有可摘牌的申报", "The book has nothing for you at this price")
		}
	case tx.DayNotOpen, tx.OutsideHours:
		say("请在交易时间内重试。", "Try again during trading hours.")
	case tx.NothingChanged:
		defer v.Tolerate()()
		operations := []tx.Operation{*op}
		if id, ok := signing.PreparedID(op); ok {
			for _, p := range signing.Prepared(v, id[:]) {
				operations = p.Operations
			}
		}
		explainFutileSuspension(v, m, operations)
	case tx.SameParty:
		if strings.HasPrefix(no.Subject, "order ") {
			say("这是本单位自己的申报。请撤单，或选择其他申报。", "That order is your own. Withdraw it, or choose another.")
		}
	}
}

func referToOffer(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所接受的报价", "The offer")
	if side, other := acceptance(r.Lookup, op.GetAcceptBlock()); side != 0 {
		r.Side = side
		r.Fact("本方买卖方向", "Your side", r.Visit.Label(side))
		r.Fact("对手方", "Counterparty", cmp.Or(r.Account(other), r.Visit.T("成交前不披露", "Not disclosed before the trade")))
	}
}

func referToOrder(r *core.Referent, op *tx.Operation) {
	trader := cmp.Or(op.GetRemoveOrder().GetParty(), r.Party)
	order := findOrder(r.Lookup, trader, signed.Get[string](form.Message(op), "Reference"))
	r.Title = r.Visit.T("所涉申报", "The order")
	if order.Reference != "" {
		r.Side, r.Tonnes = order.Side, order.Quantity-order.Filled
		r.Fact("买卖方向", "Side", r.Visit.Label(order.Side))
		r.Vintage(order.Instrument)
		r.Fact("价格", "Price", order.LimitPrice)
		r.Fact("已成交", "Traded", order.Filled)
		r.Fact("未成交", "Not traded", r.Tonnes)
	}
	if order.Sealed {
		r.Tonnes = 0 // the page's title must not state a bound
		r.Fact("加密申报", "Sealed to keepers", boundsNote(r.Visit, &order))
	}
}

func referToSession(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉竞价场次", "The session")
	if s := findSession(r.Lookup, signed.Get[string](form.Message(op), "Session")); s.Session != "" {
		if !s.Auction {
			r.Holder = s.Seller
		}
		r.Fact("卖方", "Seller", r.Account(s.Seller))
		r.Vintage(s.Instrument)
		r.Fact("出售数量", "On offer", s.Tonnes)
		r.Fact("成交方式", "Pricing", r.Visit.Label(s.Mode))
		r.Fact("竞价日", "Day", s.Day)
		if s.Floor > 0 {
			r.Fact("底价", "Floor price", s.Floor)
		}
	}
}

// acceptance returns the side that the sender takes, and the other party if the ledger discloses it.
func acceptance(l *core.Lookup, o *tx.AcceptBlock) (side tx.Side, other string) {
	for _, t := range domain.FindTrades(l, o.Day) { // an accepted offer is no longer listed
		if t.Buy.Party == l.Party && t.Buy.Reference == o.Reference {
			return tx.Buy, t.Sell.Party
		} else if t.Sell.Party == l.Party && t.Sell.Reference == o.Reference {
			return tx.Sell, t.Buy.Party
		}
	}
	offers := core.Remembered(l, o.Instrument, func() ([]tx.BulkOffer, error) {
		return domain.BlockOffers(l.Visit, o.Instrument), nil
	})
	offer := core.Find(offers, func(b tx.BulkOffer) bool { return b.Order == o.Order })
	if offer.Order != 0 && o.Day == domain.TradingDay(l.Visit) {
		return offer.Side.Opposite(), offer.Party
	}
	return 0, ""
}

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

// afterSettlement shows the fills of the party's orders in a preview, and what the orders cost or bring once they are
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
		if op.OrderReference() == nil || op.GetSealedBid() != nil || l.Party != v.Self.Id {
			continue
		}
		order := core.Find(p.GetOrders(), func(o tx.ReceiptOrder) bool {
			return o.Reference == *op.OrderReference() && o.Party == v.Self.Id
		})
		m := form.Message(&op)
		instrument, side := signed.Get[string](m, "Instrument"), signed.Get[tx.Side](m, "Side")
		var s tx.BiddingSession
		if o := op.GetAcceptBlock(); o != nil {
			side, _ = acceptance(l, o)
		} else if o := op.GetBid(); o != nil {
			s = findSession(l, o.Session)
			instrument, side = s.Instrument, tx.Buy
		}
		rate := waiveInAuction(listing{ccer: isCCER(l, instrument)}.feeRate(domain.FindParameters(l), side), s.Auction)
		limit := tx.Pick{Tonnes: signed.Get[tx.Tonnes](m, "Tonnes"), Price: signed.Get[tx.Fen](m, "Price")}
		most, _ := sumOrder(rate, append(slices.Clone(op.GetTakeOrders().GetPicks()), limit)...)
		for _, pick := range op.GetTakeOrders().GetPicks() {
			limit.Tonnes += pick.Tonnes
		}
		sum, _ := sumOrder(rate, tx.Pick{Tonnes: order.Remaining, Price: limit.Price})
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
	const maxOpenFills = 3 // more would push the page's end off a laptop's screen
	var traded []page.Block
	if len(fills.Rows) > maxOpenFills {
		traded = append(traded, &page.Fold{Label: fills.Title, Blocks: []page.Block{fills}, Printed: true})
	} else if len(fills.Rows) > 0 {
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
	expected := []page.Block{page.Heading(v.Show(title)), outlayFacts(l, p, now, awaited, paid, received)}
	if differs {
		expected = []page.Block{&page.Columns{Left: blocks, Right: expected}}
	}
	if staysOpen {
		expected = append(expected, page.Paragraph(v.T("未成交部分按所列价格全部成交计算。",
			"This assumes that what stays open trades in full, at its price.")))
	}
	return append(expected, traded...)
}

// presentPosition replaces the forecast on a receipt, which can be opened when the order and the fees have changed.
func presentPosition(l *core.Lookup, instruments []string) []page.Block {
	v := l.Visit
	var facts page.Facts
	read := func() {
		for _, instrument := range instruments {
			facts = append(facts, page.Fact{Label: heldLabel(v, instrument), Value: v.Show(heldWithUnsettled(l, instrument))})
		}
		facts = append(facts, page.Fact{Label: v.T("可用资金", "Money available"), Value: v.Show(spendable(v))})
	}
	if len(instruments) == 0 || !v.Attempt(read) {
		return nil
	}
	return []page.Block{page.Heading(v.T("账户现状", "Your account now")), facts}
}

func heldLabel(v *core.Visit, instrument string) string {
	return v.T("%v持有量（含待交收）", "%v held, with unsettled trades", instrument)
}

// outlayFacts shows an outlay, and the resulting holdings and money. further is the money that the preview leaves out.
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
		money := spendable(v)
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

// heldWithUnsettled returns what the party will hold once its trades so far are settled.
func heldWithUnsettled(l *core.Lookup, instrument string) (held tx.Tonnes) {
	if isCCER(l, instrument) {
		held = core.Find(domain.OwnCCER(l.Visit), func(h tx.ReductionHolding) bool { return h.Batch == instrument }).Tonnes
	} else {
		held = domain.HoldingOf(domain.Holdings(l.Visit, l.Party), instrument).Tonnes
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

// findOrder returns a party's order. Its Reference is empty if it cannot be read.
func findOrder(l *core.Lookup, party, reference string) tx.OrderRecord {
	if l.ManyOrders && party == l.Visit.Self.Id {
		return core.Remembered(l, party, func() (map[string]tx.OrderRecord, error) {
			all := map[string]tx.OrderRecord{}
			for _, o := range domain.OwnOrders(l.Visit) {
				all[o.Reference] = o
			}
			return all, nil
		})[reference]
	}
	return core.Fetch(l, l.Visit.Client.GetOrder, &api.GetOrderRequest{Party: party, Reference: reference}).GetOrder()
}

func findSession(l *core.Lookup, name string) tx.BiddingSession {
	return core.Fetch(l, l.Visit.Client.GetSession, &api.GetSessionRequest{Session: name}).GetSession()
}
