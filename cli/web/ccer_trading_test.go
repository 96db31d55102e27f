package web_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/genesis"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
)

// play runs commands that begin with their party.
func play(s *clitest.Solo, lines ...string) {
	for _, line := range lines {
		words := strings.Fields(line)
		s.Does(words[0], words[1:]...)
	}
}

// twoMarkets is in the lunch break, after one trade of allowances and then more CCER trades than a page shows.
func twoMarkets(t *testing.T) *clitest.Solo { return twoMarketsOn(t, genesis.NewestVersion) }

func twoMarketsOn(t *testing.T, version uint32) *clitest.Solo {
	var flags []string
	for _, engine := range strings.Fields("day listed ccer") {
		flags = append(flags, "--parameter", "engine."+engine+"=ledger")
	}
	s := clitest.NewSoloOn(t, version, flags...)
	play(s,
		"ccer-registry ccer register WIND-1 --project Wind --to entity-1 --tonnes 10,000 --document R",
		"ccer-exchange ccer set-price WIND-1 --price 90.00 --document P",
		"timekeeper clock set 2024-01-03T10:00:00+08:00",
		"registry issue --to entity-1 --instrument CEA23 --tonnes 500 --stage adjustment --document D --table "+strings.Repeat("ab", 32)+
			" --cosign "+s.Dir+"/keys/region.key --cosign "+s.Dir+"/keys/region-2.key",
		"entity-1 holding move --instrument CEA23 --tonnes 500 --to trading",
		"bank deposit --to entity-2 --yuan 1,000,000",
		"entity-1 order place CEA23 sell 500 --price 79.00",
		"entity-2 order take CEA23 buy 500 --up-to 79.00",
		"entity-1 order place WIND-1 sell 3,000 --price 91.00",
		"entity-2 order place WIND-1 buy 700 --price 89.50",
		"entity-1 bulk offer WIND-1 sell 4,321 --price 88.88",
	)
	for tonnes := 1; tonnes <= 16; tonnes++ {
		play(s, fmt.Sprintf("entity-2 order take WIND-1 buy %d --up-to 91.00", tonnes))
	}
	play(s, "timekeeper clock set 2024-01-03T12:00:00+08:00")
	return s
}

func TestCCERBook(t *testing.T) {
	t.Parallel()
	s := twoMarketsOn(t, 3) // on which trades can fail
	url := site(t, s)
	ccer := pageShows(t, url+"/en/ccer/trading", "break in listed trading", "Price limits: 81.00 to 99.00",
		"Sell 91.00 2,864 1 Last 91.00 · base price 90.00 Buy 89.50 700 1", "Sell 88.88 4,321",
		"Method 10:00:00 91.00 16 Listed", "91.00 2 Listed Products", "WIND-1 89.50 91.00 91.00 90.00 81.00 99.00")
	if strings.Contains(ccer, "79.00") || strings.Contains(ccer, "entity-") {
		t.Errorf("the CCER book shows allowances or parties:\n%s", ccer)
	}
	pageShows(t, url+"/ccer/trading?product=WIND-1", "盘间休市", "最新价 91.00 · 基准价 90.00")
	pageShows(t, url+"/en/trading", "break in listed trading", "Method 10:00:00 CEA23 79.00 500 Listed Auctions", "No open offers")
	for _, path := range []string{"/ccer/trading?product=CEA23", "/ccer/trading?product=%3Cb%3E", "/trading?instrument=WIND-1"} {
		if code, _ := get(t, url+path); code != http.StatusNotFound {
			t.Errorf("%s: status %d", path, code)
		}
	}

	play(s, "court freeze F-1 --holder entity-1 --instrument WIND-1 --tonnes 9,870",
		"court freeze F-2 --holder entity-1 --instrument CEA23 --tonnes 500", "timekeeper clock set 2024-01-03T15:00:00+08:00")
	closed := site(t, s)
	pageShows(t, closed+"/en/ccer/trading", "The market is closed", "No sell orders", "16 Listed failed 10:00:00 91.00 15 Listed 10")
	pageShows(t, closed+"/trading", "CEA23 79.00 500 挂牌协议 交收失败")
	for _, path := range []string{"/", "/days/2024-01-03", "/trading"} {
		if page := pageShows(t, closed+path, "CEA23"); strings.Contains(page, "WIND-1") || strings.Contains(page, "91.00") {
			t.Errorf("%s shows CCER trades", path)
		}
	}
	t.Run("in a browser", func(t *testing.T) {
		longtest.Slow(t)
		look(t, browsertest.Start(t), closed+"/en/ccer/trading", axeSource(t), filepath.Join(t.ArtifactDir(), "failed"))
	})
}

func TestCCERBookWithoutEngine(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t)
	pageShows(t, site(t, s)+"/en/ccer/trading", "No products with a base price")
	play(s, "ccer-registry ccer register WIND-1 --project Wind --to entity-1 --tonnes 10,000 --document R",
		"ccer-exchange ccer set-price WIND-1 --price 90.00 --document P", "timekeeper clock set 2024-01-03T10:00:00+08:00")
	pageShows(t, site(t, s)+"/en/ccer/trading", "does not match CCER orders", "WIND-1 – – – 90.00 81.00 99.00")
}

func TestShutMarketAndRestrictions(t *testing.T) {
	t.Parallel()
	s := twoMarkets(t)
	play(s, "timekeeper clock set 2024-01-03T15:00:00+08:00",
		"exchange day state 2024-01-03 --trades 1 --tonnes 500 --yuan 39,500 --tradable CEA22=0 --tradable CEA23=500",
		"bank day state 2024-01-03 --money 1,000,000", "registry day reconcile 2024-01-03",
		"timekeeper clock set 2024-01-04T10:00:00+08:00",
		"ccer-exchange account restrict entity-1 --restriction trading --document D")
	url := site(t, s)
	pageShows(t, url+"/en/ccer/trading", "this market is shut until it has reconciled 2024-01-03")
	pageShows(t, url+"/en/trading", "2024-01-04 · trading")
	pageShows(t, url+"/en/companies/entity-1", "no trading (CCER exchange)")
}

func TestMarketThatClosesFirst(t *testing.T) {
	t.Parallel()
	s := twoMarkets(t)
	play(s, "ccer-exchange day extend 2024-01-03 --until 16:00 --document D", "timekeeper clock set 2024-01-03T15:30:00+08:00")
	url := site(t, s)
	pageShows(t, url+"/en/trading", "The market is closed")
	pageShows(t, url+"/en/ccer/trading", "2024-01-03 · trading")
}
