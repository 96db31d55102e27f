package sim

import (
	"strings"

	"carbonledger/tx"
)

// The exchange runs every day of this simulation, so the ledger's own matching must refuse everything and change
// nothing. The days that the ledger runs have a model of their own, in state/market.

var directAnswers = []answer{
	to(func(m *model, o *tx.PlaceOrder) verdict { return m.direct(o.Instrument, o.Tonnes, o.Price) }),
	to(func(m *model, o *tx.OfferBlock) verdict { return m.direct(o.Instrument, o.Tonnes, o.Price) }),
	to(func(m *model, o *tx.AcceptBlock) verdict { return m.direct(o.Instrument, o.Tonnes, o.Price) }),
	to(func(m *model, o *tx.TakeBest) verdict { return m.direct(o.Instrument, o.Tonnes, o.Price) }),
	to((*model).takeOrders), to((*model).scheduleBidding), to((*model).sealedBid), to((*model).announceAuction),
	to((*model).removeOrder), to((*model).removeAllOrders),
	to((*model).withdrawBidding), to((*model).cancelBidding), to((*model).amendBidding), to((*model).amendInstrument),
	to((*model).correctPayment),
	to(func(*model, *tx.AmendAuction) verdict { return refuse(tx.UnknownSession) }),
	to(func(*model, *tx.CancelAuction) verdict { return refuse(tx.UnknownSession) }),
}

var directKinds = []kind{{4, (*workload).direct, false}, {2, (*workload).removeOrder, true}, {6, (*workload).amendMarket, false}}

// ledgerMatching are the operations that need a day on which the ledger matches.
var ledgerMatching = []string{"PlaceOrder", "TakeOrders", "OfferBlock", "AcceptBlock", "ScheduleBidding", "Bid", "AnnounceAuction",
	"RescheduleBidding", "RescheduleAuction", "AmendAuction", "CancelAuction", "TakeBest"}

func (m *model) direct(instrument string, tonnes tx.Tonnes, price tx.Fen) verdict {
	if v := m.amount(instrument, tonnes); v != fine {
		return v
	}
	if v := positive(int64(price)); v != fine {
		return v
	}
	if m.openDay == 0 {
		return refuse(tx.DayNotOpen)
	}
	return refuse(tx.WrongEngine)
}

// takeOrders knows what the workload sends: one pick, or none.
func (m *model) takeOrders(o *tx.TakeOrders) verdict {
	if len(o.Picks) == 0 {
		return refuse(tx.BadPicks)
	}
	return m.direct(o.Instrument, o.Picks[0].Tonnes, o.Picks[0].Price)
}

func (m *model) scheduleBidding(o *tx.ScheduleBidding) verdict {
	switch s, known := m.sessions[o.Session]; {
	case !known:
		return refuse(tx.UnknownSession)
	case s.day != 0 || s.concluded:
		return refuse(tx.SessionConcluded)
	case m.lapsed(s):
		return refuse(tx.ApplicationLapsed)
	}
	return m.slotOn(o.Day)
}

func (m *model) slotOn(day tx.Day) verdict {
	if !m.tradesOn(day) {
		return refuse(tx.NotBusinessDay)
	}
	return refuse(tx.WrongEngine)
}

func (m *model) sealedBid(o *tx.Bid) verdict {
	switch s, known := m.sessions[o.Session]; {
	case !known:
		return refuse(tx.UnknownSession)
	case s.concluded || m.lapsed(s):
		return refuse(tx.SessionConcluded)
	case m.openDay != 0:
		return refuse(tx.WrongEngine)
	}
	return refuse(tx.OutsideHours)
}

// announceAuction knows what the workload sends: a new name, a document and a reserve price.
func (m *model) announceAuction(o *tx.AnnounceAuction) verdict {
	if v := m.amount(o.Instrument, o.Tonnes); v != fine {
		return v
	}
	if least := m.whole("order.bidding.least", m.today()); int64(o.Tonnes) < least {
		return refuse(tx.BlockTooSmall, least, int64(o.Tonnes))
	}
	if v := m.agreesByRole(tx.Registry, "AnnounceAuction"); v != fine {
		return v
	}
	return m.slotOn(o.Day)
}

