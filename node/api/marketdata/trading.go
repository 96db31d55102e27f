package marketdata

import (
	"context"
	"errors"
	"slices"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// tradingView is what the service Trading reads.
type tradingView interface {
	View
	Party(id string) (tx.Party, bool, error)
	WithOrigins(party string) ([]string, error)
	Only(whose func(party string) bool)
	BookStatus(instrument string) (tx.BookStatus, bool, error)
	Books(market, after string, limit int) ([]tx.BookStatus, int, string, error)
	RestingOrders(instrument, after string, limit int) ([]tx.RestingOrder, int, string, error)
	OpenOrders(party, instrument, after string, limit int) ([]tx.OrderRecord, int, string, error)
	Fees(month, party, after string, limit int) ([]tx.FeeStatement, int, string, error)
	OrderEvents(party string, after uint64, limit int) (events []tx.OrderEvent, newest uint64, err error)
}

var orderFeed = &api.Feed{
	Method: "/carbonledger.api.marketdata.v1.Trading/OrderEvents", Route: "/v1/market/order-events", Since: 3,
	Request: func(party string, after uint64, once bool) gogoproto.Message {
		return &OrderEventsRequest{Party: party, After: after, Once: once}
	},
	Page: func(v api.View, party string, after uint64, limit int) ([]api.FeedEvent, uint64, error) {
		view, ok := v.(tradingView)
		if !ok {
			return nil, 0, errors.New("this server's backend has no order events")
		}
		return feedPage(view.OrderEvents(party, after, limit))
	},
}

func init() {
	traders := api.Rights{
		Entity: api.ScopeOwn, Registry: api.ScopeAll, Exchange: api.ScopeMarket, CCER: api.ScopeMarket, Auditor: api.ScopeAll,
	}
	api.RegisterFeed(orderFeed)
	api.Register(api.Module{
		Service:  &_Trading_serviceDesc,
		Handlers: func(s *api.Server) any { return &handlers{server: s} },
		Methods: []api.Method{
			{Name: "ListBooks", Route: "/v1/market/books", Read: api.Public()},
			{Name: "GetBook", Route: "/v1/market/book/{instrument}", Read: api.Public()},
			{Name: "ListOpenOrders", Route: "/v1/market/open-orders", Read: traders},
			{Name: "ListFees", Route: "/v1/market/fees", Read: traders},
			// A party's stream mixes both markets, so no exchange reads it.
			{Name: "OrderEvents", Read: api.Rights{Entity: api.ScopeOwn, Registry: api.ScopeAll, Auditor: api.ScopeAll}},
		},
	})
}

// FollowOrders passes a party's order events behind in.After to take, each once and in order, and changes nodes when
// one fails. It waits for new events unless in.Once is set.
func FollowOrders(ctx context.Context, c *api.Client, in *OrderEventsRequest, take func(*tx.OrderEvent) error) error {
	request := func(after uint64) any { return orderFeed.Request(in.Party, after, in.Once) }
	return api.FollowFeed(ctx, c, orderFeed.Method, in.After, in.Once, request, take)
}

func (h *handlers) OrderEvents(in *OrderEventsRequest, stream Trading_OrderEventsServer) error {
	return orderFeed.ServeParty(h.server, stream, in.Party, in.After, in.Once)
}

func (h *handlers) ListBooks(ctx context.Context, in *ListBooksRequest) (out *ListBooksResponse, err error) {
	if in.Market != "" && in.Market != "allowance" && in.Market != "ccer" {
		return nil, api.BadRequest("market %.40q: use allowance or ccer", in.Market)
	}
	out = new(ListBooksResponse)
	out.Books, out.Page, err = api.List(ctx, h.server, in, "",
		func(v tradingView, after string, limit int) (_ []tx.BookStatus, _ int, _ string, err error) {
			if _, out.Feed, err = v.MarketEvents(0, 0); err != nil {
				return nil, 0, "", err
			}
			return v.Books(in.Market, after, limit)
		})
	return out, err
}

func (h *handlers) GetBook(ctx context.Context, in *GetBookRequest) (out *GetBookResponse, err error) {
	out = new(GetBookResponse)
	out.Orders, out.Page, err = api.List(ctx, h.server, in, "",
		func(v tradingView, after string, limit int) (_ []tx.RestingOrder, _ int, _ string, err error) {
			if out.Status, err = bookStatus(v, in.Instrument); err != nil {
				return nil, 0, "", err
			}
			if _, out.Feed, err = v.MarketEvents(0, 0); err != nil {
				return nil, 0, "", err
			}
			return v.RestingOrders(in.Instrument, after, limit)
		})
	return out, err
}

func bookStatus(v tradingView, instrument string) (tx.BookStatus, error) {
	status, ok, err := v.BookStatus(instrument)
	if err == nil && !ok {
		err = noInstrument(v, instrument)
	}
	return status, err
}

// checkInstrument refuses what is neither an allowance nor a batch of CCER.
func checkInstrument(v View, code string) error {
	if v.HasInstrument(code) {
		return nil
	}
	if books, ok := v.(tradingView); ok {
		_, err := bookStatus(books, code)
		return err
	}
	return noInstrument(v, code)
}

func (h *handlers) ListOpenOrders(ctx context.Context, in *ListOpenOrdersRequest) (out *ListOpenOrdersResponse, err error) {
	out = new(ListOpenOrdersResponse)
	out.Orders, out.Page, err = api.List(ctx, h.server, in, in.Party,
		func(v tradingView, after string, limit int) ([]tx.OrderRecord, int, string, error) {
			party, err := partyOrTrader(ctx, v, in.Party)
			if err == nil && in.Instrument != "" {
				err = checkInstrument(v, in.Instrument)
			}
			if err == nil && party != "" && api.MayRead(ctx, "OrderEvents", party, nil) {
				_, out.Event, err = v.OrderEvents(party, 0, 0)
			}
			if err != nil {
				return nil, 0, "", err
			}
			return v.OpenOrders(party, in.Instrument, after, limit)
		})
	return out, err
}

func (h *handlers) ListFees(ctx context.Context, in *ListFeesRequest) (*ListFeesResponse, error) {
	if _, err := time.Parse("2006-01", in.Month); in.Month != "" && err != nil {
		return nil, api.BadRequest("month %.40q: use YYYY-MM", in.Month)
	}
	successor := api.Delegation[tradingView]{Party: in.Party, Covers: func(v tradingView, reader string) (bool, error) {
		firms, err := v.WithOrigins(reader)
		v.Only(func(party string) bool { return slices.Contains(firms, party) })
		return slices.Contains(firms, in.Party), err
	}}
	fees, page, err := api.ListDelegated(ctx, h.server, in, successor,
		func(v tradingView, _, after string, limit int) ([]tx.FeeStatement, int, string, error) {
			party, err := partyOrTrader(ctx, v, in.Party)
			if err != nil {
				return nil, 0, "", err
			}
			return v.Fees(in.Month, party, after, limit)
		})
	return &ListFeesResponse{Page: page, Statements: fees}, err
}

// partyOrTrader fills in the caller if it sees only its own orders, so that its query need not skip the others'.
func partyOrTrader(ctx context.Context, v tradingView, party string) (string, error) {
	if party != "" {
		return party, nil
	}
	caller, _ := api.Caller(ctx)
	p, _, err := v.Party(caller)
	switch p.Role {
	case tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant:
		return caller, err
	}
	return "", err
}
