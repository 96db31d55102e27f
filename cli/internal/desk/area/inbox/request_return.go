package inbox

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// requestToReturn returns the request of the address. If the inbox is down, the form stays, with what was entered.
func requestToReturn(v *core.Visit) *signing.Request {
	id, err := tx.ParseID(v.In.Values.Get("id"))
	if err == nil && signing.HasInbox(v) {
		if r, err := signing.FindRequest(v, id); r != nil {
			return r
		} else if err != nil {
			return &signing.Request{ID: id, State: inbox.Open}
		}
	}
	v.NotFound()
	return nil
}

func showReturn(v *core.Visit) *page.Page {
	r := requestToReturn(v)
	if r == nil {
		return nil
	} else if r.State != inbox.Open {
		v.Redirect(signing.RequestLink(v, r))
		return nil
	}
	p := &page.Page{Title: v.T("退回此业务", "Return this request"),
		Lead: v.T("退回后不能恢复。发起人会在首页看到理由，可修改后重新发起。",
			"This is final. The sender sees your reason on the home page, and can send a corrected request.")}
	if len(r.Content.Parts) > 0 {
		p.Caption = strings.Join([]string{requestTitle(v, r), concerned(v, r), requestSum(v, r)}, " · ")
	}
	if r.Prepared != nil && signing.KeyHas(v, tx.RightPrepare) {
		p.Add(page.Paragraph(v.T("下一步请签名，从账本上撤回该制单。",
			"On the next page you sign its withdrawal from the ledger.")))
	}
	p.Add(&page.Form{
		Action: signing.ReturnLink(v, r).Href, Back: page.Link{Text: v.T("取消", "Cancel"), Href: signing.RequestLink(v, r)},
		Fields: []page.Field{{Name: "reason", Control: page.Lines, Label: v.T("退回理由", "Reason"),
			Hint: v.T("请说明须修改之处，不超过330个汉字。所有签署单位都能看到。",
				"Say what must change, in at most 1,000 letters. All signers can read it.")}},
		Buttons: []page.Button{{Label: v.T("退回", "Return")}},
	})
	return p
}

func submitReturn(v *core.Visit) {
	reason, err := parse.Paragraph(strings.Join(strings.Fields(v.In.Values.Get("reason")), " "))
	switch {
	case len(v.In.Values.Get("reason")) > inbox.MaxTextBytes:
		v.In.Fail("reason", "理由过长，请缩短至330个汉字以内。",
			"The reason is too long. Shorten it to 1,000 letters, or 330 Chinese characters.")
	case err != nil:
		v.In.Fail("reason", "理由含有无法显示的字符，请删除。", "The reason has a character that cannot be shown. Remove it.")
	case reason == "":
		v.In.Fail("reason", "请填写退回理由。", "Say why you return it.")
	}
	r := requestToReturn(v)
	if r == nil || v.Err != nil || v.In.Failed() {
		return
	}
	if r.State != inbox.Open && r.Reason != reason { // else it is a second click
		signing.TooLate(v, r)
		return
	}
	err = signing.AskInbox(v, signing.Briefly, func(ctx context.Context, c inbox.Client) (err error) {
		id := r.ID
		if r.Prepared != nil {
			slip := signing.ReturnSlip(v, r.ID)
			id = slip.ID()
			if r.State == inbox.Open {
				_, err = c.Post(ctx, slip, inbox.Envelope{})
			}
		}
		if err == nil {
			_, err = c.Return(ctx, id, reason)
		}
		return err
	})
	switch {
	case !changed(v, r, err):
	case signing.Approvable(v, r.Prepared) && signing.KeyHas(v, tx.RightPrepare):
		signing.ProposeAbout(v, r.ID, &tx.WithdrawPrepared{Prepared: r.ID[:]})
	default:
		v.Redirect(signing.RequestLink(v, r))
	}
}

// formOf returns the address of the form that a request came from, filled in as far as the desk can tell.
func formOf(v *core.Visit, r *signing.Request) string {
	if signing.EndedApplication.MatchString(r.Reason) {
		return v.Link("openings")
	}
	for _, d := range slices.Concat(v.Drafts.InState(draft.Circulating), v.Drafts.InState(draft.Answered)) {
		if from := signing.OriginOf(&d); d.RequestID() == r.ID && from.Entered.Sum != "" {
			return v.Link("") + from.Back
		}
	}
	operations := v.Catalog.Principal(r.Content.Operations())
	last := &operations[len(operations)-1]
	if o, ok := domain.ListedOrderOf(operations); ok && v.Is(domain.Traders...) {
		return v.Link("market", "instrument", o.Instrument, "side", map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}[o.Side],
			"tonnes", int64(o.Tonnes), "price", o.Price)
	}
	switch {
	case last.GetIssueAllowances() != nil, last.GetIssueTable() != nil:
		return v.Link("allocation")
	case last.GetDecideApplication() != nil && v.Is(domain.Deciders...):
		return v.Link("applications")
	case last.GetSurrender() != nil:
		return v.Link("surrender", "year", last.GetSurrender().Year)
	}
	for _, own := range v.OwnRules() {
		if own.Operation == rule.For(last).Operation && len(operations) == 1 {
			return v.Action(own.Operation, simpleFields(last)...)
		}
	}
	return v.Link("actions")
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
