package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

var (
	// biddingOverseers have no trading page.
	biddingOverseers = []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}
	biddingRoles     = core.With(core.With(domain.Traders, tx.Exchange), biddingOverseers...)
)

func biddingTab(auction bool) string {
	if auction {
		return "bidding/auctions"
	}
	return "bidding"
}

func showBidding(v *core.Visit) *page.Page {
	if wanted := parse.Trim(parse.Fold(v.In.Values.Get("session"))); wanted != "" {
		if s := readSession(v, wanted); s != nil {
			v.Redirect(sessionLink(v, s.Session))
			return nil
		}
		v.In.Fail("session", "没有这一场次，请核对公告中的编号。",
			"There is no such session. Check the number in its announcement.")
	}
	p := &page.Page{Title: v.T("单向竞价", "Bidding")}
	p.Add(marketTabs(v, "bidding"),
		page.Paragraph(v.T("一家卖方出售配额，买方密封出价，按价格优先、时间优先成交。",
			"One seller offers allowances for sealed bids. The highest bids win, and at one price the earliest.")))
	if v.MayAsk("ApplyBidding") {
		p.Add(page.Buttons{{Text: v.T("申请竞价出售", "Apply to sell"), Href: v.Action("ApplyBidding")}})
	}
	if waiting := readApplications(v); len(waiting) > 0 || v.Is(tx.Exchange) || v.In.Values.Has(core.DownloadKey) {
		p.Add(applicationsTable(v, waiting))
	}
	outside, complete := outsideSessions(v)
	if !complete {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.Show(sessionsIncomplete)})
	}
	p.Add(sessionTables(v, append(readSchedule(v), outside...), false)...)
	p.Add(&page.Form{Title: v.T("查找其他场次或已结束的申请", "Find another session or a past application"), Search: true,
		Fields:  []page.Field{{Name: "session", Label: v.T("场次编号", "Session number")}},
		Buttons: []page.Button{{Label: v.T("查找", "Find"), Secondary: true}}})
	return p
}

func showAuctions(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("有偿分配拍卖", "Auctions")}
	p.Add(marketTabs(v, "bidding/auctions"), page.Paragraph(v.T(
		"生态环境部拍卖新发配额。买方密封出价，统一按最低中标价成交，不收手续费。",
		"The ministry offers new allowances for sealed bids. All winners pay the lowest winning bid, and no fees.")))
	if !ledgerRunsBidding(v) {
		p.Add(&page.Message{Title: v.T(
			"拍卖只能在由账本组织竞价的交易日举行。本网络目前由交易机构的系统组织竞价。",
			"An auction needs a day on which the ledger runs bidding. At present the exchange's own system does.")})
	}
	if v.MayAsk("AnnounceAuction") {
		p.Add(page.Buttons{{Text: v.T("公告拍卖", "Announce an auction"), Href: v.Action("AnnounceAuction"), Primary: true}})
	}
	p.Add(sessionTables(v, readSchedule(v), true)...)
	p.Add(domain.Caps(v)...)
	return p
}

func applicationsTable(v *core.Visit, waiting []*session) *page.Table {
	t := v.Table(text("待交易机构处理的申请", "Applications that wait for the exchange"), text(
		"场次|出售方|品种|数量（吨）|申请日|有效期至|办理", "Session|Seller|Vintage|Tonnes|Applied|Valid until|Action"))
	t.Empty = v.T("没有待处理的申请。卖方申请后，由交易机构在此排期。",
		"No application waits. Once a seller applies, the exchange sets its day here.")
	actions := ownSessionActions(v)
	for _, s := range waiting {
		var next any
		if buttons := sessionButtons(v, actions, s); len(buttons) > 0 {
			next = buttons[0]
		}
		t.Row(page.Link{Text: s.Session, Href: sessionLink(v, s.Session)}, v.CompanyCell(s.Seller), s.Instrument, s.Tonnes,
			s.Applied, s.ValidUntil, next)
	}
	return t
}

// sessionTables lists the coming sessions or auctions, earliest first, and the past ones, latest first.
func sessionTables(v *core.Visit, all []*session, auctions bool) []page.Block {
	coming := v.Table(text("进行中和即将举行", "Open and coming"),
		text("场次|状态|竞价时段|品种|数量（吨）|底价", "Session|Status|Slot|Vintage|Tonnes|Floor"))
	coming.Empty = v.T("暂无场次。公告后可在此查看条件，并在竞价时段内出价。",
		"None is announced. Once one is, open it here for its terms and for bidding.")
	past := v.Table(text("历史场次", "Past sessions"),
		text("场次|状态|竞价日|品种|数量（吨）|成交量（吨）|成交价", "Session|Status|Day|Vintage|Tonnes|Sold (t)|Price"))
	past.Empty = v.T("场次结束后，可在此查看结果。", "Results appear here once a session has ended.")
	slices.SortStableFunc(all, byStart)
	for _, s := range all {
		name, status := page.Link{Text: s.Session, Href: sessionLink(v, s.Session)}, v.StateTag(s.phase.name, s.phase.tone)
		status.Note = s.keepersText(v)
		switch {
		case s.Auction != auctions:
		case s.in(phaseComing, phaseOpen, phaseCounting):
			coming.Row(name, status, s.slotText(v), s.Instrument, s.Tonnes, s.floorText(v))
		default:
			past.Row(name, status, s.Day, s.Instrument, s.Tonnes, s.Sold, s.priceText(v))
		}
	}
	slices.Reverse(past.Rows)
	return []page.Block{coming, past}
}

