package table

import (
	"archive/zip"
	"bytes"
	"fmt"
	"html"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/bilingual"
)

// amounts returns the amounts of a file, each in a unit, or its problems.
func amounts(t *testing.T, content []byte, kind Kind, unit string, ignore ...string) string {
	t.Helper()
	schema := Schema{Ignore: append(ignore, "year"), Columns: []Column{
		{Name: "party", Aliases: []string{"账户", "entity", "name"}, Required: true},
		{Name: "value", Aliases: []string{"配额量", "排放量", "核查排放量", "tonnes"}, Kind: kind, Required: true},
		{Name: "unit", Kind: Unit}, {Name: "document", Aliases: []string{"文号"}},
	}}
	var all []string
	table, err := Parse("f", content, schema)
	if err == nil {
		for _, r := range table.Rows {
			if r.Text("party"); kind == Tonnes {
				all = append(all, fmt.Sprint(int64(r.Tonnes("value"))))
			} else if n := r.Quantity("value", unit, -1); n != nil {
				all = append(all, n.RatString())
			}
		}
		err = table.Err()
	}
	if err == nil {
		return strings.Join(all, " ")
	}
	if text := bilingual.Of(err); strings.Contains(text.Chinese(), "the ") || strings.Contains(text.Chinese()+text.String(), "%!") {
		t.Errorf("bad message: %#v", text)
	}
	return "!" + err.Error()
}

// expect compares a result. One that starts with "!" is part of the expected refusal.
func expect(t *testing.T, name any, got, want string) {
	t.Helper()
	if cause, refused := strings.CutPrefix(want, "!"); got != want && (!refused || !strings.Contains(got, cause)) {
		t.Errorf("%.200q: got %.300s, want %s", name, got, want)
	}
}

