package parse

import (
	"regexp"
	"strings"

	"carbonledger/internal/bilingual"

	"golang.org/x/text/unicode/norm"
)

// Unit is a unit of measurement, such as 万吨CO₂ or GJ/10^4 Nm3. Units convert into each other only by powers of ten:
// heat is never taken for electricity, nor a volume for a standard volume.
type Unit struct{ numerator, denominator term }

// term is a unit without a division.
type term struct {
	// base is empty for a bare multiplier such as 万.
	base, substance string
	// multiplier is the power of ten of a leading 万 or 10^4, and prefix that of the unit itself, as -3 for kg.
	multiplier, prefix int
}

// The keys of these tables are in the form that unitKey returns. Mt is missing because it also means a metric ton.
var (
	baseUnits = bySpelling(map[string]term{
		"t ton tons tonne tonnes metricton metrictons metrictonnes 吨 公吨": {base: "t"},

		"kt kilotonne kilotonnes":     {base: "t", multiplier: 3},
		"kg kilogram kilograms 千克 公斤": {base: "t", prefix: -3},
		"g 克":                         {base: "t", prefix: -6},

		"mwh megawatt-hours 兆瓦时 兆瓦小时": {base: "MWh"}, "kwh kilowatt-hours 千瓦时 千瓦小时 度": {base: "MWh", prefix: -3},
		"wh 瓦时": {base: "MWh", prefix: -6}, "gwh 吉瓦时": {base: "MWh", prefix: 3}, "twh 太瓦时": {base: "MWh", prefix: 6},
		"mw 兆瓦": {base: "MW"}, "kw 千瓦": {base: "MW", prefix: -3}, "gw 吉瓦": {base: "MW", prefix: 3},
		"gj 吉焦": {base: "GJ"}, "mj 兆焦": {base: "GJ", prefix: -3}, "kj 千焦": {base: "GJ", prefix: -6},
		"j 焦 焦耳": {base: "GJ", prefix: -9}, "tj 太焦": {base: "GJ", prefix: 3},
		"nm3 标准立方米 标立方米 标方": {base: "Nm3"}, "m3 立方米 方": {base: "m3"},
		"m 米": {base: "m"}, "km 千米 公里": {base: "m", prefix: 3}, "cm 厘米": {base: "m", prefix: -2},
		"ha hm2 公顷": {base: "ha"}, "m2 平方米": {base: "ha", prefix: -4}, "km2 平方公里 平方千米": {base: "ha", prefix: 2},
		"pa 帕": {base: "Pa"}, "kpa 千帕": {base: "Pa", prefix: 3}, "mpa 兆帕": {base: "Pa", prefix: 6},
		"ka 千安": {base: "kA"}, "°c 摄氏度": {base: "°C"},
		"h hour hours 小时": {base: "h"}, "d day days 天 日": {base: "d"},
		"month months 月 个月": {base: "month"}, "a yr year years 年": {base: "a"},
		"1 无量纲": {base: "1"}, "% percent 百分比": {base: "1", prefix: -2}, "‰": {base: "1", prefix: -3},
		"number 个 台 次 笔 家 户": {base: "count"},
		"yuan cny rmb ¥ 元":   {base: "yuan"},
	})
	substances = bySpelling(map[string]string{
		"co2 co2e co2eq co2-e co2-eq co2equivalent co2当量 二氧化碳 二氧化碳当量": "CO2",

		"c 碳": "C", "ch4 甲烷": "CH4", "h2 氢 氢气": "H2", "ce 标煤 标准煤": "ce", "cf4": "CF4", "c2f6": "C2F6",
	})
	multipliers = bySpelling(map[string]int{
		"百": 2, "千 10^3 1000 1,000 '000 thousand thousands": 3, "万 10^4 10000 10,000": 4, "十万 10^5": 5,
		"百万 10^6 million millions": 6, "千万 10^7": 7, "亿 10^8": 8,
	})
)

func bySpelling[T any](groups map[string]T) map[string]T {
	all := map[string]T{}
	for spellings, v := range groups {
		for s := range strings.FieldsSeq(spellings) {
			all[s] = v
		}
	}
	return all
}

var (
	variants = strings.NewReplacer(strings.Fields(`
		萬 万  億 亿  噸 吨  單 单  時 时  當 当  標 标  準 准  計 计  為 为  幣 币  頃 顷
		註 注  說 说  備 备  報 报  廠 厂  數 数  額 额  總 总  仟 千  佰 百  ’ '  ∶ :
		10³ 10^3  10⁴ 10^4  10⁵ 10^5  10⁶ 10^6  10⁷ 10^7  10⁸ 10^8`)...)
	unitNoise    = strings.NewReplacer("·", "", "⋅", "", "•", "", "(", "", ")", "", "每", "/", "of", "", "人民币", "")
	alternatives = regexp.MustCompile(` or |或`)
)

// Simplify returns text in the form in which units are looked for: in lower case and with round brackets, and without
// the traditional, raised, lowered and combined characters that units are written with.
func Simplify(s string) string {
	if !isASCII(s) {
		s = norm.NFKC.String(variants.Replace(Fold(s)))
	}
	return roundBrackets(strings.ToLower(strings.TrimSpace(s)))
}

