package domain

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// VenuesSince is the first protocol version in which each market has its own hours, restrictions and totals.
const VenuesSince = 4

// Venue is one of the two markets, with the authorities that run it.
type Venue struct {
	// ID identifies the market in queries.
	ID                 string
	Name               page.Text
	Exchange, Registry tx.Role
}

// The two markets.
var (
	AllowanceVenue = Venue{"allowance", text("配额市场", "allowance market"), tx.Exchange, tx.Registry}
	CCERVenue      = Venue{"ccer", text("CCER市场", "CCER market"), tx.CCERExchange, tx.CCERRegistry}
)

// VenueOf returns the market that a role runs. It defaults to the allowance market.
func VenueOf(role tx.Role) Venue {
	if role == tx.CCERExchange || role == tx.CCERRegistry {
		return CCERVenue
	}
	return AllowanceVenue
}

// OwnVenues lists the markets whose days the desk's role helps to reconcile.
func OwnVenues(v *core.Visit) []Venue {
	all := []Venue{VenueOf(v.Self.Role)}
	if v.Is(tx.SettlementBank) {
		all = append(all, CCERVenue)
	}
	return slices.DeleteFunc(all, func(m Venue) bool { return m == CCERVenue && v.Head.ProtocolVersion < VenuesSince })
}

// AnyBook returns a market's first book, to read the status that all its books share. It is empty before VenuesSince.
func AnyBook(v *core.Visit, m Venue) tx.BookStatus {
	if v.Err != nil || v.Head.ProtocolVersion < VenuesSince {
		return tx.BookStatus{}
	}
	in := &marketdata.ListBooksRequest{Market: m.ID, Limit: 1}
	out, err := Trading(v).ListBooks(v.Ctx, in)
	v.Fail(err)
	return append(out.GetBooks(), tx.BookStatus{})[0]
}

// MarketDay is one market's part of a settled day, with the bank's total, which both markets share.
type MarketDay struct {
	tx.DaySettlement
	Venue Venue
	// BankOnly marks a CCER book without trades, which needs no statement of its exchange and no reconciliation.
	BankOnly bool
	// bankFinal is set once either market has reconciled the day.
	bankFinal bool
}

// PartOf returns the market's part of a day's settlement.
func (m Venue) PartOf(s tx.DaySettlement) MarketDay {
	d := MarketDay{DaySettlement: s, Venue: m, bankFinal: s.Reconciled || s.Ccer.GetReconciled()}
	if m == CCERVenue {
		c := cmp.Or(s.Ccer, &tx.CCERSettlement{})
		d.Trades, d.Tonnes, d.Amount, d.Exceptions, d.Tradable = c.Trades, c.Tonnes, c.Amount, c.Exceptions, nil
		d.Exchange, d.Breaks, d.Reconciled, d.BankOnly = c.Exchange, d.CcerBreaks, c.Reconciled, !c.MustReconcile
	}
	return d
}

// MarketDays returns one day for each market of the desk's role: the unreconciled one, or else the last closed one.
func MarketDays(v *core.Visit) (all []MarketDay) {
	last := lastClosedDay(v)
	for _, m := range OwnVenues(v) {
		book := AnyBook(v, m)
		day := cmp.Or(book.Venue.GetUnreconciledDay(), last)
		if day == 0 {
			continue
		}
		out, err := v.Client.GetSettlement(v.Ctx, &api.GetSettlementRequest{Day: day})
		v.FailUnlessMissing(err)
		if err != nil {
			continue // it is being settled
		}
		d := m.PartOf(out.Settlement)
		listed := len(all) > 0 && all[0].Day == day
		if !d.BankOnly || book.MatchedOnLedger && !listed {
			all = append(all, d)
		}
	}
	return all
}

// lastClosedDay returns the last closed trading day of the past twelve months, or 0.
func lastClosedDay(v *core.Visit) tx.Day {
	bulletins := core.List(v, v.Client.ListBulletins, &api.ListBulletinsRequest{From: v.DaysAgo(366), To: v.Head.Day},
		(*api.ListBulletinsResponse).GetBulletins)
	for _, b := range slices.Backward(bulletins) {
		if b.Closed {
			return b.Day
		}
	}
	return 0
}

// OwnTotals returns the totals that the desk's role has stated for a day, or nil, and whether they are reconciled.
func OwnTotals(v *core.Visit, d *MarketDay) (stated *tx.StateTotals, final bool) {
	switch v.Self.Role {
	case tx.SettlementBank:
		return d.Bank, d.bankFinal
	case d.Venue.Exchange:
		return d.Exchange, d.Reconciled
	}
	return nil, false
}

// StatedTotal is a figure of a daily statement, compared with the ledger's figure.
type StatedTotal struct {
	By                         tx.Role
	Name                       string
	Stated, Ledger, Difference any
}

func compareTotal[T ~int64](by tx.Role, name string, stated, ledger T) StatedTotal {
	return StatedTotal{by, name, stated, ledger, stated - ledger}
}

func (t StatedTotal) Differs() bool { return t.Stated != t.Ledger }

// StatedTotals compares the totals that have been stated for a day with the ledger's.
func StatedTotals(v *core.Visit, s *MarketDay) (all []StatedTotal) {
	if e := s.Exchange; e != nil {
		all = append(all,
			compareTotal(s.Venue.Exchange, v.T("成交笔数", "Trades"), e.Trades, s.Trades),
			compareTotal(s.Venue.Exchange, v.T("成交量", "Volume"), e.Tonnes, s.Tonnes),
			compareTotal(s.Venue.Exchange, v.T("成交额", "Turnover"), e.Amount, s.Amount))
		for _, own := range s.Tradable {
			stated := core.Find(e.Tradable, func(t tx.InstrumentTotal) bool { return t.Instrument == own.Instrument })
			name := v.T("%v交易持仓", "%v in trading holdings", own.Instrument)
			all = append(all, compareTotal(s.Venue.Exchange, name, stated.Tonnes, own.Tonnes))
		}
	}
	if s.Bank != nil {
		all = append(all, compareTotal(tx.SettlementBank, v.T("结算资金总额", "Money of all accounts"), s.Bank.Money, s.Money))
	}
	return all
}
