// Package marketdata serves the order book, the tape, sessions, alerts and the market feed. Clients call
// NewMarketDataClient or NewTradingClient with api.Client.Conn for queries, and Follow or FollowOrders for the streams.
package marketdata

import (
	"context"
	"errors"
	"math"
	"strconv"

	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// View is what these queries read from the ledger.
type View interface {
	Head() tx.Head
	HasInstrument(code string) bool
	Board(instrument string) (tx.Board, bool, error)
	Tape(day tx.Day, instrument string, after int64, limit int) (items []tx.TapeTrade, more bool, err error)
	Candles(day tx.Day, instrument string, every tx.Instant) ([]tx.Candle, error)
	Offers(instrument string, public bool, after int64, limit int) (items []tx.BulkOffer, more bool, err error)
	Sessions(after string, limit int) (items []tx.BiddingSession, more bool, err error)
	Alerts(day tx.Day) ([]tx.Alert, error)
	MarketEvents(after uint64, limit int) (events []tx.MarketEvent, newest uint64, err error)
}

// summaryView is what the newest trades and the results of sessions need beyond View.
type summaryView interface {
	View
	TradeCount(day tx.Day) (int64, error)
	SessionPrices(session string) (lowest, highest, amount tx.Fen, err error)
}

// pagedView has the lists that end after the work of one page, and then return the position that they have reached.
type pagedView interface {
	summaryView
	TapePage(day tx.Day, instrument string, after int64, limit int) (_ []tx.TapeTrade, more bool, reached int64, _ error)
	OffersPage(instrument string, public bool, after int64, limit int) (_ []tx.BulkOffer, more bool, reached int64, _ error)
	SessionsPage(after string, limit int) (_ []tx.BiddingSession, more bool, reached string, _ error)
	UpcomingSessions(after string, limit int) (_ []tx.BiddingSession, more bool, _ error)
}

// outageView is what the list of outages reads.
type outageView interface {
	Outages(after string, limit int) (items []tx.Outage, total int, next string, err error)
}

// applicationView is what the list of bidding applications reads.
type applicationView interface {
	BiddingApplications(after string, limit int) (items []tx.BiddingSession, total int, next string, err error)
}

const feedMethod = "/carbonledger.api.marketdata.v1.MarketData/MarketFeed"

var feed = &api.Feed{Method: feedMethod, Route: "/v1/market/feed", Page: readFeed}

func init() {
	api.RegisterFeed(feed)
	api.Register(api.Module{
		Service:  &_MarketData_serviceDesc,
		Handlers: func(s *api.Server) any { return &handlers{server: s} },
		Methods: []api.Method{
			{Name: "GetBoard", Route: "/v1/market/board/{instrument}", Read: api.Public()},
			{Name: "ListTape", Route: "/v1/market/tape", Read: api.Public()},
			{Name: "GetCandles", Route: "/v1/market/candles/{instrument}", Read: api.Public()},
			{Name: "ListOffers", Route: "/v1/market/offers", Read: api.Public()},
			{Name: "ListOwnOffers", Route: "/v1/market/own-offers", Read: api.Rights{
				Entity: api.ScopeOwn, Registry: api.ScopeAll, Exchange: api.ScopeMarket, CCER: api.ScopeMarket, Auditor: api.ScopeAll,
			}},
			{Name: "ListSessions", Route: "/v1/market/sessions", Read: api.Public()},
			// A firm must not learn that it is being watched.
			{Name: "ListAlerts", Route: "/v1/market/alerts", Read: api.Rights{
				Region: api.ScopeRegion, Exchange: api.ScopeMarket, CCER: api.ScopeMarket, Auditor: api.ScopeAll,
			}},
			{Name: "MarketFeed", Read: api.Public()},
		},
	})
	api.Register(api.Module{
		Service:  &_Outages_serviceDesc,
		Handlers: func(s *api.Server) any { return &handlers{server: s} },
		Methods:  []api.Method{{Name: "ListOutages", Route: "/v1/market/outages", Read: api.Public()}},
	})
	api.Register(api.Module{
		Service:  &_BiddingApplications_serviceDesc,
		Handlers: func(s *api.Server) any { return &handlers{server: s} },
		Methods: []api.Method{{Name: "ListBiddingApplications", Route: "/v1/market/applications", Read: api.Rights{
			Entity: api.ScopeOwn, Registry: api.ScopeAll, Exchange: api.ScopeAll, Auditor: api.ScopeAll,
		}}},
	})
}

// Follow passes the market's events behind in.After to take, each once and in order, and changes nodes when one
// fails. It waits for new events unless in.Once is set.
func Follow(ctx context.Context, c *api.Client, in *MarketFeedRequest, take func(*tx.MarketEvent) error) error {
	request := func(after uint64) any { return &MarketFeedRequest{After: after, Once: in.Once} }
	return api.FollowFeed(ctx, c, feedMethod, in.After, in.Once, request, take)
}

func readFeed(v api.View, _ string, after uint64, limit int) ([]api.FeedEvent, uint64, error) {
	view, ok := v.(View)
	if !ok {
		return nil, 0, errors.New("this server's backend has no market feed")
	}
	return feedPage(view.MarketEvents(after, limit))
}

// feedPage gives events the form that api.Feed expects.
func feedPage[E any, P interface {
	*E
	api.FeedEvent
}](events []E, newest uint64, err error) ([]api.FeedEvent, uint64, error) {
	all := make([]api.FeedEvent, len(events))
	for i := range events {
		all[i] = P(&events[i])
	}
	return all, newest, err
}

type handlers struct {
	server  *api.Server
	candles candleCache
	results resultCache
}

func (h *handlers) MarketFeed(in *MarketFeedRequest, stream MarketData_MarketFeedServer) error {
	return feed.Serve(h.server, stream, in.After, in.Once)
}

func (h *handlers) GetBoard(ctx context.Context, in *GetBoardRequest) (*GetBoardResponse, error) {
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetBoardResponse, error) {
		board, ok, err := v.Board(in.Instrument)
		if err == nil && !ok {
			return nil, noInstrument(v, in.Instrument)
		}
		return &GetBoardResponse{Height: height, Board: board}, err
	})
}

