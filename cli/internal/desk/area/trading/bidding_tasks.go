package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// addBiddingApplications lists the applications that the exchange can schedule or announce today.
func addBiddingApplications(v *core.Visit, a *core.Agenda) {
	c, scheduled, early := biddingRulesOn(v, v.Head.Day), biddingByLedger(v), 0
	waiting := slices.DeleteFunc(biddingApplications(v), func(s *biddingSale) bool {
		return biddingBegun(a, s, "ScheduleBidding", "AnnounceBidding", "CancelBidding")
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
			v.T("尚未到公告日的单向竞价申请：%v项", "Bidding applications that cannot be announced yet: %v", early), v.Link("bidding"), "", 0))
	}
}

func biddingBegun(a *core.Agenda, s *biddingSale, operations ...string) bool {
	return slices.ContainsFunc(operations, func(operation string) bool { return a.Begun(operation, "Session", s.Session) })
}

// biddingComingShown bounds the coming sessions on the home page.
const biddingComingShown = 3

// addBiddingSessions lists the sessions and auctions that the role can bid in, or must attend to.
func addBiddingSessions(v *core.Visit, a *core.Agenda) {
	all, c := biddingSchedule(v), biddingRulesOn(v, v.Head.Day)
	if v.Head.OpenDay != 0 && v.Is(tx.Exchange) { // thousands of traders must not each follow the log
		outside, complete := biddingOutside(v)
		all = append(all, outside...)
		if !complete {
			a.Todo = append(a.Todo, v.Task(v.Show(biddingIncomplete), v.Link("bidding"), "", 0))
		}
	}
	own, coming := biddingOwnSales(v, all), 0
	funding := biddingFunding(v, own)
	if v.Is(domain.Traders...) {
		all = append(all, biddingApplications(v)...)
	}
	for _, s := range all {
		t := page.Task{Link: page.Link{Text: biddingName(v, s), Href: biddingLink(v, s.Session)}, Detail: biddingSummary(v, s),
			Status: v.Label(s.phase.name), Tone: s.phase.tone}
		organizes, sells := s.Auction && v.Is(tx.Ministry) || !s.Auction && v.Is(tx.Exchange), slices.Contains(own, s)
		switch move, short := funding[s.Session]; {
		case !organizes && !v.Is(domain.Traders...):
		case short:
			a.Todo = append(a.Todo, move)
		case organizes && s.in(biddingNotHeld):
			last := c.lastNewSlot(s)
			if last >= v.Head.Day && !biddingBegun(a, s, "RescheduleBidding", "RescheduleAuction", "CancelBidding", "CancelAuction") {
				a.Todo = append(a.Todo, v.Task(v.T("重新排期或取消：%v", "Set a new slot, or cancel: %v", t.Text), t.Href, t.Detail, last))
			}
		case organizes && s.openOutside() && !biddingBegun(a, s, "ConcludeBidding"):
			a.Todo = append(a.Todo, v.Task(v.T("确定竞价结果：%v", "Conclude: %v", t.Text), t.Href, t.Detail, s.Day))
		case s.in(biddingOpen) && !organizes && !sells:
			t.Text = v.T("参加竞价：%v", "Bid now: %v", t.Text)
			a.Todo = append(a.Todo, t)
		case sells || s.in(biddingApplied, biddingOpen):
			a.Waiting = append(a.Waiting, t)
		case s.in(biddingComing) && coming < biddingComingShown:
			a.Waiting, coming = append(a.Waiting, t), coming+1
		}
	}
}

// biddingOwnSales finds the open and coming sessions in which the own party sells.
func biddingOwnSales(v *core.Visit, all []*biddingSale) (own []*biddingSale) {
	for _, s := range all {
		if v.Is(domain.Traders...) && !s.Auction && s.in(biddingComing, biddingOpen) {
			if whole := biddingSession(v, s.Session); whole != nil && whole.Seller == v.Self.Id {
				own = append(own, s)
			}
		}
	}
	return own
}

// biddingFunding returns, by session, the moves to the trading holding without which the ledger withdraws own sessions.
func biddingFunding(v *core.Visit, own []*biddingSale) map[string]page.Task {
	if !slices.ContainsFunc(own, (*biddingSale).awaitsUnits) {
		return nil
	}
	tasks, needed, holdings := map[string]page.Task{}, map[string]tx.Tonnes{}, domain.Holdings(v, v.Self.Id)
	for _, s := range own {
		if !s.awaitsUnits() {
			continue
		}
		needed[s.Instrument] += s.Tonnes
		h := domain.Holding(holdings, s.Instrument)
		if short := min(s.Tonnes, needed[s.Instrument]-h.TradingAvailable); short > 0 {
			tasks[s.Session] = v.Task(v.T("为单向竞价%v备足配额", "Provide the allowances for session %v", s.Session),
				v.Action("MoveHolding", "Instrument", s.Instrument, "Tonnes", int64(short), "To", int(tx.TradingAvailable)),
				v.T("交易持仓尚缺%[2]v %[1]v，登记持仓可用%[3]v。", "Your trading holding lacks %v of %v. Your registry holding has %v available.",
					short, s.Instrument, h.RegistryAvailable), biddingRulesOn(v, s.Day).lastFunding(s.Day))
		}
	}
	return tasks
}
