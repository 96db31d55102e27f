package cli_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// failingViews is a backend that fails once it has given out a number of views.
type failingViews struct {
	*clitest.Solo
	left atomic.Int64
}

func (f *failingViews) View(ctx context.Context, height uint64) (api.View, error) {
	if f.left.Add(-1) < 0 {
		return nil, errors.New("the disk failed")
	}
	return f.Solo.View(ctx, height)
}

func TestInterruptedReplayDoesNotLookComplete(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	key, err := keyfile.Read(localnet.PartyKeyPath(m.Dir, "entity-1"), "")
	must(t, err)
	for i := range 260 { // more than one chunk
		order := &tx.PlaceOrder{
			Reference: fmt.Sprint("o", i), Day: 2024_01_02, Instrument: "CEA23", Side: tx.Sell, Price: 79_00, Tonnes: 1,
		}
		body := &tx.Body{ChainId: "script-test", Party: "entity-1", Reference: order.Reference,
			Operations: []tx.Operation{{Operation: &tx.Operation_PlaceOrder{PlaceOrder: order}}}}
		raw, err := tx.NewTransaction(m.Domain, body, key)
		must(t, err)
		receipts, err := m.Submit(t.Context(), [][]byte{raw})
		if err != nil || receipts[0].Reason != tx.Accepted {
			t.Fatal(receipts, err)
		}
	}
	backend := &failingViews{Solo: m.Solo}
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0"}, backend)
	if err != nil {
		t.Fatal(err)
	}
	server.SetProblem("")
	go func() { _ = server.Serve() }()
	t.Cleanup(func() { _ = server.Shutdown(context.Background()) })
	web := httptest.NewServer(server.Handler())
	defer web.Close()
	for _, route := range []string{"/v1/market/feed", "/v1/events"} {
		for _, c := range []struct {
			query string
			views int64
			want  error
		}{{"?once", 1, io.ErrUnexpectedEOF}, {"?once", 1000, nil}, {"", 1, nil}} {
			backend.left.Store(c.views)
			request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, web.URL+route+c.query, nil)
			response, err := web.Client().Do(request)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(response.Body)
			_ = response.Body.Close()
			if !errors.Is(err, c.want) || !strings.HasPrefix(string(body), "id: ") {
				t.Errorf("%s%s with %d views ended with %v, want %v: %.40q", route, c.query, c.views, err, c.want, body)
			}
		}
	}
}
