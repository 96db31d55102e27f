package parse

import (
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

var (
	tonne        = Unit{numerator: term{base: "t", substance: "CO2"}}
	yuan         = Unit{numerator: term{base: "yuan"}}
	yuanPerTonne = Unit{yuan.numerator, tonne.numerator}

	exponent = regexp.MustCompile(`^[+-]?\d+([.,]\d+)?[eE][+-]?\d+`)

	errNegative = bilingual.Errorf("不能为负数", "it is negative")
)

// Tonnes reads whole tonnes that are not negative, such as 1,200, 1200.00, 1200 t or 0.12万吨.
func Tonnes(s string) (tx.Tonnes, error) {
	n, err := wholeTonnes(s)
	if n < 0 {
		return 0, errTonnes(s, errNegative)
	}
	return n, err
}

// SignedTonnes is Tonnes for an amount that may have a sign.
func SignedTonnes(s string) (tx.Tonnes, error) {
	if rest, plus := strings.CutPrefix(Fold(s), "+"); plus {
		return Tonnes(rest)
	}
	return wholeTonnes(s)
}

func wholeTonnes(s string) (tx.Tonnes, error) {
	n, cause := fixedPoint(Fold(s), 0, "t", tonne)
	if cause != nil {
		return 0, errTonnes(s, cause)
	}
	return tx.Tonnes(n), nil
}

// Yuan reads money that is not negative and has at most two decimals, such as 79.42, ¥1,234.50 or 12万元.
func Yuan(s string) (tx.Fen, error) {
	text := Fold(s)
	for _, sign := range []string{"¥", "CN¥", "CNY", "RMB", "人民币"} {
		text = strings.TrimSpace(strings.TrimPrefix(text, sign))
	}
	n, cause := fixedPoint(text, 2, "yuan", yuan, yuanPerTonne)
	if n < 0 {
		cause = errNegative
	}
	if cause != nil {
		return 0, bilingual.Errorf("%s不是有效金额：%s", "%s is not a valid amount of yuan: %s", Quote(s), cause)
	}
	return tx.Fen(n), nil
}

// Integer reads a whole number, which may be negative.
func Integer(s string) (int64, error) {
	n, cause := fixedPoint(Fold(s), 0, "1")
	if cause != nil {
		return 0, errNumber(s, cause)
	}
	return n, nil
}

func errNumber(s string, cause error) error {
	return bilingual.Errorf("%s不是有效数字：%w", "%s is not a valid number: %w", Quote(s), cause)
}

func errTonnes(s string, cause error) error {
	return bilingual.Errorf("%s不是有效的整吨数：%w", "%s is not a valid number of whole tonnes: %w", Quote(s), cause)
}

// decimal is a signed string of digits, times a power of ten.
type decimal struct {
	digits string
	power  int
}

func (d decimal) rat() *big.Rat {
	n, _ := new(big.Rat).SetString(d.digits + "e" + strconv.Itoa(d.power))
	return n
}

// maxDigits bounds a number on either side of its point.
const maxDigits = 30

var errTooLarge = bilingual.Errorf("数值过大", "it is too large")

// fixedPoint is readDecimal that returns the number times 10^decimals.
func fixedPoint(s string, decimals int, unitName string, units ...Unit) (n int64, cause error) {
	d, cause := readDecimal(s, decimals, unitName, units...)
	if cause != nil {
		return 0, cause
	}
	n, err := strconv.ParseInt(d.digits+strings.Repeat("0", d.power+decimals), 10, 64)
	if err != nil {
		return 0, errTooLarge
	}
	return n, nil
}

// readDecimal reads folded text in one of some units, or returns the cause of its refusal.
func readDecimal(s string, decimals int, unitName string, units ...Unit) (d decimal, cause error) {
	if strings.ContainsAny(s, "eE") && exponent.MatchString(s) {
		return d, bilingual.Errorf("表格软件已将其改写为科学计数法，可能丢失位数，请写出全部数字",
			"a spreadsheet shortened it to scientific notation and may have dropped digits; write all digits")
	}
	if strings.HasPrefix(s, "#") {
		return d, bilingual.Errorf("单元格显示错误值，请在表格中更正",
			"the spreadsheet shows an error in this cell; correct it there")
	}
	if decimals < 0 {
		decimals = maxDigits
	}
	sign := ""
	for _, minus := range []string{"-", "−"} {
		if rest, ok := strings.CutPrefix(s, minus); ok && sign == "" {
			sign, s = "-", rest
		}
	}
	end := numberLength(s)
	whole, fraction, point := strings.Cut(strings.TrimSpace(s[:end]), ".")
	if whole == "" || point && !allDigits(fraction) {
		return d, bilingual.Errorf("请使用阿拉伯数字，千位用逗号分隔，小数用小数点",
			"use digits, with commas between thousands and a point before decimals")
	}
	digits, ok := ungroup(whole)
	if !ok {
		return d, bilingual.Errorf("分隔符须按三位分组，小数请用小数点",
			"separators must divide groups of three digits, and decimals follow a point")
	}
	power, ok := powerIn(s[end:], units...)
	if !ok {
		return d, errUnit(s[end:], unitName)
	}
	if decimals < 3 && power == 0 && len(fraction) == 3 && len(whole) <= 3 && whole[0] != '0' && fraction[2] == '0' {
		return d, bilingual.Errorf("无法判断其中的点是千位分隔符还是小数点，请去掉它或减少小数位数",
			"the point may separate thousands or decimals; write the number without it, or with fewer decimals")
	}
	significant := strings.TrimRight(digits+fraction, "0")
	switch d = (decimal{sign + significant, power + len(digits) - len(significant)}); {
	case significant == "":
		return decimal{digits: "0"}, nil
	case len(digits)+power > maxDigits:
		return d, errTooLarge
	case d.power < 0 && decimals == 0:
		return d, bilingual.Errorf("含有小数，请自行取整", "it has a fraction; round it yourself")
	case d.power < -decimals && power != 0 && unitName != "1":
		return d, bilingual.Errorf("最多保留%d位小数（按%s计）；公式请用ROUND舍入",
			"use at most %d decimals of %s; in a formula, use ROUND", decimals, unitName)
	case d.power < -decimals:
		return d, bilingual.Errorf("最多保留%d位小数；公式请用ROUND舍入",
			"use at most %d decimals; in a formula, use ROUND", decimals)
	}
	return d, nil
}

// numberLength returns the length of the digits and separators with which s starts.
func numberLength(s string) int {
	return len(s) - len(strings.TrimLeftFunc(s, func(r rune) bool {
		return isDigit(r) || r == '.' || strings.ContainsRune(groupSeparators, r)
	}))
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
