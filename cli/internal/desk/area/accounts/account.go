package accounts

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// showAccounts lists all accounts. It reads them on every visit, so that a new one appears at once.
func showAccounts(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("账户名录", "Accounts"),
		Lead: v.T("最新开立的账户排在最前。", "The newest accounts come first.")}
	if v.MayAsk("OpenAccount") {
		p.Add(page.Buttons{v.ActionLink("OpenAccount")})
	}
	all := v.Parties()
	slices.SortFunc(all, func(a, b tx.Party) int {
		return cmp.Or(cmp.Compare(b.OpenedHeight, a.OpenedHeight), cmp.Compare(a.Id, b.Id))
	})
	t := v.Table(text("全部账户", "All accounts"), text("账户|角色|状态", "Account|Role|Status"))
	t.Searchable = true
	for i := range all {
		t.Row(v.CompanyCell(all[i].Id), v.Category(all[i].Role), domain.AccountState(v, &all[i]))
	}
	p.Add(v.Downloadable("accounts", t))
	return p
}

func showAccount(v *core.Visit) *page.Page {
	p := domain.AccountPage(v, "account")
	money, held := domain.OwnMoney(v), holdingsTable(v, v.Self.Id)
	p.Add(moneyFigures(v, money, true), depositAdvice(v, money))
	allowances, credits := unsettledPurchases(v)
	if allowances+credits > 0 {
		bought := core.JoinNames(unlessZero(v, allowances, "配额：%v", "Allowances: %v"),
			unlessZero(v, credits, "CCER：%v", "CCER: %v"))
		p.Add(&page.Message{Title: v.T("已买入，收市后到账", "Bought, and arriving at the close"), Lines: []string{bought}})
	}
	if len(held.Rows) > 0 {
		p.Add(held,
			page.Paragraph(v.T("清缴使用登记持仓，卖出使用交易持仓。",
				"You surrender from the registry holding, and sell from the trading holding.")),
			page.Buttons{
				{Text: v.T("转入交易持仓", "Move to the trading holding"),
					Href: v.Action("MoveHolding", "To", int(tx.TradingAvailable))},
				{Text: v.T("转入登记持仓", "Move to the registry holding"),
					Href: v.Action("MoveHolding", "To", int(tx.RegistryAvailable))},
			})
	} else if v.Is(domain.Traders...) && (allowances == 0 || v.In.Values.Has(core.DownloadKey)) {
		held.Empty = v.T("尚无配额。入金后可在“交易”中买入；重点排放单位还会获得分配的配额。",
			"No allowances yet. Pay money in, and buy them under Trade. A covered company also gets its province's allocation.")
		p.Add(held)
	}
	p.Add(domain.CCERHoldingTable(v))
	for _, t := range []*page.Table{freezesTable(v), pledgesTable(v), applicationsTable(v, v.Self.Id)} {
		if len(t.Rows) > 0 || v.In.Values.Has(core.DownloadKey) {
			p.Add(t)
		}
	}
	domain.AddSigningRules(v, p)
	return p
}

// depositAdvice says how money gets into the account. It is folded once there is some.
func depositAdvice(v *core.Visit, m tx.Money) page.Block {
	title := v.T("如何入金", "How to pay money in")
	advice := v.T("请向结算银行索取收款信息并转账，同时告知账户标识%v。银行登记后即可使用。",
		"Ask the settlement bank for its payment details, transfer the money, and give it your account ID, %v. "+
			"You can spend the money once the bank has booked it.", v.Self.Id)
	if m.Amount > 0 {
		return &page.Fold{Label: title, Blocks: []page.Block{page.Paragraph(advice)}}
	}
	return &page.Message{Title: title, Lines: []string{advice}}
}

// moneyFigures shows an account's money. A bank may not read what is locked, because that would reveal sealed bids.
func moneyFigures(v *core.Visit, m tx.Money, withLocks bool) page.Figures {
	balance := page.Figure{Label: v.T("资金余额", "Balance"), Value: v.Show(m.Amount)}
	sales := page.Figure{Label: v.T("待交收卖出款", "Sales to be settled"), Value: v.Show(m.Proceeds)}
	if !withLocks {
		return page.Figures{balance, sales}
	}
	return page.Figures{
		{Label: v.T("可用资金", "Money to spend"), Value: v.Show(domain.Spendable(m))}, balance,
		{Label: v.T("买入锁定", "Locked for purchases"), Value: v.Show(m.Locked)}, sales,
	}
}

