package emissions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// listFindings lists a company's findings. If company is empty, it lists all that the desk may read.
func listFindings(v *core.Visit, year tx.Year, company string, onlyOpen bool) []tx.Finding {
	return core.List(v, domain.Emissions(v).ListFindings,
		&emissions.ListFindingsRequest{Year: year, Party: company, Open: onlyOpen},
		(*emissions.ListFindingsResponse).GetFindings)
}

func findingKey(f *tx.Finding) string { return fmt.Sprintf("%s/%d", f.Entity, f.Number) }

// answerBy is the last day to answer at the tier that a finding has reached.
func answerBy(f *tx.Finding) tx.Day {
	if i := int(f.CurrentTier - f.Tier); i >= 0 && i < len(f.Deadlines) {
		return f.Deadlines[i]
	}
	return 0
}

// answerDeadlines returns the deadline of each finding that has no answer yet.
func answerDeadlines(findings []tx.Finding) (days []tx.Day) {
	for _, f := range findings {
		if f.Answered == 0 {
			days = append(days, answerBy(&f))
		}
	}
	return days
}

func addOwnFindings(v *core.Visit, a *core.Agenda, company string, year tx.Year) {
	unanswered, answered, due := 0, 0, tx.Day(0)
	answer := v.Action("AnswerFinding", "Year", year, "Origin", mergedOrigin(v, company))
	for _, f := range listFindings(v, year, company, true) {
		if f.Answered != 0 {
			answered++
		} else if a.Begun("AnswerFinding", "Year", year, "Finding", f.Number) {
			v.AddBegun(a, v.Task(v.T("答复%[2]v年度第%[1]v号问题", "Answer finding %v for %v", f.Number, year), "", "", answerBy(&f)))
		} else {
			unanswered++
			if due == 0 || answerBy(&f) < due {
				due = answerBy(&f)
			}
		}
	}
	href := yearHomeLink(v, company, year)
	if unanswered > 0 {
		a.Todo = append(a.Todo, v.Task(v.T("答复%v年度的问题", "Answer the findings for %v", year), answer,
			v.T("待答复：%v项。", "Without an answer: %v.", unanswered), due))
	}
	if answered > 0 {
		a.Waiting = append(a.Waiting, v.Task(v.T("已答复的%v年度问题", "Answered findings for %v", year), href,
			v.T("待主管部门关闭：%v项。", "For the reviewer to close: %v.", answered), 0))
	}
}

// addFindings asks a reviewer to close a year's findings, by the first deadline that they block.
func addFindings(v *core.Visit, a *core.Agenda, year tx.Year, all []tx.EmissionProgress) {
	open := slices.DeleteFunc(listFindings(v, year, "", true), func(f tx.Finding) bool {
		return a.Begun("CloseFinding", "Year", year, "Entity", f.Entity, "Finding", f.Number)
	})
	href := v.Link("findings", "year", year)
	answered := len(open) - len(answerDeadlines(open))
	detail := v.T("未关闭%v项，其中已答复%v项。", "Open: %v. Of these, answered: %v.", len(open), answered)
	blocked, due := describeBlocked(v, all)
	switch {
	case len(open) > 0:
	case due != 0:
		href = v.Link("review")
		detail = v.T("问题的关闭尚待签名。", "The request to close them still lacks signatures.")
	default:
		return
	}
	a.Todo = append(a.Todo,
		v.Task(v.T("处理%v年度的问题", "Review the findings for %v", year), href, core.JoinSet("\n", detail, blocked), due))
}

func answerLink(v *core.Visit, f *tx.Finding) string {
	return v.Action("AnswerFinding", "Year", f.Year, "Finding", f.Number, "Origin", mergedOrigin(v, f.Entity))
}

// showAnswer puts the chosen finding above the form, or else all the open ones.
func showAnswer(f *core.Form) {
	f.Generate()
	company, year := enteredCompanyYear(f.Visit)
	f.Attempt(func() {
		open, chosen := listFindings(f.Visit, year, company, true), f.In.Values.Get("Finding")
		open = slices.DeleteFunc(open, func(x tx.Finding) bool { return chosen != "" && chosen != fmt.Sprint(x.Number) })
		if len(open) == 1 {
			f.Field("Finding").Value = fmt.Sprint(open[0].Number)
		}
		if len(open) > 0 {
			f.Page.Add(findingsTable(f.Visit, open, domain.Edition(f.Visit, year), false))
		}
	})
}

