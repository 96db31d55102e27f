package desk_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// eightPrices is a market in which entity-2 offers 1,000 t at each price from 70.00 to 70.70, and entity-1 is the buyer.
func eightPrices(t *testing.T, version uint32, parameters ...string) (*network, *person) {
	t.Parallel()
	flags := []string{"--instrument", "CEA24:2024:70.00"}
	for _, p := range append(parameters, "engine.day=ledger", "engine.listed=ledger", "engine.block=ledger") {
		flags = append(flags, "--parameter", p)
	}
	n := wrap(t, clitest.NewSoloOn(t, version, flags...))
	n.run("bank deposit --to entity-1 --yuan 700,000",
		"timekeeper clock set 2024-01-02T10:00:00+08:00")
	for _, company := range []string{"entity-1", "entity-2"} {
		n.allocate(company, "final", "CEA24", "20000")
		n.run(company + " holding move --instrument CEA24 --tonnes 20,000 --to trading")
	}
	for i := range 8 {
		n.run(fmt.Sprintf("entity-2 order place CEA24 sell 1,000 --price 70.%d0 --reference S%[1]d", i))
	}
	return n, n.person("entity-1")
}

func purchaseOf(tonnes, price string) []string {
	return []string{"side", "buy", "tonnes", tonnes, "price", price}
}

// cannotBuy expects the form back, with these texts.
func (p *person) cannotBuy(tonnes, price string, parts ...string) {
	p.t.Helper()
	answer := p.post("en/market", purchaseOf(tonnes, price)...)
	if contains(p.t, answer.text(), parts...); answer.status != http.StatusUnprocessableEntity {
		p.t.Fatalf("status %d: %s", answer.status, answer.text())
	}
}

// buys signs a purchase, and expects these texts on the trading page.
func (p *person) buys(tonnes, price string, parts ...string) {
	p.t.Helper()
	p.sign("en/market", purchaseOf(tonnes, price)...)
	contains(p.t, p.get("en/market").text(), parts...)
}

func TestTicketOnVersion2(t *testing.T) {
	longtest.Slow(t)
	n, buyer := eightPrices(t, 2)
	buyer.cannotBuy("7,000", "71.00", "Buy 5,000 t instead", "the other 2,000 t")
	buyer.buys("5,000", "71.00", "Buy CEA24 1,000 70.40")
	n.run("entity-1 order place CEA24 sell 10 --price 70.55")
	buyer.cannotBuy("2,000", "71.00", "Your own order at 70.55", "Withdraw that order", "Buy 1,000 t instead", "70.55 10 1 10 t")
	buyer.buys("1,000", "71.00", "Buy CEA24 1,000 70.50")
	buyer.cannotBuy("10", "70.55", "Your own order at 70.55")
}

func TestTicketFindsTheGroupsOrderOnVersion2(t *testing.T) {
	longtest.Slow(t)
	n, buyer := eightPrices(t, 2, "group.listed=refuse")
	n.run("registry account group entity-1 --group G --document D", "registry account group entity-2 --group G --document D")
	buyer.cannotBuy("100", "71.00", "An order of your group at 70.00")
}

func TestTicketKeepsToTheLimits(t *testing.T) {
	longtest.Slow(t)
	n, buyer := eightPrices(t, 3, "fee.allowance.buy=1/100", "order.listed.least=10", "holding.over=9950")
	contains(t, buyer.get("en/market?side=buy&tonnes=7000").html, `value="70.60"`)
	buyer.cannotBuy("9,000", "78.00", "from 63.00 yuan to 77.00 yuan")
	buyer.cannotBuy("5", "69.00", "ORDER_TOO_SMALL", "At least 10 t")
	buyer.cannotBuy("100,000", "70.00", "Make a block offer for 100,000 t", "Buy 99,999 t instead")
	buyer.cannotBuy("9,950", "70.00", "703,465.00 yuan with fees", "Buy 9,900 t instead")
	buyer.cannotBuy("10,000", "65.00", "holding limit", "Buy 9,950 t instead")
	var small []any
	for i := range 101 {
		small = append(small,
			&tx.PlaceOrder{Reference: fmt.Sprint(i), Day: 20240102, Instrument: "CEA24", Side: tx.Sell, Price: 6900, Tonnes: 10})
	}
	n.submit("entity-2", "entity-2", small...)
	buyer.cannotBuy("2,000", "71.00", "Buy 1,000 t instead")
	buyer.buys("1,000", "71.00", "For sale 69.00 10 ")
	buyer.buys("7,010", "71.00", "For sale 70.70 1,000", "Last price 70.60")
}

func TestTicketQuotesAgainAfterTheBookChanges(t *testing.T) {
	longtest.Slow(t)
	n, buyer := eightPrices(t, 3)
	check := buyer.propose("en/market", purchaseOf("2,000", "71.00")...)
	n.run("entity-1 order take CEA24 buy 500 --up-to 70.00")
	refused := buyer.post(check.path)
	contains(t, refused.text(), "The book has changed", "Get a new quote", "ORDER_OVERFILLED")
	contains(t, buyer.get(buyer.linkTo(refused, "Get a new quote")).text(), "Amount 140,200.00 yuan")
}

