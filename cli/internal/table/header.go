package table

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
)

// maxTitleRows is how far down the header is looked for, not counting empty rows.
const maxTitleRows = 30

// alwaysIgnored are the headers of row numbers and remarks.
var alwaysIgnored = []string{"序号", "no", "#", "row", "备注", "remark", "remarks", "note", "notes", "comment", "comments"}

// matcher finds a schema's columns by their headers.
type matcher struct {
	schema  Schema
	columns map[string]*Column
	ignored map[string]bool
}

var headerNoise = strings.NewReplacer("_", "", "-", "", ".", "", "*", "", ":", "", "(必填)", "", "(选填)", "", "(required)", "", "(optional)", "")

func headerKey(s string) string { return headerNoise.Replace(parse.Key(s)) }

func newMatcher(schema Schema) *matcher {
	m := &matcher{schema: schema, columns: map[string]*Column{}, ignored: map[string]bool{}}
	for i := range schema.Columns {
		for _, alias := range schema.Columns[i].Aliases {
			m.columns[headerKey(alias)] = &schema.Columns[i]
		}
	}
	for i := range schema.Columns { // a name takes precedence over another column's alias
		m.columns[headerKey(schema.Columns[i].Name)] = &schema.Columns[i]
	}
	for _, name := range slices.Concat(alwaysIgnored, schema.Ignore) {
		m.ignored[headerKey(name)] = true
	}
	return m
}

func (m *matcher) names() string {
	var names []string
	for _, c := range m.schema.Columns {
		names = append(names, c.Name)
	}
	return strings.Join(names, ", ")
}

var headerUnit = regexp.MustCompile(`^(.+?)(?:\((?:单位)?(.+)\)|/(.+))$`)

// match returns the column that a header names, and the unit that follows the name, as in 持有量（万吨）.
func (m *matcher) match(header string) (c *Column, unit string, ignored bool) {
	key := headerKey(header)
	if c := m.columns[key]; c != nil {
		return c, "", false
	}
	if parts := headerUnit.FindStringSubmatch(key); parts != nil && !m.ignored[key] {
		return m.columns[parts[1]], parts[2] + parts[3], m.ignored[parts[1]]
	}
	return nil, "", m.ignored[key]
}

// headers returns a row as a header. In a header of two rows, a column without a group has its name in the upper one.
func (m *matcher) headers(lines []line, at int) []string {
	cells := slices.Clone(lines[at].cells)
	if at == 0 {
		return cells
	}
	for i, above := range lines[at-1].cells {
		if c, _, ignored := m.match(above); lines[at].cell(i) == "" && (c != nil || ignored) {
			cells = append(cells, make([]string, max(0, i+1-len(cells)))...)
			cells[i] = above
		}
	}
	return cells
}

func (m *matcher) found(lines []line, at int) map[*Column]bool {
	found := map[*Column]bool{}
	for _, header := range m.headers(lines, at) {
		if c, _, _ := m.match(header); c != nil {
			found[c] = true
		}
	}
	return found
}

// findHeader returns the first of the rows that name the most columns, and their number.
func (m *matcher) findHeader(lines []line) (at, score int) {
	for i := range min(len(lines), maxTitleRows) {
		if n := len(m.found(lines, i)); n > score {
			at, score = i, n
		}
	}
	return at, score
}

// complete reports whether a header has all required columns.
func (m *matcher) complete(lines []line, at int) bool {
	found := m.found(lines, at)
	for i := range m.schema.Columns {
		if c := &m.schema.Columns[i]; c.Required && !found[c] {
			return false
		}
	}
	return true
}

// boundColumn is a column at its place in a file.
type boundColumn struct {
	*Column
	index  int
	header string // as the file has it
	unit   string // applies to cells that have none
}

// label names a column in messages.
func (c *boundColumn) label() string {
	return letters(c.index) + " (" + strings.Join(strings.Fields(c.header), " ") + ")"
}

// header is what the header row says about the rows below it.
type header struct {
	line    *line
	bound   []*boundColumn
	covered map[int]bool // columns that are read or ignored
}

