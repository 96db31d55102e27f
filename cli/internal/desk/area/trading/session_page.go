package trading

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/node/api/corrections"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func showSession(v *core.Visit) *page.Page {
	s := readSession(v, v.Request.PathValue("session"))
	if s == nil {
		return v.NotFound()
	}
	p, c, bids := &page.Page{Title: s.title(v)}, calendarOn(v, s.Day), ownBids(v, s)
	p.Styles, p.Scripts = []string{"market.css", "bidding.css"}, []string{"market.js"}
	if s.in(phaseApplied, phaseComing, phaseOpen, phaseCounting) {
		p.Refresh = page.OnNewBlock
	}
	state := append([]page.Block{sessionFigures(v, s)}, sessionSteps(v, s, c)...)
	if s.Concluded || s.Seal.GetKeysDue() != 0 {
		state = append(state, live("ended", sessionResult(v, s, bids)...))
	}
	p.Add(marketTabs(v, biddingTab(s.Auction)), live("state", state...))
	terms := live("conditions", page.Heading(v.T("竞价条件", "Terms")), sessionTerms(v, s, c, bids))
	if isBidder(v, s) && s.takesBids() {
		p.Add(columns(bidForm(v, s, c), terms))
	} else {
		p.Add(terms)
	}
	history := live("history")
	if len(bids) > 0 || isBidder(v, s) && s.in(phaseOpen) {
		history.Blocks = append(history.Blocks, bidsTable(v, s, bids))
	}
	history.Blocks = append(history.Blocks, timeline(v, s, c))
	p.Add(history)
	return p
}

func sessionFigures(v *core.Visit, s *session) page.Figures {
	floor := page.Figure{Label: v.T("底价（每吨）", "Floor per tonne"), Value: s.floorText(v)}
	switch {
	case s.Auction:
		floor.Label = v.T("保留价（每吨）", "Reserve per tonne")
	case s.Ceiling > 0:
		floor.Note = v.T("最高%v", "Ceiling %v", s.Ceiling)
	case !s.Concluded:
		floor.Note = v.T("竞价日开市时确定", "Fixed when its day opens")
	}
	day := page.Figure{Label: v.T("竞价日", "Day"), Value: v.Show(s.Day)}
	if s.Until != 0 {
		day.Note = v.T("%v–%v（北京时间）", "%v–%v (Beijing)", s.From, s.Until)
	}
	return page.Figures{
		{Label: v.T("状态", "Status"), Value: v.Label(s.phase.name), Tone: s.phase.tone}, day,
		{Label: v.T("出售数量", "On offer"), Value: v.Show(s.Tonnes), Note: s.Instrument}, floor,
	}
}

func sessionTerms(v *core.Visit, s *session, c *calendar, bids []tx.OrderRecord) (facts page.Facts) {
	add := func(zh, en string, value any) {
		facts = append(facts, page.Fact{Label: v.T(zh, en), Value: v.Show(value)})
	}
	add("卖方", "Seller", cmp.Or(v.Name(s.Seller), v.T("不披露", "Not disclosed")))
	add("成交方式", "Pricing", v.Label(s.Mode))
	if s.Auction {
		add("公告文号", "Announcement", s.Document)
	}
	if s.Concluded || s.Seal.GetKeysDue() != 0 { // today's parameters and balances say nothing about it
		return facts
	}
	if s.Auction {
		add("每家申报量上限", "Limit per bidder", c.shareLeft(s, nil))
	}
	if isBidder(v, s) {
		if s.Auction && len(bids) > 0 {
			add("本单位尚可申报", "You may still bid for", c.shareLeft(s, bids))
		}
		add("可用资金", "Money to spend", spendable(v))
	}
	return facts
}

