package table

import (
	"iter"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Row is a data row. Its accessors take a column's name. They return the zero value for a blank cell or an absent
// column, and record a problem in the table for a bad cell.
type Row struct {
	// Number is the row's number in a spreadsheet.
	Number int

	table *Table
	cells packed
}

func (r Row) cell(index int) (c cell) {
	for rest := r.cells; rest != ""; index-- {
		if c, rest = rest.next(r.table.shared); index == 0 {
			return c
		}
	}
	return cell{}
}

func (r Row) find(column string) (*boundColumn, cell) {
	if c := r.table.columns[column]; c != nil {
		return c, r.cell(c.index)
	}
	return nil, cell{}
}

// Cell returns a cell's trimmed text.
func (r Row) Cell(column string) string {
	_, one := r.find(column)
	return one.text
}

// Has reports whether a cell has a value: it is not empty, and not a placeholder such as "-".
func (r Row) Has(column string) bool {
	_, one := r.find(column)
	return one.fault != 0 || !parse.Blank(one.text)
}

// Unread returns the texts in the row's ignored columns, each with its column's index.
func (r Row) Unread() iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		var c cell
		for i, rest, ignored := 0, r.cells, r.table.ignored; rest != "" && len(ignored) > 0; i++ {
			if c, rest = rest.next(r.table.shared); i == ignored[0] {
				ignored = ignored[1:]
				if c.text != "" && !yield(i, c.text) {
					return
				}
			}
		}
	}
}

// Faulty reports whether the row had a problem before any accessor was called, such as an error in a cell.
func (r Row) Faulty() bool {
	return slices.ContainsFunc(r.table.bound, func(c *boundColumn) bool { return r.cell(c.index).flags&rejected != 0 })
}

// Reject records a problem of the row, as bilingual.New formats it. The column may be empty.
func (r Row) Reject(column, chinese, english string, args ...any) {
	r.Fail(column, bilingual.Errorf(chinese, english, args...))
}

// Fail is Reject for an error of package bilingual. It skips a cell that was faulty from the start.
func (r Row) Fail(column string, err error) {
	if _, one := r.find(column); one.flags&rejected == 0 {
		r.table.fail(r.Number, r.label(column), err)
	}
}

// Locate returns an error as a problem of the row, without recording it.
func (r Row) Locate(column string, err error) error {
	return &Problems{List: []Problem{r.table.locate(r.Number, r.label(column), err)}, Count: 1}
}

func (r Row) label(column string) string {
	if c := r.table.columns[column]; c != nil {
		return c.label()
	}
	return column
}

// Note adds a note to the table. Its text continues a sentence that starts with the row's number.
func (r Row) Note(chinese, english string, args ...any) {
	r.table.note("第%d行%s", "row %d %s", r.Number, bilingual.New(chinese, english, args...))
}

// read passes a cell that has a value to a parser, and records its error.
func read[T any](r Row, column string, parser func(*boundColumn, cell) (T, error)) (zero T) {
	c, one := r.find(column)
	if one.flags&rejected != 0 || parse.Blank(one.text) {
		return zero
	}
	one.text = strings.Clone(one.text) // a result must not keep the whole row in memory
	v, err := parser(c, one)
	if err != nil {
		r.Fail(column, err)
		return zero
	}
	return v
}

// Value reads a cell with any parser. An amount is passed with its column's unit appended, unless it is a Measure.
func Value[T any](r Row, column string, parser func(string) (T, error)) T {
	return read(r, column, func(c *boundColumn, one cell) (zero T, err error) {
		text, err := r.withUnit(c, one)
		if err != nil {
			return zero, err
		}
		return parser(text)
	})
}

// Quantity reads an amount as parse.Quantity does, with every unit that the table or the caller states for it. It
// returns nil for a blank or bad cell.
func (r Row) Quantity(column, unit string, decimals int, alsoStated ...string) *big.Rat {
	return read(r, column, func(c *boundColumn, one cell) (*big.Rat, error) {
		return r.measure(c, one, unit, decimals, alsoStated)
	})
}

// Text reads one line of text that the ledger can store.
func (r Row) Text(column string) string { return Value(r, column, parse.Text) }

// Tonnes reads whole tonnes that are not negative.
func (r Row) Tonnes(column string) tx.Tonnes {
	if c, _ := r.find(column); c == nil || c.Kind != Measure {
		return Value(r, column, parse.Tonnes)
	}
	n := r.Quantity(column, Tonnes.unit(), 0)
	if n == nil {
		return 0
	}
	return Value(r, column, func(string) (tx.Tonnes, error) { return parse.Tonnes(n.RatString()) })
}

// Yuan reads an amount of money.
func (r Row) Yuan(column string) tx.Fen { return Value(r, column, parse.Yuan) }

// Day reads a date.
func (r Row) Day(column string) tx.Day { return Value(r, column, parse.Day) }

// Year reads a year.
func (r Row) Year(column string) tx.Year { return Value(r, column, parse.Year) }

// Bool reads yes or no.
func (r Row) Bool(column string) bool { return Value(r, column, parse.Bool) }
