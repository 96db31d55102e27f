package emission

import (
	"math/big"
	"strconv"
	"strings"

	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

var periodWords = map[string]string{
	periodFacility: periodFacility, "设施": periodFacility, periodPlan: periodPlan, "方案": periodPlan,
	periodYear: periodYear, "年度": periodYear, "全年": periodYear,
}

// parsePeriod returns a word such as plan, or a month's number as text. A month may have its year, as in 2025-03.
func parsePeriod(year tx.Year) func(string) (string, error) {
	return func(text string) (string, error) {
		if period := periodWords[parse.Key(text)]; period != "" {
			return period, nil
		}
		if of, month, err := parse.Month(text); err == nil && (of == 0 || of == year) {
			return strconv.Itoa(month), nil
		}
		return "", bilingual.Errorf("%s不是%d年度的期间，请填写1至12、“设施”“方案”或“年度”",
			"%s is not a period of %d: use a month from 1 to 12, facility, plan or year", parse.Quote(text), year)
	}
}

// fraction is the unit of a share that the ledger has as 0 to 1, and a grid in per cent.
const fraction = "1"

// readCell returns a cell as the ledger writes values of its field.
func readCell(c cell, in input) string {
	switch in.field.Type {
	case tx.NumberField:
		return readNumber(c, in)
	case tx.TruthField:
		return formula.Format(c.Bool(c.column))
	case tx.DayField:
		return c.Day(c.column).String()
	}
	text, allowed := c.Text(c.column), in.field.Words
	if len(allowed) == 0 {
		return text
	}
	word := emissionname.FindWord(allowed, text)
	if word == "" {
		c.Reject(c.column, "不能填写%[1]s，可选：%[3]s", "%[1]s is not allowed: use %[2]s (%[3]s)",
			parse.Quote(text), strings.Join(allowed, ", "), strings.Join(emissionname.Words(allowed), "、"))
	}
	return word
}

func readNumber(c cell, in input) string {
	n := c.Quantity(c.column, emissionname.UnitOf(in.field, in.item), int(in.field.Decimals), in.unit)
	if n == nil {
		return ""
	}
	// Earlier templates asked for a fraction under the unit %, so 0.6 there may be either.
	_, own := parse.CutUnit(c.Cell(c.column))
	percent := parse.Key(c.Cell("unit")) == "%" || in.unit == "%"
	if in.field.Unit == fraction && percent && own == "" && n.Sign() > 0 && n.Cmp(big.NewRat(1, 100)) <= 0 {
		c.Reject(c.column, "%s可能是比值，也可能是百分数：请带上百分号，如60%%",
			"%s may be a fraction or per cent: write it with the sign, as in 60%%", parse.Quote(c.Cell(c.column)))
	}
	return formula.Format(n)
}