// nextStep says who acts next, or how the session has ended.
func nextStep(v *core.Visit, s *session, c *calendar) string {
	switch {
	case s.in(phaseApplied) && ledgerRunsBidding(v):
		return v.T("由交易机构排期，竞价日最早为%v。",
			"The exchange schedules the session, for %v at the earliest.", c.firstSlot(s.Applied))
	case s.in(phaseApplied):
		return v.T("由交易机构在竞价当日公告，最早为%v。", "The exchange announces the session on its day, %v at the earliest.",
			c.firstAnnouncement(s.Applied))
	case s.awaitsUnits():
		return v.T("卖方须在%v日终前将配额划入交易持仓，否则本场撤销。买方于%v出价。",
			"The seller must have the allowances in its trading holding by the end of %v, "+
				"or the session is withdrawn. Buyers bid on %v.", c.lastFunding(s.Day), s.slotText(v))
	case s.in(phaseComing):
		return v.T("买方于%v出价，须提前备足资金。", "Buyers bid on %v, and need their money deposited by then.", s.slotText(v))
	case s.openOutside() && s.Seller != "" && s.SellReference == "":
		return v.T("卖方尚未申报。交易机构登记其卖出申报后，方可在今日收市前确定结果。",
			"The seller's order is missing. The exchange must register it, and then conclude the session before today's close.")
	case s.openOutside():
		return v.T("买方通过交易机构的系统出价，由交易机构在今日收市前确定结果。",
			"Buyers bid through the exchange's system. The exchange concludes the session before today's close.")
	case s.in(phaseOpen):
		return v.T("买方可在%v前出价或撤回。届时账本按价格优先、时间优先确定结果，并解锁未成交的资金。",
			"Buyers can bid or withdraw until %v. "+
				"The ledger then picks the winners by price and time, and frees the other bids' money.", s.Until)
	case s.in(phaseCounting) && len(s.Seal.Awaited()) > 0:
		return v.T("出价已截止，不可撤回，待保管方开启。", "Bidding has ended. The bids are final, and await the keepers.")
	case s.in(phaseCounting):
		return v.T("出价已截止，账本正在确定结果。", "Bidding has ended. The ledger is picking the winners.")
	case s.in(phaseNotHeld):
		return explainNotHeld(v, s, c.lastNewSlot(s))
	case s.in(phaseUnconcluded):
		return v.T("收市前未确定结果，所有出价已失效。卖方可以重新申请。",
			"The day closed without a conclusion, so all bids have lapsed. The seller can apply again.")
	case s.in(phaseCancelled):
		return v.T("本场已取消，没有成交。", "It was cancelled, and nothing was sold.")
	case s.EndCause != tx.EndCauseUnspecified:
		return v.T("%v，没有成交。", "%v. Nothing was sold.", v.Label(s.EndCause))
	case s.in(phaseWithdrawn):
		return v.T("卖方未能提供配额，本场已撤销。", "The seller could not provide the allowances, so the session was withdrawn.")
	case s.Sold == 0:
		return v.T("本场已结束，没有成交。", "It has ended, and nothing was sold.")
	}
	return v.T("成交部分于竞价日收市后交收，未成交的资金已解锁。",
		"Trades settle after the close of the session's day. The money of losing bids is free again.")
}

func explainNotHeld(v *core.Visit, s *session, last tx.Day) string {
	next := v.T("交易机构可重新排期，最迟为%v。", "The exchange can set a new slot, for %v at the latest.", last)
	if last < v.Head.Day {
		next = v.T("重新排期的期限已过。", "It is too late for a new slot.")
	} else if s.Auction {
		next = v.T("生态环境部可重新排期，最迟为%v。", "The ministry can set a new slot, for %v at the latest.", last)
	}
	return v.JoinSentences(v.T("因%v未举行，所有出价已失效，资金已解锁。",
		"It was not held (%v). All bids have lapsed, and their money is free.", v.Term(s.NotHeld)), next)
}

