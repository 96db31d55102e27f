package compliance

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// undecided returns the applications that are the own party's to decide, and how many more are in a decision that waits
// for approval.
func undecided(v *core.Visit) (open []tx.Application, inReview int) {
	prepared := map[string]bool{}
	for _, op := range signing.InFlight(v) {
		if d := op.GetDecideApplication(); d != nil {
			prepared[domain.ApplicationKey(d.Applicant, d.Application)] = true
		}
	}
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{State: tx.ApplicationSubmitted}) {
		switch {
		case !domain.Decides(v, &a):
		case prepared[domain.ApplicationKey(a.Applicant, a.Application)]:
			inReview++
		default:
			open = append(open, a)
		}
	}
	return open, inReview
}

func addDecisions(v *core.Visit, a *core.Agenda) {
	open, _ := undecided(v)
	if len(open) == 0 {
		return
	}
	var tonnes tx.Tonnes
	oldest := open[0].Submitted
	for i := range open {
		tonnes, oldest = tonnes+open[i].Tonnes, min(oldest, open[i].Submitted)
	}
	a.Todo = append(a.Todo, v.Task(v.Count(len(open), "审核%v项申请", "Decide 1 application", "Decide %v applications"),
		v.Link("applications"),
		v.T("共%v，最早的于%v提交。", "%v in total. The oldest was submitted on %v.", tonnes, oldest), 0))
}

func showApplications(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("申请审核", "Applications")}
	open, inReview := undecided(v)
	if inReview > 0 {
		p.Add(&page.Message{Tone: page.Waiting, Links: []page.Link{{
			Text: v.T("已作出决定、等待复核的申请：%v项", "Applications whose decision waits for approval: %v", inReview),
			Href: v.Link("review"),
		}}})
	}
	if len(open) == 0 {
		p.Add(page.Paragraph(v.T("没有待审核的申请。", "No application waits for your decision.")))
		return p
	}
	t := v.Table(text("待审核", "To decide"),
		text("单位|数量（吨）|品种|事项|批准后|提交日", "Company|Tonnes|Vintage|Application|If approved|Submitted"))
	obligations := map[tx.Year][]tx.Obligation{}
	var sum tx.Tonnes
	for _, a := range open {
		t.Row(page.Cell{Text: v.Name(a.Applicant), Note: domain.ShownReference(v, a.Application), Account: a.Applicant,
			Pick: domain.ApplicationKey(a.Applicant, a.Application)},
			a.Tonnes, a.Instrument+a.Batch, domain.ApplicationSubject(v, &a), coverage(v, &a, obligations), a.Submitted)
		sum += a.Tonnes
	}
	t.Total(v.T("合计", "Total"), sum, "", "", "", "")
	label := core.FieldLabel[tx.DecideApplication]
	remark := form.Field[string](v.Language, "remark", label(v, "Remark"))
	remark.Hint = v.T("申请单位可以看到。退回时必填。", "The companies can read it. A refusal needs one.")
	decision := page.Field{Name: "do", Label: label(v, "Approved"), Control: page.Radios, Options: []page.Option{
		{Label: v.T("批准所选申请", "Approve the selected"), Value: "approve"},
		{Label: v.T("退回所选申请", "Refuse the selected"), Value: "refuse"},
	}}
	p.Add(&page.Form{Table: t, Fields: []page.Field{decision, remark}, Buttons: v.ContinueButton()})
	return p
}

// coverage says how an obligation stands once all its waiting applications are approved. It reads each year once.
func coverage(v *core.Visit, a *tx.Application, byYear map[tx.Year][]tx.Obligation) string {
	if a.Beneficiary == "" || a.Kind == tx.CarryOverApplication {
		return page.None
	}
	if _, read := byYear[a.Year]; !read {
		byYear[a.Year] = domain.SupervisedObligations(v, a.Year)
	}
	i := slices.IndexFunc(byYear[a.Year], func(o tx.Obligation) bool { return o.Entity == a.Beneficiary })
	if i < 0 {
		return page.None
	}
	o := &byYear[a.Year][i]
	return v.T("该单位应清缴%[2]v，各项申请合计覆盖%[1]v", "Its applications cover %v of %v", domain.Covered(o)+o.Submitted, o.Due)
}

