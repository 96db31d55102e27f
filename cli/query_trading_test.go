package cli_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

func (m market) refuses(party, query string, code int, want string) {
	m.T.Helper()
	clitest.MustFail(m.T, code, want, m.As(party, strings.Fields("query "+query)...)...)
}

func TestBooksAndOpenOrders(t *testing.T) {
	for _, version := range []uint32{2, 3} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			m := newMarketOn(t, version)
			for i := range 7 { // more prices than the board shows
				m.does("entity-1", fmt.Sprintf("order place CEA23 sell 10 --price 79.0%d --reference S-%d", 6-i, i))
			}
			m.does("entity-2", "order place CEA23 buy 5 --price 78.00")
			m.does("entity-2", "order take CEA23 buy 14 --up-to 79.01")
			m.shows("", "books --limit 1 --all", `"total":2`, `"phase":"open","matched_on_ledger":true`,
				`"lowest":"71.48","highest":"87.36","last_price":"79.01","best_buy":"78.00","best_sell":"79.01"`)
			feed := strings.Count(m.shows("", "feed"), "\n")
			m.shows("", "book CEA23 --limit 2 --all", `"total":7`, `{"order":1,"side":"sell","price":"79.06"`,
				fmt.Sprintf(`[{"order":8,"side":"buy","price":"78.00","tonnes":5,"feed":%d},{"order":6,"side":"sell","price":"79.01","tonnes":6`, feed))
			if out := m.shows("entity-1", "open-orders --limit 4 --all", `"filled":4,"remaining":6`); strings.Count(out, `"order":`) != 6 {
				t.Errorf("want six orders: %s", out)
			}
			m.shows("exchange", "open-orders", `"total":7`)
			m.shows("exchange", "open-orders entity-2", `"total":1`)
			m.shows("exchange", "open-orders --instrument CEA22", `"total":0`)
			m.shows("ccer-exchange", "open-orders", `"total":0`)
			m.refuses("entity-2", "open-orders entity-1", exit.Failed, "may not read")
			m.refuses("ccer-registry", "open-orders", exit.Failed, "denied")
			m.refuses("entity-2", "book CEA99", exit.Failed, "no instrument")
			m.refuses("entity-2", "books --market gold", exit.BadUsage, "use allowance or ccer")
			if version == 2 {
				m.refuses("entity-1", "order-events --follow", exit.Failed, "needs protocol version 3")
			} else {
				m.refuses("entity-1", "feed --after 1000 --follow", exit.Failed, fmt.Sprint("the stream ends with ", feed))
			}
			m.does("timekeeper", "clock set 2024-01-02T16:00:00+08:00")
			m.shows("", "books", `"phase":"settled"`)
			m.shows("", "book CEA23", `"total":0`)
			m.shows("entity-1", "open-orders", `"total":0`)
		})
	}
}

