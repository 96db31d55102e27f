package compliance

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// nextRelease leads on to what a province's account still holds after an issue or a release.
func nextRelease(o *core.Receipt, done []tx.Operation) {
	v := o.Visit
	if v.Is(domain.Deciders...) && !v.Attempt(func() {
		var provinces []string
		for _, op := range done {
			if m := op.GetIssueAllowances(); m.GetBeneficiary() != "" {
				provinces = core.AppendNew(provinces, m.To)
			} else if m := op.GetTransferByLaw(); m.GetKind() == tx.Release {
				provinces = core.AppendNew(provinces, m.From)
			} else if m := op.GetIssueTable(); m != nil {
				for _, t := range domain.DrawnTables(v, m.Year, m.Table) {
					provinces = core.AppendNew(provinces, t.Region)
				}
			}
		}
		for _, province := range provinces[:min(len(provinces), mostProvincesRead)] { // the home page leads to all
			if open := slices.DeleteFunc(releases(v, province), func(r release) bool { return !r.ready }); len(open) > 0 {
				t := releaseTask(v, province, open)
				o.Step("仍有配额在省级账户中。%v：%v", "Allowances are still in the province's account. %v: %v", t.Text, t.Detail)
				o.Links = slices.Insert(o.Links, 0, t.Link)
			}
		}
	}) {
		o.Unread()
	}
}

func reportDecisions(o *core.Receipt, done []tx.Operation) {
	decided := slices.DeleteFunc(slices.Clone(done), func(op tx.Operation) bool { return op.GetDecideApplication() == nil })
	for _, sum := range signing.Sums(o.Visit, decided) {
		o.SetTitle("审核决定已登记", "Decision booked")
		o.Result("已%v：%v。", "%v: %v.", sum.Label, sum.Value)
	}
}

func reportApplication(o *core.Receipt, op *tx.Operation) {
	o.SetTitle("申请已提交", "Application submitted")
	o.LinkScreen("account")
	a := domain.FindApplication(o.Lookup, o.Party, *draft.OwnName(op))
	if a == nil {
		o.Unread()
		return
	}
	o.Results = append(o.Results, // two applications can be alike
		o.Visit.T("%v：%v %v（%v）。", "%v: %v, %v (%v).", domain.ApplicationSubject(o.Visit, a), a.Instrument+a.Batch, a.Tonnes, domain.ApplicationState(o.Visit, a).Text))
	if a.State == tx.ApplicationSubmitted {
		o.Step("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	if a.Beneficiary != o.Visit.Self.Id || a.Kind == tx.CarryOverApplication {
		return
	}
	if due := domain.FindObligation(o.Lookup, o.Party, a.Year); stillDue(&due) > due.Submitted {
		o.Step("%v年度还有%v须清缴。", "For %v, %v remain to be surrendered.", a.Year, stillDue(&due)-due.Submitted)
		o.LinkScreen("surrender")
	}
}
