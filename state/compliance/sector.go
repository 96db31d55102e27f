package compliance

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/book"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/merger"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The parameters that each sector has.
var (
	preParameters = bySector(rule.Parameter{
		Name: rule.ParameterPre, Values: rule.YearShares,
		Means: "maximum pre-allocation in the %s sector, by vintage, as a share of the previous year's verified emissions",
	}, func(s sector.Sector) sector.Default { return s.Pre })

	finalParameters = bySector(rule.Parameter{
		Name: rule.ParameterFinal, Values: rule.YearShares,
		Means: "maximum allocation in the %s sector, by vintage, as a share of that year's verified emissions",
	}, func(s sector.Sector) sector.Default { return s.Final })

	carryBaseParameters = bySector(rule.Parameter{
		Name: parameterCarryBase, Values: rule.ANumber,
		Means: "base amount of the carry-over limit for a company in the %s sector, in tonnes",
	}, func(s sector.Sector) sector.Default { return s.CarryBase })
)

// bySector declares a parameter for each sector, from a pattern whose name is a prefix.
func bySector(pattern rule.Parameter, defaultOf func(sector.Sector) sector.Default) (all []*rule.Parameter) {
	for _, s := range sector.All() {
		p := pattern
		p.Name += s.Name
		p.Means = fmt.Sprintf(p.Means, s.English())
		p.Default = defaultOf(s).Value
		p.Source = cmp.Or(defaultOf(s).Source, "no value is published yet")
		if s.Since > 1 {
			p.Since = s.Since
		}
		all = append(all, &p)
	}
	return all
}

// mostAllocated returns the most that a stage allocates for verified emissions: of several sectors the most generous.
func mostAllocated(x *rule.Tx, stage string, sectors []tx.Sector, year tx.Year, verified tx.Tonnes) (most tx.Tonnes) {
	for _, s := range slices.Compact(slices.Sorted(slices.Values(sectors))) {
		share, _ := x.Coverage().Share(stage, s, year)
		most = max(most, tx.Tonnes(share.Of(int64(verified))))
	}
	return most
}

// checkAllocates refuses allowances for a company none of whose sectors has the parameter of a stage.
func checkAllocates(x *rule.Tx, stage string, sectors []tx.Sector, year tx.Year) *tx.Rejection {
	if slices.ContainsFunc(sectors, func(s tx.Sector) bool { return x.Coverage().Allocates(stage, s, year) }) {
		return nil
	}
	return rule.About(tx.SectorOnlyReports, stage+sector.Of(sectors[0]).Name+" has no share for "+rule.YearName(year))
}

// canOnlyReport reports whether the protocol version has sectors that only report.
func canOnlyReport(x *rule.Tx) bool { return x.Version >= 5 }

// chargeable returns the part of a firm's verified emissions that it must cover. A result of the ledger loses the
// facilities of the sectors that only report. A typed one names no facilities, so it counts wholly or not at all.
func chargeable(x *rule.Tx, e *merger.Firm, v *tx.Verification) tx.Tonnes {
	switch {
	case !canOnlyReport(x):
		return v.Tonnes
	case book.Enrolled(x, v.Year, e.Id):
		return correction.Chargeable(x, v)
	case x.Coverage().OnlyReports(e.Sectors, v.Year):
		return 0
	}
	return v.Tonnes
}

// typedOnlyReports reports whether a result is typed, and its firm only reports. The province can still charge all of it.
func typedOnlyReports(x *rule.Tx, e *merger.Firm, v *tx.Verification) bool {
	return chargeable(x, e, v) != v.Tonnes && !book.Enrolled(x, v.Year, e.Id)
}

// correctedTo returns what a firm owes for a result that replaces another.
func correctedTo(x *rule.Tx, e *merger.Firm, v *tx.Verification) tx.Tonnes {
	if typedOnlyReports(x, e, v) && dueFor(x, e, v.Year) > 0 {
		return v.Tonnes
	}
	return chargeable(x, e, v)
}

// endsObligation reports whether an obligation of 0 t takes back that of a firm which only reports.
func endsObligation(x *rule.Tx, o *tx.SetObligation) bool {
	if !canOnlyReport(x) {
		return false
	}
	e, n := merger.FirmOf(x, o.Entity, o.Year)
	_, v := verification(x, o.Year, o.Entity)
	return n == nil && v.Tonnes > 0 && chargeable(x, &e, &v) == 0 && dueFor(x, &e, o.Year) > 0
}
