package ccer

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// addFigures shows the size of the voluntary market, after the figure that the reader's role answers for.
func addFigures(v *core.Visit, a *core.Agenda) {
	out, err := domain.CCERData(v).GetCCERTotals(v.Ctx, &ccerdata.GetCCERTotalsRequest{})
	v.FailUnlessMissing(err)
	totals := out.GetTotals()
	switch v.Self.Role {
	case tx.VerificationBody:
		if files := ownFiles(v); len(files) > 0 {
			a.Figure(v.T("承接的CCER审定与核查", "CCER submissions assigned to you"), v.Show(len(files)), "")
		}
		return
	case tx.MarketRegulator:
		valid := slices.DeleteFunc(listApprovals(v), func(b tx.BodyApproval) bool { return b.Withdrawn != 0 })
		a.Figure(v.T("有效的机构批准", "Approvals of bodies in force"), v.Show(len(valid)), "")
	case tx.CertificateCentre:
		months := listMonths(v, ccerdata.ListCertificateMonthsRequest{Uncancelled: true})
		a.Figure(v.T("绿证待注销的月份", "Months with certificates to cancel"), v.Show(len(months)), "")
	case tx.CCERExchange, tx.CCERRegistry:
		a.Figure(v.T("CCER累计成交量", "CCER traded so far"), v.Show(totals.Traded), v.Show(totals.Amount))
	}
	a.Figure(v.T("已登记的CCER项目", "CCER projects registered"), v.Show(totals.ProjectsRegistered), "")
	a.Figure(v.T("项目累计签发量", "Issued to projects"), v.Show(totals.Issued), "")
}
