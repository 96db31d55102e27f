// Package fraction computes exactly with fractions that fit machine words, without allocating. An operation that
// overflows or has an invalid operand gives an invalid result, and the caller repeats it with math/big.
package fraction

import (
	"cmp"
	"math"
	"math/big"
	"math/bits"
	"strconv"
	"strings"
)

// Small is a fraction in lowest terms whose numerator and denominator have at most 63 bits. The zero value is invalid.
type Small struct{ num, den int64 }

// maxDigits decimal digits always fit.
const maxDigits = 18

// Int returns a whole number.
func Int(n int64) Small {
	if n == math.MinInt64 {
		return Small{}
	}
	return Small{n, 1}
}

// FromRat converts r if it fits.
func FromRat(r *big.Rat) Small {
	switch {
	case r.Num().BitLen() > 63:
		return Small{}
	case r.IsInt():
		return Small{r.Num().Int64(), 1}
	case !r.Denom().IsInt64():
		return Small{}
	}
	return Small{r.Num().Int64(), r.Denom().Int64()}
}

// Parse reads a decimal such as -12.5 with at most 18 digits. Any other text gives an invalid result.
func Parse(text string) Small {
	digits, negative := strings.CutPrefix(text, "-")
	if digits == "" || len(digits) > maxDigits+1 {
		return Small{}
	}
	num, den, point := int64(0), int64(1), false
	for i := range len(digits) {
		switch digit := digits[i] - '0'; {
		case digit <= 9 && point:
			num, den = 10*num+int64(digit), 10*den
		case digit <= 9 && i < maxDigits:
			num = 10*num + int64(digit)
		case digits[i] == '.' && !point && i > 0 && i < len(digits)-1:
			point = true
		default:
			return Small{}
		}
	}
	if negative {
		num = -num
	}
	return reduce(num, den)
}

// Valid reports whether x is a number.
func (x Small) Valid() bool { return x.den != 0 }

// Int64 returns x if it is a whole number.
func (x Small) Int64() (n int64, whole bool) { return x.num, x.den == 1 }

// Sign returns -1, 0 or 1.
func (x Small) Sign() int { return cmp.Compare(x.num, 0) }

// BitLen adds the lengths of the numerator and of a denominator other than 1.
func (x Small) BitLen() int {
	if x.den == 1 {
		return bits.Len64(abs(x.num))
	}
	return bits.Len64(abs(x.num)) + bits.Len64(uint64(x.den))
}

// Rat converts a valid x.
func (x Small) Rat() *big.Rat {
	r := new(big.Rat).SetInt64(x.num)
	if x.den > 1 {
		r.Denom().SetInt64(x.den) // after SetInt64, Denom is a reference to r's denominator
	}
	return r
}

// Decimal writes x without trailing zeros. It reports false if x has no short decimal form.
func (x Small) Decimal() (string, bool) {
	const scale = 1_000_000_000_000_000_000
	switch {
	case x.den == 1:
		return strconv.FormatInt(x.num, 10), true
	case x.den == 0 || scale%x.den != 0:
		return "", false
	}
	text, num, den := make([]byte, 0, 40), abs(x.num), uint64(x.den)
	if x.num < 0 {
		text = append(text, '-')
	}
	text = append(strconv.AppendUint(text, num/den, 10), '.')
	for rest := num % den; rest != 0; rest = 10 * rest % den {
		text = append(text, '0'+byte(10*rest/den))
	}
	return string(text), true
}

// Cmp compares two valid fractions.
func (x Small) Cmp(y Small) int {
	if x.den == y.den || x.Sign() != y.Sign() {
		return cmp.Compare(x.num, y.num)
	}
	xHigh, xLow := bits.Mul64(abs(x.num), uint64(y.den))
	yHigh, yLow := bits.Mul64(abs(y.num), uint64(x.den))
	return x.Sign() * cmp.Or(cmp.Compare(xHigh, yHigh), cmp.Compare(xLow, yLow))
}

// Neg returns -x.
func (x Small) Neg() Small { return Small{-x.num, x.den} }

// Add returns x + y.
func (x Small) Add(y Small) Small {
	a, okA := multiply(x.num, y.den)
	b, okB := multiply(y.num, x.den)
	den, ok := multiply(x.den, y.den)
	if !okA || !okB || !ok || abs(a)+abs(b) > math.MaxInt64 {
		return Small{}
	}
	return reduce(a+b, den)
}

// Mul returns x * y.
func (x Small) Mul(y Small) Small {
	num, okNum := multiply(x.num, y.num)
	den, okDen := multiply(x.den, y.den)
	if !okNum || !okDen {
		return Small{}
	}
	return reduce(num, den)
}

// Quo returns x / y, which is invalid if y is 0.
func (x Small) Quo(y Small) Small { return x.Mul(Small{int64(y.Sign()) * y.den, int64(abs(y.num))}) }

// Round rounds to at most 18 decimals, a half away from zero.
func (x Small) Round(decimals int) Small {
	if x.den <= 1 {
		return x
	}
	scale := int64(1)
	for range decimals {
		scale *= 10
	}
	scaled, ok := multiply(x.num, scale)
	if !ok {
		return Small{}
	}
	q := scaled / x.den
	if 2*abs(scaled%x.den) >= uint64(x.den) {
		q += int64(x.Sign())
	}
	return reduce(q, scale)
}

func abs(n int64) uint64 { return uint64(max(n, -n)) }

func multiply(a, b int64) (product int64, fits bool) {
	high, low := bits.Mul64(abs(a), abs(b))
	return a * b, high == 0 && low <= math.MaxInt64
}

// reduce returns num/den for den >= 0.
func reduce(num, den int64) Small {
	switch den {
	case 0:
		return Small{}
	case 1:
		return Small{num, 1}
	}
	gcd := uint64(den)
	for rest := abs(num) % gcd; rest != 0; {
		gcd, rest = rest, gcd%rest
	}
	return Small{num / int64(gcd), den / int64(gcd)}
}
