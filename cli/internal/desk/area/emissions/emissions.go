package emissions

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// chosenDataYear returns the year that the address names, or else the newest that has begun.
func chosenDataYear(v *core.Visit) (chosen tx.Year, all []tx.Year) {
	all, chosen = domain.DataYears(v), v.Head.Day.Year()
	if i := slices.IndexFunc(all, func(year tx.Year) bool { return year <= chosen }); i >= 0 {
		chosen = all[i]
	}
	return v.ChosenYear(chosen), all
}

// inParts divides a report, a verification or a table that is too much work for one transaction.
func inParts(v *core.Visit, p *draft.Proposal) {
	var then []tx.Operation
	for _, op := range p.Operations {
		var parts [][]tx.Operation
		var tables []*tx.DrawTable
		var err error
		if o := op.GetFileReport(); o != nil {
			parts, err = yearparts.Before(v.Ctx, domain.Emissions(v), cmp.Or(o.Origin, v.Self.Id), o.Year, nil, nil)
		} else if o := op.GetSubmitVerification(); o != nil {
			parts, err = yearparts.Before(v.Ctx, domain.Emissions(v), o.Entity, o.Year, o, nil)
		} else if o := op.GetDrawTable(); o != nil {
			tables, err = yearparts.Tables(v.Ctx, domain.Emissions(v), o)
		}
		if no, refused := errors.AsType[*tx.Rejection](err); refused {
			if o := op.GetSubmitVerification(); o != nil {
				explainCorrections(v, o)
			}
			v.In.Fail("", "账本无法受理所填内容：%v（%v）。", "The ledger cannot accept this: %v (%v).",
				v.Term(no.Reason), no.Subject)
		} else {
			v.Fail(err)
		}
		for _, t := range tables {
			then = append(then, form.Wrap(t))
		}
		p.Before = append(p.Before, parts...)
		if tables == nil {
			then = append(then, op)
		}
	}
	p.Operations = then
}

func companyYearLink(v *core.Visit, firm string, year tx.Year, pairs ...any) string {
	return v.Link("emissions/firm/"+url.PathEscape(firm), append([]any{"year", year}, pairs...)...)
}

// stepLink leads to the form for a firm's next step. It has no address if that step is somebody else's.
func stepLink(v *core.Visit, p *tx.EmissionProgress) page.Link {
	s, firm, year := domain.StepOf(p.Next), p.Enrolment.Entity, p.Enrolment.Year
	link := page.Link{Text: s.Name.In(v.Language), Primary: true}
	if s.ID == "release" && v.Is(domain.Deciders...) {
		link.Href = domain.HeldLink(v, v.Account(firm).Region).Href
	}
	if !v.Is(s.By) {
		return link
	}
	switch operation := stepOperations[s.ID]; s.ID {
	case "edition":
		link.Href = v.Action(operation)
	case "commission", "verification", "objection":
		link.Href = v.Action(operation, "Entity", firm, "Year", year)
	case "confirmation", "obligation":
		link.Href = v.Action(operation, "Entity", firm, "Year", year, "Tonnes", int64(p.Verified))
	case "allocation":
		link.Href = domain.DrawTableLink(v, year, tx.FinalAllocation, []string{firm})
	case "adjustment":
		link.Href = domain.DrawTableLink(v, year, tx.Adjustment, []string{firm})
	case "evidence":
		link.Href = filingGridLink(v, firm, year).Href
	default:
		link.Href = v.Link("emissions/file/"+s.ID, "year", year, "origin", mergedOrigin(v, firm))
	}
	return link
}

// addEmissionSteps adds one task for each step and year that is the own role's turn.
func addEmissionSteps(v *core.Visit, a *core.Agenda) {
	for _, year := range domain.DataYears(v) {
		all := domain.EmissionProgress(v, year)
		for _, s := range domain.YearSteps {
			at := slices.DeleteFunc(slices.Clone(all), func(p tx.EmissionProgress) bool { return p.Next != s.ID })
			at = withoutBegunSteps(v, a, year, s, at)
			if len(at) > 0 && v.Is(s.By) {
				a.Todo = append(a.Todo, stepTask(v, year, s, at))
			}
		}
		if v.Is(domain.Companies...) {
			for i := range all { // the firm, and those that were merged into it
				addOwnFindings(v, a, all[i].Enrolment.Entity, year)
				addRightToObject(v, a, &all[i])
			}
		}
	}
}

func stepTask(v *core.Visit, year tx.Year, s domain.YearStep, at []tx.EmissionProgress) page.Task {
	first := slices.MinFunc(at, func(a, b tx.EmissionProgress) int { return cmp.Compare(a.Due, b.Due) })
	task := v.Task(v.T("%[2]v年度：%[1]v", "%v for %v", s.Name, year), stepLink(v, &first).Href,
		v.Name(first.Enrolment.Entity), first.Due)
	switch {
	case v.Is(domain.Companies...):
		task.Detail = v.T("已存证%v个月，应存证%v个月。", "Months filed: %v of %v.", first.MonthsFiled, first.MonthsDue)
	case len(at) > 1:
		task.Href, task.Detail = v.Link("emissions", "year", year, "step", s.ID), v.T("%v家单位", "%v companies", len(at))
	}
	return task
}

