package compliance

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

// showCompany shows the page of a company, or of any other account.
func showCompany(v *core.Visit) *page.Page {
	out, err := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: v.Request.PathValue("firm")})
	v.Fail(err)
	if err != nil {
		return nil
	}
	a, year := &out.Party, v.Head.Day.Year()-1
	var obligations []tx.Obligation
	if a.Role == tx.KeyEmittingEntity {
		obligations = listObligations(v, a)
	}
	var years []tx.Year
	for _, o := range obligations {
		years = append(years, o.Year)
	}
	year = v.ChosenYear(cmp.Or(currentYear(v, years), year))
	risk, due := riskOf(v, a, year)
	if v.In.Values.Has("letter") {
		if risk == nil || !v.Is(domain.Supervisors...) {
			return v.NotFound()
		}
		return reminderPage(v, a, year, due)
	}
	p := &page.Page{Caption: v.Label(a.Role), Title: cmp.Or(a.Name, a.Id)}
	p.Add(accountFacts(v, a))
	if v.Is(domain.StatementReaders...) {
		p.Add(page.Buttons{{Text: v.T("对账单", "Statement"), Href: v.Link(domain.CompanyStatementPath(a.Id))}})
	}
	if risk != nil {
		addCompliance(v, p, risk, year, due)
	}
	if links := companyActions(v, a, year); len(links) > 0 {
		p.Add(&page.Directory{Title: v.T("相关业务", "Actions"), Links: links})
	}
	if len(obligations) > 0 {
		p.Add(obligationsTable(v, a, obligations))
	}
	for _, add := range v.Catalog.AccountPage {
		add(v, p, a, year)
	}
	return p
}

// riskOf returns a company's risk and deadline for a year. The risk is nil without an obligation or the right to read.
func riskOf(v *core.Visit, a *tx.Party, year tx.Year) (*tx.Risk, tx.Day) {
	if a.Role != tx.KeyEmittingEntity || !domain.ReadsHoldingsOf(v, a) {
		return nil, 0
	}
	risks := listRisks(v, api.ListRisksRequest{Year: year, Entity: a.Id})
	if len(risks) == 0 {
		return nil, 0
	}
	r := &risks[0]
	return r, nextDeadline(v, a.Id, year, r.Due-r.Covered, domain.Deadline(domain.Parameters(v), year))
}

func accountFacts(v *core.Visit, a *tx.Party) page.Facts {
	return slices.DeleteFunc(page.Facts{
		{Label: v.Label(term.AccountID), Value: a.Id},
		{Label: v.T("账户状态", "Account status"), Value: domain.AccountState(v, a).Text},
		{Label: v.T("承继单位", "Successor"), Value: v.Name(a.Successor)},
		{Label: v.Label(term.CreditCode), Value: a.USCC},
		{Label: v.Label(term.Province), Value: v.Name(a.Region)},
		{Label: v.Label(term.Sector), Value: v.Category(core.SectorsOf(a)...).Text},
		{Label: v.T("联系方式", "Contact"), Value: a.Contact},
	}, func(f page.Fact) bool { return f.Value == "" })
}

func addCompliance(v *core.Visit, p *page.Page, r *tx.Risk, year tx.Year, due tx.Day) {
	gap := page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(r.Gap)}
	if r.Gap > 0 {
		gap.Tone = page.Bad
	}
	dueText, _ := v.Due(due)
	facts := page.Facts{
		{Label: v.Label(term.Status), Value: v.Label(r.Standing)},
		{Label: v.T("可用于抵销的CCER", "CCER that can be offset"), Value: v.Show(r.Reductions)},
	}
	if v.Is(domain.Supervisors...) && awaitingRelease(v, v.Account(r.Entity).Region, year, []tx.Risk{*r})[r.Entity] {
		facts[0].Value += v.Aside(v.Show(heldStatus))
	} else if fine := fineRange(v, r.Entity, year); fine != "" {
		facts = append(facts, page.Fact{Label: v.T("未清缴的罚款幅度", "Range of the fine if it does not surrender"), Value: fine})
	}
	p.Add(page.Heading(v.T("%v年度履约情况", "Compliance for %v", year)), page.Figures{
		{Label: v.T("应清缴", "Due"), Value: v.Show(r.Due), Note: dueText},
		{Label: v.T("已清缴", "Surrendered"), Value: v.Show(r.Covered),
			Note: v.T("另有%v待审核", "%v more wait for approval", r.Submitted)},
		{Label: v.T("可用配额", "Usable allowances"), Value: v.Show(r.Usable)},
		gap,
	}, facts)
	p.Add(correctionNotes(v, r.Entity, year)...)
	if v.Is(tx.RegionDepartment) && r.Standing != tx.StandingCovered {
		p.Add(page.Buttons{{Text: v.T("生成提醒函", "Write a reminder"), Href: v.CompanyLink(r.Entity, "year", year, "letter", 1),
			Primary: true}})
	}
}

