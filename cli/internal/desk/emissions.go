package desk

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/remedy"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// step is a stage of a firm's data year, as tx.EmissionProgress.Next names it.
type step struct {
	id   string
	name page.Text
	// by is the role that takes the step.
	by tx.Role
}

var steps = []step{
	{"edition", text("发布核算规则", "Publish the year's rules"), tx.Ministry},
	{"facilities", text("申报生产设施", "Declare the facilities"), tx.KeyEmittingEntity},
	{"plan", text("提交数据质量控制方案", "File the quality-control plan"), tx.KeyEmittingEntity},
	{"evidence", text("月度存证", "File monthly evidence"), tx.KeyEmittingEntity},
	{"findings", text("处理问题", "Clear the findings"), tx.RoleUnspecified},
	{"report", text("提交年度排放报告", "File the annual report"), tx.KeyEmittingEntity},
	{"commission", text("委托核查机构", "Commission a verification body"), tx.RegionDepartment},
	{"verification", text("提交核查结论", "Verify the report"), tx.VerificationBody},
	{"confirmation", text("确认核查结果", "Confirm the verified emissions"), tx.RegionDepartment},
	{"objection", text("作出复核决定", "Decide the objection"), tx.RegionDepartment},
	{"obligation", text("核定应清缴量", "Set the obligation"), tx.RegionDepartment},
	{"allocation", text("分配配额", "Allocate allowances"), tx.RegionDepartment},
	{"adjustment", text("调整配额", "Adjust the allocation"), tx.RegionDepartment},
	{"release", text("从省级账户释放配额", "Release the allowances from the province's account"), tx.RoleUnspecified},
	{"settlement", text("已移出名录：结清预分配配额", "No longer enrolled: settle the pre-allocation"), tx.RoleUnspecified},
	{"done", text("已完成", "Done"), tx.RoleUnspecified},
	{"ended", text("已移出名录", "No longer enrolled"), tx.RoleUnspecified},
}

func stepOf(id string) step {
	if i := slices.IndexFunc(steps, func(s step) bool { return s.id == id }); i >= 0 {
		return steps[i]
	}
	return step{id: id, name: text(id, id)}
}

// dataYears are the recent years that have an edition, newest first.
func (v *visit) dataYears() (years []tx.Year) {
	const yearsBack = 2
	for year := v.head.Day.Year() + 1; year >= v.head.Day.Year()-yearsBack && v.head.ProtocolVersion > 1; year-- {
		if editions := v.editionsOf(year); len(editions) > 0 {
			years = append(years, year)
		}
	}
	return years
}

// chosenDataYear returns the year that the address names, or else the newest that has begun.
func (v *visit) chosenDataYear() (chosen tx.Year, all []tx.Year) {
	all, chosen = v.dataYears(), v.head.Day.Year()
	if i := slices.IndexFunc(all, func(year tx.Year) bool { return year <= chosen }); i >= 0 {
		chosen = all[i]
	}
	return v.chosenYear(chosen), all
}

// progress lists the enrolled firms that the desk may read.
func (v *visit) progress(year tx.Year) []tx.EmissionProgress {
	return list(v, func(cursor string) ([]tx.EmissionProgress, api.Page, error) {
		out, err := v.emissions().ListEmissionProgress(v.ctx,
			&emissions.ListEmissionProgressRequest{Year: year, Cursor: cursor})
		return out.GetFirms(), out.GetPage(), err
	})
}

// edition returns the newest edition of a year.
func (v *visit) edition(year tx.Year) *edition.Edition {
	e, _ := v.numberedEdition(year, 0)
	return e
}

// numberedEdition returns an edition, or for 0 the newest, with its number.
func (v *visit) numberedEdition(year tx.Year, number uint32) (*edition.Edition, uint32) {
	out, err := v.emissions().GetEdition(v.ctx, &emissions.GetEditionRequest{Year: year, Edition: number})
	if v.fail(err); v.err != nil {
		return nil, 0
	}
	e, err := edition.Decode(out.Content)
	v.fail(err)
	return e, out.Edition.Number
}

// inParts divides a report, a verification or a table that is too much work for one transaction.
func (v *visit) inParts(p *draft.Proposal) {
	var then []tx.Operation
	for _, op := range p.Operations {
		var parts [][]tx.Operation
		var tables []*tx.DrawTable
		var err error
		if o := op.GetFileReport(); o != nil {
			parts, err = yearparts.Before(v.ctx, v.emissions(), cmp.Or(o.Origin, v.self.Id), o.Year, nil, nil)
		} else if o := op.GetSubmitVerification(); o != nil {
			parts, err = yearparts.Before(v.ctx, v.emissions(), o.Entity, o.Year, o, nil)
		} else if o := op.GetDrawTable(); o != nil {
			tables, err = yearparts.Tables(v.ctx, v.emissions(), o)
		}
		if no, refused := errors.AsType[*tx.Rejection](err); refused {
			if o := op.GetSubmitVerification(); o != nil {
				v.explainCorrections(o)
			}
			v.in.Fail("", "账本无法受理所填内容：%v（%v）。", "The ledger cannot accept this: %v (%v).",
				v.Term(no.Reason), no.Subject)
		} else {
			v.fail(err)
		}
		for _, t := range tables {
			then = append(then, form.Wrap(t))
		}
		if p.Before = append(p.Before, parts...); tables == nil {
			then = append(then, op)
		}
	}
	p.Operations = then
}

