package formula_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/big"
	"os"
	"testing"

	"carbonledger/state/formula"
)

var vectorFile = flag.String("vectors", "testdata/vectors.json", "the file of vectors to run")

type vectors struct {
	About string
	Names map[string]any
	Table map[string]any
	Cases []struct {
		Is      string
		Value   any
		Outcome string
	}
}

func readVectors(t testing.TB) (file vectors, names formula.Record, table formula.Table) {
	raw, err := os.ReadFile(*vectorFile)
	if err != nil {
		t.Fatal(err)
	}
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	d.UseNumber()
	if err := d.Decode(&file); err != nil {
		t.Fatal(err)
	}
	table = formula.Table{}
	for id, v := range file.Table {
		table[id], _ = value(v).(*big.Rat)
	}
	return file, value(file.Names).(formula.Record), table
}

// value converts JSON, in which a string that looks like a number is one.
func value(v any) formula.Value {
	switch v := v.(type) {
	case json.Number:
		return value(string(v))
	case string:
		if n, ok := formula.ParseNumber(v); ok {
			return n
		}
	case map[string]any:
		r := formula.Record{}
		for name, field := range v {
			r[name] = value(field)
		}
		return r
	case []any:
		list := []formula.Record{}
		for _, item := range v {
			list = append(list, value(item).(formula.Record))
		}
		return list
	}
	return v
}

func describe(v formula.Value) string { return fmt.Sprintf("%T %s", v, formula.Format(v)) }

func outcome(source string, names formula.Record, table formula.Table) string {
	f, err := formula.Parse(source)
	if err != nil {
		return "SYNTAX"
	}
	v, err := f.Eval(names, table)
	switch {
	case errors.Is(err, formula.ErrMissing):
		return "MISSING"
	case err != nil:
		return "ERROR"
	}
	return describe(v)
}

func TestVectors(t *testing.T) {
	file, names, table := readVectors(t)
	failed := 0
	for i, c := range file.Cases {
		if !t.Run(fmt.Sprint(i+1), func(t *testing.T) {
			want := c.Outcome
			if want == "" {
				want = describe(value(c.Value))
			}
			if got := outcome(c.Is, names, table); got != want {
				t.Errorf("%s: expected %s, actual %s", c.Is, want, got)
			}
		}) {
			failed++
		}
	}
	if len(file.Cases) == 0 {
		t.Error("the file has no cases")
	}
	t.Logf("vectors: %d cases, %d failed", len(file.Cases), failed)
}

// FuzzParse checks that no formula panics, that evaluation changes no input, and that a formula keeps its result when
// its names are replaced by their values.
func FuzzParse(f *testing.F) {
	file, names, table := readVectors(f)
	for _, c := range file.Cases {
		f.Add(c.Is)
	}
	before := fmt.Sprint(names, table)
	f.Fuzz(func(t *testing.T, source string) {
		parsed, err := formula.Parse(source)
		if err != nil {
			return
		}
		v, err := parsed.Eval(names, table)
		substituted := parsed.Substitute(names, table)
		if fmt.Sprint(names, table) != before {
			t.Fatalf("%q changed its input", source)
		}
		if err != nil || len(substituted) > 256 {
			return
		}
		// A value next to a keyword, as in not(a)or b, can merge with it; that text is only for people.
		if got := outcome(substituted, names, table); got != describe(v) && got != "SYNTAX" {
			t.Errorf("%q is %s, but %q is %s", source, describe(v), substituted, got)
		}
	})
}
