package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/tx"
)

// nextRelease leads on to what a province's account still holds after an issue or a release.
func (o *achievement) nextRelease(done []tx.Operation) {
	v := o.v
	if v.is(deciders...) && !v.attempt(func() {
		var provinces []string
		for _, op := range done {
			if m := op.GetIssueAllowances(); m.GetBeneficiary() != "" {
				provinces = appendNew(provinces, m.To)
			} else if m := op.GetTransferByLaw(); m.GetKind() == tx.Release {
				provinces = appendNew(provinces, m.From)
			} else if m := op.GetIssueTable(); m != nil {
				for _, t := range v.drawnTables(m.Year, m.Table) {
					provinces = appendNew(provinces, t.Region)
				}
			}
		}
		for _, province := range provinces[:min(len(provinces), mostProvincesRead)] { // the home page leads to all
			if open := slices.DeleteFunc(v.releases(province), func(r release) bool { return !r.ready }); len(open) > 0 {
				t := v.releaseTask(province, open)
				o.step("仍有配额在省级账户中。%v：%v", "Allowances are still in the province's account. %v: %v", t.Text, t.Detail)
				o.links = slices.Insert(o.links, 0, t.Link)
			}
		}
	}) {
		o.unread()
	}
}

func (o *achievement) decisions(done []tx.Operation) {
	decided := slices.DeleteFunc(slices.Clone(done), func(op tx.Operation) bool { return op.GetDecideApplication() == nil })
	for _, sum := range o.v.sums(decided) {
		o.call("审核决定已登记", "Decision booked")
		o.result("已%v：%v。", "%v: %v.", sum.Label, sum.Value)
	}
}

func (o *achievement) applied(op *tx.Operation) {
	o.call("申请已提交", "Application submitted")
	o.linkScreen("account")
	a := o.application(o.party, *draft.OwnName(op))
	if a == nil {
		o.unread()
		return
	}
	o.results = append(o.results, // two applications can be alike
		o.v.T("%v：%v %v（%v）。", "%v: %v, %v (%v).", o.v.subject(a), a.Instrument+a.Batch, a.Tonnes, o.v.applicationState(a).Text))
	if a.State == tx.ApplicationSubmitted {
		o.step("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	if a.Beneficiary != o.v.self.Id || a.Kind == tx.CarryOverApplication {
		return
	}
	if due := o.obligationOf(o.party, a.Year); stillDue(&due) > due.Submitted {
		o.step("%v年度还有%v须清缴。", "For %v, %v remain to be surrendered.", a.Year, stillDue(&due)-due.Submitted)
		o.linkScreen("surrender")
	}
}
