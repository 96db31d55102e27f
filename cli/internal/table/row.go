package table

import (
	"fmt"
	"unicode"
	"unicode/utf8"

	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// Row is a data row. Its accessors take a column's name. They return the zero value for a blank cell or an absent
// column, and record a problem in the table for a bad cell.
type Row struct {
	// Number is the row's number in a spreadsheet.
	Number int

	table *Table
	cells []string
}

// Cell returns a cell's trimmed text.
func (r Row) Cell(column string) string {
	if c := r.table.columns[column]; c != nil && c.index < len(r.cells) {
		return r.cells[c.index]
	}
	return ""
}

// Has reports whether a cell has a value: it is not empty, and not a placeholder such as "-".
func (r Row) Has(column string) bool { return !parse.Blank(r.Cell(column)) }

// Problem records a problem of the row. The column may be empty.
func (r Row) Problem(column, format string, args ...any) {
	if c := r.table.columns[column]; c != nil {
		column = c.label()
	}
	r.table.problem(r.Number, column, format, args...)
}

// Note adds a note about the row to the table.
func (r Row) Note(format string, args ...any) {
	r.table.note("row %d %s", r.Number, fmt.Sprintf(format, args...))
}

// withUnit returns a quantity with its column's unit, unless the cell has its own.
func (r Row) withUnit(column string) string {
	cell, c := r.Cell(column), r.table.columns[column]
	if last, _ := utf8.DecodeLastRuneInString(cell); c.Kind != Text && c.unit != "" && unicode.IsDigit(last) {
		if first, _ := utf8.DecodeRuneInString(c.unit); unicode.IsDigit(first) {
			return cell + "×" + c.unit // the digits of a unit such as 10^4t must not join the number
		}
		return cell + c.unit
	}
	return cell
}

// Value reads a cell with any parser. A quantity is passed with its column's unit appended.
func Value[T any](r Row, column string, parser func(string) (T, error)) (zero T) {
	if !r.Has(column) {
		return zero
	}
	v, err := parser(r.withUnit(column))
	if err != nil {
		r.Problem(column, "%v", err)
		return zero
	}
	return v
}

// Text reads one line of text that the ledger can store.
func (r Row) Text(column string) string { return Value(r, column, parse.Text) }

// Tonnes reads whole tonnes that are not negative.
func (r Row) Tonnes(column string) tx.Tonnes { return Value(r, column, parse.Tonnes) }

// Yuan reads an amount of money.
func (r Row) Yuan(column string) tx.Fen { return Value(r, column, parse.Yuan) }

// Day reads a date.
func (r Row) Day(column string) tx.Day { return Value(r, column, parse.Day) }

// Year reads a year.
func (r Row) Year(column string) tx.Year { return Value(r, column, parse.Year) }

// Bool reads yes or no.
func (r Row) Bool(column string) bool { return Value(r, column, parse.Bool) }

// Decimal reads a number as parse.Decimal does.
func (r Row) Decimal(column string, decimals int, units parse.Units) int64 {
	return Value(r, column, func(s string) (int64, error) { return parse.Decimal(s, decimals, units) })
}
