package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// lastSettlement returns that of the last closed trading day of the past twelve months, or nil.
func (v *visit) lastSettlement() *tx.DaySettlement {
	bulletins := list(v, func(cursor string) ([]tx.Bulletin, api.Page, error) {
		out, err := v.desk.client.ListBulletins(v.ctx,
			&api.ListBulletinsRequest{From: v.daysAgo(366), To: v.head.Day, Cursor: cursor})
		return out.GetBulletins(), out.GetPage(), err
	})
	for _, b := range slices.Backward(bulletins) {
		if b.Closed {
			out, err := v.desk.client.GetSettlement(v.ctx, &api.GetSettlementRequest{Day: b.Day})
			if v.failUnlessMissing(err); err != nil {
				return nil // it is being settled
			}
			return &out.Settlement
		}
	}
	return nil
}

// dayStep is one of the things that must happen between two trading days.
type dayStep struct {
	page.Link
	by   tx.Role
	done bool
	// ready means that the steps before it are done.
	ready bool
}

// daySteps returns the routine of the trading day in order. Exchange and bank state the totals of their own books, so
// the forms do not come filled in with the ledger's.
func (v *visit) daySteps(last *tx.DaySettlement) (all []dayStep) {
	add := func(by tx.Role, done, ready bool, text, operation string, pairs ...any) {
		all = append(all, dayStep{page.Link{Text: text, Href: v.action(operation, pairs...)}, by, done, ready})
	}
	if last != nil {
		var lines string
		for _, l := range v.instruments() {
			lines += l.Instrument + ", \n"
		}
		agrees := map[tx.Role]bool{tx.Exchange: last.Exchange != nil, tx.SettlementBank: last.Bank != nil}
		for _, t := range v.statedTotals(last) {
			agrees[t.by] = agrees[t.by] && !t.differs()
		}
		// Once a difference is on record, only corrected statements help.
		ready := last.Exchange != nil && last.Bank != nil && (len(last.Breaks) == 0 || agrees[tx.Exchange] && agrees[tx.SettlementBank])
		add(tx.Exchange, agrees[tx.Exchange], true, v.T("交易机构报送%v的对账单",
			"The exchange states its totals for %v", last.Day), "StateTotals", "Day", last.Day, "Tradable", lines)
		add(tx.SettlementBank, agrees[tx.SettlementBank], true,
			v.T("结算银行报送%v的对账单", "The bank states its totals for %v", last.Day), "StateTotals", "Day", last.Day)
		add(tx.Registry, last.Reconciled, ready,
			v.T("注册登记机构对%v日终对账", "The registry reconciles %v", last.Day), "Reconcile", "Day", last.Day)
	}
	switch open := v.head.OpenDay; {
	case v.parameters()["engine.day"] == "ledger": // the ledger's clock opens and closes days
	case open != 0:
		add(tx.Exchange, false, true, v.T("%v收市", "Close trading for %v", open), "CloseDay", "Day", open)
	case last == nil || last.Day < v.head.Day:
		add(tx.Exchange, false, last == nil ||
			last.Reconciled, v.T("%v开市", "Open trading for %v", v.head.Day), "OpenDay", "Day", v.head.Day)
	}
	return all
}

func (v *visit) addTradingDay(a *agenda) {
	last := v.lastSettlement()
	if last != nil {
		a.top = append(a.top, v.differences(last)...)
	}
	for _, s := range v.daySteps(last) {
		if !s.done && s.ready && v.is(s.by) {
			a.todo = append(a.todo, page.Task{Link: s.Link})
		} else if !s.done && s.ready {
			a.waiting = append(a.waiting, page.Task{Link: page.Link{Text: s.Text, Href: v.link("day")}})
		}
	}
}