// findingsTable lists findings. With toPick, each row has a checkbox and names its company.
func findingsTable(v *core.Visit, all []tx.Finding, e *edition.Edition, toPick bool) *page.Table {
	t := v.Table(text("问题", "Findings"), text("编号|状态|内容|答复|答复期限", "Finding|Status|Text|Answer|Answer by"))
	t.Empty = v.T("规则检查或审核人员提出的问题在此列出。", "Findings that a rule or a reviewer raises appear here.")
	if v.Err != nil {
		return t
	}
	for _, f := range all {
		folder := fileref.FirmYear(f.Entity, f.Year)
		name, says := page.Cell{Text: v.T("第%v号", "No. %v", f.Number)}, page.Cell{Text: f.Text}
		if f.Month != 0 {
			name.Note = monthName(v, f.Facility, f.Month)
		}
		if toPick {
			name.Text, name.Pick = v.Name(f.Entity)+v.T("，", ", ")+name.Text, findingKey(&f)
			name.Account = f.Entity
		}
		if rule := e.Rule(f.Rule); rule != nil {
			says = page.Cell{Text: v.T(rule.Chinese, rule.English), Keywords: f.Rule}
		} else if file := f.ReviewerFile; file != nil {
			says.Links = domain.FileLinks(v, folder, *file)
			says.Links[0].Text = v.T("附件：%v", "Attached: %v", file.Name)
		}
		status := page.Tag(v.T("待答复", "Not answered"), page.Bad)
		answer, due := page.Cell{Text: f.Answer}, page.Cell{Text: page.None}
		switch {
		case f.Closed != 0:
			status = page.Tag(v.T("已关闭", "Closed"), page.Good)
			status.Note = f.Conclusion
		case f.Answered != 0:
			status = page.Tag(v.T("已答复", "Answered"), page.Waiting)
		default:
			due = v.DueCell(answerBy(&f))
			if v.Is(domain.Companies...) {
				answer = page.Cell{Text: v.T("答复", "Answer"), Href: answerLink(v, &f)}
			}
		}
		answer.Links = domain.FileLinks(v, folder, f.Files...)
		t.Row(name, status, says, answer, due)
	}
	return t
}

// namedFindings shows the findings that a draft closes or answers, with one table for each year.
func namedFindings(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	l, operations := signing.NewLookup(v, d), signing.Described(d)
	named := map[tx.Year][]tx.Finding{}
	for _, op := range operations[:min(len(operations), signing.MostForecast)] {
		o := op.GetCloseFinding()
		if a := op.GetAnswerFinding(); a != nil {
			o = &tx.CloseFinding{Entity: cmp.Or(a.Origin, l.Party), Year: a.Year, Finding: a.Finding}
		} else if o == nil {
			continue
		}
		all := core.Remembered(l, []any{o.Entity, o.Year},
			func() ([]tx.Finding, error) { return listFindings(l.Visit, o.Year, o.Entity, false), nil })
		if f := core.Find(all, func(f tx.Finding) bool { return f.Number == o.Finding }); f.Number != 0 {
			named[o.Year] = append(named[o.Year], f)
		}
	}
	for _, year := range slices.Sorted(maps.Keys(named)) {
		if e := domain.NamesOf(l).Edition(year); e != nil {
			t := findingsTable(l.Visit, named[year], e, false)
			for i, row := range t.Rows {
				row[0].Note = core.JoinNames(l.Account(named[year][i].Entity), row[0].Note)
				if answer := &row[3]; answer.Href != "" { // the link would point to this page's own form
					*answer = page.Cell{Text: page.None}
				}
			}
			t.Whole = true
			blocks = append(blocks, t)
		}
	}
	return blocks
}

func showFindings(v *core.Visit) *page.Page {
	year, years := chosenDataYear(v)
	p := &page.Page{Title: v.T("%v年度问题处理", "Findings for %v", year)}
	v.AddYearTabs(p, "findings", years, year)
	if v.MayAsk("RaiseFinding") {
		p.Add(page.Buttons{v.ActionLink("RaiseFinding", "Year", year)})
	}
	open := listFindings(v, year, "", true)
	if len(open) == 0 {
		p.Add(page.Paragraph(v.T("没有未关闭的问题。", "No finding is open.")))
		return p
	}
	p.Add(&page.Form{
		Action: v.Link("findings", "year", year), Table: findingsTable(v, open, domain.Edition(v, year), true),
		Fields:  []page.Field{{Name: "conclusion", Label: core.FieldLabel[tx.CloseFinding](v, "Text"), Control: page.Lines}},
		Buttons: []page.Button{{Label: v.T("关闭所选问题", "Close the selected")}},
	})
	return p
}

func submitFindings(v *core.Visit) {
	year, _ := chosenDataYear(v)
	conclusion := v.In.Prose("conclusion")
	var closings []any
	for _, f := range domain.Picked(v, listFindings(v, year, "", true), findingKey) {
		closings = append(closings, &tx.CloseFinding{Entity: f.Entity, Year: f.Year, Finding: f.Number, Text: conclusion})
	}
	signing.Propose(v, closings...)
}

func answeredFindingInput(v *core.Visit, open []tx.Finding) page.Field {
	return optionalChoice("finding", core.FieldLabel[tx.FileEvidence](v, "Finding"), v.T("无", "None"),
		findingOptions(v, open))
}

// findingOptions returns a choice for each finding. All must be of the same year.
func findingOptions(v *core.Visit, findings []tx.Finding) (all []page.Option) {
	if len(findings) == 0 {
		return nil
	}
	e := domain.Edition(v, findings[0].Year)
	if e == nil {
		return nil
	}
	for _, f := range findings {
		rule, where := e.Rule(f.Rule), f.Facility
		if f.Month != 0 {
			where = monthName(v, f.Facility, f.Month)
		}
		all = append(all, page.Option{Value: fmt.Sprint(f.Number),
			Label: v.T("第%v号%v：%.40s", "No. %v%v: %.80s", f.Number,
				v.Aside(where), cmp.Or(v.T(rule.GetChinese(), rule.GetEnglish()), f.Text))})
	}
	return all
}
