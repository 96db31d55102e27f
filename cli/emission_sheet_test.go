package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

func TestListsOfFirms(t *testing.T) {
	t.Parallel()
	o := clitest.NewOffline(t)
	args := func(line, table string) []string {
		return append(strings.Fields("emission "+line+" --year 2025 --document D --table"), clitest.TextFile(t, table))
	}
	for _, c := range []struct{ line, table, want string }{
		{"enrol", "序号,省份,行业,账户\n1,湖北,发电,entity-1\n", `entity:"entity-1"`},
		{"enrol --ignore-column 联系人", "账户,联系人\nentity-1,值班室\n", `entity:"entity-1"`},
		{"draw-table --stage pre", "账户,预分配比例\nentity-1,40%\n", "share:40 "},
		{"draw-table --stage pre", "entity,share\nentity-1,40\n", "share:40 "},
		{"confirm", "账户,核查排放量（万吨）\nentity-1,8.2\n", "tonnes:82000 "},
	} {
		contains(t, o.Body("region", args(c.line, c.table)...).Operations[0].String(), c.want)
	}
	clitest.MustFail(t, exit.BadUsage, "row 2", o.As("region", args("draw-table --stage pre", "entity,share\nentity-1,0.4\n")...)...)
}

func TestOwnTableAndNextYear(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	y := year{Solo: clitest.NewSolo(t, "--parameter", "one.person=on"), files: t.TempDir()}
	first, next, document := filepath.Join(y.files, "2026.xlsx"), filepath.Join(y.files, "2027.xlsx"), clitest.TextFile(t, "text")
	declare := func(year, sheet string) {
		y.does("ministry", "edition publish --document E --year", year)
		y.does("region", "enrol entity-1 --document L --year", year)
		y.does("entity-1", "file facilities", sheet)
		y.does("entity-1", "file plan", sheet, "--file", document)
	}
	clitest.MustRun(t, "emission", "template", first, "--sector", "power", "--year", "2026", "--example")
	y.Does("timekeeper", "clock", "set", "2026-12-20T09:00:00+08:00")
	declare("2026", first)

	standstill := clitest.TextFile(t,
		"参数,10月,11月\n烟煤消耗量,0,0\n烟煤元素碳含量,0,0\n发电量,0,0\n供热量,0,0\n运行小时数,800,0\n"+
			"佐证文件,"+document+","+document+"\n")
	y.does("entity-1", "file month --year 2026 --month 11", standstill)
	contains(t, y.asks("entity-1", "evidence entity-1 2026 --csv"), "unit-1,11,0,")
	clitest.MustFail(t, exit.Rejected, "row 6, column B",
		y.As("entity-1", "emission", "file", "month", standstill, "--year", "2026", "--month", "10", "--yes")...)

	finding, answer := strings.Repeat("库存不符，", 200), strings.Repeat("Counted again. ", 99)+"End."
	y.does("region", "finding raise entity-1 --year 2026 --text", finding, "--file", first)
	y.does("entity-1", "finding answer 2 --year 2026 --text", answer)
	contains(t, y.asks("entity-1", "findings 2026 --json"), finding, answer, `"reviewer_file":"2026.xlsx `)

	clitest.MustFail(t, exit.Failed, "--edition bundled", y.As("entity-1", "emission", "next-year", next, "--year", "2027")...)
	y.asks("entity-1", "next-year --year 2027 --edition bundled", next)
	declare("2027", next)
	contains(t, y.asks("entity-1", "status 2027 --csv"), "entity-1,evidence,")
}
