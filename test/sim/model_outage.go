package sim

import "carbonledger/tx"

// The operations that follow an outage. The exchange runs every session of this simulation, so none can get a new slot.

var outageAnswers = []answer{
	to((*model).extendHours),
	to(func(m *model, o *tx.RescheduleBidding) verdict { return m.reschedule(o.Session) }),
	to(func(m *model, o *tx.RescheduleAuction) verdict { return m.reschedule(o.Session) }),
}

func (m *model) reschedule(session string) verdict {
	if _, known := m.sessions[session]; !known {
		return refuse(tx.UnknownSession)
	}
	return refuse(tx.NotReschedulable)
}

// extendHours knows what the workload sends: always a document.
func (m *model) extendHours(o *tx.ExtendHours) verdict {
	var closes int64
	added, methods := extension{m.sentByCCERMarket(), o.Day}, []string{"listed", "block", "bidding"}
	if added.ccer {
		methods = []string{"ccer"}
	}
	for _, method := range methods {
		hours := m.parameter("hours."+method, o.Day)
		closes = max(closes, minuteOf(hours[len(hours)-len("15:00"):]))
	}
	until, latest := int64(o.Until), min(24*60, closes+m.whole("hours.extension", o.Day))
	switch {
	case o.Day != m.openDay && !m.tradesOn(o.Day):
		return refuse(tx.NotBusinessDay)
	case o.Day != m.openDay && o.Day <= m.lastDay && !added.ccer:
		return refuse(tx.DayAlreadyClosed)
	case until <= max(closes, m.extended[added][1]):
		return refuse(tx.NothingChanged)
	case until > latest:
		return refuse(tx.ExtensionTooLong, int64(o.Day.At(tx.Minute(latest))), int64(o.Day.At(o.Until)))
	case o.Day.At(o.Until) <= m.now:
		return refuse(tx.OutsideHours)
	}
	set(m, m.extended, added, [2]int64{closes, until})
	return fine
}

func (w *workload) afterOutage() request {
	day, session := pick(w, w.m.today(), w.m.today().Next()), w.known("session")
	switch w.r.IntN(6) {
	case 0:
		return ask("exchange", &tx.RescheduleBidding{Session: session, Day: day, From: 600, Until: 630, Document: "notice"})
	case 1:
		return ask("ministry", &tx.RescheduleAuction{Session: session, Day: day, From: 600, Until: 630, Document: "notice"})
	}
	return ask(w.exchange(), &tx.ExtendHours{Day: day, Until: pick[tx.Minute](w, 900, 960, 1140, 1440, 1441), Document: "notice"})
}
