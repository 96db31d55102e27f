package accounts

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// accountKeepers open other parties' accounts, supervise them or act on them.
var accountKeepers = core.With(domain.Supervisors, tx.Exchange, tx.SettlementBank, tx.CCERRegistry, tx.CCERExchange, tx.Court,
	tx.MarketRegulator)

// showAccounts reads the accounts on every visit, so it has one that was opened a moment ago.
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
