package trading

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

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
func daySteps(v *core.Visit, days []domain.MarketDay) (all []dayStep) {
	add := func(by tx.Role, done, ready bool, text, operation string, pairs ...any) {
		all = core.AppendNew(all, dayStep{page.Link{Text: text, Href: v.Action(operation, pairs...)}, by, done, ready})
	}
	for _, d := range days {
		exchange, registry := d.Venue.Exchange, d.Venue.Registry
		var lines string
		for _, t := range d.Tradable {
			lines += t.Instrument + ", \n"
		}
		agrees := map[tx.Role]bool{exchange: d.Exchange != nil, tx.SettlementBank: d.Bank != nil}
		for _, t := range domain.StatedTotals(v, &d) {
			agrees[t.By] = agrees[t.By] && !t.Differs()
		}
		if !d.BankOnly {
			add(exchange, agrees[exchange], true, v.T("%v报送%v的对账单", "The %v states its totals for %v", v.Term(exchange), d.Day),
				"StateTotals", "Day", d.Day, "Tradable", lines)
		}
		add(tx.SettlementBank, agrees[tx.SettlementBank], true,
			v.T("结算银行报送%v的对账单", "The bank states its totals for %v", d.Day), "StateTotals", "Day", d.Day)
		// Once a difference is on record, only corrected statements help.
		ready := d.Exchange != nil && d.Bank != nil && (len(d.Breaks) == 0 || agrees[exchange] && agrees[tx.SettlementBank])
		if !d.BankOnly {
			add(registry, d.Reconciled, ready, v.T("%v对%v日终对账", "The %v reconciles %v", v.Term(registry), d.Day),
				"Reconcile", "Day", d.Day)
		}
	}
	last := core.Find(days, func(d domain.MarketDay) bool { return d.Venue == domain.AllowanceVenue })
	switch open := v.Head.OpenDay; {
	case domain.VenueOf(v.Self.Role) == domain.CCERVenue:
	case domain.Parameters(v)["engine.day"] == "ledger": // the ledger's clock opens and closes days
	case open != 0:
		add(tx.Exchange, false, true, v.T("%v收市", "Close trading for %v", open), "CloseDay", "Day", open)
	case last.Day < v.Head.Day:
		add(tx.Exchange, false, last.Day == 0 || last.Reconciled,
			v.T("%v开市", "Open trading for %v", v.Head.Day), "OpenDay", "Day", v.Head.Day)
	}
	return all
}

func addDayTasks(v *core.Visit, a *core.Agenda) {
	days := domain.MarketDays(v)
	for i := range days {
		a.Top = append(a.Top, differences(v, &days[i])...)
	}
	for _, s := range daySteps(v, days) {
		if !s.done && s.ready && v.Is(s.by) {
			a.Todo = append(a.Todo, page.Task{Link: s.Link})
		} else if !s.done && s.ready {
			a.Waiting = append(a.Waiting, page.Task{Text: s.Text, Href: v.Link("day")})
		}
	}
}

// dayState says whether a market trades, or what it waits for.
func dayState(v *core.Visit, m domain.Venue, suspended bool) page.Fact {
	book := domain.AnyBook(v, m)
	state := page.Fact{Label: term.Capitalize(v.Show(m.Name)), Note: hoursNote(v, book.Venue.GetHours(), book.Venue)}
	switch open := v.Head.OpenDay; {
	case m == domain.CCERVenue && !book.MatchedOnLedger:
		state.Value = v.T("本账本上没有CCER盘口。", "The ledger runs no book of CCER.")
	case book.Venue.GetUnreconciledDay() != 0:
		state.Value = v.JoinSentences(v.T("目前休市。", "The market is closed."), awaitedTotals(v, book.Venue))
	case open == 0 || book.Phase == tx.PhaseClosed:
		state.Value = v.T("目前休市。", "The market is closed.")
	case suspended || book.MarketSuspended || book.Phase == tx.PhaseBreak:
		state.Value = v.T("%v尚未收市。", "%v has not closed yet.", open)
	default:
		state.Value = v.T("%v交易中。", "Trading is open for %v.", open)
	}
	return state
}

