package desk

import (
	"cmp"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// standings are in the order in which an official should look at them.
var standings = []struct {
	tx.Standing
	name page.Text
	tone page.Tone
}{
	{tx.StandingLate, text("已逾期", "Overdue"), page.Bad},
	{tx.StandingShort, text("配额不足", "Short"), page.Bad},
	{tx.StandingNotApplied, text("未申请", "Not applied"), page.Waiting},
	{tx.StandingPartlyApplied, text("部分申请", "Partly applied"), page.Waiting},
	{tx.StandingApplied, text("待审核", "Applied"), ""},
	{tx.StandingCovered, text("已足额", "Fulfilled"), page.Good},
}

// standingOf returns a firm's place in standings.
func standingOf(r *tx.Risk) int {
	for i, s := range standings {
		if s.Standing == r.Standing {
			return i
		}
	}
	return 0
}

func (v *visit) standingCell(r *tx.Risk) page.Cell {
	s := standings[standingOf(r)]
	return page.Tag(s.name.In(v.Language), s.tone)
}

// riskSummary counts firms by what they still have to do.
type riskSummary struct {
	firms, fulfilled, applied, short int
	gap                              tx.Tonnes
}

func summarize(risks []tx.Risk) (s riskSummary) {
	for i := range risks {
		r := &risks[i]
		s.firms, s.gap = s.firms+1, s.gap+r.Gap
		switch {
		case r.Standing == tx.StandingCovered:
			s.fulfilled++
		case r.Covered+r.Submitted >= r.Due:
			s.applied++
		case r.Gap > 0:
			s.short++
		}
	}
	return s
}

func (s riskSummary) open() int { return s.firms - s.fulfilled - s.applied }

func (v *visit) riskFigures(year tx.Year, s riskSummary) page.Figures {
	due, _ := v.due(deadline(v.parameters(), year))
	short := page.Figure{Label: v.T("其中配额不足", "Of these, short"), Value: v.Show(s.short),
		Note: v.T("共缺%v", "by %v in total", s.gap)}
	if s.short > 0 {
		short.Tone = page.Bad
	}
	return page.Figures{
		{Label: v.T("%v年度已足额", "Fulfilled for %v", year), Value: v.Show(s.fulfilled),
			Note: v.T("共%v家", "of %v firms", s.firms)},
		{Label: v.T("待审核", "Waiting for a decision"), Value: v.Show(s.applied)},
		{Label: v.T("尚未足额申请", "Yet to apply in full"), Value: v.Show(s.open()), Note: due},
		short,
	}
}

func (v *visit) addFirmsAtRisk(a *agenda) {
	for _, year := range v.obligationYears() {
		s := summarize(v.risks(api.ListRisksRequest{Year: year, Region: v.self.Id}))
		if len(a.top) == 0 && s.firms > 0 {
			a.top = append(a.top, v.riskFigures(year, s))
		}
		if s.open() > 0 {
			a.todo = append(a.todo, v.task(v.T("督促%v年度清缴", "Follow up the surrenders for %v", year),
				v.link("firms", "year", year),
				v.T("尚未足额申请：%v家；其中配额不足：%v家。",
					"Firms yet to apply in full: %v. Of these, short: %v.", s.open(), s.short),
				deadline(v.parameters(), year)))
		}
	}
}

func showFirms(v *visit) *page.Page {
	years := v.obligationYears()
	year := v.chosenYear(append(years, v.head.Day.Year())[0])
	risks := v.risks(api.ListRisksRequest{Year: year, Region: v.ownRegion()})
	p := &page.Page{Title: v.T("履约情况", "Firms"),
		Lead: v.T("风险最高的单位排在最前。", "The firms that are most at risk come first.")}
	v.addYearTabs(p, "firms", years, year)
	p.Add(v.riskFigures(year, summarize(risks)))
	slices.SortStableFunc(risks, func(a, b tx.Risk) int {
		return cmp.Or(standingOf(&a)-standingOf(&b), cmp.Compare(b.Gap, a.Gap), cmp.Compare(b.Due-b.Covered, a.Due-a.Covered))
	})
	t := v.table(text("重点排放单位（吨）", "Obligations (tonnes)"),
		text("单位|状态|缺口|应清缴|已清缴|待审核|可用配额", "Firm|Status|Short by|Due|Surrendered|Applied for|Usable"))
	var sum tx.Risk
	for i := range risks {
		r := &risks[i]
		firm := page.Cell{Text: v.name(r.Entity), Note: r.Entity, Href: v.link("firms/"+url.PathEscape(r.Entity), "year", year)}
		t.Row(firm, v.standingCell(r), r.Gap, r.Due, r.Covered, r.Submitted, r.Usable)
		sum.Gap, sum.Due, sum.Covered = sum.Gap+r.Gap, sum.Due+r.Due, sum.Covered+r.Covered
		sum.Submitted, sum.Usable = sum.Submitted+r.Submitted, sum.Usable+r.Usable
	}
	t.Total(v.T("合计", "Total"), "", sum.Gap, sum.Due, sum.Covered, sum.Submitted, sum.Usable)
	p.Add(v.downloadable("firms", t))
	return p
}

func showFirm(v *visit) *page.Page {
	id, year := v.r.PathValue("firm"), v.chosenYear(append(v.obligationYears(), v.head.Day.Year())[0])
	out, err := v.desk.client.GetParty(v.ctx, &api.GetPartyRequest{Id: id})
	v.fail(err)
	risks := v.risks(api.ListRisksRequest{Year: year, Entity: id})
	if len(risks) == 0 {
		return v.notFound()
	}
	firm, r := &out.Party, &risks[0]
	due := v.nextDeadline(id, year, r.Due-r.Covered, deadline(v.parameters(), year))
	if v.in.Values.Has("letter") {
		return v.reminder(firm, r, year, due)
	}
	gap := page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(r.Gap)}
	if r.Gap > 0 {
		gap.Tone = page.Bad
	}
	dueText, _ := v.due(due)
	facts := page.Facts{
		{Label: v.T("状态", "Status"), Value: v.standingCell(r).Text},
		{Label: v.T("统一社会信用代码", "Unified social credit code"), Value: firm.USCC},
		{Label: v.T("行业", "Sector"), Value: capitalize(form.Name(v.Language, firm.Sector))},
		{Label: v.T("联系方式", "Contact"), Value: cmp.Or(firm.Contact, page.None)},
		{Label: v.T("可用于抵销的CCER", "CCER that can be offset"), Value: v.Show(r.Reductions)},
	}
	if fine := v.fineRange(id, year); fine != "" {
		facts = append(facts, page.Fact{Label: v.T("未清缴的罚款幅度", "Range of the fine if it does not surrender"),
			Value: fine})
	}
	p := &page.Page{Caption: v.T("%v年度履约情况", "Compliance for %v", year), Title: firm.Name}
	p.Add(page.Figures{
		{Label: v.T("应清缴", "Due"), Value: v.Show(r.Due), Note: dueText},
		{Label: v.T("已清缴", "Surrendered"), Value: v.Show(r.Covered),
			Note: v.T("另有%v待审核", "%v more wait for approval", r.Submitted)},
		{Label: v.T("可用配额", "Usable allowances"), Value: v.Show(r.Usable)},
		gap,
	}, facts, v.holdingsTable(id))
	p.Add(v.correctionNotes(id, year)...)
	if v.is(tx.RegionDepartment) && r.Standing != tx.StandingCovered {
		p.Add(page.Buttons{
			{Text: v.T("生成提醒函", "Write a reminder"),
				Href: v.link("firms/"+url.PathEscape(id), "year", year, "letter", 1), Primary: true},
			v.actionLink("RecordEnforcement", "Entity", id, "Year", year),
			v.actionLink("RecordDeduction", "Entity", id, "Year", year),
		})
	}
	return p
}

