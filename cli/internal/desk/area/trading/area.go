// Package trading is the desk's area for listed orders, block offers, bidding sessions and the trading day.
package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "market", Menu: text("交易", "Trade"), Order: 20, Covers: "bidding",
			Roles: marketRoles, Show: showMarket, Submit: submitOrder},
		{Path: "market/total", Roles: domain.Holders, Show: showOrderTotal},
		{Path: "market/offers", Roles: marketRoles, Show: showOffers},
		{Path: "market/offers/total", Roles: domain.Holders, Show: showOfferTotal},
		{Path: "market/alerts", Roles: exchanges, Show: showAlerts},
		{Path: "market/file", Roles: domain.Traders, Show: showOrderFile, Submit: submitOrderFile},
		{Path: "bidding", Roles: biddingRoles, Show: showBidding},
		{Path: "bidding/auctions", Menu: text("拍卖与竞价", "Auctions"), Order: 30, Covers: "bidding",
			Roles: biddingRoles, MenuRoles: biddingOverseers, Show: showAuctions},
		{Path: "bidding/session/{session}", Roles: biddingRoles, Show: showSession, Submit: submitBid},
		{Path: "bidding/session/{session}/total", Roles: domain.Traders, Show: showBidTotal},
		{Path: "bidding/code", Roles: domain.Traders, Show: serveCode},
		{Path: "check/{draft}/code", Show: signing.ShowDraft, Submit: submitCode},
		{Path: "day", Menu: text("交易日", "Trading day"), Order: 120, Roles: domain.Settlers, Show: showDay},
		{Path: "money", Menu: text("资金", "Money"), Order: 130, Roles: []tx.Role{tx.SettlementBank}, Show: showMoney},
		{Path: "practice", Show: showNextDay, Submit: submitNextDay},
	})
	entries := actions()
	for _, a := range sessionActions {
		entries = append(entries, a.entry())
	}
	c.AddActions(entries)
	c.AddTasks(20, addOfferTasks, domain.Holders...)
	c.AddTasks(70, addSuspensionTasks, tx.Exchange, tx.CCERExchange)
	c.AddTasks(80, addDayTasks, domain.Settlers...)
	c.AddTasks(90, addApplicationTasks, tx.Exchange)
	c.AddTasks(100, addSessionTasks, core.With(domain.Traders, tx.Exchange, tx.Ministry)...)
	c.AddSummary(70, addPrice, core.With(marketRoles, tx.Registry, tx.Ministry, tx.Auditor)...)
	c.AddSummary(71, addVolume, tx.Exchange, tx.Registry, tx.Ministry, tx.Auditor)
	c.AddSummary(70, addBankFigures, tx.SettlementBank)
	c.AddSummary(70, addClock, tx.Timekeeper)
	c.OnCopy.Add("bidding")
	c.OneDayForms.Add("market", "market/file", "actions/PlaceOrder", "actions/TakeOrders", "actions/TakeBest",
		"actions/OfferBlock", "actions/AcceptBlock")
	c.TradesTable = tradesTable
	c.Remedies.Add(addRemedy)
	c.Conflicts.Add(crossedOrders)
	c.Revealed, c.Prerequisite = revealBids, codeForm
	c.Caveats.Add(differenceCaveat)
	c.Details.Add(describeSealedBids, comparisons)
	c.Estimates.Add(afterSettlement)
	c.Totals.Add(reportOrders)
	c.FollowUps.Add(warnOfOpenOrders)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
