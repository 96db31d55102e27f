package desk_test

import (
	"testing"

	"carbonledger/internal/longtest"
)

func TestOverLimitGoesToSecondPerson(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	n.addKey("entity-1", "entity-1+clerk", "prepare,view")
	manager := n.person("entity-1")
	key := n.key("entity-1+clerk").Public()
	manager.sign("en/actions/SetKeyLimit", "Key", key.String(), "Tonnes", "1000")
	n.run("entity-1 policy set PlaceOrder --persons 2")
	contains(t, manager.get("en/account").text(), "entity-1+clerk", "1,000 t", "No limit", "Block offer")

	clerk := n.person("entity-1+clerk")
	for _, tonnes := range []string{"700", "1200"} {
		clerk.sign("en/actions/Pledge", "Pledgee", "entity-2", "Instrument", "CEA23", "Tonnes", tonnes, "Registration", "P-"+tonnes)
	}
	contains(t, manager.get("en/account").text(), "69,300")
	contains(t, manager.get("en/review").text(), "2 people needed")
	manager.approveAll()
	contains(t, manager.get("en/account").text(), "68,100")
}

func TestSuspensionGoesToSecondPerson(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.person("exchange").sign("en/actions/SuspendTrading", "Suspended", "true", "Document", "T-1")
	second := n.person("exchange-2")
	contains(t, second.get("en/review").text(), "2 people needed")
	second.approveAll()
	n.run("exchange trading resume --document T-2") // refused unless trading is suspended
}
