package trading

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/refusal"
	"carbonledger/node/api/marketdata"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var suspendedAdvice = text("恢复时间请见交易机构的公告。", "See the exchange's notices for when trading resumes.")

// marketState says whether the party can trade now, and otherwise when.
type marketState struct {
	open       bool
	name, note string
	tone       page.Tone
}

func (s marketState) refusal(v *core.Visit) string {
	return v.T("现在不能申报（%v）。%v", "You cannot order now (%v). %v", strings.ToLower(s.name), s.note)
}

// marketStateOf returns the state of an instrument for a trade method, at the ledger's time.
func marketStateOf(v *core.Visit, parameters map[string]string, l listing, board *tx.Board, kind tx.TradeKind) marketState {
	today, status := v.Head.Day, domain.AnyBook(v, l.venue()).Venue
	unreconciled := status.GetUnreconciledDay()
	stopped := func(zh, en, note string) marketState {
		return marketState{name: v.T(zh, en), note: note, tone: page.Bad}
	}
	waiting := func(zh, en string, day tx.Day, from int) marketState {
		when := v.Show(day) + " "
		if day == today {
			when = v.T("今日", "today ")
		}
		note := v.T("%v%v开市。", "Opens %vat %v.", when, tx.Minute(from))
		if unreconciled != 0 && unreconciled < today {
			note = v.T("最早于%v%v开市。%v", "Opens %vat %v at the earliest. %v", when, tx.Minute(from), awaitedTotals(v, status))
		}
		return marketState{name: v.T(zh, en), note: note, tone: page.Waiting}
	}
	// method names the hours of this trade method, and methods those of the whole market.
	method, methods := l.parameter(tradeMethods[kind], "listed"), []string{"listed", "block", "bidding"}
	if l.ccer && v.Head.ProtocolVersion >= domain.VenuesSince {
		method, methods = "ccer", []string{"ccer"}
	}
	open := marketState{open: true, name: v.T("开市", "Open"), note: hoursNote(v, parameters["hours."+method], status),
		tone: page.Good}
	hours, known := rule.ParseHours(parameters["hours."+method])
	switch restricted := domain.RestrictedAdvice(v, l.venue()); {
	case restricted != "":
		return stopped("账户受限", "Restricted", restricted)
	case board.Suspended:
		return stopped("暂停交易", "Suspended", v.Show(suspendedAdvice))
	case board.Instrument != "" && board.PreviousClose == 0:
		return stopped("尚无基准价", "No base price", v.T("交易机构设定基准价后，自下一交易日起可以交易。",
			"Trading starts on the trading day after the exchange sets a price."))
	case !known:
		return stopped("休市", "Closed", "")
	case board.Day != today && firstBusinessDay(v, today) != today:
		return waiting("今日休市", "Closed today", firstBusinessDay(v, today), hours[0].From)
	}
	for i, period := range hours {
		switch {
		case reached(v, period.To):
		case !reached(v, period.From) && i == 0:
			return waiting("尚未开市", "Not open yet", today, period.From)
		case unreconciled != 0:
			return stopped("延迟开市", "Opening delayed", awaitedTotals(v, status))
		case board.Day != today:
			return stopped("延迟开市", "Opening delayed", v.T("上一交易日完成对账后方可开市，请向交易机构了解。",
				"A day opens only once the one before is reconciled. Ask the exchange."))
		case !reached(v, period.From):
			return waiting("午间休市", "Lunch break", today, period.From)
		default:
			return open
		}
	}
	// An extension begins when the hours of all methods are over. Before VenuesSince, only an extended day is still open then.
	if board.Day == today && unreconciled == 0 && !slices.ContainsFunc(methods, func(method string) bool {
		hours, known := rule.ParseHours(parameters["hours."+method])
		return known && !reached(v, hours[len(hours)-1].To)
	}) {
		if status == nil {
			open.note = v.T("今日延长交易时间", "Today's hours are extended")
		}
		if status == nil || !reached(v, int(status.ExtendedUntil)) {
			return open
		}
	}
	if until := status.GetExtendedUntil(); board.Day == today && unreconciled == 0 && !reached(v, int(until)) {
		return marketState{name: v.T("盘间休市", "Break"), note: open.note, tone: page.Waiting}
	}
	return waiting("已收市", "Closed", firstBusinessDay(v, today.Next()), hours[0].From)
}

func reached(v *core.Visit, minute int) bool { return v.Head.Time >= v.Head.Day.At(tx.Minute(minute)) }

