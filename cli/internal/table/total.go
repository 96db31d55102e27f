package table

import (
	"cmp"
	"math/big"
	"regexp"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

// total is a total row that follows a number of data rows.
type total struct {
	row          Row
	label, after int
	// level counts the totals directly above it, as a month's total follows that of its last day.
	level int
}

var (
	subtotalLabel = regexp.MustCompile(`小计|^sub`)
	// partLabel matches the total of a named part, such as 2023年合计.
	partLabel = regexp.MustCompile(`.[合总小共]计|\d`)
)

func (t *Table) addTotal(l *line, after int) {
	one := total{row: Row{Number: l.number, table: t, cells: pack(l.cells)}, label: l.first(), after: after}
	if n := len(t.totals); n > 0 && t.totals[n-1].after == after {
		one.level = t.totals[n-1].level + 1
	}
	t.totals = append(t.totals, one)
	t.addMentions(l.cells[one.label].text, l.number, false)
	for i, c := range l.cells {
		if column := t.columnAt(i); i != one.label && digit.MatchString(c.text) && (column == nil || !column.summed()) {
			t.noteUnchecked(i)
		}
	}
}

func (c Column) summed() bool { return c.Unit != "" || c.Kind.unit() != "" }

func (t *Table) noteUnchecked(column int) {
	t.note("%s列有未核对的合计", "a total in column %s is not checked", letters(column))
}

// span is a number of consecutive data rows, and their sum in one column.
type span struct {
	rows int
	sum  *big.Rat
}

func (s span) minus(start span) span {
	return span{s.rows - start.rows, new(big.Rat).Sub(s.sum, start.sum)}
}

// checkTotals requires each total to be the sum of the whole column, of the rows between it and the previous or the
// next total, or of those since the previous total of its level. running returns a column's spans from the first row
// to each total and to the end, or nil if they cannot be added.
func (t *Table) checkTotals(running func(*boundColumn) []span) {
	for _, c := range t.bound {
		if len(t.totals) == 0 || !c.summed() {
			continue
		}
		upTo, start := running(c), span{sum: new(big.Rat)}
		if upTo == nil {
			t.noteUnchecked(c.index)
			continue
		}
		previous, byLevel := start, map[int]span{}
		for i, one := range t.totals {
			t.checkTotal(c, one, upTo[len(t.totals)], upTo[i].minus(previous), upTo[i+1].minus(upTo[i]),
				upTo[i].minus(cmp.Or(byLevel[one.level], start)))
			previous, byLevel[one.level] = upTo[i], upTo[i]
		}
	}
}

func (t *Table) checkTotal(c *boundColumn, one total, whole, above, below, level span) {
	stated, label := one.row.cell(c.index), labelKey(one.row.cell(one.label))
	if c.index == one.label || stated.fault == noResult || stated.fault == 0 && parse.Blank(stated.text) {
		return
	}
	n, err := one.row.amount(c)
	if err != nil {
		t.fail(one.row.Number, c.label(), err)
		return
	}
	// A total without a unit may be in that of its rows, or in the one that they are converted to.
	var other *big.Rat
	if t.streamed {
		other, _ = parse.Quantity(stated.text, c.unit, -1, c.Unit)
	} else if len(t.Rows) > 0 {
		other, _ = one.row.amount(c, t.Rows[max(0, one.after-1)].unitFor(c))
	}
	rounded := false
	for _, s := range []span{whole, above, below, level} {
		if s.rows == 0 && whole.rows > 0 && !subtotalLabel.MatchString(label) {
			continue
		}
		if s.sum.Cmp(n) == 0 || s.sum.Cmp(cmp.Or(other, n)) == 0 {
			return
		}
		rounded = rounded || c.roundsTo(s, n, decimalsOf(stated.text))
	}
	switch inList := one.level > 0 || below.rows == 0 && one != t.totals[len(t.totals)-1]; {
	case rounded:
		t.note("%s列的合计与各行之和有舍入差异", "a total in column %s differs from its rows within rounding", c.label())
	case t.streamed && inList && partLabel.MatchString(label): // a breakdown, such as by year or by tariff
		t.noteUnchecked(c.index)
	default:
		t.problem(one.row.Number, c.label(), "合计为%s，但各行之和为%s，请检查是否有遗漏或重复的行",
			"the total is %s, but the rows add up to %s: look for a missing or repeated row",
			parse.Quote(stated.text), c.show(whole.sum))
	}
}

// roundsTo reports whether the rounding of a total, or that of its rows, explains their difference.
func (c *boundColumn) roundsTo(s span, total *big.Rat, decimals int) bool {
	if c.rounding == nil {
		return false
	}
	difference, ofRows := new(big.Rat).Sub(s.sum, total), big.NewRat(int64(s.rows), 1)
	difference.Abs(difference)
	return difference.Cmp(roundingError(decimals)) <= 0 || difference.Cmp(ofRows.Mul(ofRows, c.rounding)) < 0
}

func decimalsOf(number string) int {
	_, fraction, _ := strings.Cut(number, ".")
	return min(mostDecimals, len(fraction)-len(strings.TrimLeft(fraction, "0123456789")))
}

func (c *boundColumn) show(sum *big.Rat) bilingual.Text {
	switch c.Kind {
	case Tonnes:
		return bilingual.New("%s吨", "%s t", sum.RatString())
	case Yuan:
		return bilingual.New("%s元", "%s yuan", sum.FloatString(2))
	}
	unit := c.Unit
	if c.rounding != nil { // readings are added as they are written
		unit = cmp.Or(c.unit, unit)
	}
	decimals, _ := sum.FloatPrec()
	return bilingual.Plain(strings.TrimSuffix(sum.FloatString(decimals)+" "+unit, " 1"))
}

// runningSums is the argument of checkTotals for a table that holds its rows.
func (t *Table) runningSums(c *boundColumn) (upTo []span) {
	sum, from := new(big.Rat), 0
	for _, one := range append(t.totals, total{after: len(t.Rows)}) {
		for _, row := range t.Rows[from:one.after] {
			n, err := row.amount(c)
			if err != nil {
				return nil // the accessor reports the cell
			}
			sum.Add(sum, n)
		}
		upTo, from = append(upTo, span{one.after, new(big.Rat).Set(sum)}), one.after
	}
	return upTo
}

// amount reads a cell of a summed column.
func (r Row) amount(c *boundColumn, alsoStated ...string) (*big.Rat, error) {
	one := r.cell(c.index)
	switch {
	case one.fault != 0 || parse.Blank(one.text):
		return new(big.Rat), faults[one.fault]
	case r.table.streamed:
		n, err := c.reading(one.text)
		return fromFloat(n), err
	case c.Kind == Measure:
		return r.measure(c, one, c.Unit, -1, alsoStated)
	}
	switch text, err := r.withUnit(c, one); {
	case err != nil:
		return nil, err
	case c.Kind == Yuan:
		fen, err := parse.Yuan(text)
		return big.NewRat(int64(fen), 100), err
	case c.Kind == Tonnes:
		tonnes, err := parse.SignedTonnes(text)
		return big.NewRat(int64(tonnes), 1), err
	default:
		return parse.Quantity(text, c.Unit, -1)
	}
}
