package editionfile

import (
	"fmt"
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/tx"
)

// firstIndustryPlan is the first data year in which steel, cement and aluminium are allocated by intensity.
const firstIndustryPlan = 2025

// withholdAllocation makes an edition refuse the allocation of each sector for which the files have no figures of its
// year. Firms file long before the allocation plan appears, and another year's figures must not take its place.
func (s *Source) withholdAllocation(c *tx.EditionContent, all []sector.Sector) {
	withhold := func(formID, needed string, sectors ...string) {
		for i := range c.Forms {
			switch f := &c.Forms[i]; f.Id {
			case formID: // the row must reach the rule below, which names the cause
				f.Steps, f.Rules = []tx.EditionStep{{Name: "approved", Is: "0"}}, nil
			case "allocation":
				for _, sector := range sectors {
					f.Rules = slices.Insert(f.Rules, 0, tx.EditionRule{
						Id: "allocation.figures." + sector, Holds: "sector != '" + sector + "'", Severity: tx.SeverityStop,
						English: fmt.Sprintf("The edition has no allocation figures for %d: the ministry publishes one with %s.", c.Year, needed),
						Chinese: fmt.Sprintf("该版本尚无%d年度的配额分配参数，须由生态环境部发布新版本。", c.Year),
					})
				}
			}
		}
	}
	if s.inYear("peak.limit", c.Year) == "" {
		withhold("allocation.unit", "the benchmarks and peak.limit", "power")
	}
	if c.Year >= firstIndustryPlan && s.inYear("intensity.slope", c.Year) == "" {
		withhold("allocation.line", "intensity.slope", sector.Names(all[1:])...) // all but power
	}
}
