package pitfall

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"carbonledger/tx"
)

// monthlyShare allows for the difference between the sum of the months and the year's formula. It is an assumption.
const monthlyShare = 0.99

// typedResult checks manually entered emissions. Once an enrolment has ended, the ledger lets them override the filings.
func (f *slipFinder) typedResult(value figure, entity string, year tx.Year) {
	higher := f.filedAbove(value.number, entity, year)
	if len(higher) == 0 && value.number == 0 { // it has no factor to any reference
		f.slips = append(f.slips, Slip{Value: value.digits, Gross: true, Text: Text{
			EN: value.name.EN + ": 0 t leaves nothing to surrender.",
			ZH: value.name.ZH + "为0吨，该单位将无须清缴。",
		}})
		return
	}
	if len(higher) == 0 {
		f.yearly(value, entity, year, ofEmissions)
		return
	}
	r := slices.MaxFunc(higher, func(a, b figure) int { return cmp.Compare(a.number, b.number) })
	f.slips = append(f.slips, Slip{Value: value.digits, Gross: true, Text: Text{
		EN: fmt.Sprintf("%s: %s t is below %s (%s t).", value.name.EN, value.digits, r.name.EN, r.digits),
		ZH: fmt.Sprintf("%s为%s吨，低于%s（%s吨）。", value.name.ZH, value.digits, r.name.ZH, r.digits),
	}})
}

// filedAbove returns the figures of a company's data year that exceed the tonnes.
func (f *slipFinder) filedAbove(tonnes float64, entity string, year tx.Year) (all []figure) {
	enrolled := slices.ContainsFunc(f.enrolments(year), func(e tx.Enrolment) bool { return e.Entity == entity })
	if !enrolled || !f.mayRead(entity, tx.RegionDepartment) {
		return nil
	}
	y := f.firmYear(entity, year)
	var latest tx.VerificationReport
	if n := len(y.Verifications); n > 0 {
		latest = y.Verifications[n-1]
	}
	if tonnes < float64(latest.Tonnes) {
		name := Text{EN: "its latest verification", ZH: "其最新核查结果"}
		if latest.Confirmed == 0 {
			name = Text{EN: "its latest verification, which is not confirmed", ZH: "其尚未确认的最新核查结果"}
		}
		all = append(all, inTonnes(latest.Tonnes, name))
	}
	months := f.evidence(entity, year)
	revised := slices.ContainsFunc(months, func(m tx.Evidence) bool { return m.Revision > latest.Revision })
	if latest.Confirmed != 0 && y.Progress.Stale == "" && !revised { // a verification may rightly lower what was filed
		return all
	}
	if tonnes < float64(y.Progress.Reported) {
		all = append(all, inTonnes(y.Progress.Reported, Text{EN: "its latest report", ZH: "其最新排放报告"}))
	}
	if sum := sumOfMonths(months, latest.Results); tonnes < monthlyShare*sum.number {
		all = append(all, sum)
	}
	return all
}

// sumOfMonths counts a facility with its verified result if that is higher than its months.
func sumOfMonths(months []tx.Evidence, results []tx.FacilityYear) figure {
	byFacility := map[string]float64{}
	for _, m := range months {
		if m.Month > 0 {
			emission := find(m.Computed, func(v tx.FiledValue) bool { return v.Field == "emission" })
			byFacility[m.Facility] += decimal(emission.Value, Text{}).number
		}
	}
	name := Text{EN: "the sum of its monthly filings", ZH: "其月度存证排放量合计"}
	var sum tx.Tonnes
	for facility, filed := range byFacility {
		tonnes := tx.Tonnes(math.Round(filed))
		if r := find(results, func(r tx.FacilityYear) bool { return r.Facility == facility }); r.Tonnes > tonnes {
			tonnes = r.Tonnes
			name = Text{EN: "the sum of its monthly filings and verified increases", ZH: "其月度存证排放量与核查调增量合计"}
		}
		sum += tonnes
	}
	return inTonnes(sum, name)
}
