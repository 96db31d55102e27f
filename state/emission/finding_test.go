package emission_test

import (
	"testing"

	"carbonledger/internal/editionfile"
	"carbonledger/state"
	"carbonledger/tx"
)

func TestOnlyTheEnrolledCitySupervises(t *testing.T) {
	const year = 2025
	l := newLedger(t, 2025_01_02, tx.Power)
	set, pages, err := editionfile.Publish(bundled(t, year).Content, "E")
	must(t, err)
	l.accept("ministry", set)
	for _, page := range pages {
		l.accept("ministry", page)
	}
	l.accept("province", &tx.SetEnrolment{Entity: "firm", Year: year, City: "city", Document: "L"})
	for _, operation := range []any{
		&tx.RaiseFinding{Entity: "firm", Year: year, Text: "meter not calibrated"},
		&tx.CloseFinding{Entity: "firm", Year: year, Finding: 1, Text: "calibrated"},
	} {
		if r := l.send("other-city", operation); r.Reason != tx.NotOwnEntity {
			t.Fatalf("%T by another city of the province: %v", operation, r.Reason)
		}
		l.accept("city", operation)
	}
	for city, want := range map[string]int{"city": 1, "other-city": 0} {
		findings := read(l, func(v *state.View) ([]tx.Finding, error) {
			v.Only(func(party string) bool { return party == city })
			all, _, _, err := v.Findings(year, "", city, false, "", 10)
			return all, err
		})
		if len(findings) != want {
			t.Errorf("%s sees %d findings, want %d", city, len(findings), want)
		}
	}
}
