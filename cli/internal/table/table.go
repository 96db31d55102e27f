// Package table reads CSV, TSV and .xlsx files as offices save them, and writes tables that open correctly in Excel.
//
// A reader describes the columns that it expects in a Schema. The package finds the header below any title rows,
// reads each cell as it is shown, applies each stated unit once, and verifies total rows.
// Whatever it does not read is listed in Table.Notes or is a
// Problem. Row's accessors record problems too, so that one run reports them all:
//
//	t, err := table.Read(path, schema)
//	if err != nil { ... }
//	for _, row := range t.Rows {
//		issue(row.Text("entity"), row.Tonnes("tonnes"))
//	}
//	return t.Err()
package table

import (
	"slices"
	"strconv"

	"carbonledger/internal/bilingual"
)

// Limits of one file. A national registry's largest table has some tens of thousands of rows.
const (
	MaxFileBytes = 64 << 20
	MaxRows      = 1_000_000 // not counting empty ones
	MaxColumns   = 256
	MaxCells     = 8_000_000
	MaxCellBytes = 4096
	// maxUnpackedBytes bounds the XML that is read from a workbook.
	maxUnpackedBytes = 128 << 20
)

// Kind says which units apply to a column, and whether a total row must equal its sum.
type Kind int

const (
	// Text is any column that is not a quantity, including days and years.
	Text Kind = iota
	// Tonnes takes its unit from the header or a title row, and is summed.
	Tonnes
	// Yuan takes its unit from the header or a title row, and is summed.
	Yuan
	// Number is another quantity, such as a price or a share.
	Number
	// Measure has values whose type and unit differ by row. Read its amounts with Row.Quantity.
	Measure
	// Unit states the unit of a row's Measure cells.
	Unit
	// Reading is a column of a Stream. It takes its unit from the header or a title row, or else from Column.SumUnit.
	Reading
)

func (k Kind) amount() bool { return k != Text && k != Unit }

// unit returns the unit of all amounts of a kind, if it has one.
func (k Kind) unit() string {
	switch k {
	case Tonnes:
		return "tCO2"
	case Yuan:
		return "yuan"
	}
	return ""
}

// Column describes a column that a table may have.
type Column struct {
	// Name identifies the column in Row's accessors, and is its English header.
	Name string
	// Aliases are other headers. The first is the Chinese one.
	Aliases []string
	Kind    Kind
	// SumUnit is set for a Number, Measure or Reading whose rows add up, so that its totals are checked. A count has "1".
	SumUnit string
	// Required means that the column must exist and have a value in every row.
	Required bool
	// Explains marks a template's own text about a row. Only an explicit unit in it, as in 单位：万吨, is compared with
	// that of the row's quantities.
	Explains bool

	month int
}

// wanted returns the unit into which all cells are converted, if one statement of a unit holds for the whole column.
func (c Column) wanted() string {
	if c.Kind == Reading {
		return c.SumUnit
	}
	return c.Kind.unit()
}

// Chinese returns the column's Chinese header, or else its name.
func (c Column) Chinese() string {
	if len(c.Aliases) == 0 {
		return c.Name
	}
	return c.Aliases[0]
}

// MonthColumns returns twelve Measure columns named "1" to "12". Their headers are whatever parse.Month reads.
func MonthColumns() (all []Column) {
	for month := 1; month <= 12; month++ {
		name := strconv.Itoa(month)
		all = append(all, Column{Name: name, Aliases: []string{name + "月"}, Kind: Measure, month: month})
	}
	return all
}

// Schema describes a table. Headers match without regard to case, width, spaces, underscores, or a unit in brackets.
type Schema struct {
	Columns []Column
	// Ignore lists headers of columns that may be present and are not read, besides row numbers and remarks. Any
	// other unknown column is a problem. The cells of a listed column never contradict the unit in a header.
	Ignore []string
	// Sheet selects a workbook's sheet. If it is empty, exactly one visible sheet must have the table.
	Sheet string
	// InForm means that the reader has a form, so that messages must not suggest a flag.
	InForm bool

	hasFlags bool
}

// Table holds the data rows of a file.
type Table struct {
	File string
	// Sheet is empty for a text file.
	Sheet string
	Rows  []Row
	// Notes describe the sheets, rows and columns that were not read as data, and the units that were applied. Show
	// them to the user.
	Notes []bilingual.Text
	// Problems are those of the rows so far.
	Problems Problems

	header  line
	columns map[string]*boundColumn
	bound   []*boundColumn // in the file's order
	// ignored lists the columns that are not read. named marks those in Schema.Ignore, and headed all that have a header.
	ignored  []int
	named    [MaxColumns]bool
	headed   [MaxColumns]bool
	mentions []mention
	shared   *sharedStrings
	// titleYears are the years that the titles name, until NoteOtherYear has reported them.
	titleYears []string
	totals     []total
	points     points
	// remarks lists the ignored columns that hold remarks or units, and are not named.
	remarks []int
	// streamed is set for the table of a Stream. It changes these rules:
	//   - Unknown and repeated columns are left to the reader (bind).
	//   - A title may look like data (readTitle), and a row of units may be for unread columns only (readUnitRow).
	//   - Titles and remarks are read as a logger's (loggerMentions).
	//   - A list of partial totals may stay unchecked (checkTotal).
	streamed bool
	// partOfYear is set if the total of a year may include more than the rows.
	partOfYear bool
}

// Err returns the problems found so far, or nil.
func (t *Table) Err() error { return t.Problems.Err() }

// Has reports whether the file has a column.
func (t *Table) Has(column string) bool { return t.columns[column] != nil }

// maxNotes bounds Table.Notes.
const maxNotes = 50

func (t *Table) note(chinese, english string, args ...any) {
	if len(t.Notes) > maxNotes {
		return
	} else if len(t.Notes) == maxNotes {
		chinese, english, args = "其余说明从略", "further notes are not shown", nil
	}
	text := Problem{File: t.File, Message: bilingual.New(chinese, english, args...)}.Text()
	if !slices.Contains(t.Notes, text) {
		t.Notes = append(t.Notes, text)
	}
}

func (t *Table) problem(row int, column, chinese, english string, args ...any) {
	t.fail(row, column, bilingual.Errorf(chinese, english, args...))
}

func (t *Table) fail(row int, column string, err error) { t.Problems.Add(t.locate(row, column, err)) }

func (t *Table) locate(row int, column string, err error) Problem {
	return Problem{File: t.File, Sheet: t.Sheet, Row: row, Column: column, Message: bilingual.Of(err)}
}
