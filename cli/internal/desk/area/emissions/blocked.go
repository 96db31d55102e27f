package emissions

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// blockedStep names the step that open findings block, and returns its deadline. That is 0 if they block none, or one
// without a deadline.
func blockedStep(l *core.Lookup, p *tx.EmissionProgress) (name page.Text, due tx.Day) {
	if p.Next != "findings" {
		return name, 0
	}
	if p.Stale != "finding-open" {
		return text("提交年度排放报告", "the annual report"), p.Due
	}
	// The progress has the deadline of the confirmation even if the finding was raised after that.
	confirmed := core.Remembered(l, p.Enrolment.Year, func() ([]tx.Verification, error) {
		return domain.Verifications(l.Visit, p.Enrolment.Year), nil
	})
	isNewest := func(r tx.Verification) bool { return r.Entity == p.Enrolment.Entity && r.Tonnes == p.Verified }
	if slices.ContainsFunc(confirmed, isNewest) {
		return name, 0
	}
	return text("确认核查结果", "the confirmation of the verified emissions"), p.Due
}

// describeBlocked has a line for each step and deadline that findings block, the earliest first, and returns that day.
func describeBlocked(v *core.Visit, all []tx.EmissionProgress) (lines string, first tx.Day) {
	type step struct {
		name page.Text
		due  tx.Day
	}
	l := &core.Lookup{Visit: v}
	companies := map[step]int{}
	for i := range all {
		if name, due := blockedStep(l, &all[i]); due != 0 {
			companies[step{name, due}]++
		}
	}
	byDue := func(a, b step) int { return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.name.EN, b.name.EN)) }
	var described []string
	for _, s := range slices.SortedFunc(maps.Keys(companies), byDue) {
		line := v.T("%[2]v仅因此无法%[1]v。", "They alone block %v of %v.", s.name, companyCount(v, companies[s]))
		if first == 0 {
			first = s.due // the task's status shows it
		} else {
			status, _ := v.Due(s.due)
			line = v.JoinSentences(line, status)
		}
		described = append(described, line)
	}
	return strings.Join(described, "\n"), first
}

// reportDeadlines returns a function that gives the deadline of a company's report, or 0 if the year is not over or
// the report is not waiting for earlier filings. The progress has only the deadline of the next step.
func reportDeadlines(v *core.Visit, year tx.Year) func(*tx.EmissionProgress) tx.Day {
	l := &core.Lookup{Visit: v}
	return func(p *tx.EmissionProgress) tx.Day {
		incomplete := slices.Contains([]string{"facilities", "plan", "evidence"}, p.Next)
		if year >= v.Head.Day.Year() || !incomplete || p.Reported != 0 { // a reopened year has had its report
			return 0
		}
		e := domain.NamesOf(l).Edition(year)
		if e == nil {
			return 0
		}
		extend := func(day tx.Day) tx.Day { return extendedDeadline(domain.FindParameters(l), day) }
		return e.Extended(extend).Deadline("report", p.Enrolment.Sectors)
	}
}

// extendedDeadline applies the ministry's extension of a deadline, if there is one.
func extendedDeadline(parameters map[string]string, day tx.Day) tx.Day {
	if extended, err := tx.ParseDay(parameters["emission.deadline."+day.String()]); err == nil {
		return extended
	}
	return day
}

// addHeldUpStep keeps a company's next deadline on its home page while something stops that step.
func addHeldUpStep(v *core.Visit, a *core.Agenda, p *tx.EmissionProgress) {
	year := p.Enrolment.Year
	href := yearHomeLink(v, p.Enrolment.Entity, year)
	stillApplies := v.T("期限不因此顺延。", "The deadline still applies.")
	if due := reportDeadlines(v, year)(p); due != 0 {
		t := v.Task(v.T("%v年度：申报不全，无法提交年度排放报告", "Missing filings block the annual report for %v", year),
			href, stillApplies, due)
		a.Todo = append(a.Todo, t)
	}
	if name, due := blockedStep(&core.Lookup{Visit: v}, p); due != 0 {
		t := v.Task(v.T("%[2]v年度：问题未关闭，无法%[1]v", "Open findings block %v for %v", name, year), href, stillApplies, due)
		core.AddWaiting(v, a, t, text("待问题关闭", "Blocked"),
			text("答复后请立即联系主管部门关闭问题。", "Once they are answered, ask the reviewer to close them now."))
	}
}

// addOthersStep lists a step with a deadline that another role must take, and that holds up the reader's own.
func addOthersStep(v *core.Visit, a *core.Agenda, year tx.Year, s domain.YearStep, at []tx.EmissionProgress) {
	holdsUp := v.Is(domain.Companies...) || v.Is(tx.RegionDepartment) && s.ID == "verification"
	if !holdsUp || s.By == tx.RoleUnspecified {
		return
	}
	if t := stepTask(v, year, s, at); t.Status != "" {
		t.Href = v.Link("emissions", "year", year)
		t.Detail = core.JoinNames(t.Detail, v.T("由%v办理", "a task of the %v", v.Term(s.By)))
		a.Waiting = append(a.Waiting, t)
	}
}

// addOutstandingReports tells a province of the companies that owe their report, apart from those that findings block.
func addOutstandingReports(v *core.Visit, a *core.Agenda, year tx.Year, all []tx.EmissionProgress) {
	deadlineOf := reportDeadlines(v, year)
	var days []tx.Day
	for i := range all {
		due := deadlineOf(&all[i])
		if all[i].Next == "report" {
			due = all[i].Due
		}
		if due != 0 {
			days = append(days, due)
		}
	}
	if len(days) > 0 {
		t := v.Task(v.T("%v年度排放报告尚未提交", "Annual reports for %v are outstanding", year), v.Link("emissions", "year", year),
			v.T("%v，不含仅因问题未关闭而受阻的单位。", "%v, besides any that only findings block.", companyCount(v, len(days))),
			slices.Min(days))
		core.AddWaiting(v, a, t, text("待单位提交", "With the companies"), text("请予以督促。", "Follow them up now."))
	}
}

func companyCount(v *core.Visit, n int) string {
	return v.Count(n, "%v家单位", "1 company", "%v companies")
}

func findingsLink(v *core.Visit, company string, year tx.Year) page.Link {
	return page.Link{Text: v.T("查看问题", "See the findings"), Href: yearHomeLink(v, company, year)}
}

// linkToFindings leads from a refusal for open findings to the company's year.
func linkToFindings(v *core.Visit, m *page.Message, no *tx.Rejection, op *tx.Operation) {
	if no.Reason != tx.FindingOpen {
		return
	}
	message := form.Message(op)
	company := cmp.Or(signed.Get[string](message, "Entity"), signed.Get[string](message, "Origin"))
	if op.GetFileReport() != nil {
		company = cmp.Or(company, v.Self.Id)
	}
	if company != "" {
		m.Links = append(m.Links, findingsLink(v, company, signed.Get[tx.Year](message, "Year")))
	}
}
