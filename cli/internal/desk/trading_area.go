package desk

import "carbonledger/tx"

// registerTrading adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerTrading(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "market", menu: text("交易", "Trade"), order: 20, covers: "bidding",
			roles: marketRoles, show: showMarket, submit: submitOrder},
		{path: "market/total", roles: holders, show: showOrderTotal},
		{path: "market/offers", roles: marketRoles, show: showBulkOffers},
		{path: "market/offers/total", roles: holders, show: showBulkTotal},
		{path: "market/alerts", roles: exchanges, show: showMarketAlerts},
		{path: "market/file", roles: traders, show: showOrderFile, submit: submitOrderFile},
		marketAction("OfferBlock", arrangeBulkOffer, submitBulkOffer),
		marketAction("AcceptBlock", arrangeBulkAcceptance, submitBulkAcceptance),
		marketAction("RemoveOrder", arrangeOrderRemoval, submitOrderRemoval),
		marketAction("RecordTrade", arrangeTradeRecord, submitTradeRecord),
		marketAction("WithdrawAllOrders", arrangeWithdrawal, submitAction),
		marketAction("SuspendTrading", arrangeSuspension, submitAction),
		{path: "bidding", roles: biddingRoles, show: showBidding},
		{path: "bidding/auctions", menu: text("拍卖与竞价", "Auctions"), order: 30, covers: "bidding", roles: biddingRoles, show: showAuctions,
			menuRoles: biddingOverseers},
		{path: "bidding/session/{session}", roles: biddingRoles, show: showBiddingSession, submit: submitBiddingTicket},
		{path: "bidding/session/{session}/total", roles: traders, show: showBiddingTotal},
		{path: "day", menu: text("交易日", "Trading day"), order: 120, roles: settlers, show: showDay},
		{path: "money", menu: text("资金", "Money"), order: 130, roles: []tx.Role{tx.SettlementBank}, show: showMoney},
		{path: "practice", show: showNextDay, submit: submitNextDay},
	})
	c.AddActions(tradingEntries())
	for _, a := range biddingActions {
		c.AddScreens([]*screen{a.screen()})
	}
	c.AddTasks(20, (*visit).addBulkOffers, holders...)
	c.AddTasks(70, (*visit).addSuspensions, tx.Exchange, tx.CCERExchange)
	c.AddTasks(80, (*visit).addTradingDay, settlers...)
	c.AddTasks(90, (*visit).addBiddingApplications, tx.Exchange)
	c.AddTasks(100, (*visit).addBiddingSessions, with(traders, tx.Exchange, tx.Ministry)...)
	c.OnCopy.Add("bidding")
	c.Remedies.Add(tradingRemedy)
	c.Conflicts.Add((*visit).crossedOrders)
	c.Caveats.Add((*visit).differenceCaveat)
	c.Details.Add((*visit).comparisons)
	c.Estimates.Add((*visit).afterSettlement)
	c.Totals.Add((*achievement).orders)
	c.FollowUps.Add(warnOfOpenOrders)
}
