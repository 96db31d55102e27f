package export

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"carbonledger/tx"

	"github.com/xuri/excelize/v2"
)

// workbook is an .xlsx file with a sheet for each table, and another one wherever a
// table has more rows than a sheet takes.
type workbook struct {
	f    *excelize.File
	part *part
	// dir is where rows wait for the end, readable by the owner alone.
	dir string
	// most is how many rows a sheet takes, the header among them.
	most   int
	styles map[string]int
	rows   uint64
}

func newWorkbook(p *part, dir string, at tx.Instant) (*workbook, error) {
	w := &workbook{f: excelize.NewFile(excelize.Options{TmpDir: dir}), part: p, dir: dir, most: excelize.TotalRows, styles: map[string]int{}}
	if err := w.f.SetSheetName("Sheet1", sheetName("about", 1)); err != nil { // what every new workbook has
		return nil, err
	}
	// Dated as the ledger is: the same ledger gives the same bytes.
	made := time.UnixMilli(int64(at)).UTC().Format(time.RFC3339)
	return w, w.f.SetDocProps(&excelize.DocProperties{Creator: "carbonledger", LastModifiedBy: "carbonledger", Created: made, Modified: made})
}

// close removes what the workbook keeps beside its file.
func (w *workbook) close() error { return w.f.Close() }

// complete writes the file. The library puts its sheets in any order, we in that of
// their names.
func (w *workbook) complete() (err error) {
	f, err := os.CreateTemp(w.dir, "workbook-*.part")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	if err := w.f.Write(f); err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	all, err := zip.NewReader(f, size)
	if err != nil {
		return err
	}
	slices.SortFunc(all.File, func(a, b *zip.File) int { return cmp.Compare(a.Name, b.Name) })
	to := zip.NewWriter(w.part)
	for _, one := range all.File {
		if err := to.Copy(one); err != nil {
			return err
		}
	}
	if err := to.Close(); err != nil {
		return err
	}
	return w.part.complete(w.rows)
}

// style is the number of a format for numbers. Only the header has more.
func (w *workbook) style(format string) (int, error) {
	if id, ok := w.styles[format]; ok {
		return id, nil
	}
	s := &excelize.Style{CustomNumFmt: &format}
	switch format {
	case asText:
		s.Alignment = &excelize.Alignment{Horizontal: "left", Indent: 1} // off the number beside it
	case header:
		font, err := w.f.GetDefaultFont()
		if err != nil {
			return 0, err
		}
		s = &excelize.Style{
			Font: &excelize.Font{Bold: true, Family: font}, Fill: excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{"E3ECE6"}},
			Alignment: &excelize.Alignment{Horizontal: "left", Indent: 1, Vertical: "center", WrapText: true},
		}
	}
	id, err := w.f.NewStyle(s)
	w.styles[format] = id
	return id, err
}

const (
	header = "header"
	// asText keeps a cell a text, also when somebody edits it.
	asText = "@"
	whole  = "#,##0"
	// widest is a column in characters: a hash fits.
	widest = 70
)

// value is a cell as a spreadsheet has it, its format, and its width in characters.
func value(v any) (any, string, int) {
	switch v := v.(type) {
	case nil:
		return nil, asText, 0
	case string:
		s := short(Plain(v))
		return s, asText, width(s)
	case ordinal:
		return int64(v), "0", len(strconv.FormatInt(int64(v), 10))
	case int64:
		return v, whole, len(tx.Grouped(v))
	case tx.Tonnes:
		return int64(v), whole, len(tx.Grouped(int64(v)))
	case tx.Fen:
		s := v.String()
		// A spreadsheet counts with 15 digits: a longer amount would come out wrong. A
		// shorter one comes out as these decimals, digit by digit.
		f, err := strconv.ParseFloat(s, 64)
		if err != nil || v >= 1e15 || v <= -1e15 {
			return s, asText, len(s)
		}
		return f, "#,##0.00", len(tx.Grouped(int64(v))) + 1
	case tx.Day:
		if v == 0 {
			return nil, asText, 0
		}
		const epoch = 25569 // 1970-01-01 as a spreadsheet counts days
		return epoch + int64(*dateOf(v)), "yyyy-mm-dd", 10
	case tx.Instant: // on a clock in the market
		return time.UnixMilli(int64(v)).UTC().Add(8 * time.Hour), "yyyy-mm-dd hh:mm:ss", 19
	}
	return v, "General", 6
}

