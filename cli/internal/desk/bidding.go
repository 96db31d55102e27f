package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

func (v *visit) biddingApplications(cursor string) ([]tx.BiddingSession, api.Page, error) {
	client := marketdata.NewBiddingApplicationsClient(v.desk.client.Conn())
	out, err := client.ListBiddingApplications(v.ctx, &marketdata.ListBiddingApplicationsRequest{Cursor: cursor})
	return out.GetApplications(), out.GetPage(), err
}

func (v *visit) addBiddingApplications(a *agenda) {
	waiting, err := paging.All(v.biddingApplications)
	if v.head.ProtocolVersion >= 3 { // before that, a validator may run a release without this list
		v.fail(err)
	}
	waiting = slices.DeleteFunc(waiting, func(s tx.BiddingSession) bool {
		return a.begun("ScheduleBidding", "Session", s.Session) || a.begun("AnnounceBidding", "Session", s.Session)
	})
	if len(waiting) > 0 {
		a.todo = append(a.todo, page.Task{Link: page.Link{
			Text: v.T("待处理的单向竞价申请：%v项", "Bidding applications that wait for you: %v", len(waiting)), Href: v.link("bidding"),
		}})
	}
}

// showBidding lists the applications that wait for the exchange. A seller sees its own.
func showBidding(v *visit) *page.Page {
	p := &page.Page{Title: v.T("单向竞价", "Bidding")}
	t := v.table(text("待交易机构处理的申请", "Applications that wait for the exchange"), text(
		"场次|出售方|品种|数量（吨）|申请日|有效期至|办理", "Session|Seller|Vintage|Tonnes|Applied|Valid until|Action"))
	next, label := "WithdrawBidding", v.T("撤回", "Withdraw")
	switch {
	case !v.is(tx.Exchange):
		p.Add(page.Buttons{v.actionLink("ApplyBidding")})
	case v.parameters()["engine.bidding"] == "ledger":
		next, label = "ScheduleBidding", v.T("排期", "Schedule")
	default:
		next, label = "AnnounceBidding", v.T("公告", "Announce")
	}
	for _, s := range list(v, v.biddingApplications) {
		var action any
		if v.is(tx.Exchange) || v.head.ProtocolVersion >= 3 {
			action = page.Link{Text: label, Href: v.action(next, "Session", s.Session)}
		}
		t.Row(s.Session, v.companyCell(s.Seller), s.Instrument, s.Tonnes, s.Applied, s.ValidUntil, action)
	}
	p.Add(t)
	if v.is(tx.Exchange) && v.head.ProtocolVersion >= 3 {
		p.Add(page.Buttons{v.actionLink("AmendBidding"), v.actionLink("CancelBidding")})
	}
	return p
}

func biddingScreens() []*screen {
	return []*screen{
		{path: "bidding", menu: text("单向竞价", "Bidding"), roles: with(traders, tx.Exchange), show: showBidding},
	}
}