func (v *visit) firmYearLink(firm string, year tx.Year, pairs ...any) string {
	return v.link("emissions/firm/"+url.PathEscape(firm), append([]any{"year", year}, pairs...)...)
}

// stepLink leads to the form for a firm's next step. It has no address if that step is somebody else's.
func (v *visit) stepLink(p *tx.EmissionProgress) page.Link {
	s, firm, year := stepOf(p.Next), p.Enrolment.Entity, p.Enrolment.Year
	link := page.Link{Text: s.name.In(v.Language), Primary: true}
	if s.id == "release" && v.is(deciders...) {
		link.Href = v.heldLink(v.account(firm).region).Href
	}
	if !v.is(s.by) {
		return link
	}
	switch s.id {
	case "edition":
		link.Href = v.action("SetEdition")
	case "commission":
		link.Href = v.action("CommissionBody", "Entity", firm, "Year", year)
	case "verification":
		link.Href = v.action("SubmitVerification", "Entity", firm, "Year", year)
	case "confirmation":
		link.Href = v.action("ConfirmVerification", "Entity", firm, "Year", year, "Tonnes", int64(p.Verified))
	case "objection":
		link.Href = v.action("DecideObjection", "Entity", firm, "Year", year)
	case "obligation":
		link.Href = v.action("SetObligation", "Entity", firm, "Year", year, "Tonnes", int64(p.Verified))
	case "allocation":
		link.Href = v.drawTableLink(year, tx.FinalAllocation, []string{firm})
	case "adjustment":
		link.Href = v.drawTableLink(year, tx.Adjustment, []string{firm})
	case "evidence":
		link.Href = v.filingGridLink(firm, year).Href
	default:
		link.Href = v.link("emissions/file/"+s.id, "year", year, "origin", v.mergedOrigin(firm))
	}
	return link
}

// addEmissionSteps adds one task for each step and year that is the own role's turn.
func (v *visit) addEmissionSteps(a *agenda) {
	for _, year := range v.dataYears() {
		all := v.progress(year)
		for _, s := range steps {
			at := slices.DeleteFunc(slices.Clone(all), func(p tx.EmissionProgress) bool { return p.Next != s.id })
			if at = v.withoutBegunSteps(a, year, s, at); len(at) > 0 && v.is(s.by) {
				a.todo = append(a.todo, v.stepTask(year, s, at))
			}
		}
		if v.is(firms...) {
			for i := range all { // the firm, and those that were merged into it
				v.addOwnFindings(a, all[i].Enrolment.Entity, year)
				v.addRightToObject(a, &all[i])
			}
		}
	}
}

func (v *visit) stepTask(year tx.Year, s step, at []tx.EmissionProgress) page.Task {
	first := slices.MinFunc(at, func(a, b tx.EmissionProgress) int { return cmp.Compare(a.Due, b.Due) })
	task := v.task(v.T("%[2]v年度：%[1]v", "%v for %v", s.name, year), v.stepLink(&first).Href,
		v.name(first.Enrolment.Entity), first.Due)
	switch {
	case v.is(firms...):
		task.Detail = v.T("已存证%v个月，应存证%v个月。", "Months filed: %v of %v.", first.MonthsFiled, first.MonthsDue)
	case len(at) > 1:
		task.Href, task.Detail = v.link("emissions", "year", year, "step", s.id), v.T("%v家单位", "%v companies", len(at))
	}
	return task
}

func showEmissions(v *visit) *page.Page {
	if v.is(firms...) {
		return v.emissionYearPage(v.self.Id)
	}
	year, years := v.chosenDataYear()
	p := &page.Page{Title: v.T("排放数据", "Emissions")}
	v.addYearTabs(p, "emissions", years, year)
	t := v.table(text("列入名录的单位", "Enrolled companies"),
		text("单位|下一步|期限|已存证月数|未关闭问题|报告排放量（吨）|核查排放量（吨）",
			"Company|Next step|Due|Months filed|Open findings|Reported (t)|Verified (t)"))
	var ready []string
	for _, f := range v.progress(year) {
		if wanted := v.in.Values.Get("step"); wanted == "" || wanted == f.Next {
			firm := f.Enrolment.Entity
			t.Row(page.Cell{Text: v.name(firm), Href: v.firmYearLink(firm, year), Account: firm}, v.stepLink(&f), v.dueCell(f.Due),
				f.MonthsFiled, f.FindingsOpen, f.Reported, f.Verified)
		}
		if f.Next == "allocation" {
			ready = append(ready, f.Enrolment.Entity)
		}
	}
	switch p.Add(v.downloadable("emissions", t)); {
	case v.is(tx.VerificationBody):
		p.Add(page.Buttons{{Text: verificationSheet.title.In(v.Language), Href: v.link("emissions/verifications")}})
	case v.is(tx.RegionDepartment) && v.head.ProtocolVersion > 1:
		buttons := page.Buttons{v.actionLink("SetEnrolment", "Year", year)}
		if len(ready) > 0 {
			buttons = append(buttons, page.Link{Text: v.T("为待分配的单位编制分配表",
				"Draw up a table for the companies that are ready"), Href: v.drawTableLink(year, tx.FinalAllocation, ready)})
		}
		p.Add(buttons)
	}
	return p
}