func showEmissions(v *core.Visit) *page.Page {
	if v.Is(domain.Companies...) {
		return emissionYearPage(v, v.Self.Id)
	}
	year, years := chosenDataYear(v)
	p := &page.Page{Title: v.T("排放数据", "Emissions")}
	v.AddYearTabs(p, "emissions", years, year)
	t := v.Table(text("列入名录的单位", "Enrolled companies"),
		text("单位|下一步|期限|已存证月数|未关闭问题|报告排放量（吨）|核查排放量（吨）",
			"Company|Next step|Due|Months filed|Open findings|Reported (t)|Verified (t)"))
	var ready []string
	for _, f := range domain.EmissionProgress(v, year) {
		if wanted := v.In.Values.Get("step"); wanted == "" || wanted == f.Next {
			firm := f.Enrolment.Entity
			t.Row(page.Cell{Text: v.Name(firm), Href: companyYearLink(v, firm, year), Account: firm}, stepLink(v, &f), v.DueCell(f.Due),
				f.MonthsFiled, f.FindingsOpen, f.Reported, f.Verified)
		}
		if f.Next == "allocation" {
			ready = append(ready, f.Enrolment.Entity)
		}
	}
	p.Add(v.Downloadable("emissions", t))
	switch {
	case v.Is(tx.VerificationBody):
		p.Add(page.Buttons{{Text: verificationSheet.Title.In(v.Language), Href: v.Link("emissions/verifications")}})
	case v.Is(tx.RegionDepartment) && v.Head.ProtocolVersion > 1:
		buttons := page.Buttons{v.ActionLink("SetEnrolment", "Year", year)}
		if len(ready) > 0 {
			buttons = append(buttons, page.Link{Text: v.T("为待分配的单位编制分配表",
				"Draw up a table for the companies that are ready"), Href: domain.DrawTableLink(v, year, tx.FinalAllocation, ready)})
		}
		p.Add(buttons)
	}
	return p
}

func showEmissionYear(v *core.Visit) *page.Page {
	return emissionYearPage(v, v.Request.PathValue("firm"))
}

func emissionYearPage(v *core.Visit, firm string) *page.Page {
	year, years := chosenDataYear(v)
	p := &page.Page{Caption: v.Name(firm), Title: v.T("%v年度排放数据", "Emissions of %v", year)}
	v.AddYearTabs(p, "emissions/firm/"+url.PathEscape(firm), years, year)
	buttons := page.Buttons(domain.FolderLinks(v, fileref.FirmYear(firm, year)))
	out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	v.FailUnlessMissing(err)
	if err != nil {
		p.Add(page.Paragraph(v.T("该单位未列入本年度名录，无须在账本上存证。",
			"The company is not enrolled for this year, so it files nothing on the ledger.")))
		if r := core.Find(domain.VerificationsOf(v, year), func(r tx.Verification) bool { return r.Entity == firm }); r.Entity != "" {
			p.Add(page.Figures{{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)}})
			if v.MayAsk("CorrectEmissions") {
				buttons = append(buttons, domain.CorrectLink(v, "emissions", firm, "party", firm, "year", year))
			}
		}
		if v.Is(domain.Companies...) && slices.Contains(years, year) {
			buttons = append(buttons, filingLink(v, "trial", year))
		}
		if len(buttons) > 0 {
			p.Add(buttons)
		}
		return p
	}
	progress := &out.Firm.Progress
	due, tone := v.Due(progress.Due)
	next := stepLink(v, progress)
	p.Add(page.Figures{
		{Label: v.T("已存证月数", "Months filed"), Value: fmt.Sprintf("%d / %d", progress.MonthsFiled, progress.MonthsDue)},
		{Label: v.T("未关闭问题", "Open findings"), Value: v.Show(progress.FindingsOpen)},
		{Label: v.T("报告排放量", "Reported"), Value: v.Show(progress.Reported)},
		{Label: v.T("核查排放量", "Verified"), Value: v.Show(progress.Verified)},
	}, &page.Tasks{Title: v.T("下一步", "Next step"), Items: []page.Task{
		{Link: next, Detail: v.T(remedy.Stale(progress.Stale)), Status: due, Tone: tone},
	}})
	buttons = append(yearButtons(v, &out.Firm), buttons...)
	if len(buttons) > 0 {
		p.Add(buttons)
	}
	if progress.Next != "edition" {
		addYearPart(v, p, withEdition(v, &out.Firm))
	}
	return p
}

// yearButtons are what the desk's role can do about a company's year.
func yearButtons(v *core.Visit, y *tx.EmissionYear) (buttons page.Buttons) {
	firm, year, facility := y.Progress.Enrolment.Entity, y.Progress.Enrolment.Year, v.In.Values.Get("facility")
	switch binding := confirmedOf(y); {
	case v.Is(domain.Companies...):
		if y.Plan != nil {
			buttons = append(buttons, filingGridLink(v, firm, year, "facility", facility))
			buttons[0].Primary = y.Report == nil
		}
		for _, id := range []string{"evidence", "trial", "facilities", "plan", "report"} {
			buttons = append(buttons, filingLink(v, id, year, "origin", mergedOrigin(v, firm)))
		}
		if binding != nil && binding.Objection == nil {
			buttons = append(buttons, v.ActionLink("FileObjection", "Year", year, "Origin", mergedOrigin(v, firm)))
		}
	case v.Is(domain.Reviewers...):
		if binding != nil && v.Is(domain.StepOf("commission").By) {
			buttons = append(buttons, page.Link{Text: v.T("委托重新核查", "Commission a new verification"),
				Href: v.Action("CommissionBody", "Entity", firm, "Year", year)})
		}
		buttons = append(buttons, v.ActionLink("RaiseFinding", "Entity", firm, "Year", year))
	case y.Report != nil && y.Progress.Enrolment.Body == v.Self.Id:
		buttons = append(buttons, page.Link{Text: v.T("核查并更正数据", "Verify and correct the values"),
			Href: v.Action("SubmitVerification", "Entity", firm, "Year", year, "facility", facility)})
	}
	return buttons
}
