package table

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const refusedFormula = "!formula without a result"

func textResult(text string) string { return `<c t="str"><f>Z9</f><v>` + text + `</v></c>` }

func TestStaleResultsAreNotRead(t *testing.T) {
	expect(t, "filled template", amounts(t, fixture(t, "stale-result.xlsx"), Measure, "MWh"), refusedFormula)
	below := func(cells string) []string {
		return []string{amountCell, amountCell + "</row><row>" + cells}
	}
	spill := func(kind, cells string) []string { // from a column that is not read
		return []string{inline("配额量"), inline("序号") + inline("配额量"), "备注", "文号",
			amountCell, `<c><f t="` + kind + `" ref="B2:D2">Z9</f><v>1</v></c>` + cells}
	}
	places := map[string][]string{
		"number":          {amountCell, `<c><f>Z9</f><v>82000</v></c>`},
		"shared":          {amountCell, `<c><f t="shared" si="0"/><v>82000</v></c>`},
		"volatile":        {amountCell, `<c><f ca="1">Z9</f><v>82000</v></c>`},
		"array":           spill("array", amountCell),
		"data table":      spill("dataTable", amountCell),
		"text":            {inline("a"), textResult("a")},
		"boolean":         {inline("a"), `<c t="b"><f>Z9</f><v>1</v></c>`},
		"header":          {inline("配额量"), textResult("配额量")},
		"title":           {"<sheetData>", "<sheetData><row>" + textResult("单位：吨") + "</row>", ` r="2"`, ""},
		"units":           {`<row r="2">`, "<row><c/>" + textResult("吨") + "</row><row>"},
		"empty row":       below(textResult("") + textResult("")),
		"total's label":   below(textResult("合计") + amountCell),
		"remark":          below(textResult("注：无")),
		"repeated header": below(textResult("账户") + inline("配额量") + inline("备注")),
	}
	calculation := func(attributes string) []string { return []string{"<calcPr/>", "<calcPr " + attributes + "/>"} }
	for want, settings := range map[string][][]string{
		refusedFormula: {
			calculation(`fullCalcOnLoad="1"`), calculation(`forceFullCalc="true"`), calculation(`calcCompleted="0"`),
			calculation(`calcId="0"`), calculation(`calcMode="manual" calcOnSave="0"`),
			{"<end/>", `<sheetCalcPr fullCalcOnLoad="true"/>`},
		},
		"82000": {
			calculation(`calcId="191029"`), calculation(`calcId="144525" concurrentCalc="0" fullCalcOnLoad="0"`),
			calculation(`iterateCount="100" refMode="A1" iterate="false"`), calculation(`calcMode="manual"`),
			calculation(`calcOnSave="0"`),
		},
	} {
		for _, setting := range settings {
			for name, place := range places {
				expect(t, name+setting[1], amounts(t, rawWorkbook(t, slices.Concat(setting, place)...), Tonnes, ""), want)
			}
			unread := append([]string{amountCell, amountCell + textResult("x")}, setting...)
			expect(t, setting, amounts(t, rawWorkbook(t, unread...), Tonnes, ""), "82000")
		}
	}
	unsaved := append(spill("array", ""), calculation(`fullCalcOnLoad="1"`)...)
	expect(t, "array without cells", amounts(t, rawWorkbook(t, unsaved...), Tonnes, ""), "!(文号): the cell has a formula")
}

func TestStaleTotalIsNotChecked(t *testing.T) {
	for name, formula := range map[string]string{
		"right result": `<c><f>B2</f><v>82000</v></c>`,
		"old result":   `<c><f>B2</f><v>1</v></c>`,
		"no result":    `<c><f>B2</f></c>`,
	} {
		content := rawWorkbook(t, "<calcPr/>", `<calcPr fullCalcOnLoad="1"/>`,
			amountCell, amountCell+"</row><row>"+inline("合计")+formula)
		expect(t, name, amounts(t, content, Tonnes, ""), "82000")
		expect(t, name, notesOf(t, content), "!a total in column B is not checked")
	}
}

