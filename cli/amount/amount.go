// Package amount writes and reads tonnes, yuan, days and years as people do: in figures,
// in words, and in the characters of cheques (大写).
package amount

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/refusal"
	"carbonledger/tx"

	"github.com/spf13/pflag"
)

// Grouped is a number such as 1,200.
func Grouped(n int64) string { return tx.Grouped(n) }

// Tonnes is an amount such as 1,200 t.
func Tonnes(t tx.Tonnes) string { return Grouped(int64(t)) + " t" }

// Yuan is an amount such as 1,234.50 yuan.
func Yuan(f tx.Fen) string { return refusal.Show(tx.InFen, int64(f)).String() }

// TonnesInWords shows figures and words, as a cheque does: a slip in one of
// them is seen in the other.
func TonnesInWords(t tx.Tonnes) string {
	unit := "tonnes"
	if t == 1 {
		unit = "tonne"
	}
	return fmt.Sprintf("%s (%s %s)", Tonnes(t), inWords(int64(t)), unit)
}

// YuanInWords is TonnesInWords for money.
func YuanInWords(f tx.Fen) string {
	sign, n := "", uint64(f)
	if f < 0 {
		sign, n = "minus ", -n
	}
	spoken := wordsOf(n/100) + " yuan"
	if fen := n % 100; fen != 0 {
		spoken += " and " + wordsOf(fen) + " fen"
	}
	return fmt.Sprintf("%s (%s%s)", Yuan(f), sign, spoken)
}

var (
	ones = strings.Fields("zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen")
	tens = strings.Fields("- - twenty thirty forty fifty sixty seventy eighty ninety")
)

// inWords says a number in English.
func inWords(n int64) string {
	if n < 0 {
		return "minus " + wordsOf(-uint64(n))
	}
	return wordsOf(uint64(n))
}

func wordsOf(n uint64) string {
	for _, big := range []struct {
		value uint64
		name  string
	}{{1e18, "quintillion"}, {1e15, "quadrillion"}, {1e12, "trillion"}, {1e9, "billion"}, {1e6, "million"}, {1e3, "thousand"}, {100, "hundred"}} {
		if n >= big.value {
			return and(wordsOf(n/big.value)+" "+big.name, n%big.value, " ")
		}
	}
	if n < 20 {
		return ones[n]
	}
	return and(tens[n/10], n%10, "-")
}

func and(words string, rest uint64, join string) string {
	if rest == 0 {
		return words
	}
	return words + join + wordsOf(rest)
}

// InCapitals writes a number in the characters of cheques (大写), which nobody turns into
// others by a stroke.
func InCapitals(n int64) string {
	if n < 0 {
		return "负" + capitalsOf(-uint64(n))
	}
	return capitalsOf(uint64(n))
}

func capitalsOf(n uint64) string {
	digits := []rune("零壹贰叁肆伍陆柒捌玖")
	if n < 10 {
		return string(digits[n])
	}
	for _, big := range []struct {
		value uint64
		name  string
	}{{1e8, "亿"}, {1e4, "万"}, {1000, "仟"}, {100, "佰"}, {10, "拾"}} {
		if n < big.value {
			continue
		}
		rest := n % big.value
		text := capitalsOf(n/big.value) + big.name
		switch {
		case rest == 0:
			return text
		case rest < big.value/10:
			return text + "零" + capitalsOf(rest)
		}
		return text + capitalsOf(rest)
	}
	return ""
}

// YuanInCapitals is an amount as cheques have it: 壹佰元伍角整.
func YuanInCapitals(f tx.Fen) string {
	sign, n := "", uint64(f)
	if f < 0 {
		sign, n = "负", -n
	}
	text := sign + capitalsOf(n/100) + "元"
	jiao, fen := n%100/10, n%10
	switch {
	case jiao == 0 && fen == 0:
		return text + "整"
	case fen == 0:
		return text + capitalsOf(jiao) + "角整"
	case jiao == 0:
		return text + "零" + capitalsOf(fen) + "分"
	}
	return text + capitalsOf(jiao) + "角" + capitalsOf(fen) + "分"
}

// ParseTonnes reads whole tonnes, such as 1200, 1_200, 1,200 or 0.12万吨.
func ParseTonnes(s string) (tx.Tonnes, error) { return parse.Tonnes(s) }

