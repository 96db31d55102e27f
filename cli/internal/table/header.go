package table

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// boundColumn is a column at its place in a file.
type boundColumn struct {
	*Column
	index  int
	header string // as the file has it
	// unit applies to cells that have none. It is that of the header, unless fromTitle is set.
	unit      string
	fromTitle bool
	year      tx.Year
	// rowsUnit is what the Unit column states, if that is the same in all rows. It applies to totals.
	rowsUnit string
	// tally is set for a column of a Stream whose totals are checked.
	tally *tally
}

// label names a column in messages.
func (c *boundColumn) label() string {
	return letters(c.index) + " (" + strings.Join(strings.Fields(c.header), " ") + ")"
}

// readHeader reads the titles, the header and a row of units, and returns the index of the next row.
func (t *Table) readHeader(s *sheet, m *matcher) (next int) {
	lines := s.top()
	at, _ := m.findHeader(lines)
	t.header, t.points.decimal = lines[at], s.commaSeparated
	for i, c := range m.headers(lines, at) {
		if c.filled() {
			t.bind(i, c, m)
			t.headed[i] = true
		}
	}
	for _, c := range m.schema.Columns {
		if c.Required && !t.Has(c.Name) {
			t.problem(t.header.number, "", "缺少“%[1]s”列", "the column %[2]s is missing",
				c.Chinese(), strings.Join(slices.Compact([]string{c.Name, c.Chinese()}), " or "))
		}
	}
	for _, c := range t.bound {
		if slices.Contains(s.hiddenColumns, c.index) {
			t.note("%s列已隐藏，仍照常读取", "the hidden column %s is read like the others", c.label())
		}
	}
	for _, text := range append(s.captions, t.Sheet) {
		t.addMentions(text, 0, false)
	}
	for i := range at {
		t.readTitle(&lines[i], s)
	}
	if next = at + 1; next < len(lines) && t.readUnitRow(&lines[next]) {
		t.requireResults(&lines[next])
		next++
	}
	return next
}

func (t *Table) bind(i int, header cell, m *matcher) {
	h, row, quoted := m.match(header.text), t.header.number, parse.Quote(header.text)
	t.named[i] = h.named
	if h.column == nil && !h.named && t.describesAmounts(HeaderKey(header.text), m) {
		t.remarks = append(t.remarks, i)
	}
	switch {
	case header.fault == noResult || header.fault == missingText:
		t.fail(row, letters(i), faults[header.fault])
	case h.column == nil && t.streamed: // its reader reports the column
		t.ignored = append(t.ignored, i)
	case h.ignored:
		t.note("%s列%s未读取", "column %s, %s, is not read", letters(i), quoted)
		t.ignored = append(t.ignored, i)
		if slices.Contains(alwaysIgnored, HeaderKey(strings.TrimSuffix(parse.Key(header.text), h.addition))) {
			t.addMentions(h.addition, row, false) // a remark has no unit of its own
		}
	case h.column == nil && m.schema.hasFlags:
		t.problem(row, letters(i), "无法识别列%s；可用的列：%s；可用--ignore-column跳过该列",
			"unknown column %s; the columns are %s; --ignore-column HEADER skips a column", quoted, m.names())
	case h.column == nil:
		p := t.locate(row, letters(i),
			bilingual.Errorf("无法识别列%s；可用的列：%s", "unknown column %s; the columns are %s", quoted, m.names()))
		p.UnknownHeader = strings.Join(strings.Fields(header.text), " ")
		t.Problems.Add(p)
	case t.Has(h.column.Name) && !t.streamed:
		t.problem(row, letters(i), "%s与%s列重复，请只保留一列", "%s repeats column %s: keep one of them",
			quoted, t.columns[h.column.Name].label())
	default:
		c := &boundColumn{Column: h.column, index: i, header: header.text, year: h.year}
		if t.columns[c.Name], t.bound = c, append(t.bound, c); c.Kind.amount() {
			t.stateUnit(c, row, h.addition)
			if parts := yearAlone.FindStringSubmatch(h.addition); parts != nil {
				c.year, _ = parse.Year(parts[1])
			}
		} else {
			t.addMentions(h.addition, row, false)
		}
	}
}

// describesAmounts reports whether a header is that of remarks, or of the unit or multiplier of amounts that are read.
func (t *Table) describesAmounts(key string, m *matcher) bool {
	subject := unitSuffix.ReplaceAllString(key, "")
	if subject == key {
		return slices.Contains(alwaysIgnored, key) || multiplierHeader.MatchString(key)
	}
	hasColumn := slices.ContainsFunc(t.header.cells, func(c cell) bool { return HeaderKey(c.text) == subject })
	return subject == "" || m.match(subject).column != nil || generalSubject.MatchString(subject) && !hasColumn
}

var (
	multiplierHeader = regexp.MustCompile(`(?i)(?:倍率|multiplier)$`)
	unitSuffix       = regexp.MustCompile(`(?:(?:计量)?单位|units?(?:ofmeasure(?:ment)?)?|uom)$`)
	generalSubject   = regexp.MustCompile(`^(?:电[量能]|数[量据值]|energy|value)$`)
	// besideUnit matches what a header may say besides a unit: the word for unit, and a year or a day.
	besideUnit = regexp.MustCompile(`(?:计量)?单位:?|\bunits?:` +
		`|(?:截[至止])?\b20\d\d(?:[-/.~年月]\d+)*(?:年[度末底初]?|月|日|\b)`)
	yearAlone = regexp.MustCompile(`[(,](20\d\d)(?:年度?)?[,)]`)
	unbracket = strings.NewReplacer("(", "", ")", "")
	// capitals restores the symbols that parse.Simplify has put in lower case.
	capitals   = strings.NewReplacer("kw", "kW", "mw", "MW", "gw", "GW", "kj", "kJ", "mj", "MJ", "gj", "GJ", "tj", "TJ", "nm3", "Nm3")
	timeFormat = regexp.MustCompile(`(?i)^\W*(?:yy|mm|dd|hh)[ymdhst\W]+$`)
)