func showEmissionYear(v *visit) *page.Page { return v.emissionYearPage(v.r.PathValue("firm")) }

func (v *visit) emissionYearPage(firm string) *page.Page {
	year, years := v.chosenDataYear()
	p := &page.Page{Caption: v.name(firm), Title: v.T("%v年度排放数据", "Emissions of %v", year)}
	v.addYearTabs(p, "emissions/firm/"+url.PathEscape(firm), years, year)
	buttons := page.Buttons(v.folderLinks(fileref.FirmYear(firm, year)))
	out, err := v.emissions().GetEmissionYear(v.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: firm})
	if v.failUnlessMissing(err); err != nil {
		p.Add(page.Paragraph(v.T("该单位未列入本年度名录，无须在账本上存证。",
			"The company is not enrolled for this year, so it files nothing on the ledger.")))
		if r := find(v.verificationsOf(year), func(r tx.Verification) bool { return r.Entity == firm }); r.Entity != "" {
			p.Add(page.Figures{{Label: v.T("核查排放量", "Verified"), Value: v.Show(r.Tonnes)}})
			if v.mayAsk("CorrectEmissions") {
				buttons = append(buttons, v.correctLink("emissions", firm, entryScope{party: firm, year: year}))
			}
		}
		if v.is(firms...) && slices.Contains(years, year) {
			buttons = append(buttons, v.filingLink("trial", year))
		}
		if len(buttons) > 0 {
			p.Add(buttons)
		}
		return p
	}
	progress := &out.Firm.Progress
	due, tone := v.due(progress.Due)
	next := v.stepLink(progress)
	p.Add(page.Figures{
		{Label: v.T("已存证月数", "Months filed"), Value: fmt.Sprintf("%d / %d", progress.MonthsFiled, progress.MonthsDue)},
		{Label: v.T("未关闭问题", "Open findings"), Value: v.Show(progress.FindingsOpen)},
		{Label: v.T("报告排放量", "Reported"), Value: v.Show(progress.Reported)},
		{Label: v.T("核查排放量", "Verified"), Value: v.Show(progress.Verified)},
	}, &page.Tasks{Title: v.T("下一步", "Next step"), Items: []page.Task{
		{Link: next, Detail: v.T(remedy.Stale(progress.Stale)), Status: due, Tone: tone},
	}})
	if buttons = append(v.yearButtons(&out.Firm), buttons...); len(buttons) > 0 {
		p.Add(buttons)
	}
	if progress.Next != "edition" {
		v.addYearPart(p, v.withEdition(&out.Firm))
	}
	return p
}

// yearButtons are what the desk's role can do about a company's year.
func (v *visit) yearButtons(y *tx.EmissionYear) (buttons page.Buttons) {
	firm, year, facility := y.Progress.Enrolment.Entity, y.Progress.Enrolment.Year, v.in.Values.Get("facility")
	switch binding := confirmedOf(y); {
	case v.is(firms...):
		if y.Plan != nil {
			buttons = append(buttons, v.filingGridLink(firm, year, "facility", facility))
			buttons[0].Primary = y.Report == nil
		}
		for _, id := range []string{"evidence", "trial", "facilities", "plan", "report"} {
			buttons = append(buttons, v.filingLink(id, year, "origin", v.mergedOrigin(firm)))
		}
		if binding != nil && binding.Objection == nil {
			buttons = append(buttons, v.actionLink("FileObjection", "Year", year, "Origin", v.mergedOrigin(firm)))
		}
	case v.is(reviewers...):
		if binding != nil && v.is(stepOf("commission").by) {
			buttons = append(buttons, page.Link{Text: v.T("委托重新核查", "Commission a new verification"),
				Href: v.action("CommissionBody", "Entity", firm, "Year", year)})
		}
		buttons = append(buttons, v.actionLink("RaiseFinding", "Entity", firm, "Year", year))
	case y.Report != nil && y.Progress.Enrolment.Body == v.self.Id:
		buttons = append(buttons, page.Link{Text: v.T("核查并更正数据", "Verify and correct the values"),
			Href: v.action("SubmitVerification", "Entity", firm, "Year", year, "facility", facility)})
	}
	return buttons
}
