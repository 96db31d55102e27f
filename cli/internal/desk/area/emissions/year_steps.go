package emissions

import (
	"math/bits"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// monthsDue counts the months of all facilities that have ended. The ledger's count includes those still to come.
func monthsDue(v *core.Visit, y *tx.EmissionYear) uint32 {
	due, year := y.Progress.MonthsDue, y.Progress.Enrolment.Year
	ended := max(0, 12*int(v.Head.Day.Year()-year)+int(v.Head.Day/100%100)-1)
	calendar := edition.Edition{Content: &tx.EditionContent{Year: year}}
	for i := range y.Facilities {
		months := calendar.MonthsDue(&y.Facilities[i])
		if i < len(y.Months) { // from protocol version 3 on; it also reflects transfers
			months = y.Months[i].Due
		}
		due -= uint32(bits.OnesCount32(months >> ended))
	}
	return due
}

// awaitsMonthEnd reports whether the next step is to file a month that is not over yet.
func awaitsMonthEnd(v *core.Visit, y *tx.EmissionYear) bool {
	return y.Progress.Next == "evidence" && y.Progress.MonthsFiled >= monthsDue(v, y)
}

// stageOfStep maps the ledger's next step to its position among the milestones.
var stageOfStep = map[string]int{
	"facilities": 0, "plan": 0, "evidence": 1, "findings": 2, "report": 2, "commission": 3, "verification": 3,
	"confirmation": 4, "objection": 4, "obligation": 5, "allocation": 5, "adjustment": 5, "release": 5, "done": 6,
}

// yearMilestones shows how far a year has come. Each stage links to the reader's actions, except the primary one.
func yearMilestones(v *core.Visit, y *tx.EmissionYear, primary page.Link) page.Block {
	p := &y.Progress
	stage, running := stageOfStep[p.Next]
	switch {
	case p.Next == "edition":
		return &page.Message{Title: v.T("已列入本年度名录。生态环境部发布核算规则后即可申报。",
			"The company is enrolled. It can start filing once the ministry has published the year's rules.")}
	case !running:
		return &page.Message{Title: stepLink(v, p).Text}
	case p.Next == "findings" && p.Stale == "finding-open":
		stage = stageOfStep["confirmation"]
	}
	company, province := v.Label(tx.KeyEmittingEntity), v.Label(tx.RegionDepartment)
	all := page.Milestones{
		{Title: v.T("设施与方案", "Facilities and plan"), Who: company},
		{Title: v.T("月度存证", "Monthly evidence"), Who: company},
		{Title: v.T("年度报告", "Annual report"), Who: company},
		{Title: v.T("核查", "Verification"), Who: v.Label(tx.VerificationBody)},
		{Title: v.T("确认", "Confirmation"), Who: province},
		{Title: v.T("配额分配", "Allocation"), Who: province},
	}
	for i, links := range stageLinks(v, y) {
		m := &all[i]
		m.Current = i == stage
		m.Links = slices.DeleteFunc(links, func(l page.Link) bool { return l.Href == primary.Href })
		switch {
		case i < stage:
			m.Status, m.Tone = v.T("已完成", "Done"), page.Good
		case i > stage && i == stageOfStep["report"]:
			m.Status = v.T("全年各月存证后开放", "Opens once the whole year is filed")
		case i > stage:
			m.Status = v.T("后续环节", "To come")
		case awaitsMonthEnd(v, y):
			m.Status = v.T("暂无应存证的月份，月份结束后方可填写", "No month is due. The next opens when it is over.")
		default:
			m.Status, m.Tone = v.Due(p.Due)
			m.Status = strings.TrimSpace(v.T("下一步：%v\n%v", "Next: %v\n%v", domain.StepOf(p.Next).Name, m.Status))
			if p.Next == "commission" {
				m.Who = province
			}
		}
	}
	return all
}

// stageLinks returns the actions that the desk's role can take on a company's year, by milestone.
func stageLinks(v *core.Visit, y *tx.EmissionYear) (links [6][]page.Link) {
	company, year, facility := y.Progress.Enrolment.Entity, y.Progress.Enrolment.Year, v.In.Values.Get("facility")
	add := func(step string, possible bool, more ...page.Link) {
		if possible {
			links[stageOfStep[step]] = more
		}
	}
	filing := func(id string) page.Link { return filingLink(v, id, year, "origin", mergedOrigin(v, company)) }
	switch binding := confirmedOf(y); {
	case v.Is(domain.Companies...):
		add("plan", true, filing("facilities"), filing("plan"))
		add("evidence", y.Plan != nil, filingGridLink(v, company, year, "facility", facility), filing("evidence"))
		add("report", y.Plan != nil && y.Progress.MonthsFiled == y.Progress.MonthsDue, filing("report"))
		add("objection", binding != nil && binding.Objection == nil,
			v.ActionLink("FileObjection", "Year", year, "Origin", mergedOrigin(v, company)))
	case v.Is(domain.Reviewers...):
		add("evidence", true, v.ActionLink("RaiseFinding", "Entity", company, "Year", year))
		add("commission", binding != nil && v.Is(domain.StepOf("commission").By), page.Link{
			Text: v.T("委托重新核查", "Commission a new verification"),
			Href: v.Action("CommissionBody", "Entity", company, "Year", year)})
	case y.Progress.Enrolment.Body == v.Self.Id:
		add("verification", y.Report != nil, page.Link{Text: v.T("核查并更正数据", "Verify and correct the values"),
			Href: v.Action("SubmitVerification", "Entity", company, "Year", year, "facility", facility)})
	}
	return links
}

// primaryAction returns the reader's next action on a year. It has no address if there is nothing to do.
func primaryAction(v *core.Visit, y *tx.EmissionYear) page.Link {
	next, year := stepLink(v, &y.Progress), y.Progress.Enrolment.Year
	if y.Progress.Next == "evidence" {
		next.Text = filingGridLink(v, "", year).Text
	}
	switch {
	case next.Href != "" && !awaitsMonthEnd(v, y):
		return next
	case y.Progress.FindingsOpen > 0 && v.Is(domain.Reviewers...):
		return page.Link{Text: v.T("处理问题", "Review the findings"), Href: v.Link("findings", "year", year), Primary: true}
	case y.Progress.FindingsOpen > 0 && v.Is(domain.Companies...):
		for _, f := range listFindings(v, year, y.Progress.Enrolment.Entity, true) {
			if f.Answered == 0 {
				return page.Link{Text: v.T("答复问题", "Answer the findings"), Href: answerLink(v, &f), Primary: true}
			}
		}
	}
	return page.Link{}
}