func showDay(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("交易日", "Trading day"), Refresh: page.OnNewBlock}
	if len(domain.OwnVenues(v)) == 0 {
		p.Add(page.Paragraph(v.T("CCER市场自协议版本4起才单独设定交易时间并对账。",
			"The CCER market has its own hours and totals only from protocol version 4 on.")))
		return p
	}
	days, suspended := domain.MarketDays(v), suspensions(v)
	var states page.Facts
	for _, m := range domain.OwnVenues(v) {
		states = append(states, dayState(v, m, m == domain.VenueOf(v.Self.Role) && slices.Contains(suspended, wholeMarket)))
	}
	day := live("day", states)
	for _, instrument := range suspended {
		m := &page.Message{Tone: page.Bad, Title: suspendedText(v, instrument)}
		if v.Is(exchanges...) {
			m.Links = []page.Link{resumeLink(v, instrument)}
		}
		day.Blocks = append(day.Blocks, m)
	}
	if v.MayAsk("ExtendHours") {
		day.Blocks = append(day.Blocks, page.Buttons{v.ActionLink("ExtendHours", "Day", domain.TradingDay(v))})
	}
	day.Blocks = append(day.Blocks, routine(v, days))
	for i := range days {
		day.Blocks = append(day.Blocks, dayTotals(v, &days[i])...)
	}
	if v.Is(tx.Exchange) && v.Head.ProtocolVersion > 1 {
		day.Blocks = append(day.Blocks, alertsTable(v, text("今日市场监察预警", "Today's surveillance alerts"), v.Head.Day))
	}
	p.Add(day)
	return p
}

func routine(v *core.Visit, days []domain.MarketDay) *page.Tasks {
	routine := &page.Tasks{Title: v.T("日常流程", "Daily routine"),
		Empty: v.T("尚无须对账的交易日。", "There is no day to reconcile yet.")}
	for _, s := range daySteps(v, days) {
		task := page.Task{Text: s.Text, Status: v.T("待办", "To do"), Tone: page.Waiting}
		switch {
		case s.done:
			task.Status, task.Tone = v.T("已完成", "Done"), page.Good
		case !s.ready:
			task.Status, task.Tone = v.T("尚不能办理", "Cannot start yet"), ""
		case v.Is(s.by):
			task.Href = s.Href
		}
		routine.Items = append(routine.Items, task)
	}
	return routine
}

// dayTotals shows the ledger's totals of a market, and the statements beside them.
func dayTotals(v *core.Visit, d *domain.MarketDay) []page.Block {
	trades := page.Figure{Label: v.T("成交笔数", "Trades"), Value: v.Show(d.Trades)}
	if d.Exceptions > 0 {
		trades.Note = v.T("交收失败%v笔", "Not settled: %v", d.Exceptions)
	}
	heading := page.Heading(v.T("%v的账本合计（%v）", "The ledger's totals for %v (%v)", d.Day, d.Venue.Name))
	blocks := append([]page.Block{heading, page.Figures{
		trades,
		{Label: v.T("成交量", "Volume"), Value: v.Show(d.Tonnes)},
		{Label: v.T("成交额", "Turnover"), Value: v.Show(d.Amount)},
		{Label: v.T("结算资金总额", "Money of all accounts"), Value: v.Show(d.Money)},
	}}, comparison(v, d)...)
	if stated, final := domain.OwnTotals(v, d); stated != nil && !final {
		link := domain.CorrectLink(v, "totals", d.Day.String())
		link.Text = v.T("更正本机构的对账单", "Correct your statement")
		blocks = append(blocks, page.Buttons{link})
	}
	return blocks
}

