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
		if s := biddingSession(v, wanted); s != nil {
			v.Redirect(biddingLink(v, s.Session))
			return nil
		}
		v.In.Fail("session", "没有这一场次，请核对公告中的编号。", "There is no such session. Check the number in its announcement.")
	}
	p := &page.Page{Title: v.T("单向竞价", "Bidding")}
	p.Add(marketTabs(v, "bidding"), page.Paragraph(v.T("一家卖方出售配额，买方密封出价，按价格优先、时间优先成交。",
		"One seller offers allowances for sealed bids. The highest bids win, and at one price the earliest.")))
	if v.MayAsk("ApplyBidding") {
		p.Add(page.Buttons{{Text: v.T("申请竞价出售", "Apply to sell"), Href: v.Action("ApplyBidding")}})
	}
	if waiting := biddingApplications(v); len(waiting) > 0 || v.Is(tx.Exchange) || v.In.Values.Has(core.DownloadKey) {
		p.Add(biddingApplicationsTable(v, waiting))
	}
	outside, complete := biddingOutside(v)
	if !complete {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.Show(biddingIncomplete)})
	}
	p.Add(biddingTables(v, append(biddingSchedule(v), outside...), false)...)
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
	if !biddingByLedger(v) {
		p.Add(&page.Message{Title: v.T("拍卖只能在由账本组织竞价的交易日举行。本网络目前由交易机构的系统组织竞价。",
			"An auction needs a day on which the ledger runs bidding. At present the exchange's own system does.")})
	}
	if v.MayAsk("AnnounceAuction") {
		p.Add(page.Buttons{{Text: v.T("公告拍卖", "Announce an auction"), Href: v.Action("AnnounceAuction"), Primary: true}})
	}
	p.Add(biddingTables(v, biddingSchedule(v), true)...)
	return p
}

func biddingApplicationsTable(v *core.Visit, waiting []*biddingSale) *page.Table {
	t := v.Table(text("待交易机构处理的申请", "Applications that wait for the exchange"), text(
		"场次|出售方|品种|数量（吨）|申请日|有效期至|办理", "Session|Seller|Vintage|Tonnes|Applied|Valid until|Action"))
	actions := ownBiddingActions(v)
	for _, s := range waiting {
		var next any
		if buttons := biddingButtons(v, actions, s); len(buttons) > 0 {
			next = buttons[0]
		}
		t.Row(page.Link{Text: s.Session, Href: biddingLink(v, s.Session)}, v.CompanyCell(s.Seller), s.Instrument, s.Tonnes,
			s.Applied, s.ValidUntil, next)
	}
	return t
}

// biddingTables lists the coming sessions or auctions, earliest first, and the past ones, latest first.
func biddingTables(v *core.Visit, all []*biddingSale, auctions bool) []page.Block {
	coming := v.Table(text("进行中和即将举行", "Open and coming"),
		text("场次|状态|竞价时段|品种|数量（吨）|底价", "Session|Status|Slot|Vintage|Tonnes|Floor"))
	past := v.Table(text("历史场次", "Past sessions"),
		text("场次|状态|竞价日|品种|数量（吨）|成交量（吨）|成交价", "Session|Status|Day|Vintage|Tonnes|Sold (t)|Price"))
	slices.SortStableFunc(all, biddingByStart)
	for _, s := range all {
		name, status := page.Link{Text: s.Session, Href: biddingLink(v, s.Session)}, v.StateTag(s.phase.name, s.phase.tone)
		switch {
		case s.Auction != auctions:
		case s.in(biddingComing, biddingOpen, biddingCounting):
			coming.Row(name, status, biddingSlot(v, s), s.Instrument, s.Tonnes, biddingFloor(v, s))
		default:
			past.Row(name, status, s.Day, s.Instrument, s.Tonnes, s.Sold, biddingPrice(v, s))
		}
	}
	slices.Reverse(past.Rows)
	return []page.Block{coming, past}
}