func obligationsTable(v *core.Visit, a *tx.Party, all []tx.Obligation) *page.Table {
	t := v.Table(text("各年度清缴（吨）", "Obligations (tonnes)"),
		text("年度|状态|应清缴|已清缴", "Year|Status|Due|Surrendered"))
	t.Empty = v.T("省级主管部门核定应清缴量后在此列出。", "A year appears once the province sets its obligation.")
	corrects := a.Region == v.Self.Id && v.MayAsk("CorrectEmissions")
	if corrects {
		t.Columns = append(t.Columns, v.T("办理", "Action"))
	}
	for _, o := range all {
		year := page.Link{Text: v.Show(o.Year)}
		if domain.ReadsHoldingsOf(v, a) {
			year.Href = v.CompanyLink(a.Id, "year", o.Year)
		}
		row := []any{year, v.Category(o.State), o.Due, domain.Covered(&o)}
		if corrects {
			row = append(row, domain.CorrectLink(v, "emissions", a.Id, "party", a.Id, "year", o.Year))
		}
		t.Row(row...)
	}
	return t
}

// companyActions links to an account's other pages, and to the forms of the reader's role with the account filled in.
func companyActions(v *core.Visit, a *tx.Party, year tx.Year) (links []page.Link) {
	if a.Role == tx.RegionDepartment && domain.ReadsAllOf(v, a) {
		links = append(links, page.Link{Text: v.T("该省份的单位", "The province's companies"), Href: v.Link("firms", "province", a.Id)})
	}
	if a.Role == tx.KeyEmittingEntity && v.Is(core.With(domain.Reviewers, tx.Auditor)...) && domain.ReadsHoldingsOf(v, a) &&
		v.Head.ProtocolVersion > 1 {
		links = append(links, page.Link{Text: v.T("排放数据", "Emissions"), Href: v.Link("emissions/firm/" + url.PathEscape(a.Id))})
	}
	opener := v.Is(state.Openers(a.Role)...)
	readsProof := opener || a.Id == v.Self.Id || v.Is(tx.Ministry, tx.Auditor)
	if readsProof && v.Config.Documents != nil && v.Head.ProtocolVersion >= domain.ProofSince {
		links = append(links, page.Link{Text: v.T("开户证明材料", "Proof for the opening"), Href: v.Link("files/accounts/" + a.Id)})
	}
	otherProvince := v.Is(tx.RegionDepartment) && a.Role == tx.KeyEmittingEntity && a.Region != v.Self.Id
	if a.ClosedHeight != 0 || otherProvince || v.Is(domain.Holders...) {
		return links
	}
	rules := v.OwnRules()
	linkOf := func(r state.Rule) core.AccountLink { return v.Catalog.Action(r.Operation).FromAccount }
	slices.SortStableFunc(rules, func(a, b state.Rule) int { return linkOf(a).Order - linkOf(b).Order })
	for _, r := range rules {
		l := linkOf(r)
		if l.Field != "" && (l.Accounts == nil && opener || l.Accounts != nil && l.Accounts(v, a)) {
			links = append(links, v.ActionLink(r.Operation, l.Field, a.Id, "Year", year))
		}
	}
	return links
}

// fineRange formats the possible fine. It is empty if the company owes nothing, or the reference price is unknown.
func fineRange(v *core.Visit, company string, year tx.Year) string {
	out, err := v.Client.GetPenalty(v.Ctx, &api.GetPenaltyRequest{Entity: company, Year: year})
	v.FailUnlessMissing(err)
	if out.GetPenalty().MonthTonnes == 0 {
		return ""
	}
	return v.T("%v至%v", "%v to %v", out.Penalty.Least, out.Penalty.Most)
}

