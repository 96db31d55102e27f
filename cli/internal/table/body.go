package table

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

var (
	totalLabel = regexp.MustCompile(`^(?:(?:grand|sub-?)?totals?|sum|.{0,12}(?:合计|总计|小计|共计))(?:\(.*\))?:?$`)
	// A remark needs punctuation, so that an account id or a name is never taken for one.
	remark = regexp.MustCompile(`^(?:#|(?:注|备注|说明|(?:计量)?单位|(?:填表|填报|制表|审核` +
		`|复核|负责|经办|联系|数据|资料|导出|打印).{0,4}` +
		`|notes?|source|units?)\d*:)`)
)

// readBody separates data rows from total rows, repeated headers and remarks. The table takes over the sheet's rows.
func (t *Table) readBody(s *sheet, from int) {
	t.Rows = s.rows[:0]
	var l line
	hidden := 0
	for i := from; i < len(s.rows); i++ {
		s.unpack(i, &l)
		row := Row{Number: l.number, table: t, cells: s.rows[i].cells}
		switch label := l.first(); {
		case label < 0: // a merged cell covers all its values
		case l.repeats(&t.header):
			t.requireResults(&l)
			t.note("第%d行是重复的表头", "row %d repeats the header", l.number)
		case t.onlyLabel(&l, label) && totalLabel.MatchString(labelKey(l.cells[label])):
			t.requireResult(&l, label) // nothing is booked from its other cells
			t.note("第%d行是合计", "row %d is a total", l.number)
			t.addTotal(&l, len(t.Rows))
		case t.isRemark(&l, label):
			t.requireResults(&l)
			t.note("第%d行是备注", "row %d is a remark", l.number)
			t.addMentions(l.joined(), l.number, false)
		case !slices.ContainsFunc(t.bound, func(c *boundColumn) bool { return l.cell(c.index).filled() }):
			t.checkStray(&l)
			t.note("第%d行没有数据", "row %d has no data", l.number)
			t.addMentions(l.joined(), l.number, false)
		default:
			if t.checkStray(&l); !t.checkCells(&l) {
				row.cells = pack(l.cells)
			}
			if t.Rows = append(t.Rows, row); s.hidden(l.number) {
				hidden++
			}
		}
	}
	if hidden > 0 {
		t.note("%d个隐藏或被筛选掉的行仍照常读取", "%d hidden or filtered rows are read like the others", hidden)
	}
	t.notePoints()
	t.applyMentions()
	t.checkTotals(t.runningSums)
}

// requireResults refuses uncalculated formulas in a row that is not data. With their results, it could be.
func (t *Table) requireResults(l *line) {
	for i := range l.cells {
		if i == l.first() || t.columnAt(i) != nil {
			t.requireResult(l, i)
		}
	}
}

func (t *Table) requireResult(l *line, column int) {
	if l.cells[column].fault == noResult {
		t.fail(l.number, letters(column), faults[noResult])
	}
}

func (t *Table) columnAt(index int) *boundColumn {
	if i := slices.IndexFunc(t.bound, func(c *boundColumn) bool { return c.index == index }); i >= 0 {
		return t.bound[i]
	}
	return nil
}

func (l *line) repeats(other *line) bool {
	return slices.EqualFunc(l.cells, other.cells, func(a, b cell) bool { return a.text == b.text })
}

func labelKey(c cell) string { return parse.Key(parse.Simplify(c.text)) }

func (l *line) joined() string {
	var texts []string
	for _, c := range l.cells {
		if c.text != "" {
			texts = append(texts, c.text)
		}
	}
	return strings.Join(texts, "\t")
}

// onlyLabel reports whether a row has no text besides one cell.
func (t *Table) onlyLabel(l *line, label int) bool {
	return !slices.ContainsFunc(t.bound, func(c *boundColumn) bool {
		return c.Kind == Text && c.index != label && !parse.Blank(l.cell(c.index).text)
	})
}

