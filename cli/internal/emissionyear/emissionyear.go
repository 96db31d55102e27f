// Package emissionyear repeats the ledger's computation of a company's data year, so that people see a result before
// they sign it, and chooses the year on which summaries open. The commands, the desk and the site share it.
package emissionyear

import (
	"fmt"
	"math/big"
	"slices"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
	"carbonledger/state/edition"
	"carbonledger/state/formula"
	"carbonledger/tx"
)

// Annuals returns the filed year of each facility that has a month.
func Annuals(facilities []tx.Facility, months []tx.Evidence, stated []tx.FacilityValues) (all []*edition.Annual) {
	for i := range facilities {
		in := &edition.Annual{Facility: &facilities[i]}
		for k, e := range months {
			if e.Facility == in.Facility.Id && e.Month >= 1 && e.Month <= 12 {
				in.Months[e.Month-1] = &months[k]
			}
		}
		for _, s := range stated {
			if s.Facility == in.Facility.Id {
				in.Stated = s.Values
			}
		}
		if in.Months != [12]*tx.Evidence{} {
			all = append(all, in)
		}
	}
	return all
}

// Total returns the tonnes that an annual report would have.
func Total(e *edition.Edition, annuals []*edition.Annual) (sum tx.Tonnes, no *edition.Refusal) {
	for _, in := range annuals {
		result, _, no := e.Year(in)
		if no != nil {
			return 0, no
		}
		sum += result.Tonnes
	}
	return sum, nil
}

// Verified is a facility's year before and after a verification.
type Verified struct {
	Filed, Corrected *edition.Annual
	Result           tx.FacilityYear
	hasCorrections   bool
}

// Verify applies corrections. Months that were filed under another edition than that with this number are computed again.
func Verify(e *edition.Edition, number uint32, annuals []*edition.Annual, corrections []tx.ValueCorrection,
) (all []Verified, sum tx.Tonnes, no *edition.Refusal) {
	for _, filed := range annuals {
		v := Verified{Filed: filed, Corrected: new(*filed)}
		if v.Result, no = e.Verify(v.Corrected, corrections, number); no != nil {
			return nil, 0, no
		}
		v.hasCorrections = slices.ContainsFunc(corrections, func(c tx.ValueCorrection) bool { return c.Facility == filed.Facility.Id })
		all, sum = append(all, v), sum+v.Result.Tonnes
	}
	return all, sum, nil
}

// Broken returns the rules that would have opened a finding if the company had filed the corrected values: by month, and
// at 0 those of the year. It takes about three times as long as Verify.
func (v *Verified) Broken(e *edition.Edition) (broken [13][]tx.RuleFlag) {
	if !v.hasCorrections {
		return broken
	}
	before := e.Recheck(v.Filed)
	for month, flags := range e.Recheck(v.Corrected) {
		broken[month] = slices.DeleteFunc(flags, func(f tx.RuleFlag) bool {
			return f.Severity != tx.SeverityFinding || slices.Contains(before[month], f)
		})
	}
	return broken
}

// Month computes a filing, and returns it with the month that it replaces, if any. filed has the months of its year and
// of the year before. If a month occurs more than once, the last one counts.
func Month(e *edition.Edition, facility *tx.Facility, plan []tx.PlanItem, filed []tx.Evidence, o *tx.FileEvidence,
	today tx.Day,
) (replaced *tx.Evidence, month tx.Evidence, no *edition.Refusal) {
	other := func(year tx.Year, month uint32) *tx.Evidence {
		for i := range slices.Backward(filed) {
			if m := &filed[i]; m.Facility == o.Facility && m.Year == year && m.Month == month {
				return m
			}
		}
		return nil
	}
	month = tx.Evidence{Year: o.Year, Facility: o.Facility, Month: o.Month, Readings: o.Readings, Filed: today}
	replaced = other(o.Year, o.Month)
	if replaced != nil {
		month.Filed = replaced.Filed
	}
	month.Computed, month.Flags, no = e.Month(&edition.Filing{
		Facility: facility, Month: o.Month, Readings: o.Readings, Plan: plan, Filed: month.Filed, Received: today, Other: other,
	})
	return replaced, month, no
}

// Emission returns a month's exact tonnes, or nil.
func Emission(month *tx.Evidence) *big.Rat {
	if n, ok := formula.ParseNumber(edition.ValueOf(month.GetComputed(), "emission")); ok {
		return n
	}
	return nil
}

// CheckSectors refuses a year with a facility of an unknown sector, for which no edition of this release has forms.
func CheckSectors(y *tx.EmissionYear) error {
	for _, f := range y.Facilities {
		if edition.SectorName(f.Sector) == "" {
			return fmt.Errorf("this program does not know the sector of the facility %s; %w", f.Id, tx.ErrLaterRelease)
		}
	}
	return nil
}

// CheckForms refuses a sector for which an edition has no forms.
func CheckForms(e *edition.Edition, s tx.Sector) error {
	if e.Covers(s) {
		return nil
	}
	return bilingual.Errorf("%[2]d年度的核算规则没有%[1]s行业的表单，须由生态环境部发布含该行业表单的版本",
		"the edition has no forms of %s for %d: they are not bundled, and --edition ledger has them only if the ministry's newest does",
		bilingual.Pair(sector.Of(s).Chinese, sector.Of(s).English()), e.Content.Year)
}

// DroppedForms warns of each sector that a year's current edition covers, and a draft does not.
func DroppedForms(current, draft *edition.Edition) (warnings []bilingual.Text) {
	for _, s := range sector.All() {
		if current.Covers(s.ID) && !draft.Covers(s.ID) {
			warnings = append(warnings, bilingual.New("此版本删除了%s行业的表单，有该行业设施的单位将无法继续办理",
				"this drops the forms of %s, so companies with such a facility cannot go on", bilingual.Pair(s.Chinese, s.English())))
		}
	}
	return warnings
}