// reminderPage returns a letter to print. It is not recorded on the ledger.
func reminderPage(v *core.Visit, company *tx.Party, year tx.Year, due tx.Day) *page.Page {
	p := &page.Page{Title: v.T("关于%v年度配额清缴的提醒函", "Reminder: surrender of allowances for %v", year)}
	at := readOutlook(v, company, listObligations(v, company)).of(year)
	body := reminderText(v, at)
	if due != 0 {
		body += v.T("清缴期限为%v。", " The deadline is %v.", due)
	}
	for _, d := range obligationDetails(v, company.Id, year) {
		for _, line := range domain.CorrectionTexts(v).Detail(d) {
			body += "\n" + line
		}
	}
	p.Add(page.Paragraph(v.T("%v：", "To %v", company.Name)), page.Paragraph(body), page.Paragraph(reminderDemand(v, at)),
		page.Paragraph(v.Self.Name+"\n"+v.Show(v.Head.Day)))
	p.AsDocument(page.Imprint{Issuer: v.Self.Name, Date: v.Show(v.Head.Day)})
	return p
}

// reminderText states a company's position for its province's letter.
func reminderText(v *core.Visit, p *position) string {
	if p == nil {
		return ""
	}
	all := []string{v.T("截至%v，你单位%v年度应清缴配额%v，已清缴%v，待审核%v，尚有%v未申请清缴。",
		"As of %v, your obligation for %v is %v. You have surrendered %v and applied to surrender %v, which leaves %v.",
		v.Head.Day, p.Year, p.Due, domain.Covered(&p.Obligation), p.Submitted, p.Tonnes)}
	for _, s := range sourceAdvice {
		if tonnes := p.From[s.source]; tonnes > 0 {
			all = append(all, v.T("其中有%v。", "That includes %v.", s.name.In(v.Language, tonnes)))
		}
	}
	switch {
	case p.ToBuy() == 0:
	case p.allocationUnknown:
		all = append(all, v.T("该年度配额尚待核定发放，发放前尚差%v。",
			"The year's final allocation is still to come. Until then, %v are not covered.", p.ToBuy()))
	default:
		all = append(all, v.T("你单位现有配额不足，缺口为%v（不含尚未交收的买入）。",
			"Your allowances fall short by %v, not counting purchases that are not settled.", p.ToBuy()))
	}
	return strings.TrimSpace(v.JoinSentences(append(all, notCounted(v, p))...))
}

// reminderDemand warns of a penalty only for the tonnes that no authority has yet to issue, release or approve.
func reminderDemand(v *core.Visit, p *position) string {
	demand := v.T("请尽快足额清缴。"+
		"未按规定清缴的，将依照《碳排放权交易管理暂行条例》第二十四条处理。",
		"Please surrender the rest without delay. "+
			"Article 24 of the Interim Regulations on Carbon Emissions Trading applies to companies that do not.")
	if p == nil || p.awaited() == 0 {
		return demand
	}
	awaited := v.T("上述配额中有%v尚待主管部门和注册登记机构办理，请在到账后及时清缴。",
		"Of these allowances, %v wait for the province and the registry. Please surrender them once they arrive.", p.awaited())
	if p.awaited() >= p.Tonnes {
		return awaited
	}
	return awaited + v.T("其余部分", " ") + demand
}

// correctionNotes explains a company's supplements, credit and cuts of a year. Year 0 selects those that still matter.
func correctionNotes(v *core.Visit, company string, year tx.Year) []page.Block {
	if !domain.HasCorrections(v) {
		return nil
	}
	m, texts := &page.Message{Title: v.T("更正与核减", "Corrections and cuts")}, domain.CorrectionTexts(v)
	for _, d := range obligationDetails(v, company, year) {
		open := slices.ContainsFunc(d.Supplements, func(s tx.Supplement) bool { return s.Open > 0 })
		if open {
			m.Tone = page.Waiting
		}
		if open || year != 0 {
			m.Lines = append(m.Lines, texts.Detail(d)...)
		}
	}
	credit, err := corrected.Credit(v.Ctx, v.Client, company)
	v.Fail(err)
	if credit > 0 {
		m.Lines = append(m.Lines, texts.Credit(credit))
	}
	cuts, err := corrected.Cuts(v.Ctx, v.Client, company, year)
	v.Fail(err)
	for _, c := range cuts {
		if year != 0 || c.Year >= v.Head.Day.Year()-1 {
			m.Lines = append(m.Lines, texts.Cut(c))
		}
	}
	if m.Lines == nil {
		return nil
	}
	if company == v.Self.Id {
		m.Links = []page.Link{{Text: v.T("查看文号和理由", "See the documents and reasons"), Href: v.Link("account/corrections")}}
	}
	return []page.Block{m}
}
