package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

var (
	// biddingOverseers have no trading page.
	biddingOverseers = []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}
	biddingRoles     = with(with(traders, tx.Exchange), biddingOverseers...)
)

func biddingTab(auction bool) string {
	if auction {
		return "bidding/auctions"
	}
	return "bidding"
}

func showBidding(v *visit) *page.Page {
	if wanted := parse.Trim(parse.Fold(v.in.Values.Get("session"))); wanted != "" {
		if s := v.biddingSession(wanted); s != nil {
			v.redirect(v.biddingLink(s.Session))
			return nil
		}
		v.in.Fail("session", "没有这一场次，请核对公告中的编号。", "There is no such session. Check the number in its announcement.")
	}
	p := &page.Page{Title: v.T("单向竞价", "Bidding")}
	p.Add(v.marketTabs("bidding"), page.Paragraph(v.T("一家卖方出售配额，买方密封出价，按价格优先、时间优先成交。",
		"One seller offers allowances for sealed bids. The highest bids win, and at one price the earliest.")))
	if v.mayAsk("ApplyBidding") {
		p.Add(page.Buttons{{Text: v.T("申请竞价出售", "Apply to sell"), Href: v.action("ApplyBidding")}})
	}
	if waiting := v.biddingApplications(); len(waiting) > 0 || v.is(tx.Exchange) || v.in.Values.Has(downloadKey) {
		p.Add(v.biddingApplicationsTable(waiting))
	}
	outside, complete := v.biddingOutside()
	if !complete {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.Show(biddingIncomplete)})
	}
	p.Add(v.biddingTables(append(v.biddingSchedule(), outside...), false)...)
	p.Add(&page.Form{Title: v.T("查找其他场次或已结束的申请", "Find another session or a past application"), Search: true,
		Fields:  []page.Field{{Name: "session", Label: v.T("场次编号", "Session number")}},
		Buttons: []page.Button{{Label: v.T("查找", "Find"), Secondary: true}}})
	return p
}

func showAuctions(v *visit) *page.Page {
	p := &page.Page{Title: v.T("有偿分配拍卖", "Auctions")}
	p.Add(v.marketTabs("bidding/auctions"), page.Paragraph(v.T(
		"生态环境部拍卖新发配额。买方密封出价，统一按最低中标价成交，不收手续费。",
		"The ministry offers new allowances for sealed bids. All winners pay the lowest winning bid, and no fees.")))
	if !v.biddingByLedger() {
		p.Add(&page.Message{Title: v.T("拍卖只能在由账本组织竞价的交易日举行。本网络目前由交易机构的系统组织竞价。",
			"An auction needs a day on which the ledger runs bidding. At present the exchange's own system does.")})
	}
	if v.mayAsk("AnnounceAuction") {
		p.Add(page.Buttons{{Text: v.T("公告拍卖", "Announce an auction"), Href: v.action("AnnounceAuction"), Primary: true}})
	}
	p.Add(v.biddingTables(v.biddingSchedule(), true)...)
	return p
}

func (v *visit) biddingApplicationsTable(waiting []*biddingSale) *page.Table {
	t := v.table(text("待交易机构处理的申请", "Applications that wait for the exchange"), text(
		"场次|出售方|品种|数量（吨）|申请日|有效期至|办理", "Session|Seller|Vintage|Tonnes|Applied|Valid until|Action"))
	actions := v.ownBiddingActions()
	for _, s := range waiting {
		var next any
		if buttons := v.biddingButtons(actions, s); len(buttons) > 0 {
			next = buttons[0]
		}
		t.Row(page.Link{Text: s.Session, Href: v.biddingLink(s.Session)}, v.companyCell(s.Seller), s.Instrument, s.Tonnes,
			s.Applied, s.ValidUntil, next)
	}
	return t
}

// biddingTables lists the coming sessions or auctions, earliest first, and the past ones, latest first.
func (v *visit) biddingTables(all []*biddingSale, auctions bool) []page.Block {
	coming := v.table(text("进行中和即将举行", "Open and coming"),
		text("场次|状态|竞价时段|品种|数量（吨）|底价", "Session|Status|Slot|Vintage|Tonnes|Floor"))
	past := v.table(text("历史场次", "Past sessions"),
		text("场次|状态|竞价日|品种|数量（吨）|成交量（吨）|成交价", "Session|Status|Day|Vintage|Tonnes|Sold (t)|Price"))
	slices.SortStableFunc(all, biddingByStart)
	for _, s := range all {
		name, status := page.Link{Text: s.Session, Href: v.biddingLink(s.Session)}, v.stateTag(s.phase.name, s.phase.tone)
		switch {
		case s.Auction != auctions:
		case s.in(biddingComing, biddingOpen, biddingCounting):
			coming.Row(name, status, v.biddingSlot(s), s.Instrument, s.Tonnes, v.biddingFloor(s))
		default:
			past.Row(name, status, s.Day, s.Instrument, s.Tonnes, s.Sold, v.biddingPrice(s))
		}
	}
	slices.Reverse(past.Rows)
	return []page.Block{coming, past}
}
