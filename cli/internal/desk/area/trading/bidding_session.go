package trading

import (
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
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

func showBiddingSession(v *core.Visit) *page.Page {
	s := biddingSession(v, v.Request.PathValue("session"))
	if s == nil {
		return v.NotFound()
	}
	p, c, bids := &page.Page{Title: biddingName(v, s)}, biddingRulesOn(v, s.Day), biddingOwnBids(v, s)
	p.Styles, p.Scripts = []string{"market.css", "bidding.css"}, []string{"market.js"}
	if s.in(biddingApplied, biddingComing, biddingOpen, biddingCounting) {
		p.Refresh = page.OnNewBlock
	}
	state := append([]page.Block{biddingFigures(v, s)}, biddingSteps(v, s, c)...)
	if s.Concluded {
		state = append(state, &page.Live{ID: "ended", Blocks: biddingResult(v, s, bids)})
	}
	p.Add(marketTabs(v, biddingTab(s.Auction)), &page.Live{ID: "state", Blocks: state})
	terms := &page.Live{ID: "conditions", Blocks: []page.Block{page.Heading(v.T("竞价条件", "Terms")), biddingTerms(v, s, c, bids)}}
	if biddingBuys(v, s) && s.takesBids() {
		p.Add(&page.Columns{Left: []page.Block{biddingTicket(v, s, c)}, Right: []page.Block{terms}})
	} else {
		p.Add(terms)
	}
	history := &page.Live{ID: "history"}
	if len(bids) > 0 || biddingBuys(v, s) && s.in(biddingOpen) {
		history.Blocks = append(history.Blocks, biddingBidsTable(v, s, bids))
	}
	history.Blocks = append(history.Blocks, biddingTimeline(v, s, c))
	p.Add(history)
	return p
}

func biddingFigures(v *core.Visit, s *biddingSale) page.Figures {
	floor := page.Figure{Label: v.T("底价（每吨）", "Floor per tonne"), Value: biddingFloor(v, s)}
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

func biddingTerms(v *core.Visit, s *biddingSale, c *biddingRules, bids []tx.OrderRecord) (facts page.Facts) {
	add := func(zh, en string, value any) {
		facts = append(facts, page.Fact{Label: v.T(zh, en), Value: v.Show(value)})
	}
	if s.Seller == "" {
		add("卖方", "Seller", text("不披露", "Not disclosed"))
	} else {
		add("卖方", "Seller", v.Name(s.Seller))
	}
	add("成交方式", "Pricing", v.Label(s.Mode))
	if s.Auction {
		add("公告文号", "Announcement", s.Document)
	}
	if s.Concluded { // today's parameters and balances say nothing about it
		return facts
	}
	if s.Auction {
		add("每家申报量上限", "Limit per bidder", c.mayBid(s, nil))
	}
	if biddingBuys(v, s) {
		if s.Auction && len(bids) > 0 {
			add("本单位尚可申报", "You may still bid for", c.mayBid(s, bids))
		}
		add("可用资金", "Money to spend", domain.Spendable(domain.OwnMoney(v)))
	}
	return facts
}

// biddingNext says who acts next, or how the sale has ended.
func biddingNext(v *core.Visit, s *biddingSale, c *biddingRules) string {
	switch {
	case s.in(biddingApplied) && biddingByLedger(v):
		return v.T("由交易机构排期，竞价日最早为%v。", "The exchange schedules the session, for %v at the earliest.", c.firstSlot(s.Applied))
	case s.in(biddingApplied):
		return v.T("由交易机构在竞价当日公告，最早为%v。", "The exchange announces the session on its day, %v at the earliest.",
			c.firstAnnouncement(s.Applied))
	case s.awaitsUnits():
		return v.T("卖方须在%v日终前将配额划入交易持仓，否则本场撤销。买方于%v出价。",
			"The seller must have the allowances in its trading holding by the end of %v, or the session is withdrawn. Buyers bid on %v.",
			c.lastFunding(s.Day), biddingSlot(v, s))
	case s.in(biddingComing):
		return v.T("买方于%v出价，须提前备足资金。", "Buyers bid on %v, and need their money deposited by then.", biddingSlot(v, s))
	case s.openOutside() && s.Seller != "" && s.SellReference == "":
		return v.T("卖方尚未申报。交易机构登记其卖出申报后，方可在今日收市前确定结果。",
			"The seller's order is missing. The exchange must register it, and then conclude the session before today's close.")
	case s.openOutside():
		return v.T("买方通过交易机构的系统出价，由交易机构在今日收市前确定结果。",
			"Buyers bid through the exchange's system. The exchange concludes the session before today's close.")
	case s.in(biddingOpen):
		return v.T("买方可在%v前出价或撤回。届时账本按价格优先、时间优先确定结果，并解锁未成交的资金。",
			"Buyers can bid or withdraw until %v. The ledger then picks the winners by price and time, and frees the other bids' money.",
			s.Until)
	case s.in(biddingCounting):
		return v.T("出价已截止，账本正在确定结果。", "Bidding has ended. The ledger is picking the winners.")
	case s.in(biddingNotHeld):
		return biddingMissed(v, s, c.lastNewSlot(s))
	case s.in(biddingUnconcluded):
		return v.T("收市前未确定结果，所有出价已失效。卖方可以重新申请。",
			"The day closed without a conclusion, so all bids have lapsed. The seller can apply again.")
	case s.in(biddingCancelled):
		return v.T("本场已取消，没有成交。", "It was cancelled, and nothing was sold.")
	case s.EndCause != tx.EndCauseUnspecified:
		return v.T("%v，没有成交。", "%v. Nothing was sold.", v.Label(s.EndCause))
	case s.in(biddingWithdrawn):
		return v.T("卖方未能提供配额，本场已撤销。", "The seller could not provide the allowances, so the session was withdrawn.")
	case s.Sold == 0:
		return v.T("本场已结束，没有成交。", "It has ended, and nothing was sold.")
	}
	return v.T("成交部分于竞价日收市后交收，未成交的资金已解锁。",
		"Trades settle after the close of the session's day. The money of losing bids is free again.")
}

func biddingMissed(v *core.Visit, s *biddingSale, last tx.Day) string {
	next := v.T("交易机构可重新排期，最迟为%v。", "The exchange can set a new slot, for %v at the latest.", last)
	if last < v.Head.Day {
		next = v.T("重新排期的期限已过。", "It is too late for a new slot.")
	} else if s.Auction {
		next = v.T("生态环境部可重新排期，最迟为%v。", "The ministry can set a new slot, for %v at the latest.", last)
	}
	return v.JoinSentences(v.T("因%v未举行，所有出价已失效，资金已解锁。",
		"It was not held (%v). All bids have lapsed, and their money is free.", v.Term(s.NotHeld)), next)
}

// biddingSteps shows who acts next, what waits for signatures, and what the reader can do.
func biddingSteps(v *core.Visit, s *biddingSale, c *biddingRules) []page.Block {
	next := &page.Message{Lines: []string{biddingNext(v, s, c)}}
	buttons := biddingButtons(v, ownBiddingActions(v), s)
	if s.Seller == v.Self.Id && s.awaitsUnits() {
		if t, short := biddingFunding(v, biddingOwnSales(v, biddingSchedule(v)))[s.Session]; short {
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
			if r.State == inbox.Open && slices.ContainsFunc(r.Unbooked(), func(op tx.Operation) bool {
				return biddingSubject(form.Content(&op)) == s.Session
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

// biddingAmendments returns the changes that the reader may see, oldest first. Those of an application are confidential.
func biddingAmendments(v *core.Visit, s *biddingSale) (records []tx.CorrectionRecord) {
	if !domain.HasCorrections(v) {
		return nil
	}
	var err error
	if s.Auction || s.Seller == "" {
		records, err = corrected.Public(v.Ctx, v.Client,
			corrections.ListCorrectionsRequest{Kind: "auction,session", Subject: s.Session})
	} else {
		records, err = corrected.OfParty(v.Ctx, v.Client, corrections.ListPartyCorrectionsRequest{Kind: "session", Subject: s.Session})
	}
	v.Fail(err)
	return records
}

func biddingTimeline(v *core.Visit, s *biddingSale, c *biddingRules) *page.Table {
	t, words := v.Table(text("时间线", "Timeline"), text("日期|事项", "Date|Event")), domain.CorrectionWords(v)
	t.Whole = true
	if s.Auction {
		t.Row(s.Applied, v.T("发布公告", "Announced"))
	} else {
		t.Row(s.Applied, v.T("卖方提出申请", "The seller applied"))
	}
	for _, r := range biddingAmendments(v, s) {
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
	if s.Day != 0 && !s.in(biddingCancelled, biddingWithdrawn) {
		bidding := page.Cell{Text: v.T("买方出价", "Buyers bid"), Note: v.Label(s.phase.name)}
		if !s.outside() {
			bidding.Text = v.T("%v–%v买方出价", "Buyers bid from %v to %v", s.From, s.Until)
		}
		t.Row(s.Day, bidding)
	}
	if s.Sold > 0 || s.in(biddingComing, biddingOpen, biddingCounting) {
		t.Row(s.Day, v.T("收市后交收配额和资金", "Allowances and money change hands after the close"))
	}
	return t
}
