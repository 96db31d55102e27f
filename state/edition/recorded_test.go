package edition_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/state/edition"
	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

var oddValues = []string{
	"", "0", "-0", "-1", "1", "007.50", "0.000001", "0.1234567", "1.", ".5", "1/3", "1/0", "1e3", "yes", "measured", "999999999999.99",
	"1000000000000", "1000000000000.01", "-1000000000001", "9223372036854775808", "0000000000000000000012", "2025-02-28", "2025-02-29",
	"0999-01-01", "20250-1-01", "20250101", "12025-01-01", "9999-12-31", "+025-01-01",
}

// Values, flags, refusals and the work at a cut-off are part of the protocol. The digest was recorded with records in
// maps and numbers in math/big. Only a change of the bundled edition or of the plants may change it.
func TestOddFilingsGiveTheRecordedResults(t *testing.T) {
	longtest.Sequential(t)
	e, r, digest := bundled(t, 2025), rand.New(rand.NewPCG(5, 6)), sha256.New()
	odd := func() string { return oddValues[r.IntN(len(oddValues))] }
	all := plants(t, e, 700, 13)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		p := all[name]
		year := p.run()
		fmt.Fprintln(digest, year.result, year.allocated)
		facility := &tx.Facility{Id: "u", Sector: p.sector, Values: p.parts[ofFacility]}
		facility.Computed, _ = e.Facility(p.sector, facility.Values)
		plan := emissionsample.Plan(2025, e.Parameters([]tx.Sector{p.sector})).Items
		for range 150 {
			last, readings := *year.months[10], slices.Clone(year.months[11].Readings)
			reading := &readings[r.IntN(len(readings))]
			paths := []string{reading.Field, reading.Field, "unknown", "year", "fuels", "fuels.x", "fuels..in", "fuels.lignite/x.amount"}
			switch path := paths[r.IntN(len(paths))]; r.IntN(5) {
			case 0:
				reading.Field = path
			case 1:
				reading.Value = odd()
			case 2:
				reading.Facts = []tx.FiledValue{{Field: []string{"rank", "calibrated_to", "method", "files"}[r.IntN(4)], Value: odd()}}
			default:
				last.Computed = append(slices.Clone(last.Computed), tx.FiledValue{Field: path, Value: odd()})
			}
			var m meter.Meter
			m.Within(meter.Work(r.IntN(4000))*meter.Unit, func() {
				computed, flags, no := e.Metered(&m).Month(&edition.Filing{
					Facility: facility, Month: 12, Readings: readings, Plan: plan[r.IntN(2):], Filed: 2026_01_20 + tx.Day(100*r.IntN(2)),
					Other: func(tx.Year, uint32) *tx.Evidence { return &last },
				})
				fmt.Fprintln(digest, computed, flags, refusalText(no))
				in := &edition.Annual{Facility: facility, Months: year.months, Stated: p.parts[ofYear], LastYear: year.result.Values}
				in.Months[10] = &last
				result, flags, no := e.Metered(&m).Year(in)
				fmt.Fprintln(digest, result, flags, refusalText(no))
				allocated, no := e.Metered(&m).Allocate([]tx.FacilityYear{year.result}, func(tx.Sector) string { return odd() })
				fmt.Fprintln(digest, allocated, refusalText(no))
			})
			fmt.Fprintln(digest, m.Used())
		}
	}
	if got, want := fmt.Sprintf("%x", digest.Sum(nil)[:12]), "e9497a84fec2c50358fe8eef"; got != want {
		t.Errorf("digest %s, want %s", got, want)
	}
}

func refusalText(no *edition.Refusal) string {
	if no == nil {
		return ""
	}
	return fmt.Sprint(no.Reason, no.Subject, no.Detail)
}

func TestAllocationsOfAMonth(t *testing.T) {
	p := samplePlant(bundled(t, 2025), emissionsample.Plant{Sector: tx.Power, Size: 700})
	months, facility := p.run().months, &tx.Facility{Sector: p.sector, Values: p.parts[ofFacility]}
	facility.Computed, _ = p.e.Facility(p.sector, facility.Values)
	in := &edition.Filing{
		Facility: facility, Month: 12, Readings: months[11].Readings, Filed: 2026_01_20,
		Other: func(_ tx.Year, month uint32) *tx.Evidence { return months[month-1] },
	}
	const most = 300
	got := testing.AllocsPerRun(10, func() {
		if _, _, no := p.e.Month(in); no != nil {
			t.Fatal(no)
		}
	})
	if got > most {
		t.Errorf("%v allocations, want at most %d", got, most)
	}
}
