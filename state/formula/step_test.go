package formula_test

import (
	"math/big"
	"strings"
	"testing"

	"carbonledger/state/formula"
)

var declared = formula.Names{"a": nil, "zero": nil, "gone": nil, "last": {"a": nil}, "items": {"x": nil}}

func record() formula.Record { return formula.Record{"a": big.NewRat(5, 2), "zero": new(big.Rat)} }

func TestSteps(t *testing.T) {
	for _, c := range []struct{ name, when, is, want string }{
		{"b", "", "a * 2", "5"},
		{"a", "", "1 / zero", "2.5"},
		{"b", "a > 3", "1", ""},
		{"b", "gone > 3", "1", ""},
		{"b", "", "gone", ""},
		{"b", "not gone", "1", ""},
		{"b", "", "1 / zero", "division by zero"},
		{"b", "a", "1", "wrong type of value for a condition"},
	} {
		step, err := declared.Step(c.name, c.when, c.is)
		if err != nil {
			t.Fatal(err)
		}
		names := record()
		_, err = step.Run(names, nil)
		got := formula.Format(names[c.name])
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%v: got %q", c, got)
		}
	}
}

func TestRules(t *testing.T) {
	for _, c := range []struct {
		when, holds string
		ran, broken bool
	}{
		{"", "a > 2", true, false},
		{"", "a > 3", true, true},
		{"no", "no", false, false},
		{"gone > 1", "no", false, false},
		{"", "gone > 1", false, false},
		{"", "not a / zero > 1", true, true},
		{"a / zero > 1", "yes", true, true},
		{"", "a", true, true},
	} {
		rule, err := declared.Rule(c.when, c.holds)
		if err != nil {
			t.Fatal(err)
		}
		if ran, broken := rule.Check(record(), nil); ran != c.ran || broken != c.broken {
			t.Errorf("%v: ran %v, broken %v", c, ran, broken)
		}
	}
}

func TestUndeclaredNames(t *testing.T) {
	for source, unknown := range map[string]string{
		"a + last.a + total(items, x)": "", "a + b": "b", "has(last.b)": "last.b", "total(items, a)": "a", "x": "x",
		"count(item)": "item", "a.a": "a.a",
	} {
		_, err := declared.Compile(source)
		if (err == nil) != (unknown == "") || err != nil && !strings.HasSuffix(err.Error(), "unknown name "+unknown) {
			t.Errorf("%s: %v", source, err)
		}
	}
}

func TestFiledNumbers(t *testing.T) {
	for _, text := range []string{"0", "-0.000001", "1000000000000", "-1000000000000", "12.5"} {
		if n, err := formula.ParseFiled(text); err != nil || formula.Format(n) != text {
			t.Errorf("%s: %v, %v", text, n, err)
		}
	}
	for _, text := range []string{"", "-", "+1", "1e3", "1/2", ".5", "5.", "0x10", "1_0", " 1", "0.0000001", "1000000000000.1", "１"} {
		if _, err := formula.ParseFiled(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestSubstitute(t *testing.T) {
	f, err := formula.Parse("round(a * table('k.', 1), 2) - gone")
	if err != nil {
		t.Fatal(err)
	}
	got := f.Substitute(record(), formula.Table{"k.1": big.NewRat(44, 12)})
	if want := "round(2.5 * (11/3), 2) - gone"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
