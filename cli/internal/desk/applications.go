package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func applicationKey(applicant, number string) string { return applicant + "/" + number }

// undecided returns the applications that are the own party's to decide, and how many more are in a decision that waits
// for approval.
func (v *visit) undecided() (open []tx.Application, inReview int) {
	prepared := map[string]bool{}
	for _, op := range v.inFlight() {
		if d := op.GetDecideApplication(); d != nil {
			prepared[applicationKey(d.Applicant, d.Application)] = true
		}
	}
	for _, a := range v.applications(api.ListApplicationsRequest{State: tx.ApplicationSubmitted}) {
		switch {
		case !v.decides(&a):
		case prepared[applicationKey(a.Applicant, a.Application)]:
			inReview++
		default:
			open = append(open, a)
		}
	}
	return open, inReview
}

// decides reports whether an application is the own party's to decide. The registry decides cancellations and
// carry-overs, and the province of the firm whose obligation it is decides the rest.
func (v *visit) decides(a *tx.Application) bool {
	if a.Kind == tx.CancellationApplication || a.Kind == tx.CarryOverApplication {
		return v.is(tx.Registry)
	}
	return v.account(a.Beneficiary).region == v.self.Id
}

func (v *visit) addDecisions(a *agenda) {
	open, _ := v.undecided()
	if len(open) == 0 {
		return
	}
	var tonnes tx.Tonnes
	oldest := open[0].Submitted
	for i := range open {
		tonnes, oldest = tonnes+open[i].Tonnes, min(oldest, open[i].Submitted)
	}
	a.todo = append(a.todo, v.task(v.count(len(open), "审核%v项申请", "Decide 1 application", "Decide %v applications"),
		v.link("applications"),
		v.T("共%v，最早的于%v提交。", "%v in total. The oldest was submitted on %v.", tonnes, oldest), 0))
}

func showApplications(v *visit) *page.Page {
	p := &page.Page{Title: v.T("申请审核", "Applications")}
	open, inReview := v.undecided()
	if inReview > 0 {
		p.Add(&page.Message{Tone: page.Waiting, Links: []page.Link{{
			Text: v.T("已作出决定、等待复核的申请：%v项", "Applications whose decision waits for approval: %v", inReview),
			Href: v.link("review"),
		}}})
	}
	if len(open) == 0 {
		p.Add(page.Paragraph(v.T("没有待审核的申请。", "No application waits for your decision.")))
		return p
	}
	t := v.table(text("待审核", "To decide"),
		text("单位|数量（吨）|品种|事项|批准后|提交日", "Company|Tonnes|Vintage|Application|If approved|Submitted"))
	obligations := map[tx.Year][]tx.Obligation{}
	var sum tx.Tonnes
	for _, a := range open {
		t.Row(page.Cell{Text: v.name(a.Applicant), Note: v.shownReference(a.Application), Account: a.Applicant,
			Pick: applicationKey(a.Applicant, a.Application)},
			a.Tonnes, a.Instrument+a.Batch, v.subject(&a), v.coverage(&a, obligations), a.Submitted)
		sum += a.Tonnes
	}
	t.Total(v.T("合计", "Total"), sum, "", "", "", "")
	remark := form.Field[string](v.Language, "remark", v.T("审核意见", "Remark"))
	remark.Hint = v.T("申请单位可以看到。退回时必填。", "The companies can read it. A refusal needs one.")
	decision := page.Field{Name: "do", Label: v.T("审核结果", "Decision"), Control: page.Radios, Options: []page.Option{
		{Label: v.T("批准所选申请", "Approve the selected"), Value: "approve"},
		{Label: v.T("退回所选申请", "Refuse the selected"), Value: "refuse"},
	}}
	p.Add(&page.Form{Table: t, Fields: []page.Field{decision, remark}, Buttons: v.continueButton()})
	return p
}

// coverage says how an obligation stands once all its waiting applications are approved. It reads each year once.
func (v *visit) coverage(a *tx.Application, byYear map[tx.Year][]tx.Obligation) string {
	if a.Beneficiary == "" || a.Kind == tx.CarryOverApplication {
		return page.None
	}
	if _, read := byYear[a.Year]; !read {
		byYear[a.Year] = v.supervisedObligations(a.Year)
	}
	i := slices.IndexFunc(byYear[a.Year], func(o tx.Obligation) bool { return o.Entity == a.Beneficiary })
	if i < 0 {
		return page.None
	}
	o := &byYear[a.Year][i]
	return v.T("该单位应清缴%[2]v，各项申请合计覆盖%[1]v", "Its applications cover %v of %v", covered(o)+o.Submitted, o.Due)
}

// picked returns the items that the form's checkboxes chose. It fails the form if there is none, or one has gone.
func picked[T any](v *visit, items []T, key func(*T) string) (chosen []*T) {
	wanted := map[string]bool{}
	for _, value := range v.in.Values["pick"] {
		wanted[value] = true
	}
	for i := range items {
		if wanted[key(&items[i])] {
			chosen = append(chosen, &items[i])
		}
	}
	if len(wanted) == 0 {
		v.in.Fail("", "请至少选择一项。", "Select at least one row.")
	} else if len(chosen) < len(wanted) {
		v.in.Fail("", "所选内容中有的已被处理，请核对更新后的列表。",
			"Some of the selected rows have been dealt with meanwhile. Check the list again.")
	}
	return chosen
}

func submitDecisions(v *visit) {
	approve, remark := v.in.Values.Get("do") == "approve", form.Optional[string](v.in, "remark")
	if !approve && v.in.Values.Get("do") != "refuse" {
		v.in.Undecided("do")
	} else if !approve && remark == "" {
		v.in.Fail("remark", "请说明退回的理由。", "Say why you refuse.")
	}
	open, _ := v.undecided()
	var decisions []any
	for _, a := range picked(v, open, func(a *tx.Application) string { return applicationKey(a.Applicant, a.Application) }) {
		decision := a.Decision(approve)
		decision.Remark = remark
		decisions = append(decisions, decision)
	}
	v.propose(decisions...)
}
