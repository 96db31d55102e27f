package desk_test

import (
	"fmt"
	"html"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

const coal, gridForm, gridYear = "fuels.bituminous.amount", "zh/emissions/grid?year=2025", "zh/emissions/firm/entity-1?year=2025"

// gridCell names the input of a value of unit-1. The name of a fact may follow.
func gridCell(month int, field string) string { return fmt.Sprintf("cell~unit-1~%d~%s~", month, field) }

var gridInputs = regexp.MustCompile(`<input type="(?:text|hidden)"[^>]*? name="((?:cell~|grid-)[^"]*)"[^>]*? value="([^"]*)"`)

// editGrid sends a page's grid back with some inputs changed.
func (p *person) editGrid(s shown, pairs ...string) shown {
	p.t.Helper()
	for _, m := range gridInputs.FindAllStringSubmatch(s.html, -1) {
		if !slices.Contains(pairs, m[1]) {
			pairs = append(pairs, m[1], html.UnescapeString(m[2]))
		}
	}
	return p.post(s.path, append(pairs, s.keptFiles()...)...)
}

func (p *person) gridOperations(check shown) []tx.Operation {
	p.t.Helper()
	_, id, ok := strings.Cut(check.path, "/check/")
	if !ok {
		p.t.Fatalf("there is no draft: %s", check.text())
	}
	return p.proposedOperations(id)
}

// emissionFigures lists entity-1's values, files, results, corrections and objection of 2025.
func (n *network) emissionFigures() (all string) {
	config := n.config("entity-1").Client
	config.Domain = n.founding.Hash
	c, err := api.NewClient(config)
	must(n.T, err)
	defer c.Close()
	ledger := emissions.NewEmissionsClient(c.Conn())
	months, err := ledger.ListEvidence(n.T.Context(), &emissions.ListEvidenceRequest{Year: 2025, Party: "entity-1"})
	must(n.T, err)
	for _, m := range months.Evidence {
		for _, r := range m.Readings {
			all += fmt.Sprintln(m.Month, r.Field, r.Value, r.Files)
		}
		all += fmt.Sprintln(m.Computed)
	}
	year, err := ledger.GetEmissionYear(n.T.Context(), &emissions.GetEmissionYearRequest{Year: 2025, Party: "entity-1"})
	must(n.T, err)
	for _, r := range year.Firm.Verifications {
		all += fmt.Sprintln(r.Corrections, r.Results, r.Objection)
	}
	return all + fmt.Sprintln(year.Firm.Report.GetResults())
}

func TestGridFilesWhatChanged(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := monthlyFolders(t)
	service := n.documents().URL
	p, officer := n.personAt(service, "entity-1"), n.personAt(service, "region")
	load := []string{"sheet-content", "@" + sheet, "do", "load"}
	contains(t, p.post(gridForm, load...).text(), "12个佐证文件未能载入", "请选择本月的佐证文件", "211,980")
	n.run("entity-1 emission file month --month 1 " + sheet)
	old := p.get(gridForm)
	contains(t, old.html, `data-due="2"`)
	contains(t, p.post(gridForm, load...).text(), "11个佐证文件未能载入")
	february := []string{gridCell(2, coal), "9万吨", gridCell(2, "generation"), "231840", gridCell(2, "hours"), "600",
		gridCell(2, "fuels.bituminous.carbon_method"), "default", gridCell(2, "fuels.bituminous.ncv"), "21.5"}
	incomplete := p.editGrid(old, february...)
	contains(t, incomplete.text(), "unit-1，2月，供热量：")
	contains(t, p.editGrid(incomplete, gridCell(2, "heat"), "0", gridCell(2, "")+"file", "@"+sheet).text(), "核对并签名", "90,000吨", "belt-1")

	check := p.editGrid(p.postFolder(gridForm, filepath.Dir(sheet), load...))
	want := p.gridOperations(p.postFolder("zh/emissions/file/evidence", filepath.Dir(sheet), "sheet-content", "@"+sheet, "month", "all"))[1:]
	if got := p.gridOperations(check); !slices.EqualFunc(got, want, func(a, b tx.Operation) bool { return a.Equal(&b) }) {
		t.Fatalf("the grid files %v, want %v", got, want)
	}
	p.post(check.path)
	contains(t, p.editGrid(old, gridCell(1, coal), "100,418.0").text(), "没有需要提交的月份")
	for value, says := range map[string]string{"800": "现为800，应在0至744之间", "5吨": "单位", "=1+1": "=1+1"} {
		refused := p.editGrid(old, gridCell(1, "hours"), value)
		contains(t, refused.text(), "unit-1，1月，运行小时数：", says)
		contains(t, html.UnescapeString(refused.html), `value="`+value+`"`)
	}
	contains(t, p.editGrid(old, "do", "item", "item", "fuels.diesel").html, gridCell(3, "fuels.diesel.amount"))

	links := officer.links(officer.get(gridYear + "&month=unit-1/8"))
	raise := links[slices.IndexFunc(links, func(l string) bool { return strings.Contains(l, "Text=") })]
	contains(t, officer.get(raise).html, `<option value="unit-1" selected>`)
	officer.sign(raise)
	contains(t, p.get(gridYear).text(), "104,280 答复问题11")
	contains(t, p.get("zh/actions/AnswerFinding?Year=2025").text(), "第11号（unit-1，8月）：烟煤燃料消耗量")

	august := p.editGrid(p.get(gridForm), gridCell(8, coal), "110000",
		gridCell(8, "")+"file", "@"+writeFile(t, "count.txt", "count"), "do", "month:8")
	contains(t, august.text(), "+11,62")
	contains(t, p.editGrid(august, "finding", "1").text(), "该问题所涉月份没有变动")
	check = p.editGrid(august, gridCell(8, "hours")+"file", "@"+writeFile(t, "log.txt", "log"))
	check = p.editGrid(p.resumed(check, "zh"), "finding", "11")
	var files []string
	for _, op := range p.gridOperations(check) {
		for _, r := range op.GetFileEvidence().Readings {
			for _, f := range r.Files {
				files = append(files, f.Name)
			}
		}
	}
	if got := strings.Join(files, " "); got != "count.txt lab.pdf lab.pdf lab.pdf lab.pdf log.txt" {
		t.Fatalf("the amendment has the files %s", got)
	}
	p.post(check.path)
	contains(t, officer.get(gridYear).text(), "110,000 问题11已答复")
	officer.opens("en"+gridYear[2:], "count", "log", "month 8")
	contains(t, officer.get(gridYear+"&download=months").html, "unit-1，12月")
}

func TestGridKeepsNewerFilings(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	p := n.person("entity-1")
	grid := p.get(gridForm)
	stale, other := p.editGrid(grid, gridCell(12, "generation"), "240001"), p.editGrid(grid, gridCell(11, "hours"), "601")
	report := p.propose("zh/emissions/file/report?year=2025", "document", "@"+sheet, "declared", "yes")
	newer := p.editGrid(grid, gridCell(12, coal), "102000")
	p.post(newer.path)
	contains(t, p.post(newer.path).text(), "没有重复提交")
	contains(t, p.post(report.path).text(), "没有签名", "unit-1 2025年12月存证的版本：当时为1，现为2。")
	refused := p.post(stale.path)
	contains(t, refused.text(), "没有签名", "unit-1 2025年12月存证的版本：当时为1，现为2。")
	p.post(other.path)
	links := p.links(refused)
	back := links[slices.IndexFunc(links, func(l string) bool { return strings.Contains(l, "emissions/grid") })]
	p.post(p.editGrid(p.get(back)).path)
	contains(t, n.emissionFigures(), "12 "+coal+" 102000", "12 generation 240001", "11 hours 601")

	// As in an outage, the form is kept before the grid has read it.
	p.autosave(grid, gridCell(4, "generation"), "24192", gridCell(4, "")+"file", "@"+writeFile(t, "meter.txt", "meter"))
	resumed := p.get(gridForm)
	check := p.editGrid(resumed).text()
	top, _, _ := strings.Cut(check, "各月排放量")
	contains(t, check, "试运行通过", "meter.txt", "规则的计算式")
	contains(t, top, "unit-1，4月：燃料消耗量远超产出")
	if late := "存证时间超过"; strings.Contains(top, late) || strings.Count(check, late) != 1 {
		t.Errorf("lateness should be noted once, below the warning: %s", check)
	}
}

func TestGridReportAndVerification(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := filedMonths(t)
	company, verifier := n.person("entity-1"), n.person("verifier")
	report := func(share string) shown {
		return company.post("zh/emissions/file/report?year=2025", "document", "@"+sheet, "declared", "yes", gridCell(0, "biomass_share"), share)
	}
	contains(t, report("500%").text(), "生物质热量占比：账本会拒绝")
	contains(t, company.post(report("5%").path).text(), "2,355,346吨", "生物质热量占比")

	const path = "zh/actions/SubmitVerification?Entity=entity-1&Year=2025"
	contains(t, strings.Join(verifier.links(verifier.get("zh/actions/SubmitVerification")), " "), path)
	s := verifier.editGrid(verifier.get(path), gridCell(8, coal), "11万吨", gridCell(7, coal), "103,315", "File", "@"+sheet)
	contains(t, s.text(), "8月，烟煤燃料消耗量，更正理由：请填写", "+11,628吨")
	contains(t, verifier.editGrid(s, gridCell(8, "hours"), "9000").text(), "账本会拒绝")
	contains(t, verifier.editGrid(s, gridCell(8, "hours"), "many").text(), "8月，运行小时数：")
	table := writeFile(t, "c.csv", "设施,期间,参数,数值,理由\nunit-1,设施,装机容量,660,铭牌")
	s = verifier.editGrid(s, "reason", "盘点, 见附件", "sheet-content", "@"+table, "do", "load")
	s = verifier.editGrid(s, gridCell(0, "biomass_share"), "", "reason", "未掺烧")
	got := verifier.gridOperations(s)[0].GetSubmitVerification().Corrections
	if want := []tx.ValueCorrection{
		{Facility: "unit-1", Field: "biomass_share", Reason: "未掺烧"},
		{Facility: "unit-1", Field: "facility.capacity", Value: "660", Reason: "铭牌"},
		{Facility: "unit-1", Month: 8, Field: coal, Value: "110000", Reason: "盘点, 见附件"},
	}; !slices.Equal(got, want) {
		t.Errorf("the corrections are %v, want %v", got, want)
	}
	n.run("verifier emission verify entity-1 --year 2025 --file " + sheet + " --cosign " + n.keyPath("verifier-3") + " --corrections " + table)
	contains(t, verifier.post(s.path).text(), "没有签名", "2025年度核查次数（Entity 1）：当时为0，现为1。")
	contains(t, verifier.get(path).html, `value="660"`, `value="铭牌"`)
	contains(t, company.get(gridYear).text(), "660 原 600 铭牌")

	next := editedCopy(t, sheet, "data_year,2025", "data_year,2026")
	n.run("ministry emission edition publish --year 2026 --document E-2", "region emission enrol entity-1 --year 2026 --document L-2",
		"entity-1 emission file facilities "+next,
		"verifier verification record --entity entity-2 --year 2023 --tonnes 85,000 --report "+zeroHash)
	contains(t, company.get("zh/emissions?year=2026").text(), "2025年存证 211,980吨")
	contains(t, n.person("region").get("zh/emissions/firm/entity-2?year=2023").html, "corrections/emissions/entry?key=entity-2")
}

func TestGridOfTheLargestFacility(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet, plan := dataYear(t), largestSheet(t, emissionsample.MostFacilities, 1), filepath.Join(t.TempDir(), "plan.csv")
	mill := n.account(tx.KeyEmittingEntity, "mill", "Mill")
	mill.Sector, mill.USCC = tx.Steel, tx.PracticeUSCC(77)
	n.submit("registry", "registry registry-2", mill)
	clitest.MustRun(t, "emission", "template", plan, "--sector", "steel", "--year", "2025", "--example")
	n.run("region emission enrol mill --year 2025 --document L-1", "mill emission file facilities "+largestSheet(t, 0),
		"mill emission file plan "+plan+" --file "+plan, endOfYear, "mill emission file month --month 1 --facility works-0 "+sheet)
	p := n.person("mill")
	s := p.get(gridForm)
	for _, s := range []shown{s, p.get("zh/emissions?year=2025&rows=3"), p.editGrid(s, "do", "month:1")} {
		if contains(t, s.text(), "第5页"); s.status != http.StatusOK || len(s.html) > 600<<10 {
			t.Errorf("%s has status %d and %d bytes", s.path, s.status, len(s.html))
		}
	}
	contains(t, p.editGrid(s, "sheet-content", "@"+sheet).text(), "一次最多载入5,000个")
	check := p.editGrid(p.editGrid(s, "cell~works-0~1~fuels.coke.bought~", "9000", "do", "facility:works-1"))
	if ops := p.gridOperations(check); len(ops) != 1 || len(ops[0].GetFileEvidence().Readings) != 400 {
		t.Errorf("one changed value files %v", ops)
	}
}

// The example of each sector gives the same readings through the grid as directly.
func TestGridLoadsEverySector(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := dataYear(t)
	n.run("timekeeper clock set 2025-04-05T09:00:00+08:00")
	for name, sector := range map[string]tx.Sector{"steel": tx.Steel, "cement": tx.Cement, "aluminium": tx.Aluminium} {
		account, dir := n.account(tx.KeyEmittingEntity, name, name), t.TempDir()
		account.Sector, account.USCC = sector, tx.PracticeUSCC(70+int(sector))
		n.submit("registry", "registry registry-2", account)
		sheet := filepath.Join(dir, "year.xlsx")
		clitest.MustRun(t, "emission", "template", sheet, "--sector", name, "--year", "2025", "--example")
		n.run("region emission enrol "+name+" --year 2025 --document L-"+name, name+" emission file facilities "+sheet,
			name+" emission file plan "+sheet+" --file "+sheet, name+" emission file month --month 1 "+sheet)
		p := n.person(name)
		loaded := p.postFolder(gridForm, dir, "sheet-content", "@"+sheet, "do", "load")
		contains(t, loaded.text(), "另有9个月尚未结束", "待提交月数 2")
		readings := func(check shown) []tx.Reading {
			return slices.SortedFunc(slices.Values(p.gridOperations(check)[0].GetFileEvidence().Readings),
				func(a, b tx.Reading) int { return strings.Compare(a.Field, b.Field) })
		}
		got := readings(p.editGrid(loaded))
		want := readings(p.postFolder("zh/emissions/file/evidence", dir, "sheet-content", "@"+sheet, "month", "2"))
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: the grid files %v, want %v", name, got, want)
		}
	}
}
