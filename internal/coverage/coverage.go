// Package coverage says whether a sector takes part in the market in a year, or only reports its emissions. The ledger
// and its clients share it.
package coverage

import (
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The prefixes of the parameters that decide.
const (
	Pre      = "allocation.pre."
	Final    = "allocation.final."
	Verified = "allocation.verified."
)

// Parameters returns today's value of a parameter, or "".
type Parameters func(name string) string

// Of reads the parameters from the ledger.
func Of(x *rule.Tx) Parameters {
	return func(name string) string { return x.TableOn(name, x.Today()) }
}

// On reads the parameters of a day from the answer of ListParameters.
func On(day tx.Day, values []tx.ParameterValue) Parameters {
	return func(name string) (value string) {
		for _, v := range values {
			if v.Name == name && v.From <= day {
				value = v.Value
			}
		}
		return value
	}
}

// Share returns the most that a stage, Pre or Final, can allocate to a sector, as a share of its verified emissions.
// It reports whether there is such a share for the year. A sector without defaults that gets exactly its emissions
// needs no parameter of its own for that.
func (p Parameters) Share(stage string, s tx.Sector, year tx.Year) (rule.Share, bool) {
	row := sector.OfCompany(s)
	shares, _ := rule.ParseYearShares(p(stage + row.Name))
	for _, share := range shares {
		if share.From <= year && year <= share.Until {
			return share.Share, true
		}
	}
	if stage == Final && !row.Published() {
		if listed, _ := rule.ParseSectors(p(Verified + rule.YearName(year))); slices.Contains(listed, s) {
			return rule.Share{Numerator: 1, Denominator: 1}, true
		}
	}
	return rule.Share{Denominator: 1}, false
}

// Allocates reports whether a stage applies to a sector. For a sector with defaults, it reads no parameter.
func (p Parameters) Allocates(stage string, s tx.Sector, year tx.Year) bool {
	if sector.OfCompany(s).Published() {
		return true
	}
	_, set := p.Share(stage, s, year)
	return set
}

// OnlyReports reports whether none of a company's sectors takes part in a year.
func (p Parameters) OnlyReports(sectors []tx.Sector, year tx.Year) bool {
	return !slices.ContainsFunc(sectors, func(s tx.Sector) bool { return p.Allocates(Final, s, year) })
}

// Results returns the results of the facilities to which a stage applies, and the tonnes of the others.
func (p Parameters) Results(stage string, all []tx.FacilityYear, year tx.Year) (kept []tx.FacilityYear, others tx.Tonnes) {
	for _, r := range all {
		if p.Allocates(stage, r.Sector, year) {
			kept = append(kept, r)
		} else {
			others += r.Tonnes
		}
	}
	return kept, others
}
