package series

import (
	"math/big"
	"regexp"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/formulapath"
	"carbonledger/state/formula"
)

const periodHours = "period_hours"

var (
	// capacityCheck matches a check such as "own_mwh + grid_mwh <= capacity_mw * period_hours".
	capacityCheck = regexp.MustCompile(`^([\w +]+)<=(.*\b` + periodHours + `\b.*)$`)
	// roundingMargin lets a reading at full load be rounded up.
	roundingMargin = big.NewRat(1001, 1000)
)

// capacity applies a methodology's bound for a whole period to single intervals.
type capacity struct {
	inputs []string
	bound  *formula.Formula
	values formula.Record
	// measured are the inputs that have a column.
	measured []string
	unit     string
	// weights are the columns' factors times denominator, and 0 for those of other inputs.
	weights     []big.Int
	denominator *big.Int

	// limit is the bound for an interval of the length span, or nil if it cannot be computed. ceiling is the greatest
	// weighted sum that passes.
	span               int64
	limit              *big.Rat
	ceiling, sum, term big.Int
}

// capacities returns the bounds whose breach the ledger refuses, and notes if none applies.
func (r *Report) capacities(columns []*column, result *Result) (all []*capacity) {
	values := formula.Record{}
	set := func(name, text string) {
		if n, ok := formula.ParseNumber(text); ok {
			values[name] = n
		}
	}
	for _, in := range r.terms.Inputs {
		set(in.Name, in.Value)
	}
	for _, fact := range r.facts {
		set(fact.Name, fact.Value)
	}
	for _, check := range r.terms.Limits.GetChecks() {
		parts := capacityCheck.FindStringSubmatch(check.Holds)
		if parts == nil || check.Finding {
			continue
		}
		if bound, err := formula.Parse(parts[2]); err == nil {
			c := &capacity{inputs: formulapath.In(parts[1]), bound: bound, values: values}
			c.weigh(columns)
			c.setSpan(hour)
			all = append(all, c)
		}
	}
	if len(all) == 0 || slices.ContainsFunc(all, func(c *capacity) bool { return c.limit == nil }) {
		result.note(bilingual.New("方法学或项目设计未给出容量，读数未与容量比较。",
			"The readings were not compared with a capacity: the methodology or the design states none."))
	}
	return all
}

func (c *capacity) weigh(columns []*column) {
	c.weights, c.denominator = make([]big.Int, len(columns)), big.NewInt(1)
	weight := func(col *column) *big.Rat { return new(big.Rat).Mul(col.factor, new(big.Rat).SetInt(c.denominator)) }
	for _, col := range columns {
		c.denominator.Mul(c.denominator, weight(col).Denom())
	}
	for i, col := range columns {
		if !slices.Contains(c.inputs, col.name) {
			continue
		}
		if c.weights[i].Set(weight(col).Num()); !slices.Contains(c.measured, col.name) {
			c.measured, c.unit = append(c.measured, col.name), col.unit
		}
	}
}

func (c *capacity) setSpan(span int64) {
	c.span, c.values[periodHours] = span, big.NewRat(span, hour)
	value, _ := c.bound.Eval(c.values, nil)
	if c.limit, _ = value.(*big.Rat); c.limit != nil {
		most := new(big.Rat).Mul(c.limit, roundingMargin)
		c.ceiling.Div(c.ceiling.Mul(most.Num(), c.denominator), most.Denom())
	}
}

func (c *capacity) exceeded(amounts []big.Int, span int64) bool {
	if span != c.span {
		c.setSpan(span)
	}
	c.sum.SetInt64(0)
	for i := range amounts {
		c.sum.Add(&c.sum, c.term.Mul(&amounts[i], &c.weights[i]))
	}
	return c.limit != nil && c.sum.Cmp(&c.ceiling) > 0
}

// describe explains the last call of exceeded.
func (c *capacity) describe(start int64) bilingual.Text {
	return bilingual.New("%[1]s在%[4]s起的时段内为%[2]s %[3]s，而容量只允许%[5]s", "%s is %s %s in the interval from %s, but the capacity allows %s",
		strings.Join(c.measured, " + "), showNumber(new(big.Rat).SetFrac(&c.sum, c.denominator)), c.unit, showTime(start),
		showNumber(c.limit))
}
