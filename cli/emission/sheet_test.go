package emission

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/xuri/excelize/v2"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

var editions sync.Map

func bundled(t *testing.T, year tx.Year) *edition.Edition {
	if e, ok := editions.Load(year); ok {
		return e.(*edition.Edition)
	}
	_, e, err := buildEdition(nil, fromBundle, year)
	must(t, err)
	editions.Store(year, e)
	return e
}

func source(t *testing.T) sheetSource {
	return sheetSource{
		load:   func(year tx.Year) (*edition.Edition, error) { return bundled(t, year), nil },
		digest: func(name string) (tx.FileDigest, error) { return emissionsample.File(name), nil },
		wanted: everyMonth,
	}
}

func written(t *testing.T, b *blank, name string) []byte {
	var out bytes.Buffer
	_, err := b.write(&out, name)
	must(t, err)
	return out.Bytes()
}

// dump lists all that a sheet files, in an order that does not depend on its layout.
func dump(s *sheet) string {
	lines := []string{fmt.Sprint(s.year, s.plan)}
	for _, f := range s.facilities {
		for period, values := range map[string][]tx.FiledValue{periodFacility: f.Values, periodYear: f.stated} {
			for _, v := range values {
				lines = append(lines, fmt.Sprintf("%s %s %s=%s;", f.Facility, period, v.Field, v.Value))
			}
		}
		for i, readings := range f.months {
			for _, r := range readings {
				at := fmt.Sprintf("%s %d %s", f.Facility, i+1, r.Field)
				lines = append(lines, at+"="+r.Value+";", fmt.Sprint(at+":", fileNames([]tx.Reading{r})))
				for _, fact := range r.Facts {
					lines = append(lines, at+":"+fact.Field+"="+fact.Value+";")
				}
			}
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// outcome is what a sheet files with its notes, or its error in both languages.
func outcome(s *sheet, err error) string {
	if err != nil {
		return "refused: " + err.Error() + "\n" + bilingual.Of(err).Chinese()
	}
	return dump(s) + fmt.Sprint(s.remarks)
}

func TestEveryLayoutFilesTheSame(t *testing.T) {
	longtest.Slow(t)
	e := bundled(t, 2025)
	all := &sheet{edition: e, year: 2025}
	for sector := tx.Power; sector <= tx.Aluminium; sector++ {
		f := exampleSheet(e, sector).facilities[0]
		all.learn(f, &f.months)
		all.facilities = append(all.facilities, f)
	}
	all.plan = emissionsample.Plan(2025, e.Parameters(all.sectors())).Items
	for _, b := range []*blank{
		{layout: layoutMonths}, {layout: layoutMonths, optional: true}, {layout: layoutList, example: true},
		{layout: layoutMonths, optional: true, language: language{English: true}},
	} {
		b.sheet = all
		for _, name := range []string{"year.xlsx", "year.csv"} {
			if got := outcome(parseSheet(name, written(t, b, name), source(t))); got != outcome(all, nil) {
				t.Errorf("%s as %s files something else:\n%s", name, b.layout, got[max(0, len(got)-900):])
			}
		}
	}
}

func TestEmptyTemplate(t *testing.T) {
	b := &blank{}
	must(t, b.start(bundled(t, 2025), tx.Power, []string{"unit-1", "unit-2"}, []string{"烟煤", "fuels.natural-gas"}))
	contains(t, string(written(t, b, "a.csv")), "facility,period,field,value,unit,description,file,method,",
		"unit-2,12,fuels.bituminous.carbon_at,", "bituminous.stock_end,", ",boiler_heat,", ",year,special_case,")
	content := written(t, b, "a.xlsx")
	if got := outcome(parseSheet("a.xlsx", content, source(t))); got != "2025 [][]" {
		t.Errorf("an empty template files %s", got)
	}
	f, err := excelize.OpenReader(bytes.NewReader(content))
	must(t, err)
	rows, err := f.GetRows(tabMonths)
	must(t, err)
	contains(t, fmt.Sprint(rows), "[设施 品种 参数 单位 各月相同 1月 2月",
		"unit-2 天然气 燃料消耗量 万标准立方米", "元素碳含量：检测日")
	if panes, err := f.GetPanes(tabMonths); err != nil || !panes.Freeze || panes.TopLeftCell != "E2" {
		t.Errorf("panes %+v: %v", panes, err)
	}
	validations, err := f.GetDataValidations(tabMonths)
	must(t, err)
	var rules []string
	for _, v := range validations {
		_, row, err := excelize.CellNameToCoordinates(strings.Split(v.Sqref, ":")[0])
		must(t, err)
		rules = append(rules, strings.Join([]string{rows[row-1][2], v.Sqref[:1], v.Type, v.Formula1, v.Formula2}, " "))
	}
	contains(t, fmt.Sprint(rules), "运行小时数 E decimal 0 744", "元素碳获取方式 E list '选项'!", "采样日 F date")
}

func TestHandMadeTables(t *testing.T) {
	const list = "period,field,value,unit\n"
	const totalled = "参数,全年,1月,2月,3月,4月,5月,6月,7月,8月,9月,10月,11月,12月\n"
	for _, c := range []struct {
		name          string
		sector        tx.Sector
		table         string
		want, without string // separated by |
	}{
		{"units in labels", tx.Power, "序号,项目,一月,2025年2月,全年\n1,烟煤消耗量（万吨）,8.2,,8.2\n2,发电量/万kWh,1,2,3",
			"1 fuels.bituminous.amount=82000;|2 generation=20;|全年", "u 3"},
		{"unit column", tx.Power, "品种,参数,单位,1月\n天然气,消耗量,Nm³,50000\n烟煤,低位发热量,kJ/kg,21500",
			"natural-gas.amount=5;|ncv=21.5;", ""},
		{"gas in tonnes", tx.Power, "品种,参数,单位,1月\n天然气,消耗量,吨,5", "refused|row 2|请换算", ""},
		{"two units", tx.Power, "参数,单位,1月\n发电量（kWh）,MWh,5", "refused|row 2", ""},
		{"unit in a title", tx.Power, "单位：万吨\n参数,1月\n烟煤消耗量,8", "", "amount=8;"},
		{"another year", tx.Power, "参数,2024年1月\n发电量,5", "refused|2024", ""},
		{"unknown parameter", tx.Power, "参数,1月\n低位发热量,5", "refused|row 2|写明品种", ""},
		{"unknown word", tx.Power, "参数,1月\n烟煤元素碳获取方式,估计", "refused|可选：实测、缺省值", ""},
		{"twice", tx.Power, "参数,1月\n发电量,5\ngeneration,6", "refused|row 2 has this value", ""},
		{"error cell", tx.Power, "参数,1月\n发电量,#N/A", "refused|row 2", ""},
		{"no month", tx.Power, "参数,数值,1月\n发电量,5,", "refused|按月填报", ""},
		{"computed", tx.Power, "参数,1月\n发电量,5\nemission,9", "the ledger computes it", "emission="},
		{"prefilled", tx.Power,
			"参数,各月相同,1月,2月,3月\n烟煤消耗量状态,入炉,,入厂,入厂\n柴油消耗量状态,入炉\n" +
				"供热量,0,,-\n烟煤消耗量,,5,6\n烟煤期初库存,,,,7",
			"1 fuels.bituminous.amount_at=fired|2 fuels.bituminous.amount_at=received|1 heat=0", "diesel|u 3|2 heat"},
		{"same amount", tx.Power, "参数,各月相同,1月\n柴油消耗量,5\n发电量,,1", "1 fuels.diesel.amount=5;", "u 2"},
		{"facts", tx.Power, "参数,单位,各月相同,1月,2月,计量设备,准确度,优先序\n发电量,MWh,,1,2,G-1,0.5%,2\n" +
			"发电量：计量设备,,,,G-2\n发电量：佐证文件,,,a；b\n佐证文件,,m{月}",
			"1 generation:meter=G-1|2 generation:meter=G-2|accuracy=0.5;|rank=2|1 generation:[a b]|2 generation:[m02]", ""},
		{"stocks", tx.Cement, "参数,1月,2月,3月\n熟料期初库存,1,,9\n熟料期末库存,2,3,4",
			"2 stock_start=2;|3 stock_start=9;", "u 4"},
		{"no stock to carry", tx.Steel, "参数,3月\n焦炭期初库存,\n焦炭期末库存,2", "refused|row 2|stock of month 2", ""},
		{"unit in a description", tx.Power, "参数,单位,1月,说明\n烟煤消耗量,吨,8,单位：万吨", "refused|万吨", ""},
		{"same unit described", tx.Power, "参数,单位,1月,说明\n烟煤消耗量,万吨,8,单位：万吨", "amount=80000;", ""},
		{"wrong total", tx.Power, totalled + "烟煤消耗量,400,100,200", "refused|B (全年)|add up to 300", ""},
		{"rounded total", tx.Power, totalled + "发电量,301,100.4,200.3", "2 generation=200.3;", ""},
		{"no sum", tx.Power, totalled + "烟煤低位发热量,21,20,22\n烟煤期末库存,90,80,90", "ncv=22;", ""},
		{"total of absent months", tx.Power, "参数,3月,全年\n发电量,5,90", "3 generation=5;", ""},
		{"title of another year", tx.Power, "2024年度台账\n参数,1月\n发电量,5", "the title says 2024", ""},
		{"date in a title", tx.Power, "2026年1月5日编制\n参数,1月\n发电量,5", "generation=5;", "title says"},
		{"carbon in per cent", tx.Power, "参数,单位,1月,2月\n烟煤元素碳含量,%,56,57%", "carbon=0.56;|carbon=0.57;", ""},
		{"carbon of gas in per cent", tx.Power, "参数,单位,1月\n天然气元素碳含量,%,56", "refused|row 2", ""},
		{"unrounded", tx.Power, "参数,1月\n发电量,3.33333333", "refused|ROUND", ""},
		{"standstill", tx.Power, "参数,1月\n烟煤消耗量,0\n烟煤元素碳含量,0", "amount=0;", "carbon"},
		{"share", tx.Cement, "参数,单位,1月,2月\n烟煤分摊比例,%,60,0.5%", "share=0.6;|share=0.005;", ""},
		{"share as a fraction", tx.Cement, list + "1,fuels.bituminous.share,0.6,%", "refused|百分号", ""},
		{"unit in the cell", tx.Power, list + "2025年3月,generation,249480 MWh,MWh", "3 generation=249480;", ""},
		{"unit in the header", tx.Power, "period,field,value (kWh)\n3,generation,5000", "3 generation=5;", ""},
		{"header against row", tx.Power, "period,field,value (kWh),unit\n3,generation,5000,MWh", "refused|kWh", ""},
		{"plan", tx.Power, "参数,数据来源,优先序,获取方式\n发电量,电表,1,实测值", "power.month.generation|measured", ""},
		{"bad plan", tx.Power, "参数,数据来源,优先序,获取方式\n发电量,#REF!,1,实测", "refused|row 2", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			from := source(t)
			from.givenYear, from.declared = 2025, func(tx.Year) (*tx.EmissionYear, error) {
				return &tx.EmissionYear{Facilities: []tx.Facility{{Id: "u", Sector: c.sector}}}, nil
			}
			got := outcome(parseSheet("own.csv", []byte(c.table+"\n"), from))
			contains(t, got, strings.Split(c.want, "|")...)
			for part := range strings.SplitSeq(c.without, "|") {
				if part != "" && strings.Contains(got, part) {
					t.Errorf("%q is in:\n%s", part, got)
				}
			}
		})
	}
}

func TestEditedWorkbook(t *testing.T) {
	b := &blank{example: true}
	must(t, b.start(bundled(t, 2025), tx.Power, nil, nil))
	content := written(t, b, "a.xlsx")
	type edit func(*excelize.File) error
	set := func(tab, cell string, value any) edit {
		return func(f *excelize.File) error { return f.SetCellValue(tab, cell, value) }
	}
	draft := func(f *excelize.File) error {
		_, err := f.NewSheet("草稿")
		must(t, err)
		must(t, f.SetSheetRow("草稿", "A1", &[]string{"参数", "1月"}))
		return f.SetSheetRow("草稿", "A2", &[]string{"发电量", "1"})
	}
	for _, c := range []struct {
		edit   edit
		choice table.Schema
		want   string
	}{
		{edit: set(tabMonths, "H2", 1e11), want: `"月度数据", row 2, column H|amount.range|3月：账本会拒绝`},
		{edit: set(tabMonths, "H2", nil), want: "row 2, column H|缺少“烟煤燃料消耗量”"},
		{edit: set(tabFacilities, "D5", 600_000), want: `"设施信息", row 5, column D|账本会拒绝`},
		{edit: set(tabYear, "D3", 101), want: `"年度数据", row 3, column D|账本会拒绝`},
		{edit: func(f *excelize.File) error { return f.MergeCell(tabMonths, "F2", "G2") }, want: "row 2|merged"},
		{edit: draft, want: "草稿|此项重复"},
		{edit: draft, choice: table.Schema{Sheet: tabMonths}, want: `1 generation=262080;|"草稿" is not read`},
		{edit: set(tabPlan, "G1", "负责人"), want: "unknown column"},
		{edit: set(tabPlan, "G1", "负责人"), choice: table.Schema{Ignore: []string{"负责人"}}, want: "1 generation=262080;"},
	} {
		f, err := excelize.OpenReader(bytes.NewReader(content))
		must(t, err)
		must(t, c.edit(f))
		changed, err := f.WriteToBuffer()
		must(t, err)
		from := source(t)
		from.choice = c.choice
		s, err := parseSheet("a.xlsx", changed.Bytes(), from)
		if err == nil {
			_, err = (&trial{sheet: s}).run()
		}
		contains(t, outcome(s, err), strings.Split(c.want, "|")...)
	}
}

// The file is the example of power. In LibreOffice, March's coal became the formula =95000+600, its day of sampling was
// typed again, and April's carbon was deleted and its method set to 缺省值.
func TestWorkbookSavedByLibreOffice(t *testing.T) {
	content, err := os.ReadFile("testdata/libreoffice.xlsx")
	must(t, err)
	s, err := parseSheet("a.xlsx", content, source(t))
	must(t, err)
	contains(t, dump(s), "3 fuels.bituminous.amount=95600;", "3 fuels.bituminous.carbon:sampled=2025-03-16;",
		"4 fuels.bituminous.carbon_method=default;", "5 fuels.bituminous.carbon=0.56;", "started=2015-06-01;")
	if _, err := (&trial{sheet: s}).run(); err != nil || len(s.remarks) > 0 {
		t.Errorf("%v, with the notes %v", err, s.remarks)
	}
}

func TestCorrections(t *testing.T) {
	for row, want := range map[string]string{
		"2025年8月,烟煤燃料消耗量,11,万吨":      "8 fuels.bituminous.amount=110000;",
		"8,烟煤元素碳获取方式,缺省值,":           "8 fuels.bituminous.carbon_method=default;",
		"8,generation,249480 MWh,":   "8 generation=249480;",
		"8,供热量,删除,":                  "8 heat=;",
		"facility,capacity,5000,t/d": "0 facility.capacity=5000;",
		"8,generation,5,GJ":          "row 2",
		"8,generation,#DIV/0!,":      "row 2",
	} {
		path := filepath.Join(t.TempDir(), "c.csv")
		must(t, os.WriteFile(path, []byte("设施,期间,参数,数值,单位,理由\nu,"+row+",盘点\n"), 0o600))
		all, err := readCorrections(&cobra.Command{}, path, bundled(t, 2025))
		got := fmt.Sprint(err)
		for _, c := range all {
			got = fmt.Sprintf("%d %s=%s;", c.Month, c.Field, c.Value)
		}
		contains(t, got, want)
	}
}

func TestUnknownItemListsChoices(t *testing.T) {
	for item, want := range map[string]string{"废钢": "废钢/", "nothing": "焦炭"} {
		contains(t, fmt.Sprint(new(blank).start(bundled(t, 2025), tx.Steel, nil, []string{item})), want)
	}
}
