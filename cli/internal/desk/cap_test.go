package desk_test

import "testing"

func TestMinistrySetsAndRemovesACap(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.run("registry issue --stage final --to entity-1 --instrument CEA23 --tonnes 300,000 --document D --table " +
		zeroHash + n.cosign("region"))
	first, second, province := n.person("ministry"), n.person("ministry-2"), n.person("region")
	const form = "zh/parameters?Name=allocation.cap."
	contains(t, first.get(form).text(), "年度配额总量", "CEA23 未设总量 300,000")
	province.doesNotSee(province.get("en/allocation"), "Cap (t)")
	set := func(value string) string {
		check := first.propose(form, "of", "2023", "Value", value, "From", "2024-01-02")
		first.post(check.path)
		second.approveAll()
		return check.text()
	}
	contains(t, set("8,000,000,000"), "已用300,000吨", "7,999,700,000")
	const row = "CEA23 8,000,000,000 300,000 7,999,700,000 300,000 0"
	contains(t, province.get("en/allocation").text(), row)
	contains(t, first.get("en/bidding/auctions").text(), row)
	contains(t, first.get("en/actions/AnnounceAuction").text(), row)
	contains(t, first.get("en/").text(), "Left of the CEA23 cap", "7,999,700,000")

	n.run("ministry parameter set allocation.cap.2023 250000 --from 2024-01-02")
	contains(t, province.get("en/allocation").text(), "The cap of CEA23 is 50,000 t below what is used")
	set("无")
	province.doesNotSee(province.get("en/allocation"), "Cap (t)")
}
