package desk

import (
	"cmp"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/state"
	"carbonledger/tx"
)

// readsAllOf reports whether the desk's role may read every record of an account. The node enforces this (see
// docs/reference/read-access.md). The page only avoids asking for what would be refused.
func (v *visit) readsAllOf(a *tx.Party) bool {
	return a.Id == v.self.Id || v.is(tx.Registry, tx.Ministry, tx.Auditor)
}

// readsHoldingsOf is readsAllOf for holdings, applications and shortfalls, which a company's province reads too.
func (v *visit) readsHoldingsOf(a *tx.Party) bool {
	return v.readsAllOf(a) || a.Role == tx.KeyEmittingEntity && a.Region == v.self.Id
}

// showCompany is the page of a company, or of any other account.
func showCompany(v *visit) *page.Page {
	out, err := v.client.GetParty(v.ctx, &api.GetPartyRequest{Id: v.r.PathValue("firm")})
	if v.fail(err); err != nil {
		return nil
	}
	a, year := &out.Party, v.head.Day.Year()-1
	var obligations []tx.Obligation
	if a.Role == tx.KeyEmittingEntity {
		obligations = v.obligations(a)
	}
	if len(obligations) > 0 {
		year = obligations[0].Year
	}
	year = v.chosenYear(year)
	risk, due := v.riskOf(a, year)
	if v.in.Values.Has("letter") {
		if risk == nil || !v.is(supervisors...) {
			return v.notFound()
		}
		return v.reminder(a, year, due)
	}
	p := &page.Page{Caption: v.Label(a.Role), Title: cmp.Or(a.Name, a.Id)}
	p.Add(v.accountFacts(a))
	if v.is(statementReaders...) {
		p.Add(page.Buttons{{Text: v.T("对账单", "Statement"), Href: v.link(companyStatementPath(a.Id))}})
	}
	if risk != nil {
		v.addCompliance(p, risk, year, due)
	}
	if links := v.companyActions(a, year); len(links) > 0 {
		p.Add(&page.Directory{Title: v.T("相关业务", "Actions"), Links: links})
	}
	if len(obligations) > 0 {
		p.Add(v.obligationsTable(a, obligations))
	}
	for _, add := range v.catalog.AccountPage {
		add(v, p, a, year)
	}
	return p
}

// riskOf returns how a company stands for a year, and its deadline. It is nil without an obligation or the right to read.
func (v *visit) riskOf(a *tx.Party, year tx.Year) (*tx.Risk, tx.Day) {
	if a.Role != tx.KeyEmittingEntity || !v.readsHoldingsOf(a) {
		return nil, 0
	}
	risks := v.risks(api.ListRisksRequest{Year: year, Entity: a.Id})
	if len(risks) == 0 {
		return nil, 0
	}
	r := &risks[0]
	return r, v.nextDeadline(a.Id, year, r.Due-r.Covered, deadline(v.parameters(), year))
}

func (v *visit) accountFacts(a *tx.Party) page.Facts {
	return slices.DeleteFunc(page.Facts{
		{Label: v.Label(term.AccountID), Value: a.Id},
		{Label: v.T("账户状态", "Account status"), Value: v.accountState(a).Text},
		{Label: v.T("承继单位", "Successor"), Value: v.name(a.Successor)},
		{Label: v.Label(term.CreditCode), Value: a.USCC},
		{Label: v.Label(term.Province), Value: v.name(a.Region)},
		{Label: v.Label(term.Sector), Value: v.category(sectorsOf(a)...).Text},
		{Label: v.T("联系方式", "Contact"), Value: a.Contact},
	}, func(f page.Fact) bool { return f.Value == "" })
}

