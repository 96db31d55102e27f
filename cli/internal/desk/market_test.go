package desk_test

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"regexp"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// bothMarkets is an open day with fees. entity-2 holds allowances and CCER, and entity-1 and a CCER participant have money.
func bothMarkets(t *testing.T) *network {
	n := newNetwork(t, "engine.day=ledger engine.listed=ledger engine.block=ledger engine.ccer=ledger "+
		"fee.allowance.buy=3/10000 fee.allowance.sell=7/10000 fee.ccer.buy=1/1000 fee.ccer.sell=2/1000")
	n.submit("ccer-registry", "ccer-registry ccer-registry-2", n.account(tx.CCERParticipant, "fund", "示例碳资产管理有限公司"))
	n.run("timekeeper clock set 2024-01-02T16:00:00+08:00",
		"ccer-registry ccer register WIND --project 示例海上风电项目 --to entity-2 --tonnes 10,000 --document B",
		"ccer-exchange ccer set-price WIND --price 80.00 --document P",
		"bank deposit --to entity-1 --yuan 9,000,000", "bank deposit --to fund --yuan 500,000")
	n.allocate("entity-2", "final", "CEA23", "300000")
	n.run("timekeeper clock set 2024-01-03T13:00:00+08:00", "entity-2 holding move --instrument CEA23 --tonnes 50,000 --to trading")
	return n
}

