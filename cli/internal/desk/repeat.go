package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// addRepetition warns if the same has been signed before, and adds the box that confirms it to the signing form.
func (v *visit) addRepetition(p *page.Page, sign *page.Form, d *draft.Draft) {
	if twin, ok := v.desk.drafts.Twin(d); ok {
		warning := &page.Message{
			Tone:  page.Bad,
			Title: v.T("您已在%v签署过完全相同的业务。", "You signed exactly the same at %v.", twin.Signed.Format("15:04:05")),
			Lines: []string{v.T("可能是在另一个标签页中。再次签名会再登记一笔。",
				"That may have been in another tab. Signing again books it a second time.")},
			Links: []page.Link{{Text: v.T("查看上一笔", "See the earlier one"), Href: v.link("check/" + twin.ID)}},
		}
		p.Blocks = append([]page.Block{warning}, p.Blocks...)
		sign.Fields = []page.Field{
			{Name: "twin", Control: page.Hidden, Value: twin.ID},
			{Name: "again", Control: page.Checkbox, Label: v.T("我确实要再办理一笔", "I do want to book it a second time")},
		}
	}
}

// inFlight returns what the own party has begun, and the ledger has not carried out yet.
func (v *visit) inFlight() (all []tx.Operation) {
	for _, p := range v.waiting(nil) {
		all = append(all, p.Operations...)
	}
	for _, d := range slices.Concat(v.desk.drafts.InState(draft.Circulating), v.desk.drafts.InState(draft.Unconfirmed)) {
		out, err := v.desk.client.GetReceipt(v.ctx, &api.GetReceiptRequest{Id: d.Parts[len(d.Parts)-1].ID[:]})
		if v.fail(err); !out.GetFound() {
			all = append(all, d.Operations()...)
		}
	}
	return all
}
