package domain

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// VenuesSince is the first protocol version in which each market has its own hours, restrictions and totals.
const VenuesSince = 4

// Venue is one of the two markets, with the authorities that run it.
type Venue struct {
	// ID is its name in queries.
	ID                 string
	Name               page.Text
	Exchange, Registry tx.Role
}

var (
	AllowanceVenue = Venue{"allowance", text("配额市场", "allowance market"), tx.Exchange, tx.Registry}
	CCERVenue      = Venue{"ccer", text("CCER市场", "CCER market"), tx.CCERExchange, tx.CCERRegistry}
)

// VenueOf is the market of an exchange or a registry, and that of allowances for any other role.
func VenueOf(role tx.Role) Venue {
	if role == tx.CCERExchange || role == tx.CCERRegistry {
		return CCERVenue
	}
	return AllowanceVenue
}

// OwnVenues are the markets whose days the desk's role helps to reconcile.
func OwnVenues(v *core.Visit) []Venue {
	all := []Venue{VenueOf(v.Self.Role)}
	if v.Is(tx.SettlementBank) {
		all = append(all, CCERVenue)
	}
	return slices.DeleteFunc(all, func(m Venue) bool { return m == CCERVenue && v.Head.ProtocolVersion < VenuesSince })
}

// AnyBook is the status of a market's first book, for what all its books share. It is empty before VenuesSince.
func AnyBook(v *core.Visit, m Venue) tx.BookStatus {
	if v.Err != nil || v.Head.ProtocolVersion < VenuesSince {
		return tx.BookStatus{}
	}
	in := &marketdata.ListBooksRequest{Market: m.ID, Limit: 1}
	out, err := marketdata.NewTradingClient(v.Client.Conn()).ListBooks(v.Ctx, in)
	v.Fail(err)
	return append(out.GetBooks(), tx.BookStatus{})[0]
}
