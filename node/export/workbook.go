package export

import (
	"cmp"
	"fmt"
	"strconv"
	"time"
	"unicode/utf16"

	"carbonledger/node/internal/xlsx"
	"carbonledger/tx"
)

// workbook is an .xlsx file with a sheet for each table, and another one wherever a
// table has more rows than a sheet takes.
type workbook struct {
	w    *xlsx.Writer
	part *part
	// made is the ledger's time, so that the same ledger gives the same bytes.
	made tx.Instant
	// most is how many rows a sheet takes, the header among them.
	most int
	rows uint64
}

func newWorkbook(p *part, made tx.Instant) *workbook {
	return &workbook{w: xlsx.New(p), part: p, made: made, most: xlsx.MaxRows}
}

func (w *workbook) complete() error {
	if err := w.w.Close(time.UnixMilli(int64(w.made))); err != nil {
		return err
	}
	return w.part.complete(w.rows)
}

const (
	// widest is a column in characters: a hash fits.
	widest = 70
	// epoch is 1970-01-01 as a spreadsheet counts days.
	epoch = 25569
)

// inSheet is the cell as a spreadsheet has it.
func (c cell) inSheet() xlsx.Cell {
	// A spreadsheet keeps 15 digits, so it would round a longer number.
	if c.kind != instantCell && (c.number >= 1e15 || c.number <= -1e15) {
		return xlsx.Cell{Style: xlsx.Text, Value: c.String()}
	}
	style := xlsx.General
	switch c.kind {
	case textCell:
		return xlsx.Cell{Style: xlsx.Text, Value: short(c.String())}
	case boolCell:
		return xlsx.Cell{Style: xlsx.Bool, Value: strconv.FormatInt(c.number, 10)}
	case dayCell:
		return xlsx.Cell{Style: xlsx.Date, Value: strconv.Itoa(epoch + int(*dateOf(tx.Day(c.number))))}
	case instantCell: // on a clock in the market
		days := epoch + float64(c.number+8*hour)/(24*hour)
		return xlsx.Cell{Style: xlsx.Time, Value: strconv.FormatFloat(days, 'f', -1, 64)}
	case ordinalCell:
		style = xlsx.Integer
	case countCell:
		style = xlsx.Grouped
	case fenCell:
		return xlsx.Cell{Style: xlsx.Money, Value: strconv.FormatFloat(float64(c.number)/100, 'f', -1, 64)}
	case emptyCell, decimalCell:
	}
	return xlsx.Cell{Style: style, Value: c.String()}
}

// width counts the characters that a spreadsheet shows.
func (c cell) width() int {
	switch c.kind {
	case countCell:
		return len(tx.Grouped(c.number))
	case fenCell:
		return len(tx.Grouped(c.number)) + 1
	case instantCell:
		return len(time.DateTime)
	case boolCell, decimalCell:
		return 6
	default:
		return width(c.String())
	}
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
	if len(s) <= xlsx.MaxText {
		return s
	}
	units := utf16.Encode([]rune(s))
	if len(units) <= xlsx.MaxText {
		return s
	}
	return string(utf16.Decode(units[:xlsx.MaxText-len(cut)])) + cut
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
	book   *workbook
	name   string
	cells  *cellReader[R]
	sheets int
	rows   uint64
}

func newSheets[R row](book *workbook, name string) *sheetSink[R] {
	return &sheetSink[R]{book: book, name: name, cells: newCellReader[R]()}
}

func (s *sheetSink[R]) write(rows []R) error {
	var cells []xlsx.Cell
	for i := range rows {
		if s.sheets == 0 || s.book.w.Full(s.book.most) {
			if err := s.open(rows[i:]); err != nil {
				return err
			}
		}
		cells = cells[:0]
		for _, c := range s.cells.of(&rows[i]) {
			cells = append(cells, c.inSheet())
		}
		if err := s.book.w.AddRow(cells); err != nil {
			return err
		}
		s.rows++
	}
	return nil
}

// open begins a sheet, with columns as wide as the first rows need them.
func (s *sheetSink[R]) open(first []R) error {
	const margin = 3 // for the filter's button
	var all []xlsx.Column
	for _, name := range columns[R]() {
		heading := cmp.Or(headings[s.name+"."+name], headings[name])
		all = append(all, xlsx.Column{Heading: heading + "\n" + name, Width: max(width(heading), len(name)) + margin})
	}
	for i := range first {
		for k, c := range s.cells.of(&first[i]) {
			all[k].Width = min(max(all[k].Width, c.width()+margin), widest)
		}
	}
	s.sheets++
	return s.book.w.AddSheet(sheetName(s.name, s.sheets), all, s.name == "about")
}

func (s *sheetSink[R]) end() (uint64, error) {
	if s.sheets == 0 { // a table without rows has a sheet all the same
		if err := s.open(nil); err != nil {
			return 0, err
		}
	}
	s.book.rows += s.rows
	return s.rows, nil
}
