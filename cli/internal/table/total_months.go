package table

import (
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
)

// CheckMonthSum records a problem if an ignored column with one of the headers differs from the sum of the row's
// MonthColumns by more than rounding. It compares only plain numbers, in a table with all twelve months in one unit.
func (r Row) CheckMonthSum(headers []string) {
	for _, i := range r.table.ignored {
		c := boundColumn{index: i, header: r.table.header.cell(i).text}
		total, places := plainNumber(r.cell(i).text)
		if !r.cell(i).filled() || !slices.Contains(headers, HeaderKey(c.header)) {
			continue
		}
		sum, slack, decimals := r.monthSum()
		if total == nil || sum == nil || r.cell(i).fault == noResult {
			r.table.noteUnchecked(i)
		} else if total.Abs(total.Sub(total, sum)).Cmp(slack.Add(slack, roundingError(places))) > 0 {
			r.table.problem(r.Number, c.label(), "合计为%s，但各月之和为%s，请更正其中之一",
				"the total is %s, but the months add up to %s: correct one of them", r.cell(i).text, sum.FloatString(decimals))
		}
	}
}

// monthSum returns the sum of the months and how far rounding may have moved it, or nil if they cannot be added.
func (r Row) monthSum() (sum, slack *big.Rat, decimals int) {
	sum, slack = new(big.Rat), new(big.Rat)
	for _, month := range MonthColumns() {
		c, one := r.find(month.Name)
		n, places := plainNumber(one.text)
		if c == nil || c.unit != r.table.columns["1"].unit || n == nil && r.Has(month.Name) {
			return nil, nil, 0
		}
		if n != nil && n.Sign() != 0 {
			sum.Add(sum, n)
			decimals = max(decimals, places)
			slack.Add(slack, big.NewRat(1, 1))
		}
	}
	return sum, slack.Mul(slack, roundingError(decimals)), decimals
}

// plainNumber returns nil unless text is a number without a unit.
func plainNumber(text string) (n *big.Rat, decimals int) {
	n, err := parse.Quantity(text, "1", -1)
	if _, unit := parse.CutUnit(text); err != nil || unit != "" {
		return nil, 0
	}
	// A workbook stores no trailing zeros, so they must not count in CSV either.
	return n, decimalsOf(strings.TrimRight(n.FloatString(mostDecimals), "0"))
}

const mostDecimals = 6 // further ones are the noise of floating point

func roundingError(decimals int) *big.Rat {
	half, _ := new(big.Rat).SetString("0." + strings.Repeat("0", decimals) + "5")
	return half
}