func showDay(v *visit) *page.Page {
	last, suspended := v.lastSettlement(), v.suspensions()
	state := v.T("目前休市。", "The market is closed.")
	if v.head.OpenDay != 0 && slices.Contains(suspended, wholeMarket) {
		state = v.T("%v尚未收市。", "%v has not closed yet.", v.head.OpenDay)
	} else if v.head.OpenDay != 0 {
		state = v.T("%v交易中。", "Trading is open for %v.", v.head.OpenDay)
	}
	live := &page.Live{ID: "day", Blocks: []page.Block{page.Paragraph(state)}}
	for _, instrument := range suspended {
		m := &page.Message{Tone: page.Bad, Title: v.suspendedText(instrument)}
		if v.is(tx.Exchange) {
			m.Links = []page.Link{v.resumeLink(instrument)}
		}
		live.Blocks = append(live.Blocks, m)
	}
	routine := &page.Tasks{Title: v.T("日常流程", "Daily routine"),
		Empty: v.T("尚无已收市的交易日。", "No trading day has closed yet.")}
	for _, s := range v.daySteps(last) {
		task := page.Task{Link: page.Link{Text: s.Text}, Status: v.T("待办", "To do"), Tone: page.Waiting}
		switch {
		case s.done:
			task.Status, task.Tone = v.T("已完成", "Done"), page.Good
		case !s.ready:
			task.Status, task.Tone = v.T("尚不能办理", "Cannot start yet"), ""
		case v.is(s.by):
			task.Href = s.Href
		}
		routine.Items = append(routine.Items, task)
	}
	if live.Blocks = append(live.Blocks, routine); last != nil {
		live.Blocks = append(live.Blocks, v.comparison(last)...)
		if v.ownTotals(last) != nil && !last.Reconciled {
			link := v.correctLink("totals", last.Day.String(), entryScope{})
			link.Text = v.T("更正本机构的对账单", "Correct your statement")
			live.Blocks = append(live.Blocks, page.Buttons{link})
		}
		live.Blocks = append(live.Blocks,
			page.Heading(v.T("%v的账本合计", "The ledger's totals for %v", last.Day)), page.Figures{
				{Label: v.T("成交笔数", "Trades"), Value: v.Show(last.Trades),
					Note: v.T("交收失败%v笔", "Not settled: %v", last.Exceptions)},
				{Label: v.T("成交量", "Volume"), Value: v.Show(last.Tonnes)},
				{Label: v.T("成交额", "Turnover"), Value: v.Show(last.Amount)},
				{Label: v.T("结算资金总额", "Money of all accounts"), Value: v.Show(last.Money)},
			})
	}
	if v.is(tx.Exchange) && v.head.ProtocolVersion > 1 {
		live.Blocks = append(live.Blocks, v.marketAlerts(text("今日市场监察预警", "Today's surveillance alerts"), v.head.Day))
	}
	return &page.Page{Title: v.T("交易日", "Trading day"), Refresh: page.OnNewBlock, Blocks: []page.Block{live}}
}

var lockedMoneyAdvice = text("被申报锁定的资金不能出金。请在取得回执后再付款。",
	"Money that orders lock cannot be withdrawn. Pay out only after the receipt.")

func showMoney(v *visit) *page.Page {
	t := v.table(text("各单位资金（元）", "Money by account (yuan)"),
		text("单位|余额|锁定|待交收卖出款|办理", "Account|Balance|Locked|Sales to be settled|Action"))
	var sum tx.Money
	locked := v.T("不公开", "not shown") // it would reveal sealed bids
	t.Searchable = true
	all, listed := v.money(""), map[string]bool{}
	for _, m := range all {
		listed[m.Party] = true
	}
	for _, p := range v.parties() { // a new account has no record of money until its first deposit
		if !listed[p.Id] && p.ClosedHeight == 0 && slices.Contains(holders, p.Role) {
			all = append(all, tx.Money{Party: p.Id})
		}
	}
	for _, m := range all {
		t.Row(v.companyCell(m.Party), m.Amount, locked, m.Proceeds,
			page.Cell{Text: v.T("出金", "Pay out"), Href: v.action("Withdraw", "Party", m.Party),
				Links: []page.Link{{Text: v.T("入金", "Pay in"), Href: v.action("Deposit", "Party", m.Party)}}})
		sum.Amount, sum.Proceeds = sum.Amount+m.Amount, sum.Proceeds+m.Proceeds
	}
	t.Total(v.T("合计", "Total"), sum.Amount, locked, sum.Proceeds, "")
	buttons := page.Buttons{v.actionLink("Deposit"), v.actionLink("Withdraw")}
	if v.mayAsk("CorrectPayment") {
		buttons = append(buttons, page.Link{Text: v.T("查询或更正出入金", "Find or correct a payment"), Href: v.link("corrections/payments")})
	}
	return &page.Page{Title: v.T("结算资金", "Money"),
		Blocks: []page.Block{
			buttons,
			page.Paragraph(v.Show(lockedMoneyAdvice)),
			v.downloadable("money", t),
		}}
}

func showNextDay(v *visit) *page.Page {
	if v.desk.config.Practice == nil {
		return v.notFound()
	}
	return &page.Page{Title: v.T("进入下一交易日", "Skip to the next trading day"), Blocks: []page.Block{
		page.Paragraph(v.T("真实市场在15:00收市并交收。演示的时钟不会自行走动：点击后，演示程序代为收市、交收和对账，并开启下一交易日。",
			"A real market closes and settles at 15:00. The demo's clock stands still, so this button closes the day, settles and reconciles it, and opens the next.")),
		&page.Form{Buttons: []page.Button{{Label: v.T("收市并交收", "Close and settle the day")}}},
	}}
}

func submitNextDay(v *visit) {
	if practice := v.desk.config.Practice; practice != nil {
		height, err := practice.NextDay(v.ctx)
		if v.fail(err); err == nil {
			v.desk.client.SetMinHeight(height)
			v.redirect(v.link(""))
		}
	}
}

func settlementScreens() []*screen {
	return append([]*screen{
		{path: "day", menu: text("交易日", "Trading day"), roles: settlers, show: showDay},
		{path: "money", menu: text("资金", "Money"), roles: []tx.Role{tx.SettlementBank}, show: showMoney},
	}, correctionScreens()...)
}
