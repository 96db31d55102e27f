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

// belongsTo reports whether a draft creates, signs or approves a request.
func belongsTo(d *draft.Draft, request tx.ID) bool {
	return d.RequestID() == request || originOf(d).prepared[request] != nil
}

// otherRequests returns the open requests of a draft's party, apart from the draft's own.
func (v *visit) otherRequests(d *draft.Draft) []*request {
	return slices.DeleteFunc(slices.Clone(v.requests(briefly).all), func(r *request) bool {
		return r.state != inbox.Open || belongsTo(d, r.id) || r.content.Parts[0].Body.Party != d.Parts[0].Body.Party
	})
}

// twinOf finds the same action among those that this desk has signed, or else among the party's open requests.
func (v *visit) twinOf(d *draft.Draft) twin {
	defer v.tolerate()() // a key that cannot read can still sign
	entered := originOf(d).entered
	asked := intentOf(effective(d), entered)
	for _, old := range v.desk.drafts.Signed() {
		before := originOf(&old).entered
		same := entered.sum != "" && entered.sum == before.sum || asked.equal(intentOf(effective(&old), before))
		if !same || belongsTo(d, old.RequestID()) || old.Signed.IsZero() {
			continue
		}
		if r := v.requestOf(&old); r == nil || !r.failed() {
			return twin{old.ID, v.link("check/" + old.ID),
				v.T("您已在%v签署过完全相同的业务。", "You signed exactly the same at %v.", tx.Instant(old.Signed.UnixMilli())),
				v.T("可能是在另一个标签页中。再次签名会再登记一笔。",
					"That may have been in another tab. Signing again books it a second time.")}
		}
	}
	for _, r := range v.otherRequests(d) {
		if n := asked.shared(intentOf(r.unbooked(), entry{})); n > 0 {
			title := v.T("相同的业务已在等待签署。", "The same action already waits for signatures.")
			if n < len(asked) {
				title = v.T("其中%v项已在另一笔业务中等待签署。", "Another request already has %v of these items.", n)
			}
			return twin{r.id.String(), v.requestLink(r), title,
				v.T("已签名：%v。两笔都签齐后会登记两次。",
					"Signed by: %v. If both are completed, it is booked twice.", v.signersText(r))}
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

// addRepetition warns of a draft's conflicts and its twin, and adds the box that confirms a twin to the signing form.
func (v *visit) addRepetition(p *page.Page, sign *page.Form, d *draft.Draft) {
	t := v.twinOf(d)
	if p.Blocks = append(v.conflicts(d), p.Blocks...); t.id != "" {
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(&page.Message{Tone: page.Bad, Title: t.title, Lines: []string{t.detail},
			Links: []page.Link{{Text: v.T("查看上一笔", "See the earlier one"), Href: t.href}}}))
		sign.Fields = append(sign.Fields,
			page.Field{Name: "twin", Control: page.Hidden, Value: t.id},
			page.Field{Name: "again", Control: page.Checkbox, Label: v.T("我确实要再办理一笔", "I do want to book it a second time")})
	} else if v.requests(briefly).failure != nil {
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(&page.Message{Tone: page.Waiting,
			Title: v.T("无法核对同事是否已发起相同的业务。", "The desk cannot check whether a colleague has already started this."),
			Lines: []string{v.T("暂时无法读取待签业务。请先向同事确认，以免重复登记。",
				"The inbox cannot be read at the moment. Ask your colleagues first, so that it is not booked twice.")}}))
	}
}