// awaitedTotals says who must act before a market opens again.
func awaitedTotals(v *core.Visit, s *tx.VenueStatus) string {
	no := &tx.Rejection{Reason: tx.DayNotOpen, Subject: s.UnreconciledDay.String() + " waits for " + s.WaitsFor}
	return v.T("%v。", "The trading day %v.", refusal.Subject(no))
}

// hoursNote completes a market's hours with their extension, and with the protection of orders after an outage.
func hoursNote(v *core.Visit, hours string, s *tx.VenueStatus) string {
	if until := s.GetExtendedUntil(); until != 0 {
		hours = v.T("%v，今日延长至%v", "%v, today extended until %v", hours, until)
	}
	if until := s.GetProtectedUntil(); until != 0 {
		return v.T("%v。系统中断前的申报在%v之前只能撤单，不能成交。",
			"%v. Until %v, orders from before the outage can be withdrawn, but not taken.", hours, clockTime(v, until))
	}
	return hours
}

// wholeMarket is the instrument in a suspension of the whole market, which the ledger keeps apart from single ones.
const wholeMarket = ""

// suspensions returns what is suspended in the party's market.
func suspensions(v *core.Visit) (instruments []string) {
	in := &marketdata.ListBooksRequest{Market: domain.VenueOf(v.Self.Role).ID}
	client := domain.Trading(v)
	for _, b := range core.List(v, client.ListBooks, in, (*marketdata.ListBooksResponse).GetBooks) {
		if b.MarketSuspended && len(instruments) == 0 {
			instruments = append(instruments, wholeMarket)
		}
		if b.Suspended {
			instruments = append(instruments, b.Instrument)
		}
	}
	return instruments
}

func suspendedName(v *core.Visit, instrument string) string {
	return cmp.Or(instrument, v.T("全部品种", "all vintages"))
}

func suspendedText(v *core.Visit, instrument string) string {
	return v.T("%v已暂停交易。", "Trading in %v is suspended.", suspendedName(v, instrument))
}

func resumeLink(v *core.Visit, instrument string) page.Link {
	return page.Link{Text: v.T("恢复%v的交易", "Resume trading in %v", suspendedName(v, instrument)),
		Href: v.Action("SuspendTrading", "Instrument", instrument, "Suspended", "no")}
}

func addSuspensionTasks(v *core.Visit, a *core.Agenda) {
	for _, instrument := range suspensions(v) {
		task := page.Task{Link: resumeLink(v, instrument), Status: v.T("已暂停交易", "Suspended"), Tone: page.Bad}
		if a.Begun("SuspendTrading", "Instrument", instrument, "Suspended", false) {
			v.AddBegun(a, task)
		} else {
			a.Todo = append(a.Todo, task)
		}
	}
}

// explainFutileSuspension says why the ledger finds that a suspension or its end changes nothing.
func explainFutileSuspension(v *core.Visit, m *page.Message, operations []tx.Operation) {
	if len(operations) != 1 || operations[0].GetSuspendTrading() == nil {
		return
	}
	o, suspended := operations[0].GetSuspendTrading(), suspensions(v)
	switch {
	case v.Err != nil:
	case o.Suspended:
		m.Lines = append(m.Lines, suspendedText(v, o.Instrument))
	case o.Instrument != wholeMarket && slices.Contains(suspended, wholeMarket):
		m.Lines = append(m.Lines, v.T(
			"全部品种已整体暂停，不能只恢复其中之一。请先逐个暂停仍须停牌的品种，再恢复全部品种。",
			"The whole market is suspended, so one vintage cannot resume alone. "+
				"Suspend each vintage that must stay closed, and then resume all."))
		m.Links = append(m.Links, resumeLink(v, wholeMarket))
	default:
		m.Lines = append(m.Lines, v.T("没有针对%v的暂停。单独暂停的品种须逐个恢复。",
			"There is no suspension of %v. A vintage that was suspended by itself is resumed by itself.",
			suspendedName(v, o.Instrument)))
		for _, instrument := range suspended {
			m.Links = append(m.Links, resumeLink(v, instrument))
		}
	}
}

// arrangeSuspension titles the form by the decision that its link has made, if any.
func arrangeSuspension(v *core.Visit, f *core.Form) {
	if v.In.Values.Get("Suspended") == "" {
		f.Page.Title = v.T("暂停或恢复交易", "Suspend or resume trading")
	} else if !core.TypedSoFar[bool](v, "Suspended") {
		f.Page.Title = v.T("恢复交易", "Resume trading")
	}
}
