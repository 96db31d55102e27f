package desk

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var restrictedAdvice = text("本单位账户已被限制交易，请向注册登记机构了解如何解除。",
	"Your account is restricted from trading. Ask the registry how to have that lifted.")

var suspendedAdvice = text("恢复时间请见交易机构的公告。", "See the exchange's notices for when trading resumes.")

// marketState says whether the own party can trade now, and otherwise when.
type marketState struct {
	open       bool
	name, note string
	tone       page.Tone
}

func (s marketState) refusal(v *visit) string {
	return v.T("现在不能申报（%v）。%v", "You cannot order now (%v). %v", strings.ToLower(s.name), s.note)
}

// marketState is the state of one instrument for a trade method, "listed" or "block", at the ledger's time.
func (v *visit) marketState(parameters map[string]string, board *tx.Board, method string) marketState {
	stopped := func(zh, en, note string) marketState {
		return marketState{name: v.T(zh, en), note: note, tone: page.Bad}
	}
	waiting := func(zh, en string, day tx.Day, from int) marketState {
		when := v.Show(day) + " "
		if day == v.head.Day {
			when = v.T("今日", "today ")
		}
		return marketState{name: v.T(zh, en), note: v.T("%v%v开市。", "Opens %vat %v.", when, tx.Minute(from)), tone: page.Waiting}
	}
	open := marketState{open: true, name: v.T("开市", "Open"), note: parameters["hours."+method], tone: page.Good}
	hours, known := rule.ParseHours(open.note)
	today := v.head.Day
	switch {
	case v.self.Restriction >= tx.NoTrading:
		return stopped("账户受限", "Restricted", v.Show(restrictedAdvice))
	case board.Suspended:
		return stopped("暂停交易", "Suspended", v.Show(suspendedAdvice))
	case board.Instrument != "" && board.PreviousClose == 0:
		return stopped("尚无基准价", "No base price", v.T("交易机构设定基准价后，自下一交易日起可以交易。",
			"Trading starts on the trading day after the exchange sets a price."))
	case !known:
		return stopped("休市", "Closed", "")
	case board.Day != today && v.firstBusinessDay(today) != today:
		return waiting("今日休市", "Closed today", v.firstBusinessDay(today), hours[0].From)
	}
	for i, period := range hours {
		switch {
		case v.reached(period.To):
		case !v.reached(period.From) && i == 0:
			return waiting("尚未开市", "Not open yet", today, period.From)
		case board.Day != today:
			return stopped("延迟开市", "Opening delayed", v.T("上一交易日完成对账后方可开市，请向交易机构了解。",
				"A day opens only once the one before is reconciled. Ask the exchange."))
		case !v.reached(period.From):
			return waiting("午间休市", "Lunch break", today, period.From)
		default:
			return open
		}
	}
	// The ledger's clock closes a day when the hours of all methods are over, unless the day is extended.
	if board.Day == today && !slices.ContainsFunc([]string{"listed", "block", "bidding"}, func(method string) bool {
		hours, known := rule.ParseHours(parameters["hours."+method])
		return known && !v.reached(hours[len(hours)-1].To)
	}) {
		open.note = v.T("今日延长交易时间", "Today's hours are extended")
		return open
	}
	return waiting("已收市", "Closed", v.firstBusinessDay(today.Next()), hours[0].From)
}

func (v *visit) reached(minute int) bool { return v.head.Time >= v.head.Day.At(tx.Minute(minute)) }

func (v *visit) firstBusinessDay(from tx.Day) tx.Day {
	var closed []tx.Day
	for day, year := from, tx.Year(0); ; day = day.Next() {
		if day.Year() != year {
			out, err := v.desk.client.GetCalendar(v.ctx, &api.GetCalendarRequest{Year: day.Year()})
			v.failUnlessMissing(err)
			year, closed = day.Year(), out.GetCalendar().Closed
		}
		if !rule.Weekend(day) && !slices.Contains(closed, day) {
			return day
		}
	}
}
