package rule

import (
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// The stages of an allocation, as the prefixes of their parameters.
const (
	ParameterPre   = "allocation.pre."
	ParameterFinal = "allocation.final."
)

// Coverage says whether a sector takes part in the market in a year, or only reports its emissions. It is a function
// that returns today's value of a parameter, so that the ledger and its clients decide alike.
type Coverage func(name string) string

// Coverage reads the parameters from the ledger.
func (x *Tx) Coverage() Coverage {
	return func(name string) string { return x.tableOn(name, x.Today()) }
}

// CoverageOn reads the parameters of a day from the answer of ListParameters.
func CoverageOn(day tx.Day, values []tx.ParameterValue) Coverage {
	return func(name string) (value string) {
		for _, v := range values {
			if v.Name == name && v.From <= day {
				value = v.Value
			}
		}
		return value
	}
}

// Share returns the most that a stage can allocate to a sector, as a share of its verified emissions.
// It reports whether there is such a share for the year. A later sector that gets exactly its emissions
// needs no parameter of its own for that.
func (p Coverage) Share(stage string, s tx.Sector, year tx.Year) (Share, bool) {
	share, set := shareOfYear(p(stage+sector.OfCompany(s).Name), year)
	if !set && stage == ParameterFinal && p.exactly(s, year) {
		return Share{1, 1}, true
	}
	return share, set
}

// exactly reports whether a later sector gets exactly its emissions of a year.
func (p Coverage) exactly(s tx.Sector, year tx.Year) bool {
	if sector.OfCompany(s).Original() {
		return false
	}
	listed, _ := ParseSectors(p("allocation.verified." + YearName(year)))
	return slices.Contains(listed, s)
}

// Allocates reports whether a stage applies to a sector. For an original sector, it reads no parameter.
func (p Coverage) Allocates(stage string, s tx.Sector, year tx.Year) bool {
	if sector.OfCompany(s).Original() {
		return true
	}
	_, set := p.Share(stage, s, year)
	return set
}

// OnlyReports reports whether none of a company's sectors takes part in a year.
func (p Coverage) OnlyReports(sectors []tx.Sector, year tx.Year) bool {
	return !slices.ContainsFunc(sectors, func(s tx.Sector) bool { return p.Allocates(ParameterFinal, s, year) })
}

// AllIn reports whether some of a company's sectors take part in a year, and a list has all that do.
func (p Coverage) AllIn(list, sectors []tx.Sector, year tx.Year) bool {
	unlisted := func(s tx.Sector) bool { return !slices.Contains(list, s) && p.Allocates(ParameterFinal, s, year) }
	return !slices.ContainsFunc(sectors, unlisted) && !p.OnlyReports(sectors, year)
}

// Results returns the results of the facilities to which a stage applies, and the tonnes of the others. A result
// that gets exactly its emissions loses its intensity, because an edition allocates that much to one without.
func (p Coverage) Results(stage string, all []tx.FacilityYear, year tx.Year) (kept []tx.FacilityYear, others tx.Tonnes) {
	for _, r := range all {
		if p.exactly(r.Sector, year) {
			r.Values = slices.DeleteFunc(slices.Clone(r.Values), func(v tx.FiledValue) bool { return v.Field == "intensity" })
		}
		if p.Allocates(stage, r.Sector, year) {
			kept = append(kept, r)
		} else {
			others += r.Tonnes
		}
	}
	return kept, others
}
