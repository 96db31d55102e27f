package series

import (
	"math/big"
	"time"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// totals adds up each column by calendar year. Its integers are in the order of the columns, before their factors.
type totals struct {
	report     *Report
	result     *Result
	columns    []*column
	step       int64
	capacities []*capacity
	years      map[tx.Year][]big.Int

	// amounts are those of the current row.
	amounts []big.Int
	// registers are the cumulative readings at registersAt. They are nil before the first.
	registers   []big.Int
	registersAt int64
	scratch     big.Int
}

func newTotals(r *Report, l *layout, step int64, result *Result) *totals {
	for _, c := range l.columns {
		if c.hourly {
			c.factor.Mul(c.factor, big.NewRat(step, hour))
		}
	}
	t := &totals{
		report: r, result: result, columns: l.columns, step: step, capacities: r.capacities(l.columns, result),
		years: map[tx.Year][]big.Int{}, amounts: make([]big.Int, len(l.columns)),
	}
	for year := r.From.Year(); year <= r.Until.Year(); year++ {
		t.years[year] = make([]big.Int, len(l.columns))
	}
	return t
}

// read sets z to a cell's reading, or to 0 if that is not valid.
func (t *totals) read(z *big.Int, r row, c *column) (valid bool) {
	z.Set(&r.readings[c.index].value)
	switch err := r.readings[c.index].err; {
	case err != nil:
		t.result.add(badValue, r.line, func() bilingual.Text { return bilingual.New("%s列：%s", "column %s: %s", c.title, err) })
	case z.Sign() < 0 && !c.signed:
		t.result.add(negative, r.line, func() bilingual.Text {
			return bilingual.New("%s列：%s为负数，未计入", "column %s: %s is negative, and is not counted", c.title, parse.Quote(r.cells[c.index]))
		})
	default:
		return true
	}
	z.SetInt64(0)
	return false
}

// addAmounts takes a row that states what was measured in its interval.
func (t *totals) addAmounts(r row) {
	for i, c := range t.columns {
		if t.read(&t.amounts[i], r, c); c.share != nil {
			t.read(&t.scratch, r, c.share)
			t.amounts[i].Mul(&t.amounts[i], &t.scratch)
		}
	}
	t.add(r.line, r.at, t.step)
}

// addRegisters takes a row of cumulative readings. If it is invalid or out of order, the next difference covers it.
func (t *totals) addRegisters(r row, direction int64) {
	for i, c := range t.columns {
		if !t.read(&t.amounts[i], r, c) {
			return
		}
	}
	if t.registers == nil {
		t.registers, t.registersAt, t.amounts = t.amounts, r.at, make([]big.Int, len(t.columns))
		return
	}
	start, span := min(r.at, t.registersAt), (r.at-t.registersAt)*direction
	if span < 0 {
		return
	}
	t.registers, t.registersAt, t.amounts = t.amounts, r.at, t.registers
	for i, c := range t.columns {
		amount := t.amounts[i].Sub(&t.registers[i], &t.amounts[i])
		if direction < 0 {
			amount.Neg(amount)
		}
		if amount.Sign() < 0 && !c.signed {
			amount.SetInt64(0)
			t.result.add(negative, r.line, func() bilingual.Text {
				return bilingual.New("%s列：示值在%s之后倒退，该时段未计入",
					"column %s: the meter runs backwards after %s, and that interval is not counted", c.title, showTime(start))
			})
		}
	}
	t.add(r.line, start, span)
}

// add counts the current amounts in the year in which their interval starts.
func (t *totals) add(line int, start, span int64) {
	sums := t.years[tx.Year(time.Unix(start+beijing, 0).UTC().Year())]
	for i := range sums {
		sums[i].Add(&sums[i], &t.amounts[i])
	}
	for _, c := range t.capacities {
		if c.exceeded(t.amounts, span) {
			t.result.add(aboveCapacity, line, func() bilingual.Text { return c.describe(start) })
		}
	}
}

// of returns a year's sums by input, in the units of the methodology.
func (t *totals) of(year tx.Year) map[string]*big.Rat {
	sums := map[string]*big.Rat{}
	for i, c := range t.columns {
		sum := new(big.Rat).SetInt(&t.years[year][i])
		if sum.Mul(sum, c.factor); sums[c.name] != nil {
			sum.Add(sum, sums[c.name])
		}
		sums[c.name] = sum
	}
	return sums
}
