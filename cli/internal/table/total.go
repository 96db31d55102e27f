package table

import (
	"cmp"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
)

// total is a total row that follows a number of data rows.
type total struct {
	row          Row
	label, after int
	tier
}

// tier is a total's place among nested totals.
type tier struct {
	// rank is 0 for 小计, 1 for 合计 and 2 for 总计.
	rank int
	// level counts the totals directly above it, as a month's total follows that of its last day.
	level int
}

var (
	subtotalLabel = regexp.MustCompile(`小计|^sub`)
	grandLabel    = regexp.MustCompile(`^(?:总计|grand)`)
	yearLabel     = regexp.MustCompile(`年(?:度|累计|初至今)?[合总小共]计|\((?:本年|ytd|year)`)
	// partLabel matches the total of a named part, such as 2023年合计.
	partLabel = regexp.MustCompile(`.[合总小共]计|\d`)
)

func (t *Table) addTotal(l *line, after int) {
	one := total{label: l.first(), after: after}
	label := labelKey(l.cells[one.label])
	if grandLabel.MatchString(label) {
		one.rank = 2
	} else if !subtotalLabel.MatchString(label) {
		one.rank = 1
	}
	if n := len(t.totals); n > 0 && t.totals[n-1].after == after {
		one.level = t.totals[n-1].level + 1
	}
	t.readStaleTotals(l)
	t.readLabel(l, label)
	one.row = Row{Number: l.number, table: t, cells: pack(l.cells)}
	t.totals = append(t.totals, one)
	for i, c := range l.cells {
		if column := t.columnAt(i); i != one.label && digit.MatchString(c.text) && (column == nil || !column.summed()) {
			t.noteUnchecked(i)
		}
	}
}

// readStaleTotals notes the totals whose formulas have no current result. They are not compared with the rows, so a
// unit in their row, which could be meant for the data, must count in another way.
func (t *Table) readStaleTotals(l *line) {
	if slices.ContainsFunc(l.cells, func(c cell) bool { return c.fault == noResult }) {
		t.addMentions(l.joined(), l.number, false)
	}
	for i, c := range l.cells {
		if c.fault != noResult {
			continue
		}
		_, unit := parse.CutUnit(c.text)
		column := t.columnAt(i)
		rowsLackUnit := column != nil && column.summed() && !column.headerHasUnit()
		switch {
		case rowsLackUnit && c.flags&unseenUnit != 0:
			t.requireResult(l, i)
		case rowsLackUnit && unit != "":
			l.cells[i].fault = 0 // only the saved result can show that the rows are not in this unit too
		default:
			t.noteUnchecked(i)
		}
	}
}

// readLabel gives a row's totals the unit in a label such as 合计（万吨）. That unit could also be meant for the data,
// unless the totals of all columns are certain to be compared with them.
func (t *Table) readLabel(l *line, label string) {
	name, addition, _ := strings.Cut(label, "(")
	written, compared := UnitIn(strings.TrimSuffix(addition, ":")), !partLabel.MatchString(name)
	unit, known := parse.UnitOf(written)
	if digit.MatchString(written) && (!known || startsWithDigit(written) && !strings.HasPrefix(written, "10^")) {
		t.noteUnchecked(l.first()) // as in 合计（500吨）
		known = false
	}
	for _, c := range t.bound {
		one := l.at(c.index)
		wanted, _ := parse.UnitOf(cmp.Or(c.unit, c.SumUnit, c.wanted()))
		text, err := parse.WithUnit(one.text, written)
		applies := known && err == nil && unit.Like(wanted) && startsWithDigit(text)
		if applies {
			one.text, one.shared = text, 0
		}
		compared = compared && (c.Kind == Text || applies && c.tally != nil)
	}
	if !compared {
		t.addMentions(l.cells[l.first()].text, l.number, false)
	}
}

func (c Column) summed() bool { return c.SumUnit != "" || c.Kind.unit() != "" }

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
// next total of at least its rank, or of those since the previous total of its tier. running returns a column's spans
// from the first row to each total and to the end, or nil if they cannot be added.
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
		previous, byTier := [3]span{start, start, start}, map[tier]span{}
		for i, one := range t.totals {
			next := i + 1
			for next < len(t.totals) && t.totals[next].rank < one.rank {
				next++
			}
			t.checkTotal(c, one, upTo[len(t.totals)], upTo[i].minus(previous[one.rank]), upTo[next].minus(upTo[i]),
				upTo[i].minus(cmp.Or(byTier[one.tier], start)))
			byTier[one.tier] = upTo[i]
			for rank := range one.rank + 1 {
				previous[rank] = upTo[i]
			}
		}
	}
}