// sessionSteps shows who acts next, what waits for signatures, and what the reader can do.
func sessionSteps(v *core.Visit, s *session, c *calendar) []page.Block {
	next := &page.Message{Title: s.keepersText(v), Lines: []string{nextStep(v, s, c)}}
	buttons := sessionButtons(v, ownSessionActions(v), s)
	if s.Seller == v.Self.Id && s.awaitsUnits() {
		if t, short := fundingTasks(v, ownSales(v, readSchedule(v)))[s.Session]; short {
			next.Tone, next.Lines, buttons = page.Waiting, append(next.Lines, t.Detail), append(buttons, t.Link)
		}
	}
	if v.Is(domain.Traders...) && s.openOutside() && s.SellReference == "" { // only its seller sees that order
		order := []any{"side", int(tx.Buy)}
		if s.Seller == v.Self.Id {
			order = []any{"side", int(tx.Sell), "tonnes", int64(s.Tonnes), "price", s.Floor}
		}
		buttons = append(buttons, page.Link{Text: v.Show(orderFileTitle), Primary: true,
			Href: v.Link("market/file", append(order, "kind", int(tx.Bidding), "session", s.Session, "instrument", s.Instrument)...)})
	}
	v.Attempt(func() {
		for _, r := range signing.Requests(v, signing.Briefly).All {
			if r.State == inbox.Open && signing.TakesPart(v, r) {
				r = signing.Whole(v, r)
			}
			if r.State == inbox.Open && slices.ContainsFunc(r.Unbooked(), func(op tx.Operation) bool {
				return sessionNamedBy(form.Content(&op)) == s.Session
			}) {
				next.Tone, next.Links = page.Waiting, append(next.Links, page.Link{Href: signing.RequestLink(v, r),
					Text: v.T("等待签署，尚未生效：%v", "Waits for signatures, and has no effect yet: %v", v.Title(r.Unbooked()))})
			}
		}
	})
	if len(buttons) == 0 {
		return []page.Block{next}
	}
	return []page.Block{next, buttons}
}

// readAmendments returns the changes that the reader may see, oldest first. Those of an application are confidential.
func readAmendments(v *core.Visit, s *session) (records []tx.CorrectionRecord) {
	if !domain.HasCorrections(v) {
		return nil
	}
	var err error
	if s.Auction || s.Seller == "" {
		records, err = corrected.Public(v.Ctx, v.Client,
			corrections.ListCorrectionsRequest{Kind: "auction,session", Subject: s.Session})
	} else {
		records, err = corrected.OfParty(v.Ctx, v.Client,
			corrections.ListPartyCorrectionsRequest{Kind: "session", Subject: s.Session})
	}
	v.Fail(err)
	return records
}

func timeline(v *core.Visit, s *session, c *calendar) *page.Table {
	t, words := v.Table(text("时间线", "Timeline"), text("日期|事项", "Date|Event")), domain.CorrectionTexts(v)
	t.Whole = true
	if s.Auction {
		t.Row(s.Applied, v.T("发布公告", "Announced"))
	} else {
		t.Row(s.Applied, v.T("卖方提出申请", "The seller applied"))
	}
	for _, r := range readAmendments(v, s) {
		var changes []string
		for _, c := range r.Changes {
			changes = append(changes, v.T("%v：%v → %v", "%v: %v → %v",
				term.Capitalize(words.Name(c.Name)), words.Value(c, c.Before), words.Value(c, c.After)))
		}
		r.OriginalDocument = "" // the terms have it
		t.Row(r.Day, page.Cell{Text: strings.Join(changes, "\n"), Note: strings.Join(words.Source(&r), "\n")})
	}
	if s.awaitsUnits() {
		t.Row(c.lastFunding(s.Day), v.T("卖方备足配额的最后一日", "Last day for the seller to provide the allowances"))
	}
	if s.Day != 0 && !s.in(phaseCancelled, phaseWithdrawn) {
		bidding := page.Cell{Text: v.T("买方出价", "Buyers bid"), Note: v.Label(s.phase.name)}
		if !s.outside() {
			bidding.Text = v.T("%v–%v买方出价", "Buyers bid from %v to %v", s.From, s.Until)
		}
		t.Row(s.Day, bidding)
	}
	if s.Sold > 0 || s.in(phaseComing, phaseOpen, phaseCounting) {
		t.Row(s.Day, v.T("收市后交收配额和资金", "Allowances and money change hands after the close"))
	}
	return t
}

