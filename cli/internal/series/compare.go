package series

import (
	"maps"
	"math/big"
	"slices"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// compare sets each year's sums against the report's values.
func (t *totals) compare() {
	if len(t.report.terms.Steps) == 0 {
		t.uncheck("tonnes")
	}
	for year := t.report.From.Year(); year <= t.report.Until.Year(); year++ {
		filed, sums := t.report.filed[year], t.of(year)
		names := slices.AppendSeq(slices.Collect(maps.Keys(filed)), maps.Keys(sums))
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			value, stated := filed[name]
			if filed != nil && !stated {
				value = new(big.Rat)
			}
			if in, ok := t.report.input(name); ok {
				t.compareInput(year, in, value, sums[name])
			}
		}
	}
}

func (t *totals) uncheck(name string) {
	if !slices.Contains(t.result.Unchecked, name) {
		t.result.Unchecked = append(t.result.Unchecked, name)
	}
}

// compareInput takes nil for a number that is unknown.
func (t *totals) compareInput(year tx.Year, in input, filed, sum *big.Rat) {
	s := Sum{
		Year: year, Input: in.name, Unit: in.unit, Filed: showNumber(filed), Series: showNumber(sum),
		Verdict: bilingual.Pair("未核对", "unchecked"),
	}
	// What a capacity bounds is what earns the tonnes, so a series without it proves nothing.
	essential := slices.ContainsFunc(t.capacities, func(c *capacity) bool { return slices.Contains(c.inputs, in.name) })
	switch {
	case filed != nil && sum != nil:
		t.judge(&s, filed, sum)
	case s.Filed == "0" && in.optional:
		return
	case filed != nil && filed.Sign() != 0 && essential:
		t.result.add(noColumn, 0, func() bilingual.Text {
			return bilingual.New("%s（%d年）填报为%s %s，但序列中没有该列",
				"%s of %d is filed as %s %s, but the series has no column for it", in.name, year, s.Filed, in.unit)
		})
	default:
		t.uncheck(in.name)
	}
	if in.additive() {
		t.result.Sums = append(t.result.Sums, s)
	}
}

// judge accepts a value that is the sum, rounded or cut off at the value's last decimal.
func (t *totals) judge(s *Sum, filed, sum *big.Rat) {
	excess := new(big.Rat).Sub(filed, sum)
	s.Difference = showNumber(excess)
	_, fraction, _ := strings.Cut(s.Filed, ".")
	excess.Mul(excess, new(big.Rat).SetInt(powersOfTen[len(fraction)]))
	var kind string
	switch {
	case excess.Cmp(big.NewRat(1, 2)) > 0:
		kind, s.Verdict = inflated, bilingual.Pair("多报", "inflated")
	case excess.Cmp(big.NewRat(-1, 1)) <= 0:
		kind, s.Verdict = understated, bilingual.Pair("少报", "understated")
	default:
		s.Verdict = bilingual.Pair("一致", "matches")
		return
	}
	s.differs = true
	t.result.add(kind, 0, s.mismatch)
	twice := func(a, b *big.Rat) bool { return b.Sign() > 0 && a.Cmp(new(big.Rat).Add(b, b)) >= 0 }
	if twice(filed, sum) || twice(sum, filed) {
		t.result.note(bilingual.New("如读数是其他单位、功率或累计示值，请在表头注明，如（kWh）、（MW）或（累计）。",
			"If the readings are in another unit, a power or cumulative, the header must say so: (kWh), (MW) or (cumulative)."))
	}
}
