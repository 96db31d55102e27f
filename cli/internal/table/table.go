// Package table reads CSV, TSV and .xlsx files as offices save them, and writes tables that open correctly in Excel.
//
// A reader describes the columns that it expects in a Schema. The package finds the header below any title rows,
// applies units such as 万吨, and verifies total rows. Whatever it does not read is listed in Table.Notes or is a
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
	"bytes"
	"errors"
	"fmt"
	"os"

	"carbonledger/tx/limited"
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
	// Number is another quantity, such as a price. It takes its unit from the header only, and is not summed.
	Number
)

// Column describes a column that a table may have.
type Column struct {
	// Name identifies the column in Row's accessors, and is its English header.
	Name string
	// Aliases are other headers. The first is the Chinese one.
	Aliases []string
	Kind    Kind
	// Required means that the column must exist and have a value in every row.
	Required bool
}

// Schema describes a table. Headers match without regard to case, width, spaces, underscores, or a unit in brackets.
type Schema struct {
	Columns []Column
	// Ignore lists headers of columns that may be present and are not read, besides row numbers and remarks. Any
	// other unknown column is a problem.
	Ignore []string
	// Sheet selects a workbook's sheet. If it is empty, exactly one sheet must have the table.
	Sheet string
}

// Table holds the data rows of a file.
type Table struct {
	File string
	// Sheet is empty for a text file.
	Sheet string
	Rows  []Row
	// Notes describe the sheets, rows and columns that were not read as data, and the units that were applied. Show
	// them to the user.
	Notes []string
	// Problems are those of the rows so far.
	Problems Problems

	columns map[string]*boundColumn
}

// Err returns the problems found so far, or nil.
func (t *Table) Err() error { return t.Problems.Err() }

// Has reports whether the file has a column.
func (t *Table) Has(column string) bool { return t.columns[column] != nil }

// Read reads a table. The content decides the format, not the file name. An error means that no rows could be read;
// problems of single rows are in Table.Problems.
func Read(path string, schema Schema) (*Table, error) {
	content, err := ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, content, schema)
}

// ReadFile returns the bytes of a table. It refuses a file above the limit without reading it.
func ReadFile(path string) ([]byte, error) {
	tooLarge := fmt.Errorf("%s has more than %d MiB, the limit for a table: remove unused rows and columns, or split it",
		path, MaxFileBytes>>20)
	if info, err := os.Stat(path); err == nil && info.Size() > MaxFileBytes {
		return nil, tooLarge
	}
	content, err := limited.ReadFile(path, MaxFileBytes)
	if errors.Is(err, limited.ErrTooLong) {
		return nil, tooLarge
	}
	return content, err
}

// Parse is Read for content in memory. The name appears in messages.
func Parse(name string, content []byte, schema Schema) (*Table, error) {
	m := newMatcher(schema)
	var sheets []sheet
	var err error
	switch {
	case bytes.HasPrefix(content, []byte("PK\x03\x04")):
		sheets, err = readWorkbook(content)
	case bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0")):
		err = errors.New("this is an .xls, .et or password-protected workbook: save it as .xlsx without a password")
	case bytes.HasPrefix(content, []byte("%PDF")):
		err = errors.New("this is a PDF document: copy its table into a spreadsheet and save that as .xlsx")
	default:
		sheets, err = readDelimited(content, m)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	t := &Table{File: name, columns: map[string]*boundColumn{}}
	s, err := t.chooseSheet(sheets, m)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	t.Sheet = s.name
	at, _ := m.findHeader(s.lines)
	h := t.readHeader(s, at, m)
	if err := t.Err(); err != nil {
		return nil, err
	}
	t.readBody(s.lines[at+1:], h)
	return t, nil
}

// sheet is a grid of trimmed cells without its empty rows.
type sheet struct {
	name  string
	lines []line
}

type line struct {
	number int // as a spreadsheet shows it
	cells  []string
	hidden bool
	// merged lists the cells that repeat the cell above, because the two are merged.
	merged []int
}

func (l *line) cell(i int) string {
	if i < len(l.cells) {
		return l.cells[i]
	}
	return ""
}

// budget enforces the limits over all sheets of a file.
type budget struct{ rows, cells int }

func (b *budget) add(s *sheet, l line) error {
	for len(l.cells) > 0 && l.cells[len(l.cells)-1] == "" {
		l.cells = l.cells[:len(l.cells)-1]
	}
	if len(l.cells) == 0 {
		return nil
	}
	for i, cell := range l.cells {
		if len(cell) > MaxCellBytes {
			return fmt.Errorf("row %d, column %s: the cell has %d bytes, and the limit is %d", l.number, letters(i), len(cell), MaxCellBytes)
		}
	}
	b.rows, b.cells = b.rows+1, b.cells+len(l.cells)
	switch {
	case len(l.cells) > MaxColumns:
		return errTooWide(l.number)
	case b.rows > MaxRows || b.cells > MaxCells:
		return fmt.Errorf("more than %d rows or %d cells, the limits for a table: split it", MaxRows, MaxCells)
	}
	s.lines = append(s.lines, l)
	return nil
}

func errTooWide(row int) error {
	return fmt.Errorf("row %d has more than %d columns, the limit for a table", row, MaxColumns)
}

// letters returns a spreadsheet's name for a column that is counted from 0.
func letters(column int) string {
	if column < 26 {
		return string(rune('A' + column))
	}
	return letters(column/26-1) + letters(column%26)
}

// ErrEmpty is wrapped by the error for a file without any content.
var ErrEmpty = errors.New("the file is empty")

// chooseSheet returns the one sheet that has the table.
func (t *Table) chooseSheet(sheets []sheet, m *matcher) (*sheet, error) {
	var candidates, complete, filled []*sheet
	for i := range sheets {
		s := &sheets[i]
		if len(s.lines) == 0 {
			continue
		}
		filled = append(filled, s)
		if at, score := m.findHeader(s.lines); score > 0 && (m.schema.Sheet == "" || m.schema.Sheet == s.name) {
			if candidates = append(candidates, s); m.complete(s.lines, at) {
				complete = append(complete, s)
			}
		}
	}
	if len(complete) > 0 {
		candidates = complete
	}
	switch {
	case len(filled) == 0:
		return nil, fmt.Errorf("%w: add a header row with the columns %s", ErrEmpty, m.names())
	case len(candidates) == 0 && m.schema.Sheet != "":
		return nil, fmt.Errorf("no sheet named %q has a header row with the columns %s", m.schema.Sheet, m.names())
	case len(candidates) == 0:
		return nil, fmt.Errorf("no header row found in the first %d rows; the columns are %s", maxTitleRows, m.names())
	case len(complete) > 1:
		return nil, fmt.Errorf("the sheets %q and %q both have this table: keep only one in the workbook, or select one", complete[0].name, complete[1].name)
	}
	for _, s := range filled {
		if s != candidates[0] {
			t.note("sheet %q is not read", s.name)
		}
	}
	return candidates[0], nil
}

// maxNotes bounds Table.Notes.
const maxNotes = 50

func (t *Table) note(format string, args ...any) {
	switch {
	case len(t.Notes) < maxNotes:
		t.Notes = append(t.Notes, t.File+": "+fmt.Sprintf(format, args...))
	case len(t.Notes) == maxNotes:
		t.Notes = append(t.Notes, t.File+": further notes are not shown")
	}
}

func (t *Table) problem(row int, column, format string, args ...any) {
	t.Problems.Add(Problem{File: t.File, Sheet: t.Sheet, Row: row, Column: column, Message: fmt.Sprintf(format, args...)})
}
