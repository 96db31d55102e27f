package table

import (
	"math/big"
	"regexp"
	"slices"

	"carbonledger/cli/internal/parse"
)

var (
	totalLabel = regexp.MustCompile(`^(?:(?:grand|sub-?)?totals?|sum|.{0,12}(?:合计|总计|小计|共计)(?:\(.*\))?):?$`)
	// A remark needs punctuation, so that an account id or a name is never taken for one.
	remark = regexp.MustCompile(`^(?:#|(?:注|备注|说明|单位|(?:填表|填报|制表|审核|复核|负责|经办|联系|数据|资料|导出|打印).{0,4}|notes?|source)\d*:)`)
)

// readBody separates data rows from total rows, repeated headers and remarks.
func (t *Table) readBody(lines []line, h *header) {
	t.Rows = make([]Row, 0, len(lines))
	var totals []total
	hidden, stray := 0, map[int]bool{}
	for i := range lines {
		l := &lines[i]
		row := Row{Number: l.number, table: t, cells: l.cells}
		switch label := firstCell(l); {
		case slices.Equal(l.cells, h.line.cells):
			t.note("row %d repeats the header", l.number)
		case h.onlyLabel(l, label) && totalLabel.MatchString(parse.Key(l.cells[label])):
			totals = append(totals, total{row, label, len(t.Rows)})
		case h.hasNoQuantity(l) && remark.MatchString(parse.Key(l.cells[label])) && (h.onlyLabel(l, label) || allRemarks(l)):
			t.note("row %d is a remark", l.number)
			t.readUnits(l, h, false)
		default:
			for k, cell := range l.cells {
				if cell != "" && !h.covered[k] && !stray[k] {
					stray[k] = true
					t.problem(l.number, letters(k), "%s is in a column without a header: name the column, or quote a value that contains the separator",
						parse.Quote(cell))
				}
			}
			if !slices.ContainsFunc(h.bound, func(c *boundColumn) bool { return l.cell(c.index) != "" }) {
				t.note("row %d has no data", l.number)
				t.readUnits(l, h, false)
				continue
			}
			t.checkCells(l, h)
			t.Rows = append(t.Rows, row)
			if l.hidden {
				hidden++
			}
		}
	}
	if hidden > 0 {
		t.note("%d hidden or filtered rows are read like the others", hidden)
	}
	t.checkTotals(totals, h)
}

func firstCell(l *line) int {
	return slices.IndexFunc(l.cells, func(s string) bool { return s != "" })
}

// onlyLabel reports whether a row has no text besides one cell.
func (h *header) onlyLabel(l *line, label int) bool {
	return !slices.ContainsFunc(h.bound, func(c *boundColumn) bool {
		return c.Kind == Text && c.index != label && !parse.Blank(l.cell(c.index))
	})
}

func (h *header) hasNoQuantity(l *line) bool {
	return !slices.ContainsFunc(h.bound, func(c *boundColumn) bool {
		cell := l.cell(c.index)
		return c.Kind != Text && cell != "" && !remark.MatchString(parse.Key(cell))
	})
}

func allRemarks(l *line) bool {
	return !slices.ContainsFunc(l.cells, func(s string) bool { return s != "" && !remark.MatchString(parse.Key(s)) })
}

func (t *Table) checkCells(l *line, h *header) {
	for _, c := range h.bound {
		switch cell := l.cell(c.index); {
		case c.Kind != Text && slices.Contains(l.merged, c.index):
			t.problem(l.number, c.label(), "the amount is merged with the row above: give each row its own amount")
		case c.Required && cell == "":
			t.problem(l.number, c.label(), "the cell is empty: fill it in; if cells were merged, repeat the value in each row")
		case c.Required && parse.Blank(cell):
			t.problem(l.number, c.label(), "%s stands for no value, but one is required", parse.Quote(cell))
		}
	}
}

// total is a total row that follows a number of data rows.
type total struct {
	row          Row
	label, after int
}

// checkTotals requires each total to be the sum of the whole column, or of the rows between it and the previous or
// the next total.
func (t *Table) checkTotals(totals []total, h *header) {
	for _, one := range totals {
		t.note("row %d is a total", one.row.Number)
	}
	for _, c := range h.bound {
		if len(totals) == 0 || c.Kind != Tonnes && c.Kind != Yuan {
			continue
		}
		sums, ok := t.groupSums(totals, c)
		if !ok {
			continue // the accessor reports the bad cell
		}
		all := new(big.Int)
		for _, sum := range sums {
			all.Add(all, sum)
		}
		for i, one := range totals {
			if c.index == one.label || !one.row.Has(c.Name) {
				continue
			}
			n, err := one.row.quantity(c)
			equal := func(sum *big.Int) bool { return sum.Cmp(big.NewInt(n)) == 0 }
			if err != nil {
				t.problem(one.row.Number, c.label(), "%v", err)
			} else if !equal(all) && !equal(sums[i]) && !equal(sums[i+1]) {
				sum := all.String() + " t"
				if c.Kind == Yuan {
					sum = new(big.Rat).SetFrac(all, big.NewInt(100)).FloatString(2) + " yuan"
				}
				t.problem(one.row.Number, c.label(), "the total is %s, but the rows add up to %s: look for a missing or repeated row",
					parse.Quote(one.row.Cell(c.Name)), sum)
			}
		}
	}
}

// groupSums sums a column before each total, and after the last.
func (t *Table) groupSums(totals []total, c *boundColumn) (sums []*big.Int, ok bool) {
	from := 0
	for _, one := range append(slices.Clip(totals), total{after: len(t.Rows)}) {
		sum := new(big.Int)
		for _, row := range t.Rows[from:one.after] {
			n, err := row.quantity(c)
			if err != nil {
				return nil, false
			}
			sum.Add(sum, big.NewInt(n))
		}
		sums, from = append(sums, sum), one.after
	}
	return sums, true
}

// quantity reads a cell of a summed column, in tonnes or fen.
func (r Row) quantity(c *boundColumn) (int64, error) {
	if !r.Has(c.Name) {
		return 0, nil
	}
	if c.Kind == Yuan {
		fen, err := parse.Yuan(r.withUnit(c.Name))
		return int64(fen), err
	}
	tonnes, err := parse.SignedTonnes(r.withUnit(c.Name))
	return int64(tonnes), err
}