// width counts characters, Chinese ones twice.
func width(s string) (n int) {
	for _, r := range s {
		if n++; r >= 0x1100 {
			n++
		}
	}
	return n
}

// short is what a cell holds: a longer text is cut, and says so.
func short(s string) string {
	const cut = " … (CSV has all)"
	if utf8.RuneCountInString(s) <= excelize.TotalCellChars {
		return s
	}
	return string([]rune(s)[:excelize.TotalCellChars-len(cut)]) + cut
}

// sheetName is that of a table's so-many-th sheet.
func sheetName(table string, number int) string {
	if number > 1 {
		return fmt.Sprintf("%s %s %d", titles[table], table, number)
	}
	return titles[table] + " " + table
}

// sheetSink writes a table's rows into the workbook.
type sheetSink[R row] struct {
	w    *workbook
	name string
	// sheet is the one that is written, the so-many-th of the table; its last row is at.
	sheet  *excelize.StreamWriter
	sheets int
	at     int
	rows   uint64
}

func newSheets[R row](w *workbook, name string) *sheetSink[R] { return &sheetSink[R]{w: w, name: name} }

func (s *sheetSink[R]) write(rows []R) error {
	for i, r := range rows {
		if s.sheet == nil || s.at == s.w.most {
			if err := s.open(rows[i:]); err != nil {
				return err
			}
		}
		if err := s.put(cellsOf(r)); err != nil {
			return err
		}
		s.rows++
	}
	return nil
}

func (s *sheetSink[R]) put(cells []any) error {
	row := make([]any, len(cells))
	for i, c := range cells {
		v, format, _ := value(c)
		if v == nil {
			continue
		}
		style, err := s.w.style(format)
		if err != nil {
			return err
		}
		row[i] = excelize.Cell{StyleID: style, Value: v}
	}
	s.at++
	return s.sheet.SetRow("A"+strconv.Itoa(s.at), row)
}

// open begins a sheet: its header, which stays in sight, and columns as wide as the
// first rows need them.
func (s *sheetSink[R]) open(first []R) error {
	if err := s.flush(); err != nil {
		return err
	}
	s.sheets++
	name := sheetName(s.name, s.sheets)
	if _, err := s.w.f.NewSheet(name); err != nil {
		return err
	}
	var err error
	if s.sheet, err = s.w.f.NewStreamWriter(name); err != nil {
		return err
	}
	style, err := s.w.style(header)
	if err != nil {
		return err
	}
	names := columns[R]()
	widths, row := make([]int, len(names)), make([]any, len(names))
	for i, column := range names {
		heading := cmp.Or(headings[s.name+"."+column], headings[column])
		row[i] = excelize.Cell{StyleID: style, Value: heading + "\n" + column}
		widths[i] = max(width(heading), len(column)) + 3 // the filter's button
	}
	for _, r := range first {
		for i, c := range cellsOf(r) {
			_, _, n := value(c)
			widths[i] = max(widths[i], n+3)
		}
	}
	for i, n := range widths {
		if err := s.sheet.SetColWidth(i+1, i+1, float64(min(n, widest))); err != nil {
			return err
		}
	}
	if err := s.sheet.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}); err != nil {
		return err
	}
	s.at = 1
	return s.sheet.SetRow("A1", row, excelize.RowOpts{Height: 32})
}

// flush ends the sheet, with a filter over all of it.
func (s *sheetSink[R]) flush() error {
	if s.sheet == nil {
		return nil
	}
	last, err := excelize.CoordinatesToCellName(len(columns[R]()), s.at)
	if err != nil {
		return err
	}
	if err := s.w.f.AutoFilter(s.sheet.Sheet, "A1:"+last, nil); err != nil {
		return err
	}
	return s.sheet.Flush()
}

func (s *sheetSink[R]) end() (uint64, error) {
	if s.sheet == nil { // a table without rows has a sheet all the same
		if err := s.open(nil); err != nil {
			return 0, err
		}
	}
	if err := s.flush(); err != nil {
		return 0, fmt.Errorf("%s: %w", s.name, err)
	}
	s.w.rows += s.rows
	return s.rows, nil
}
