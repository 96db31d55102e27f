package page

import (
	"io"
	"strings"

	"carbonledger/cli/internal/table"
	"carbonledger/tx"
)

// Table is a table whose first column names its rows.
type Table struct {
	// Title is the table's heading, and Empty replaces a table without rows.
	Title, Empty string
	Columns      []string
	Rows         [][]Cell
	Totals       []Cell
	// Download is the address of the table as a file; empty if there is none.
	Download string
}

// Cell is one cell. Row turns other values into cells.
type Cell struct {
	Text, Note, Href string
	// Links follow the text, one on each line. One without an address is plain text.
	Links []Link
	// Fold hides the note behind this label until the reader opens it.
	Fold string
	// Tag draws the text as a status in this tone.
	Tag *Tone
	// Pick adds a checkbox with this value to the form field "pick".
	Pick   string
	Picked bool
	number bool
}

// Number reports whether the cell is aligned as a number.
func (c Cell) Number() bool { return c.number }

// Tag returns a cell that shows a status.
func Tag(text string, tone Tone) Cell { return Cell{Text: text, Tag: &tone} }

// Decimal returns a cell for a number that is already formatted, or empty.
func Decimal(text string) Cell {
	if text == "" {
		text = None
	}
	return Cell{Text: text, number: true}
}

// NewTable returns a table with columns that are separated by "|".
func NewTable(title, columns string) *Table {
	return &Table{Title: title, Columns: strings.Split(columns, "|")}
}

// Row adds a row. Amounts are written without their unit, which belongs in the column's heading.
func (t *Table) Row(values ...any) { t.Rows = append(t.Rows, cells(values)) }

// Total sets the row below the table.
func (t *Table) Total(values ...any) { t.Totals = cells(values) }

func cells(values []any) []Cell {
	row := make([]Cell, len(values))
	for i, value := range values {
		switch v := value.(type) {
		case Cell:
			row[i] = v
		case Link:
			row[i] = Cell{Text: v.Text, Href: v.Href}
		case tx.Tonnes, tx.Fen, int, int64, uint32, uint64:
			row[i] = Cell{Text: bare(v), number: true}
		default:
			row[i] = Cell{Text: bare(v)}
		}
	}
	return row
}

// Numeric reports whether a column holds numbers.
func (t *Table) Numeric(column int) bool {
	for _, row := range t.Rows {
		if row[column].number {
			return true
		}
	}
	return false
}

// Body returns the rows, with a missing value aligned like the numbers of its column.
func (t *Table) Body() [][]Cell {
	for column := range t.Columns {
		if t.Numeric(column) {
			for _, row := range t.Rows {
				row[column].number = row[column].number || row[column].Text == None
			}
		}
	}
	return t.Rows
}

// WriteCSV writes the table for a spreadsheet program. No text becomes a formula there.
func (t *Table) WriteCSV(w io.Writer) error {
	plain := strings.NewReplacer(",", "", "−", "-")
	rows := [][]string{t.Columns}
	for _, row := range t.Rows {
		texts := make([]string, len(row))
		for i, c := range row {
			if texts[i] = c.Text; c.number {
				texts[i] = plain.Replace(c.Text)
			} else if c.Note != "" {
				texts[i] += " (" + c.Note + ")"
			}
		}
		rows = append(rows, texts)
	}
	return table.WriteCSV(w, rows)
}
