package trading

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/taking"
	"carbonledger/tx"
)

// Fields that several operations have.
var (
	tradingDay = core.Field{Label: domain.TradingDayLabel}
	product    = core.Field{Choices: domain.ProductChoices}
	quantity   = core.Field{Label: text("数量", "Quantity")}
	limitPrice = core.Field{Label: text("限价（每吨）", "Limit price per tonne")}
	document   = core.Field{Label: text("文号", "Document")}
)

var restNotPlaced = text("此申报的余量不挂牌，可另行申报。",
	"The order does not place the rest, for which you can enter another one.")

func isPartial(op *tx.Operation) bool { return taking.TermsOf(op).Partial }

// actions returns the entries of the area's operations, apart from those in sessionActions.
func actions() []*core.Action {
	never := func(*core.Visit) bool { return false }
	return []*core.Action{
		{Op: new(tx.OpenDay), Heading: domain.UnderTrading, Verb: text("开市", "open the trading day"),
			Says:        text("于{Day}开市", ""),
			NextScreens: []string{"day"}, Fields: core.Fields{"Day": tradingDay}},
		{Op: new(tx.CloseDay), Heading: domain.UnderTrading, Verb: text("收市", "close the trading day"),
			Says:        text("于{Day}收市，并结算当日成交", ""),
			NextScreens: []string{"day"},
			Next:        text("由交易机构和结算银行报送日终对账单。", "The exchange and the bank state the day's totals."),
			Fields:      core.Fields{"Day": tradingDay}},
		{Op: new(tx.RecordTrade), Heading: domain.UnderTrading, Verb: text("登记成交", "record the trade"),
			Show: marketForm(arrangeTradeRecord), Read: readTradeRecord,
			Fields: core.Fields{"Buy": {Label: text("买方申报", "Buy order")}, "Sell": {Label: text("卖方申报", "Sell order")}}},
		{Op: new(tx.RegisterOrder), Heading: domain.UnderTrading, Verb: text("登记申报", "register the order"),
			Outcome: restingOutcome,
			Fields: core.Fields{"Day": tradingDay, "Quantity": quantity, "LimitPrice": limitPrice,
				"Kind":         {Label: text("交易方式", "Trade method")},
				"Session":      {Label: text("竞价场次", "Bidding session")},
				"Cosignatures": {Label: text("其他签名", "Further signatures")},
				"ChainId":      {Label: text("网络", "Network"), Is: form.Technical},
			}},
		{Op: new(tx.WithdrawOrder), Heading: domain.UnderTrading, OfferedOn: "market",
			Distinction: text("撤回一笔未成交的买卖申报", "One open order to buy or sell"),
			Verb:        text("撤单", "withdraw the order"),
			Referent:    referToOrder, Result: reportSession, NextScreens: []string{"market"},
			Fields: core.Fields{"Reference": {Choices: ownOrderOptions}}},
		{Op: new(tx.SuspendTrading), Heading: domain.UnderTrading, Decision: "Suspended", Shortcut: tx.Exchange,
			Show: marketForm(arrangeSuspension), NextScreens: []string{"day"},
			Fields: core.Fields{
				"Instrument": {Is: form.MayBeEmpty, Choices: domain.ProductChoices,
					Empty: text("全部品种", "All vintages"),
					Hint:  text("留空表示全部品种。", "Leave it empty for all vintages.")},
				"Suspended": {Label: domain.DecisionLabel, Yes: text("暂停交易", "Suspend trading"),
					No: text("恢复交易", "Resume trading")},
			}},
		{Op: new(tx.CreateInstrument), Heading: domain.UnderTrading, Verb: text("新增品种", "create the vintage"),
			Fields: core.Fields{
				"Instrument": {Is: form.NewName},
				"Vintage":    {Label: text("配额年度", "Year of the allowances"), Choices: domain.YearChoices(domain.FirstYear)},
				"Price":      {Is: form.UnsetAtZero},
			}},
		{Op: new(tx.PlaceOrder), Heading: domain.UnderTrading, VerbOf: sideVerb("挂牌%v", "place an order to %v"),
			Says: text("以每吨{Price}挂牌{Side}{Instrument} {Tonnes}[，{LapsesAt}失效]",
				"offer to {Side} {Tonnes} of {Instrument} at {Price} a tonne[, until {LapsesAt}]"),
			Screen: "market", FormWith: "Instrument", Combine: combineOrder, Ended: orderEnded,
			OwnResult: true, Outcome: restingOutcome,
			Fields: core.Fields{"Day": tradingDay, "Instrument": product, "Price": limitPrice}},
		{Op: new(tx.TakeOrders), Heading: domain.UnderTrading,
			Distinction: text("与自选的挂牌成交", "Trade with orders that you choose"),
			VerbOf:      sideVerb("%v", "%v"), Screen: "market",
			Meaning: restNotPlaced, MeaningIf: isPartial,
			Says:     text("摘牌{Side}{Instrument} {total}", "{Side} {Instrument} from the book: {total}"),
			FormWith: "Instrument", Combine: combineOrder, Ended: orderEnded, OwnResult: true, Outcome: takingOutcome,
			Fields: core.Fields{"Day": tradingDay, "Instrument": product, "Order": {Label: text("申报序号", "Order number")},
				"Picks": {Label: text("所摘申报", "Orders taken"), Is: form.NonEmpty}}},
		{Op: new(tx.OfferBlock), Heading: domain.UnderTrading, OfferedOn: "market",
			VerbOf: sideVerb("发出大宗%v报价", "make a block offer to %v"),
			Says: text("向{To?|全市场}发出大宗报价，以每吨{Price}{Side}{Instrument} {Tonnes}[，{LapsesAt}失效]",
				"make {To?|the whole market} a block offer to {Side} {Tonnes} of {Instrument} at {Price} a tonne"+
					"[, until {LapsesAt}]"),
			Show: marketForm(arrangeOffer), Read: readOffer, Concerns: domain.ConcernsSender, Ended: orderEnded,
			OwnResult: true, Outcome: restingOutcome,
			Fields: core.Fields{
				"Day":        tradingDay,
				"Instrument": {Choices: blockInstrumentOptions},
				"To": {Is: form.MayBeEmpty, Accounts: domain.Counterparties(domain.Holders...),
					Hint: text("留空则向全市场公开。", "Leave it empty for an offer to the whole market.")},
				"Answers": {Is: form.MayBeEmpty | form.UnsetAtZero},
			}},
		{Op: new(tx.AcceptBlock), Heading: domain.UnderTrading, OfferedOn: "market",
			Verb: text("接受大宗协议报价", "accept the block offer"),
			Says: text("{verb}，以每吨{Price}成交{Instrument} {Tonnes}", "{verb} for {Tonnes} of {Instrument} at {Price} a tonne"),
			Show: marketForm(arrangeAcceptance), Read: readAcceptance, Ended: orderEnded, Referent: referToOffer,
			OwnResult: true,
			Fields:    core.Fields{"Day": tradingDay, "Order": {Label: text("报价序号", "Offer number")}, "Instrument": product}},
		{Op: new(tx.RemoveOrder), Heading: domain.UnderTrading, OfferedOn: "market",
			Distinction: text("由交易机构撤销他人的申报", "The exchange removes a trader's order"),
			Verb:        text("撤销申报", "remove the order"),
			Shortcut:    tx.Exchange, Show: marketForm(arrangeOrderRemoval), Read: readOrderRemoval, Referent: referToOrder},
		{Op: new(tx.ExtendHours), Heading: domain.UnderTrading, Verb: text("延长交易时间", "extend the trading hours"),
			NextScreens: []string{"day"}, Fields: core.Fields{"Document": document}},
		{Op: new(tx.WithdrawAllOrders), Heading: domain.UnderTrading, OfferedOn: "market",
			Verb: text("全部撤单", "withdraw all orders"),
			VerbOf: domain.VerbIf(text("撤销所选申报", "withdraw the selected orders"),
				func(op *tx.Operation) bool { return signed.Selects(op.GetWithdrawAllOrders()) }),
			Show: marketForm(arrangeWithdrawal), Repeatable: true, NextScreens: []string{"market"}, Result: reportFinalBids,
			Fields: core.Fields{
				"Instrument": {Label: text("仅限品种", "Only this vintage or batch"), Choices: domain.ProductChoices},
				"Key":        {Is: form.FixedList, Choices: orderKeyOptions},
				"Bids":       {Is: form.Checkbox},
			}},
		{Op: new(tx.TakeBest), Heading: domain.UnderTrading, VerbOf: sideVerb("%v", "%v"), Screen: "market",
			Says: text("以每吨{Price}或更优的价格{Side}{Instrument} {Partial?至多|}{Tonnes}",
				"{Side} {Partial?up to |}{Tonnes} of {Instrument} at {Price} a tonne or better"),
			Meaning: restNotPlaced, MeaningIf: isPartial,
			FormWith: "Instrument", Combine: combineOrder, OwnResult: true, Outcome: takingOutcome,
			SumNote: text("按限价计算，实际成交价可能更优。", "At the limit price. The prices that you get may be better."),
			Ended:   orderEnded, Fields: core.Fields{"Instrument": product, "Price": limitPrice, "Tonnes": quantity}},
		{Op: new(tx.RemoveAllOrders), Heading: domain.UnderTrading, Verb: text("撤销全部申报", "remove all orders"),
			Shortcut: tx.Exchange, FromAccount: core.AccountLink{Order: 30, Field: "Party", Accounts: domain.AnyHolder},
			Repeatable: true,
			Fields: core.Fields{
				"AllTraders": {Is: form.Checkbox | form.UnsetAtZero},
				"Document":   {Label: text("文件", "Document")},
			}},
		{Op: new(tx.SealedBid), Heading: domain.UnderBidding, Offered: never, Verb: text("提交加密申报", "place the sealed bid"),
			Says: text("在场次{Session}提交加密申报", "place a sealed bid in the session {Session}"),
			Meaning: text("开启前，运营方只能看到上限。重复检查不含您没有核对码的申报。",
				"Operators see only the bounds until it is opened. The check for duplicates skips bids whose codes you lack."),
			Concerns: domain.ConcernsSender, Referent: referToSession, Ended: orderEnded, Result: reportSession,
			Outcome: restingOutcome,
			Fields:  core.Fields{"Seal": {Is: form.Technical}, "Commitment": {Is: form.Technical}, "Envelope": {Is: form.Technical}}},
		// Only a keeper's service sends these three. A dry run would disclose the private key.
		{Op: new(tx.PublishSlotKey), Heading: domain.UnderBidding, Offered: never, Verb: text("公布时段公钥", "publish the slot's key")},
		{Op: new(tx.ConfirmSlotEnd), Heading: domain.UnderBidding, Offered: never, Verb: text("确认时段结束", "confirm the slot's end")},
		{Op: new(tx.RevealSlotKey), Heading: domain.UnderBidding, Offered: never, Verb: text("公开时段私钥", "reveal the slot's key")},
		{Op: new(tx.Deposit), Heading: domain.UnderMoney, OfferedOn: "money", Verb: text("登记入金", "record the deposit"),
			Shortcut: tx.SettlementBank, FromAccount: core.AccountLink{Order: 10, Field: "Party", Accounts: domain.AnyHolder},
			NextScreens: []string{"money"}},
		{Op: new(tx.Withdraw), Heading: domain.UnderMoney, OfferedOn: "money", Verb: text("登记出金", "record the withdrawal"),
			Shortcut: tx.SettlementBank, FromAccount: core.AccountLink{Order: 20, Field: "Party", Accounts: domain.AnyHolder},
			NextScreens: []string{"money"}},
		{Op: new(tx.StateTotals), Heading: domain.UnderMoney, Verb: text("报送日终对账单", "state the day's totals"),
			NoSum: true, Repeatable: true, NextScreens: []string{"day"},
			Next: text("两份对账单齐备后，由该市场的注册登记机构对账。",
				"With both statements, the market's registry reconciles the day."),
			Fields: core.Fields{
				"Day":    tradingDay,
				"Trades": {Is: form.MayBeEmpty | form.UnsetAtZero, For: exchanges},
				"StateTotals.Tonnes": {Label: text("成交量", "Volume"), Is: form.MayBeEmpty | form.UnsetAtZero,
					For: exchanges},
				"Amount":   {Label: text("成交额", "Turnover"), Is: form.MayBeEmpty | form.UnsetAtZero, For: exchanges},
				"Tradable": {For: []tx.Role{tx.Exchange}},
				"Money": {Label: text("结算资金总额", "Money of all accounts"), Is: form.MayBeEmpty | form.UnsetAtZero,
					For: []tx.Role{tx.SettlementBank}},
			}},
		{Op: new(tx.Reconcile), Heading: domain.UnderMoney, Verb: text("进行日终对账", "reconcile the day"), Repeatable: true,
			Result: reportReconciliation, NextScreens: []string{"day"}, Fields: core.Fields{"Day": tradingDay}},
	}
}

// exchangeButtons lead from the market screen to the operations with which an exchange intervenes.
func exchangeButtons(v *core.Visit, instrument string) (buttons page.Buttons) {
	if v.MayAsk("SuspendTrading") {
		buttons = append(buttons, v.ActionLink("SuspendTrading", "Instrument", instrument, "Suspended", "yes"))
	}
	if v.MayAsk("RemoveAllOrders") {
		buttons = append(buttons, v.ActionLink("RemoveAllOrders"))
	}
	return buttons
}
