package table

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/bilingual"

	"github.com/xuri/excelize/v2"
)

var testSchema = Schema{Columns: []Column{
	{Name: "party", Aliases: []string{"账户"}, Required: true},
	{Name: "tonnes", Aliases: []string{"数量"}, Kind: Tonnes, Required: true},
	{Name: "day", Aliases: []string{"日期"}},
}}

// summary returns the rows that a file gives, or its problems.
func summary(content []byte) string {
	t, err := Parse("f", content, testSchema)
	if err != nil {
		return err.Error()
	}
	var rows []string
	for _, r := range t.Rows {
		rows = append(rows, fmt.Sprintf("%s %d %d", r.Text("party"), r.Tonnes("tonnes"), r.Day("day")))
	}
	if err := t.Err(); err != nil {
		return err.Error()
	}
	return strings.Join(rows, "|")
}

const wantRows = "a 90000 20250106|b 1500 0"

var sameTables = []string{
	"party,tonnes,day\na,90000,2025-01-06\nb,1500,\n",
	"\ufeff\"Party\", \"TONNES\",Day,,\r\n\r\na,\"90,000\",2025/1/6,,\r\n,,,\r\nb,1500,-",
	"sep=;\nday;tonnes;party\n20250106;90000;a\n;1500;b\n",
	"party\ttonnes\tday\na\t90000\t2025.1.6\nb\t1500\n",
	"账户，数量，日期\na，９００００，2025年1月6日\nb，1500，/\n",
	"配额表,,\n单位：万吨,,\n序号,账户,数量,日期,备注\n1,a,9,2025-01-06,x\n2,b,0.15\n3\n合 计,,9.15\n制表人：张,,审核人：李\n",
	"账户,\"数量\n（万吨）\",日期\na,9,2025-01-06\n小计,9\n账户,\"数量\n（万吨）\",日期\nb,0.15\n小计,0.15\nTotal,91500吨\n",
	"账户,配额,\n,数量,日期\n合计,91500\na,90000,2025-01-06\nb,1500\n",
}

func TestSameRows(t *testing.T) {
	for _, content := range sameTables {
		if got := summary([]byte(content)); got != wantRows {
			t.Errorf("%q: %s", content, got)
		}
	}
}

func TestProblemsAreNamed(t *testing.T) {
	for content, want := range map[string]string{
		"":                               "the file is empty",
		"a,1\n":                          "no header row",
		"party,tons\n":                   `column B: unknown column "tons"`,
		"party,day\n":                    "tonnes or 数量 is missing",
		"party,tonnes,数量\n":              "repeats column B",
		"party,tonnes\na,1,200\n":        `row 2, column C: "200" is in a column without a header`,
		"party,tonnes\n\"a\nb\",1\n,x\n": "row 3, column A (party): the cell is empty",
		"party,tonnes\na,x\nb,y\n":       "2 problems",
		"party,tonnes\na,1\n合计,2\n":      "the rows add up to 1 t",
		"a,1\nparty,tonnes\nb,2\n":       "looks like data",
		"party,tonnes\na,1\n注：单位为万吨\n":      "mentions a unit",
		"配额（万吨）\nparty,tonnes\na,1\n":       "mentions a unit",
		"单位：吨、万吨\nparty,tonnes\na,1\n":      "mentions a unit",
		"Unit: Mt\nparty,tonnes\na,1\n":     "mentions a unit",
		"party,tonnes(元)\na,1\n":            "not a unit",
		"party,tonnes(104t)\na,1\n":         "not a unit",
		"party,tonnes\n\"a,1\nb,2\n":        "row 2 has a stray or unclosed quotation mark",
		"\xd0\xcf\x11\xe0":                  "save it as .xlsx",
		"PK\x03\x04":                        "incomplete",
		"party" + strings.Repeat(",x", 300): "more than 256 columns",

		"party,tonnes\n" + strings.Repeat("a,x\n", 150):      "and 50 more",
		"party,tonnes\n" + strings.Repeat("a", 5000) + ",1":  "the cell has 5000 bytes",
		"party,tonnes\n" + strings.Repeat("a", 1<<20) + ",1": "line 2 is longer",
	} {
		if got := summary([]byte(content)); !strings.Contains(got, want) || len(got) > 20_000 {
			t.Errorf("%.60q: got %.300q, want %q", content, got, want)
		}
	}
}

func TestOversizedFileIsNotRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "big.csv")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, MaxFileBytes+1)); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(path, testSchema); err == nil || !strings.Contains(err.Error(), "more than 64 MiB") {
		t.Error(err)
	}
}

