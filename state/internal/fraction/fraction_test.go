package fraction

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

func TestAgreesWithBigRat(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	edges := []int64{1, 2, 3, 8, 10, 625, 1 << 31, 3037000499, 3037000500, 1 << 32, 1e18, 1 << 62, math.MaxInt64 - 1, math.MaxInt64}
	positive := func() int64 { return []int64{1, edges[r.IntN(len(edges))], max(1, r.Int64()>>r.IntN(63))}[r.IntN(3)] }
	number := func() *big.Rat { return big.NewRat(positive()*[]int64{-1, -1, 0, 1, 1, 1}[r.IntN(6)], positive()) }
	for range 30_000 {
		a, b := number(), number()
		x, y := FromRat(a), FromRat(b)
		check := func(operation string, got Small, want *big.Rat) {
			if got.Valid() && (got.num == math.MinInt64 || got.Rat().String() != want.String()) ||
				!got.Valid() && (got != Small{} || x.BitLen()+y.BitLen() < 20) {
				t.Fatalf("%v %s %v: got %v, want %v", a, operation, b, got, want)
			}
		}
		check("+", x.Add(y), new(big.Rat).Add(a, b))
		check("-", x.Add(y.Neg()), new(big.Rat).Sub(a, b))
		check("*", x.Mul(y), new(big.Rat).Mul(a, b))
		if b.Sign() != 0 {
			check("/", x.Quo(y), new(big.Rat).Quo(a, b))
		}
		decimals := r.IntN(13)
		rounded, _ := new(big.Rat).SetString(a.FloatString(decimals))
		check("round", x.Round(decimals), rounded)
		check("parse", Parse(a.FloatString(decimals)), rounded)
		check("compare", Int(int64(x.Cmp(y))), big.NewRat(int64(a.Cmp(b)), 1))
		decimals, exact := a.FloatPrec()
		if text, ok := x.Decimal(); ok != (exact && decimals <= maxDigits) || ok && text != a.FloatString(decimals) {
			t.Fatalf("%v is written as %q", a, text)
		}
	}
}

func TestInvalidResults(t *testing.T) {
	var bad Small
	least := big.NewRat(math.MinInt64, 1)
	for i, x := range []Small{
		Int(math.MinInt64), FromRat(least), FromRat(new(big.Rat).Inv(least)), Int(-math.MaxInt64).Add(Int(-1)), Int(1 << 62).Mul(Int(-2)),
		Int(1).Quo(Int(0)), Int(0).Quo(bad), bad.Quo(Int(1)), Int(0).Mul(bad), bad.Add(Int(1)), bad.Neg(), bad.Round(2),
	} {
		if x != bad {
			t.Errorf("case %d gives %v", i, x)
		}
	}
	for _, text := range []string{"", "-", "--1", "+1", "1.", ".1", "-.1", "1.2.3", "1/2", "1e3", " 1", "1:", "9999999999999999999"} {
		if x := Parse(text); x != bad {
			t.Errorf("%q gives %v", text, x)
		}
	}
}
