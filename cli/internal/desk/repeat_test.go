package desk_test

import (
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestRepeatedOrderTakesAnotherOffer(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	p := twoTraders(t).person("entity-1")
	p.sign("en/market", purchase...)
	contains(t, p.sign("en/market", purchase...).text(), "You signed exactly the same", "Nothing was signed")
	contains(t, p.propose("en/market", "side", "buy", "tonnes", "1000", "price", "80").text(), "You signed exactly the same")
	p.doesNotSee(p.propose("en/market", "side", "buy", "tonnes", "1000", "price", "80.50"), "exactly the same")
}

func TestRepeatedActionOfAColleague(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, service := range []bool{false, true} {
		o := twoTraders(t)
		o.submit("entity-1", "entity-1 entity-1+li", &tx.SetPolicy{Operation: "Surrender", Persons: 2},
			&tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
		seat := o.person
		if service {
			seat = o.seat
		}
		first, second := seat("entity-1"), seat("entity-1+li")
		surrender := []string{"year", "2023", "vintage-CEA23", "1,000"}
		early := second.propose("en/surrender", surrender...)
		first.sign("en/surrender", surrender...)
		contains(t, second.post(early.path).text(), "already waits for signatures", "Nothing was signed")
		contains(t, second.propose("en/surrender", append(surrender, "vintage-CEA22", "5")...).text(), "already has 1 of these")
		_, id, _ := strings.Cut(second.onlyRequest(), "=")
		contains(t, second.post(early.path, "again", "yes", "twin", id).text(), "Sent for approval")

		first.sign("en/market", purchase...)
		o.person("entity-2").sign("en/market", "instrument", "CEA23", "side", "sell", "tonnes", "400", "price", "78.90")
		contains(t, second.propose("en/market", purchase...).text(), "already waits for signatures")
	}
}

func TestRepeatOfWhatIsBooked(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const warning = "already booked"
	for _, version := range []uint32{1, 3} {
		n := wrap(t, clitest.NewSoloOn(t, version))
		n.run("bank deposit --to entity-1 --yuan 500")
		clerk := n.person("bank")
		contains(t, clerk.sign(depositForm, depositOf500...).text(), warning, "Nothing was signed")
		clerk.doesNotSee(clerk.propose(depositForm, "Party", "entity-2", "Amount", "500"), warning)
	}

	o := twoTraders(t)
	o.person("entity-1").sign("en/market", purchase...)
	for _, name := range []string{"entity-1", "entity-1+li"} { // after a restart, and a colleague
		p := o.person(name)
		check := p.propose("en/market", purchase...)
		contains(t, p.post(check.path).text(), warning, "Nothing was signed")
		contains(t, p.post(check.path, "again", "yes", "twin", twinOn(check)).text(), "Receipt")
	}

	o.person("bank").sign(depositForm, depositOf500...)
	contains(t, o.person("bank-2").approveAll().text(), "Receipt")
	clerk := o.person("bank")
	contains(t, clerk.propose(depositForm, depositOf500...).text(), warning)
	o.run("timekeeper clock set 2024-01-10T09:00:00+08:00")
	clerk.doesNotSee(clerk.propose(depositForm, depositOf500...), warning)
}

func TestRepeatOfWhatCameToNothing(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	surrender := []string{"year", "2023", "vintage-CEA23", "1,000"}
	p.sign("en/surrender", surrender...)
	p.sign("en/market", purchase...)
	p.sign(p.addressWith(p.get("en/account"), "WithdrawApplication"))
	p.sign(p.addressWith(p.get("en/market"), "WithdrawOrder"))
	for _, p := range []*person{p, n.person("entity-1")} {
		p.doesNotSee(p.propose("en/surrender", surrender...), "a second time")
		p.doesNotSee(p.propose("en/market", purchase...), "a second time")
	}
}

func TestRepeatOfAnOrderWhoseRestIsWithdrawn(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	p, order := o.person("entity-1"), []string{"instrument", "CEA23", "side", "buy", "tonnes", "1,400", "price", "79"}
	p.sign("en/market", order...)
	p.sign(p.addressWith(p.get("en/market"), "WithdrawOrder"))
	contains(t, o.person("entity-1+li").propose("en/market", order...).text(), "already booked")
}

func TestRepeatBySubmittingASignedRequest(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	o.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "TakeOrders", Persons: 2})
	trader := o.seat("entity-1")
	trader.sign("en/market", purchase...)
	request := trader.onlyRequest()
	o.run("exchange trading suspend --document T-1")
	o.seat("entity-1+li").approveAll()
	o.run("exchange trading resume --document T-2",
		"entity-1 order take CEA23 buy 1,000 --up-to 80.00 --cosign "+o.keyPath("entity-1+li"))
	refused := trader.post(request, "do", "submit")
	contains(t, refused.text(), "already booked", "Nothing was submitted")
	contains(t, trader.post(request, "do", "submit", "again", "yes", "twin", twinOn(refused)).text(), "Receipt")
}

func twinOn(s shown) string {
	return regexp.MustCompile(`name="twin" value="(\w+)"`).FindStringSubmatch(s.html)[1]
}

func TestRepeatUnderAnotherNumber(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.run("ccer-registry ccer register WIND --project P --to entity-1 --tonnes 700 --document B")
	p := n.person("entity-1")
	retire := func(number string) shown {
		return p.sign("en/actions/RetireCCER", "Batch", "WIND", "Tonnes", "200", "Kind", "4", "Cancellation", number, "Purpose", "P")
	}
	contains(t, retire("R-1").text(), "Receipt")
	contains(t, retire("R-2").text(), "Nothing was signed", "a second time")
}

func TestReleasedPledgeIsNoRepeat(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := twoTraders(t)
	p := o.person("entity-2")
	pledge := func(number string) shown {
		return p.propose("en/actions/Pledge", "Pledgee", "entity-1", "Instrument", "CEA23", "Tonnes", "7", "Registration", number)
	}
	o.submit("entity-2", "entity-2 entity-1", &tx.Pledge{Pledgee: "entity-1", Instrument: "CEA23", Tonnes: 7, Registration: "P-1"})
	contains(t, pledge("P-2").text(), "already booked")
	o.submit("entity-1", "entity-1", &tx.ReleasePledge{Registration: "P-1"})
	p.doesNotSee(pledge("P-2"), "already booked")
}