func (h *handlers) ListTape(ctx context.Context, in *ListTapeRequest) (*ListTapeResponse, error) {
	trades, page, err := api.List(ctx, h.server, in, "", func(v pagedView, cursor string, limit int) ([]tx.TapeTrade, int, string, error) {
		m := readwork.FromContext(ctx)
		start := m.Resume("tape", cursor)
		day, after, err := checkList(v, in.Day, in.Instrument, start.After)
		if err != nil {
			return nil, 0, "", err
		}
		if cursor == "" && in.Last > 0 {
			count, err := v.TradeCount(day)
			if err != nil {
				return nil, 0, "", err
			}
			after = max(0, count-int64(in.Last))
		}
		all, more, reached, err := v.TapePage(day, in.Instrument, after, limit)
		if countItems(m, all); reached != 0 { // the numbers of trades are public
			return all, -1, start.Suspend(decimal(reached), decimal(reached)), err
		}
		return paged(all, cursor, more, err, func(t *tx.TapeTrade) string { return decimal(t.Number) })
	})
	return &ListTapeResponse{Page: page, Trades: trades}, err
}

func (h *handlers) GetCandles(ctx context.Context, in *GetCandlesRequest) (*GetCandlesResponse, error) {
	if in.Minutes < 1 || in.Minutes > 24*60 {
		return nil, api.BadRequest("minutes %d: use 1 to 1440", in.Minutes)
	}
	return api.Query(ctx, h.server, in, "", func(v View, height uint64) (*GetCandlesResponse, error) {
		if err := checkInstrument(v, in.Instrument); err != nil {
			return nil, err
		}
		day, _, err := checkList(v, in.Day, "", "")
		if err != nil {
			return nil, err
		}
		candles, height, err := h.candles.get(v, height, day, in.Instrument, tx.Instant(in.Minutes)*minute)
		countItems(readwork.FromContext(ctx), candles)
		return &GetCandlesResponse{Height: height, Candles: candles}, err
	})
}

func (h *handlers) ListOffers(ctx context.Context, in *ListOffersRequest) (*ListOffersResponse, error) {
	return h.offers(ctx, in, true)
}

func (h *handlers) ListOwnOffers(ctx context.Context, in *ListOffersRequest) (*ListOffersResponse, error) {
	return h.offers(ctx, in, false)
}

func (h *handlers) offers(ctx context.Context, in *ListOffersRequest, public bool) (*ListOffersResponse, error) {
	offers, page, err := api.List(ctx, h.server, in, "", func(v pagedView, cursor string, limit int) ([]tx.BulkOffer, int, string, error) {
		m := readwork.FromContext(ctx)
		start := m.Resume("offers", cursor)
		_, after, err := checkList(v, 0, in.Instrument, start.After)
		if err != nil {
			return nil, 0, "", err
		}
		position := func(o *tx.BulkOffer) string { return decimal(o.Order) }
		all, more, reached, err := v.OffersPage(in.Instrument, public, after, pageLimit(m, limit))
		if countItems(m, all); reached != 0 {
			return all, -1, start.Suspend(lastPosition(all, position), decimal(reached)), err
		}
		return paged(all, cursor, more, err, position)
	})
	return &ListOffersResponse{Page: page, Offers: offers}, err
}

