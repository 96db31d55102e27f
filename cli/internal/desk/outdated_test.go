package desk_test

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

func TestApproverSignsNoOutdatedPage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, _ := filedMonths(t)
	n.addKey("entity-1", "entity-1+li", "prepare,approve,view")
	n.submit("entity-1", "entity-1", &tx.SetPolicy{Operation: "FileEvidence", Persons: 2})
	for i, seat := range []func(string) *person{n.person, newOffice(n).seat} {
		clerk, approver := seat("entity-1"), seat("entity-1+li")
		file := func(parameter, value string) (check shown) {
			before := approver.links(approver.get("en/review"))
			clerk.post(clerk.editGrid(clerk.get(gridForm), gridCell(11+i, parameter), value).path)
			for _, link := range approver.links(approver.get("en/review")) {
				if strings.Contains(link, "review?id=") && !slices.Contains(before, link) {
					check = approver.propose(link, "do", "approve")
				}
			}
			return check
		}
		older, newer := file("generation", "240001"), file(coal, "102000")
		contains(t, approver.post(newer.path).text(), "Receipt")
		contains(t, approver.post(older.path).text(), "so nothing was signed")
	}
}