func submitDecisions(v *core.Visit) {
	approve, remark := v.In.Values.Get("do") == "approve", form.Optional[string](v.In, "remark")
	if !approve && v.In.Values.Get("do") != "refuse" {
		v.In.Undecided("do")
	} else if !approve && remark == "" {
		v.In.Fail("remark", "请说明退回的理由。", "Say why you refuse.")
	}
	open, _ := undecided(v)
	var decisions []any
	for _, a := range domain.Picked(v, open, func(a *tx.Application) string { return domain.ApplicationKey(a.Applicant, a.Application) }) {
		decision := a.Decision(approve)
		decision.Remark = remark
		decisions = append(decisions, decision)
	}
	signing.Propose(v, decisions...)
}

// addOwnApplications lists what waits for a decision, and what was refused lately.
func addOwnApplications(v *core.Visit, a *core.Agenda) {
	all := domain.Applications(v, api.ListApplicationsRequest{Applicant: v.Self.Id})
	for _, app := range all {
		task := page.Task{Link: page.Link{Text: domain.ApplicationSubject(v, &app), Href: v.Link("account")}}
		task.Detail = v.T("%v %v，%v提交。", "%[2]v of %[1]v, submitted on %[3]v.", app.Instrument+app.Batch,
			app.Tonnes, app.Submitted)
		switch {
		case app.State == tx.ApplicationSubmitted:
			task.Status, task.Tone = v.T("待审核", "Waiting for a decision"), page.Waiting
			a.Waiting = append(a.Waiting, task)
		case app.State == tx.ApplicationRefused && app.Decided >= v.DaysAgo(core.Soon) && !appliedAgain(a, &app, all) && !needless(v, &app):
			task.Detail += " " + app.Remark
			task.Status, task.Tone = v.Label(app.State), page.Bad
			a.Todo = append(a.Todo, task)
		}
	}
}

// needless reports whether an application was for an obligation of which nothing is left to surrender.
func needless(v *core.Visit, a *tx.Application) bool {
	if a.Kind == tx.CancellationApplication || a.Kind == tx.CarryOverApplication {
		return false
	}
	in := &api.ListObligationsRequest{Year: a.Year, Entity: cmp.Or(a.Beneficiary, a.Applicant)}
	out, err := v.Client.ListObligations(v.Ctx, in)
	v.FailUnlessMissing(err)
	return !slices.ContainsFunc(out.GetObligations(), func(o tx.Obligation) bool { return stillDue(&o) > o.Submitted })
}

func offsetChoices(v *core.Visit) []page.Option {
	return domain.CCERHoldingOptions(v, offsettable(v, v.Self.Id, domain.Parameters(v)))
}

func submittedApplications(v *core.Visit) (options []page.Option) {
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{Applicant: v.Self.Id, State: tx.ApplicationSubmitted}) {
		options = append(options, domain.Choice(v, a.Application, domain.ApplicationSubject(v, &a), a.Instrument+a.Batch, a.Tonnes, a.Submitted, core.TypedReference(a.Application)))
	}
	return options
}

// appliedAgain reports whether a refused application has been replaced, by one of all or by one in flight.
func appliedAgain(a *core.Agenda, refused *tx.Application, all []tx.Application) bool {
	operation := map[tx.ApplicationKind]string{
		tx.SurrenderApplication: "Surrender", tx.OnBehalfApplication: "SurrenderOnBehalf", tx.OffsetApplication: "Offset",
		tx.CancellationApplication: "CancelVoluntarily", tx.CarryOverApplication: "ApplyCarryOver",
	}[refused.Kind]
	return a.Begun(operation, "Year", refused.Year, "Instrument", refused.Instrument, "Beneficiary", refused.Beneficiary) ||
		slices.ContainsFunc(all, func(o tx.Application) bool {
			return o.Kind == refused.Kind && o.Year == refused.Year && o.Instrument == refused.Instrument && o.Beneficiary == refused.Beneficiary &&
				(o.State == tx.ApplicationSubmitted && o.Submitted >= refused.Decided ||
					o.State == tx.ApplicationApproved && o.Submitted > refused.Decided) // within a day, their order is not known
		})
}
