package compliance

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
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
	p.Add(page.Buttons{core.SheetLink(v, "DecideApplication")})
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

// coverage says how much of an obligation is covered if all its applications are approved. byYear is a cache.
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
	if short := stillDue(o) - o.Submitted; short > 0 {
		return v.T("应清缴%[2]v，全部批准后仍差%[1]v", "Its applications leave it %v short of %v", short, o.Due)
	}
	return v.T("应清缴%v，全部批准后即足额", "Its applications cover all %v", o.Due)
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
	key := func(a *tx.Application) string { return domain.ApplicationKey(a.Applicant, a.Application) }
	for _, a := range domain.Picked(v, open, key) {
		decision := a.Decision(approve)
		decision.Remark = remark
		decisions = append(decisions, decision)
	}
	signing.Propose(v, decisions...)
}

func decisionVerb(l page.Language, op *tx.Operation) string {
	d := op.GetDecideApplication()
	if d.Approved {
		return l.T("批准%v申请", "approve the %v", l.Term(d.Kind))
	}
	return l.T("退回%v申请", "refuse the %v", l.Term(d.Kind))
}

func decisionSum(op *tx.Operation) page.Text {
	if op.GetDecideApplication().Approved {
		return text("批准申请", "Applications approved")
	}
	return text("退回申请", "Applications refused")
}

// decisionWayOut declares an approval final unless it is of a surrender, which alone can be reversed.
func decisionWayOut(op *tx.Operation) (instead page.Text, final bool) {
	d := op.GetDecideApplication()
	if !d.Approved {
		instead = text("申请单位可以重新申请。", "The company can apply again.")
	}
	return instead, d.Approved && d.Kind != tx.SurrenderApplication && d.Kind != tx.OnBehalfApplication
}

func reportDecisions(o *core.Receipt, done []tx.Operation) {
	decided := slices.DeleteFunc(slices.Clone(done), func(op tx.Operation) bool { return op.GetDecideApplication() == nil })
	for _, sum := range signing.Sums(o.Visit, decided) {
		o.SetTitle("审核决定已登记", "Decision booked")
		o.Result("已%v：%v。", "%v: %v.", sum.Label, sum.Value)
	}
}

// addOwnApplications lists what waits for a decision, and what was refused lately.
func addOwnApplications(v *core.Visit, a *core.Agenda) {
	all := domain.Applications(v, api.ListApplicationsRequest{Applicant: v.Self.Id})
	for _, app := range all {
		task := page.Task{Text: domain.ApplicationSubject(v, &app), Href: v.Link("account")}
		task.Detail = v.T("%v %v，%v提交。", "%[2]v of %[1]v, submitted on %[3]v.", app.Instrument+app.Batch,
			app.Tonnes, app.Submitted)
		switch {
		case app.State == tx.ApplicationSubmitted:
			task.Status, task.Tone = v.T("待审核", "Waiting for a decision"), page.Waiting
			a.Waiting = append(a.Waiting, task)
		case app.State == tx.ApplicationRefused && app.Decided >= v.DaysAgo(core.Soon) &&
			!appliedAgain(a, &app, all) && !needless(v, &app):
			task.Detail += " " + app.Remark
			task.Status, task.Tone = v.Label(app.State), page.Bad
			a.Todo = append(a.Todo, task)
		}
	}
}

// appliedAgain reports whether a refused application has been replaced, by one of all or by one in flight.
func appliedAgain(a *core.Agenda, refused *tx.Application, all []tx.Application) bool {
	operation := map[tx.ApplicationKind]string{
		tx.SurrenderApplication: "Surrender", tx.OnBehalfApplication: "SurrenderOnBehalf", tx.OffsetApplication: "Offset",
		tx.CancellationApplication: "CancelVoluntarily", tx.CarryOverApplication: "ApplyCarryOver",
	}[refused.Kind]
	return a.Begun(operation, "Year", refused.Year, "Instrument", refused.Instrument, "Beneficiary", refused.Beneficiary) ||
		slices.ContainsFunc(all, func(o tx.Application) bool {
			return o.Kind == refused.Kind && o.Year == refused.Year && o.Instrument == refused.Instrument &&
				o.Beneficiary == refused.Beneficiary &&
				(o.State == tx.ApplicationSubmitted && o.Submitted >= refused.Decided ||
					o.State == tx.ApplicationApproved && o.Submitted > refused.Decided) // within a day, their order is not known
		})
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

func referToApplication(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉申请", "The application")
	if a := findApplication(r.Lookup, r.Party, op.GetWithdrawApplication().Application); a != nil {
		r.Tonnes = a.Tonnes
		r.Fact("申请事项", "Subject", domain.ApplicationSubject(r.Visit, a))
		r.Vintage(a.Instrument + a.Batch)
		r.Fact("数量", "Quantity", a.Tonnes)
		r.Fact("提交日", "Submitted", a.Submitted)
	}
}

// applicationEnded reports whether an application was refused, withdrawn or reversed.
func applicationEnded(l *core.Lookup, op *tx.Operation) bool {
	a := findApplication(l, l.Party, *draft.OwnName(op))
	return a != nil && a.State != tx.ApplicationSubmitted && a.State != tx.ApplicationApproved
}

func reportApplication(o *core.Receipt, op *tx.Operation) {
	o.SetTitle("申请已提交", "Application submitted")
	o.LinkScreen("account")
	a := findApplication(o.Lookup, o.Party, *draft.OwnName(op))
	if a == nil {
		o.Unread()
		return
	}
	o.Results = append(o.Results, // two applications can be alike
		o.Visit.T("%v：%v %v（%v）。", "%v: %v, %v (%v).", domain.ApplicationSubject(o.Visit, a), a.Instrument+a.Batch, a.Tonnes,
			domain.ApplicationState(o.Visit, a).Text))
	if a.State == tx.ApplicationSubmitted {
		o.Step("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	if a.Beneficiary != o.Visit.Self.Id || a.Kind == tx.CarryOverApplication {
		return
	}
	if due := findObligation(o.Lookup, o.Party, a.Year); stillDue(&due) > due.Submitted {
		o.Step("%v年度还有%v须清缴。", "For %v, %v remain to be surrendered.", a.Year, stillDue(&due)-due.Submitted)
		o.LinkScreen("surrender")
	}
}

func findApplication(l *core.Lookup, applicant, number string) *tx.Application {
	all := core.Remembered(l, applicant, func() ([]tx.Application, error) {
		return domain.Applications(l.Visit, api.ListApplicationsRequest{Applicant: applicant}), nil
	})
	for _, a := range all {
		if a.Application == number {
			return &a
		}
	}
	return nil
}
