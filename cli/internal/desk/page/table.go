package page

import (
	"io"
	"reflect"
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
	// Details is how many of the last columns are shown below the row's name. In a file they are ordinary columns.
	Details int
	// ScreenOrder lists the columns as a page shows them, in a table without totals or ticks. Files and addresses ignore it.
	ScreenOrder []int
	// Name identifies the table in addresses, and names its file.
	Name string
	// Searchable and Downloadable give a short table what a long one has. Whole shows every row, in the given order.
	Searchable, Downloadable, Whole bool

	// Download is the address of the table as a file; empty if there is none.
	Download string
	// List is set by Paginate.
	List *List
}

// Cell is one cell. Row turns other values into cells.
type Cell struct {
	Text, Note, Href, Mark string
	// Links follow the text, one on each line. One without an address is plain text.
	Links []Link
	// Fold hides the note behind this label until the reader opens it.
	Fold string
	// Tag draws the text as a status in this tone.
	Tag *Tone
	// Pick adds a checkbox with this value to the form field "pick".
	Pick   string
	Picked bool
	// Account is the ID of the account that the cell names. Keywords are searched, but not shown.
	Account, Keywords string
	// Categories give the cell's column a filter, as a Tag does.
	Categories []Option

	number, money bool
	amount        int64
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

// accountDetails is how many cells are later added to a row that an account names. Room for them saves copying it.
const accountDetails = 3

// Total sets the row below the table.
func (t *Table) Total(values ...any) { t.Totals = cells(values) }

func cells(values []any) []Cell {
	room := 0
	if len(values) > 0 {
		if name, ok := values[0].(Cell); ok && name.Account != "" {
			room = accountDetails
		}
	}
	row := make([]Cell, len(values), len(values)+room)
	for i, value := range values {
		switch v := value.(type) {
		case Cell:
			row[i] = v
		case Link:
			row[i] = Cell{Text: v.Text, Href: v.Href, Mark: v.Mark}
		case tx.Fen:
			row[i] = Cell{Text: bare(v), number: true, money: true, amount: int64(v)}
		case tx.Tonnes, int, int64:
			row[i] = Cell{Text: bare(v), number: true, amount: reflect.ValueOf(v).Int()}
		case uint32, uint64:
			row[i] = Cell{Text: bare(v), number: true, amount: int64(reflect.ValueOf(v).Uint())}
		default:
			row[i] = Cell{Text: bare(v)}
		}
	}
	return row
}

var plainNumber = strings.NewReplacer(",", "", "−", "-")

// WriteCSV writes the table for a spreadsheet program. No text becomes a formula there.
func (t *Table) WriteCSV(w io.Writer) error {
	rows := [][]string{t.Columns}
	for _, row := range t.Rows {
		texts := make([]string, len(row))
		for i, c := range row {
			if texts[i] = c.Text; c.number {
				texts[i] = plainNumber.Replace(c.Text)
			} else if c.Note != "" {
				texts[i] += " (" + c.Note + ")"
			} else if c.Text == "" {
				for _, l := range c.Links {
					texts[i] = strings.TrimSpace(texts[i] + "\n" + l.Text)
				}
			}
		}
		rows = append(rows, texts)
	}
	return table.WriteCSV(w, rows)
}
