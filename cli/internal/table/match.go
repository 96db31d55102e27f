package table

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// maxTitleRows is how far down the header is looked for, not counting empty rows.
const maxTitleRows = 30

// maxHeaderBytes is the length from which a cell is not taken for a header.
const maxHeaderBytes = 512

// alwaysIgnored are the headers of row numbers and remarks.
var alwaysIgnored = []string{"序号", "no", "#", "row", "备注", "remark", "remarks", "note", "notes", "comment", "comments"}

// matcher finds a schema's columns by their headers.
type matcher struct {
	schema  Schema
	columns map[string]*Column
	months  map[int]*Column
	// ignored has the headers of Schema.Ignore.
	ignored map[string]bool
	// recognize replaces the schema in a Stream.
	recognize Recognizer
}

var (
	headerNoise = strings.NewReplacer("_", "", "-", "", ".", "", "*", "", ":", "")
	headerHints = strings.NewReplacer("(必填)", "", "(选填)", "", "(required)", "", "(optional)", "")
)

// HeaderKey returns the form in which headers are compared.
func HeaderKey(s string) string { return headerNoise.Replace(headerHints.Replace(parse.Key(s))) }

func newMatcher(schema Schema) *matcher {
	m := &matcher{schema: schema, columns: map[string]*Column{}, months: map[int]*Column{}, ignored: map[string]bool{}}
	for i := range schema.Columns {
		for _, alias := range schema.Columns[i].Aliases {
			m.columns[HeaderKey(alias)] = &schema.Columns[i]
		}
	}
	for i := range schema.Columns {
		if c := &schema.Columns[i]; c.month != 0 {
			m.months[c.month] = c
		} else {
			m.columns[HeaderKey(c.Name)] = c // a name takes precedence over another column's alias
		}
	}
	for _, name := range schema.Ignore {
		m.ignored[HeaderKey(name)] = true
	}
	return m
}

func (m *matcher) names() bilingual.Text {
	var chinese, english []string
	for _, c := range m.schema.Columns {
		chinese, english = append(chinese, c.Chinese()), append(english, c.Name)
	}
	return bilingual.New("%[1]s", "%[2]s", strings.Join(chinese, "、"), strings.Join(english, ", "))
}

// heading is what a header cell says.
type heading struct {
	column *Column
	// ignored is set for a column that is not read, and named if Schema.Ignore says so.
	ignored, named bool
	// addition follows the name, as in 持有量（万吨）.
	addition string
	// year is that of a month, if it has one.
	year tx.Year
}

var headerAddition = regexp.MustCompile(`^(.+?)(\(.+\)|/\D.*|/10.+)[*:]?$`)

func (m *matcher) match(header string) heading {
	if header == "" || len(header) > maxHeaderBytes {
		return heading{}
	}
	if m.recognize != nil {
		column, unit := m.recognize(header)
		return heading{column: column, addition: unit}
	}
	h := m.byName(header)
	if parts := headerAddition.FindStringSubmatch(headerHints.Replace(parse.Key(header))); parts != nil && h == (heading{}) {
		h = m.byName(parts[1])
		h.addition = strings.TrimPrefix(parts[2], "/")
	}
	return h
}

func (m *matcher) byName(name string) heading {
	key := HeaderKey(name)
	if c := m.columns[key]; c != nil {
		return heading{column: c}
	}
	if m.ignored[key] || slices.Contains(alwaysIgnored, key) {
		return heading{ignored: true, named: m.ignored[key]}
	}
	if len(m.months) > 0 {
		year, month, _ := parse.Month(name)
		return heading{column: m.months[month], year: year}
	}
	return heading{}
}

// headers returns a row as a header. In a header of two rows, a column without a group has its name in the upper one.
func (m *matcher) headers(lines []line, at int) []cell {
	l := line{cells: slices.Clone(lines[at].cells)}
	if at == 0 {
		return l.cells
	}
	for i, above := range lines[at-1].cells {
		if l.cell(i).text != "" {
			continue
		}
		if h := m.match(above.text); h.column != nil || h.ignored {
			*l.at(i) = above
		}
	}
	return l.cells
}

var dayOrTime = regexp.MustCompile(`^20\d\d[-/.年]?\d\d?[-/.月]?\d\d?日?(?:$|[ T]\d)`)

func (m *matcher) found(lines []line, at int) map[*Column]bool {
	found := map[*Column]bool{}
	for _, header := range m.headers(lines, at) {
		if m.recognize != nil && dayOrTime.MatchString(header.text) {
			return nil // a title such as "date,2024-01-05"
		}
		if c := m.match(header.text).column; c != nil {
			found[c] = true
		}
	}
	return found
}

// findHeader returns the first of the rows that name the most columns, and their number.
func (m *matcher) findHeader(lines []line) (at, score int) {
	for i := range lines {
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
