package desk_test

import (
	"fmt"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestConflictOfALimitWithTheRangeOrAnOwnOrder(t *testing.T) {
	t.Parallel()
	for _, version := range []uint32{2, 3} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			n, p := eightPrices(t, version, "listed.crossing=stand")
			n.run("bank deposit --to entity-2 --yuan 700,000", "entity-2 order place CEA24 buy 100 --price 63.10")
			sell := func(price string) shown { return p.post("en/market", "side", "sell", "tonnes", "100", "price", price) }
			const refusal = "the limit must be from 63.00 yuan to 77.00 yuan"
			contains(t, sell("7.2").text(), refusal)
			p.cannotBuy("100", "6900", refusal)
			contains(t, sell("63").text(), "The dry run passed")
			p.buys("100", "77")

			p.buys("100", "69")
			contains(t, sell("68").text(), "crosses your own order at 69.00", "Withdraw that order")
			p.doesNotSee(sell("69.01"), "crosses")
		})
	}
}

func TestConflictAcrossAnOutageOfTheInbox(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	first, second := o.seat("bank"), o.seat("bank-2")
	first.sign(depositForm, depositOf500...)
	o.disturb(outage)
	check := second.propose(depositForm, depositOf500...)
	contains(t, check.text(), "cannot check whether a colleague")
	second.post(check.path)
	prepared := second.onlyRequest()
	o.fault.Store(nil)
	contains(t, first.sign(prepared, "do", "approve").text(), "You signed exactly the same", "Nothing was signed")
	contains(t, o.seat("bank").sign(prepared, "do", "approve").text(), "already waits for signatures", "Nothing was signed")
}

func TestConflictsOverTonnes(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	o.submit("entity-1", "entity-1 entity-1+li", &tx.SetPolicy{Operation: "Surrender", Persons: 2})
	first, second := o.seat("entity-1"), o.seat("entity-1+li")
	sell := func(tonnes string) shown {
		return second.propose("en/market", "instrument", "CEA22", "side", "sell", "tonnes", tonnes, "price", "80")
	}
	contains(t, sell("1,000").text(), "shortfall for 2023 grows from 5,000 t to 6,000 t")
	o.allocate("entity-1", "adjustment", "CEA23", "6000")
	second.doesNotSee(sell("1,000"), "shortfall for")

	first.sign("en/surrender", "year", "2023", "vintage-CEA23", "70,000", "vintage-CEA22", "10,000")
	contains(t, sell("1,000").text(), "need 10,000 t of your 10,000 t of CEA22")
	contains(t, second.propose("en/surrender", "year", "2023", "vintage-CEA23", "69,500", "vintage-CEA22", "9,500").text(),
		"80,000 t already wait for a signature", "74,000 t too much")
	second.doesNotSee(second.propose("en/surrender", "year", "2023", "vintage-CEA23", "5,000"), "conflicts")
	second.doesNotSee(second.propose(second.onlyRequest(), "do", "approve"), "conflicts", "shortfall for")
}

func TestMarketSuspensionIsShownToTheExchange(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, version := range []uint32{1, 2, 3} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		n.run("exchange day open 2024-01-02", "exchange trading suspend --document S")
		p := n.person("exchange")
		contains(t, p.get("zh/day").text(), "全部品种已暂停交易")
		p.doesNotSee(p.get("zh/day"), "交易中")
		contains(t, p.get("en/").text(), "Resume trading in all vintages", "Suspended")

		const resume, hint = "en/actions/SuspendTrading", "and then resume all"
		check := p.propose(resume, "Instrument", "CEA23", "Suspended", "no", "Document", "R")
		contains(t, check.text(), hint)
		if version >= 3 { // before, one person decides
			contains(t, check.text(), "The ledger would reject this", "NOTHING_CHANGED")
		}

		n.run("exchange trading suspend --instrument CEA22 --document S2", "exchange trading resume --document R2")
		contains(t, p.get("en/day").text(), "Trading is open", "Trading in CEA22 is suspended")
		p.sign(resume, "Instrument", "CEA22", "Suspended", "no", "Document", "R3")
		if home := p.get("en/"); version >= 3 {
			contains(t, home.text(), "Under way: Resume trading in CEA22")
		} else {
			p.doesNotSee(home, "Resume trading")
		}
	}
}

func TestMarketOfferIsOnItsAddresseesHomePage(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	for i, to := range []string{"", "entity-1"} {
		n.submit("entity-2", "entity-2", &tx.OfferBlock{Reference: fmt.Sprint(i), Day: 20240102, Instrument: "CEA23", Side: tx.Sell,
			Price: tx.Fen(7900 + i), Tonnes: 100_000, To: to})
	}
	buyer, seller := n.person("entity-1"), n.person("entity-2")
	contains(t, buyer.get("en/").text(), "Block offer from Entity 2", "sell you 100,000 t of CEA23 at 79.01")
	buyer.doesNotSee(buyer.get("en/"), "at 79.00")
	seller.doesNotSee(seller.get("en/"), "Block offer from")
}

func TestMarketSaysInChineseWhomItWaitsFor(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("timekeeper clock set 2024-01-02T16:00:00+08:00", "timekeeper clock set 2024-01-03T13:00:00+08:00")
	p := n.person("entity-2")
	refused := p.propose("zh/actions/OfferBlock", "Day", "2024-01-03", "Instrument", "CEA23", "Side", fmt.Sprint(int(tx.Sell)),
		"Price", "79", "Tonnes", "100000")
	contains(t, refused.text(), "2024-01-02尚待交易机构和结算银行报送对账单", "DAY_NOT_OPEN")
	p.doesNotSee(refused, "waits for")
}

func TestEveryUseOfAllowancesCountsAgainstTheSurrender(t *testing.T) {
	t.Parallel()
	o := twoTraders(t)
	o.submit("entity-1", "entity-1 entity-1+li", &tx.SetPolicy{Operation: "Pledge", Persons: 2})
	clerk := o.person("entity-1")
	check := clerk.propose("en/actions/Pledge", "Registration", "P", "Pledgee", "bank",
		"Instrument", "CEA22", "Tonnes", "1000", "Condition", "L")
	contains(t, check.text(), "grows from 5,000 t to 6,000 t")
	clerk.post(check.path)
	clerk.advised("Buy 5,000 t", "1,000 t set aside")
}
