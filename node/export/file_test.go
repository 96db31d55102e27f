package export

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"carbonledger/node/internal/xlsx"
	"carbonledger/tx"

	"github.com/parquet-go/parquet-go"
	"github.com/xuri/excelize/v2"
)

// TestTexts: texts that no ledger takes yet, such as lines, come back from both
// formats as they are, and from CSV never as formulas.
func TestTexts(t *testing.T) {
	given := []string{"", "plain", "湖北省，电厂", "a,b", `a"b`, "two\nlines", "\n=1", "=1+1", "+1", "-1", "@a", "\t=1", "＝1", "'", "'=1", "''", " =1", `"=1"`}
	var rows []account
	for _, s := range given {
		rows = append(rows, account{Party: s, Amount: -1})
	}
	var asCSV, asParquet bytes.Buffer
	c, err := newCSV[account](&asCSV)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []sink[account]{c, newParquet[account](&asParquet)} {
		if err := s.write(rows); err != nil {
			t.Fatal(err)
		}
		if n, err := s.end(); err != nil || n != uint64(len(rows)) {
			t.Fatalf("%d rows, %v", n, err)
		}
	}
	read, err := parquet.Read[account](bytes.NewReader(asParquet.Bytes()), int64(asParquet.Len()))
	if err != nil || !slices.Equal(read, rows) {
		t.Errorf("%v\nis not %v, %v", read, rows, err)
	}
	asCSV.Next(len(mark))
	cells, err := csv.NewReader(&asCSV).ReadAll()
	if err != nil || fmt.Sprint(cells[0]) != "[party name uscc province sector amount_yuan locked_yuan proceeds_yuan brought_forward_yuan]" {
		t.Fatalf("%v, %v", cells, err)
	}
	for i, r := range cells[1:] {
		if strings.IndexAny(r[0], formulas) == 0 {
			t.Errorf("a spreadsheet computes %q", r[0])
		}
		if strings.TrimPrefix(r[0], "'") != given[i] || r[5] != "-0.01" {
			t.Errorf("%q is not %q", r, given[i])
		}
	}
}

// TestRowGroups: a long table leaves memory group by group.
func TestRowGroups(t *testing.T) {
	var to bytes.Buffer
	s := newParquet[account](&to)
	const groups = 3
	batch := make([]account, batchRows)
	for i := range (groups-1)*rowsPerGroup/batchRows + 1 {
		for k := range batch {
			batch[k].Amount = tx.Fen(i*batchRows + k)
		}
		if err := s.write(batch); err != nil {
			t.Fatal(err)
		}
	}
	n, err := s.end()
	if err != nil {
		t.Fatal(err)
	}
	f, err := parquet.OpenFile(bytes.NewReader(to.Bytes()), int64(to.Len()))
	if err != nil || len(f.RowGroups()) != groups || f.NumRows() != int64(n) {
		t.Fatalf("%d groups, %d rows of %d, %v", len(f.RowGroups()), f.NumRows(), n, err)
	}
	rows, err := parquet.Read[account](bytes.NewReader(to.Bytes()), int64(to.Len()))
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range rows {
		if r.Amount != tx.Fen(i) {
			t.Fatalf("row %d is %v", i, r)
		}
	}
}

// TestCounted: another number of rows than the ledger counts is an error, and no
// file is complete.
func TestCounted(t *testing.T) {
	for _, of := range []uint64{1, 3} {
		e := &export{ctx: t.Context(), dir: t.TempDir(), o: Options{CSV: true, Parquet: true}}
		err := writeTable(e, "money", of, func(take func(account) error) error {
			return list[int](pages).each(func(*int) error { return take(account{}) })
		})
		if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("2 rows were read, the ledger counts %d", of)) {
			t.Errorf("2 rows of %d: %v", of, err)
		}
		for _, p := range e.parts {
			if p.SHA256 != "" {
				t.Errorf("%s is complete", p.Name)
			}
		}
		if err := e.discard(); err != nil {
			t.Error(err)
		}
	}
}

// pages is a list of two items on two pages.
func pages(after string, _ int) ([]int, int, string, error) {
	if after == "" {
		return []int{1}, 2, "first", nil
	}
	return []int{2}, -1, "", nil
}

// TestLongTable: where a sheet is full the table goes on in another one.
func TestLongTable(t *testing.T) {
	e := &export{dir: t.TempDir()}
	p, err := e.create(workbookName)
	if err != nil {
		t.Fatal(err)
	}
	w := newWorkbook(p, 0)
	w.most = 3 // the header and two rows
	s := newSheets[account](w, "money")
	for i := range 5 {
		if err := s.write([]account{{Amount: tx.Fen(i)}}); err != nil {
			t.Fatal(err)
		}
	}
	if n, err := s.end(); n != 5 || err != nil {
		t.Fatal(n, err)
	}
	if err := w.complete(); err != nil {
		t.Fatal(err)
	}
	f, err := excelize.OpenFile(p.path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for i, want := range map[string][]string{"资金 money": {"0.00", "0.01"}, "资金 money 2": {"0.02", "0.03"}, "资金 money 3": {"0.04"}} {
		rows, err := f.GetRows(i)
		if err != nil || len(rows) != len(want)+1 || !strings.HasSuffix(rows[0][0], "party") {
			t.Errorf("%s: %v, %v", i, rows, err)
			continue
		}
		for k := range want {
			if rows[k+1][5] != want[k] {
				t.Errorf("%s: row %d is %v, want %s", i, k, rows[k+1], want[k])
			}
		}
	}
}

// TestHardCells: what a spreadsheet cannot hold as it is says so, or is a text.
func TestHardCells(t *testing.T) {
	for of, want := range map[cell]xlsx.Cell{
		{kind: fenCell, number: 999_999_999_999_999}:                  {Style: xlsx.Money, Value: "9999999999999.99"},
		{kind: fenCell, number: 1_234_567_890_123_456}:                {Style: xlsx.Text, Value: "12345678901234.56"},
		{kind: fenCell, number: -5}:                                   {Style: xlsx.Money, Value: "-0.05"},
		{kind: textCell, text: "=HYPERLINK(1)"}:                       {Style: xlsx.Text, Value: "'=HYPERLINK(1)"},
		cellOf(dayCell, reflect.Indirect(reflect.ValueOf(dateOf(0)))): {},
	} {
		if got := of.inSheet(); got != want {
			t.Errorf("%v is %v, want %v", of, got, want)
		}
	}
	for _, long := range []string{strings.Repeat("湖", excelize.TotalCellChars+1), strings.Repeat("𠀀", 20_000)} {
		s := cell{kind: textCell, text: long}.inSheet().Value
		if len(utf16.Encode([]rune(s))) > excelize.TotalCellChars || !strings.HasSuffix(s, "(CSV has all)") {
			t.Errorf("a long text ends in %q", s[len(s)-30:])
		}
	}
}
