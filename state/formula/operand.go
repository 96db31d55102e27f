package formula

import (
	"errors"
	"math/big"

	"carbonledger/state/internal/fraction"
)

// operand is a value during evaluation. Numbers are computed in machine words, and with math/big where those overflow.
// Results and counted work are the same either way.
type operand struct {
	// boxed is nil for a number that was computed in machine words.
	boxed Value
	// small is valid for every number that fits.
	small fraction.Small
}

func operandOf(v Value) operand {
	switch n := v.(type) {
	case fraction.Small:
		return operand{v, n}
	case *big.Rat:
		return operand{v, fraction.FromRat(n)}
	}
	return operand{boxed: v}
}

func integer(n int64) operand { return operand{small: fraction.Int(n)} }

// value returns x for a Record, whose numbers are all *big.Rat.
func (x operand) value() Value {
	if x.small.Valid() {
		return x.rat()
	}
	return x.boxed
}

// compact returns x for a slots.Record, which also holds fraction.Small.
func (x operand) compact() Value {
	if x.boxed == nil && x.small.Valid() {
		return x.small
	}
	return x.boxed
}

func (x operand) isNumber() bool {
	_, isRat := x.boxed.(*big.Rat)
	return x.small.Valid() || isRat
}

// The remaining methods are for numbers only.

func (x operand) rat() *big.Rat {
	if n, ok := x.boxed.(*big.Rat); ok {
		return n
	}
	return x.small.Rat()
}

func (x operand) sign() int {
	if x.small.Valid() {
		return x.small.Sign()
	}
	return x.rat().Sign()
}

func (x operand) isInt() bool {
	_, whole := x.small.Int64()
	return whole || !x.small.Valid() && x.rat().IsInt()
}

func (x operand) bitLength() int {
	if x.small.Valid() {
		return x.small.BitLen()
	}
	n := x.rat()
	if n.IsInt() {
		return n.Num().BitLen()
	}
	return n.Num().BitLen() + n.Denom().BitLen()
}

func (x operand) compare(y operand) int {
	if x.small.Valid() && y.small.Valid() {
		return x.small.Cmp(y.small)
	}
	return compareNumbers(x.rat(), y.rat())
}

func (x operand) negated() operand {
	if x.small.Valid() {
		return operand{small: x.small.Neg()}
	}
	return operandOf(new(big.Rat).Neg(x.rat()))
}

func (x operand) rounded(decimals int) operand {
	if small := x.small.Round(decimals); small.Valid() {
		return operand{small: small}
	}
	return operandOf(round(x.rat(), decimals))
}

func arithmetic(operator byte, a, b operand) (operand, error) {
	var small fraction.Small
	var large func(z, a, b *big.Rat) *big.Rat
	switch operator {
	case '+':
		small, large = a.small.Add(b.small), (*big.Rat).Add
	case '-':
		small, large = a.small.Add(b.small.Neg()), (*big.Rat).Sub
	case '*':
		small, large = a.small.Mul(b.small), (*big.Rat).Mul
	default:
		if b.sign() == 0 {
			return operand{}, errors.New("division by zero")
		}
		small, large = a.small.Quo(b.small), (*big.Rat).Quo
	}
	if small.Valid() {
		return operand{small: small}, nil
	}
	n := large(new(big.Rat), a.rat(), b.rat())
	if !fits(n) {
		return operand{}, errTooLarge
	}
	return operandOf(n), nil
}