// UnitIn returns the unit in what follows a header's name, without brackets, labels and dates.
func UnitIn(addition string) string {
	addition = capitals.Replace(headerHints.Replace(parse.Simplify(addition)))
	return strings.Trim(unbracket.Replace(besideUnit.ReplaceAllString(addition, "")), ",;、/ ")
}

// stateUnit gives a column the unit that its header or a row of units states.
func (t *Table) stateUnit(c *boundColumn, row int, addition string) {
	unit := UnitIn(addition)
	if unit == "" {
		return
	}
	wanted := c.Kind.unit()
	if wanted == "" { // each row's accessor checks the unit
		wanted = unit
	}
	var err error
	if c.unit, err = parse.AgreedUnit(wanted, c.unit, unit); err != nil {
		t.fail(row, c.label(), err)
	}
}

var unitHeaders = []string{"单位", "计量单位", "unit", "units"}

// readUnitRow applies a row that has nothing but the units of the amounts, and reports whether l is one.
func (t *Table) readUnitRow(l *line) bool {
	var stating []*boundColumn
	for _, c := range t.bound {
		one := l.cell(c.index)
		switch _, known := parse.UnitOf(UnitIn(one.text)); {
		case parse.Blank(one.text), one.flags&mergedDown != 0, slices.Contains(unitHeaders, HeaderKey(one.text)):
		case c.Kind == Text && timeFormat.MatchString(one.text):
		case known && c.Kind.amount() && (!startsWithDigit(one.text) || strings.HasPrefix(UnitIn(one.text), "10^")):
			stating = append(stating, c)
		default:
			return false
		}
	}
	for _, c := range stating {
		t.stateUnit(c, l.number, l.cells[c.index].text)
		t.noteUnit(c, l.number)
	}
	notUnit := func(c cell) bool { return startsWithDigit(c.text) || remark.MatchString(labelKey(c)) }
	return len(stating) > 0 || t.streamed && !slices.ContainsFunc(l.cells, notUnit)
}

func (t *Table) readTitle(l *line, s *sheet) {
	if !t.streamed && t.looksLikeData(l) { // a logger lists its settings above the header
		t.problem(l.number, "", "此行在表头上方，但像是数据，请移到表头下方或删除",
			"this row is above the header but looks like data: move it below the header, or delete it")
		return
	}
	t.note("第%d行是标题", "row %d is a title", l.number)
	var texts []string
	shown := !s.hidden(l.number)
	for i, c := range l.cells {
		switch {
		case c.fault == noResult || c.fault == missingText: // it could state a unit
			t.fail(l.number, letters(i), faults[c.fault])
		case c.text != "" && !slices.ContainsFunc(t.bound, func(b *boundColumn) bool { return b.index == i && b.header == c.text }):
			texts = append(texts, c.text)
			shown = shown && c.fault != concealed && c.fault != struckOut && !slices.Contains(s.hiddenColumns, i)
		}
	}
	title := strings.Join(texts, "\t")
	label, _, _ := strings.Cut(labelKey(l.cell(max(0, l.first()))), ":")
	for i, c := range l.cells {
		if totalLabel.MatchString(label) && digit.MatchString(c.text) {
			t.noteUnchecked(i)
		}
	}
	t.addMentions(title, l.number, shown)
	for _, parts := range yearInTitle.FindAllStringSubmatch(parse.Fold(title), maxTitleYears) {
		t.titleYears = append(t.titleYears, parts[1])
	}
}

// yearInTitle matches a year that is not part of a date or of a document's number.
var yearInTitle = regexp.MustCompile(`\b(20\d\d)(?: *年 *(?:[^\d ]|$)|、| [A-Za-z]|$)`)

// maxTitleYears bounds the years that are taken from one row.
const maxTitleYears = 4

// NoteOtherYear adds a note, once, if the titles name years but not this one. That is no problem, because a title may
// name the year in which the table was made.
func (t *Table) NoteOtherYear(year tx.Year) {
	if year == 0 || len(t.titleYears) == 0 || slices.Contains(t.titleYears, strconv.Itoa(int(year))) {
		return
	}
	t.note("请核对年度：标题写的是%s年，但数据按%d年度读取",
		"check the year: the title says %s, but the data are read for %d", t.titleYears[0], year)
	t.titleYears = nil
}

func (t *Table) looksLikeData(l *line) bool {
	filled, numbers := 0, 0
	for _, c := range t.bound {
		if text := l.cell(c.index).text; text != "" {
			filled++
			if _, err := parse.Quantity(text, "t", -1); err == nil {
				numbers++
			}
		}
	}
	return numbers > 0 && filled > 1 && 2*filled > len(t.bound)
}

func startsWithDigit(s string) bool {
	s = strings.TrimLeft(parse.Fold(s), "-−¥")
	return s != "" && s[0] >= '0' && s[0] <= '9'
}

// HeaderYear returns the year in a header such as 排放量（2023年度）, or 0.
func (t *Table) HeaderYear(column string) tx.Year {
	if c := t.columns[column]; c != nil {
		return c.year
	}
	return 0
}

// RequireYear records a problem for each of the MonthColumns whose header has another year.
func (t *Table) RequireYear(year tx.Year) {
	for _, c := range t.bound {
		if c.month != 0 && c.year != 0 && c.year != year {
			t.problem(t.header.number, c.label(), "该月份不在%d年，请更正表头或数据年度",
				"this month is not in %d: correct the header or the data year", year)
		}
	}
}
