package desk

import (
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// freezes are all that the desk may read: a holder's own, or those that a court has ordered.
func (v *visit) freezes() []tx.FreezeRecord {
	return list(v, func(cursor string) ([]tx.FreezeRecord, api.Page, error) {
		out, err := v.desk.client.ListFreezes(v.ctx, &api.ListFreezesRequest{Cursor: cursor})
		return out.GetFreezes(), out.GetPage(), err
	})
}

// pledges are all that the desk may read, as pledgor or pledgee.
func (v *visit) pledges() []tx.PledgeRecord {
	return list(v, func(cursor string) ([]tx.PledgeRecord, api.Page, error) {
		out, err := v.desk.client.ListPledges(v.ctx, &api.ListPledgesRequest{Cursor: cursor})
		return out.GetPledges(), out.GetPage(), err
	})
}

func (v *visit) freezesTable() *page.Table {
	t := v.table(text("冻结记录", "Freezes"), text("文号|被冻结单位|品种|现冻结（吨）|已解除（吨）|法院|办理",
		"Document|Holder|Vintage|Frozen now (t)|Lifted (t)|Court|Action"))
	for _, f := range v.freezes() {
		var lifted tx.Tonnes
		for _, l := range f.Lifts {
			lifted += l.Tonnes
		}
		action := page.Cell{Text: page.None}
		if f.Court == v.self.Id && f.Tonnes > 0 {
			action = page.Cell{Text: v.T("解除冻结", "Lift"), Href: v.action("Unfreeze", "Freeze", f.Document),
				Links: []page.Link{v.correctLink("freezes", f.Document, entryScope{party: f.Party})}}
		}
		t.Row(f.Document, v.name(f.Party), f.Instrument, f.Tonnes, lifted, v.name(f.Court), action)
	}
	return v.downloadable("freezes", t)
}

func (v *visit) pledgesTable() *page.Table {
	t := v.table(text("未解除的质押", "Pledges in force"),
		text("登记编号|出质人|质权人|品种|数量（吨）|办理", "Registration|Pledgor|Pledgee|Vintage|Tonnes|Action"))
	for _, p := range v.pledges() {
		action := page.Link{Text: page.None}
		if p.Pledgor != v.self.Id {
			action = page.Link{Text: v.T("解除质押", "Release"), Href: v.action("ReleasePledge", "Registration", p.Registration)}
		}
		if !p.Released {
			t.Row(p.Registration, v.name(p.Pledgor), v.name(p.Pledgee), p.Instrument, p.Tonnes, action)
		}
	}
	return v.downloadable("pledges", t)
}

func (v *visit) addEncumbrances(p *page.Page) {
	for _, t := range []*page.Table{v.freezesTable(), v.pledgesTable()} {
		if len(t.Rows) > 0 {
			p.Add(t)
		}
	}
}

func showFreezes(v *visit) *page.Page {
	return &page.Page{Title: v.T("司法冻结", "Judicial freezes"),
		Blocks: []page.Block{page.Buttons{v.actionLink("Freeze")}, v.freezesTable()}}
}
