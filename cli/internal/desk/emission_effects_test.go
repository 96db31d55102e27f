package desk_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

const coalCorrection = "unit-1，8月，烟煤燃料消耗量，110000，库存盘点"

// filedMonths is a network on which the annual report is due.
func filedMonths(t *testing.T) (*network, string) {
	n, sheet := monthlyFolders(t)
	n.run("entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted",
		"region emission commission entity-1 --year 2025 --body verifier --document C-1")
	return n, sheet
}

// reviewed returns the page on which a person would approve the one prepared action.
func (p *person) reviewed() shown {
	id := regexp.MustCompile(`review\?id=\w+`).FindString(p.get("zh/review").html)
	return p.propose("zh/"+id, "do", "approve")
}

// A filing can be too large for a preview. The desk then shows the same tables, and says who computed them.
func TestMonthsWithoutAPreview(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := monthlyFolders(t)
	n.run("entity-1 emission file month --month 1,2,3 " + sheet)
	changed := editedCopy(t, sheet, ",8,heat,0,", ",8,heat,5,")
	p := n.person("entity-1")
	filings := p.gridOperations(p.postFolder("en/emissions/file/evidence", filepath.Dir(sheet), "month", "all",
		"sheet-content", "@"+changed))
	page := func() string { return mainText(p.previewPage("entity-1", "en", filings...)) }
	previewed := page()
	tables := regexp.MustCompile(`Facility and month .* unit-1, month 12 – 206,093 – unit-1 \(power\) by month .*? Evidence`).
		FindString(previewed)
	contains(t, tables, "month 3 194,315 194,315 0", "month 7 – 210,019")
	const warning = "these will open findings unit-1, month 8: "
	contains(t, previewed, warning)
	const note = "This desk has computed the following"
	if strings.Contains(previewed, note) {
		t.Error("the ledger's preview is called the desk's")
	}
	p.losePreviews()
	contains(t, page(), note, warning, strings.Replace(tables, "by month (t)", "by month, as this desk computes them (t)", 1))
}

func TestFilingWithoutAPreviewKeepsNewerMonths(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := monthlyFolders(t)
	n.addKey("entity-1", "entity-1+clerk", "all")
	n.run("entity-1 policy set FileEvidence --persons 2")
	o := newOffice(n)
	first, second := o.seat("entity-1"), o.seat("entity-1+clerk")
	first.exceedPreviews()
	second.exceedPreviews()
	file := func(month string) {
		n.run("entity-1 emission file month --cosign " + n.keyPath("entity-1+clerk") + " --month " + month + " " + sheet)
	}
	check := first.postFolder("en/emissions/file/evidence", filepath.Dir(sheet), "month", "4", "sheet-content", "@"+sheet)
	file("4")
	stopped := first.post(check.path)
	contains(t, stopped.text(), notSigned, "unit-1, month 4 of 2025 was filed since, as version 1 with 188,428 t")
	file("5") // the request does not replace it
	first.doesNotSee(first.confirm(stopped), notSigned)

	request := second.onlyRequest()
	check = second.propose(request, "do", "approve")
	second.doesNotSee(check, "month 5 of 2025", "as version 2")
	file("4")
	contains(t, second.post(check.path).text(), notSigned, hasChanged, "as version 2")
	contains(t, second.propose(request, "do", "approve").text(), hasChanged, "as version 2")
	contains(t, first.get(request).text(), hasChanged, "as version 2")
}

// Only a request that can still be signed is compared with today's months.
func TestBookedFilingGetsNoEstimate(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := monthlyFolders(t)
	n.addKey("entity-1", "entity-1+clerk", "all")
	n.run("entity-1 policy set FileEvidence --persons 2", "entity-1 emission file month --prepare --month 1 "+sheet)
	p := n.person("entity-1+clerk")
	request := p.onlyRequest()
	contains(t, p.get(request).text(), "unit-1, month 1 – 204,130")
	contains(t, p.approveAll().text(), "Receipt")
	p.doesNotSee(p.get(request), "This desk has computed", "Filed before")
}

