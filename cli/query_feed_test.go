package cli_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// waiting is a backend whose streams notice new blocks.
type waiting struct{ *clitest.Solo }

func (w waiting) WaitHeight(ctx context.Context, height uint64) error {
	for w.Ledger.Head().Height < height {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(2 * time.Millisecond):
		}
	}
	return nil
}

// serve starts another server on the market's ledger. stop may be called more than once.
func (m market) serve() (server *api.Server, stop func()) {
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, waiting(m))
	if err != nil {
		m.T.Fatal(err)
	}
	server.SetProblem("")
	served := make(chan struct{})
	go func() { defer close(served); _ = server.Serve() }()
	stop = func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_ = server.Shutdown(ctx)
		<-served
	}
	m.T.Cleanup(stop)
	return server, stop
}

// A client whose servers stop one after the other gets every event once, and its book equals the board.
func TestFeedAcrossServers(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m, r := newMarket(t), rand.New(rand.NewPCG(3, 5))
	var addresses []string
	var stops []func()
	for range 5 {
		server, stop := m.serve()
		addresses, stops = append(addresses, server.Address()), append(stops, stop)
	}
	c, err := api.NewClient(api.ClientConfig{Addresses: addresses})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	events, ended := make(chan *tx.MarketEvent, 1000), make(chan error, 1)
	go func() {
		ended <- marketdata.Follow(ctx, c, &marketdata.MarketFeedRequest{}, func(e *tx.MarketEvent) error { events <- e; return nil })
	}()
	asks, received := map[tx.Fen]tx.Tonnes{}, uint64(0)
	for round := range stops {
		for range 3 {
			m.does("entity-1", fmt.Sprintf("order place CEA23 sell %d --price 79.0%d", 10+r.IntN(90), r.IntN(5)))
		}
		if round > 0 {
			stops[round-1]()
		}
		m.does("entity-2", fmt.Sprintf("order take CEA23 buy %d --up-to 80 --partial", 1+r.IntN(120)))
		out, err := marketdata.NewMarketDataClient(c.Conn()).GetBoard(ctx, &marketdata.GetBoardRequest{Instrument: "CEA23"})
		if err != nil {
			t.Fatal(err)
		}
		for received < out.Board.Feed {
			select {
			case err := <-ended:
				t.Fatalf("the feed ended behind event %d: %v", received, err)
			case e := <-events:
				if received++; e.Number != received {
					t.Fatalf("event %d came in the place of %d", e.Number, received)
				}
				if e.Kind == tx.FeedOrder {
					asks[e.Price] = e.LevelTonnes
				}
			}
		}
		maps.DeleteFunc(asks, func(_ tx.Fen, tonnes tx.Tonnes) bool { return tonnes == 0 })
		board := map[tx.Fen]tx.Tonnes{}
		for _, level := range out.Board.Sell {
			board[level.Price] = level.Tonnes
		}
		if !maps.Equal(asks, board) {
			t.Fatalf("the feed gives %v, the board has %v", asks, board)
		}
	}
	cancel()
	if err := <-ended; !errors.Is(ctx.Err(), context.Canceled) || len(events) > 0 {
		t.Errorf("the feed ended with %v and %d further events", err, len(events))
	}
}

func TestFeedAsServerSentEvents(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "order place CEA23 sell 10 --price 79.00")
	server, _ := m.serve()
	web := httptest.NewServer(server.Handler())
	defer web.Close()
	get := func(query, lastID string) *http.Response {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, web.URL+"/v1/market/feed"+query, nil)
		request.Header.Set("Last-Event-ID", lastID)
		response, err := web.Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		return response
	}
	for _, query := range []string{"?after=x", "?after=-1", "?once=perhaps", "?party=entity-1"} {
		response := get(query, "")
		if _ = response.Body.Close(); response.StatusCode != http.StatusBadRequest {
			t.Errorf("%s: status %d", query, response.StatusCode)
		}
	}
	// Last-Event-ID wins over after, and the stream goes on with new events.
	response := get("?after=0", "1")
	defer response.Body.Close()
	m.does("entity-2", "order take CEA23 buy 4 --up-to 79.00")
	var ids, data []string
	for lines := bufio.NewScanner(response.Body); len(data) < 3 && lines.Scan(); {
		if id, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
			ids = append(ids, id)
		} else if strings.HasPrefix(lines.Text(), "data: ") {
			data = append(data, lines.Text())
		}
	}
	if !slices.Equal(ids, []string{"2", "3", "4"}) || !strings.Contains(data[1], "MARKET_EVENT_KIND_TRADE") {
		t.Errorf("ids %v, data %q", ids, data)
	}
}