func showNextDay(v *core.Visit) *page.Page {
	if v.Config.Practice == nil {
		return v.NotFound()
	}
	return &page.Page{Title: v.T("进入下一交易日", "Skip to the next trading day"), Blocks: []page.Block{
		page.Paragraph(v.T("真实市场在15:00收市并交收。演示的时钟不会自行走动："+
			"点击后，演示程序代为收市、交收和对账，并开启下一交易日。",
			"A real market closes and settles at 15:00. The demo's clock stands still, "+
				"so this button closes the day, settles and reconciles it, and opens the next.")),
		&page.Form{Buttons: []page.Button{{Label: v.T("收市并交收", "Close and settle the day")}}},
	}}
}

func submitNextDay(v *core.Visit) {
	if practice := v.Config.Practice; practice != nil {
		height, err := practice.NextDay(v.Ctx)
		v.Fail(err)
		if err == nil {
			v.Client.SetMinHeight(height)
			v.Redirect(v.Link(""))
		}
	}
}

// differences returns a warning if a statement differs from the ledger, and nil otherwise.
func differences(v *core.Visit, s *domain.MarketDay) []page.Block {
	m := &page.Message{Tone: page.Bad,
		Title: v.T("对账不符，%v不能开市。", "The totals differ, so the %v cannot open.", s.Venue.Name)}
	for _, t := range domain.StatedTotals(v, s) {
		if t.Differs() && (t.By == tx.SettlementBank || !s.BankOnly) {
			m.Lines = append(m.Lines,
				v.T("%v：%v报送%v，账本为%v。", "%v: the %v states %v, and the ledger has %v.", t.Name, v.Term(t.By), t.Stated, t.Ledger))
		}
	}
	if m.Lines == nil {
		return nil
	}
	return []page.Block{m}
}

func comparison(v *core.Visit, s *domain.MarketDay) []page.Block {
	t := v.Table(text("对账单与账本", "Statements and ledger"),
		text("项目|报送数|账本数|差额", "Figure|Stated|Ledger|Difference"))
	if s.Venue == domain.CCERVenue {
		t.Title = v.T("CCER对账单与账本", "CCER statements and ledger")
	}
	t.Whole, t.Empty = true, v.T("尚无对账单。", "There is no statement yet.")
	for _, total := range domain.StatedTotals(v, s) {
		t.Row(total.Name, page.Decimal(v.Show(total.Stated)), page.Decimal(v.Show(total.Ledger)),
			page.Decimal(v.Show(total.Difference)))
	}
	return append(differences(v, s), t)
}

// comparisons shows a statement or a reconciliation beside the ledger's totals, which are public.
func comparisons(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, s := range statedDays(signing.NewLookup(v, d), signing.Described(d)) {
		blocks = append(blocks, comparison(v, &s)...)
	}
	return blocks
}

// differenceCaveat warns if a draft states or reconciles totals that differ from the ledger's.
func differenceCaveat(v *core.Visit, d *draft.Draft) *page.Message {
	l := signing.NewLookup(v, d)
	if !slices.ContainsFunc(statedDays(l, l.Operations), func(s domain.MarketDay) bool { return differences(v, &s) != nil }) {
		return nil
	}
	return &page.Message{Tone: page.Waiting, Title: v.T("报送数与账本不符，尚未登记。请先核对下方的差额。",
		"The stated totals do not match the ledger's. Nothing is booked yet: check the differences below first.")}
}

// statedDays returns the days that operations reconcile or state totals for. The latter have only the new statement.
func statedDays(l *core.Lookup, operations []tx.Operation) (days []domain.MarketDay) {
	for _, op := range operations {
		stated := op.GetStateTotals()
		day := cmp.Or(stated.GetDay(), op.GetReconcile().GetDay())
		if day == 0 {
			continue
		}
		sender := l.Record(l.Party).Role
		s := domain.VenueOf(sender).PartOf(signing.FindSettlement(l, day))
		if stated != nil && sender == tx.SettlementBank {
			s.Exchange, s.Bank = nil, stated
		} else if stated != nil {
			s.Exchange, s.Bank = stated, nil
		}
		if s.Day != 0 { // otherwise the dry run says why there is none
			days = append(days, s)
		}
	}
	return days
}
