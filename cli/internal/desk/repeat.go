package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

// twin is an earlier action that a draft repeats.
type twin struct {
	// id is empty if there is none.
	id, href, title, detail string
}

// twinOf finds the same action among those that this desk has signed, or else among the party's open requests.
func (v *visit) twinOf(d *draft.Draft) twin {
	defer v.tolerate()() // a key that cannot read can still sign
	id, entered := d.RequestID(), originOf(d).entered
	asked := intentOf(d.Operations(), entered)
	for _, old := range v.desk.drafts.Signed() {
		before := originOf(&old).entered
		same := entered.sum != "" && entered.sum == before.sum || asked.equal(intentOf(effective(&old), before))
		if !same || old.RequestID() == id || old.Signed.IsZero() {
			continue
		}
		if r := v.requestOf(&old); r == nil || !r.failed() {
			return twin{old.ID, v.link("check/" + old.ID),
				v.T("您已在%v签署过完全相同的业务。", "You signed exactly the same at %v.", tx.Instant(old.Signed.UnixMilli())),
				v.T("可能是在另一个标签页中。再次签名会再登记一笔。", "That may have been in another tab. Signing again books it a second time.")}
		}
	}
	for _, r := range v.requests(briefly).all {
		if r.state != inbox.Open || r.id == id || r.content.Parts[0].Body.Party != d.Parts[0].Body.Party {
			continue
		}
		if n := asked.shared(intentOf(r.unbooked(), entry{})); n > 0 {
			title := v.T("相同的业务已在等待签署。", "The same action already waits for signatures.")
			if n < len(asked) {
				title = v.T("其中%v项已在另一笔业务中等待签署。", "Another request already has %v of these items.", n)
			}
			return twin{r.id.String(), v.requestLink(r), title,
				v.T("已签名：%v。两笔都签齐后会登记两次。", "Signed by: %v. If both are completed, it is booked twice.", v.signersText(r))}
		}
	}
	return twin{}
}

// repeats reports whether a draft has a twin that the signer has not confirmed.
func (v *visit) repeats(d *draft.Draft) bool {
	t := v.twinOf(d)
	if t.id != v.in.Values.Get("twin") {
		v.in.Values.Del("again")
	}
	return t.id != "" && !v.in.Values.Has("again")
}

// addRepetition warns of a draft's twin, and adds the box that confirms it to the signing form.
func (v *visit) addRepetition(p *page.Page, sign *page.Form, d *draft.Draft) {
	if t := v.twinOf(d); t.id != "" {
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(&page.Message{Tone: page.Bad, Title: t.title, Lines: []string{t.detail},
			Links: []page.Link{{Text: v.T("查看上一笔", "See the earlier one"), Href: t.href}}}))
		sign.Fields = append(sign.Fields,
			page.Field{Name: "twin", Control: page.Hidden, Value: t.id},
			page.Field{Name: "again", Control: page.Checkbox, Label: v.T("我确实要再办理一笔", "I do want to book it a second time")})
	}
}
