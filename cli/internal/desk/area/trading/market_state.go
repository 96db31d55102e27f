package trading

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var suspendedAdvice = text("恢复时间请见交易机构的公告。", "See the exchange's notices for when trading resumes.")

// marketState says whether the own party can trade now, and otherwise when.
type marketState struct {
	open       bool
	name, note string
	tone       page.Tone
}

func (s marketState) refusal(v *core.Visit) string {
	return v.T("现在不能申报（%v）。%v", "You cannot order now (%v). %v", strings.ToLower(s.name), s.note)
}

// hoursOf names the hours of a trade method, and those of all methods of its market.
func hoursOf(v *core.Visit, l marketListing, kind tx.TradeKind) (method string, all []string) {
	if l.ccer && v.Head.ProtocolVersion >= domain.VenuesSince {
		return "ccer", []string{"ccer"}
	}
	return l.parameter(tradeMethods[kind], "listed"), []string{"listed", "block", "bidding"}
}

// readMarketState is the state of one instrument for a trade method, at the ledger's time.
func readMarketState(v *core.Visit, parameters map[string]string, l marketListing, board *tx.Board, kind tx.TradeKind) marketState {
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
	method, methods := hoursOf(v, l, kind)
	open := marketState{open: true, name: v.T("开市", "Open"), note: hoursNote(v, parameters["hours."+method], status), tone: page.Good}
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

func firstBusinessDay(v *core.Visit, from tx.Day) tx.Day {
	var closed []tx.Day
	for day, year := from, tx.Year(0); ; day = day.Next() {
		if day.Year() != year {
			out, err := v.Client.GetCalendar(v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
			v.FailUnlessMissing(err)
			year, closed = day.Year(), out.GetCalendar().Closed
		}
		if !rule.Weekend(day) && !slices.Contains(closed, day) {
			return day
		}
	}
}