// testWorkbook has instructions on its first sheet and the table on its second.
func testWorkbook(t testing.TB, change func(*excelize.File) error) []byte {
	t.Helper()
	f := excelize.NewFile()
	_, err := f.NewSheet("数据")
	err = errors.Join(err, f.SetCellStr("Sheet1", "A1", "填写说明"),
		f.SetSheetRow("数据", "A1", &[]any{"配额表"}), f.MergeCell("数据", "A1", "C1"),
		f.SetSheetRow("数据", "A3", &[]any{"账户", "数量（万吨）", "日期"}),
		f.SetSheetRow("数据", "A4", &[]any{"a", 9, time.Date(2025, 1, 6, 0, 0, 0, 0, time.UTC)}),
		f.SetSheetRow("数据", "A5", &[]any{"b", 0.15000000000000002}), change(f))
	var b bytes.Buffer
	if err := errors.Join(err, f.Write(&b), f.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestWorkbook(t *testing.T) {
	for want, change := range map[string]func(*excelize.File) error{
		wantRows:                    func(f *excelize.File) error { return f.SetRowVisible("数据", 5, false) },
		"a 90000 20250106|a 1500 0": func(f *excelize.File) error { return f.MergeCell("数据", "A4", "A5") },
		"merged with the row above": func(f *excelize.File) error { return f.MergeCell("数据", "B4", "B5") },
		"scientific notation":       func(f *excelize.File) error { return f.SetCellValue("数据", "B4", 9.142e17) },
		"both have this table":      func(f *excelize.File) error { return f.SetSheetRow("Sheet1", "A2", &[]any{"party", "tonnes"}) },
		"more than 256 columns":     func(f *excelize.File) error { return f.SetCellValue("数据", "XFD4", 1) },
	} {
		if got := summary(testWorkbook(t, change)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	table, err := Parse("f", testWorkbook(t, func(f *excelize.File) error { return f.SetRowVisible("数据", 5, false) }), testSchema)
	if err != nil {
		t.Fatal(err)
	}
	want := `f: sheet "Sheet1" is not read|f: row 1 is a title|f: 1 hidden or filtered rows are read like the others`
	if got := strings.Join(bilingual.English(table.Notes), "|"); got != want {
		t.Errorf("notes: %s", got)
	}
}

func TestWrittenTablesReadBack(t *testing.T) {
	texts := []string{"=1+1", "'=1", "+86", "-x", "@a", `="a"`, "914200001234567890", "'12", "青岚, \"热电\""}
	rows := [][]string{{"party", "tonnes"}}
	for _, text := range texts {
		rows = append(rows, []string{text, "-5"})
	}
	for _, name := range []string{"t.csv", "t.XLSX"} {
		var b bytes.Buffer
		if err := Write(&b, name, rows); err != nil {
			t.Fatal(err)
		}
		if name == "t.csv" && !strings.HasPrefix(b.String(), "\ufeffparty,tonnes\n'=1+1,-5\n") {
			t.Errorf("written: %q", &b)
		}
		table, err := Parse(name, b.Bytes(), testSchema)
		if err != nil || len(table.Rows) != len(texts) {
			t.Fatalf("%s: %v", name, err)
		}
		for i, row := range table.Rows {
			if got := row.Cell("party"); got != texts[i] {
				t.Errorf("%s: %q reads back as %q", name, texts[i], got)
			}
		}
	}
}

// FuzzParse checks that no file causes a panic, and that accepted rows survive being written and read again.
func FuzzParse(f *testing.F) {
	for _, content := range sameTables {
		f.Add([]byte(content))
	}
	f.Add(testWorkbook(f, func(*excelize.File) error { return nil }))
	f.Fuzz(func(t *testing.T, content []byte) {
		table, err := Parse("f", content, testSchema)
		if err != nil {
			return
		}
		rows := [][]string{{"party", "tonnes", "day"}}
		for _, r := range table.Rows {
			r.Day("day")
			rows = append(rows, []string{r.Text("party"), fmt.Sprint(int64(r.Tonnes("tonnes"))), "2025-01-06"})
		}
		var b bytes.Buffer
		if table.Err() != nil || WriteCSV(&b, rows) != nil {
			return
		}
		again, err := Parse("f", b.Bytes(), testSchema)
		if err != nil || len(again.Rows) != len(table.Rows) {
			t.Fatalf("%q does not read back: %v", &b, err)
		}
		for i, r := range again.Rows {
			if r.Text("party") != rows[i+1][0] || r.Cell("tonnes") != rows[i+1][1] {
				t.Errorf("row %q reads back as %q", rows[i+1], r.cells)
			}
		}
	})
}

func TestWorkbookThatUnpacksTooFar(t *testing.T) {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	_, err := archive.CreateRaw(&zip.FileHeader{Name: "xl/workbook.xml", UncompressedSize64: 200 << 20})
	if err := errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	if got := summary(b.Bytes()); !strings.Contains(got, "unpacks to more than 128 MiB") || !strings.Contains(got, "Ctrl+") {
		t.Error(got)
	}
}
