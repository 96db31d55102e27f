package setting

import (
	"fmt"
	"math/big"
	"regexp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/parse"
)

// format is how one kind of value is typed.
type format struct {
	// takes matches the ledger's description of the values. The hint may use its groups.
	takes *regexp.Regexp
	hint  page.Text
	// read returns the ledger's spelling. It may be nil.
	read func(string) (string, error)
}

func newFormat(takes string, read func(string) (string, error), zh, en string) format {
	return format{regexp.MustCompile("^" + takes + ".*"), text(zh, en), read}
}

func spelled[T any](read func(string) (T, error)) func(string) (string, error) {
	return func(typed string) (string, error) {
		value, err := read(typed)
		return fmt.Sprint(value), err
	}
}

var whole = spelled(parse.Integer)

var formats = []format{
	newFormat(`(?:a whole number from )?1 to (\d+)`, whole, "1至${1}的整数", "a whole number from 1 to $1"),
	newFormat(`a whole number.*or any`, whole, "整数，或“不限”", `a whole number, or "any"`),
	newFormat(`a whole number`, whole, "整数", "a whole number"),
	newFormat(`a total in tonnes`, whole, "不超过1万亿的整吨数，如8,000,000,000，或“无”",
		`whole tonnes up to a trillion, such as 8,000,000,000, or "none"`),
	newFormat(`a share from 0/1 to (\d+)/100`, nil, "0%至${1}%的比例，须带%或‰，如0.15%", "a share from 0% to $1% with its sign, such as 0.15%"),
	newFormat(`a share`, nil, "比例，须带%或‰，如12.5%", "a share with its sign, such as 12.5%"),
	newFormat(`a price`, spelled(parse.Yuan), "每吨价格（元），如79.42", "a price in yuan, such as 79.42"),
	newFormat(`a day.*not before`, spelled(parse.Day), "不早于原期限的日期，如2026-04-03", "a date not before the old one, such as 2026-04-03"),
	newFormat(`a day`, spelled(parse.Day), "日期，如2026-12-31", "a date, such as 2026-12-31"),
	newFormat(`a year`, spelled(parse.Year), "年份，如2025", "a year, such as 2025"),
	newFormat(`periods`, nil, "按先后排列的时段，如09:30-11:30 13:00-15:00", "periods in order, such as 09:30-11:30 13:00-15:00"),
	newFormat(`power`, nil, "行业，如“钢铁 水泥”，或“无”", `sectors, such as "steel cement", or "none"`),
	newFormat(`rows.*vintages`, nil, "履约年度及其可用配额年度，如2019-2024:2019-当年 2025:2025-2026",
		"obligation years and their vintages, such as 2019-2024:2019-own 2025:2025-2026"),
	newFormat(`rows.*share`, nil, "年度及其比例，如2019-2024:70% 2025:50%", "years and their shares, such as 2019-2024:70% 2025:50%"),
	newFormat(`instruments`, nil, "品种及其权重，如CEA22:3 CEA23:2", "vintages and their weights, such as CEA22:3 CEA23:2"),
	newFormat(`up to 8 names`, nil, "区域电网，如“华北 东北”", `grids, such as "north northeast"`),
	newFormat(`the id of an account`, nil, "列表中的一家交易机构", "an exchange from the list"),
	newFormat(`the ids of two`, nil, "两至三家机构的账户标识，以空格分隔，或“无”",
		`the account IDs of two or three institutions, separated by spaces, or "none"`),
	newFormat(`none, or how many`, nil, "“无”，或所需签名数及各见证方公布的名称、公钥和网址",
		`"none", or the number of signatures and each witness's published name, key and address`),
}

var alternatives = regexp.MustCompile(`^[\w-]+( or [\w-]+)+$`)

// Choices returns the values of a parameter that has only a few.
func (s *Setting) Choices() []string {
	switch takes := s.Rule.Takes(); {
	case s.Name == "one.person":
		return []string{"on", "off"}
	case alternatives.MatchString(takes):
		return strings.Split(takes, " or ")
	}
	return nil
}

func (s *Setting) format() format {
	for _, f := range formats {
		if f.takes.MatchString(s.Rule.Takes()) {
			return f
		}
	}
	return format{}
}

// Expected says what to type. It is empty for a parameter with Choices.
func (s *Setting) Expected(l page.Language) string {
	if f := s.format(); f.takes != nil {
		return f.takes.ReplaceAllString(s.Rule.Takes(), f.hint.In(l))
	}
	return ""
}

var percentage = regexp.MustCompile(`([\d.]+) ?([%‰])`)

// Read returns a typed value in the ledger's spelling. It leaves what it cannot read for the ledger's check.
func (s *Setting) Read(typed string) string {
	if read := s.format().read; read != nil {
		if value, err := read(typed); err == nil {
			return value
		}
	}
	typed = signed.ParameterWords(strings.Join(strings.Fields(typed), " "))
	if s.Name == "log.witnesses" { // addresses may hold a percent sign
		return typed
	}
	return percentage.ReplaceAllStringFunc(parse.Fold(strings.NewReplacer("、", " ", "。", ".").Replace(typed)), fraction)
}

// fraction turns 10% into 10/100, and 0.15% into 3/2000.
func fraction(typed string) string {
	parts, per := percentage.FindStringSubmatch(typed), int64(100)
	if parts[2] == "‰" {
		per = 1000
	}
	switch share, ok := new(big.Rat).SetString(parts[1]); {
	case !ok:
		return typed
	case share.IsInt():
		return fmt.Sprintf("%v/%d", share.Num(), per)
	default:
		return share.Quo(share, big.NewRat(per, 1)).String()
	}
}