// ParseYuan reads yuan with at most two decimals, such as 1,234.50 or ¥79.42.
func ParseYuan(s string) (tx.Fen, error) { return parse.Yuan(s) }

// The values of flags, each of which sets what it is given.
func TonnesFlag(to *tx.Tonnes) pflag.Value { return tonnesFlag{to} }
func YuanFlag(to *tx.Fen) pflag.Value      { return yuanFlag{to} }
func DayFlag(to *tx.Day) pflag.Value       { return dayFlag{to} }
func YearFlag(to *tx.Year) pflag.Value     { return yearFlag{to} }

// SignedTonnesFlag may be negative.
func SignedTonnesFlag(to *tx.Tonnes) pflag.Value { return signedTonnesFlag{to} }

// DaysFlag reads days with commas between; FIRST..LAST are the Mondays to Fridays of a span.
func DaysFlag(to *[]tx.Day) pflag.Value { return daysFlag{to} }

type daysFlag struct{ to *[]tx.Day }

func (f daysFlag) Type() string { return "days" }

func (f daysFlag) String() string { return Days(*f.to) }

// Days are days with commas between.
func Days(days []tx.Day) string {
	var all []string
	for _, d := range days {
		all = append(all, d.String())
	}
	return strings.Join(all, ",")
}

func (f daysFlag) Set(s string) error {
	days, err := parse.Days(s)
	if err != nil {
		return err
	}
	*f.to = append(*f.to, days...)
	slices.Sort(*f.to)
	*f.to = slices.Compact(*f.to)
	return nil
}

// The String of a flag is empty while it is not set, so that the help shows no default.
type (
	tonnesFlag       struct{ to *tx.Tonnes }
	yuanFlag         struct{ to *tx.Fen }
	dayFlag          struct{ to *tx.Day }
	yearFlag         struct{ to *tx.Year }
	signedTonnesFlag struct{ to *tx.Tonnes }
)

func (f tonnesFlag) Type() string { return "tonnes" }
func (f yuanFlag) Type() string   { return "yuan" }
func (f dayFlag) Type() string    { return "day" }
func (f yearFlag) Type() string   { return "year" }

func (f tonnesFlag) String() string { return unlessZero(f.to) }
func (f yuanFlag) String() string   { return unlessZero(f.to) }
func (f dayFlag) String() string    { return unlessZero(f.to) }
func (f yearFlag) String() string   { return unlessZero(f.to) }

func unlessZero[T comparable](p *T) string {
	var zero T
	if p == nil || *p == zero {
		return ""
	}
	return fmt.Sprint(*p)
}

func (f signedTonnesFlag) Type() string   { return "tonnes" }
func (f signedTonnesFlag) String() string { return unlessZero(f.to) }

func (f signedTonnesFlag) Set(s string) (err error) { *f.to, err = parse.SignedTonnes(s); return err }

func (f tonnesFlag) Set(s string) (err error) { *f.to, err = ParseTonnes(s); return err }
func (f yuanFlag) Set(s string) (err error)   { *f.to, err = ParseYuan(s); return err }
func (f dayFlag) Set(s string) (err error)    { *f.to, err = parse.Day(s); return err }
func (f yearFlag) Set(s string) (err error)   { *f.to, err = ParseYear(s); return err }

// ParseYear reads four digits.
func ParseYear(s string) (tx.Year, error) { return parse.Year(s) }

// InstantFlag takes a time with its zone, or a day.
func InstantFlag(to *tx.Instant) pflag.Value { return instantFlag{to} }

type instantFlag struct{ to *tx.Instant }

func (f instantFlag) Type() string             { return "time" }
func (f instantFlag) String() string           { return unlessZero(f.to) }
func (f instantFlag) Set(s string) (err error) { *f.to, err = ParseInstant(s); return err }

// ParseInstant reads a time with its zone, or a day's beginning in UTC+8.
func ParseInstant(s string) (tx.Instant, error) {
	if t, err := time.Parse(time.RFC3339, parse.Fold(s)); err == nil && t.UnixMilli() > 0 {
		return tx.Instant(t.UnixMilli()), nil
	}
	if d, err := parse.Day(s); err == nil {
		return d.Start(), nil
	}
	return 0, fmt.Errorf("%q is not a valid time or day: use a form such as 2024-01-02T09:30:00+08:00 or 2024-01-02", s)
}