func unitKey(s string) string { return strings.TrimLeft(unitNoise.Replace(Key(Simplify(s))), "×x*") }

// maxUnitBytes is more than the longest spelling of a unit.
const maxUnitBytes = 80

// UnitOf reads a unit. One that it does not know converts only to the same spelling.
func UnitOf(s string) (u Unit, known bool) {
	if t, ok := baseUnits[s]; ok {
		return Unit{numerator: t}, true
	}
	if s == "tCO2" {
		return tonne, true
	}
	key := unitKey(s)
	if len(key) <= maxUnitBytes {
		above, below, divided := strings.Cut(key, "/")
		if u.numerator, known = termOf(above); known && divided {
			u.denominator, known = termOf(below)
			known = known && u.numerator.base != "" && u.denominator.base != ""
		}
	}
	if !known {
		return Unit{numerator: term{base: "?" + key}}, false
	}
	return u, true
}

// termOf tries the shortest multiplier first, so that 千克 is one word.
func termOf(s string) (term, bool) {
	for i := range s {
		if power, ok := multipliers[s[:i]]; ok || i == 0 {
			if t, ok := plainTerm(s[i:]); ok && (i == 0 || t.multiplier == 0 && t.base != "1") {
				t.multiplier += power
				return t, true
			}
		}
	}
	power, ok := multipliers[s]
	return term{multiplier: power}, ok
}

// plainTerm reads a base unit, or a mass with its substance on either side.
func plainTerm(s string) (term, bool) {
	if t, ok := baseUnits[s]; ok {
		return t, true
	}
	for i := range s {
		for _, pair := range [][2]string{{s[:i], s[i:]}, {s[i:], s[:i]}} {
			if t := baseUnits[pair[0]]; t.base == "t" && substances[pair[1]] != "" {
				t.substance = substances[pair[1]]
				return t, true
			}
		}
	}
	return term{}, false
}

// Multiplier returns the power of ten that precedes a unit: 4 for 万吨 and 万, 3 for kt, and 0 for 吨 and 千克.
func (u Unit) Multiplier() int { return u.numerator.multiplier }

// Bare reports whether u is only a multiplier.
func (u Unit) Bare() bool { return u.numerator.base == "" }

// Ratio reports whether u has no dimension, like a percentage.
func (u Unit) Ratio() bool { return u.numerator.base == "1" }

// Like reports whether two units have the same dimension, whatever their substances.
func (u Unit) Like(other Unit) bool {
	return u.numerator.base == other.numerator.base && u.denominator.base == other.denominator.base
}

// Same reports whether a number means the same in both units.
func (u Unit) Same(other Unit) bool {
	power, ok := u.in(other)
	_, back := other.in(u)
	return power == 0 && (ok || back)
}

// carbonContent is tC/t, which laboratories report in per cent.
var carbonContent = Unit{term{base: "t", substance: "C"}, term{base: "t"}}

// in returns the power of ten that converts a number to another unit. u may leave out that unit's substance.
func (u Unit) in(to Unit) (power int, ok bool) {
	if u.Ratio() && u.denominator == (term{}) && u.power() < 0 && to == carbonContent {
		return u.power(), true
	}
	fits := func(a, b term) bool { return a.substance == "" || a.substance == b.substance }
	return u.power() - to.power(), u.Like(to) && fits(u.numerator, to.numerator) && fits(u.denominator, to.denominator)
}

func (u Unit) power() int {
	return u.numerator.multiplier + u.numerator.prefix - u.denominator.multiplier - u.denominator.prefix
}

// Alternatives splits a unit such as "t or 10^4 Nm3". No unit is "1".
func Alternatives(unit string) []string {
	if unit == "" {
		return []string{"1"}
	}
	return alternatives.Split(unit, -1)
}

// CutUnit splits a quantity after its number. The number is empty if s has no digit.
func CutUnit(s string) (number, unit string) {
	s = Fold(s)
	start := strings.IndexFunc(s, isDigit)
	if start < 0 {
		return "", s
	}
	end := start + numberLength(s[start:])
	return strings.TrimSpace(s[:end]), s[end:]
}

// WithUnit returns a quantity with a unit that is stated elsewhere, unless it has its own. A multiplier that both have
// counts once: 8万 in 万吨 is 8万吨.
func WithUnit(s, unit string) (string, error) {
	if unit == "" {
		return s, nil
	}
	number, suffix := CutUnit(s)
	if number == "" {
		return s, nil
	}
	if suffix != "" {
		own, _ := UnitOf(suffix)
		switch stated, _ := UnitOf(unit); {
		case !own.Bare():
			return s, nil
		case stated.Multiplier() == 0:
			return number + suffix + unit, nil
		case stated.Multiplier() != own.Multiplier():
			return "", bilingual.Errorf("%s与单位%s的倍数不同，请写出完整的单位",
				"%s and the unit %s have different multipliers: write its unit in full", Quote(s), unit)
		}
	}
	if unit = Fold(unit); numberLength(unit) > 0 {
		return number + "×" + unit, nil // the digits of 10^4t must not join the number
	}
	return number + unit, nil
}
