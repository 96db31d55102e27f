package formula

import (
	"crypto/sha256"
	"fmt"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state/internal/meter"
)

// randomFormula expands N to a number and T to a condition. A few have the wrong type.
func randomFormula(r *rand.Rand, class rune, depth int) string {
	choices := "a;b;c;a;b;c;a;b;c;0;1;3;0.5;100;last.a;9223372036854775807;9223372036854775808"
	switch {
	case r.IntN(60) == 0:
		choices = "absent;text;yes;items;last;a.b;last.absent"
	case class == 'T' && depth <= 0:
		choices = "yes;no;has(a);has(absent);has(a.b);text in ['x','y'];text < 'y'"
	case class == 'T':
		choices = "N < N;N <= N <= N;N == N;N != N;N > N;N >= N;(T and T);(T or T);not T;N in [0,0.5];N not in [1];(T) == (T);(T) < (T)"
	case depth > 0:
		choices = "(N + N);(N - N);(N * N);(N / N);(N + N);(N * N);-N;abs(N);down(N);round(N, 2);round(N, 12);round(N, N);min(N, N);" +
			"max(N, N, N);total(items, N);count(items);table(text, N);table('x1');days('2024-02-29', day);N"
	}
	var out strings.Builder
	all := strings.Split(choices, ";")
	for _, c := range all[r.IntN(len(all))] {
		if c == 'N' || c == 'T' {
			out.WriteString(randomFormula(r, c, depth-1))
		} else {
			out.WriteRune(c)
		}
	}
	return out.String()
}

// Results, errors and the work at a cut-off are part of the protocol. The digest was recorded with an evaluator that
// used only math/big.
func TestRandomFormulasGiveTheRecordedResults(t *testing.T) {
	longtest.Sequential(t)
	r, digest := rand.New(rand.NewPCG(3, 4)), sha256.New()
	integer := func() *big.Int {
		n := new(big.Int).Lsh(big.NewInt(1), []uint{1, 1, 2, 2, 3, 3, 10, 20, 31, 32, 62, 63, 64, 300}[r.IntN(14)])
		return n.Add(n, big.NewInt(r.Int64N(4)-1))
	}
	numbers := func() Record {
		all := Record{}
		for _, name := range []string{"a", "b", "c"} {
			n := new(big.Rat).SetFrac(integer(), []*big.Int{big.NewInt(1), big.NewInt(1000), integer()}[r.IntN(3)])
			all[name] = n.Mul(n, big.NewRat(1-2*r.Int64N(2), 1))
		}
		return all
	}
	for range 20_000 {
		f, err := Parse(randomFormula(r, rune("NT"[r.IntN(2)]), 1+r.IntN(3)))
		if err != nil {
			continue
		}
		names := numbers()
		names["last"], names["items"], names["text"] = numbers(), []Record{numbers(), numbers()}, "x"
		names["day"] = fmt.Sprintf("%04d-%02d-%02d", 900+r.IntN(1500), r.IntN(14), r.IntN(33))
		ev := Evaluator{Table: Table{"x1": big.NewRat(44, 12)}, Meter: new(meter.Meter)}
		ev.Meter.Within(meter.Work(r.IntN(100_000)), func() {
			applied, err := ev.Run(Step{Name: "result", Is: f}, names)
			fmt.Fprintf(digest, "%v %v %T %v %s", applied, err, names["result"], names["result"], ev.Format(names["result"]))
			ran, broken := ev.Check(Rule{Holds: f}, names)
			fmt.Fprintln(digest, ran, broken, ev.Substitute(f, names))
		})
		fmt.Fprintln(digest, ev.Meter.Used())
	}
	if got, want := fmt.Sprintf("%x", digest.Sum(nil)[:12]), "c3d43c0cc65dc894ae95f9b7"; got != want {
		t.Errorf("digest %s, want %s", got, want)
	}
}
