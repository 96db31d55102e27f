package trading

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func showMoney(v *core.Visit) *page.Page {
	t := v.Table(text("各单位资金（元）", "Money by account (yuan)"),
		text("单位|余额|锁定|待交收卖出款|办理", "Account|Balance|Locked|Sales to be settled|Action"))
	t.Empty = v.T("尚无交易主体。注册登记机构开户后方可入金。",
		"Money can be paid in once the registry has opened a trader's account.")
	var sum tx.Money
	locked := v.T("不公开", "not shown") // it would reveal sealed bids
	t.Searchable = true
	all, listed := domain.Money(v, ""), map[string]bool{}
	for _, m := range all {
		listed[m.Party] = true
	}
	for _, p := range v.Parties() { // a new account has no record of money until its first deposit
		if !listed[p.Id] && p.ClosedHeight == 0 && slices.Contains(domain.Holders, p.Role) {
			all = append(all, tx.Money{Party: p.Id})
		}
	}
	for _, m := range all {
		t.Row(v.CompanyCell(m.Party), m.Amount, locked, m.Proceeds,
			page.Cell{Text: v.T("出金", "Pay out"), Href: v.Action("Withdraw", "Party", m.Party),
				Links: []page.Link{{Text: v.T("入金", "Pay in"), Href: v.Action("Deposit", "Party", m.Party)}}})
		sum.Amount, sum.Proceeds = sum.Amount+m.Amount, sum.Proceeds+m.Proceeds
	}
	t.Total(v.T("合计", "Total"), sum.Amount, locked, sum.Proceeds, "")
	buttons := page.Buttons{v.ActionLink("Deposit"), v.ActionLink("Withdraw")}
	if v.MayAsk("CorrectPayment") {
		buttons = append(buttons, page.Link{Text: v.T("查询或更正出入金", "Find or correct a payment"),
			Href: v.Link("corrections/payments")})
	}
	advice := page.Paragraph(v.T("被申报锁定的资金不能出金。请在取得回执后再付款。",
		"Money that orders lock cannot be withdrawn. Pay out only after the receipt."))
	return &page.Page{Title: v.T("结算资金", "Money"), Blocks: []page.Block{buttons, advice, v.Downloadable("money", t)}}
}