func (t *Table) isRemark(l *line, label int) bool {
	other := func(c cell) bool {
		return c.filled() && (c.fault == errorValue || !strings.ContainsAny(c.text, "#:：＃∶") || !remark.MatchString(labelKey(c)))
	}
	hasAmount := func(c *boundColumn) bool {
		one := l.cell(c.index)
		return c.Kind.amount() && (other(one) || c.index != label && overflows(one.text))
	}
	return !other(l.cells[label]) && !slices.ContainsFunc(t.bound, hasAmount) &&
		(t.onlyLabel(l, label) || !slices.ContainsFunc(l.cells, other))
}

// overflows reports whether text is what a spreadsheet shows in a column that is too narrow.
func overflows(text string) bool {
	return strings.HasPrefix(text, "###") && strings.Trim(text, "#") == ""
}

// checkStray reports the first value in each column without a header.
func (t *Table) checkStray(l *line) {
	for i, c := range l.cells {
		if c.filled() && !t.headed[i] {
			t.headed[i] = true
			t.problem(l.number, letters(i), "%s所在的列没有表头，请添加表头；含有分隔符的值请用引号括起",
				"%s is in a column without a header: name the column, or quote a value that contains the separator", parse.Quote(c.text))
		}
	}
}

// checkCells records the problems that do not depend on a cell's type, and marks those cells as rejected.
func (t *Table) checkCells(l *line) (ok bool) {
	ok = true
	for _, c := range t.bound {
		t.points.see(c, l.cell(c.index).text)
		if err := t.checkCell(l, c); err != nil {
			t.fail(l.number, c.label(), err)
			l.at(c.index).flags |= rejected
			ok = false
		}
	}
	return ok
}

// ErrEmptyCell is the problem of a cell that needs a value.
var ErrEmptyCell = bilingual.Errorf("单元格为空，请填写；如有合并单元格，请在每行重复填写",
	"the cell is empty: fill it in; if cells were merged, repeat the value in each row")

func (t *Table) checkCell(l *line, c *boundColumn) error {
	switch one := l.cell(c.index); {
	case one.fault == errorValue || overflows(one.text):
		return bilingual.Errorf("%s：%w", "%s: %w", parse.Quote(one.text), faults[errorValue])
	case one.fault != 0 && (one.fault < mixedRuns || c.Kind.amount()):
		return faults[one.fault]
	case len(one.text) > MaxCellBytes:
		return bilingual.Errorf("单元格有%d字节，上限为%d字节",
			"the cell has %d bytes, and the limit is %d", len(one.text), MaxCellBytes)
	case c.Kind.amount() && one.flags&mergedDown != 0 && digit.MatchString(parse.Fold(one.text)):
		return bilingual.Errorf("数量与上一行合并，请在每行单独填写",
			"the amount is merged with the row above: give each row its own amount")
	case c.Kind.amount() && t.spansColumns(l, c.index):
		return bilingual.Errorf("数值跨列合并，请在每列单独填写",
			"the amount is merged across columns: give each column its own amount")
	case c.Required && one.text == "":
		return ErrEmptyCell
	case c.Required && parse.Blank(one.text):
		return bilingual.Errorf("此项必填，不能填写%s", "%s stands for no value, but one is required", parse.Quote(one.text))
	}
	return nil
}

// spansColumns reports whether a value in a column of amounts reaches under another header, or a number from another
// kind of column reaches into it.
func (t *Table) spansColumns(l *line, column int) bool {
	first := column
	for l.cell(first).flags&mergedAcross != 0 {
		first--
	}
	if first < column {
		_, notNumber := parse.Quantity(l.cells[first].text, "t", -1)
		return notNumber == nil && l.cells[first].flags&rejected == 0
	}
	for i := column + 1; l.cell(i).flags&mergedAcross != 0; i++ {
		if t.headed[i] {
			return !parse.Blank(l.cells[column].text)
		}
	}
	return false
}
