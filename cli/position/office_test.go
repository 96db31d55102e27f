package position

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"carbonledger/tx"
)

// officeCases are the directories of testdata/tables. Each holds a file that replaces its table in testdata/register.
// The result must be the same position, or else a problem with the given text.
var officeCases = map[string]string{
	"bom-quoted": "", "chinese-header": "", "dash-for-none": "", "date-digits": "", "date-dots": "", "date-slashes": "",
	"empty-column": "", "empty-rows": "", "empty-rows-sales": "", "flags-left-out": "", "full-width-commas": "",
	"full-width-digits": "", "gbk-pledges": "", "header-case": "", "instrument-lower": "", "powershell-type-line": "",
	"semicolons": "", "title-row": "", "title-row-wan": "", "tonnes-point-zero": "", "total-row": "", "upper-ending": "",
	"utf16-powershell": "", "wan-tonnes": "", "xlsx-freezes": "", "xlsx-holdings": "", "xlsx-named-csv": "",
	"yes-no-chinese": "", "yuan-sign": "",

	"as-of-empty":          "register.csv, row 2, column A (as_of): the cell is empty",
	"code-exponent":        `ccer_holdings.csv, row 2, column A (party): "9.142E+17" is not a valid code: a spreadsheet rounded it`,
	"column-twice":         `deductions.csv, row 1, column D: "tonnes" repeats column C`,
	"company-name-for-id":  `deductions.csv, row 2, column A (entity): "青岚热电有限公司" is not an account id`,
	"empty-file":           "year_ends.csv: the file is empty",
	"line-break-in-cell":   `pledges.csv, row 2, column F (condition): "青岚热电\n流动资金贷款" contains a line break`,
	"long-condition":       "is too long, 297 bytes",
	"merged-cells":         "holdings.csv, row 4, column A (party): the cell is empty: fill it in; if cells were merged",
	"no-report-hash":       "verifications.csv, row 1: the column report_sha256 or 报告哈希 is missing",
	"row-twice-deductions": "deductions.csv, row 3: entity-1 / 2024 is in both rows 2 and 3",
	"row-twice-sales":      "sales.csv, row 4: entity-1 / CEA22 / 2024 is in both rows 2 and 4",
	"year-two-digits":      `sales.csv, row 3, column C (year): "24" is not a valid year`,
	"zero-due":             "obligations.csv, row 3: nothing is due from entity-1 for 2022",
}

