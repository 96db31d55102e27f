package emissions

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// stepLink leads to the form for a company's next step. It has no address if that step is somebody else's.
func stepLink(v *core.Visit, p *tx.EmissionProgress) page.Link {
	s, company, year := domain.StepOf(p.Next), p.Enrolment.Entity, p.Enrolment.Year
	link := page.Link{Text: s.Name.In(v.Language), Primary: true}
	if s.ID == "release" && v.Is(domain.Deciders...) {
		link.Href = domain.CustodyLink(v, v.Account(company).Region).Href
	}
	if !v.Is(s.By) {
		return link
	}
	switch s.ID {
	case "edition":
		link.Href = v.Action(s.Operation)
	case "commission", "verification", "objection":
		link.Href = v.Action(s.Operation, "Entity", company, "Year", year)
	case "confirmation", "obligation":
		link.Href = v.Action(s.Operation, "Entity", company, "Year", year, "Tonnes", int64(p.Verified))
	case "allocation":
		link.Href = drawTableLink(v, year, tx.FinalAllocation, []string{company})
	case "adjustment":
		link.Href = drawTableLink(v, year, tx.Adjustment, []string{company})
	case "evidence":
		link.Href = filingGridLink(v, company, year).Href
	default:
		link.Href = v.Link("emissions/file/"+s.ID, "year", year, "origin", mergedOrigin(v, company))
	}
	return link
}

// addSteps adds a task for each year and step that waits for the desk's role.
func addSteps(v *core.Visit, a *core.Agenda) {
	for _, year := range domain.DataYears(v) {
		all := domain.EmissionProgress(v, year)
		for _, s := range domain.YearSteps {
			at := slices.DeleteFunc(slices.Clone(all), func(p tx.EmissionProgress) bool { return p.Next != s.ID })
			if len(at) > 0 && v.Is(s.By) {
				addStep(v, a, year, s, at)
			} else if len(at) > 0 {
				addOthersStep(v, a, year, s, at)
			}
		}
		if v.Is(domain.Companies...) {
			for i := range all { // the company, and those that were merged into it
				addOwnFindings(v, a, all[i].Enrolment.Entity, year)
				addHeldUpStep(v, a, &all[i])
				addRightToObject(v, a, &all[i])
			}
		} else if v.Is(domain.Reviewers...) {
			addFindings(v, a, year, all)
		}
		if v.Is(tx.RegionDepartment) {
			addOutstandingReports(v, a, year, all)
		}
	}
}

func stepTask(v *core.Visit, year tx.Year, s domain.YearStep, at []tx.EmissionProgress) page.Task {
	first := slices.MinFunc(at, func(a, b tx.EmissionProgress) int { return cmp.Compare(a.Due, b.Due) })
	task := v.Task(v.T("%[2]v年度：%[1]v", "%v for %v", s.Name, year), stepLink(v, &first).Href,
		v.Name(first.Enrolment.Entity), first.Due)
	switch {
	case v.Is(domain.Companies...):
		if s.ID == "evidence" {
			task.Detail = v.T("已存证%v个月，应存证%v个月。", "Months filed: %v of %v.", first.MonthsFiled, first.MonthsDue)
		}
	case len(at) > 1:
		task.Href, task.Detail = v.Link("emissions", "year", year, "step", s.ID), v.T("%v家单位", "%v companies", len(at))
		if slices.Contains(selectableSteps, s) {
			task.Href = v.Link("emissions/select/"+s.ID, "year", year)
		}
	}
	return task
}

// isVerified reports whether a company has a result, which can be 0 t.
func isVerified(p *tx.EmissionProgress) bool {
	return p.Verified != 0 || p.Next == "confirmation" || bulk.Confirmed(p, 0)
}

// resultCells returns the reported and the verified tonnes, or a dash where there are none yet.
func resultCells(p *tx.EmissionProgress) (reported, verified any) {
	reported, verified = page.Decimal(""), page.Decimal("")
	if isVerified(p) {
		verified = p.Verified
	}
	if isVerified(p) || p.Reported != 0 || p.Next == "commission" || p.Next == "verification" {
		reported = p.Reported
	}
	return reported, verified
}

// enrolmentYears lists next year, this year and the last, and every earlier one with rules or an enrolment.
func enrolmentYears(v *core.Visit) (years []tx.Year) {
	isUsed := func(year tx.Year) bool {
		out, err := domain.Emissions(v).ListEnrolments(v.Ctx, &emissions.ListEnrolmentsRequest{Year: year, Limit: 1})
		v.FailUnlessMissing(err)
		return len(out.GetEnrolments()) > 0 || len(domain.Editions(v, year)) > 0
	}
	for year := v.Head.Day.Year() + 1; year >= domain.FirstYear && v.Head.ProtocolVersion > 1; year-- {
		if year >= v.Head.Day.Year()-1 || isUsed(year) {
			years = append(years, year)
		}
	}
	return years
}

