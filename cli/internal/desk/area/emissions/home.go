package emissions

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/tx"
)

// addYearFigures sums up the reader's companies in the latest year that has ended, or else in the earliest one.
func addYearFigures(v *core.Visit, a *core.Agenda) {
	year := v.Head.Day.Year()
	var companies []tx.EmissionProgress
	var sum tx.EmissionProgress
	for _, y := range domain.DataYears(v) {
		found := domain.EmissionProgress(v, y)
		for _, p := range found {
			sum.FindingsOpen += p.FindingsOpen
		}
		if len(found) > 0 && year >= v.Head.Day.Year() {
			year, companies = y, found
		}
	}
	for _, p := range companies {
		sum.Reported, sum.Verified = sum.Reported+p.Reported, sum.Verified+p.Verified
	}
	a.Figure(v.T("%v年度填报单位", "Companies that file for %v", year), v.Show(len(companies)), "")
	if len(companies) > 0 {
		a.Figure(v.T("迄今已报告", "Reported so far"), v.Show(sum.Reported), "")
		a.Figure(v.T("迄今已核查", "Verified so far"), v.Show(sum.Verified), "")
		a.Figure(v.T("各年度未关闭的问题", "Open findings, all years"), v.Show(int(sum.FindingsOpen)), "")
	}
}