func TestOrderEventsAndFees(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarketOn(t, 3, "--parameter", "fee.allowance.buy=1/100", "--parameter", "fee.allowance.sell=2/100",
		"--parameter", "hours.listed=13:00-13:30 14:00-15:00")
	m.does("entity-2", "order place CEA23 buy 100 --price 80.00 --reference B-1")
	m.does("entity-1", "order take CEA23 sell 53 --down-to 80.00")
	m.shows("entity-2", "order entity-2 B-1", `"fee_locked_yuan":"37.60"`)
	m.does("timekeeper", "clock set 2024-01-02T13:45:00+08:00")
	m.shows("", "books", `"phase":"break"`, `"buy_fee":"1/100","sell_fee":"2/100"`)
	m.shows("", "feed", `"order":1,"side":"sell"}`, `"kind":"break","day":"2024-01-02","phase":"break"`)
	m.does("timekeeper", "clock set 2024-01-02T16:00:00+08:00")

	m.shows("entity-2", "order-events", `"kind":"placed"`, `"tonnes":53,"order":1,"remaining":47,"trade":1,"fee_yuan":"42.40"`,
		`"kind":"lapsed"`, `"kind":"settled"`)
	m.shows("registry", "order-events entity-2 --after 3", `{"number":4`)
	m.refuses("entity-1", "order-events entity-2", exit.Failed, "may not read")
	m.refuses("exchange", "order-events entity-2", exit.Failed, "denied")
	m.contains("reads", clitest.MustRun(t, m.As("entity-2", "reads", "--entity", "entity-2")...), []string{"OrderEvents", "registry"})

	m.shows("entity-2", "trades 2024-01-02", `"buy_fee_yuan":"42.40","sell_fee_yuan":"84.80"`)
	m.shows("entity-2", "fees --month 2024-01", `"total":1`, `"net_yuan":"40.00","vat_yuan":"2.40","gross_yuan":"42.40"`)
	m.shows("entity-2", "fees --month 2024-02", `"total":0`)
	m.shows("exchange", "fees", `"total":2`)
	m.shows("exchange", "fees entity-1", `"total":1`)
	m.shows("ccer-exchange", "fees", `"total":0`)
	m.shows("bank", "money exchange", `"127.20"`)
	m.refuses("entity-2", "fees --month 2024-13", exit.BadUsage, "use YYYY-MM")

	m.does("bank", "deposit --to entity-2 --yuan 1") // reaches the height that Solo reports for its peers
	web := httptest.NewServer(m.Server.Handler())
	defer web.Close()
	for _, c := range []struct{ method, query, want string }{
		{"OrderEvents", "party=entity-2&after=3&once", "200 id: 4\ndata: "},
		{"OrderEvents", "party=entity-2&after=5", `400 {"code":"out_of_range"`},
		{"OrderEvents", "party=entity-1", "403"},
		{"OrderEvents", "once", "400"},
		{"ListMoney", "party=entity-2", "401"},
	} {
		token := strings.Fields(clitest.MustRun(t, m.As("entity-2", "token", "--methods", c.method)...))[0]
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, web.URL+"/v1/market/order-events?"+c.query, nil)
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := web.Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		if _ = response.Body.Close(); err != nil || !strings.HasPrefix(fmt.Sprintf("%d %s", response.StatusCode, body), c.want) {
			t.Errorf("%+v: %d %s, %v", c, response.StatusCode, body, err)
		}
	}

	m.refuses("entity-1", "fees entity-2", exit.Failed, "entity-2")
	m.does("registry", "account merge --from entity-2 --to entity-1 --document M"+
		" --cosign "+m.Dir+"/keys/region.key --cosign "+m.Dir+"/keys/region-2.key")
	m.shows("entity-1", "fees entity-2", `"total":1`, `"gross_yuan":"42.40"`)
}

func TestFailedTradeIsShown(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarketOn(t, 3) // the last version on which a trade can fail
	m.does("entity-1", "order place CEA23 sell 10 --price 80.00")
	m.does("entity-2", "order take CEA23 buy 10 --up-to 80.00")
	m.does("court", "freeze F-1 --holder entity-1 --instrument CEA23 --tonnes 500,000")
	m.does("timekeeper", "clock set 2024-01-02T16:00:00+08:00")
	m.shows("", "tape", `"failed":true`)
	m.shows("", "feed", `"kind":"failure","instrument":"CEA23","trade":1`)
	m.shows("entity-2", "order-events", `"kind":"failed"`)
}

func TestRefusedFeeSaysWhatToDo(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.rejects("ministry", "parameter set fee.ccer.buy 0.1% --from 2024-01-03", "use a share from 0/1 to 5/100")
	m.rejects("ministry", "parameter set fee.ccer.buy 1/1000 --from 2024-01-02", "the earliest day for this is 2024-01-03")
}

func TestRepeatedTradeGetsItsFirstReceipt(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := newMarket(t)
	m.does("entity-1", "order place CEA23 sell 3,000 --price 79.00")
	m.does("entity-1", "bulk offer CEA23 sell 100,000 --price 79.00")
	for range 2 {
		m.does("entity-2", "order take CEA23 buy 4,000 --up-to 99.00 --partial --reference B-1", "order 3 (B-1) is filled", "trade 1: 3,000 t")
		m.does("entity-2", "bulk accept 2 --reference B-2", "order 4 (B-2) is filled")
	}
	m.fails("entity-2", "order take CEA23 buy 10 --up-to 80.00 --reference B-1", exit.Failed, "already order 3")
	m.fails("entity-2", "bulk accept 7 --reference B-2", exit.Failed, "already order 4")
}