// fineRange is empty if the firm owes nothing, or the ledger does not know the price that the fine follows.
func (v *visit) fineRange(firm string, year tx.Year) string {
	out, err := v.desk.client.GetPenalty(v.ctx, &api.GetPenaltyRequest{Entity: firm, Year: year})
	if v.failUnlessMissing(err); out.GetPenalty().MonthTonnes == 0 {
		return ""
	}
	return v.T("%v至%v", "%v to %v", out.Penalty.Least, out.Penalty.Most)
}

// reminder is a letter to print. It is not recorded on the ledger.
func (v *visit) reminder(firm *tx.Party, r *tx.Risk, year tx.Year, due tx.Day) *page.Page {
	p := &page.Page{Caption: v.self.Name,
		Title: v.T("关于%v年度配额清缴的提醒函", "Reminder: surrender of allowances for %v", year)}
	body := v.T("截至%v，你单位%v年度应清缴配额%v，已清缴%v，待审核%v，尚有%v未申请清缴。",
		"As of %v, your obligation for %v is %v. You have surrendered %v and applied to surrender %v, which leaves %v.",
		v.head.Day, year, r.Due, r.Covered, r.Submitted, max(0, r.Due-r.Covered-r.Submitted))
	if r.Gap > 0 {
		body += v.T("你单位现有配额不足，缺口为%v。", " Your allowances fall short by %v.", r.Gap)
	}
	if due != 0 {
		body += v.T("清缴期限为%v。", " The deadline is %v.", due)
	}
	for _, d := range v.obligationDetails(firm.Id, year) {
		for _, line := range v.correctionWords().Detail(d) {
			body += "\n" + line
		}
	}
	p.Add(page.Paragraph(v.T("%v：", "To %v", firm.Name)), page.Paragraph(body),
		page.Paragraph(v.T("请尽快足额清缴。未按规定清缴的，将依照《碳排放权交易管理暂行条例》第二十四条处理。",
			"Please surrender the rest without delay. Article 24 of the Interim Regulations on Carbon Emissions Trading applies to firms that do not.")),
		page.Paragraph(v.self.Name+"\n"+v.Show(v.head.Day)), page.PrintButton{})
	return p
}

func companyScreens() []*screen {
	return []*screen{
		{path: "firms", menu: text("履约情况", "Firms"), roles: supervisors, show: showFirms},
		{path: "firms/{firm}", roles: supervisors, show: showFirm},
	}
}
