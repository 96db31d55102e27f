package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// addBiddingApplications lists the applications that the exchange can schedule or announce today.
func (v *visit) addBiddingApplications(a *agenda) {
	c, scheduled, early := v.biddingRulesOn(v.head.Day), v.biddingByLedger(), 0
	waiting := slices.DeleteFunc(v.biddingApplications(), func(s *biddingSale) bool {
		return a.biddingBegun(s, "ScheduleBidding", "AnnounceBidding", "CancelBidding")
	})
	for _, s := range waiting {
		if !scheduled && c.after(s.Applied, c.days("bidding.notice")) > v.head.Day {
			early++
		}
	}
	if n := len(waiting) - early; n > 0 {
		a.todo = append(a.todo,
			v.task(v.T("待处理的单向竞价申请：%v项", "Bidding applications that wait for you: %v", n), v.link("bidding"), "", 0))
	}
	if early > 0 {
		a.waiting = append(a.waiting, v.task(
			v.T("尚未到公告日的单向竞价申请：%v项", "Bidding applications that cannot be announced yet: %v", early), v.link("bidding"), "", 0))
	}
}

func (a *agenda) biddingBegun(s *biddingSale, operations ...string) bool {
	return slices.ContainsFunc(operations, func(operation string) bool { return a.begun(operation, "Session", s.Session) })
}

// biddingComingShown bounds the coming sessions on the home page.
const biddingComingShown = 3

// addBiddingSessions lists the sessions and auctions that the role can bid in, or must attend to.
func (v *visit) addBiddingSessions(a *agenda) {
	all, c := v.biddingSchedule(), v.biddingRulesOn(v.head.Day)
	if v.head.OpenDay != 0 && v.is(tx.Exchange) { // thousands of traders must not each follow the log
		outside, complete := v.biddingOutside()
		if all = append(all, outside...); !complete {
			a.todo = append(a.todo, v.task(v.Show(biddingIncomplete), v.link("bidding"), "", 0))
		}
	}
	own, coming := v.biddingOwnSales(all), 0
	funding := v.biddingFunding(own)
	if v.is(traders...) {
		all = append(all, v.biddingApplications()...)
	}
	for _, s := range all {
		t := page.Task{Link: page.Link{Text: v.biddingName(s), Href: v.biddingLink(s.Session)}, Detail: v.biddingSummary(s),
			Status: v.Label(s.phase.name), Tone: s.phase.tone}
		organizes, sells := s.Auction && v.is(tx.Ministry) || !s.Auction && v.is(tx.Exchange), slices.Contains(own, s)
		switch move, short := funding[s.Session]; {
		case !organizes && !v.is(traders...):
		case short:
			a.todo = append(a.todo, move)
		case organizes && s.in(biddingNotHeld):
			last := c.lastNewSlot(s)
			if last >= v.head.Day && !a.biddingBegun(s, "RescheduleBidding", "RescheduleAuction", "CancelBidding", "CancelAuction") {
				a.todo = append(a.todo, v.task(v.T("重新排期或取消：%v", "Set a new slot, or cancel: %v", t.Text), t.Href, t.Detail, last))
			}
		case organizes && s.in(biddingOpen) && s.outside() && !a.biddingBegun(s, "ConcludeBidding"):
			a.todo = append(a.todo, v.task(v.T("确定竞价结果：%v", "Conclude: %v", t.Text), t.Href, t.Detail, s.Day))
		case s.in(biddingOpen) && !organizes && !sells:
			t.Text = v.T("参加竞价：%v", "Bid now: %v", t.Text)
			a.todo = append(a.todo, t)
		case sells || s.in(biddingApplied, biddingOpen):
			a.waiting = append(a.waiting, t)
		case s.in(biddingComing) && coming < biddingComingShown:
			a.waiting, coming = append(a.waiting, t), coming+1
		}
	}
}

// biddingOwnSales finds the open and coming sessions in which the own party sells.
func (v *visit) biddingOwnSales(all []*biddingSale) (own []*biddingSale) {
	for _, s := range all {
		if v.is(traders...) && !s.Auction && s.in(biddingComing, biddingOpen) {
			if whole := v.biddingSession(s.Session); whole != nil && whole.Seller == v.self.Id {
				own = append(own, s)
			}
		}
	}
	return own
}

func (s *biddingSale) awaitsUnits() bool { return !s.Auction && s.State == tx.SessionScheduled }

// biddingFunding returns, by session, the moves to the trading holding without which the ledger withdraws own sessions.
func (v *visit) biddingFunding(own []*biddingSale) map[string]page.Task {
	if !slices.ContainsFunc(own, (*biddingSale).awaitsUnits) {
		return nil
	}
	tasks, needed, holdings := map[string]page.Task{}, map[string]tx.Tonnes{}, v.holdings(v.self.Id)
	for _, s := range own {
		if !s.awaitsUnits() {
			continue
		}
		needed[s.Instrument] += s.Tonnes
		h := holding(holdings, s.Instrument)
		if short := min(s.Tonnes, needed[s.Instrument]-h.TradingAvailable); short > 0 {
			tasks[s.Session] = v.task(v.T("为单向竞价%v备足配额", "Provide the allowances for session %v", s.Session),
				v.action("MoveHolding", "Instrument", s.Instrument, "Tonnes", int64(short), "To", int(tx.TradingAvailable)),
				v.T("交易持仓尚缺%[2]v %[1]v，登记持仓可用%[3]v。", "Your trading holding lacks %v of %v. Your registry holding has %v available.",
					short, s.Instrument, h.RegistryAvailable), v.biddingRulesOn(s.Day).lastFunding(s.Day))
		}
	}
	return tasks
}
