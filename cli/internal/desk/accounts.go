package desk

import (
	"cmp"
	"net/url"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// accountKeepers open other parties' accounts, supervise them or act on them.
var accountKeepers = with(supervisors, tx.Exchange, tx.SettlementBank, tx.CCERRegistry, tx.CCERExchange, tx.Court,
	tx.MarketRegulator)

// companyLink returns the address of an account's page.
func (v *visit) companyLink(id string, pairs ...any) string {
	return v.link("firms/"+url.PathEscape(id), pairs...)
}

// companyCell names an account and links to its page. A search finds it by its ID and its credit code too.
func (v *visit) companyCell(id string) page.Cell {
	a := v.account(id)
	return page.Cell{Text: cmp.Or(a.name, id), Note: id, Href: v.companyLink(id), Account: id, Keywords: a.creditCode}
}

func (v *visit) provinceCell(id string) page.Cell {
	if id == "" {
		return page.Cell{}
	}
	name := v.name(id)
	return page.Cell{Text: name, Categories: []page.Option{{Value: id, Label: name}}}
}

func sectorsOf(p *tx.Party) (all []any) {
	for _, s := range append([]tx.Sector{p.Sector}, p.MoreSectors...) {
		if s != tx.SectorUnspecified {
			all = append(all, s)
		}
	}
	return all
}

// describeAccounts adds the province, the sector and the credit code to a table whose rows are named by accounts.
func (v *visit) describeAccounts(t *page.Table) {
	if t.Details > 0 || !slices.ContainsFunc(t.Rows, func(row []page.Cell) bool { return row[0].Account != "" }) {
		return
	}
	details := []string{v.Label(term.Province), v.Label(term.Sector), v.Label(term.CreditCode)}
	t.Columns, t.Details = append(t.Columns, details...), len(details)
	for i, row := range t.Rows {
		name := &row[0]
		a := v.account(name.Account)
		name.Keywords = name.Account
		if name.Pick != "" && name.Account != "" { // the name itself ticks the box
			name.Links = append(name.Links, page.Link{Text: v.T("单位详情", "About the company"), Href: v.companyLink(name.Account)})
		}
		t.Rows[i] = append(row, v.provinceCell(a.region), v.category(a.sectors...), page.Cell{Text: a.creditCode})
	}
}

func (v *visit) accountState(p *tx.Party) page.Cell {
	switch {
	case p.ClosedHeight != 0:
		return v.stateTag(term.AccountClosed, "")
	case p.Restriction != tx.Unrestricted:
		c := v.category(v.restrictionNames(p)...)
		c.Tag = new(page.Bad)
		return c
	}
	return v.stateTag(term.AccountOpen, page.Good)
}

// showAccounts reads the accounts on every visit, so it has one that was opened a moment ago.
func showAccounts(v *visit) *page.Page {
	p := &page.Page{Title: v.T("账户名录", "Accounts"),
		Lead: v.T("最新开立的账户排在最前。", "The newest accounts come first.")}
	if v.mayAsk("OpenAccount") {
		p.Add(page.Buttons{v.actionLink("OpenAccount")})
	}
	all := v.parties()
	slices.SortFunc(all, func(a, b tx.Party) int {
		return cmp.Or(cmp.Compare(b.OpenedHeight, a.OpenedHeight), cmp.Compare(a.Id, b.Id))
	})
	t := v.table(text("全部账户", "All accounts"), text("账户|角色|状态", "Account|Role|Status"))
	t.Searchable = true
	for i := range all {
		t.Row(v.companyCell(all[i].Id), v.category(all[i].Role), v.accountState(&all[i]))
	}
	p.Add(v.downloadable("accounts", t))
	return p
}