// addStep adds a task for the companies at a step. Those for which somebody has begun it are listed as under way.
func addStep(v *core.Visit, a *core.Agenda, year tx.Year, s domain.YearStep, at []tx.EmissionProgress) {
	isBegun := func(p *tx.EmissionProgress) bool {
		return a.Begun(s.Operation, "Year", year, "Entity", p.Enrolment.Entity)
	}
	months := map[string]bool{} // in flight
	var unfiled uint32          // a bit for each other month that is due, known from protocol version 3 on
	switch s.ID {
	case "allocation", "adjustment":
		drawn := inUnissuedTables(v, a, year, at)
		isBegun = func(p *tx.EmissionProgress) bool { return drawn[p.Enrolment.Entity] }
	case "evidence":
		for _, op := range a.InFlight {
			if o := op.GetFileEvidence(); o.GetYear() == year {
				months[fmt.Sprintf("%s/%d", o.Facility, o.Month)] = true
			}
		}
		isBegun = func(p *tx.EmissionProgress) bool {
			return len(months) > 0 && unfiled == 0 &&
				!slices.ContainsFunc(p.Overdue, func(month string) bool { return !months[month] })
		}
	}
	var begun, open []tx.EmissionProgress
	for _, p := range at {
		if s.ID == "evidence" { // only the desk's own company, and those that were merged into it
			record, err := queryYear(v, p.Enrolment.Entity, year)
			v.Fail(err)
			if awaitsMonthEnd(v, record) {
				continue
			}
			p.MonthsDue = monthsDue(v, record)
			for _, m := range record.Months {
				for _, month := range everyMonth {
					if v.Head.Day > edition.MonthEnd(year, month) && !months[fmt.Sprintf("%s/%d", m.Facility, month)] {
						unfiled |= m.Due &^ m.Filed & (1 << (month - 1))
					}
				}
			}
		}
		if isBegun(&p) {
			begun = append(begun, p)
		} else {
			open = append(open, p)
		}
	}
	if len(begun) > 0 {
		v.AddBegun(a, stepTask(v, year, s, begun))
	}
	if len(open) > 0 {
		task := stepTask(v, year, s, open)
		if month := uint32(bits.TrailingZeros32(unfiled)) + 1; unfiled != 0 && len(begun) == 0 {
			task.Text = v.T("%v年度：请存证%v数据", "File monthly evidence for %[2]v %[1]v", year, gridMonth(v, month))
		}
		a.Todo = append(a.Todo, task)
	}
}

// inUnissuedTables returns the companies for whose present result a table is being drawn up, or waits for its issue.
func inUnissuedTables(v *core.Visit, a *core.Agenda, year tx.Year, at []tx.EmissionProgress) map[string]bool {
	found, verified := map[string]bool{}, map[string]tx.Tonnes{}
	for _, p := range at {
		verified[p.Enrolment.Entity] = p.Verified
	}
	for _, t := range domain.DrawnTables(v, year, 0) {
		for _, row := range t.Rows { // a company's newest table counts
			found[row.Entry.Entity] = t.Issued == 0 && t.Stage != tx.PreAllocation && row.Verified == verified[row.Entry.Entity]
		}
	}
	for _, op := range a.InFlight {
		if o := op.GetDrawTable(); o.GetYear() == year && o.Stage != tx.PreAllocation {
			for _, e := range o.Entries {
				found[e.Entity] = true
			}
		}
	}
	return found
}

// addRightToObject tells a company of a confirmed result that differs from its report, for as long as it can object.
func addRightToObject(v *core.Visit, a *core.Agenda, p *tx.EmissionProgress) {
	if p.Verified == p.Reported || p.Stale == "revised" || p.Stale == "facilities-changed" {
		return
	}
	company, year := p.Enrolment.Entity, p.Enrolment.Year
	record, err := queryYear(v, company, year)
	v.Fail(err)
	r := confirmedOf(record)
	if r == nil || r.Objection != nil || r.Tonnes == p.Reported {
		return
	}
	last := lastDayToObject(v, r)
	if last < v.Head.Day {
		return
	}
	change := v.T("比报告多%v", "%v more than you reported", r.Tonnes-p.Reported)
	if r.Tonnes < p.Reported {
		change = v.T("比报告少%v", "%v less than you reported", p.Reported-r.Tonnes)
	}
	t := v.Task(v.T("核对%v年度核查结果：%v", "Check the verified emissions for %v: %v", year, change), yearLink(v, company, year),
		v.T("省级主管部门已确认为%v。如有异议，最迟于%v申请复核；无异议则无须办理。",
			"The province has confirmed %v. You can object until %v. If you agree, there is nothing to do.", r.Tonnes, last), last)
	if a.Begun("FileObjection", "Year", year) {
		v.AddBegun(a, t)
	} else {
		a.Todo = append(a.Todo, t)
	}
}

