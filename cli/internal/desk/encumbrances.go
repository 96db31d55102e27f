package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// freeze is a freeze's record, with the tonnes that it could not take because they were sold.
type freeze struct {
	tx.FreezeRecord
	sold tx.Tonnes
}

// freezes are all that the desk may read: a holder's own, or those that a court has ordered.
func (v *visit) freezes() []freeze {
	return list(v, func(cursor string) (all []freeze, _ api.Page, _ error) {
		out, err := v.client.ListFreezes(v.ctx, &api.ListFreezesRequest{Cursor: cursor})
		for _, f := range out.GetFreezes() {
			all = append(all, freeze{f, find(out.Shortfalls, func(s tx.FreezeShortfall) bool { return s.Document == f.Document }).Tonnes})
		}
		return all, out.GetPage(), err
	})
}

func (v *visit) shortfallText(asked, sold tx.Tonnes) string {
	return v.T("要求冻结%v，实际冻结%v。其余%v已经卖出，将交付买方，"+
		"此后也不会补冻；如需冻结更多，请另行办理。",
		"Of %v, the freeze takes %v. The other %v are already sold, and go to their buyers. "+
			"It is not topped up later: to freeze more, send another freeze.", asked, asked-sold, sold)
}

// freezeShortfalls warns the signers of freezes that the preview finds short.
func (v *visit) freezeShortfalls(d *draft.Draft) (blocks []page.Block) {
	p := d.Preview
	for _, op := range effective(d) {
		o := op.GetFreeze()
		if o == nil || p.GetBooked() {
			continue
		}
		shortfall := find(p.GetChanges(), func(f preview.Figure) bool {
			return f.Name == "shortfall" && f.Subject == o.Document+" "+o.Instrument
		})
		_, after := shortfall.Values()
		if sold, short := after.(tx.Tonnes); short {
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Lines: []string{v.shortfallText(o.Tonnes, sold)},
				Title: v.T("不能足额冻结（%v）", "The quantity cannot be frozen in full (%v)", o.Document)})
		}
	}
	return blocks
}

// pledges are all that the desk may read, as pledgor or pledgee.
func (v *visit) pledges() []tx.PledgeRecord {
	return list(v, func(cursor string) ([]tx.PledgeRecord, api.Page, error) {
		out, err := v.client.ListPledges(v.ctx, &api.ListPledgesRequest{Cursor: cursor})
		return out.GetPledges(), out.GetPage(), err
	})
}

func (v *visit) freezesTable() *page.Table {
	t := v.table(text("冻结记录", "Freezes"),
		text("文号|被冻结单位|品种|现冻结（吨）|已解除（吨）|法院|已卖出未冻结（吨）|办理",
			"Document|Holder|Vintage|Frozen now (t)|Lifted (t)|Court|Already sold, not frozen (t)|Action"))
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
		t.Row(f.Document, v.name(f.Party), f.Instrument, f.Tonnes, lifted, v.name(f.Court), f.sold, action)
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