func (m *model) removeOrder(o *tx.RemoveOrder) verdict {
	name := of{o.Party, o.Reference}
	switch registered, known := m.orders[name]; {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case !known, m.sentByCCERMarket():
		return refuse(tx.UnknownOrder)
	case !registered.open:
		return refuse(tx.OrderNotOpen)
	default:
		m.release(name, registered)
	}
	return fine
}

// sentByCCERMarket reports whether the sender reaches only CCER, which have no orders here.
func (m *model) sentByCCERMarket() bool {
	return m.open(m.body.Party, tx.CCERExchange, tx.CCERRegistry)
}

func (m *model) removeAllOrders(o *tx.RemoveAllOrders) verdict {
	switch {
	case !document(o.Document):
		return refuse(tx.BadDocument)
	case o.AllTraders == (o.Party != ""):
		return refuse(tx.BadValue)
	case !o.AllTraders && !m.trader(o.Party):
		return refuse(tx.UnknownCounterparty)
	}
	for _, name := range m.queue {
		if (o.AllTraders || name.party == o.Party) && !m.sentByCCERMarket() {
			m.endOrders(name.party, func(of, order) bool { return true })
		}
	}
	return fine
}

// exchange is mostly that of the allowances.
func (w *workload) exchange() string {
	if w.some(20) {
		return "ccer-exchange"
	}
	return "exchange"
}

func (w *workload) direct() request {
	if w.m.founding.ProtocolVersion >= 3 && w.r.IntN(4) == 0 {
		return w.afterOutage()
	}
	day, code, side := w.m.today(), w.code(), pick(w, tx.Buy, tx.Sell)
	tonnes, price := tx.Tonnes(pick(w, 10, 100_000, 100_000)), tx.Fen(pick(w, 0, 7000, 7000))
	switch w.r.IntN(7) {
	case 0:
		return ask(w.entity(), &tx.PlaceOrder{Reference: "direct", Day: day, Instrument: code, Side: side, Price: price, Tonnes: tonnes})
	case 1:
		if w.m.sweeps() && w.some(50) {
			return ask(w.entity(), &tx.TakeBest{Reference: "direct", Day: day, Instrument: code, Side: side, Price: price, Tonnes: tonnes})
		}
		picks := []tx.Pick{{Order: 1, Price: price, Tonnes: tonnes}}[:pick(w, 0, 1, 1)]
		return ask(w.entity(), &tx.TakeOrders{Reference: "direct", Day: day, Instrument: code, Side: side, Picks: picks})
	case 2:
		return ask(w.entity(), &tx.OfferBlock{Reference: "direct", Day: day, Instrument: code, Side: side, Price: price, Tonnes: tonnes})
	case 3:
		return ask(w.entity(), &tx.AcceptBlock{Reference: "direct", Day: day, Order: 1, Instrument: code, Price: price, Tonnes: tonnes})
	case 4:
		return ask("exchange", &tx.ScheduleBidding{Session: w.known("session"), Day: day.Next(), From: 600, Until: 630})
	case 5:
		return ask(w.entity(), &tx.Bid{Reference: "direct", Session: w.known("session"), Price: 7000, Tonnes: tonnes})
	}
	return ask("ministry", &tx.AnnounceAuction{
		Session: "auction", Instrument: code, Tonnes: tonnes, Reserve: 6000, Day: day.Next(), From: 600, Until: 630, Document: "notice",
	}).and("registry")
}

func (w *workload) removeOrder() request {
	if w.m.separateVenues() && w.some(25) {
		return w.withdrawSelected()
	}
	if w.m.sweeps() && w.some(30) {
		return ask(w.entity(), &tx.WithdrawAllOrders{})
	}
	exchange, document := w.exchange(), pick(w, "notice", "notice", "notice", strings.Repeat("d", 65))
	name := of{w.entity(), "none"}
	if len(w.m.queue) > 0 && !w.some(10) {
		name = pick(w, w.m.queue...)
	}
	if w.m.sweeps() && w.some(35) {
		party := pick(w, name.party, name.party, "", "bank")
		return ask(exchange, &tx.RemoveAllOrders{Party: party, AllTraders: (party == "") != w.some(10), Document: document})
	}
	return ask(exchange, &tx.RemoveOrder{Party: name.party, Reference: name.what, Document: document})
}
