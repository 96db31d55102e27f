package formula

import (
	"cmp"
	"errors"
	"math/big"
	"strings"

	"carbonledger/state/internal/fraction"
)

const (
	filedDecimals = 6
	maxNumberText = 160 // bytes; a little more than maxBits need
)

var filedLimit = big.NewRat(1_000_000_000_000, 1)

func power10(n int) *big.Int {
	if n > 18 {
		return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil)
	}
	p := int64(1)
	for range n {
		p *= 10
	}
	return big.NewInt(p)
}

func allDigits(s string) bool { return s != "" && skip(s, 0, isDigit) == len(s) }

// decimal returns the number of a well-formed, unsigned decimal.
func decimal(text string) *big.Rat {
	if small := fraction.Parse(text); small.Valid() {
		return small.Rat()
	}
	whole, decimals, _ := strings.Cut(text, ".")
	n, _ := new(big.Int).SetString(whole+decimals, 10)
	if decimals == "" {
		return new(big.Rat).SetInt(n)
	}
	return new(big.Rat).SetFrac(n, power10(len(decimals)))
}

// compareNumbers is a.Cmp(b), without its allocations where signs or whole numbers decide.
func compareNumbers(a, b *big.Rat) int {
	switch {
	case a.Sign() != b.Sign():
		return cmp.Compare(a.Sign(), b.Sign())
	case a.IsInt() && b.IsInt():
		return a.Num().Cmp(b.Num())
	}
	return a.Cmp(b)
}

// ParseNumber parses a number in published data: a decimal or a fraction of two whole numbers such as 44/12,
// with an optional minus sign.
func ParseNumber(text string) (*big.Rat, bool) {
	if len(text) > 2*maxNumberText {
		return nil, false
	}
	digits, negative := strings.CutPrefix(text, "-")
	var n *big.Rat
	if above, below, ok := strings.Cut(digits, "/"); ok {
		if !allDigits(above) || !allDigits(below) || strings.Trim(below, "0") == "" {
			return nil, false
		}
		n = decimal(above)
		n.Quo(n, decimal(below))
	} else {
		whole, decimals, point := strings.Cut(digits, ".")
		if !allDigits(whole) || point && !allDigits(decimals) {
			return nil, false
		}
		n = decimal(digits)
	}
	if negative {
		n.Neg(n)
	}
	return n, fits(n)
}

// ParseFiled parses a number that a party files: a decimal with an optional minus sign, at most 10^12 in size and
// with at most 6 decimals. An error does not repeat the text, which may be confidential.
func ParseFiled(text string) (*big.Rat, error) {
	n, ok := ParseNumber(text)
	_, decimals, _ := strings.Cut(text, ".")
	switch {
	case !ok || strings.Contains(text, "/"):
		return nil, errors.New("not a decimal number")
	case len(decimals) > filedDecimals:
		return nil, errors.New("more than 6 decimals")
	case n.Num().CmpAbs(filedLimit.Num()) > 0 && new(big.Rat).Abs(n).Cmp(filedLimit) > 0:
		return nil, errors.New("larger than 10^12")
	}
	return n, nil
}

// Format writes a value exactly. A number is a decimal without trailing zeros if it has one, and otherwise a reduced
// fraction; ParseNumber reads both. A truth value is yes or no. Records and lists have no text.
func Format(v Value) string {
	x := operandOf(v)
	if text, ok := x.small.Decimal(); ok {
		return text
	}
	switch v := x.value().(type) {
	case *big.Rat:
		if v.IsInt() {
			return v.Num().String()
		}
		if decimals, exact := v.FloatPrec(); exact && decimals <= maxNumberText {
			return v.FloatString(decimals)
		}
		return v.RatString()
	case string:
		return v
	case bool:
		if v {
			return "yes"
		}
		return "no"
	}
	return ""
}

func fits(n *big.Rat) bool {
	return n.Num().BitLen() <= maxBits && (n.IsInt() || n.Denom().BitLen() <= maxBits)
}

// round rounds to a number of decimals, a half away from zero.
func round(x *big.Rat, decimals int) *big.Rat {
	if x.IsInt() {
		return x
	}
	scale := power10(decimals)
	q := new(big.Int).Mul(x.Num(), scale)
	q, rest := q.QuoRem(q, x.Denom(), new(big.Int))
	if rest.Lsh(rest, 1).CmpAbs(x.Denom()) >= 0 {
		q.Add(q, big.NewInt(int64(x.Sign())))
	}
	return new(big.Rat).SetFrac(q, scale)
}