// withHiddenFields returns the names and values of a page's hidden fields, and further pairs.
func withHiddenFields(s shown, pairs ...string) []string {
	for _, m := range regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`).FindAllStringSubmatch(s.html, -1) {
		pairs = append(pairs, m[1], html.UnescapeString(m[2]))
	}
	return pairs
}

// signRow follows the first link of a page that has a part, and signs its form.
func (p *person) signRow(path, part string, pairs ...string) shown {
	p.t.Helper()
	form := p.get(p.addressWith(p.get(path), part))
	return p.sign(form.path, withHiddenFields(form, pairs...)...)
}

func TestMarketTotalEqualsTheLedgers(t *testing.T) {
	t.Parallel()
	n := bothMarkets(t)
	n.run("entity-2 order place CEA23 sell 333 --price 79.07", "entity-2 order place CEA23 sell 777 --price 79.13",
		"entity-2 order place CEA23 sell 50 --price 80.00")
	buyer, seller := n.person("entity-1"), n.person("entity-2")
	// The fees of the parts are 7.89, 18.44 and 9.30. Rounding their sum would give 35.64.
	contains(t, buyer.get("en/market/total?side=buy&tonnes=1,500&price=79。5").text(),
		"stands 1,110 t", "limit 390 t", "Amount 118,819.32 yuan Fee 35.63 yuan You pay 118,854.95 yuan")
	buyer.buys("1,500", "79.50", "Money to spend 8,881,145.05 yuan", "Spread 0.50 yuan", "Wanted 79.50 390 1 390 t",
		"13:00:00 79.13 777 Listed 13:00:00 79.07 333", "Today's listed prices")
	contains(t, seller.get("en/market?side=sell&tonnes=100&price=79").text(), "Fee 5.56 yuan You receive 7,944.44 yuan")
	contains(t, seller.get("en/market?side=sell&tonnes=100").html, `value="79.50"`)
	for terms, says := range map[string]string{
		"side=buy&tonnes=x&price=79":               "enter a quantity",
		"side=sell&tonnes=1&price=79":              "You have 0 t to sell",
		"side=buy&tonnes=99999&price=790":          "Today the limit must be",
		"side=buy&tonnes=200000&price=79":          "yuan short",
		"side=buy&tonnes=9999999999&price=9999999": "too large",
	} {
		contains(t, buyer.get("en/market/total?"+terms).text(), says)
	}
	n.run("timekeeper clock set 2024-01-03T15:30:00+08:00")
	contains(t, buyer.get("en/market").text(), "Daily prices", "There are no orders")
}

func TestNewVintageShowsTheCompositePrice(t *testing.T) {
	t.Parallel()
	n := bothMarkets(t)
	n.run("entity-2 order place CEA23 sell 100 --price 79.00", "entity-1 order take CEA23 buy 100 --up-to 79.00",
		"timekeeper clock set 2024-01-03T15:30:00+08:00")
	n.submit("registry", "registry registry-2 ministry ministry-2",
		&tx.CreateInstrument{Instrument: "CEA24", Vintage: 2024, Price: 8000, From: 20240104})
	n.run("timekeeper clock set 2024-01-04T08:00:00+08:00")
	buyer := n.person("entity-1")
	contains(t, buyer.get("en/market?instrument=CEA24").text(), "Composite price")
	buyer.get("en/market?instrument=CEA23").mustNotSay(t, "Composite price")
}

func TestMarketTradesCCER(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := bothMarkets(t)
	seller, fund, exchange := n.person("entity-2"), n.person("fund"), n.person("ccer-exchange")
	n.run("entity-2 pledge create L --pledgee bank --instrument WIND --tonnes 1,000")
	seller.sign("en/market?instrument=WIND", "side", "sell", "tonnes", "6,000", "price", "80.50")
	contains(t, seller.get("en/market?market=ccer").text(), "Tonnes to sell 3,000 t", "Sell WIND 示例海上风电项目 80.50 6,000")
	contains(t, fund.get("en/market?side=buy&tonnes=5000").text(), "示例海上风电项目 (WIND)", "72.00 yuan to 88.00", "You pay 402,902.50")
	contains(t, seller.get("en/market?market=ccer").text(), "Excludes 1,000 t pledged, 6,000 t in", "Base price 80.00 yuan No listed trade")
	fund.buys("5,000", "81", "Money to spend 97,097.50 yuan", "Last price 80.50")
	fund.cannotBuy("200,000", "80", "There is not enough money")
	contains(t, seller.post("en/market?instrument=WIND", purchaseOf("1", "75")...).text(), "can buy it from 2024-01-10")
	contains(t, exchange.get("en/market").text(), "Entity 2", "80.50 1,000 5,000 13:00:00 Remove")
	contains(t, exchange.get("en/market/alerts").text(), "never stops a trade")
	for p, instrument := range map[*person]string{fund: "CEA23", exchange: "CEA23", n.person("exchange"): "WIND"} {
		if out := p.get("en/market?instrument=" + instrument); out.status != http.StatusNotFound {
			t.Errorf("%s opens the other market: status %d", p.party, out.status)
		}
	}
	generated := fund.sign("en/actions/PlaceOrder", "Day", "2024-01-03", "Instrument", "WIND", "Side", "1", "Price", "75", "Tonnes", "1")
	contains(t, generated.text(), "Order placed", "money or CCER", "Back to trading")
	seller.signRow("en/market/offers", "OfferBlock", "Instrument", "WIND", "Side", "sell", "Tonnes", "100", "Price", "70")
	fund.signRow("en/market/offers", "AcceptBlock")
	n.run("timekeeper clock set 2024-01-03T15:30:00+08:00")
	contains(t, fund.get("en/market").text(), "Tonnes to sell 0 t", "Daily average listed prices", "01-03 80.50")
	n.run("timekeeper clock set 2024-01-09T10:00:00+08:00")
	for _, path := range []string{"en/market", "en/market/offers/total?Instrument=WIND&Side=sell"} {
		contains(t, fund.get(path).text(), "Tonnes to sell 0 t", "can sell it from 2024-01-10")
	}
	n.run("timekeeper clock set 2024-01-10T10:00:00+08:00")
	contains(t, fund.get("en/market").text(), "Tonnes to sell 5,100 t")
}

func TestMarketOffersAreNegotiatedFromTheirRows(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const offers = "en/market/offers"
	n := bothMarkets(t)
	seller, buyer, fund := n.person("entity-2"), n.person("entity-1"), n.person("fund")
	sale := func(tonnes, price string) []string {
		return withHiddenFields(seller.get("en/actions/OfferBlock"), "Instrument", "CEA23", "Side", "2", "Tonnes", tonnes, "Price", price)
	}
	contains(t, seller.post("en/actions/OfferBlock", sale("10", "79")...).text(), "BLOCK_TOO_SMALL", "At least 100,000 t")
	contains(t, seller.post("en/actions/OfferBlock", sale("100,000", "790")...).text(), "PRICE_OUT_OF_LIMIT")
	contains(t, seller.sign("en/actions/OfferBlock", sale("100,000", "79")...).text(), "Move allowances Quantity 50,000 t")
	contains(t, buyer.get(offers).text(), "79.00 100,000 7,900,000.00 Not disclosed before the trade Accept and buy Counter")
	fund.doesNotSee(fund.get(offers), "CEA23")
	first := buyer.addressWith(buyer.get(offers), "AcceptBlock")
	contains(t, buyer.get(first).text(), "You pay 7,902,370.00 yuan")

	buyer.signRow(offers, "Answers=1", "Price", "77")
	contains(t, n.person("exchange").get(offers).text(), "Entity 1", "Counter-offer to no. 1 77.00")
	seller.doesNotSee(seller.signRow(offers, "Answers=2", "Price", "78"), "Move allowances") // the first offer's tonnes cover it
	contains(t, seller.get(offers).text(), "Your first offer has ended")
	stale := buyer.get(first)
	contains(t, stale.text(), "was accepted or withdrawn", "No. 3: sell 100,000 t of CEA23 at 78.00")
	buyer.sign(first, withHiddenFields(stale, "Order", "3")...)
	contains(t, buyer.get(offers).text(), "Your offers You have no open offer", "Buy CEA23 100,000 78.00")

	seller.sign("en/actions/OfferBlock", append(sale("100,000", "80"), "To", "entity-1")...)
	contains(t, seller.get("en/actions/WithdrawOrder").text(), "sell 100,000 t of CEA23 at 80.00")
	contains(t, buyer.get(offers).text(), "Only to Entity 1 80.00 100,000 8,000,000.00 Entity 2")
	seller.signRow(offers, "WithdrawOrder")
	contains(t, buyer.get(offers).text(), "Block offers of others There is no offer")
}

func TestMarketIsSupervisedFromItsRows(t *testing.T) {
	t.Parallel()
	n := bothMarkets(t)
	n.run("entity-2 order place CEA23 sell 1,000 --price 86.00 --reference S", "entity-1 order take CEA23 buy 400 --up-to 86.00")
	exchange := n.person("exchange")
	contains(t, exchange.get("en/market/alerts").text(), "Price far from the last Entity 1 Entity 2 CEA23 86.00 yuan after")
	contains(t, exchange.get("en/market/alerts?day=2024-01-02").text(), "Alerts No alert")
	contains(t, exchange.get("en/market?trader=entity-1").text(), "Open orders · Entity 1 None")
	removal := exchange.get(exchange.addressWith(exchange.get("en/market"), "RemoveOrder"))
	contains(t, removal.html, `value="entity-2/S" selected`)
	exchange.sign(removal.path, "order", "entity-2/S", "Document", "T-1")
	n.person("exchange-2").approveAll()
	onDevice := n.config("entity-2")
	key, err := tx.NewExternalKey(onDevice.Client.Key.Public(), onDevice.Client.Key.Sign)
	must(t, err)
	onDevice.Client.Key = &key
	for _, seller := range []*person{n.person("entity-2"), sit(t, onDevice)} {
		contains(t, seller.get("en/market").text(), "Sell CEA23 86.00 600 Removed by the exchange")
	}
	contains(t, exchange.post(removal.path, "order", "entity-2/S", "Document", "T-1").text(), "Choose an order that is still open")

	n.run("entity-2 holding move --instrument CEA23 --tonnes 50,000 --to trading",
		"entity-2 bidding apply A --instrument CEA23 --tonnes 100,000 --mode uniform",
		"exchange trading suspend --instrument CEA23 --document S")
	contains(t, exchange.get("en/market").text(), "Waiting for you", "Bidding applications that cannot be announced yet: 1")
	contains(t, exchange.get(exchange.addressWith(exchange.get("zh/market"), "Suspended=no")).html, "<h1>恢复交易</h1>")
}

func TestMarketOrderFilesReachAnOutsideExchange(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const path = "en/market/file"
	for _, version := range []uint32{1, 3} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		n.allocate("entity-2", "final", "CEA23", "1000")
		n.run("bank deposit --to entity-1 --yuan 100,000", "exchange day open 2024-01-02", "timekeeper clock set 2024-01-02T10:00:00+08:00")
		buyer, seller, exchange := n.person("entity-1"), n.person("entity-2"), n.person("exchange")
		for _, tab := range []string{"en/market", "en/market/offers"} {
			contains(t, buyer.get(tab).text(), "the exchange's own system matches", "Sign an order file")
			contains(t, exchange.get(tab).text(), "your own system matches")
			contains(t, n.person("ccer-exchange").get(tab).text(), "your own system matches")
		}
		enter := func(p *person, side, price string) shown {
			return p.post(path, "kind", "10", "instrument", "CEA23", "side", side, "tonnes", "1,000", "price", price, "day", "2024-01-02")
		}
		sign := func(p *person, check shown) shown { return p.post(path, withHiddenFields(check, "do", "sign")...) }
		upload := func(file shown) string { return "@" + writeFile(t, "a.order", file.html) }
		open := func(p *person, file shown) shown { return p.post(path, "do", "open", "file-content", upload(file)) }
		contains(t, enter(buyer, "buy", "790").text(), "Today the limit must be")
		sale := enter(seller, "sell", "79")
		contains(t, sale.text(), "You receive 79,000.00 yuan", "trading holding is 1,000 t short")
		seller.signRow(sale.path, "MoveHolding")
		purchase := sign(buyer, enter(buyer, "buy", "80"))
		if version >= 3 {
			n.addKey("entity-1", "entity-1+li", "all")
			n.run("entity-1 policy set PlaceOrder --persons 2")
			contains(t, exchange.propose("en/actions/RegisterOrder", "Order-content", upload(purchase)).text(), "Other people must sign")
			contains(t, sign(buyer, open(buyer, purchase)).text(), "signed this file already")
			contains(t, open(seller, purchase).text(), "for another account")
			contains(t, open(buyer, shown{html: "a letter"}).text(), "not an order file")
			colleague := n.person("entity-1+li")
			purchase = sign(colleague, open(colleague, purchase))
		}
		for _, file := range []shown{purchase, sign(seller, sale)} {
			exchange.sign("en/actions/RegisterOrder", "Order-content", upload(file))
		}
		contains(t, exchange.propose("en/actions/RegisterOrder", "Order-content", upload(sign(seller, sale))).text(),
			"ORDER_REFERENCE_REUSED")
		orders := regexp.MustCompile(`entity-\d/order-\w+`).FindAllString(exchange.get("en/actions/RecordTrade").html, -1)
		if len(orders) != 2 {
			t.Fatalf("the form offers the orders %v", orders)
		}
		recorded := exchange.sign("en/actions/RecordTrade", "Buy-order", orders[0], "Sell-order", orders[1], "Price", "80", "Tonnes", "600")
		exchange.doesNotSee(recorded, "reject")
		contains(t, buyer.get("en/market").text(), "Buy CEA23 80.00 400 600 Withdraw", "Buy CEA23 600 80.00")
	}
}

func TestMarketTicketInABrowser(t *testing.T) {
	b, n, pictures := newBrowser(t), bothMarkets(t), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	for i := range 5 {
		n.run(fmt.Sprintf("entity-2 order place CEA23 sell %d --price 79.%d0", 1000+i*i*300, i+1),
			fmt.Sprintf("entity-1 order place CEA23 buy %d --price 78.%d0", 900-i*200, i))
	}
	n.run("entity-2 order place WIND sell 600 --price 80.50", "entity-2 holding move --instrument CEA23 --tonnes 100,000 --to trading",
		"entity-2 bulk offer CEA23 sell 100,000 --price 77.70")
	buyer, exchange := n.person("entity-1"), n.person("exchange")
	clickPrice := func(price string) { b.do(chromedp.Click(chromedp.CSS(`.book a[href*="price=` + price + `"]`))) }
	b.at(buyer).click("Trade")
	clickPrice("79.10")
	b.awaitText("You pay 79,123.73 yuan")
	b.fill("Quantity", "").do(chromedp.SendKeys(chromedp.CSS("#tonnes"), "1500"))
	b.awaitText("Waits at your limit 500 t")
	clickPrice("79.20")
	b.awaitText("You pay 118,735.61 yuan")
	n.run("entity-2 order take CEA23 sell 150 --down-to 78.30", "entity-2 order place CEA23 sell 2,000 --price 79.00")
	b.awaitText("Buy CEA23 100 78.40")
	b.awaitText("You pay 118,535.55 yuan")
	b.inspect(string(axe), pictures, "en-ticket")
	b.click("Continue").shows("1,500 t", "118,500.00")

	orderFile := buyer.post("zh/market/file", "kind", "21", "session", "S-1", "instrument", "CEA23", "side", "buy", "tonnes", "1,000",
		"price", "79", "day", "2024-01-03")
	for p, paths := range map[*person][]string{
		buyer: {"zh/market?side=buy&tonnes=2500", "zh/market?market=ccer", "zh/market/offers",
			buyer.addressWith(buyer.get("zh/market/offers"), "Answers"), "en/market/file", orderFile.path},
		exchange: {"zh/market", "zh/market/alerts"},
	} {
		b.at(p)
		for i, path := range paths {
			b.do(chromedp.Navigate(p.root + path))
			b.inspectBoth(string(axe), pictures, fmt.Sprint(p.party, "-", i))
		}
	}
}