func TestEverySignerSeesTheTonnes(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	company, officer, colleague, verifier := n.person("entity-1"), n.person("region"), n.person("region-2"), n.person("verifier")
	signs := func(p *person, check shown, seen ...string) shown {
		t.Helper()
		contains(t, check.text(), seen...)
		return p.post(check.path)
	}
	bothSign := func(check shown, seen ...string) {
		t.Helper()
		signs(officer, check, seen...)
		signs(colleague, colleague.reviewed(), seen...)
	}
	contains(t, company.postFolder("zh/emissions/file/evidence", filepath.Dir(sheet), "month", "8", "sheet-content",
		"@"+editedCopy(t, sheet, ",8,fuels.bituminous.amount,104280", ",8,fuels.bituminous.amount,110000")).text(), "此前存证", "+11,62")
	report := company.propose("zh/emissions/file/report", "sheet-content", "@"+sheet, "document", "@"+sheet,
		"declared", "yes")
	contains(t, signs(company, report, "报告排放量 2,355,346吨").text(), "登记号",
		"各设施排放量", "报告排放量 2,355,346吨")

	verify := func(lines string) shown {
		return verifier.post("zh/actions/SubmitVerification", "Entity", "entity-1", "Year", "2025", "File", "@"+sheet, "Corrections", lines)
	}
	for lines, says := range map[string]string{
		"unit-1,8,烟煤燃料消耗量,110,000": "千位分隔符", "unit-9,8,供热量,1,盘点": "UNKNOWN_FACILITY · unit-9",
		"unit-1,8,运行小时数,9000,盘点": "账本会拒绝", coalCorrection + "\n\nunit-1,8,煤,1,盘点": "第3行，C",
		"unit-1,8,供热量,5,盘点":                 "触发以下规则 unit-1，8月：存在供热的机组",
		"unit-1,0,facility.capacity,660,铭牌": "600兆瓦 660兆瓦 铭牌",
	} {
		contains(t, verify(lines).text(), says)
	}
	effect := []string{"烟煤燃料消耗量 unit-1，8月 104,280吨 110,000吨 库存盘点", "全年合计 2,355,346 2,366,974 +11,628"}
	check := verify(coalCorrection)
	verifier.doesNotSee(check, "未经账本预览")
	signed := signs(verifier, check, effect...)
	for _, next := range []*person{n.person("verifier-2"), n.person("verifier-3")} {
		signed = signs(next, next.propose("zh/review/file", "request-content", "@"+verifier.save(signed)), effect...)
		verifier = next
	}
	contains(t, signed.text(), append(effect, "登记号")...)
	for _, p := range []*person{company, officer, verifier} {
		for query, seen := range map[string][]string{
			"": effect, "month=unit-1/8": {"104,280吨 核查更正：110,000吨（库存盘点）"},
			"part=facilities": {"燃料类型 燃煤", "600兆瓦"},
			"part=plan":       {"发电/燃料/燃料消耗量 实测"}, "part=report": {"年度排放报告（第1版）", "兆瓦时"},
		} {
			contains(t, p.get("zh/emissions/firm/entity-1?year=2025&"+query).text(), seen...)
		}
	}
	about := "?Entity=entity-1&Year=2025&Document=D-1"
	contains(t, officer.post("zh/actions/ConfirmVerification"+about, "Tonnes", "2,355,346").text(),
		"账本上为2,366,974吨，本次为2,355,346吨")
	bothSign(officer.propose("zh/actions/ConfirmVerification"+about, "Tonnes", "2,366,974吨"), effect...)
	contains(t, officer.get(gridYear).html, "委托重新核查", "actions/CommissionBody?Entity=entity-1&amp;Year=2025")
	signs(company, company.propose("zh/actions/FileObjection"+about, "Text", "皮带秤已校准"), effect...)
	bothSign(officer.propose("zh/actions/DecideObjection"+about, "Text", "证据不足", "Upheld", "no"),
		append(effect, "皮带秤已校准", "2,366,974吨维持不变")...)
	contains(t, company.get("zh/emissions?year=2025").text(), "异议不成立：证据不足")
	bothSign(officer.propose("zh/actions/DrawTable"+about, "Stage", "2", "Entries", "entity-1"),
		"2,389,564 2,389,564 2,366,974")
	signed = signs(officer, officer.propose("zh/allocation/2025/1"), "2,389,564 2,389,564 2,366,974")
	contains(t, n.person("registry").propose("zh/review/file", "request-content", "@"+officer.save(signed)).text(), "2,389,564 2,389,564")

	n.run("verifier verification record --entity entity-2 --year 2023 --tonnes 85,000 --report " + zeroHash)
	contains(t, officer.propose("zh/actions/CorrectEmissions", "Entity", "entity-2", "Year", "2023", "Tonnes", "80000",
		"ReportSha256", "@"+sheet, "Document", "K-1", "Reason", "复查").text(), "85,000吨 80,000吨 −5,000吨")
}
