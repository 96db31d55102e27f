package emission

import (
	"fmt"
	"slices"
	"testing"

	"carbonledger/internal/emissionsample"
	"carbonledger/tx"
)

func TestNextYear(t *testing.T) {
	plant, d := examplePlant(tx.Cement), &dossier{}
	values := plant.Facility(2026).Values
	for id, more := range map[string]string{"line-1": "closed=2027-06-30", "line-2": "closed=2026-12-31"} {
		d.Facilities = append(d.Facilities,
			tx.Facility{Id: id, Sector: tx.Cement, Values: slices.Concat(values, emissionsample.Values(more))})
	}
	d.Plan = &tx.QualityPlan{Items: emissionsample.Plan(2026, bundled(t, 2026).Parameters([]tx.Sector{tx.Cement})).Items}
	file := func(month uint32) {
		readings := plant.Month(2026, month).Readings
		readingOf(readings, "stock_end").Value = fmt.Sprint(100 * month)
		d.months = append(d.months, tx.Evidence{Facility: plant.ID, Month: month, Readings: readings})
	}
	next := func() string {
		b := &blank{sheet: d.nextYear("a.xlsx", bundled(t, 2027)), layout: layoutMonths}
		s, err := parseSheet("a.xlsx", written(t, b, "a.xlsx"), source(t))
		must(t, err)
		must(t, s.checkFacilities())
		if months := (&Workbook{sheet: s}).FilledMonths(); months != nil || len(s.facilities) != 1 || !slices.Equal(s.plan, d.Plan.Items) {
			t.Errorf("the new sheet files:\n%s", dump(s))
		}
		return string(written(t, b, "a.csv")) + fmt.Sprint(b.remarks)
	}

	file(11)
	contains(t, next(), "line-2 is left out", "lacks closing stocks of December 2026", "熟料,期初库存,吨,,,,", ",缺省值,", "truck-1")

	file(12)
	d.Verifications = []tx.VerificationReport{{Confirmed: 2027_06_01, Corrections: []tx.ValueCorrection{
		{Facility: plant.ID, Month: 12, Field: "fuels.bituminous.stock_end", Value: "77.5"},
		{Facility: plant.ID, Field: "facility.capacity", Value: "3100"},
	}}}
	contains(t, next(), "熟料,期初库存,吨,,,1200,", "烟煤,期初库存,吨,,,77.5,", "吨/天,3100,",
		"77.5 as the verification body corrected it")

	d.months[1].Revision++ // filed again after the verification
	contains(t, next(), "烟煤,期初库存,吨,,,0,")
}
