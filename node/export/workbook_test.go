package export_test

import (
	"crypto/sha256"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/node/export"

	"github.com/xuri/excelize/v2"
)

// TestWorkbook: every table has a sheet with the rows of its CSV file, numbers and
// dates as such, no formula, and a header that stays in sight and filters.
func TestWorkbook(t *testing.T) {
	longtest.Slow(t)
	m := trading(t)
	dir, wrote := write(t, m.view())
	f, err := excelize.OpenFile(filepath.Join(dir, "carbonledger.xlsx"))
	must(t, err)
	defer f.Close()
	sheets := map[string]string{}
	for _, name := range f.GetSheetList() {
		_, table, _ := strings.Cut(name, " ")
		sheets[table] = name
	}
	if len(sheets) != len(wrote.Tables) || f.GetActiveSheetIndex() != 0 || f.GetSheetName(0) != "说明 about" {
		t.Errorf("the sheets are %v, the tables %v", sheets, wrote.Tables)
	}
	for _, table := range wrote.Tables {
		sheet := sheets[table.Name]
		rows, err := f.GetRows(sheet)
		must(t, err)
		if uint64(len(rows)) != table.Rows+1 {
			t.Fatalf("%s: %d rows of %d", sheet, len(rows), table.Rows+1)
		}
		if p, err := f.GetPanes(sheet); err != nil || !p.Freeze || p.YSplit != 1 {
			t.Errorf("%s: the header does not stay: %+v, %v", sheet, p, err)
		}
		for i, cells := range rowsOf(t, dir, table.Name) {
			for k, want := range cells {
				at, err := excelize.CoordinatesToCellName(k+1, i+1)
				must(t, err)
				checkCell(t, f, sheet, at, i, want)
			}
		}
	}
}

// rowsOf a CSV file, with its header.
func rowsOf(t *testing.T, dir, table string) [][]string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, table+".csv"))
	must(t, err)
	all, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(string(b), "\ufeff"))).ReadAll()
	must(t, err)
	return all
}

func checkCell(t *testing.T, f *excelize.File, sheet, at string, row int, want string) {
	t.Helper()
	got, err := f.GetCellValue(sheet, at)
	must(t, err)
	kind, err := f.GetCellType(sheet, at)
	must(t, err)
	if formula, err := f.GetCellFormula(sheet, at); err != nil || formula != "" {
		t.Errorf("%s %s computes %q, %v", sheet, at, formula, err)
	}
	if row == 0 {
		heading, name, _ := strings.Cut(got, "\n")
		if name != want || heading == "" {
			t.Errorf("%s %s is headed %q, want a heading above %q", sheet, at, got, want)
		}
		return
	}
	if kind == excelize.CellTypeInlineString || kind == excelize.CellTypeBool {
		if !strings.EqualFold(got, want) {
			t.Errorf("%s %s is the text %q, want %q", sheet, at, got, want)
		}
		return
	}
	if day, hour, isTime := strings.Cut(want, "T"); isTime && len(day) == 10 {
		want = day + " " + hour[:8] // of the market, as in CSV
	}
	if strings.ReplaceAll(got, ",", "") != want {
		t.Errorf("%s %s is the number %q, want %q", sheet, at, got, want)
	}
}

// TestKinds: money, tonnes and days are numbers for a spreadsheet, codes are texts.
func TestKinds(t *testing.T) {
	m := trading(t)
	dir, _ := write(t, m.view())
	f, err := excelize.OpenFile(filepath.Join(dir, "carbonledger.xlsx"))
	must(t, err)
	defer f.Close()
	const sheet = "成交 trades"
	for at, want := range map[string]struct{ raw, shown string }{
		"A2": {"45293", "2024-01-02"}, "B4": {"3", "3"}, "K4": {"600", "600"}, "L4": {"80.05", "80.05"}, "M4": {"48030", "48,030.00"},
	} {
		raw, err := f.GetCellValue(sheet, at, excelize.Options{RawCellValue: true})
		must(t, err)
		shown, err := f.GetCellValue(sheet, at)
		must(t, err)
		if kind, err := f.GetCellType(sheet, at); err != nil || kind != excelize.CellTypeUnset || raw != want.raw || shown != want.shown {
			t.Errorf("%s is %q, shown as %q, of type %d, %v; want %v", at, raw, shown, kind, err, want)
		}
	}
}

// TestSample: anybody can take the sample again with nothing but the seed and the
// tables; a larger one begins with the smaller one.
func TestSample(t *testing.T) {
	longtest.Slow(t)
	m := trading(t)
	dir, wrote := write(t, m.view())
	for _, c := range []struct {
		table string
		key   func(row map[string]string) string
	}{
		{"trades", func(r map[string]string) string { return r["day"] + "/" + r["number"] }},
		{"transactions", func(r map[string]string) string { return r["registration_number"] }},
	} {
		var sums []string
		for _, r := range readCSV(t, dir, c.table) {
			sums = append(sums, fmt.Sprintf("%x", sha256.Sum256([]byte("2024/"+c.table+"/"+c.key(r)))))
		}
		slices.Sort(sums)
		sample := readCSV(t, dir, "sample_"+c.table)
		if len(sample) != everything.Sample {
			t.Fatalf("%s: %d were picked", c.table, len(sample))
		}
		for i, r := range sample {
			own := fmt.Sprintf("%x", sha256.Sum256([]byte("2024/"+c.table+"/"+c.key(r))))
			if r["sha256"] != sums[i] || own != sums[i] || r["pick"] != strconv.Itoa(i+1) || r["seed"] != "2024" || r["population"] != strconv.Itoa(len(sums)) {
				t.Errorf("%s: picked %v, want the row of %s", c.table, r, sums[i])
			}
		}
		i := slices.IndexFunc(wrote.Tables, func(one export.Table) bool { return one.Name == "sample_"+c.table })
		if wrote.Tables[i].Population != int64(len(sums)) {
			t.Errorf("%v, the population is %d", wrote.Tables[i], len(sums))
		}
	}
	// What another version picks must be this, for ever.
	if r := readCSV(t, dir, "sample_transactions")[0]; r["registration_number"] != "1129" {
		t.Errorf("picked first is %v", r)
	}
}

// TestExceptions: what an auditor looks at first is there, and says whom it is about.
func TestExceptions(t *testing.T) {
	longtest.Slow(t)
	m := trading(t)
	dir, _ := write(t, m.view())
	var got []string
	for _, r := range readCSV(t, dir, "exceptions") {
		if (r["registration_number"] == "") != strings.HasPrefix(r["what"], "trade ") && r["kind"] != "small trades that make a block" {
			t.Errorf("%v", r)
		}
		got = append(got, strings.Join([]string{r["kind"], r["day"], r["party"], r["name"], r["what"]}, "|"))
	}
	want := []string{
		"rejected|2024-01-02|e0|test e0|UNKNOWN_COUNTERPARTY: a party named in the operation has no account that can hold this (" + stranger + "); asked to *tx.Operation_Transfer of e0 (and 1 more)",
		"rejected|2024-01-02|e0|test e0|INSUFFICIENT_HOLDING: the holding is too small (CEA21 of e0); asked to *tx.Operation_Transfer of e0",
		"trade not settled|2024-01-02|e0|test e0|trade 3, 600 t of CEA22 from e0 to -e1 at 80.05 yuan",
		"correction|2024-01-02|e0|test e0|*tx.Operation_IssueAllowances of registry",
		"correction|2024-01-02|e0|test e0|*tx.Operation_IssueAllowances of registry",
		"freeze|2024-01-02|e0|test e0|*tx.Operation_Freeze of court",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s\nare not\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
