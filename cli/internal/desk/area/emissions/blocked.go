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
func blockedStep(v *core.Visit, p *tx.EmissionProgress) (name page.Text, due tx.Day) {
	if p.Next != "findings" {
		return name, 0
	}
	if p.Stale != "finding-open" {
		return text("年度排放报告", "the annual report"), p.Due
	}
	// The progress has the deadline of the confirmation even if the finding was raised after that.
	record, err := queryYear(v, p.Enrolment.Entity, p.Enrolment.Year)
	v.Fail(err)
	if last := len(record.Verifications) - 1; last >= 0 && record.Verifications[last].Confirmed != 0 {
		return name, 0
	}
	return text("核查结果确认", "the confirmation of the verified emissions"), p.Due
}

// describeBlocked has a line for each step and deadline that findings block, the earliest first, and returns that day.
func describeBlocked(v *core.Visit, all []tx.EmissionProgress) (lines string, first tx.Day) {
	type step struct {
		name page.Text
		due  tx.Day
	}
	companies := map[step][]string{}
	for i := range all {
		if name, due := blockedStep(v, &all[i]); due != 0 {
			companies[step{name, due}] = append(companies[step{name, due}], all[i].Enrolment.Entity)
		}
	}
	byDue := func(a, b step) int { return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.name.EN, b.name.EN)) }
	var described []string
	for _, s := range slices.SortedFunc(maps.Keys(companies), byDue) {
		whose := v.Count(len(companies[s]), "%v家单位", "1 company", "%v companies")
		line := v.T("%[2]v的%[1]v因此无法办理。", "They block %v of %v.", s.name, whose)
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

// addHeldUpStep keeps a company's next deadline on its home page while the step waits for others.
func addHeldUpStep(v *core.Visit, a *core.Agenda, p *tx.EmissionProgress) {
	company, year := p.Enrolment.Entity, p.Enrolment.Year
	href := yearHomeLink(v, company, year)
	if s := domain.StepOf(p.Next); s.By != tx.RoleUnspecified && !v.Is(s.By) && p.Due != 0 {
		a.Waiting = append(a.Waiting, v.Task(v.T("%[2]v年度：%[1]v", "%v for %v", s.Name, year), href,
			v.T("由%v办理。", "This is a task of the %v.", v.Term(s.By)), p.Due))
	}
	name, due := blockedStep(v, p)
	if due == 0 {
		return
	}
	t := v.Task(v.T("%[2]v年度：问题未关闭，%[1]v无法办理", "Open findings block %v for %v", name, year), href,
		v.T("期限不因此顺延。", "The deadline still applies."), due)
	core.AddWaiting(v, a, t, text("待问题关闭", "Blocked"),
		text("答复后请立即联系主管部门关闭问题。", "Once they are answered, ask the reviewer to close them now."))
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
