package pitfall

import (
	"slices"
	"strings"

	"carbonledger/internal/sector"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// checkSectors finds what treats a company that only reports as if it took part in the market, or the reverse.
func (f *slipFinder) checkSectors(op *tx.Operation) {
	if o := op.GetSetObligation(); o != nil && o.Tonnes > 0 && f.onlyReports(o.Entity, o.Year) {
		f.gross(textf("%s only reports for %d: the ministry has set no allocation for its sector, so it would owe all %s t.",
			"%s在%d年度只需报告排放：生态环境部尚未设定其行业的配额分配，%s吨将全部成为其缺口。", o.Entity, o.Year, tx.Grouped(int64(o.Tonnes))))
	}
	if o := op.GetRecordEnforcement(); o != nil && o.Offence == tx.LateSurrender && f.onlyReports(o.Entity, o.Year) {
		f.gross(textf("%s only reports for %d, so it had nothing to surrender.", "%s在%d年度只需报告排放，没有清缴义务。", o.Entity, o.Year))
	}
	if o := op.GetCloseYear(); o != nil {
		if firms := f.awaitingObligations(o.Year); firms != "" {
			f.gross(textf("The obligations of %s for %d must be set first: after the close, that needs a new verification.",
				"须先核定%s的%d年度应清缴量；年度关闭后须重新核查才能核定。", firms, o.Year))
		}
	}
}

func (f *slipFinder) gross(text Text) { f.slips = append(f.slips, Slip{Gross: true, Text: text}) }

func laterSector(s tx.Sector) bool { return !sector.OfCompany(s).Original() }

func (f *slipFinder) onlyReports(entity string, year tx.Year) bool {
	company := find(f.parties(tx.KeyEmittingEntity), func(p tx.Party) bool { return p.Id == entity })
	sectors := append([]tx.Sector{company.Sector}, company.MoreSectors...)
	return laterSector(company.Sector) && rule.CoverageOn(f.today(), f.parameters()).OnlyReports(sectors, year)
}

// awaitingObligations names the first companies whose sector has joined or left the market since their confirmation.
func (f *slipFinder) awaitingObligations(year tx.Year) string {
	if !slices.ContainsFunc(f.enrolments(year), func(e tx.Enrolment) bool { return slices.ContainsFunc(e.Sectors, laterSector) }) {
		return ""
	}
	var firms []string
	for _, p := range f.progress(year) {
		if p.Next == "obligation" && len(firms) < maxSubjects {
			firms = append(firms, p.Enrolment.Entity)
		}
	}
	return strings.Join(firms, ", ")
}
