package desk_test

import (
	"strings"
	"testing"

	"carbonledger/tx"
)

func TestRepeatedOrderTakesAnotherOffer(t *testing.T) {
	t.Parallel()
	p := twoTraders(t).person("entity-1")
	p.sign("en/market", purchase...)
	contains(t, p.sign("en/market", purchase...).text(), "You signed exactly the same", "Nothing was signed")
	contains(t, p.propose("en/market", "side", "buy", "tonnes", "1000", "price", "80").text(), "You signed exactly the same")
	p.doesNotSee(p.propose("en/market", "side", "buy", "tonnes", "1000", "price", "80.50"), "exactly the same")
}

func TestRepeatedActionOfAColleague(t *testing.T) {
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