func bidForm(v *core.Visit, s *session, c *calendar) *page.Form {
	f := &page.Form{Title: v.T("出价", "Your bid"), Action: sessionLink(v, s.Session), Buttons: v.ContinueButton(),
		Below: []page.Block{bidTotal(v, s, c)}, Fields: []page.Field{
			form.Field[tx.Tonnes](v.Language, "tonnes", core.FieldLabel[tx.Bid](v, "Tonnes")),
			form.Field[tx.Fen](v.Language, "price", core.FieldLabel[tx.Bid](v, "Price")),
		}}
	f.Fields[1].Hint = v.Show(bidEffect)
	f.Fields = append(f.Fields, boundFields(v, s)...)
	if s.Day > v.Head.Day {
		f.Title, f.Search = v.T("试算所需资金", "Work out the money you need"), true
		f.Buttons = []page.Button{{Label: v.T("试算", "Calculate"), Secondary: true}}
	}
	return f
}

// bidTotal computes the money that the entered bid would lock, and warns of the limits that it breaks.
func bidTotal(v *core.Visit, s *session, c *calendar) *page.OrderTotal {
	total := &page.OrderTotal{Source: sessionLink(v, s.Session) + "/total"}
	bid := tx.Pick{Price: core.TypedSoFar[tx.Fen](v, "price"), Tonnes: core.TypedSoFar[tx.Tonnes](v, "tonnes")}
	if bid.Price <= 0 || bid.Tonnes <= 0 {
		total.Prompt = v.T("填写数量和出价后，这里显示须锁定的资金。",
			"Enter a quantity and a price to see the money that the bid locks.")
		return total
	}
	rate := waiveInAuction(listing{}.feeRate(c.parameters, tx.Buy), s.Auction)
	locked := addOrderSum(v, total, tx.Buy, rate, bid)
	total.Sum.Label = v.T("最多支付", "You pay at most")
	if v.In.Failed() { // the fields have their errors
		return total
	}
	bounds, advice := bid, ""
	if s.Seal != nil {
		proposed := api.ProposeBounds(&s.BiddingSession, &tx.Bid{Price: bid.Price, Tonnes: bid.Tonnes})
		bounds.Price = cmp.Or(core.TypedSoFar[tx.Fen](v, "max-price"), proposed.Price)
		bounds.Tonnes = cmp.Or(core.TypedSoFar[tx.Tonnes](v, "max-tonnes"), proposed.Tonnes)
		total.Below, locked = boundFacts(v, rate, bounds)
		advice = v.T("%v", " %v", lowerBounds)
	}
	if money := spendable(v); locked > money {
		total.Warn(v.T("可用资金还差%v。", "You are %v short.", locked-money) + advice)
	}
	if s.Auction {
		if left := c.shareLeft(s, ownBids(v, s)); bounds.Tonnes > left {
			total.Warn(v.T("本单位尚可申报%v。请减少数量，或先撤回已有出价。",
				"You may still bid for %v. Enter less, or first withdraw a bid.", left) + advice)
		}
	} else if bid.Tonnes > s.Tonnes {
		total.Warn(v.T("本场仅出售%v，请减少数量。", "Only %v are on offer. Enter less.", s.Tonnes))
	}
	if bid.Price < s.Floor {
		total.Warn(v.T("每吨出价不得低于%v。", "Bid at least %v a tonne.", s.Floor))
	} else if s.Ceiling > 0 && bid.Price > s.Ceiling {
		total.Warn(v.T("每吨出价不得高于%v。", "Bid at most %v a tonne.", s.Ceiling))
	}
	return total
}

func waiveInAuction(fee rule.Share, auction bool) rule.Share {
	if auction {
		return rule.Share{Denominator: 1}
	}
	return fee
}

// boundFacts shows the bounds of a sealed bid, and the money that they lock. A session has no ceiling before its day.
func boundFacts(v *core.Visit, rate rule.Share, bounds tx.Pick) (_ page.Facts, locked tx.Fen) {
	label := v.T("开启前锁定资金", "Locked until opened")
	sum, _ := sumOrder(rate, bounds)
	if sum.amount <= 0 {
		return page.Facts{{Label: label, Value: v.T("取决于单价上限", "Depends on the price bound")}}, 0
	}
	return page.Facts{
		{Label: v.T("上限（运营方可见）", "Bounds that operators see"), Value: v.T("%v×%v", "%v at %v", bounds.Tonnes, bounds.Price)},
		{Label: label, Value: v.Show(sum.amount + sum.fee)},
	}, sum.amount + sum.fee
}