func holdingsTable(v *core.Visit, party string) *page.Table {
	t := v.Table(text("配额（吨）", "Allowances (tonnes)"),
		text("品种|合计|登记持仓|交易持仓|卖出锁定|申请中|质押|冻结|应退回",
			"Vintage|Total|Registry holding|Trading holding|Locked for sales|In applications|Pledged|Frozen|To return"))
	for _, h := range domain.Holdings(v, party) {
		if h.Tonnes != 0 || h.Receivable != 0 {
			t.Row(h.Instrument, h.Tonnes, h.RegistryAvailable, h.TradingAvailable, h.Locked, h.Pending,
				h.Pledged, h.Frozen, h.Receivable)
		}
	}
	return v.Downloadable("holdings", t)
}

func applicationsTable(v *core.Visit, party string) *page.Table {
	t := v.Table(text("申请记录", "Applications"),
		text("申请|状态|数量（吨）|品种|提交日|办理", "Application|Status|Tonnes|Vintage|Submitted|Action"))
	all := domain.Applications(v, api.ListApplicationsRequest{Applicant: party})
	slices.SortStableFunc(all, func(a, b tx.Application) int { return cmp.Compare(b.Submitted, a.Submitted) })
	for _, a := range all {
		key := domain.ApplicationKey(a.Applicant, a.Application)
		action := page.Link{Text: v.T("撤回", "Withdraw"), Href: v.Action("WithdrawApplication", "Application", a.Application)}
		switch {
		case party != v.Self.Id && a.State == tx.ApplicationSubmitted && domain.Decides(v, &a):
			action = page.Link{Text: v.T("审核", "Decide"), Href: v.Link("applications")}
		case a.State == tx.ApplicationReversed:
			path := "corrections"
			if v.Is(domain.Holders...) {
				path = "account/corrections"
			}
			action = page.Link{Text: v.T("查看更正", "See the correction"), Href: v.Link(path, "subject", key)}
		case domain.Reversible(v, &a) && domain.Decides(v, &a) && v.MayAsk("ReverseSurrender"):
			action = domain.CorrectLink(v, "surrenders", key, "party", a.Applicant, "year", domain.ListedYear(&a))
		case party != v.Self.Id:
			action = page.Link{Text: page.None}
		case a.State != tx.ApplicationSubmitted:
			action = signing.ProofLink(v, a.DecidedBy)
		}
		subject := page.Cell{Text: domain.ApplicationSubject(v, &a), Note: domain.ShownReference(v, a.Application),
			Keywords: a.Application}
		t.Row(subject, domain.ApplicationState(v, &a), a.Tonnes, a.Instrument+a.Batch, a.Submitted, action)
	}
	return v.Downloadable("applications", t)
}

// addAssets adds as much of an account's money, allowances, CCER and applications as the reader may see.
func addAssets(v *core.Visit, p *page.Page, a *tx.Party, _ tx.Year) {
	holder, trader := slices.Contains(domain.Holders, a.Role), slices.Contains(domain.Traders, a.Role)
	if holder && (domain.ReadsAllOf(v, a) || v.Is(tx.SettlementBank)) {
		m := append(domain.Money(v, a.Id), tx.Money{})[0]
		p.Add(page.Heading(v.T("资金", "Money")), moneyFigures(v, m, domain.ReadsAllOf(v, a)))
	}
	if domain.ReadsHoldingsOf(v, a) {
		if t := holdingsTable(v, a.Id); trader || len(t.Rows) > 0 {
			p.Add(t, applicationsTable(v, a.Id))
		}
	} else if trader && v.Is(tx.Exchange) {
		t := v.Table(text("配额（吨）", "Allowances (tonnes)"),
			text("品种|交易持仓|卖出锁定", "Vintage|Trading holding|Locked for sales"))
		for _, h := range domain.Holdings(v, a.Id) {
			t.Row(h.Instrument, h.TradingAvailable, h.Locked)
		}
		p.Add(t)
	}
	if holder && (domain.ReadsHoldingsOf(v, a) || v.Is(tx.CCERRegistry, tx.CCERExchange)) {
		t := v.Table(text("持有的CCER", "CCER held"), text("批次|数量（吨）", "Batch|Tonnes"))
		for _, h := range domain.CCERHoldings(v, a.Id) {
			t.Row(h.Batch, h.Tonnes)
		}
		p.Add(t)
	}
}