func (v *visit) addCompliance(p *page.Page, r *tx.Risk, year tx.Year, due tx.Day) {
	gap := page.Figure{Label: v.T("缺口", "Short by"), Value: v.Show(r.Gap)}
	if r.Gap > 0 {
		gap.Tone = page.Bad
	}
	dueText, _ := v.due(due)
	facts := page.Facts{
		{Label: v.Label(term.Status), Value: v.Label(r.Standing)},
		{Label: v.T("可用于抵销的CCER", "CCER that can be offset"), Value: v.Show(r.Reductions)},
	}
	if v.is(supervisors...) && v.awaitingRelease(v.account(r.Entity).region, year, []tx.Risk{*r})[r.Entity] {
		facts[0].Value += v.aside(v.Show(heldStatus))
	} else if fine := v.fineRange(r.Entity, year); fine != "" {
		facts = append(facts, page.Fact{Label: v.T("未清缴的罚款幅度", "Range of the fine if it does not surrender"), Value: fine})
	}
	p.Add(page.Heading(v.T("%v年度履约情况", "Compliance for %v", year)), page.Figures{
		{Label: v.T("应清缴", "Due"), Value: v.Show(r.Due), Note: dueText},
		{Label: v.T("已清缴", "Surrendered"), Value: v.Show(r.Covered),
			Note: v.T("另有%v待审核", "%v more wait for approval", r.Submitted)},
		{Label: v.T("可用配额", "Usable allowances"), Value: v.Show(r.Usable)},
		gap,
	}, facts)
	p.Add(v.correctionNotes(r.Entity, year)...)
	if v.is(tx.RegionDepartment) && r.Standing != tx.StandingCovered {
		p.Add(page.Buttons{{Text: v.T("生成提醒函", "Write a reminder"), Href: v.companyLink(r.Entity, "year", year, "letter", 1),
			Primary: true}})
	}
}

func (v *visit) obligationsTable(a *tx.Party, all []tx.Obligation) *page.Table {
	t := v.table(text("各年度清缴（吨）", "Obligations (tonnes)"),
		text("年度|状态|应清缴|已清缴", "Year|Status|Due|Surrendered"))
	corrects := a.Region == v.self.Id && v.mayAsk("CorrectEmissions")
	if corrects {
		t.Columns = append(t.Columns, v.T("办理", "Action"))
	}
	for _, o := range all {
		year := page.Link{Text: v.Show(o.Year)}
		if v.readsHoldingsOf(a) {
			year.Href = v.companyLink(a.Id, "year", o.Year)
		}
		row := []any{year, v.category(o.State), o.Due, covered(&o)}
		if corrects {
			row = append(row, v.correctLink("emissions", a.Id, entryScope{party: a.Id, year: o.Year}))
		}
		t.Row(row...)
	}
	return t
}

// addAssets adds as much of an account's money, allowances, CCER and applications as the reader may see.
func (v *visit) addAssets(p *page.Page, a *tx.Party, _ tx.Year) {
	holder, trader := slices.Contains(holders, a.Role), slices.Contains(traders, a.Role)
	if holder && (v.readsAllOf(a) || v.is(tx.SettlementBank)) {
		m := append(v.money(a.Id), tx.Money{})[0]
		p.Add(page.Heading(v.T("资金", "Money")), v.moneyFigures(m, v.readsAllOf(a)))
	}
	if v.readsHoldingsOf(a) {
		if t := v.holdingsTable(a.Id); trader || len(t.Rows) > 0 {
			p.Add(t, v.applicationsTable(a.Id))
		}
	} else if trader && v.is(tx.Exchange) {
		t := v.table(text("配额（吨）", "Allowances (tonnes)"),
			text("品种|交易持仓|卖出锁定", "Vintage|Trading holding|Locked for sales"))
		for _, h := range v.holdings(a.Id) {
			t.Row(h.Instrument, h.TradingAvailable, h.Locked)
		}
		p.Add(t)
	}
	if holder && (v.readsHoldingsOf(a) || v.is(tx.CCERRegistry, tx.CCERExchange)) {
		t := v.table(text("持有的CCER", "CCER held"), text("批次|数量（吨）", "Batch|Tonnes"))
		for _, h := range v.creditsOf(a.Id) {
			t.Row(h.Batch, h.Tonnes)
		}
		p.Add(t)
	}
}

