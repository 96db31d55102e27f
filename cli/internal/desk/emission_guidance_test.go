package desk_test

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

func TestNoValuePassesBesideABrokenRule(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := inApril(t)
	n.run("entity-1 emission file month --month 1,2,3 " + sheet)
	p := n.person("entity-1")
	grid := p.get(gridForm)
	contains(t, p.editGrid(grid, gridCell(3, coal), "1042800").text(), "1,042,800吨 请一并核对")
	contains(t, p.editGrid(grid, gridCell(3, "hours"), "601").text(), "小时 通过")
}

func TestGridNamesAllMissingValues(t *testing.T) {
	t.Parallel()
	n, sheet := inApril(t)
	n.run("entity-1 emission file month --month 1 " + sheet)
	p := n.person("entity-1")
	contains(t, p.editGrid(p.get(gridForm), gridCell(2, coal), "90000").text(), "2月，供热量：", "2月，发电量：")
}

func TestCompanyIsLedThroughItsYear(t *testing.T) {
	t.Parallel()
	n, sheet := inApril(t)
	n.run("entity-1 emission file month --month 1 " + sheet)
	p, officer := n.person("entity-1"), n.person("region")
	contains(t, p.get("zh/").text(), "请存证2月数据")
	contains(t, p.get(gridForm).html, `<col span="2"><col class="due">`, "2月 待存证")
	contains(t, p.get(gridYear).text(), "全年各月存证后开放")
	contains(t, p.get("zh/emissions/file/report").text(), "还有11份月度存证未提交")

	question := strings.Repeat("请说明。", 12) + "附盘点记录"
	contains(t, officer.get("zh/findings").html, "actions/RaiseFinding")
	officer.sign("zh/actions/RaiseFinding?Entity=entity-1&Year=2025", "Month", "1", "Text", question)
	links := p.links(p.get("zh/"))
	answer := links[slices.IndexFunc(links, func(l string) bool { return strings.Contains(l, "AnswerFinding") })]
	contains(t, p.get(answer).text(), question, "号（1月）")
}
