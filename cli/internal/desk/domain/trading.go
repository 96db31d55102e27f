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

func MarketData(v *core.Visit) marketdata.MarketDataClient {
	return marketdata.NewMarketDataClient(v.Client.Conn())
}

func TradingDay(v *core.Visit) tx.Day { return cmp.Or(v.Head.OpenDay, v.Head.Day) }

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