func TestTicketShowsTheMarketsState(t *testing.T) {
	longtest.Slow(t)
	n, buyer := eightPrices(t, 3)
	n.run("ministry calendar set 2024 --closed 2024-01-05")
	const at = "timekeeper clock set 2024-01-"
	for _, step := range [][2]string{
		{at + "02T12:00:00+08:00", "Lunch break Opens today at 13:00"},
		{"exchange day extend 2024-01-02 --until 16:00 --document T", "Lunch break"},
		{at + "02T15:30:00+08:00", "Open Today's hours are extended"},
		{at + "02T16:00:00+08:00", "Closed Opens 2024-01-03 at 09:30"},
		{at + "03T09:00:00+08:00", "Not open yet Opens today at 09:30"},
		{at + "03T10:00:00+08:00", "Opening delayed"},
		{at + "05T10:00:00+08:00", "Closed today Opens 2024-01-08 at 09:30"},
		{"exchange trading suspend --instrument CEA24 --document S", "Suspended"},
		{"registry account restrict entity-1 --restriction trading --document R", "Restricted"},
	} {
		if n.run(step[0]); strings.HasPrefix(step[1], "Open ") {
			buyer.buys("10", "70.00", "Market "+step[1], "Buy CEA24 10 70.00")
		} else {
			buyer.cannotBuy("10", "70.00", "Market "+step[1], "Code: ")
		}
	}
}

func TestTicketOutlastsChangesBeforeItsApproval(t *testing.T) {
	for version, last := range map[uint32]string{2: "1,000 70.10", 3: "1,000 70.15"} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			n, buyer := eightPrices(t, version)
			n.addKey("entity-1", "entity-1+b", "all")
			n.run("entity-1 policy set TakeOrders --persons 2")
			check := buyer.propose("en/market", purchaseOf("2,500", "70.15")...)
			contains(t, check.text(), "The order does not place the rest")
			buyer.post(check.path)
			n.run("entity-2 order withdraw S0", "entity-2 order place CEA24 sell 1,000 --price 70.15")
			n.person("entity-1+b").approveAll()
			contains(t, buyer.get("en/market").text(), "Buy CEA24 "+last)
		})
	}
}

func TestTicketLeadsALargeGapToABulkOffer(t *testing.T) {
	longtest.Slow(t)
	n, _ := eightPrices(t, 3)
	n.run("timekeeper clock set 2024-01-02T13:00:00+08:00")
	n.submit("bank", "bank bank-2", &tx.Deposit{Party: "entity-1", Amount: 20_000_000_00})
	n.allocate("entity-1", "final", "CEA23", "200000")
	n.oblige("entity-1", "2023", "400000")
	clerk := n.person("entity-1")
	follow := func(from shown) shown {
		for _, link := range clerk.links(from) {
			if strings.HasPrefix(link, "en/") && strings.Contains(link, "onnes=200000") {
				return clerk.get(link)
			}
		}
		t.Fatalf("no link is for the gap: %s", from.text())
		return from
	}
	market := follow(clerk.get("en/"))
	contains(t, market.html, `value="99,999"`)
	bulk, err := url.Parse(follow(market).path)
	must(t, err)
	var fields []string
	for name, values := range bulk.Query() {
		fields = append(fields, name, values[0])
	}
	clerk.sign(bulk.Path, fields...)
	clerk.advised("", "200,000 t in open buy orders")
}

func TestPolicyOnPlacingAloneOnVersion2(t *testing.T) {
	n, p := eightPrices(t, 2)
	n.addKey(p.party, "li", "all")
	check := p.propose("zh/people/policy", "topic", "PlaceOrder", "persons", "2")
	p.doesNotSee(shown{html: mainText(check.html)}, "TakeOrders")
	p.post(check.path)
	check = p.propose("en/market", "side", "buy", "tonnes", "1,500", "price", "70")
	contains(t, check.text(), "The dry run passed", "does not place the rest")
	p.doesNotSee(check, "colleague must", "must sign")
}

// The first of two signers gets the same answers as one who signs alone.
func TestTicketAsksTheLedgerForTheFirstSigner(t *testing.T) {
	n, buyer := eightPrices(t, 3, "order.listed.least=10", "holding.over=9950")
	n.addKey("entity-1", "entity-1+b", "all")
	n.run("entity-1 policy set PlaceOrder --persons 2")
	buyer.cannotBuy("5", "69.00", "ORDER_TOO_SMALL")
	buyer.cannotBuy("10,000", "65.00", "holding limit", "Buy 9,950 t instead")
	contains(t, buyer.post("en/market", "side", "sell", "tonnes", "20,001", "price", "75").text(),
		"You have 20,000 t to sell")
	contains(t, buyer.propose("en/market", purchaseOf("100", "69.00")...).text(), "Check and sign")
}
