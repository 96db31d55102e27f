package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/refusal"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// venuesSince is the first protocol version in which each market has its own hours, restrictions and totals.
const venuesSince = 4

// venue is one of the two markets, with the authorities that run it.
type venue struct {
	// id is its name in queries.
	id                 string
	name               page.Text
	exchange, registry tx.Role
}

var (
	allowanceVenue = venue{"allowance", text("配额市场", "allowance market"), tx.Exchange, tx.Registry}
	ccerVenue      = venue{"ccer", text("CCER市场", "CCER market"), tx.CCERExchange, tx.CCERRegistry}
)

// venueOf is the market of an exchange or a registry, and that of allowances for any other role.
func venueOf(role tx.Role) venue {
	if role == tx.CCERExchange || role == tx.CCERRegistry {
		return ccerVenue
	}
	return allowanceVenue
}

// ownVenues are the markets whose days the desk's role helps to reconcile.
func (v *visit) ownVenues() []venue {
	all := []venue{venueOf(v.self.Role)}
	if v.is(tx.SettlementBank) {
		all = append(all, ccerVenue)
	}
	return slices.DeleteFunc(all, func(m venue) bool { return m == ccerVenue && v.head.ProtocolVersion < venuesSince })
}

// anyBook is the status of a market's first book, for what all its books share. It is empty before venuesSince.
func (v *visit) anyBook(m venue) tx.BookStatus {
	if v.err != nil || v.head.ProtocolVersion < venuesSince {
		return tx.BookStatus{}
	}
	in := &marketdata.ListBooksRequest{Market: m.id, Limit: 1}
	out, err := marketdata.NewTradingClient(v.client.Conn()).ListBooks(v.ctx, in)
	v.fail(err)
	return append(out.GetBooks(), tx.BookStatus{})[0]
}

// awaitedTotals says who must act before a market opens again.
func (v *visit) awaitedTotals(s *tx.VenueStatus) string {
	subject := refusal.Subject(&tx.Rejection{Reason: tx.DayNotOpen, Subject: s.UnreconciledDay.String() + " waits for " + s.WaitsFor})
	return v.T("%v。", "The trading day %v.", subject)
}

// hoursNote completes a market's hours with their extension, and with the protection of orders after an outage.
func (v *visit) hoursNote(hours string, s *tx.VenueStatus) string {
	if until := s.GetExtendedUntil(); until != 0 {
		hours = v.T("%v，今日延长至%v", "%v, today extended until %v", hours, until)
	}
	if until := s.GetProtectedUntil(); until != 0 {
		return v.T("%v。系统中断前的申报在%v之前只能撤单，不能成交。",
			"%v. Until %v, orders from before the outage can be withdrawn, but not taken.", hours, v.marketClock(until))
	}
	return hours
}
