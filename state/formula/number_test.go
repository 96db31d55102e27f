package formula

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
)

// The fast paths must give what math/big gives, in lowest terms.
func TestFastPathsAgreeWithBigRat(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	digits := func(most int) (s string) {
		for range 1 + r.IntN(most) {
			s += string("000259173"[r.IntN(9)])
		}
		return s
	}
	last := new(big.Rat)
	for range 20_000 {
		text := fmt.Sprint([]string{"", "-"}[r.IntN(2)], digits(12), []string{"", "." + digits(9)}[r.IntN(2)])
		want, _ := new(big.Rat).SetString(text + "e0") // the exponent keeps a leading 0 from meaning octal
		got, ok := ParseNumber(text)
		if !ok || got.String() != want.String() {
			t.Fatalf("%s: got %v, want %v", text, got, want)
		}
		if compareNumbers(got, last) != want.Cmp(last) || compareNumbers(got, want) != 0 {
			t.Fatalf("%v and %v compare wrongly", got, last)
		}
		last = want
	}
}
