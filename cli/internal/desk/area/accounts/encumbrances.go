package accounts

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

func showFreezes(v *core.Visit) *page.Page {
	return &page.Page{Title: v.T("司法冻结", "Judicial freezes"),
		Blocks: []page.Block{page.Buttons{v.ActionLink("Freeze")}, freezesTable(v)}}
}

func freezesTable(v *core.Visit) *page.Table {
	t := v.Table(text("冻结记录", "Freezes"),
		text("文号|被冻结单位|品种|现冻结（吨）|已解除（吨）|法院|已卖出未冻结（吨）|办理",
			"Document|Holder|Vintage|Frozen now (t)|Lifted (t)|Court|Already sold, not frozen (t)|Action"))
	for _, f := range domain.Freezes(v) {
		var lifted tx.Tonnes
		for _, l := range f.Lifts {
			lifted += l.Tonnes
		}
		action := page.Cell{Text: page.None}
		if f.Court == v.Self.Id && f.Tonnes > 0 {
			action = page.Cell{Text: v.T("解除冻结", "Lift"), Href: v.Action("Unfreeze", "Freeze", f.Document),
				Links: []page.Link{domain.CorrectLink(v, "freezes", f.Document, "party", f.Party)}}
		}
		t.Row(f.Document, v.Name(f.Party), f.Instrument, f.Tonnes, lifted, v.Name(f.Court), f.Sold, action)
	}
	return v.Downloadable("freezes", t)
}

func referToFreeze(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉冻结", "The freeze")
	if f := findFreeze(r.Lookup, op.GetUnfreeze().Freeze); f.Party != "" {
		r.Holder = f.Party
		r.Fact("被冻结单位", "Holder", r.Account(f.Party))
		r.Vintage(f.Instrument)
		r.Fact("现冻结量", "Frozen now", f.Tonnes)
	}
}

// freezeShortfalls warns signers if the preview shows that a freeze cannot take its full quantity.
func freezeShortfalls(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	for _, op := range signing.Effective(d) {
		o := op.GetFreeze()
		if o == nil || d.Preview.GetBooked() {
			continue
		}
		shortfall := core.Find(d.Preview.GetChanges(), func(f preview.Figure) bool {
			return f.Name == "shortfall" && f.Subject == o.Document+" "+o.Instrument
		})
		_, after := shortfall.Values()
		if sold, short := after.(tx.Tonnes); short {
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Lines: []string{shortfallText(v, o.Tonnes, sold)},
				Title: v.T("不能足额冻结（%v）", "The quantity cannot be frozen in full (%v)", o.Document)})
		}
	}
	return blocks
}

func reportFreeze(r *core.Receipt, op *tx.Operation) {
	m := op.GetFreeze()
	if f := findFreeze(r.Lookup, m.Document); f.Sold > 0 {
		r.SetTitle("未足额冻结", "Not frozen in full")
		r.Results = append(r.Results, shortfallText(r.Visit, m.Tonnes, f.Sold))
	} else if f.Document == "" {
		r.Unread()
	}
}

func freezeOutcome(b *core.Booking, op *tx.Operation) string {
	o := op.GetFreeze()
	sold := findFreeze(b.Lookup, o.Document).Sold
	if sold == 0 {
		return ""
	}
	return b.Visit.T("实际冻结%v（要求%v）；其余已经卖出", "froze %v of %v; the rest was already sold", o.Tonnes-sold, o.Tonnes)
}

func shortfallText(v *core.Visit, asked, sold tx.Tonnes) string {
	return v.T("要求冻结%v，实际冻结%v。其余%v已经卖出，将交付买方，"+
		"此后也不会补冻；如需冻结更多，请另行办理。",
		"Of %v, the freeze takes %v. The other %v are already sold, and go to their buyers. "+
			"It is not topped up later: to freeze more, send another freeze.", asked, asked-sold, sold)
}

func pledgesTable(v *core.Visit) *page.Table {
	t := v.Table(text("未解除的质押", "Pledges in force"),
		text("登记编号|出质人|质权人|品种|数量（吨）|办理", "Registration|Pledgor|Pledgee|Vintage|Tonnes|Action"))
	for _, p := range domain.Pledges(v) {
		action := page.Link{Text: page.None}
		if p.Pledgor != v.Self.Id {
			action = page.Link{Text: v.T("解除质押", "Release"), Href: v.Action("ReleasePledge", "Registration", p.Registration)}
		}
		if !p.Released {
			t.Row(p.Registration, v.Name(p.Pledgor), v.Name(p.Pledgee), p.Instrument, p.Tonnes, action)
		}
	}
	return v.Downloadable("pledges", t)
}

func pledgeChoices(v *core.Visit) (options []page.Option) {
	for _, p := range domain.Pledges(v) {
		if !p.Released && p.Pledgor != v.Self.Id {
			options = append(options, domain.Choice(v, p.Registration, p.Registration, v.Name(p.Pledgor), p.Instrument, p.Tonnes))
		}
	}
	return options
}

func referToPledge(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉质押", "The pledge")
	if p := findPledge(r.Lookup, op.GetReleasePledge().Registration); p.Pledgor != "" {
		r.Holder, r.Tonnes = p.Pledgor, p.Tonnes
		r.Fact("出质人", "Pledgor", r.Account(p.Pledgor))
		r.Vintage(p.Instrument)
		r.Fact("数量", "Quantity", p.Tonnes)
		r.Fact("解除条件", "Condition of release", p.Condition)
	}
}

func pledgeReleased(l *core.Lookup, op *tx.Operation) bool {
	return findPledge(l, op.GetPledge().Registration).Released
}

func findFreeze(l *core.Lookup, document string) domain.Freeze {
	all := core.Remembered(l, "", func() ([]domain.Freeze, error) { return domain.Freezes(l.Visit), nil })
	return core.Find(all, func(f domain.Freeze) bool { return f.Document == document })
}

func findPledge(l *core.Lookup, registration string) tx.PledgeRecord {
	all := core.Remembered(l, "", func() ([]tx.PledgeRecord, error) { return domain.Pledges(l.Visit), nil })
	return core.Find(all, func(p tx.PledgeRecord) bool { return p.Registration == registration })
}
