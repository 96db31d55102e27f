package table

import (
	"errors"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
)

// sheet is a grid of cells without its empty rows.
type sheet struct {
	rows   []Row
	shared *sharedStrings
	// preview limits the sheet to the rows in which a header is looked for.
	preview                   bool
	hiddenRows, hiddenColumns []int // rows are sorted
	commaSeparated            bool
	// doubtfulResults is set if it has formulas, and was probably saved by a program that does not calculate them.
	doubtfulResults bool
	// captions are texts outside the grid, such as text boxes.
	captions     []string
	cells, bytes int
	block        strings.Builder
	scratch      []byte
}

var (
	errPreviewFull = bilingual.Errorf("预览结束", "end of the preview")
	errTooMany     = bilingual.Errorf("超过表格的上限（%d行或%d个单元格），请拆分",
		"more than %d rows or %d cells, the limits for a table: split it", MaxRows, MaxCells)
)

// maxTextBytes bounds the text of a sheet. A workbook can repeat a long shared string at almost no cost.
const maxTextBytes = 256 << 20

// add appends a row, within the limits of a table.
func (s *sheet) add(l *line) error {
	cells := l.cells
	for len(cells) > 0 && !cells[len(cells)-1].filled() {
		cells = cells[:len(cells)-1]
	}
	for _, c := range cells {
		s.cells, s.bytes = s.cells+1, s.bytes+len(c.text)
	}
	switch {
	case len(cells) == 0:
		return nil
	case s.preview && len(s.rows) == maxTitleRows:
		return errPreviewFull
	case s.preview:
		cells = cells[:min(len(cells), MaxColumns)]
	case len(cells) > MaxColumns:
		return bilingual.Errorf("第%d行超过表格的上限（%d列）",
			"row %d has more than %d columns, the limit for a table", l.number, MaxColumns)
	case len(s.rows) == MaxRows || s.cells > MaxCells:
		return errTooMany
	case s.bytes > maxTextBytes:
		return errUnpacked
	}
	s.rows = append(s.rows, Row{Number: l.number, cells: s.store(cells)})
	return nil
}

// store packs a row into a block with others. Rows of their own would leave gaps among the parser's garbage.
func (s *sheet) store(cells []cell) packed {
	const maxBlockBytes = 1 << 20
	if s.scratch = appendPacked(s.scratch[:0], cells); s.block.Len()+len(s.scratch) > s.block.Cap() {
		size := max(len(s.scratch), min(2*s.block.Cap(), maxBlockBytes))
		s.block.Reset()
		s.block.Grow(size)
	}
	s.block.Write(s.scratch)
	return packed(s.block.String()[s.block.Len()-len(s.scratch):])
}

// unpack reads a row into a line, whose memory it reuses.
func (s *sheet) unpack(i int, l *line) {
	l.number, l.cells = s.rows[i].Number, l.cells[:0]
	for rest := s.rows[i].cells; rest != ""; {
		var c cell
		c, rest = rest.next(s.shared)
		l.cells = append(l.cells, c)
	}
}

// top returns the rows in which a header is looked for.
func (s *sheet) top() []line {
	lines := make([]line, min(len(s.rows), maxTitleRows))
	for i := range lines {
		s.unpack(i, &lines[i])
	}
	return lines
}

func (s *sheet) hidden(row int) bool {
	_, found := slices.BinarySearch(s.hiddenRows, row)
	return found
}

// preview returns the top rows that read adds to a sheet. After an error it returns those before it.
func preview(read func(*sheet) error) ([]line, error) {
	s := &sheet{preview: true}
	if err := read(s); !errors.Is(err, errPreviewFull) {
		return s.top(), err
	}
	return s.top(), nil
}

// letters returns a spreadsheet's name for a column that is counted from 0.
func letters(column int) string {
	if column < 26 {
		return string(rune('A' + column))
	}
	return letters(column/26-1) + letters(column%26)
}