// The sum is not known, but its row can still show that the rows above are in another unit.
func TestStaleTotalKeepsItsUnit(t *testing.T) {
	const sum = `<c><f>B2</f><v>82000</v></c>`
	for name, c := range map[string]struct{ header, total, want string }{
		"remark":               {"配额量", sum + inline("万吨"), "!mentions a unit"},
		"remark, no result":    {"配额量", `<c><f>B2</f></c>` + inline("万吨"), "!mentions a unit"},
		"column with no name":  {"配额量", sum + "<c/>" + inline("万吨"), "!mentions a unit"},
		"in the result":        {"配额量", textResult("82000万吨"), "!the rows add up to"},
		"in the formula":       {"配额量", `<c><f>B2&amp;"万吨"</f></c>`, refusedFormula},
		"in the format":        {"配额量", `<c s="1"><f>B2</f></c>`, refusedFormula},
		"converted":            {"配额量", textResult("8.2万吨"), "82000"},
		"header with its unit": {"配额量（吨）", textResult("1万吨"), "82000"},
	} {
		content := rawWorkbook(t, "<calcPr/>", `<calcPr fullCalcOnLoad="1"/>`, "配额量", c.header,
			`"General"`, `"0&quot;万吨&quot;"`, amountCell, "<c><v>82000</v></c></row><row>"+inline("合计")+c.total)
		expect(t, name, amounts(t, content, Tonnes, ""), c.want)
	}
}

func TestStaleSumOfMonthsIsNotCompared(t *testing.T) {
	var header, row string
	for _, c := range MonthColumns() {
		header, row = header+inline(c.Chinese()), row+amountCell
	}
	content := rawWorkbook(t, inline("配额量"), header+inline("全年"), amountCell, row+textResult("1"),
		"<calcPr/>", `<calcPr fullCalcOnLoad="1"/>`)
	table, err := Parse("f", content, Schema{Columns: append(MonthColumns(), Column{Name: "账户"}), Ignore: []string{"全年"}})
	if err != nil {
		t.Fatal(err)
	}
	table.Rows[0].CheckMonthSum([]string{"全年"})
	expect(t, "error", fmt.Sprint(table.Err()), "<nil>")
	expect(t, "notes", fmt.Sprint(table.Notes), "!column N is not checked")
}

func TestPictureIsAnError(t *testing.T) {
	const picture = `=DISPIMG("ID_1F",1)`
	for _, content := range [][]byte{
		rawWorkbook(t, inline("a"), textResult(picture)), rawWorkbook(t, inline("a"), inline(picture)),
		[]byte("账户,配额量\n" + `"=_xlfn.DISPIMG(""ID_1F"",1)",5`),
	} {
		expect(t, "picture", amounts(t, content, Tonnes, ""), "!shows an error")
	}
}

func TestResultsThatNoSpreadsheetSaved(t *testing.T) {
	expect(t, "remedy", amounts(t, fixture(t, "stale-result.xlsx"), Measure, "MWh"), "!Ctrl+Shift+F9")
	for _, name := range []string{"exceljs.xlsx", "sheetjs.xlsx"} {
		expect(t, name, notesOf(t, fixture(t, name)), "!warning: no spreadsheet")
	}
	saved := func(version string, changes ...string) []byte {
		return rawWorkbook(t, append(changes, "<sheets>", version+"<sheets>", "<v>", "<f>Z9</f><v>")...)
	}
	for name, content := range map[string][]byte{
		"Excel":         saved(`<fileVersion appName="xl" lastEdited="7"/>`, `Id="2"`, `Id="2" Type="/calcChain"`),
		"WPS":           saved(`<fileVersion appName="xl" lastEdited="3"/>`),
		"LibreOffice":   saved(`<fileVersion appName="Calc"/>`),
		"Google Sheets": saved(""),
		"only values":   rawWorkbook(t, "<calcPr/>", ""),
	} {
		if notes := notesOf(t, content); strings.Contains(notes, "warning") {
			t.Error(name, notes)
		}
	}
}
