package page

import (
	"slices"
	"strings"
	"unicode"
)

// Headings returns the columns that have their own place on the screen.
func (t *Table) Headings() []string { return t.Columns[:len(t.Columns)-t.Details] }

// Numeric reports whether a column holds numbers.
func (t *Table) Numeric(column int) bool {
	return slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[column].number })
}

// PlacedCell is a cell as the template draws it.
type PlacedCell struct {
	Cell
	// Heading labels the cell where rows are stacked.
	Heading string
	Details []string
}

// Place lays out rows. A missing value is aligned like the numbers of its column.
func (t *Table) Place(rows [][]Cell) [][]PlacedCell {
	placed, headings := make([][]PlacedCell, len(rows)), t.Headings()
	for column, heading := range headings {
		numeric := t.Numeric(column)
		for i, row := range rows {
			c := PlacedCell{Cell: row[column], Heading: heading}
			c.number = c.number || numeric && c.Text == None
			placed[i] = append(placed[i], c)
		}
	}
	for i, row := range rows {
		for _, c := range row[len(headings):] {
			if c.Text != "" && c.Text != row[0].Note { // an account's ID is often its credit code
				placed[i][0].Details = append(placed[i][0].Details, c.Text)
			}
		}
	}
	return placed
}

// Footer returns the totals, if there are any, as rows.
func (t *Table) Footer() [][]Cell {
	if t.Totals == nil {
		return nil
	}
	row := make([]Cell, len(t.Columns))
	copy(row, t.Totals)
	return [][]Cell{row}
}

// Generous estimates for table.css on a phone, in pixels.
const (
	phoneWidth   = 358
	cellGap      = 8
	tagPadding   = 16
	letterWidth  = 9
	hanWidth     = 14
	wrappedWidth = 6 * hanWidth
)

// Stacked reports whether the columns may not fit a phone's screen. Each row is then drawn as a list of labelled values,
// so that no amount is cut off. CSS alone cannot tell whether a table overflows.
func (t *Table) Stacked() bool {
	rows, total := slices.Concat(t.Rows, t.Footer()), 0
	for column, heading := range t.Headings() {
		width := max(longestWord(heading), 3*hanWidth)
		for _, row := range rows {
			width = max(width, row[column].leastWidth())
		}
		total += width + cellGap
	}
	return len(t.Columns) > 1 && (total-cellGap > phoneWidth || t.Details > 0)
}

func (c *Cell) leastWidth() int {
	switch {
	case c.number:
		return textWidth(c.Text)
	case c.Tag != nil:
		return textWidth(c.Text) + tagPadding
	case c.Pick != "":
		return max(longestWord(c.Text), wrappedWidth) + 3*hanWidth
	}
	width := max(longestWord(c.Text), min(textWidth(c.Text+c.Note), wrappedWidth))
	for _, l := range c.Links {
		width = max(width, longestWord(l.Text))
	}
	return width
}

func fullWidth(r rune) bool { return r >= '\u2e80' }

func textWidth(s string) (width int) {
	for _, r := range s {
		switch {
		case fullWidth(r):
			width += hanWidth
		case unicode.IsUpper(r):
			width += letterWidth + 2
		default:
			width += letterWidth
		}
	}
	return width
}

func longestWord(s string) (width int) {
	for word := range strings.FieldsFuncSeq(s, func(r rune) bool { return r == ' ' || fullWidth(r) }) {
		width = max(width, textWidth(word))
	}
	return width
}
