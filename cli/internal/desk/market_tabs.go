package desk

import "carbonledger/cli/internal/desk/page"

// marketTabs links the trading screens that the role may open. current is the path of the screen that is shown.
func (v *visit) marketTabs(current string) *page.Tabs {
	tabs := &page.Tabs{Label: v.T("交易方式", "Ways to trade")}
	for _, tab := range []struct {
		path string
		name page.Text
	}{
		{"market", text("挂牌协议", "Listed")},
		{"market/offers", text("大宗协议", "Block offers")},
		{"bidding", text("单向竞价", "Bidding")},
		{"bidding/auctions", text("有偿分配", "Auctions")},
		{"market/alerts", text("预警", "Alerts")},
	} {
		if v.openable(tab.path) != nil {
			tabs.Links = append(tabs.Links, page.Link{Text: v.Show(tab.name), Href: v.link(tab.path), Current: tab.path == current})
		}
	}
	return tabs
}