// addApplicationTasks lists the applications that the exchange can schedule or announce today.
func addApplicationTasks(v *core.Visit, a *core.Agenda) {
	c, scheduled, early := calendarOn(v, v.Head.Day), ledgerRunsBidding(v), 0
	waiting := slices.DeleteFunc(readApplications(v), func(s *session) bool {
		return anyBegun(a, s, "ScheduleBidding", "AnnounceBidding", "CancelBidding")
	})
	for _, s := range waiting {
		if !scheduled && c.after(s.Applied, c.days("bidding.notice")) > v.Head.Day {
			early++
		}
	}
	if n := len(waiting) - early; n > 0 {
		a.Todo = append(a.Todo,
			v.Task(v.T("待处理的单向竞价申请：%v项", "Bidding applications that wait for you: %v", n), v.Link("bidding"), "", 0))
	}
	if early > 0 {
		a.Waiting = append(a.Waiting, v.Task(
			v.T("尚未到公告日的单向竞价申请：%v项", "Bidding applications that cannot be announced yet: %v", early),
			v.Link("bidding"), "", 0))
	}
}

func anyBegun(a *core.Agenda, s *session, operations ...string) bool {
	return slices.ContainsFunc(operations, func(name string) bool { return a.Begun(name, "Session", s.Session) })
}

// comingShown bounds the coming sessions on the home page.
const comingShown = 3

// addSessionTasks lists the sessions and auctions that the role can bid in, or must attend to.
func addSessionTasks(v *core.Visit, a *core.Agenda) {
	all, c := readSchedule(v), calendarOn(v, v.Head.Day)
	if v.Head.OpenDay != 0 && v.Is(tx.Exchange) { // thousands of traders must not each follow the log
		outside, complete := outsideSessions(v)
		all = append(all, outside...)
		if !complete {
			a.Todo = append(a.Todo, v.Task(v.Show(sessionsIncomplete), v.Link("bidding"), "", 0))
		}
	}
	own, coming := ownSales(v, all), 0
	funding := fundingTasks(v, own)
	if v.Is(domain.Traders...) {
		all = append(all, readApplications(v)...)
	}
	for _, s := range all {
		t := page.Task{Text: s.title(v), Href: sessionLink(v, s.Session), Detail: s.summary(v),
			Status: v.Label(s.phase.name), Tone: s.phase.tone}
		organizes, sells := s.Auction && v.Is(tx.Ministry) || !s.Auction && v.Is(tx.Exchange), slices.Contains(own, s)
		switch move, short := funding[s.Session]; {
		case !organizes && !v.Is(domain.Traders...):
		case short:
			a.Todo = append(a.Todo, move)
		case organizes && s.in(phaseNotHeld):
			last := c.lastNewSlot(s)
			if last >= v.Head.Day && !anyBegun(a, s, "RescheduleBidding", "RescheduleAuction", "CancelBidding", "CancelAuction") {
				a.Todo = append(a.Todo, v.Task(v.T("重新排期或取消：%v", "Set a new slot, or cancel: %v", t.Text), t.Href, t.Detail, last))
			}
		case organizes && s.openOutside() && !anyBegun(a, s, "ConcludeBidding"):
			a.Todo = append(a.Todo, v.Task(v.T("确定竞价结果：%v", "Conclude: %v", t.Text), t.Href, t.Detail, s.Day))
		case s.in(phaseOpen) && !organizes && !sells:
			t.Text = v.T("参加竞价：%v", "Bid now: %v", t.Text)
			a.Todo = append(a.Todo, t)
		case sells || s.in(phaseApplied, phaseOpen):
			a.Waiting = append(a.Waiting, t)
		case s.in(phaseComing) && coming < comingShown:
			a.Waiting, coming = append(a.Waiting, t), coming+1
		}
	}
}

// ownSales finds the open and coming sessions in which the party sells.
func ownSales(v *core.Visit, all []*session) (own []*session) {
	for _, s := range all {
		if v.Is(domain.Traders...) && !s.Auction && s.in(phaseComing, phaseOpen) {
			if whole := readSession(v, s.Session); whole != nil && whole.Seller == v.Self.Id {
				own = append(own, s)
			}
		}
	}
	return own
}

// fundingTasks returns, by session, the moves to the trading holding without which the party's sales are withdrawn.
func fundingTasks(v *core.Visit, own []*session) map[string]page.Task {
	if !slices.ContainsFunc(own, (*session).awaitsUnits) {
		return nil
	}
	tasks, needed, holdings := map[string]page.Task{}, map[string]tx.Tonnes{}, domain.Holdings(v, v.Self.Id)
	for _, s := range own {
		if !s.awaitsUnits() {
			continue
		}
		needed[s.Instrument] += s.Tonnes
		h := domain.HoldingOf(holdings, s.Instrument)
		if short := min(s.Tonnes, needed[s.Instrument]-h.TradingAvailable); short > 0 {
			tasks[s.Session] = v.Task(v.T("为单向竞价%v备足配额", "Provide the allowances for session %v", s.Session),
				v.Action("MoveHolding", "Instrument", s.Instrument, "Tonnes", int64(short), "To", int(tx.TradingAvailable)),
				v.T("交易持仓尚缺%[2]v %[1]v，登记持仓可用%[3]v。",
					"Your trading holding lacks %v of %v. Your registry holding has %v available.",
					short, s.Instrument, h.RegistryAvailable), calendarOn(v, s.Day).lastFunding(s.Day))
		}
	}
	return tasks
}
