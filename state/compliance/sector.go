package compliance

import (
	"cmp"
	"fmt"

	"carbonledger/internal/sector"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The parameters that each sector has.
var (
	preParameters = bySector(rule.Parameter{
		Name: parameterPre, Values: rule.YearShares,
		Means: "maximum pre-allocation in the %s sector, by vintage, as a share of the previous year's verified emissions",
	}, func(s sector.Sector) sector.Default { return s.Pre })

	finalParameters = bySector(rule.Parameter{
		Name: parameterFinal, Values: rule.YearShares,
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
		p.Source = defaultOf(s).Source
		all = append(all, &p)
	}
	return all
}

// sectorName ends the names of a sector's parameters. A company without a sector counts as power: it was on the list
// before there were other sectors.
func sectorName(s tx.Sector) string { return sector.Of(cmp.Or(s, tx.Power)).Name }