func (h *handlers) ListSessions(ctx context.Context, in *ListSessionsRequest) (*ListSessionsResponse, error) {
	var results []SessionResult
	sessions, page, err := api.List(ctx, h.server, in, "", func(v pagedView, cursor string, limit int) ([]tx.BiddingSession, int, string, error) {
		m := readwork.FromContext(ctx)
		start, position := m.Resume("sessions", cursor), func(s *tx.BiddingSession) string { return s.Session }
		if in.Upcoming {
			all, more, err := v.UpcomingSessions(start.After, pageLimit(m, limit))
			countItems(m, all)
			return paged(all, cursor, more, err, position)
		}
		all, more, reached, err := v.SessionsPage(start.After, pageLimit(m, limit))
		if err == nil {
			results, err = h.results.get(v, all)
		}
		if countItems(m, all); reached != "" {
			return all, -1, start.Suspend(lastPosition(all, position), reached), err
		}
		return paged(all, cursor, more, err, position)
	})
	return &ListSessionsResponse{Page: page, Sessions: sessions, Results: results}, err
}

// Result is the result of one of the listed sessions. It is zero for one that has sold nothing.
func (m *ListSessionsResponse) Result(session string) SessionResult {
	for _, r := range m.Results {
		if r.Session == session {
			return r
		}
	}
	return SessionResult{}
}

func (h *handlers) ListOutages(ctx context.Context, in *ListOutagesRequest) (*ListOutagesResponse, error) {
	outages, page, err := api.List(ctx, h.server, in, "", outageView.Outages)
	return &ListOutagesResponse{Page: page, Outages: outages}, err
}

func (h *handlers) ListBiddingApplications(
	ctx context.Context, in *ListBiddingApplicationsRequest,
) (*ListBiddingApplicationsResponse, error) {
	applications, page, err := api.List(ctx, h.server, in, "", applicationView.BiddingApplications)
	return &ListBiddingApplicationsResponse{Page: page, Applications: applications}, err
}

func (h *handlers) ListAlerts(ctx context.Context, in *ListAlertsRequest) (*ListAlertsResponse, error) {
	var hidden []string
	alerts, page, err := api.List(ctx, h.server, in, "", func(v View, cursor string, limit int) ([]tx.Alert, int, string, error) {
		day, skipped, err := checkList(v, in.Day, "", cursor)
		if err != nil {
			return nil, 0, "", err
		}
		all, err := v.Alerts(day)
		rest := all[min(int(skipped), len(all)):]
		next := func(*tx.Alert) string { return strconv.Itoa(int(skipped) + limit) }
		shown := rest[:min(limit, len(rest))]
		for i := range shown {
			if a := &shown[i]; a.Kind == tx.AlertHolder && !api.MayRead(ctx, "ListHoldings", a.Parties[0], nil) {
				a.Value, hidden = 0, []string{"value"}
			}
		}
		return paged(shown, cursor, len(rest) > limit, err, next)
	})
	page.Hidden = hidden
	return &ListAlertsResponse{Page: page, Alerts: alerts}, err
}

func noInstrument(v View, code string) error {
	return api.NotFound(v.Head().Height, "there is no instrument %.40q", code)
}

// checkList checks the optional day, instrument and numeric cursor of a request. The day defaults to the ledger's.
func checkList(v View, day tx.Day, instrument, cursor string) (_ tx.Day, after int64, err error) {
	if day == 0 {
		day = v.Head().Day
	}
	if instrument != "" {
		err = checkInstrument(v, instrument)
	}
	switch {
	case !day.Valid():
		return 0, 0, api.BadRequest("day %d: want a day as YYYYMMDD", day)
	case err != nil:
		return 0, 0, err
	case cursor == "":
		return day, 0, nil
	}
	if after, err = strconv.ParseInt(cursor, 10, 64); err != nil || after < 0 || after > math.MaxInt32 {
		return 0, 0, api.BadRequest("the cursor is not one of this list: pass the one that the previous page returned")
	}
	return day, after, nil
}

// pageLimit bounds the conversion to JSON of a list whose items are counted only after it was read.
func pageLimit(m *readwork.Meter, limit int) int {
	const mostInJSON = 400
	if m != nil && m.JSON {
		return min(limit, mostInJSON)
	}
	return limit
}

func decimal(n int64) string { return strconv.FormatInt(n, 10) }

// lastPosition is empty for an empty page.
func lastPosition[T any](items []T, position func(*T) string) string {
	if len(items) == 0 {
		return ""
	}
	return position(&items[len(items)-1])
}

// countItems counts the work of sending items.
func countItems[T any, P interface {
	*T
	Size() int
}](m *readwork.Meter, items []T) {
	for i := range items {
		m.AddItem(P(&items[i]).Size())
	}
}

// paged gives a page the form that api.List expects. Only a list that fits on its first page has a total.
func paged[T any](items []T, cursor string, more bool, err error, position func(*T) string) ([]T, int, string, error) {
	switch {
	case err != nil:
		return nil, 0, "", err
	case more:
		return items, -1, position(&items[len(items)-1]), nil
	case cursor != "":
		return items, -1, "", nil
	}
	return items, len(items), "", nil
}
