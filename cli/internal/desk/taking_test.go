package desk_test

import (
	"fmt"
	"testing"

	"carbonledger/internal/longtest"
)

func TestSmallAndUntakeableOrdersDoNotBlock(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	buyer := n.person("entity-1")
	n.run("bank deposit --to entity-2 --yuan 1,000")
	for i := range 6 {
		n.run(fmt.Sprintf("entity-2 order place CEA23 sell 1 --price 79.0%d", i))
	}
	n.run("entity-2 order place CEA23 sell 2,000 --price 79.50")
	contains(t, buyer.sign("en/market", "side", "buy", "tonnes", "1,006", "price", "80.00").text(), "Traded")
	contains(t, buyer.get("en/market").text(), "Buy CEA23 1,000 79.50")

	// The seller's own order is not taken, and its buy order may rest only below that.
	seller := n.person("entity-2")
	contains(t, seller.post("en/market", "side", "buy", "tonnes", "10", "price", "79.50").text(), "OWN_ORDER_CROSSED")
	contains(t, seller.sign("en/market", "side", "buy", "tonnes", "10", "price", "79.49").text(), "Order placed")
}

func TestOrderOfASisterFirmDoesNotBlock(t *testing.T) {
	t.Parallel()
	n := shortFirm(t, "group.listed=refuse")
	n.run("registry account group entity-1 --group G --document D", "registry account group entity-2 --group G --document D")
	n.person("entity-2").sign("en/market", "side", "sell", "tonnes", "1", "price", "79.00")
	contains(t, n.person("entity-1").sign("en/market", "side", "buy", "tonnes", "100", "price", "80.00").text(), "Order placed")
}

func TestTakingSkipsOwnOrdersOnVersion2(t *testing.T) {
	n := onVersion2(t, "engine.day=ledger engine.listed=ledger")
	n.run("bank deposit --to entity-1 --yuan 5,000", "timekeeper clock set 2024-01-02T13:00:00+08:00")
	for _, firm := range []string{"entity-1", "entity-2"} {
		n.run("registry issue --stage adjustment --instrument CEA23 --document D --tonnes 10 --to "+firm+" --table "+zeroHash+n.cosign("region"),
			firm+" holding move --instrument CEA23 --tonnes 10 --to trading", firm+" order place CEA23 sell 10 --price 79.00")
	}
	contains(t, n.Does("entity-1", "order", "take", "CEA23", "buy", "10", "--up-to", "79.00"), "trade 1: 10 t at 79.00")
}

func TestFormOfAFreezeOffersCCER(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.run("ccer-registry ccer register WIND --project P --to entity-2 --tonnes 10 --document B")
	contains(t, n.person("court").get("en/actions/Freeze").html, `value="WIND"`, `value="CEA23"`)
}

func TestRestBelowTheMinimumIsExplained(t *testing.T) {
	t.Parallel()
	n := shortFirm(t, "order.listed.least=100")
	n.run("entity-2 order place CEA23 sell 950 --price 79.00")
	contains(t, n.person("entity-1").post("en/market", "side", "buy", "tonnes", "1,000", "price", "80.00").text(),
		"ORDER_TOO_SMALL", "At least 100 t, asked for 50 t")
}
