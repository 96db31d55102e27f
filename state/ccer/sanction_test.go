package ccer_test

import (
	"testing"

	"carbonledger/tx"
)

func TestOrdersTogetherStayWithinTheIssue(t *testing.T) {
	l := newLedger(t, 2)
	l.allowProjects()
	l.newProject(firms[0], 1)
	l.issue(firms[0], 1, 1, 100)
	order := func(document string, tonnes tx.Tonnes) *tx.OrderCompensation {
		return &tx.OrderCompensation{Project: 1, Tonnes: tonnes, Deadline: l.Head().Day, Document: document}
	}
	l.accept("registry+province", order("first", 60))
	if r := l.send("registry+province", order("second", 41)); r.Reason != tx.MoreThanOwed || r.Have != 40 {
		t.Fatalf("orders of 60 t and 41 t on an issue of 100 t: %v", r.Rejection())
	}
	l.accept("registry+province", order("second", 40))
}
