package edition_test

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state/edition"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
)

// TestPlausibility runs "PLANT [year=YEAR]" with the changes below it, as plant.edited reads them.
func TestPlausibility(t *testing.T) {
	longtest.Sequential(t)
	byYear := map[int]map[string]plant{}
	datadriven.RunTest(t, "testdata/plausibility.txt", func(t *testing.T, d *datadriven.TestData) string {
		year := 2025
		if d.MaybeScanArgs(t, "year", &year); byYear[year] == nil {
			byYear[year] = plants(t, bundled(t, tx.Year(year)), 600, 30)
		}
		return byYear[year][d.Cmd].edited(d.Input).run().String()
	})
}

// TestStandstill files June with 0 for every number but the stocks.
func TestStandstill(t *testing.T) {
	for name, p := range plants(t, bundled(t, 2025), 600, 30) {
		full := p.run()
		for _, v := range p.parts[6] {
			if _, field := p.field(6, v.Field); field.Type == tx.NumberField && !strings.HasPrefix(field.Id, "stock_") {
				p = p.with([]int{6}, v.Field, func(string) string { return "0" })
			}
		}
		if o := p.run(); o.caught() || o.result.Tonnes >= full.result.Tonnes {
			t.Errorf("%s: %d t of %d t, %v", name, o.result.Tonnes, full.result.Tonnes, o)
		}
	}
}

func TestCheckRanges(t *testing.T) {
	longtest.Sequential(t)
	for name, spoil := range map[string]func(*tx.EditionField, *tx.EditionRule){
		"no unit":       func(f *tx.EditionField, _ *tx.EditionRule) { f.Unit = " " },
		"no range":      func(_ *tx.EditionField, r *tx.EditionRule) { r.Id = "other" },
		"a notice":      func(_ *tx.EditionField, r *tx.EditionRule) { r.Severity = tx.SeverityNotice },
		"a condition":   func(_ *tx.EditionField, r *tx.EditionRule) { r.When = "no" },
		"one bound":     func(_ *tx.EditionField, r *tx.EditionRule) { r.Holds = "0 <= hours" },
		"always true":   func(_ *tx.EditionField, r *tx.EditionRule) { r.Holds = "0 <= hours <= 744 or yes" },
		"another field": func(_ *tx.EditionField, r *tx.EditionRule) { r.Holds = "0 <= heat <= 744" },
		"empty":         func(_ *tx.EditionField, r *tx.EditionRule) { r.Holds = "744 <= hours <= 0" },
	} {
		e := bundled(t, 2025)
		must(t, e.CheckRanges())
		fields := e.Form("power.month").Fields
		spoil(&fields[slices.IndexFunc(fields, func(f tx.EditionField) bool { return f.Id == "hours" })], e.Rule("power.month.hours.range"))
		e, err := edition.Compile(e.Content)
		must(t, err)
		if err := e.CheckRanges(); err == nil || !strings.Contains(err.Error(), "power.month: input hours") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestClassOfUnitsReportedTogether(t *testing.T) {
	unit := plants(t, bundled(t, 2025), 600, 30)["power"]
	for changes, want := range map[string]string{
		"facility merged=yes largest_capacity=300":                     "II findings [power.year.25]",
		"facility merged=yes largest_capacity=400":                     "I findings []",
		"facility merged=yes":                                          "I findings [power.year.25]",
		"facility merged=yes\nyear class_told=II":                      "II findings [power.year.25]",
		"facility merged=yes largest_capacity=400\nyear class_told=II": " refused: power.year.05",
		"year class_told=II":                                           " refused: power.year.05",
		"facility largest_capacity=300":                                " refused: power.unit.04",
	} {
		o := unit.edited(changes).run()
		class := edition.ValueOf(o.result.Values, "class")
		if !strings.HasPrefix(class+" "+o.String(), want) || class == "II" && o.allocated != 2_424_340 {
			t.Errorf("%q: class %s with %d t, %v; want %s", changes, class, o.allocated, o, want)
		}
	}
}
