package desk_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestFormsInABrowser(t *testing.T) {
	b := newBrowser(t)
	n, sheet := filedMonths(t)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	inspect := func(name string) { b.inspect(string(axe), t.ArtifactDir(), name) }
	company, verifier := n.person("entity-1"), n.person("verifier")
	b.at(company).do(chromedp.Navigate(company.root + "en/emissions/file/evidence"))
	b.act("open the options", `document.querySelector('details.options').open = true`)
	b.fill("Month", "Month 2", "Data year", "x")
	b.click("中文").act("keep what was typed, but not in the browser",
		`month.value === '2' && document.getElementById('data-year').value === 'x' && !sessionStorage.length`)
	b.fill("数据年度", "").upload("表格", editedCopy(t, sheet, "description",
		"联系人")).click("下一步").shows("每行填写一个表头")
	b.act("find the errors", `document.title.startsWith('有误') && document.activeElement.innerText.startsWith('请先更正')`)
	inspect("unknown-column")
	b.upload("表格", sheet).upload("或选择", filepath.Dir(sheet))
	await(t, "the folder is listed", func() bool { listed, _ := evaluate[bool](b, `folder.files.length > 12`); return listed })
	b.click("下一步").shows("unit-1，2月：排放")

	b.do(chromedp.Navigate(company.root + "zh/emissions/file/report?declared=yes"))
	b.fill("本单位声明", "").click("下一步").shows("提交报告须作出此项声明")
	inspect("report")

	n.run("entity-1 emission file report --declare " + sheet + " --file " + sheet)
	b.at(verifier).click("Verify the report", "中文").paste(gridCell(8, coal), "110000\n")
	b.fill("统一更正理由", "库存盘点").upload("核查报告", sheet)
	b.click("下一步").shows("+11,628")
	inspect("verification")
	n.run("verifier emission verify entity-1 --year 2025 --file " + sheet + " --cosign " + n.keyPath("verifier-3") + " --corrections " +
		writeFile(t, "c.csv", "设施,期间,参数,数值,理由\n"+strings.ReplaceAll(coalCorrection, "，", ",")))
	for name, query := range map[string]string{"year": "", "plan": "part=plan"} {
		b.do(chromedp.Navigate(verifier.root + "zh/emissions/firm/entity-1?year=2025&" + query))
		inspect(name)
	}
}