func (t *Table) checkTotal(c *boundColumn, one total, whole, above, below, ofTier span) {
	stated, label := one.row.cell(c.index), labelKey(one.row.cell(one.label))
	if c.index == one.label || stated.fault == noResult || stated.fault == 0 && parse.Blank(stated.text) {
		return
	}
	n, err := one.row.amount(c)
	if err != nil {
		t.fail(one.row.Number, c.label(), err)
		return
	}
	rounded := false
	for _, s := range []span{whole, above, below, ofTier} {
		if s.rows == 0 && whole.rows > 0 && one.rank > 0 {
			continue
		}
		if s.sum.Cmp(n) == 0 {
			return
		}
		rounded = rounded || c.tally.roundsTo(s, n, stated.text)
	}
	last, meant := t.totals[len(t.totals)-1], whole
	if totalsLead := t.totals[0].after == 0 && last.after < whole.rows; totalsLead && below.rows > 0 {
		meant = below
	} else if above.rows > 0 {
		meant = above
	}
	followsTotal, precedesTotal := one.level > 0, below.rows == 0 && one != last
	breakdown := t.streamed && (followsTotal || precedesTotal) && partLabel.MatchString(label) // as by year or by tariff
	yearToDate := t.partOfYear && yearLabel.MatchString(label) && n.Cmp(whole.sum) > 0
	switch {
	case rounded:
		t.note("%s列的合计与各行之和有舍入差异", "a total in column %s differs from its rows within rounding", c.label())
	case c.tally.multipliesTo(n, stated.text, whole, meant, ofTier):
	case breakdown, yearToDate:
		t.noteUnchecked(c.index)
	default:
		var orRounded bilingual.Text
		if t.streamed {
			orRounded = bilingual.Pair("；如各行经过舍入，请导出更多小数位，或删除合计行",
				"; if the rows are rounded, export more decimals or delete the total row")
		}
		t.problem(one.row.Number, c.label(), "合计为%s，但各行之和为%s，请检查是否有遗漏或重复的行%s",
			"the total is %s, but the rows add up to %s: look for a missing or repeated row%s",
			parse.Quote(stated.text), c.show(meant.sum), orRounded)
	}
}

// roundsTo reports whether the rounding of a total, or that of its rows, explains their difference.
func (t *tally) roundsTo(s span, total *big.Rat, text string) bool {
	if t == nil {
		return false
	}
	ofTotal, ofRows := roundingError(decimalsOf(text)), roundingError(t.decimals)
	_, unit := parse.CutUnit(text)
	if size, err := t.Parse("1" + unit); err == nil {
		ofTotal.Mul(ofTotal, size)
	}
	// Independent errors grow with the root of their number. The factor 3 gives five standard deviations.
	ofRows.Mul(ofRows, big.NewRat(int64(min(s.rows, int(3*math.Sqrt(float64(s.rows))))), 1))
	difference := new(big.Rat).Sub(s.sum, total)
	difference.Abs(difference)
	return difference.Cmp(ofTotal) <= 0 || difference.Cmp(ofRows) < 0
}

// multipliesTo reports whether a total is one of the sums times the column's multiplier.
func (t *tally) multipliesTo(total *big.Rat, text string, spans ...span) bool {
	return t != nil && t.multiplier != nil && slices.ContainsFunc(spans, func(s span) bool {
		return t.roundsTo(span{s.rows, new(big.Rat).Mul(s.sum, t.multiplier)}, total, text)
	})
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
	unit := c.SumUnit
	if c.tally != nil { // readings are added as they are written
		unit = cmp.Or(c.unit, unit)
	}
	if inRowsUnit, err := parse.Quantity(sum.FloatString(mostDecimals), c.rowsUnit, -1, unit); err == nil && c.rowsUnit != "" {
		sum, unit = inRowsUnit, c.rowsUnit
	}
	decimals, _ := sum.FloatPrec()
	return bilingual.Plain(strings.TrimSuffix(sum.FloatString(decimals)+" "+unit, " 1"))
}

// runningSums is the argument of checkTotals for a table that holds its rows.
func (t *Table) runningSums(c *boundColumn) (upTo []span) {
	if len(t.Rows) > 0 && !slices.ContainsFunc(t.Rows, func(r Row) bool { return r.unitFor(c) != t.Rows[0].unitFor(c) }) {
		c.rowsUnit = t.Rows[0].unitFor(c)
	}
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
func (r Row) amount(c *boundColumn) (*big.Rat, error) {
	one := r.cell(c.index)
	switch {
	case one.fault != 0 || parse.Blank(one.text):
		return new(big.Rat), faults[one.fault]
	case c.tally != nil:
		return c.tally.Parse(one.text)
	case c.Kind == Measure:
		return r.measure(c, one, c.SumUnit, -1, []string{cmp.Or(r.unitFor(c), c.rowsUnit)})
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
		return parse.Quantity(text, c.SumUnit, -1)
	}
}