func fixture(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestSampleFiles(t *testing.T) {
	for name, want := range map[string]string{
		"shown-in-wan.xlsx": "82000 35000", "shown-in-kg.xlsx": "5", "footnote.xlsx": "!footnote",
		"error-row.xlsx": `!row 3, column A`, "error-text.xlsx": "!shows an error", "hidden-sheet.xlsx": "!only the hidden sheet",
	} {
		expect(t, name, amounts(t, fixture(t, name), Tonnes, ""), want)
	}
	for name, want := range map[string]string{
		"ccer-header-unit.csv": "150000 200", "ccer-unit-column.csv": "150000 200", "ccer-long-notes.xlsx": "150000 200",
		"ccer-inline-twice.xlsx": "150 0", "ccer-merged.xlsx": "!merged", "ccer-result-zero.xlsx": "!without a result",
	} {
		expect(t, name, amounts(t, fixture(t, name), Measure, "MWh"), want)
	}
	register, err := Parse("f", fixture(t, "register-1904.xlsx"),
		Schema{Columns: []Column{{Name: "as_of"}}, Ignore: []string{"money_yuan", "cumulative_tonnes", "cumulative_amount_yuan"}})
	if err != nil {
		t.Fatal(err)
	}
	expect(t, "1904", register.Rows[0].Day("as_of").String(), "2024-11-29")
}

func TestTitles(t *testing.T) {
	for want, titles := range map[string][]string{
		"80000": {"單位：萬噸", "单位：万CO2吨", "计量单位：,万吨", "配额表（单位：万吨）",
			"单 位：万 吨", "单位：10⁴t", "单位：万吨、万元",
			"填报单位：万州电厂  单位：万吨  日期：2024年1月", "单位：万吨，保留两位小数",
			"单位：万吨（CO₂）", "单位：万吨（保留整数）", "Unit: 10000 t",
			"配额表（单位：万吨）2023年度", "以万吨计", "单位 万吨", "单位（万吨）",
			"单位：万吨 人民币万元"},
		"800000": {"单位：十万吨"},
		"8000":   {"Unit: kt", "Units: thousand tonnes"},
		"8": {"单位：吨", "填报单位：万州", "单位：青岚热电有限公司（盖章）", "单位：湖北省",
			"单位：青岚热电", "年产100万吨项目", "2023年度重点排放单位配额表",
			"Unit 1", "单位：", ",,2024,年,3,月", "填报单位：,,日期：2024",
			"下列单位为2023年度重点排放单位", "单位：焦作万方", "金额（万元）"},
		"!mentions a unit": {"单位：磅", "单位：万", "Unit: lbs", "单位：MWh", "万吨级配额", "(kg)", ",万吨",
			"in thousands of tonnes", "in thousands",
			"单位：万吨\n单位：吨", "单位：兆吨", "Allocation 2023 kt", "配额（百吨）", "单位：104t",
			"单位：排放量为万吨",
			"表1 万吨", "产量以万吨计", "产量单位：万吨", "单位信息,,产量（万吨）",
			"单位：以万为计数", "配额 ×1000", "Figures in 1000 tonnes", "配额（万短吨）"},
		"!not a unit": {"单位：万吨标准煤"},
	} {
		for _, title := range titles {
			for _, kind := range []Kind{Tonnes, Measure} {
				expect(t, title, amounts(t, []byte(title+"\n账户,配额量\na,8\n"), kind, "tCO2"), want)
			}
		}
	}
}

func TestUnitsInAndBelowTheHeader(t *testing.T) {
	for rest, want := range map[string]string{
		"（吨CO₂）\na,8": "8", "（万吨CO₂e）\na,8": "80000", "（tCO2eq）\na,8": "8", "(tons)\na,8": "8",
		"（2023年度）\na,8":     "8",
		"（2023年度）（万吨）\na,8": "80000", "（2023年，单位：万吨）\na,8": "80000", "/10^4t\na,8": "80000",
		"(kg)\na,8万": "80",
		"(万吨)\na,8万": "80000", "(万吨)\na,8吨": "8", "(2000t)\na,8": "!not a unit", "(万吨)(吨)\na,8": "!not a unit",
		"\n,万吨\na,8": "80000", "(万吨)\n单位,（万吨）\na,8": "80000", "(吨)\n,万吨\na,8": "!both",
		"\na,8\n註：單位為萬噸": "!mentions a unit", "\n单位：万吨\na,8": "!mentions a unit",
		"\na,8\n合计（万吨）,8": "!mentions a unit",
		"(吨)\na,8\n单位：万吨": "!mentions a unit", "(万吨)\na,8\n注：单位为万吨": "80000",
		",备注\na,8,万吨": "!mentions a unit", ",备注\na,8,含结转2万吨": "8",
		",备注（单位：万吨）\na,8":  "!mentions a unit",
		"\na,8\n#N/A,#N/A": "!row 3", "\na,8\n#REF!": "!shows an error", "\na,8\n####\n# end": "8", ",文号\na,8,Err:502": "!column C",
		",文号\na,8,#####": "!column C", ",备注\na,8,#N/A": "8",
	} {
		for _, kind := range []Kind{Tonnes, Measure} {
			expect(t, rest, amounts(t, []byte("账户,配额量"+rest), kind, "tCO2"), want)
		}
	}
	for content, want := range map[string]string{
		"name,value,unit\na,8,万Nm³\nb,8,kg\nc,8,t or 10^4 Nm3": "8 1/125 8", "name,value(kg),unit\na,8,t": "!both",
		"单位：万吨\nname,value,unit\na,8,t": "!mentions a unit", "单位：万吨\nname,value\na,8": "80000",
		"（万吨）\nname,value\na,8":                     "!mentions a unit",
		"单位：万吨\nname,value,unit\na,8,t or 10^4 Nm3": "!mentions a unit", "（万吨）\nname,value,unit\na,8,t": "!mentions a unit",
	} {
		expect(t, content, amounts(t, []byte(content), Measure, "t or 10^4 Nm3"), want)
	}
}

func inline(s string) string { return `<c t="inlineStr"><is><t>` + s + `</t></is></c>` }

const amountCell = `<c s="1"><v>82000</v></c>`

// rawWorkbook returns a workbook with one amount, after replacing pairs of texts in its parts and their names.
func rawWorkbook(t *testing.T, changes ...string) []byte {
	t.Helper()
	parts := map[string]string{
		"_rels/.rels":     `<Relationships><Relationship Type="/officeDocument" Target="/xl/workbook.xml"/></Relationships>`,
		"xl/workbook.xml": `<workbook><sheets><sheet name="data" r:id="1"/><sheet name="other" r:id="2"/></sheets><calcPr/></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="1" Target="a.xml"/><Relationship Id="2" Target="b.xml"/>` +
			`<Relationship Type="/styles" Target="styles.xml"/></Relationships>`,
		"xl/styles.xml": `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="General"/></numFmts><fonts><font/></fonts>` +
			`<cellXfs><xf/><xf numFmtId="164" fontId="0"/></cellXfs><dxfs><dxf><numFmt formatCode="0,"/></dxf></dxfs></styleSheet>`,
		"xl/a.xml": `<worksheet><sheetData><row>` + inline("账户") + inline("配额量") + inline("备注") +
			`</row><row r="2">` + inline("a") + amountCell + `</row></sheetData><end/></worksheet>`,
		"xl/b.xml":            `<worksheet><sheetData><row><other/></row></sheetData></worksheet>`,
		"xl/_rels/a.xml.rels": `<Relationships><Relationship Type="/drawing" Target="box.xml"/></Relationships>`,
		"xl/box.xml":          `<wsDr><txBody><a:p><a:t>caption</a:t></a:p></txBody></wsDr>`,
	}
	var b bytes.Buffer
	archive, change := zip.NewWriter(&b), strings.NewReplacer(changes...)
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: change.Replace(name)})
		if err == nil {
			_, err = change.WriteString(w, parts[name])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestNumberFormats(t *testing.T) {
	const accounting = `_ * #,##0.00_ ;_ * \-#,##0.00_ ;_ * "-"??_ ;_ @_ `
	for _, c := range [][4]string{ // format, stored number, unit of the header, result
		{`0\.0,`, "82345", "(万吨)", "82345"}, {`0"."0000`, "82000", "(万吨)", "82000"}, {`#,##0,`, "82000", "(kt)", "82000"},
		{`0\.0,`, "82000", "", "!divides by 10000"}, {`0.0,`, "82000", "(万吨)", "!divides by 1000 "}, {`0,"万"`, "82000", "", "!divides"},
		{`0!.0,"万"`, "82000", "", "82000"}, {`0!.0,"万"`, "82000", "(万吨)", "82000"}, {`0,"K"`, "82000", "", "82000"},
		{`0" kt"`, "82", "", "82000"}, {`0\ \k\g`, "5000", "", "5"}, {`General"万吨"`, "8", "", "80000"}, {`0 [$kg-804]`, "5000", "", "5"},
		{`0"吨"`, "8", "(万吨)", "!the stated unit is"}, {`0"元"`, "8", "", "!not a unit"}, {`"万吨"0`, "8", "", "!not a valid"},
		{`[>=10000]0\.0,"万";0`, "82000", "", "82000"}, {`[>=10000]0\.0,"万";0`, "820", "", "820"}, {`[<100]0"万";0`, "820", "", "820"},
		{accounting, "8", "", "8"}, {accounting, "-8", "", "-8"}, {accounting, "0", "", "0"}, {`0_);[Red]\(0\)`, "-8", "", "-8"},
		{`0;0`, "-8", "", "!another value"}, {`\-0`, "8", "", "!another value"}, {`0"000"`, "8", "", "!another value"},
		{`"1"0`, "8", "", "!another value"}, {`\(0\)`, "8", "", "8"}, {`0"万"0000`, "82000", "", "82000"}, {`0.00E+00`, "82000",
			"", "82000"},
		{`;;;`, "8", "", "!hides"}, {`0;;`, "-8", "", "!hides"}, {`0;;`, "0", "", "0"}, {`"-"`, "8", "", "!hides"},
		{`0%`, "8", "", "!not a unit"}, {`yyyy`, "82000", "", "!not a unit"}, {`[h]`, "0.5", "", "!not a unit"},
	} {
		content := rawWorkbook(t, "General", html.EscapeString(c[0]), "82000", c[1], "配额量", "配额量"+c[2])
		expect(t, c, amounts(t, content, Measure, "t"), c[3])
	}
	for code, want := range map[string]string{
		`yyyy"年"m"月"d"日"`: "2025-01-06", `[$-804]yyyy"年"m"月";@`: "2025-01", "yyyy/m/d h:mm": "2025-01-06 12:00:00",
		"0.0%": "4566350%", `0.0"%"`: "45663.5%", `"D-"000000`: "D-045663.5", `[>0]"是";"否"`: "是",
	} {
		expect(t, code, parseFormat(code).showNumber("45663.5", false).text, want)
	}
}

func TestWorkbookStructure(t *testing.T) {
	runs := func(font, text string) string {
		return `<c t="inlineStr"><is><r><t>82</t></r><r><rPr>` + font + `</rPr><t>` + text + `</t></r><rPh><t>9</t></rPh></is></c>`
	}
	merged := func(ref string) string { return `<mergeCells><mergeCell ref="` + ref + `"/></mergeCells>` }
	const zero = `<c><f>A9</f><v>0</v></c>`
	for _, c := range [][]string{ // the result, then the changes
		{"82000", "xl/", `Book\`, "workbook.xml", "main.xml"},
		{"82000", "<other/>", `<c><f>1</f></c><c r="XFD1"><v>1</v></c>` + inline(strings.Repeat("长", 9000)) + "<broken"},
		{"82000", "<other/>", inline("账户") + inline("配额量"), `"other"`, `"other" state="hidden"`},
		{"!only the hidden sheet", `"data"`, `"data" state="veryHidden"`},
		{"82000", amountCell, amountCell + `<c><f>1</f></c><x:c r="B2"><v>1</v></x:c>`},
		{"!twice", amountCell, amountCell + `<c r="B2"><v>1</v></c>`},
		{"!twice", "<row>", `<row r="2">`},
		{"0", amountCell, zero},
		{"!row 2, column B (配额量): the cell has a formula without a result", amountCell, zero, "<calcPr/>", ""},
		{"!without a result", amountCell, zero, "<end/>", `<sheetCalcPr fullCalcOnLoad="1"/>`},
		{"!without a result", amountCell, `<c><f>12000+8000</f><v>0</v></c>`},
		{"!without a result", amountCell, `<c t="str"><f>A9</f></c>`},
		{"82000", amountCell, runs("<b/>", "000")},
		{"820000", amountCell, runs(`<sz val="6"/>`, "万吨")},
		{"!footnote", amountCell, runs(`<sz val="6"/>`, "1")},
		{"!struck out", amountCell, runs("<strike/>", " 100")},
		{"!struck out", "<font/>", "<font><strike/></font>"},
		{"820000000",
			"<t>配额量</t>", `<r><t>配额量/10</t></r><r><rPr><vertAlign val="superscript"/></rPr><t>4</t></r><r><t>t</t></r>`},
		{"80000", amountCell, `<c s="1" t="str"><v>_x0038__x0009_</v></c>`, "General", "@万吨"},
		{`!"_x0038_"`, amountCell, inline("_x005F_x0038_")},
		{"!merged across", "<end/>", merged("B2:C2")},
		{"82000", "<end/>", merged("B2:C2") + merged("B1:C1")},
		{"!the cell is empty", "<end/>", merged("A2:B2")},
		{"!no header row", "<end/>", merged("A1:C9"), "<row>", `<row r="3">`, `<row r="2">`, "<row>"},
		{"!conditional format", "<end/>", `<conditionalFormatting sqref="A1 B1:B9"><cfRule dxfId="0"/></conditionalFormatting>`},
		{"!mentions a unit", "caption", "单位：万吨"},
		{"!mentions a unit", `"data"`, `"配额（万吨）"`},
	} {
		expect(t, c[1:], amounts(t, rawWorkbook(t, c[1:]...), Tonnes, ""), c[0])
	}
}

func TestSeveralTablesOfOneWorkbook(t *testing.T) {
	f, err := Open("f", rawWorkbook(t, "<other/>", inline("item")+inline("1月")+`<c s="1"><v>45717</v></c>`, "General", "yyyy年m月",
		"<sheetData>", `<cols><col min="2" max="2" hidden="1"/></cols><sheetData>`))
	if err != nil {
		t.Fatal(err)
	}
	schema := Schema{Columns: append(MonthColumns(), Column{Name: "item", Required: true})}
	months, err := f.Table(schema)
	if err != nil || !months.Has("1") || !months.Has("3") {
		t.Fatal(months, err)
	}
	expect(t, "notes", fmt.Sprint(f.Find(schema), f.Unread(), months.Notes),
		`[other] [f: sheet "data" is not read] [f: the hidden column B (1月) is read like the others]`)
	months.RequireYear(2024)
	expect(t, "year", fmt.Sprint(months.Err()), "!column C (2025-03): this month is not in 2024")
}
