package desk_test

import (
	"os"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

const allowanceTicket, ccerTicket = "en/market?instrument=CEA23", "en/market?instrument=WIND"

func (n *network) clock(dayAndTime string) {
	n.run("timekeeper clock set 2024-01-" + dayAndTime + ":00+08:00")
}

// signWith signs a form, and has a colleague approve it.
func (p *person) signWith(colleague *person, path string, pairs ...string) shown {
	p.t.Helper()
	p.sign(path, pairs...)
	return colleague.approveAll()
}

func TestOrdersLapseAtTheirTime(t *testing.T) {
	t.Parallel()
	n := bothMarkets(t)
	seller := n.person("entity-2")
	sale := func(lapses string) []string {
		return []string{"side", "sell", "tonnes", "10", "price", "80", "lapses", lapses}
	}
	contains(t, seller.post(allowanceTicket, sale("12:00")...).text(), "LAPSE_TIME_PASSED", "Without a time")
	contains(t, seller.post(allowanceTicket, sale("00:00")...).text(), "LAPSE_TIME_PASSED")
	contains(t, seller.post(allowanceTicket, sale("soon")...).text(), "is not valid")
	contains(t, seller.sign(allowanceTicket, sale("13:30")...).text(), "Lapses at 2024-01-03 13:30")
	seller.signRow("en/market/offers", "OfferBlock", "Instrument", "CEA23", "Side", "2", "Tonnes", "100,000",
		"Price", "79", "lapses", "14:00")
	contains(t, seller.get(allowanceTicket).text(), "Lapses at 13:30:00", "Lapses at 14:00:00")
	contains(t, seller.get("zh/market/offers").text(), "14:00:00失效")
	contains(t, n.person("exchange").get(allowanceTicket).text(), "Lapses at 13:30:00")
	n.clock("03T13:31")
	seller.doesNotSee(seller.get(allowanceTicket), "Lapses at 13:30:00")
}

func TestOwnOrdersDoNotCrossAtTheDesk(t *testing.T) {
	t.Parallel()
	n := shortFirm(t, "listed.crossing=stand")
	n.run("bank deposit --to entity-2 --yuan 9,000,000", "entity-2 order place CEA23 sell 10 --price 79 --reference S")
	p := n.person("entity-2")
	refused := p.post(allowanceTicket, purchaseOf("10", "80")...)
	contains(t, refused.text(), "OWN_ORDER_CROSSED", "so that the two do not meet")
	p.addressWith(refused, "WithdrawOrder?Reference=S")
}

func TestWithdrawalIsLimited(t *testing.T) {
	t.Parallel()
	const withdrawal = "en/actions/WithdrawAllOrders"
	n := bothMarkets(t)
	n.addKey("entity-2", "program", "trade,view")
	n.run("entity-2 order place CEA23 sell 11 --price 80", "entity-2 order place WIND sell 22 --price 80")
	n.submit("entity-2", "program",
		&tx.PlaceOrder{Reference: "P", Day: 20240103, Instrument: "CEA23", Side: tx.Sell, Price: 8000, Tonnes: 33})
	p, key := n.person("entity-2"), new(n.key("program").Public()).String()
	everything := p.propose(withdrawal)
	contains(t, everything.text(), "withdraw all orders", "Bids too Yes")
	p.doesNotSee(everything, "Person not known")

	n.submit("entity-2", "entity-2", &tx.RevokeKey{Key: n.key("program").Public()})
	contains(t, p.get(withdrawal).text(), "All CEA22 CEA23 WIND", "program · check code", "(revoked)")
	check := p.propose(withdrawal, "Key", key)
	contains(t, check.text(), "withdraw the selected orders", "Only orders of this key program", "Bids too No")
	p.post(check.path)
	p.sign(withdrawal, "Instrument", "WIND")
	open := p.get("en/actions/WithdrawOrder")
	contains(t, open.text(), "sell 11 t")
	p.doesNotSee(open, "sell 22 t", "sell 33 t")
}

func TestVersion3OffersNothingOfVersion4(t *testing.T) {
	t.Parallel()
	n := wrap(t, clitest.NewSoloOn(t, 3, "--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger",
		"--parameter", "engine.block=ledger"))
	n.run("registry account restrict entity-1 --restriction trading --document R")
	p := n.person("entity-1")
	withdrawal := p.get("en/actions/WithdrawAllOrders")
	contains(t, withdrawal.text(), "needs protocol version 4")
	p.doesNotSee(withdrawal, "Only orders of this key", "Bids too")
	p.doesNotSee(p.get(allowanceTicket), "Lapses at")
	p.doesNotSee(p.get("en/actions/OfferBlock"), "Lapses at")
	contains(t, n.person("ccer-exchange").get("en/day").text(), "only from protocol version 4 on")
	n.person("exchange").doesNotSee(n.person("exchange").get("en/firms/entity-1"), "(registry)")
}

func TestEachAuthorityHasItsOwnRestriction(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const form = "en/actions/RestrictAccount"
	n := bothMarkets(t)
	firm, ccer, colleague, exchange := n.person("entity-2"), n.person("ccer-exchange"), n.person("ccer-exchange-2"), n.person("exchange")
	contains(t, ccer.get(form).text(), "Lift your own restriction", "No trading in the CCER market", "示例碳资产")
	ccer.doesNotSee(ccer.get(form), "No use")
	exchange.doesNotSee(exchange.get(form), "示例碳资产")
	contains(t, n.person("registry").get(form).text(), "No use except to surrender")

	ccer.signWith(colleague, form, "Party", "entity-2", "Restriction", "1", "Document", "R-1")
	contains(t, firm.get(allowanceTicket).text(), "Market Open")
	contains(t, firm.get(ccerTicket).text(), "Market Restricted", "in the CCER market. Ask the CCER exchange")
	contains(t, firm.post(ccerTicket, "side", "sell", "tonnes", "1", "price", "80").text(), "No trading in CCER (CCER exchange)")
	contains(t, exchange.get("en/accounts").text(), "No trading in CCER (CCER exchange)")

	n.run("registry account restrict entity-2 --restriction trading --document R-2")
	contains(t, firm.get(ccerTicket).text(), "Ask the registry and the CCER exchange")
	lifted := ccer.signWith(colleague, form, "Party", "entity-2", "Restriction", "0", "Document", "R-3")
	contains(t, lifted.text(), "Account status No trading (registry)")
	contains(t, firm.get(ccerTicket).text(), "Ask the registry how")
}

func TestCCERExchangeSetsItsOwnHours(t *testing.T) {
	t.Parallel()
	n := bothMarkets(t)
	firm, ccer, colleague := n.person("entity-2"), n.person("ccer-exchange"), n.person("ccer-exchange-2")
	contains(t, ccer.get("en/parameters?Name=hours.listed").text(), "The exchange sets this parameter")
	contains(t, n.person("exchange").get("en/parameters?Name=alert.ccer.away").text(), "The CCER exchange sets this parameter")
	ccer.signWith(colleague, "en/parameters?Name=hours.ccer", "Value", "10:00-14:00", "From", "2024-01-04")
	contains(t, firm.get("en/parameters").text(), "Hours of CCER trading 2024-01-04")

	ccer.signWith(colleague, ccer.addressWith(ccer.get("en/day"), "ExtendHours"), "Until", "16:00", "Day", "2024-01-03", "Document", "E")
	n.clock("03T15:30")
	contains(t, firm.get(ccerTicket).text(), "Market Open", "today extended until 16:00")
	contains(t, firm.get(allowanceTicket).text(), "Market Closed")
	contains(t, n.person("bank").get("en/day").text(), "Allowance market The market is closed", "CCER market Trading is open")
}

func TestOutsideTradesRaiseAlerts(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.run("ccer-registry ccer register WIND --project Wind --to entity-2 --tonnes 10,000 --document B",
		"ccer-exchange ccer set-price WIND --price 80.00 --document P")
	n.clock("03T10:00")
	n.submit("ccer-exchange", "ccer-exchange entity-1 entity-2",
		&tx.RecordCCERTrade{Batch: "WIND", Method: tx.Listed, Seller: "entity-2", Buyer: "entity-1", Tonnes: 1, Price: 8800})
	p := n.person("ccer-exchange")
	contains(t, p.get("en/market/alerts").text(), "88.00 yuan after 80.00 yuan", "Matched outside the ledger")
	contains(t, p.get("en/day").text(), "no book of CCER", "09:30-11:30")
}

// shutCCERMarket has a CCER market that still lacks its totals for 3 January, while allowances trade on the 4th.
func shutCCERMarket(t *testing.T) *network {
	n := bothMarkets(t)
	n.run("entity-2 order place WIND sell 100 --price 80", "entity-1 order take WIND buy 100 --up-to 80")
	n.clock("03T15:00")
	n.clock("03T15:01")
	n.person("exchange").sign("en/actions/StateTotals", "Day", "2024-01-03", "Tradable", "CEA22, 0\nCEA23, 50000")
	n.person("bank").sign("en/actions/StateTotals", "Day", "2024-01-03", "Money", "9,500,000")
	n.submit("registry", "registry registry-2", &tx.Reconcile{Day: 20240103})
	n.clock("04T10:00")
	return n
}

func TestEachMarketReconcilesItsOwnDay(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shutCCERMarket(t)
	firm, bank, ccer, registry := n.person("entity-2"), n.person("bank"), n.person("ccer-exchange"), n.person("ccer-registry")
	contains(t, firm.get(allowanceTicket).text(), "Market Open")
	contains(t, firm.get(ccerTicket).text(), "Opening delayed", "2024-01-03 waits for the totals of the CCER exchange")
	firm.doesNotSee(firm.get("zh/market?instrument=WIND"), "CCER exchange")

	n.clock("04T15:00")
	n.clock("04T15:01")
	contains(t, bank.get("en/").text(), "To do The bank states its totals for 2024-01-04",
		"The CCER exchange states its totals for 2024-01-03")
	contains(t, ccer.get("en/").text(), "To do The CCER exchange states its totals for 2024-01-03")
	ccer.doesNotSee(ccer.get("en/day"), "totals for 2024-01-04", "Trading is open")
	form := ccer.get(ccer.addressWith(ccer.get("en/"), "StateTotals"))
	if strings.Contains(form.html, `name="Tradable`) || strings.Contains(form.html, `name="Money"`) {
		t.Errorf("the CCER exchange is asked for the figures of others: %s", form.text())
	}
	check := ccer.propose(form.path, "Day", "2024-01-03", "Trades", "1", "Tonnes", "99", "Amount", "8,000")
	contains(t, check.text(), "so the CCER market cannot open", "Volume 99 t 100 t")
	ccer.post(check.path)
	n.person("exchange").doesNotSee(n.person("exchange").get("en/"), "The totals differ")

	reconcile := func() string {
		return registry.signWith(n.person("ccer-registry-2"), "en/actions/Reconcile", "Day", "2024-01-03").text()
	}
	contains(t, registry.get("en/").text(), "The CCER registry reconciles 2024-01-03")
	contains(t, reconcile(), "do not agree", "Have the CCER exchange or the bank correct")
	entry := ccer.entryIn(ccer.addressWith(ccer.get("en/corrections"), "corrections/totals"), "2024-01-03")
	ccer.signInTurn(ccer.correctEntry(entry, "Trades", "1", "Tonnes", "100", "Amount", "8,000"))
	contains(t, reconcile(), "The statements for 2024-01-03 agree in the CCER market")

	// The CCER book had no trades on the 4th, so only the bank must act for it.
	contains(t, ccer.get("en/day").text(), "2024-01-04 waits for the totals of the bank")
	ccer.doesNotSee(ccer.get("en/"), "The CCER exchange states")
	bank.sign("en/actions/StateTotals", "Day", "2024-01-04", "Money", "9,500,000")
	n.clock("05T10:00")
	contains(t, firm.get(ccerTicket).text(), "Market Open")
	contains(t, firm.get(allowanceTicket).text(), "Opening delayed", "2024-01-04 waits for the totals of the exchange")
}

// soldOut has a seller of whose 10,000 t of CCER only 1,000 are not sold.
func soldOut(t *testing.T) *network {
	n := bothMarkets(t)
	n.run("entity-2 order place WIND sell 9,000 --price 80", "entity-1 order take WIND buy 9,000 --up-to 80")
	return n
}

func freezeOf(document string) []string {
	return []string{"Party", "entity-2", "Instrument", "WIND", "Tonnes", "1,500", "Document", document}
}

func TestCourtSeesWhatWasSold(t *testing.T) {
	t.Parallel()
	n := soldOut(t)
	court, colleague := n.person("court"), n.person("court-2")
	for _, c := range [][2]string{
		{"J-1", "Of 1,500 t, the freeze takes 1,000 t. The other 500 t are already sold"},
		{"J-2", "Of 1,500 t, the freeze takes 0 t. The other 1,500 t are already sold"},
	} {
		check := court.propose("en/actions/Freeze", freezeOf(c[0])...)
		contains(t, check.text(), "cannot be frozen in full", c[1])
		court.post(check.path)
		contains(t, colleague.approveAll().text(), c[1])
	}
	contains(t, court.get("en/freezes").text(), "J-1 Entity 2 WIND 1,000 0 Court 500 Lift", "J-2 Entity 2 WIND 0 0 Court 1,500")
}

func TestVenuesInABrowser(t *testing.T) {
	b, pictures := newBrowser(t), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	n, sold := shutCCERMarket(t), soldOut(t)
	n.run("ccer-exchange account restrict entity-1 --restriction trading --document R")
	firm, court := n.person("entity-2"), sold.person("court")
	firm.sign(allowanceTicket, "side", "sell", "tonnes", "10", "price", "80", "lapses", "14:30")
	court.signWith(sold.person("court-2"), "en/actions/Freeze", freezeOf("J-1")...)
	for p, paths := range map[*person][]string{
		firm:                      {"market?instrument=CEA23&lapses=14:30", "market?instrument=WIND", "actions/WithdrawAllOrders"},
		n.person("ccer-exchange"): {"day", "accounts", "actions/RestrictAccount"},
		n.person("bank"):          {"day"},
		court:                     {"freezes", strings.TrimPrefix(court.propose("en/actions/Freeze", freezeOf("J-2")...).path, "en/")},
	} {
		for _, path := range paths {
			b.at(p).do(chromedp.Navigate(p.root + "en/" + path))
			b.inspectBoth(string(axe), pictures, p.party+"-"+strings.NewReplacer("/", "_", "?", "_", "&", "_").Replace(path))
		}
	}
}
