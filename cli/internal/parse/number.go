package parse

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// Units maps the suffixes that a quantity may have to the power of ten that each stands for. Keys are in the form
// that Key returns. Any of them may also follow 千, 万 or 亿.
type Units map[string]int

var (
	tonneUnits = Units{
		"t": 0, "tonne": 0, "tonnes": 0, "吨": 0, "kt": 3,
		"tco2": 0, "tco2e": 0, "tco₂": 0, "tco₂e": 0, "吨co2": 0, "吨co2e": 0, "吨二氧化碳": 0, "吨二氧化碳当量": 0,
	}
	yuanUnits = Units{"元": 0, "yuan": 0, "cny": 0, "rmb": 0, "¥": 0, "元/吨": 0, "yuan/t": 0, "元人民币": 0}

	multipliers = []struct {
		prefix string
		power  int
	}{{"百万", 6}, {"千", 3}, {"万", 4}, {"亿", 8}}

	exponent = regexp.MustCompile(`^[+-]?\d+([.,]\d+)?[eE][+-]?\d+`)
)

// Tonnes reads whole tonnes that are not negative, such as 1,200, 1200.00, 1200 t or 0.12万吨.
func Tonnes(s string) (tx.Tonnes, error) {
	n, err := SignedTonnes(s)
	if n < 0 {
		return 0, fmt.Errorf("%s is not a valid number of whole tonnes: it is negative", Quote(s))
	}
	return n, err
}

// SignedTonnes is Tonnes for an amount that may be negative.
func SignedTonnes(s string) (tx.Tonnes, error) {
	n, cause := fixedPoint(Fold(s), 0, tonneUnits)
	if cause != "" {
		return 0, fmt.Errorf("%s is not a valid number of whole tonnes: %s", Quote(s), cause)
	}
	return tx.Tonnes(n), nil
}

// Yuan reads money that is not negative and has at most two decimals, such as 79.42, ¥1,234.50 or 12万元.
func Yuan(s string) (tx.Fen, error) {
	text := Fold(s)
	for _, sign := range []string{"¥", "CN¥", "CNY", "RMB", "人民币"} {
		text = strings.TrimSpace(strings.TrimPrefix(text, sign))
	}
	n, cause := fixedPoint(text, 2, yuanUnits)
	if n < 0 {
		cause = "it is negative"
	}
	if cause != "" {
		return 0, fmt.Errorf("%s is not a valid amount of yuan: %s", Quote(s), cause)
	}
	return tx.Fen(n), nil
}

// Integer reads a whole number, which may be negative.
func Integer(s string) (int64, error) { return Decimal(s, 0, nil) }

// Decimal reads a number exactly and returns it multiplied by 10^decimals. It may be negative, and may end in one of
// the units. More decimals are refused, not rounded.
func Decimal(s string, decimals int, units Units) (int64, error) {
	n, cause := fixedPoint(Fold(s), decimals, units)
	if cause != "" {
		return 0, fmt.Errorf("%s is not a valid number: %s", Quote(s), cause)
	}
	return n, nil
}

// fixedPoint reads folded text, or returns the cause of its refusal.
func fixedPoint(s string, decimals int, units Units) (n int64, cause string) {
	if strings.ContainsAny(s, "eE") && exponent.MatchString(s) {
		return 0, "a spreadsheet shortened it to scientific notation and may have dropped digits; write all digits"
	}
	if strings.HasPrefix(s, "#") {
		return 0, "the spreadsheet shows an error in this cell; correct it there"
	}
	sign := ""
	for _, minus := range []string{"-", "−"} {
		if rest, ok := strings.CutPrefix(s, minus); ok && sign == "" {
			sign, s = "-", rest
		}
	}
	end := strings.IndexFunc(s, func(r rune) bool { return !isDigit(r) && r != '.' && !strings.ContainsRune(groupSeparators, r) })
	if end < 0 {
		end = len(s)
	}
	whole, fraction, point := strings.Cut(strings.TrimSpace(s[:end]), ".")
	if whole == "" || point && !allDigits(fraction) {
		return 0, "use digits, with commas between thousands and a point before decimals"
	}
	digits, ok := ungroup(whole)
	if !ok {
		return 0, "separators must divide groups of three digits, and decimals follow a point"
	}
	power, ok := unitPower(s[end:], units)
	if !ok {
		return 0, fmt.Sprintf("%s is not a unit that applies here", Quote(s[end:]))
	}
	places := decimals + power
	if places < 3 && len(fraction) == 3 && len(whole) <= 3 && whole[0] != '0' && strings.HasSuffix(fraction, "0") && power == 0 {
		return 0, "the point may separate thousands or decimals; write the number without it, or with fewer decimals"
	}
	if places < 0 { // the unit is smaller than the last decimal, as kilograms are for whole tonnes
		digits = strings.Repeat("0", -places) + digits
		digits, fraction, places = digits[:len(digits)+places], digits[len(digits)+places:]+fraction, 0
	}
	if fraction = strings.TrimRight(fraction, "0"); len(fraction) > places {
		if decimals == 0 {
			return 0, "it has a fraction; round it yourself"
		}
		return 0, fmt.Sprintf("use at most %d decimals", decimals)
	}
	n, err := strconv.ParseInt(sign+digits+fraction+strings.Repeat("0", places-len(fraction)), 10, 64)
	if err != nil {
		return 0, "it is too large"
	}
	return n, ""
}

func unitPower(suffix string, units Units) (power int, ok bool) {
	if suffix == "" {
		return 0, true
	}
	suffix = Key(suffix)
	if power, ok = units[suffix]; ok {
		return power, true
	}
	for _, m := range multipliers {
		if rest, found := strings.CutPrefix(suffix, m.prefix); found && units != nil {
			power, ok = units[rest]
			return m.power + power, ok || rest == ""
		}
	}
	return 0, false
}

const groupSeparators = ",_ '\u00a0\u2009\u202f"

// ungroup removes thousands separators. Each must precede exactly three digits, so that a slip such as 1,00 is refused.
func ungroup(s string) (string, bool) {
	for _, separator := range s {
		if isDigit(separator) {
			continue
		}
		groups := strings.Split(s, string(separator))
		for i, g := range groups {
			if !allDigits(g) || len(g) > 3 || i > 0 && len(g) < 3 || i == 0 && g[0] == '0' {
				return "", false
			}
		}
		return strings.Join(groups, ""), true
	}
	return s, true
}

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

func allDigits(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return !isDigit(r) })
}