// registerWith copies testdata/register, with files in place of their tables.
func registerWith(t testing.TB, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/register")); err != nil {
		t.Fatal(err)
	}
	for name, content := range files {
		if err := os.RemoveAll(filepath.Join(dir, strings.TrimSuffix(name, filepath.Ext(name))+".csv")); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// openAndCheck returns a position, or its problems.
func openAndCheck(dir string, n Network) (*Position, string) {
	s, err := Open(dir)
	if err != nil {
		return nil, err.Error()
	}
	problems, _ := s.Check(n)
	return s.Position, strings.Join(problems, "\n")
}

func TestOfficeFiles(t *testing.T) {
	twin, problems := openAndCheck("testdata/register", Network{})
	files, err := filepath.Glob("testdata/tables/*/*")
	if problems != "" || err != nil || len(files) != len(officeCases) {
		t.Fatalf("%d files for %d cases; %s%v", len(files), len(officeCases), problems, err)
	}
	for _, path := range files {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(filepath.Dir(path))
		p, problems := openAndCheck(registerWith(t, map[string]string{filepath.Base(path): string(content)}), Network{})
		if want := officeCases[name]; !strings.Contains(problems, want) || want == "" && (problems != "" || !reflect.DeepEqual(p, twin)) {
			t.Errorf("%s: got %q, want %q\n%+v", name, problems, want, p)
		}
	}
}

// TestLedgerRulesAreApplied has rows that add up and that only the ledger's rules refuse. One run lists all of them.
func TestLedgerRulesAreApplied(t *testing.T) {
	f := testFounding(t)
	_, problems := openAndCheck(registerWith(t, map[string]string{
		"sales.csv":         "party,instrument,year,sold\nentity-1,CEA22,2018,1\nbank,CEA22,2024,1\nentity-1,CEA29,2024,1\n",
		"freezes.csv":       "document,party,instrument,tonnes,court\nF,entity-2,CEA22,1,bank\n",
		"allocations.csv":   "entity,instrument,pre,pre_tonnes\nentity-1,CEA23,否,5\n",
		"ccer_holdings.csv": "party,batch,tonnes\nentity-1,B-17,4000\nentity-1,B-17,4000\n",
	}), f.network())
	for _, want := range []string{
		"sales.csv, row 2: the ledger would refuse it: BAD_YEAR", "sales.csv, row 3: the ledger would refuse it: UNKNOWN_COUNTERPARTY",
		"sales.csv, row 4: the ledger would refuse it: UNKNOWN_INSTRUMENT", "freezes.csv, row 2: the ledger would refuse it",
		"pre and final must be true", "ccer_holdings.csv, row 3: entity-1 / B-17 is in both rows",
	} {
		if !strings.Contains(problems, want) {
			t.Errorf("%q is missing in\n%s", want, problems)
		}
	}
}

func TestHugeInputsGiveShortAnswers(t *testing.T) {
	for want, content := range map[string]string{
		"":               "party,instrument,year,sold\n" + strings.Repeat(",,,\n", 1_048_572),
		"line 2 is long": "party,instrument,year,sold\n" + strings.Repeat("x", 8<<20),
		"and 4900 more":  "party,instrument,year,sold\n" + strings.Repeat("a,CEA22,24,1\n", 5000),
	} {
		_, problems := openAndCheck(registerWith(t, map[string]string{"sales.csv": content}), Network{})
		if !strings.Contains(problems, want) || want == "" && problems != "" || len(problems) > 30_000 {
			t.Errorf("got %d bytes, %.200q; want %q", len(problems), problems, want)
		}
	}
}

// national returns a position with seven rows for each entity.
func national(entities int) *Position {
	n := tx.Tonnes(entities)
	p := &Position{Signed: tx.BringForward{
		AsOf: 20250106, Money: tx.Fen(entities), Instruments: []tx.InstrumentPosition{{Instrument: "CEA22", Tonnes: n}, {Instrument: "CEA23", Tonnes: n}},
	}}
	for i := range entities {
		id, r := fmt.Sprint("entity-", i), &p.Rows
		r.Holdings = append(r.Holdings, tx.OpeningHolding{Party: id, Instrument: "CEA22", Tonnes: 1}, tx.OpeningHolding{Party: id, Instrument: "CEA23", Tonnes: 1})
		r.Money = append(r.Money, tx.OpeningMoney{Party: id, Amount: 1})
		r.Sales = append(r.Sales, tx.OpeningSales{Party: id, Instrument: "CEA22", Year: 2024, Sold: 1})
		r.Verifications = append(r.Verifications, tx.Verification{Entity: id, Year: 2023, Tonnes: 9, ReportSha256: make([]byte, 32)})
		r.Allocations = append(r.Allocations, tx.Allocation{Entity: id, Instrument: "CEA23", Final: true, FinalTonnes: 9})
		r.Obligations = append(r.Obligations, tx.Obligation{Entity: id, Year: 2023, Due: 9, Surrendered: 8})
	}
	return p
}

func writeNational(t testing.TB, entities int) string {
	t.Helper()
	dir := t.TempDir()
	if err := national(entities).Write(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestCheckAllocatesLinearly(t *testing.T) {
	allocated := func(entities int) uint64 {
		dir := writeNational(t, entities)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, problems := openAndCheck(dir, Network{}); problems != "" {
			t.Fatal(problems)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if small, large := allocated(1000), allocated(4000); large > 6*small {
		t.Errorf("4 times the entities allocate %d bytes instead of %d", large, small)
	}
}

func BenchmarkCheck(b *testing.B) {
	for _, entities := range []int{3700, 37_000} {
		b.Run(fmt.Sprint(entities), func(b *testing.B) {
			dir := writeNational(b, entities)
			b.ReportAllocs()
			for b.Loop() {
				if _, problems := openAndCheck(dir, Network{}); problems != "" {
					b.Fatal(problems)
				}
			}
		})
	}
}
