package desk_test

import (
	"slices"
	"strings"
	"testing"
)

func TestParametersArePlannedAndCancelled(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	first, second, company := n.person("ministry"), n.person("ministry-2"), n.person("entity-1")
	const share = "zh/parameters?Name=offset.share"
	contains(t, first.get(share).text(), "CCER抵销比例上限", "最多可用CCER抵销", "5%", "现行")
	contains(t, first.post(share, "Value", "0.1", "From", "2024-03-01").text(), "账本不接受此取值", "须带%")
	contains(t, first.post(share, "Value", "6%", "From", "2023-01-01").text(), "账本不会受理", "2024-01-0")
	check := first.propose(share, "Value", "７。５％", "From", "2024-03-01")
	contains(t, check.text(), "5% 7.5%")
	first.post(check.path)
	second.approveAll()
	contains(t, n.query("ministry", "query parameters"), "3/40")
	contains(t, company.get("en/parameters").text(), "Largest offset by CCER 2024-03-01 5% 7.5%")
	company.doesNotSee(company.get(share), "新值", "取消此变更")
	contains(t, first.propose(share, "Value", "6%", "From", "2024-02-01").text(), "自2024-03-01起，此前设定的7.5%将取代")

	links := first.links(first.get(share))
	first.sign(links[slices.IndexFunc(links, func(l string) bool { return strings.Contains(l, "From=") })])
	second.approveAll()
	company.doesNotSee(company.get("en/parameters"), "2024-03-01")

	first.sign("zh/actions/SetParameter", "Name", "obligation.deadline.", "of", "2025年", "Value", "2026/12/31", "From", "2024-01-01")
	second.approveAll()
	contains(t, company.get("en/parameters?Name=obligation.deadline.2025").text(), "2026-12-31 Current")
}
