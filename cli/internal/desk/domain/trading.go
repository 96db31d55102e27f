package domain

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/taking"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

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

// MarketDays has, for each of the role's markets, the day whose totals it lacks, or else the last closed one.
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

func Board(v *core.Visit, instrument string) tx.Board {
	if v.Err != nil {
		return tx.Board{}
	}
	out, err := MarketData(v).GetBoard(v.Ctx, &marketdata.GetBoardRequest{Instrument: instrument})
	v.Fail(err)
	return out.GetBoard()
}

// OthersAt is what a price level has apart from the own orders.
func OthersAt(instrument string, side tx.Side, level tx.PriceLevel, own []tx.OrderRecord) tx.Tonnes {
	for _, o := range own {
		if o.State == tx.OrderOpen && o.Kind == tx.Listed && o.Instrument == instrument && o.Side == side && o.LimitPrice == level.Price {
			level.Tonnes -= o.Quantity - o.Filled
		}
	}
	return level.Tonnes
}

// BulkOffers lists the offers that the party may accept: the public ones, and those addressed to it.
func BulkOffers(v *core.Visit, instrument string) (offers []tx.BulkOffer) {
	seen := map[int64]bool{}
	for _, own := range []bool{true, false} {
		query := MarketData(v).ListOffers
		if own {
			query = MarketData(v).ListOwnOffers
		}
		for _, o := range core.List(v, query, &marketdata.ListOffersRequest{Instrument: instrument},
			(*marketdata.ListOffersResponse).GetOffers) {
			if !seen[o.Order] && o.Party != v.Self.Id {
				offers = append(offers, o)
			}
			seen[o.Order] = true
		}
	}
	return offers
}

func OwnOrders(v *core.Visit) []tx.OrderRecord {
	return core.List(v, v.Client.ListOrders, &api.ListOrdersRequest{Party: v.Self.Id},
		(*api.ListOrdersResponse).GetOrders)
}

func OpenOrdersPage(v *core.Visit, in marketdata.ListOpenOrdersRequest) (*marketdata.ListOpenOrdersResponse, error) {
	return marketdata.NewTradingClient(v.Client.Conn()).ListOpenOrders(v.Ctx, &in)
}

// OpenOrders returns the own open orders, offers and bids.
func OpenOrders(v *core.Visit) (open []tx.OrderRecord) {
	read := func() {
		open = core.List(v, marketdata.NewTradingClient(v.Client.Conn()).ListOpenOrders, &marketdata.ListOpenOrdersRequest{Party: v.Self.Id},
			(*marketdata.ListOpenOrdersResponse).GetOrders)
	}
	if v.Head.ProtocolVersion >= 3 {
		read()
	} else if !v.Attempt(read) { // the validator may run a release without this list
		open = slices.DeleteFunc(OwnOrders(v), func(o tx.OrderRecord) bool { return o.State != tx.OrderOpen })
	}
	return open
}

func OwnTrades(v *core.Visit, day tx.Day) []tx.TradeRecord {
	return core.List(v, v.Client.ListTrades, &api.ListTradesRequest{Day: day},
		(*api.ListTradesResponse).GetTrades)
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

func (m Venue) PartOf(s tx.DaySettlement) MarketDay {
	d := MarketDay{DaySettlement: s, Venue: m, bankFinal: s.Reconciled || s.Ccer.GetReconciled()}
	if m == CCERVenue {
		c := cmp.Or(s.Ccer, &tx.CCERSettlement{})
		d.Trades, d.Tonnes, d.Amount, d.Exceptions, d.Tradable = c.Trades, c.Tonnes, c.Amount, c.Exceptions, nil
		d.Exchange, d.Breaks, d.Reconciled, d.BankOnly = c.Exchange, d.CcerBreaks, c.Reconciled, !c.MustReconcile
	}
	return d
}

// statedTotal is a figure of a daily statement, beside the ledger's.
type statedTotal struct {
	By                         tx.Role
	Name                       string
	Stated, Ledger, Difference any
}

func compareTotal[T ~int64](by tx.Role, name string, stated, ledger T) statedTotal {
	return statedTotal{by, name, stated, ledger, stated - ledger}
}

func (t statedTotal) Differs() bool { return t.Stated != t.Ledger }

// StatedTotals compares the statements that a day has so far.
func StatedTotals(v *core.Visit, s *MarketDay) (all []statedTotal) {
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

// ListedOrderOf puts an order together again that takes from the book, places the rest, or both.
func ListedOrderOf(operations []tx.Operation) (o taking.Terms, ok bool) {
	for i := range operations {
		part := taking.TermsOf(&operations[i])
		if part.Kind != taking.Placed && !part.Takes() || i > 0 && (part.Instrument != o.Instrument || part.Side != o.Side) {
			return o, false
		}
		part.Tonnes += o.Tonnes
		o = part
	}
	return o, len(operations) > 0
}
