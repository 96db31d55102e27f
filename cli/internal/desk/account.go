package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func (v *visit) accountPage(current string) *page.Page {
	tabs := &page.Tabs{Label: v.T("账户页面", "Account pages"), Links: []page.Link{
		{Text: v.T("持仓与资金", "Holdings and money"), Href: v.link("account"), Current: current == "account"},
		{Text: v.T("对账单", "Statement"), Href: v.link("account/statement"), Current: current == "statement"},
	}}
	if v.hasCorrections() {
		tabs.Links = append(tabs.Links,
			page.Link{Text: v.T("更正记录", "Corrections"), Href: v.link("account/corrections"), Current: current == "corrections"})
	}
	return &page.Page{Caption: strings.TrimSpace(v.self.Name + " " + v.self.USCC), Title: v.T("账户", "Account"),
		Blocks: []page.Block{tabs}}
}

func showAccount(v *visit) *page.Page {
	p := v.accountPage("account")
	p.Add(v.moneyFigures(v.ownMoney(), true))
	if v.is(traders...) {
		p.Add(v.holdingsTable(v.self.Id),
			page.Paragraph(v.T("清缴使用登记持仓，卖出使用交易持仓。",
				"You surrender from the registry holding, and sell from the trading holding.")),
			page.Buttons{
				{Text: v.T("转入交易持仓", "Move to the trading holding"),
					Href: v.action("MoveHolding", "To", int(tx.TradingAvailable))},
				{Text: v.T("转入登记持仓", "Move to the registry holding"),
					Href: v.action("MoveHolding", "To", int(tx.RegistryAvailable))},
			}, v.applicationsTable(v.self.Id))
	}
	p.Add(v.ccerHoldingTable())
	v.addEncumbrances(p)
	v.addAuthority(p)
	return p
}

// moneyFigures shows an account's money. A bank may not read what is locked, because that would reveal sealed bids.
func (v *visit) moneyFigures(m tx.Money, withLocks bool) page.Figures {
	balance := page.Figure{Label: v.T("资金余额", "Balance"), Value: v.Show(m.Amount)}
	sales := page.Figure{Label: v.T("待交收卖出款", "Sales to be settled"), Value: v.Show(m.Proceeds)}
	if !withLocks {
		return page.Figures{balance, sales}
	}
	return page.Figures{
		{Label: v.T("可用资金", "Money to spend"), Value: v.Show(spendable(m))}, balance,
		{Label: v.T("买入锁定", "Locked for purchases"), Value: v.Show(m.Locked)}, sales,
	}
}

func (v *visit) holdingsTable(party string) *page.Table {
	t := v.table(text("配额（吨）", "Allowances (tonnes)"), text("品种|合计|登记持仓|交易持仓|卖出锁定|申请中|质押|冻结|应退回",
		"Vintage|Total|Registry holding|Trading holding|Locked for sales|In applications|Pledged|Frozen|To return"))
	for _, h := range v.holdings(party) {
		if h.Tonnes != 0 || h.Receivable != 0 {
			t.Row(h.Instrument, h.Tonnes, h.RegistryAvailable, h.TradingAvailable, h.Locked, h.Pending,
				h.Pledged, h.Frozen, h.Receivable)
		}
	}
	return v.downloadable("holdings", t)
}

// subject says in a few words what an application is for.
func (v *visit) subject(a *tx.Application) string {
	kind := v.Label(a.Kind)
	switch {
	case a.Purpose != "":
		return kind + v.T("：", ": ") + a.Purpose
	case a.Kind == tx.OnBehalfApplication:
		return v.T("代%v清缴，%v年度", "Surrender for %v, %v", v.name(a.Beneficiary), a.Year)
	}
	return v.T("%v，%v年度", "%v for %v", kind, a.Year)
}

// shownReference keeps a generated reference off the screen. A download has it.
func (v *visit) shownReference(reference string) string {
	if v.in.Values.Has(downloadKey) {
		return reference
	}
	return typedReference(reference)
}

