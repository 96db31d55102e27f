package pitfall

import (
	"slices"

	"carbonledger/internal/sector"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// onlyReports reports whether an obligation is for a company whose sectors only report. Any but 0 t is a slip then.
func (f *slipFinder) onlyReports(o *tx.SetObligation) bool {
	company := find(f.parties(tx.KeyEmittingEntity), func(p tx.Party) bool { return p.Id == o.Entity })
	sectors := append([]tx.Sector{company.Sector}, company.MoreSectors...)
	if slices.ContainsFunc(sectors, func(s tx.Sector) bool { return sector.OfCompany(s).Original() }) ||
		!rule.CoverageOn(f.today(), f.parameters()).OnlyReports(sectors, o.Year) {
		return false
	}
	if o.Tonnes > 0 {
		f.slips = append(f.slips, Slip{Gross: true, Text: textf(
			"%s only reports for %d: the ministry has set no allocation for its sector, so it would owe all %s t.",
			"%s在%d年度只需报告排放：生态环境部尚未设定其行业的配额分配，%s吨将全部成为其缺口。", o.Entity, o.Year, tx.Grouped(int64(o.Tonnes)))})
	}
	return true
}
