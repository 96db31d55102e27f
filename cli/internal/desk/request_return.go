package desk

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func (v *visit) returnLink(r *request) page.Link {
	return page.Link{Text: v.T("退回并说明理由", "Return with a reason"), Href: v.link("review/return", "id", r.id)}
}

// requestToReturn returns the request of the address. If the inbox is down, the form stays, with what was entered.
func (v *visit) requestToReturn() *request {
	id, err := tx.ParseID(v.in.Values.Get("id"))
	if err == nil && v.hasInbox() {
		if r, err := v.findRequest(id); r != nil {
			return r
		} else if err != nil {
			return &request{id: id, state: inbox.Open}
		}
	}
	v.notFound()
	return nil
}

func showReturn(v *visit) *page.Page {
	r := v.requestToReturn()
	if r == nil {
		return nil
	} else if r.state != inbox.Open {
		v.redirect(v.requestLink(r))
		return nil
	}
	p := &page.Page{Title: v.T("退回此业务", "Return this request"),
		Lead: v.T("退回后不能恢复。发起人会在首页看到理由，可修改后重新发起。",
			"This is final. The sender sees your reason on the home page, and can send a corrected request.")}
	if len(r.content.Parts) > 0 {
		p.Caption = strings.Join([]string{v.requestTitle(r), v.concerned(r), v.requestSum(r)}, " · ")
	}
	if r.prepared != nil && v.keyHas(tx.RightPrepare) {
		p.Add(page.Paragraph(v.T("下一步请签名，从账本上撤回该制单。",
			"On the next page you sign its withdrawal from the ledger.")))
	}
	p.Add(&page.Form{
		Action: v.returnLink(r).Href, Back: page.Link{Text: v.T("取消", "Cancel"), Href: v.requestLink(r)},
		Fields: []page.Field{{Name: "reason", Control: page.Lines, Label: v.T("退回理由", "Reason"),
			Hint: v.T("请说明须修改之处，不超过330个汉字。所有签署单位都能看到。",
				"Say what must change, in at most 1,000 letters. All signers can read it.")}},
		Buttons: []page.Button{{Label: v.T("退回", "Return")}},
	})
	return p
}

func submitReturn(v *visit) {
	reason, err := parse.Paragraph(strings.Join(strings.Fields(v.in.Values.Get("reason")), " "))
	switch {
	case len(v.in.Values.Get("reason")) > inbox.MaxTextBytes:
		v.in.Fail("reason", "理由过长，请缩短至330个汉字以内。",
			"The reason is too long. Shorten it to 1,000 letters, or 330 Chinese characters.")
	case err != nil:
		v.in.Fail("reason", "理由含有无法显示的字符，请删除。", "The reason has a character that cannot be shown. Remove it.")
	case reason == "":
		v.in.Fail("reason", "请填写退回理由。", "Say why you return it.")
	}
	r := v.requestToReturn()
	if r == nil || v.err != nil || v.in.Failed() {
		return
	}
	if r.state != inbox.Open && r.reason != reason { // else it is a second click
		v.tooLate(r)
		return
	}
	err = v.askInbox(briefly, func(ctx context.Context, c inbox.Client) (err error) {
		id := r.id
		if r.prepared != nil {
			slip := v.returnSlip(r.id)
			if id = slip.ID(); r.state == inbox.Open {
				_, err = c.Post(ctx, slip, inbox.Envelope{})
			}
		}
		if err == nil {
			_, err = c.Return(ctx, id, reason)
		}
		return err
	})
	switch {
	case !v.changed(r, err):
	case v.approvable(r.prepared) && v.keyHas(tx.RightPrepare):
		v.proposeAbout(r.id, &tx.WithdrawPrepared{Prepared: r.id[:]})
	default:
		v.redirect(v.requestLink(r))
	}
}

// formOf returns the address of the form that a request came from, filled in as far as the desk can tell.
func (v *visit) formOf(r *request) string {
	if endedApplication.MatchString(r.reason) {
		return v.link("openings")
	}
	for _, d := range slices.Concat(v.drafts.InState(draft.Circulating), v.drafts.InState(draft.Answered)) {
		if from := originOf(&d); d.RequestID() == r.id && from.entered.sum != "" {
			return v.link("") + from.back
		}
	}
	operations := v.catalog.Principal(r.content.Operations())
	last := &operations[len(operations)-1]
	if o, ok := listedOrderOf(operations); ok && v.is(traders...) {
		return v.link("market", "instrument", o.Instrument, "side", map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}[o.Side],
			"tonnes", int64(o.Tonnes), "price", o.Price)
	}
	switch {
	case last.GetIssueAllowances() != nil, last.GetIssueTable() != nil:
		return v.link("allocation")
	case last.GetDecideApplication() != nil && v.is(deciders...):
		return v.link("applications")
	case last.GetSurrender() != nil:
		return v.link("surrender", "year", last.GetSurrender().Year)
	}
	for _, own := range v.ownRules() {
		if own.Operation == rule.For(last).Operation && len(operations) == 1 {
			return v.action(own.Operation, simpleFields(last)...)
		}
	}
	return v.link("actions")
}

// simpleFields returns the names and values of an operation's texts, numbers and choices, as its form reads them.
func simpleFields(op *tx.Operation) (pairs []any) {
	for field, value := range form.Message(op).Fields() {
		_, enum := value.Interface().(interface{ EnumDescriptor() ([]byte, []int) })
		switch {
		case value.IsZero(), value.Kind() == reflect.String && draft.MadeUp(value.String()):
		case enum:
			pairs = append(pairs, field.Name, value.Int())
		case value.CanInt(), value.CanUint(), value.Kind() == reflect.String, value.Kind() == reflect.Bool:
			pairs = append(pairs, field.Name, value.Interface())
		}
	}
	return pairs
}