func (v *visit) applicationState(a *tx.Application) page.Cell {
	tones := map[tx.ApplicationState]page.Tone{
		tx.ApplicationSubmitted: page.Waiting, tx.ApplicationApproved: page.Good, tx.ApplicationRefused: page.Bad,
	}
	cell := v.stateTag(a.State, tones[a.State])
	cell.Note = a.Remark
	return cell
}

func (v *visit) applicationsTable(party string) *page.Table {
	t := v.table(text("申请记录", "Applications"),
		text("申请|状态|数量（吨）|品种|提交日|办理", "Application|Status|Tonnes|Vintage|Submitted|Action"))
	all := v.applications(api.ListApplicationsRequest{Applicant: party})
	slices.SortStableFunc(all, func(a, b tx.Application) int { return cmp.Compare(b.Submitted, a.Submitted) })
	for _, a := range all {
		action := page.Link{Text: v.T("撤回", "Withdraw"), Href: v.action("WithdrawApplication", "Application", a.Application)}
		switch {
		case party != v.self.Id && a.State == tx.ApplicationSubmitted && v.decides(&a):
			action = page.Link{Text: v.T("审核", "Decide"), Href: v.link("applications")}
		case a.State == tx.ApplicationReversed:
			action = page.Link{Text: v.T("查看更正", "See the correction"),
				Href: v.link(v.correctionsPath(), "subject", applicationKey(a.Applicant, a.Application))}
		case v.reversible(&a) && v.decides(&a) && v.mayAsk("ReverseSurrender"):
			action = v.correctLink("surrenders", applicationKey(a.Applicant, a.Application),
				entryScope{party: a.Applicant, year: listedYear(&a)})
		case party != v.self.Id:
			action = page.Link{Text: page.None}
		case a.State != tx.ApplicationSubmitted:
			action = v.proofLink(a.DecidedBy)
		}
		t.Row(page.Cell{Text: v.subject(&a), Note: v.shownReference(a.Application), Keywords: a.Application}, v.applicationState(&a), a.Tonnes,
			a.Instrument+a.Batch, a.Submitted, action)
	}
	return v.downloadable("applications", t)
}

// addOwnApplications lists what waits for a decision, and what was refused lately.
func (v *visit) addOwnApplications(a *agenda) {
	all := v.applications(api.ListApplicationsRequest{Applicant: v.self.Id})
	for _, app := range all {
		task := page.Task{Link: page.Link{Text: v.subject(&app), Href: v.link("account")}}
		task.Detail = v.T("%v %v，%v提交。", "%[2]v of %[1]v, submitted on %[3]v.", app.Instrument+app.Batch,
			app.Tonnes, app.Submitted)
		switch {
		case app.State == tx.ApplicationSubmitted:
			task.Status, task.Tone = v.T("待审核", "Waiting for a decision"), page.Waiting
			a.waiting = append(a.waiting, task)
		case app.State == tx.ApplicationRefused && app.Decided >= v.daysAgo(soon) && !a.appliedAgain(&app, all) && !v.needless(&app):
			task.Detail += " " + app.Remark
			task.Status, task.Tone = v.Label(app.State), page.Bad
			a.todo = append(a.todo, task)
		}
	}
}

// needless reports whether an application was for an obligation of which nothing is left to surrender.
func (v *visit) needless(a *tx.Application) bool {
	if a.Kind == tx.CancellationApplication || a.Kind == tx.CarryOverApplication {
		return false
	}
	in := &api.ListObligationsRequest{Year: a.Year, Entity: cmp.Or(a.Beneficiary, a.Applicant)}
	out, err := v.client.ListObligations(v.ctx, in)
	v.failUnlessMissing(err)
	return !slices.ContainsFunc(out.GetObligations(), func(o tx.Obligation) bool { return stillDue(&o) > o.Submitted })
}