// companyActions links to an account's other pages, and to the forms of the reader's role with the account filled in.
func (v *visit) companyActions(a *tx.Party, year tx.Year) (links []page.Link) {
	if a.Role == tx.RegionDepartment && v.readsAllOf(a) {
		links = append(links, page.Link{Text: v.T("该省份的单位", "The province's companies"), Href: v.link("firms", "province", a.Id)})
	}
	if a.Role == tx.KeyEmittingEntity && v.is(with(reviewers, tx.Auditor)...) && v.readsHoldingsOf(a) && v.head.ProtocolVersion > 1 {
		links = append(links, page.Link{Text: v.T("排放数据", "Emissions"), Href: v.link("emissions/firm/" + url.PathEscape(a.Id))})
	}
	opener := v.is(state.Openers(a.Role)...)
	readsProof := opener || a.Id == v.self.Id || v.is(tx.Ministry, tx.Auditor)
	if readsProof && v.config.Documents != nil && v.head.ProtocolVersion >= proofSince {
		links = append(links, page.Link{Text: v.T("开户证明材料", "Proof for the opening"), Href: v.link("files/accounts/" + a.Id)})
	}
	otherProvince := v.is(tx.RegionDepartment) && a.Role == tx.KeyEmittingEntity && a.Region != v.self.Id
	if a.ClosedHeight != 0 || otherProvince || v.is(holders...) {
		return links
	}
	rules := v.ownRules()
	linkOf := func(r state.Rule) AccountLink { return v.catalog.Action(r.Operation).FromAccount }
	slices.SortStableFunc(rules, func(a, b state.Rule) int { return linkOf(a).Order - linkOf(b).Order })
	for _, r := range rules {
		l := linkOf(r)
		if l.Field != "" && (l.Accounts == nil && opener || l.Accounts != nil && l.Accounts(v, a)) {
			links = append(links, v.actionLink(r.Operation, l.Field, a.Id, "Year", year))
		}
	}
	return links
}

// fineRange is empty if the firm owes nothing, or the ledger does not know the price that the fine follows.
func (v *visit) fineRange(firm string, year tx.Year) string {
	out, err := v.client.GetPenalty(v.ctx, &api.GetPenaltyRequest{Entity: firm, Year: year})
	if v.failUnlessMissing(err); out.GetPenalty().MonthTonnes == 0 {
		return ""
	}
	return v.T("%v至%v", "%v to %v", out.Penalty.Least, out.Penalty.Most)
}

// reminderDemand warns of a penalty only for the tonnes that no authority has yet to issue, release or approve.
func (v *visit) reminderDemand(firm *tx.Party, year tx.Year) string {
	demand := v.T("请尽快足额清缴。未按规定清缴的，将依照《碳排放权交易管理暂行条例》第二十四条处理。",
		"Please surrender the rest without delay. "+
			"Article 24 of the Interim Regulations on Carbon Emissions Trading applies to companies that do not.")
	p := v.outlook(firm, v.obligations(firm)).of(year)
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

// reminder is a letter to print. It is not recorded on the ledger.
func (v *visit) reminder(firm *tx.Party, year tx.Year, due tx.Day) *page.Page {
	p := &page.Page{Caption: v.self.Name,
		Title: v.T("关于%v年度配额清缴的提醒函", "Reminder: surrender of allowances for %v", year)}
	body := v.reminderText(firm, year)
	if due != 0 {
		body += v.T("清缴期限为%v。", " The deadline is %v.", due)
	}
	for _, d := range v.obligationDetails(firm.Id, year) {
		for _, line := range v.correctionWords().Detail(d) {
			body += "\n" + line
		}
	}
	p.Add(page.Paragraph(v.T("%v：", "To %v", firm.Name)), page.Paragraph(body),
		page.Paragraph(v.reminderDemand(firm, year)),
		page.Paragraph(v.self.Name+"\n"+v.Show(v.head.Day)), page.PrintButton{})
	return p
}