// lastDayToObject counts the edition's working days as the ledger does, with the ministry's extension.
func lastDayToObject(v *core.Visit, r *tx.VerificationReport) tx.Day {
	e, day := domain.Edition(v, r.Year), r.Confirmed
	if e == nil {
		return 0
	}
	var calendar tx.SetCalendar
	for left := e.Days("objection.days"); left > 0 && v.Err == nil; {
		day = day.Next()
		if day.Year() != calendar.Year {
			out, err := v.Client.GetCalendar(v.Ctx, &api.GetCalendarRequest{Year: day.Year()})
			v.Fail(err)
			calendar = out.GetCalendar()
		}
		if !rule.Weekend(day) && !slices.Contains(calendar.Closed, day) || slices.Contains(calendar.Working, day) {
			left--
		}
	}
	return extendedDeadline(domain.Parameters(v), day)
}

// reportProgress reports on the emission year that operations advance, if they are all about one.
func reportProgress(o *core.Receipt, done []tx.Operation) {
	var company string
	var year tx.Year
	for i := range done {
		if !slices.Contains(yearActions, o.Visit.Catalog.Of(&done[i])) {
			continue
		}
		m := form.Message(&done[i])
		c, y := cmp.Or(signed.Get[string](m, "Entity"), signed.Get[string](m, "Origin"), o.Party), signed.Get[tx.Year](m, "Year")
		if company != "" && (c != company || y != year) {
			o.Step("各单位的下一步见“排放数据”。", "Emissions shows each company's next step.")
			o.LinkScreen("emissions")
			return
		}
		company, year = c, y
	}
	if company == "" {
		return
	}
	record := domain.FindEmissionYear(o.Lookup, company, year)
	v, p := o.Visit, record.Progress
	if p.Next == "" {
		o.Unread()
		return
	}
	switch form.Content(&done[len(done)-1]).(type) {
	case *tx.FileEvidence:
		o.Result("月度存证：应提交%v份，已提交%v份。", "Monthly evidence: %[2]v of %[1]v filed.",
			monthsDue(v, &record), p.MonthsFiled)
	case *tx.FileReport:
		o.Result("%v年度报告排放量为%v。", "Reported emissions for %v: %v.", year, p.Reported)
	case *tx.SubmitVerification, *tx.ConfirmVerification:
		o.Result("%v年度经核查的排放量为%v。", "Verified emissions for %v: %v.", year, p.Verified)
	}
	href := yearHomeLink(v, company, year)
	reportOpenFindings(o, company, year, href)
	if next := stepLink(v, &p); p.Next != "done" && p.Next != "ended" && !awaitsMonthEnd(v, &record) {
		o.Step("%v年度的下一环节：%v。", "The next step for %v: %v.", year, next.Text)
		o.Link(next.Text, next.Href)
	}
	if p.FindingsOpen == 0 {
		o.Link(v.T("查看%v年度排放数据", "See the emissions of %v", year), href)
	}
}

func reportOpenFindings(o *core.Receipt, company string, year tx.Year, href string) {
	var open []tx.Finding
	if !o.Visit.Attempt(func() { open = listFindings(o.Visit, year, company, true) }) {
		o.Unread()
	}
	deadlines := answerDeadlines(open)
	if len(open) > 0 {
		o.Result("%v年度有%v项问题未关闭，其中%v项待答复。",
			"Open findings for %v: %v. Without an answer: %v.", year, len(open), len(deadlines))
		o.Link(o.Visit.T("查看问题", "See the findings"), href)
	}
	if len(deadlines) > 0 {
		o.Step("%v须答复这些问题，最早的期限为%v。",
			"%v must answer the findings, the first by %v.", o.Account(company), slices.Min(deadlines))
	}
}

// drawTableLink returns the address of the form that draws an allocation table for some companies.
func drawTableLink(v *core.Visit, year tx.Year, stage tx.Stage, companies []string) string {
	const mostRows = 100 // of one table
	return v.Action("DrawTable", "Year", year, "Stage", int(stage), "Entries",
		strings.Join(companies[:min(len(companies), mostRows)], "\n"))
}
