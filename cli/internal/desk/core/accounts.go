package core

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// namesLifetime is how long the names of the accounts are reused. There are thousands, and they rarely change.
const namesLifetime = time.Minute

// accountName is what lists show of an account.
type accountName struct {
	Name, Region, CreditCode string
	Sectors                  []any
}

// Parties reads all accounts, and refreshes the cache of their names.
func (v *Visit) Parties() []tx.Party {
	if v.Err != nil {
		return nil
	}
	all, err := accounts.List(v.Ctx, v.Client)
	v.Fail(err)
	if err != nil {
		return nil
	}
	names := make(map[string]accountName, len(all))
	for _, p := range all {
		names[p.Id] = accountName{p.Name, p.Region, p.USCC, SectorsOf(&p)}
	}
	v.desk.mu.Lock()
	defer v.desk.mu.Unlock()
	v.desk.names, v.desk.namesRead, v.names, v.NamesFresh = names, time.Now(), names, true
	return all
}

// Account returns an account's cached description. An unknown ID refreshes the cache, at most once in a visit.
func (v *Visit) Account(id string) accountName {
	if v.names == nil {
		v.desk.mu.Lock()
		if time.Since(v.desk.namesRead) < namesLifetime {
			v.names = v.desk.names
		}
		v.desk.mu.Unlock()
	}
	found, ok := v.names[id]
	if !ok && !v.NamesFresh && id != "" {
		v.Parties()
		v.desk.mu.Lock()
		defer v.desk.mu.Unlock()
		found = v.desk.names[id] // an old name, if the query failed
	}
	return found
}

// Name returns an account's name, or its ID if it has none.
func (v *Visit) Name(id string) string { return cmp.Or(v.Account(id).Name, id) }

// CompanyLink returns the address of an account's page.
func (v *Visit) CompanyLink(id string, pairs ...any) string {
	return v.Link("firms/"+url.PathEscape(id), pairs...)
}

// CompanyCell names an account and links to its page. A search finds it by its ID and its credit code too.
func (v *Visit) CompanyCell(id string) page.Cell {
	a := v.Account(id)
	return page.Cell{Text: cmp.Or(a.Name, id), Note: id, Href: v.CompanyLink(id), Account: id, Keywords: a.CreditCode}
}

func ProvinceCell(v *Visit, id string) page.Cell {
	if id == "" {
		return page.Cell{}
	}
	name := v.Name(id)
	return page.Cell{Text: name, Categories: []page.Option{{Value: id, Label: name}}}
}

func SectorsOf(p *tx.Party) (all []any) {
	for _, s := range append([]tx.Sector{p.Sector}, p.MoreSectors...) {
		if s != tx.SectorUnspecified {
			all = append(all, s)
		}
	}
	return all
}

// DescribeAccounts adds the province, the sector and the credit code to a table whose rows are named by accounts.
func DescribeAccounts(v *Visit, t *page.Table) {
	if t.Details > 0 || !slices.ContainsFunc(t.Rows, func(row []page.Cell) bool { return row[0].Account != "" }) {
		return
	}
	details := []string{v.Label(term.Province), v.Label(term.Sector), v.Label(term.CreditCode)}
	t.Columns, t.Details = append(t.Columns, details...), len(details)
	for i, row := range t.Rows {
		name := &row[0]
		a := v.Account(name.Account)
		name.Keywords = name.Account
		if name.Pick != "" && name.Account != "" { // the name itself ticks the box
			name.Links = append(name.Links, page.Link{Text: v.T("单位详情", "About the company"), Href: v.CompanyLink(name.Account)})
		}
		t.Rows[i] = append(row, ProvinceCell(v, a.Region), v.Category(a.Sectors...), page.Cell{Text: a.CreditCode})
	}
}

// ClosureText says that an account was closed, or into which one it was merged.
func ClosureText(v *Visit, p *tx.Party) string {
	if p.Successor == "" {
		return v.T("%v已销户。", "The account of %v is closed.", p.Name)
	}
	out, _ := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: p.Successor}) // its ID will do
	return v.T("%v已并入%v。", "%v has been merged into %v.", p.Name, cmp.Or(out.GetParty().Name, p.Successor))
}