func (t *Table) readHeader(s *sheet, at int, m *matcher) *header {
	h := &header{line: &s.lines[at], covered: map[int]bool{}}
	for i, text := range m.headers(s.lines, at) {
		c, unit, ignored := m.match(text)
		switch {
		case text == "":
			continue
		case c == nil && ignored:
			t.note("column %s, %s, is not read", letters(i), parse.Quote(text))
		case c == nil:
			t.problem(h.line.number, letters(i), "unknown column %s; the columns are %s", parse.Quote(text), m.names())
		case t.Has(c.Name):
			t.problem(h.line.number, letters(i), "%s repeats column %s: keep one of them", parse.Quote(text), t.columns[c.Name].label())
		default:
			t.columns[c.Name] = &boundColumn{Column: c, index: i, header: text, unit: unit}
			h.bound = append(h.bound, t.columns[c.Name])
		}
		h.covered[i] = true
	}
	for _, c := range m.schema.Columns {
		if c.Required && !t.Has(c.Name) {
			t.problem(h.line.number, "", "the column %s is missing", strings.Join(append([]string{c.Name}, c.Aliases[:min(1, len(c.Aliases))]...), " or "))
		}
	}
	t.readUnits(&line{cells: []string{s.name}}, h, false)
	for i := range at {
		if title := &s.lines[i]; looksLikeData(title, h) {
			t.problem(title.number, "", "this row is above the header but looks like data: move it below the header, or delete it")
		} else {
			t.note("row %d is a title", title.number)
			t.readUnits(title, h, true)
		}
	}
	return h
}

func looksLikeData(l *line, h *header) bool {
	filled, numbers := 0, 0
	for _, c := range h.bound {
		if cell := l.cell(c.index); cell != "" {
			filled++
			if _, err := parse.Decimal(cell, 6, parse.Units{}); err == nil {
				numbers++
			}
		}
	}
	return numbers > 0 && filled > 1 && 2*filled > len(h.bound)
}

var (
	unitLabel = regexp.MustCompile(`单位|units?:`)
	// A unit after a digit is part of an amount or a name, not a statement about the table.
	scaledUnit = regexp.MustCompile(`(?:^|[^0-9百千万])((?:百万|千|万|亿)(?:吨|t|元))|` +
		`(thousands?(?:of)?(?:t|yuan)|millions?(?:of)?(?:t|yuan)|[(:][km]t(?:co2e?)?(?:\)|$)|10\^?[4⁴]t|10,?000t|[':]000t|千克|公斤|单位:万$)`)
)

// readUnits applies a statement such as 单位：万吨 to the columns whose headers have no unit. Any other mention of a
// multiple of the unit is a problem, so that 万吨 can never be read as tonnes.
func (t *Table) readUnits(l *line, h *header, mayApply bool) {
	text := parse.Key(strings.Join(l.cells, ""))
	mentions := map[Kind][]string{}
	for _, found := range scaledUnit.FindAllStringSubmatch(text, -1) {
		kind := Tonnes
		if strings.HasSuffix(found[0], "元") || strings.HasSuffix(found[0], "yuan") {
			kind = Yuan
		}
		if mentions[kind] = append(mentions[kind], found[1]); strings.HasSuffix(found[0], "万") {
			mentions[Yuan] = append(mentions[Yuan], "")
		}
	}
	stated := mayApply && unitLabel.MatchString(text)
	plain := map[Kind]string{Tonnes: "吨", Yuan: "元"}
	for _, c := range h.bound {
		units := mentions[c.Kind]
		switch {
		case len(units) == 0 || c.unit != "":
		case stated && len(units) == 1 && units[0] != "" && strings.Count(text, plain[c.Kind]) <= 1:
			c.unit = units[0]
			t.note("column %s is read in %s, as row %d states", c.label(), c.unit, l.number)
		default:
			t.problem(l.number, c.label(), "%s mentions a unit that may apply to this column: state the unit in its header, as in %s(%s)",
				parse.Quote(strings.Join(l.cells, "")), c.Name, plain[c.Kind])
		}
	}
}
