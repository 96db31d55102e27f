package edition_test

import (
	"flag"
	"maps"
	"math/big"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

var seeds = flag.Uint64("seeds", 1, "the number of seeds of TestChangedInputs")

// changesOf returns the changes of a field by name. Without a field, they are those of a whole item.
func changesOf(field *tx.EditionField) map[string]func(string) string {
	all := map[string]func(string) string{"removed": func(string) string { return "" }}
	words := field.GetWords()
	switch {
	case field == nil:
	case field.Type == tx.TruthField:
		words = []string{"yes", "no"}
	case field.Type == tx.NumberField:
		for _, text := range []string{"0", "-1", "10", "1000", "0.001"} {
			factor, _ := new(big.Rat).SetString(text)
			all["times "+text] = func(value string) string {
				n, _ := new(big.Rat).SetString(value)
				if n.Sign() == 0 && factor.Sign() < 0 {
					n.SetInt64(100_000)
				}
				return n.Mul(n, factor).FloatString(int(field.Decimals)) // so that no change is refused for its decimals
			}
		}
	}
	for _, word := range words {
		all["as "+word] = func(string) string { return word }
	}
	return all
}

// pathsOf returns the paths of values and of their items.
func pathsOf(values []tx.FiledValue) (all []string) {
	for _, v := range values {
		names := strings.Split(v.Field, ".")
		for n := 2; n < len(names); n += 2 {
			all = append(all, strings.Join(names[:n], "."))
		}
		all = append(all, v.Field)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// favours reports whether emissions fall, or the surplus rises, by more than 5 % of the true emissions.
func favours(truth, changed outcome) bool {
	fewer := truth.result.Tonnes - changed.result.Tonnes
	return 20*max(fewer, fewer+changed.allocated-truth.allocated) > truth.result.Tonnes
}

// listedExceptions returns the inputs in the first column of the manual's table.
func listedExceptions(t *testing.T) (all []string) {
	page, err := os.ReadFile("../../docs/reference/plausibility.md")
	must(t, err)
	_, section, _ := strings.Cut(string(page), "\n## What no rule can see\n")
	for _, cell := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1) {
		for _, match := range regexp.MustCompile("`(.*?)`").FindAllStringSubmatch(cell, -1) {
			all = append(all, match[1])
		}
	}
	return all
}

// TestChangedInputs changes each input of each plant, in every month and in a random one. A change that favours the
// firm must be refused, open a finding, or be listed in the manual.
func TestChangedInputs(t *testing.T) {
	longtest.Slow(t)
	longtest.Sequential(t)
	e, listed := bundled(t, 2025), listedExceptions(t)
	tried, unseen, runs := map[string]bool{}, map[string]bool{}, 0
	for seed := range *seeds {
		random := rand.New(rand.NewPCG(seed, 0))
		all := plants(t, e, 100+random.Int64N(900), random.Int64N(101))
		for _, name := range slices.Sorted(maps.Keys(all)) {
			p := all[name]
			truth := p.run()
			if truth.caught() {
				t.Fatalf("seed %d: the unchanged plant %s: %v", seed, name, truth)
			}
			p.point, p.computed = edition.ValueOf(truth.result.Values, "intensity"), truth.months
			for _, parts := range [][]int{{ofFacility}, {ofYear}, everyMonth, {1 + random.IntN(12)}} {
				for _, path := range pathsOf(p.parts[parts[0]]) {
					form, field := p.field(parts[0], path)
					input := strings.TrimRight(form.Id+"."+field.GetId(), "._")
					tried[input] = true
					for how, change := range changesOf(field) {
						runs++
						if o := p.with(parts, path, change).run(); !o.caught() && favours(truth, o) {
							if unseen[input] = true; !slices.Contains(listed, input) {
								t.Errorf("seed %d: %s with %s %s in %v: %d t for %d t in place of %d t for %d t, without a finding",
									seed, name, path, how, parts, o.allocated, o.result.Tonnes, truth.allocated, truth.result.Tonnes)
							}
						}
					}
				}
			}
		}
	}
	t.Logf("%d changes of %d inputs", runs, len(tried))
	for _, input := range listed {
		if !unseen[input] {
			t.Errorf("the manual lists %s as an exception, but each of its changes is caught", input)
		}
	}
	for _, form := range e.Content.Forms {
		for _, f := range form.Fields {
			input := form.Id + "." + strings.TrimSuffix(f.Id, "_")
			if strings.Contains(form.Id, ".") && f.Type == tx.NumberField && f.Origin >= tx.OriginStated && !tried[input] {
				t.Errorf("no plant of testdata/plants.txt has %s", input)
			}
		}
	}
}
