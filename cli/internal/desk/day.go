package desk

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// lastClosedDay returns the last closed trading day of the past twelve months, or 0.
func (v *visit) lastClosedDay() tx.Day {
	bulletins := list(v, func(cursor string) ([]tx.Bulletin, api.Page, error) {
		out, err := v.client.ListBulletins(v.ctx,
			&api.ListBulletinsRequest{From: v.daysAgo(366), To: v.head.Day, Cursor: cursor})
		return out.GetBulletins(), out.GetPage(), err
	})
	for _, b := range slices.Backward(bulletins) {
		if b.Closed {
			return b.Day
		}
	}
	return 0
}

// marketDays has, for each of the role's markets, the day whose totals it lacks, or else the last closed one.
func (v *visit) marketDays() (all []marketDay) {
	last := v.lastClosedDay()
	for _, m := range v.ownVenues() {
		book := v.anyBook(m)
		day := cmp.Or(book.Venue.GetUnreconciledDay(), last)
		if day == 0 {
			continue
		}
		out, err := v.client.GetSettlement(v.ctx, &api.GetSettlementRequest{Day: day})
		v.failUnlessMissing(err)
		if err != nil {
			continue // it is being settled
		}
		d := m.partOf(out.Settlement)
		listed := len(all) > 0 && all[0].Day == day
		if !d.bankOnly || book.MatchedOnLedger && !listed {
			all = append(all, d)
		}
	}
	return all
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
func (v *visit) daySteps(days []marketDay) (all []dayStep) {
	add := func(by tx.Role, done, ready bool, text, operation string, pairs ...any) {
		all = appendNew(all, dayStep{page.Link{Text: text, Href: v.action(operation, pairs...)}, by, done, ready})
	}
	for _, d := range days {
		exchange, registry := d.venue.exchange, d.venue.registry
		var lines string
		for _, t := range d.Tradable {
			lines += t.Instrument + ", \n"
		}
		agrees := map[tx.Role]bool{exchange: d.Exchange != nil, tx.SettlementBank: d.Bank != nil}
		for _, t := range v.statedTotals(&d) {
			agrees[t.by] = agrees[t.by] && !t.differs()
		}
		if !d.bankOnly {
			add(exchange, agrees[exchange], true, v.T("%v报送%v的对账单", "The %v states its totals for %v", v.Term(exchange), d.Day),
				"StateTotals", "Day", d.Day, "Tradable", lines)
		}
		add(tx.SettlementBank, agrees[tx.SettlementBank], true,
			v.T("结算银行报送%v的对账单", "The bank states its totals for %v", d.Day), "StateTotals", "Day", d.Day)
		// Once a difference is on record, only corrected statements help.
		ready := d.Exchange != nil && d.Bank != nil && (len(d.Breaks) == 0 || agrees[exchange] && agrees[tx.SettlementBank])
		if !d.bankOnly {
			add(registry, d.Reconciled, ready, v.T("%v对%v日终对账", "The %v reconciles %v", v.Term(registry), d.Day),
				"Reconcile", "Day", d.Day)
		}
	}
	last := find(days, func(d marketDay) bool { return d.venue == allowanceVenue })
	switch open := v.head.OpenDay; {
	case venueOf(v.self.Role) == ccerVenue:
	case v.parameters()["engine.day"] == "ledger": // the ledger's clock opens and closes days
	case open != 0:
		add(tx.Exchange, false, true, v.T("%v收市", "Close trading for %v", open), "CloseDay", "Day", open)
	case last.Day < v.head.Day:
		add(tx.Exchange, false, last.Day == 0 || last.Reconciled,
			v.T("%v开市", "Open trading for %v", v.head.Day), "OpenDay", "Day", v.head.Day)
	}
	return all
}

func (v *visit) addTradingDay(a *agenda) {
	days := v.marketDays()
	for i := range days {
		a.top = append(a.top, v.differences(&days[i])...)
	}
	for _, s := range v.daySteps(days) {
		if !s.done && s.ready && v.is(s.by) {
			a.todo = append(a.todo, page.Task{Link: s.Link})
		} else if !s.done && s.ready {
			a.waiting = append(a.waiting, page.Task{Link: page.Link{Text: s.Text, Href: v.link("day")}})
		}
	}
}

// dayState says whether a market trades, or what it waits for.
func (v *visit) dayState(m venue, suspended bool) page.Fact {
	book := v.anyBook(m)
	state := page.Fact{Label: term.Capitalize(v.Show(m.name)), Note: v.hoursNote(book.Venue.GetHours(), book.Venue)}
	switch open := v.head.OpenDay; {
	case m == ccerVenue && !book.MatchedOnLedger:
		state.Value = v.T("本账本上没有CCER盘口。", "The ledger runs no book of CCER.")
	case book.Venue.GetUnreconciledDay() != 0:
		state.Value = v.joinSentences(v.T("目前休市。", "The market is closed."), v.awaitedTotals(book.Venue))
	case open == 0 || book.Phase == tx.PhaseClosed:
		state.Value = v.T("目前休市。", "The market is closed.")
	case suspended || book.MarketSuspended || book.Phase == tx.PhaseBreak:
		state.Value = v.T("%v尚未收市。", "%v has not closed yet.", open)
	default:
		state.Value = v.T("%v交易中。", "Trading is open for %v.", open)
	}
	return state
}

func showDay(v *visit) *page.Page {
	p := &page.Page{Title: v.T("交易日", "Trading day"), Refresh: page.OnNewBlock}
	if len(v.ownVenues()) == 0 {
		p.Add(page.Paragraph(v.T("CCER市场自协议版本4起才单独设定交易时间并对账。",
			"The CCER market has its own hours and totals only from protocol version 4 on.")))
		return p
	}
	days, suspended := v.marketDays(), v.suspensions()
	var states page.Facts
	for _, m := range v.ownVenues() {
		states = append(states, v.dayState(m, m == venueOf(v.self.Role) && slices.Contains(suspended, wholeMarket)))
	}
	live := &page.Live{ID: "day", Blocks: []page.Block{states}}
	for _, instrument := range suspended {
		m := &page.Message{Tone: page.Bad, Title: v.suspendedText(instrument)}
		if v.is(exchanges...) {
			m.Links = []page.Link{v.resumeLink(instrument)}
		}
		live.Blocks = append(live.Blocks, m)
	}
	if v.mayAsk("ExtendHours") {
		live.Blocks = append(live.Blocks, page.Buttons{v.actionLink("ExtendHours", "Day", v.tradingDay())})
	}
	live.Blocks = append(live.Blocks, v.routine(days))
	for i := range days {
		live.Blocks = append(live.Blocks, v.dayTotals(&days[i])...)
	}
	if v.is(tx.Exchange) && v.head.ProtocolVersion > 1 {
		live.Blocks = append(live.Blocks, v.marketAlerts(text("今日市场监察预警", "Today's surveillance alerts"), v.head.Day))
	}
	p.Add(live)
	return p
}

func (v *visit) routine(days []marketDay) *page.Tasks {
	routine := &page.Tasks{Title: v.T("日常流程", "Daily routine"),
		Empty: v.T("尚无须对账的交易日。", "There is no day to reconcile yet.")}
	for _, s := range v.daySteps(days) {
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
	return routine
}

// dayTotals shows the ledger's totals of a market, and the statements beside them.
func (v *visit) dayTotals(d *marketDay) []page.Block {
	trades := page.Figure{Label: v.T("成交笔数", "Trades"), Value: v.Show(d.Trades)}
	if d.Exceptions > 0 {
		trades.Note = v.T("交收失败%v笔", "Not settled: %v", d.Exceptions)
	}
	heading := page.Heading(v.T("%v的账本合计（%v）", "The ledger's totals for %v (%v)", d.Day, d.venue.name))
	blocks := append([]page.Block{heading, page.Figures{
		trades,
		{Label: v.T("成交量", "Volume"), Value: v.Show(d.Tonnes)},
		{Label: v.T("成交额", "Turnover"), Value: v.Show(d.Amount)},
		{Label: v.T("结算资金总额", "Money of all accounts"), Value: v.Show(d.Money)},
	}}, v.comparison(d)...)
	if stated, final := v.ownTotals(d); stated != nil && !final {
		link := v.correctLink("totals", d.Day.String(), entryScope{})
		link.Text = v.T("更正本机构的对账单", "Correct your statement")
		blocks = append(blocks, page.Buttons{link})
	}
	return blocks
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
	if v.config.Practice == nil {
		return v.notFound()
	}
	return &page.Page{Title: v.T("进入下一交易日", "Skip to the next trading day"), Blocks: []page.Block{
		page.Paragraph(v.T("真实市场在15:00收市并交收。演示的时钟不会自行走动：点击后，演示程序代为收市、交收和对账，并开启下一交易日。",
			"A real market closes and settles at 15:00. The demo's clock stands still, so this button closes the day, settles and reconciles it, and opens the next.")),
		&page.Form{Buttons: []page.Button{{Label: v.T("收市并交收", "Close and settle the day")}}},
	}}
}

func submitNextDay(v *visit) {
	if practice := v.config.Practice; practice != nil {
		height, err := practice.NextDay(v.ctx)
		if v.fail(err); err == nil {
			v.client.SetMinHeight(height)
			v.redirect(v.link(""))
		}
	}
}
