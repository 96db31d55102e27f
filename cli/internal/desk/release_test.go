package desk_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

// addressWith returns the first address of a page that contains a text.
func (p *person) addressWith(s shown, part string) string {
	p.t.Helper()
	for _, path := range p.links(s) {
		if strings.Contains(path, part) {
			return path
		}
	}
	p.t.Fatalf("%s has no link to %s: %s", s.path, part, s.text())
	return ""
}

func TestAllocationGoesThroughTheProvince(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	officer, registry := n.person("region"), n.person("registry")
	draw := officer.propose("zh/actions/DrawTable", "Year", "2025", "Stage", "2", "Entries", "entity-1", "Document", "T-1")
	contains(t, draw.text(), "2,366,974 省级账户")
	officer.doesNotSee(draw, "发放至省级账户 否")
	n.run("region emission draw-table --ready --year 2025 --stage final --document T-1")
	contains(t, officer.propose("zh/allocation/2025/1").text(), "2,366,974 省级账户")
	n.run("registry emission issue-table 1 --year 2025" + n.cosign("region"))
	contains(t, officer.get("zh/allocation/2025/1").text(), "2,366,974 省级账户")

	home, letter := officer.get("en/"), "en/firms/entity-1?year=2025&letter=1"
	contains(t, home.text(), "Waiting for others Release 2,389,564 t of CEA25")
	officer.doesNotSee(home, "Follow up")
	officer.doesNotSee(officer.get(letter), "Article 24")
	contains(t, officer.get("en/firms?year=2025").text(), "Held by the province")
	signed := registry.sign(registry.addressWith(registry.get("en/"), "TransferByLaw?"), "Document", "R-1")
	contains(t, registry.get("en/").text(), "Under way: Release")
	for _, next := range []*person{n.person("registry-2"), officer, n.person("region-2")} {
		signed, registry = next.sign("en/review/file", "request-content", "@"+registry.save(signed)), next
	}
	contains(t, officer.get("en/").text(), "Follow up")
	contains(t, officer.get(letter).text(), "Article 24")
	officer.doesNotSee(officer.get("en/"), "Release 2,389,564 t")
}

func TestSpreadsheetAllocationGoesThroughTheProvince(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o := newOffice(newNetwork(t, "allocation.province.since=2023"))
	for _, company := range []string{"entity-1", "entity-2"} {
		o.run("verifier verification record --entity " + company + " --year 2023 --tonnes 500 --report " + zeroHash)
	}
	officer, registry := o.seat("region"), o.seat("registry")
	check := officer.propose("en/allocation", allocationOf300(t)...)
	contains(t, check.text(), "Rows that must go to the province's account: 2")
	officer.post(check.path)
	o.seat("region-2").approveAll()
	o.seat("registry-2").approveAll()
	contains(t, registry.approveAll().text(), "Receipt")
	list := registry.get(registry.addressWith(registry.get("en/"), "/allocation?"))
	registry.sign(registry.addressWith(list, "To=entity-1"), "Document", "R-1")
	contains(t, registry.get("en/").text(), "Under way: Release 100 t", "Release 200 t")
}

func TestHomeShowsTheRightToObject(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	clerk := n.person("entity-1")
	contains(t, clerk.get("en/").text(), "11,628 t more than you reported", "object until 2026-01-14")
	n.run("timekeeper clock set 2026-01-14T09:00:00+08:00")
	object := func() string { return clerk.post("en/actions/FileObjection", "Year", "2025", "Text", "Wrong").text() }
	contains(t, clerk.get("en/").text()+object(), "Due today", "The dry run passed")
	n.run("timekeeper clock set 2026-01-15T09:00:00+08:00")
	clerk.doesNotSee(clerk.get("en/"), "object until")
	contains(t, object(), "TOO_LATE")
}

func TestFilingSpeaksToClerks(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	company, verifier := n.person("entity-1"), n.person("verifier")
	january, high := []string{"month", "1", "sheet-content", "@" + sheet}, t.TempDir()
	putFile(t, high, "2025/01/lab.pdf", "month 1")
	contains(t, company.postFolder("zh/emissions/file/evidence", high, january...).text(), "层级过高", "2025/01/lab.pdf")
	check := company.postFolder("zh/emissions/file/evidence", filepath.Dir(sheet), january...)
	contains(t, check.text(), "01/lab.pdf", "将记为问题")
	company.doesNotSee(check, "days(")

	n.run("entity-1 emission file report --declare " + sheet + " --file " + sheet)
	for lines, says := range map[string]string{
		coalCorrection + "，见附件":         "110,000吨 库存盘点，见附件",
		"unit-1,8,供热量,5,a, b":           "a, b",
		"unit-1,8,烟煤燃料消耗量,110,000,盘点":   "千位分隔符",
		"unit-1,8,烟煤燃料消耗量,11,0000,盘点":   "千位分隔符",
		"unit-1,8,烟煤燃料消耗量,10,5万吨,盘点":    "千位分隔符",
		"unit-1,8,烟煤燃料消耗量,110000000,盘点": "（unit-1，8月",
	} {
		answer := verifier.post("zh/actions/SubmitVerification", "Entity", "entity-1", "Year", "2025", "File", "@"+sheet, "Corrections", lines)
		contains(t, answer.text(), says)
		verifier.doesNotSee(answer, "month 8", "needs")
	}
}

func TestAllowancesThatStayAtTheProvinceAreSurrenderedFromThere(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "allocation.verified.2023=power")
	n.run("verifier verification record --entity entity-1 --year 2023 --tonnes 500 --report "+zeroHash,
		"registry issue --to region --beneficiary entity-1 --instrument CEA23 --tonnes 500 --stage final --document A --table "+
			zeroHash+n.cosign("region"))
	registry := n.person("registry")
	registry.doesNotSee(registry.get("en/"), "Release", "Surrender for 2023")
	n.run("region obligation set --entity entity-1 --year 2023 --tonnes 500")
	force := registry.addressWith(registry.get("en/"), "ForceSurrender?Entity=entity-1&Year=2023")

	// The ledger refuses it while an application waits.
	n.allocate("entity-1", "adjustment", "CEA22", "5")
	n.run("entity-1 surrender --instrument CEA22 --tonnes 5 --year 2023 --application S")
	registry.doesNotSee(registry.get("en/"), "Surrender for 2023")
	n.run("entity-1 application withdraw S")
	officer := n.person("region")
	officer.sign("en/review/file", "request-content", "@"+registry.save(registry.sign(force, "Document", "F")))
	contains(t, officer.get("en/").text(), "Under way: Surrender for 2023")
}

func TestProvinceHoldsAVintageThatDoesNotCount(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "allocation.verified.2022=power obligation.vintages=2023:2023-2023")
	n.run("verifier verification record --entity entity-1 --year 2022 --tonnes 500 --report "+zeroHash,
		"registry issue --to region --beneficiary entity-1 --instrument CEA22 --tonnes 500 --stage final --document A --table "+
			zeroHash+n.cosign("region"))
	n.oblige("entity-1", "2023", "500")
	n.allocate("entity-1", "final", "CEA23", "500")
	officer := n.person("region")
	officer.doesNotSee(officer.get("en/firms?year=2023"), "Held by the province")
}
