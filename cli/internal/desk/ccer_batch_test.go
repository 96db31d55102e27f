package desk_test

import "testing"

func TestExcessOfABatch(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	registry := n.person("ccer-registry")
	register := func(tonnes string) string {
		return registry.propose("en/actions/RegisterReduction",
			"Batch", "B", "Project", "P", "To", "entity-1", "Tonnes", tonnes, "Document", "R", "Old", "no").text()
	}
	contains(t, register("1000000"), "2 times a large batch")
	n.run("ccer-registry ccer register WIND --project P --to entity-1 --tonnes 10,000 --document R")
	contains(t, register("100000"), "10 times the project's batch WIND")

	n.run("entity-1 ccer retire R-1 --batch WIND --tonnes 5 --for event",
		"ccer-registry ccer order-compensation --batch WIND --owner entity-1 --tonnes 900 --by 2099-01-01 --document S"+n.cosign("region"))
	contains(t, registry.get("en/actions/OrderCompensation").text(), "Name a manually entered batch")
	contains(t, registry.get("en/actions/OrderCompensation?Batch=").text(), "Recipient of the batch")
	contains(t, registry.propose("en/actions/CorrectCompensation?Batch=",
		"Batch", "WIND", "Tonnes", "100", "Document", "S-2", "Reason", "slip").text(), "900 t 800 t")
	contains(t, registry.propose("en/actions/ReverseCancellation",
		"Cancellation", "R-1", "Holder", "entity-1", "Tonnes", "4", "Document", "V", "Reason", "slip").text(), "5 t 1 t")
	contains(t, n.person("entity-1").propose("en/actions/RetireCCER",
		"Batch", "WIND", "Tonnes", "1", "Kind", "6", "Cancellation", "R-2").text(), "This cannot be undone")

	// The certificate announces a reversal in the reader's language only.
	n.run("ccer-registry ccer reverse R-1 --holder entity-1 --tonnes 4 --document V --reason slip --cosign " +
		n.keyPath("entity-1"))
	const chinese, english = "注销R-1中的4吨已撤销", "Cancellation R-1: 4 t were reversed"
	zh, en := registry.get("zh/ccer?retirement=R-1"), registry.get("en/ccer?retirement=R-1")
	contains(t, zh.text(), chinese)
	contains(t, en.text(), english)
	registry.doesNotSee(zh, english)
	registry.doesNotSee(en, chinese)
}
