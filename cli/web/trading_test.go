package web_test

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
)

// openMarket has resting orders, a bulk offer, two trades, an auction that has ended and a session that takes bids.
func openMarket(t *testing.T) *clitest.Solo {
	var flags []string
	for _, p := range strings.Fields("engine.day=ledger engine.listed=ledger engine.block=ledger engine.bidding=ledger " +
		"bidding.notice=0 bidding.fund=0") {
		flags = append(flags, "--parameter", p)
	}
	s := clitest.NewSolo(t, flags...)
	cosign := func(party string) string {
		return " --cosign " + s.Dir + "/keys/" + party + ".key --cosign " + s.Dir + "/keys/" + party + "-2.key"
	}
	play(s,
		"timekeeper clock set 2024-01-02T13:00:00+08:00",
		"registry issue --to entity-1 --instrument CEA23 --tonnes 500,000 --stage adjustment --document D --table "+
			strings.Repeat("ab", 32)+cosign("region"),
		"entity-1 holding move --instrument CEA23 --tonnes 500,000 --to trading",
		"bank deposit --to entity-2 --yuan 50,000,000",
		"ministry auction announce A-1 --instrument CEA23 --tonnes 100,000 --reserve 60.00 --day 2024-01-02 --from 13:00 "+
			"--until 13:10 --document M"+cosign("registry"),
		"entity-2 bidding bid A-1 --tonnes 20,000 --price 75.00",
		"entity-2 bidding bid A-1 --tonnes 4,000 --price 71.25",
		"entity-1 bidding apply D-1 --instrument CEA23 --tonnes 100,000 --mode uniform",
		"exchange bidding schedule D-1 --day 2024-01-02 --from 13:05 --until 14:00",
		"timekeeper clock set 2024-01-02T13:10:07+08:00",
		"entity-2 bidding bid D-1 --tonnes 31,337 --price 81.23",
		"entity-1 order place CEA23 sell 3,000 --price 79.00",
		"entity-1 order place CEA23 sell 8,000 --price 79.50",
		"entity-2 order place CEA23 buy 700 --price 78.10",
		"entity-2 order take CEA23 buy 1,000 --up-to 79.00",
		"entity-1 bulk offer CEA23 sell 150,000 --price 77.70",
		"entity-1 bulk offer CEA23 sell 123,456 --price 76.54 --to entity-2",
	)
	return s
}

// pageShows checks the text of a page, and returns its HTML.
func pageShows(t *testing.T, url string, rows ...string) string {
	t.Helper()
	tags := regexp.MustCompile(`(<[^>]*>|\s)+`)
	_, page := get(t, url)
	text := html.UnescapeString(tags.ReplaceAllString(page, " "))
	for _, row := range rows {
		if !strings.Contains(text, row) {
			t.Errorf("%s lacks %q:\n%s", url, row, text)
		}
	}
	return page
}

func TestTradingPage(t *testing.T) {
	t.Parallel()
	url := site(t, openMarket(t))
	for path, rows := range map[string][]string{
		"/en/trading": {
			"Sell 79.50 8,000 1 Sell 79.00 2,000 1 Last 79.00 · previous close 79.42 Buy 78.10 700 1", "Sell 77.70 150,000",
			"13:10:07 CEA23 79.00 1,000 Listed 13:10:07 CEA23 71.25 4,000 Auction",
			"D-1 – – 100,000 79.42 Open for bids", "A-1 71.25 24,000 100,000 60.00 Concluded CEA23 Auction 2024-01-02 13:00–13:10",
		},
		"/trading":                     {"卖 79.00 2,000 1 最新价 79.00", "A-1 71.25 24,000 100,000 60.00 已成交"},
		"/en/trading?instrument=CEA22": {"No sell orders", "No open offers"},
	} {
		page := pageShows(t, url+path, rows...)
		for _, secret := range []string{"entity-", "81.23", "31,337", "76.54", "75.00"} {
			if strings.Contains(page, secret) {
				t.Errorf("%s shows %s", path, secret)
			}
		}
	}
	if code, _ := get(t, url+"/trading?instrument=%3Cb%3E"); code != http.StatusNotFound {
		t.Errorf("an unknown instrument: status %d", code)
	}
}