func showBidTotal(v *core.Visit) *page.Page {
	s := readSession(v, v.Request.PathValue("session"))
	if s == nil {
		return v.NotFound()
	}
	return totalPage(v, bidTotal(v, s, calendarOn(v, s.Day)))
}

func submitBid(v *core.Visit) {
	s := readSession(v, v.Request.PathValue("session"))
	if s == nil || !isBidder(v, s) {
		v.NotFound()
		return
	}
	bid := tx.Bid{Session: s.Session, Tonnes: form.Get[tx.Tonnes](v.In, "tonnes"), Price: form.Get[tx.Fen](v.In, "price")}
	signing.ProposeWith(v, func(no *tx.Rejection) {
		if no.Reason == tx.OutsideHours {
			v.In.Fail("", "现在不能在此出价。%v", "You cannot bid here now. %v", nextStep(v, s, calendarOn(v, s.Day)))
		}
	}, sealBid(v, bid))
}

func isBidder(v *core.Visit, s *session) bool {
	return v.Is(domain.Traders...) && s.Seller != v.Self.Id
}

// ownBids returns the party's bids. While the session runs, its page reloads with every block, so only open ones are read.
func ownBids(v *core.Visit, s *session) []tx.OrderRecord {
	if !isBidder(v, s) || s.in(phaseComing) {
		return nil
	}
	read := domain.OwnOrders
	if s.in(phaseOpen) {
		read = domain.OpenOrders
	}
	bids := slices.DeleteFunc(read(v), func(o tx.OrderRecord) bool { return o.Session != s.Session })
	slices.SortFunc(bids, func(a, b tx.OrderRecord) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Number, b.Number))
	})
	return bids
}

// shareLeft returns the tonnes for which a bidder in an auction may still bid.
func (c *calendar) shareLeft(s *session, bids []tx.OrderRecord) tx.Tonnes {
	left := tx.Tonnes(domain.ParameterShare(c.parameters["auction.share"]).Of(int64(s.Tonnes)))
	for _, o := range bids {
		if o.State == tx.OrderOpen {
			left -= o.Quantity
		}
	}
	return left
}

func bidsTable(v *core.Visit, s *session, bids []tx.OrderRecord) *page.Table {
	t := v.Table(text("我的出价", "Your bids"),
		text("时间|出价（元/吨）|数量（吨）|成交（吨）|状态", "Time|Bid (yuan/t)|Tonnes|Won (t)|Status"))
	t.Empty = v.T("尚未出价。请在竞价结束前填写数量和出价。",
		"No bid yet. Enter a quantity and a price before the slot ends.")
	for _, o := range bids {
		status := page.Tag(v.T("未成交", "Not won"), "")
		switch {
		case o.State == tx.OrderOpen && s.Seal.GetKeysDue() != 0:
			status = page.Tag(v.T("不可撤回", "Final"), page.Waiting)
		case o.State == tx.OrderOpen && s.Seal != nil && !o.Sealed:
			status = page.Tag(v.T("已申报", "Placed"), page.Waiting)
		case o.State == tx.OrderOpen:
			status = page.Tag(v.T("已密封", "Sealed"), page.Waiting)
			if s.in(phaseOpen) && o.Direct {
				status.Links = []page.Link{{Text: v.T("撤回", "Withdraw"), Href: v.Action("WithdrawOrder", "Reference", o.Reference)}}
			}
		case o.State == tx.OrderFilled:
			status = page.Tag(v.T("全部成交", "Won"), page.Good)
		case o.Filled > 0:
			status = page.Tag(v.T("部分成交", "Partly won"), page.Good)
		case o.EndCause != tx.EndCauseUnspecified:
			status = v.StateTag(o.EndCause, page.Bad)
		case o.State == tx.OrderWithdrawn || !s.in(phaseConcluded) || o.Direct && o.Time < s.Day.At(s.From):
			status = v.StateTag(o.State, "") // it did not compete
		}
		status.Note = boundsNote(v, &o)
		if o.EndCause == tx.EndedAsVoid {
			status.Note += v.T("。密文无法开启，或真实条件超出上限、低于底价",
				". It did not open, or broke its bounds or the floor")
		} else if !o.Sealed && len(o.Commitment) > 0 {
			status.Note = v.Label(tx.EventOpened)
		} else if !o.Sealed && s.Seal != nil {
			status.Note = v.T("未加密，运营方可见", "Not encrypted: operators can read it")
		}
		var when any = o.Time
		if o.Time == 0 {
			when = o.Day
		}
		t.Row(when, o.LimitPrice, o.Quantity, o.Filled, status)
	}
	return t
}

// boundsNote marks an order whose figures are only bounds, and adds its true terms if the desk's person has them.
func boundsNote(v *core.Visit, o *tx.OrderRecord) string {
	if !o.Sealed {
		return ""
	} else if terms, known := domain.BidTerms(v, o.Reference, o.Commitment); known {
		return v.T("所列量价为上限。真实条件：%v，每吨%v", "Figures are bounds. True terms: %v at %v", terms.Tonnes, terms.Price)
	}
	return v.T("所列量价为加密申报的上限", "Figures are bounds of a sealed bid")
}

// sessionTrades returns a session's trades that the reader may see. Those of an outside exchange name only their orders.
func sessionTrades(v *core.Visit, s *session, bids []tx.OrderRecord) []tx.TradeRecord {
	return slices.DeleteFunc(domain.OwnTrades(v, s.Day), func(t tx.TradeRecord) bool {
		sold := s.SellReference != "" && t.Sell.Party == s.Seller && t.Sell.Reference == s.SellReference
		won := slices.ContainsFunc(bids, func(o tx.OrderRecord) bool {
			return t.Buy.Party == o.Party && t.Buy.Reference == o.Reference
		})
		return t.Session != s.Session && !sold && !won
	})
}

func sessionResult(v *core.Visit, s *session, bids []tx.OrderRecord) []page.Block {
	if !s.in(phaseConcluded) || s.Sold == 0 {
		return nil
	}
	figures := page.Figures{
		{Label: v.T("成交量", "Sold"), Value: v.Show(s.Sold)}, {Label: v.T("未售出", "Unsold"), Value: v.Show(s.Tonnes - s.Sold)},
	}
	if listed := core.Find(readSchedule(v), func(o *session) bool { return o.Session == s.Session }); listed != nil {
		figures = append(figures, page.Figure{Label: v.T("成交价（每吨）", "Price per tonne"), Value: listed.priceText(v)},
			page.Figure{Label: v.T("成交金额", "Amount"), Value: v.Show(listed.result.Amount)})
	}
	blocks := []page.Block{page.Heading(v.T("竞价结果", "Result")), figures}
	if trades := sessionTrades(v, s, bids); len(trades) > 0 {
		blocks = append(blocks, sessionTradesTable(v, s, trades))
	}
	return blocks
}

// sessionTradesTable shows a trader its own fees, and others those of both sides.
func sessionTradesTable(v *core.Visit, s *session, trades []tx.TradeRecord) *page.Table {
	title := text("成交明细", "Trades")
	if v.Is(domain.Traders...) {
		title = text("我的成交", "Your trades")
	}
	t := v.Table(title, text("买方|数量（吨）|价格（元/吨）|金额（元）|手续费（元）|状态",
		"Buyer|Tonnes|Price (yuan/t)|Amount (yuan)|Fees (yuan)|Status"))
	var tonnes tx.Tonnes
	var amount, fees tx.Fen
	for _, trade := range trades {
		fee := trade.BuyFee + trade.SellFee
		if isBidder(v, s) {
			fee = trade.BuyFee
		} else if s.Seller == v.Self.Id {
			fee = trade.SellFee
		}
		t.Row(v.Name(trade.Buy.Party), trade.Tonnes, trade.Price, trade.Amount, fee,
			v.StateTag(trade.State, tradeTones[trade.State]))
		tonnes, amount, fees = tonnes+trade.Tonnes, amount+trade.Amount, fees+fee
	}
	if len(trades) > 1 {
		t.Total(v.T("合计", "Total"), tonnes, "", amount, fees, "")
	}
	return v.Downloadable("trades", t)
}
