package signing

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
)

// ShowDraft shows a draft as it stands: to check and sign, or with its outcome.
func ShowDraft(v *core.Visit) *page.Page {
	d, ok := v.Drafts.Get(v.Request.PathValue("draft"))
	if !ok {
		return v.NotFound()
	}
	return DraftPage(v, d)
}

// DraftPage returns the signing page of a draft, or its outcome once it is signed.
func DraftPage(v *core.Visit, d draft.Draft) *page.Page {
	if d.IsRecovery() {
		return v.Catalog.RecoveryPage(v, &d)
	}
	v.NamesFresh = d.Failure != nil || d.State == draft.Unconfirmed
	if !v.NamesFresh {
		core.LoadSelf(v)
	}
	defer func() { v.Err = nil }() // the draft's own state matters most when no node answers
	p := &page.Page{Caption: Heading(v, &d)}
	if v.In.Values.Has("repeated") && d.State != draft.Unsigned {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("此业务已经签署过，没有重复提交。", "This was already signed. It was not sent twice.")})
	}
	addUploadWarning(v, p, &d)
	switch d.State {
	case draft.Unsigned:
		describeUnsigned(v, p, &d)
	case draft.Unconfirmed:
		describeUnconfirmed(v, p, &d)
	case draft.Circulating:
		describeCirculating(v, p, &d)
	default:
		describeReceipt(v, p, &d)
	}
	return p
}

func describeUnsigned(v *core.Visit, p *page.Page, d *draft.Draft) {
	back := page.Link{Text: v.T("返回修改", "Change"), Href: v.Link("") + OriginOf(d).Back}
	if OriginOf(d).reviewed() {
		back.Text = v.T("返回", "Go back")
	}
	if d.Refusal == nil {
		p.Caption, p.Title = core.JoinNames(v.T("核对并签名", "Check and sign"), p.Caption), Sentence(v, d)
		var meanings []string
		for _, op := range Effective(d) {
			if a := v.Catalog.Of(&op); a.MeaningIf == nil || a.MeaningIf(&op) {
				meanings = core.AppendNew(meanings, v.Show(a.Meaning))
			}
		}
		p.Lead = strings.TrimSpace(strings.Join(meanings, " "))
	}
	route := new(page.Message)
	switch {
	case d.Refusal != nil:
		p.Title = v.T("账本不会受理此业务", "The ledger would reject this")
		p.Lead = v.T("这只是试运行：没有签署或登记任何内容。", "This was only a dry run. Nothing was signed or booked.")
		why := v.ExplainRejection(d.Refusal, Effective(d))
		if changed := staleQuote(v, d, d.Refusal); changed != nil && d.Revised {
			why, back.Text = changed, v.T("按最新盘口重新申报", "Get a new quote")
		}
		p.Add(why)
	case d.Expired():
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("试运行已超过%v分钟，请返回后重新提交。",
			"The dry run is more than %v minutes old. Go back and submit the form again.", int(draft.Lifetime.Minutes()))})
	case d.Failure != nil:
		_, m := v.ExplainError(d.Failure)
		m.Lines = slices.Insert(m.Lines, 0, v.T("没有登记任何内容，可以再次签名。", "Nothing was booked. You can sign again."))
		p.Add(m)
	default:
		route = routeMessage(v, d)
		p.Add(route)
	}
	p.Add(Verdict(v, d)...)
	back.Primary = true
	if OriginOf(d).reviewed() && !d.Expired() { // the request's address would lead here again
		back.Href = v.Link("review")
	}
	if d.Refusal != nil || d.Expired() {
		p.Add(page.Buttons{back})
		p.Add(slices.Concat(Progress(v, d), Summary(v, d))...)
		RaiseWarnings(p)
		return
	}
	sign := &page.Form{Action: v.Link("check/" + d.ID), Back: back, Buttons: SigningButtons(v, d)}
	if core.InputChanged(v, OriginOf(d).saved) {
		p.Prepend(&page.Message{Tone: page.Waiting, Title: v.T("您此后又修改过表单，本页不含这些修改。",
			"You have edited the form since. This page does not include those changes.")})
	}
	if d.Revised {
		p.Prepend(&page.Message{Tone: page.Waiting,
			Title: v.T("签名页生成后账本已有变动，因此没有签名。请重新核对。",
				"The ledger changed while this page was open, so nothing was signed. Check it again.")})
		sign.Fields = []page.Field{HeightField(d)}
	}
	p.Add(Summary(v, d, slices.Concat(Effects(v, d), blocksOf(v, d, v.Catalog.Notes...))...)...)
	warnings := RaiseWarnings(p)
	columns := &page.Columns{Left: p.Blocks[warnings:], Right: slices.Concat(WayOut(v, d), []page.Block{sign}, Progress(v, d))}
	if columns.Left[0] == route {
		columns.Left, columns.Right = columns.Left[1:], append([]page.Block{route}, columns.Right...)
	}
	checks, slips := runChecks(v, d)
	p.Blocks = slices.Concat(pitfalls(v, d), checks, p.Blocks[:warnings])
	AddRepetition(v, p, sign, d)
	addSlips(v, p, sign, d, slips)
	addUploadRefusal(v, p, sign, d)
	if first := v.Catalog.Prerequisite(v, d); first != nil {
		*sign = *first
	}
	if len(p.Blocks) > 0 && route.Tone == page.Good { // nothing is green below a warning
		route.Tone = ""
	}
	p.Add(columns)
	p.Styles = append(p.Styles, "signing.css")
}

// HeightField records in a form the height of the preview that its page shows.
func HeightField(d *draft.Draft) page.Field {
	return page.Field{Name: "height", Control: page.Hidden, Value: strconv.FormatUint(d.Preview.GetHeight(), 10)}
}

// ShownHeight reads the value of HeightField.
func ShownHeight(v *core.Visit) uint64 {
	height, _ := strconv.ParseUint(v.In.Values.Get("height"), 10, 64) // 0 confirms nothing
	return height
}

func submitDraft(v *core.Visit) {
	id, do := v.Request.PathValue("draft"), v.In.Values.Get("do")
	d, ok := v.Drafts.Get(id)
	if ok && do == "dismiss" {
		v.Drafts.Dismiss(d.RequestID())
		v.Redirect(v.Link("review"))
		return
	}
	choice := draft.Choice{Circulate: do == "circulate", Inbox: Inbox(v, Patiently), Confirmed: ShownHeight(v),
		Repeats: func(d *draft.Draft) bool { return Repeats(v, d) }}
	if ok && (d.State == draft.Unsigned || d.Undelivered()) {
		r := requestOf(v, &d)
		// A second click may find the request booked by the first, and gets the receipt.
		if now, _ := v.Drafts.Get(id); r != nil && r.State != inbox.Open && now.State == d.State {
			TooLate(v, r)
			return
		}
		if d.Inbox && (OriginOf(&d).Proposed || r != nil && r.From == v.Self.Id) {
			choice.To = addressees(v, &d)
		}
		twinOf(v, &d) // reads the open requests now, because an upload may use up the visit's time
	}
	if ok && d.State == draft.Unsigned && v.Catalog.Prerequisite(v, &d) != nil {
		v.In.Fail("", "没有签名。请先填写本页的表单。", "Nothing was signed. First complete the form on this page.")
	}
	if v.In.Failed() || !slipsConfirmed(v, id) {
		return
	}
	defer finishInput(v, id)
	switch err := uploadAndSign(v, id, choice); {
	case errors.Is(err, draft.ErrDone):
		v.Redirect(v.Link("check/"+id, "repeated", 1))
	case errors.Is(err, draft.ErrTwin):
		v.In.Fail("again", "没有签名。如确需再办理一笔，请勾选此项。",
			"Nothing was signed. Tick this box if you do want a second one.")
	default: // the draft's page says what became of it
		v.Redirect(v.Link("check/" + id))
	}
}

func describeUnconfirmed(v *core.Visit, p *page.Page, d *draft.Draft) {
	p.Title = v.T("结果尚未确认", "The outcome is not known yet")
	m := &page.Message{Tone: page.Waiting, Title: v.T("已签名并发出，但未收到回执。它可能已经登记。",
		"This was signed and sent, but no receipt came. It may have been booked."), Lines: []string{
		v.T("请勿重新填写表单。点击下方按钮会重发同一笔账本交易；"+
			"无论重发多少次，账本都只登记一次。重启工作台后也可继续。",
			"Do not fill in the form again. The button resends the same transaction, which the ledger books only once. "+
				"This also works after a restart of the desk."),
	}}
	if d.Failure != nil {
		_, cause := v.ExplainError(d.Failure)
		m.Lines = append(m.Lines, cause.Lines...)
	}
	p.Add(m, &page.Form{Action: v.Link("check/" + d.ID),
		Buttons: []page.Button{{Label: v.T("重发并查询结果", "Send again and get the receipt")}}})
	p.Add(Summary(v, d)...)
}

// describeCirculating shows a draft that is signed and waits for others.
func describeCirculating(v *core.Visit, p *page.Page, d *draft.Draft) {
	m := &page.Message{Tone: page.Waiting,
		Title: v.T("您已签名，但业务尚未登记。", "You have signed, but nothing is booked yet.")}
	download := page.Link{Text: v.T("下载会签文件", "Download the file"), Href: v.Link("check/" + d.ID + "/file"), Primary: !d.Inbox}
	dismiss := page.Button{Label: v.T("不再提醒", "Dismiss"), Value: "dismiss", Secondary: true}
	onward := append(nextRequest(v, d),
		page.Link{Text: v.T("查看进度", "See its progress"), Href: v.Link(RequestPath(d.RequestID()))}, v.HomeLink())
	r := requestOf(v, d)
	if r != nil && d.Obstacle == nil && d.Failure == nil {
		TryRequests(v, Briefly, r)
	}
	p.Title = v.T("签名已保存", "Your signature is stored")
	switch {
	case r != nil && r.State != inbox.Open:
		p.Title = RequestStates[r.State].In(v.Language)
		p.Add(ClosedMessage(v, r), onward)
	case d.Undelivered():
		_, cause := v.ExplainError(d.Failure)
		p.Title = v.T("尚未确认送达", "Delivery is not confirmed")
		m.Lines = []string{v.T("请勿重新填写表单。可以重新发送，不会产生第二笔；"+
			"也可以下载文件，由下一位签署人在“签署文件”中打开。"+
			"如您是最后一位，可自己打开并提交。",
			`Do not fill in the form again. Sending again makes no second request. Or download the file for the next signer, `+
				`who opens it under "Sign a file". If you are the last signer, open it there yourself.`)}
		again := page.Button{Label: v.T("重新发送", "Send again"), Value: "circulate"}
		p.Add(m, cause, &page.Form{Action: v.Link("check/" + d.ID), Buttons: []page.Button{again, dismiss}, Back: download})
	case d.Failure != nil:
		_, cause := v.ExplainError(d.Failure)
		m.Lines = []string{v.T("如已签齐，请稍后在“复核与会签”中提交。",
			"If it was the last one, submit the request from the inbox later.")}
		p.Add(m, cause, onward)
	case d.Inbox && d.Held():
		p.Add(m, HeldMessage(v, d.Obstacle, d.Operations()), onward)
	case r != nil && r.Complete() && len(NextParties(v, r)) == 0:
		m.Lines = []string{v.T("已经签齐。如仍要办理，请在“复核与会签”中提交。",
			"Everybody has signed. If you still want it, submit it from the inbox.")}
		p.Add(m, onward)
	case d.Inbox:
		p.Title = v.T("已提交复核", "Sent for approval")
		m.Lines = []string{v.T("其他签署人会在首页看到此业务，最后一人签名后即提交登记。"+
			"如被退回，理由会显示在发起人的首页。",
			"The other signers see it on their home pages, and the last one's desk submits it. "+
				"If it is returned, the sender's home page says why.")}
		if r == nil {
			onward = append(onward, download)
		}
		p.Add(m, onward)
	default:
		p.Title = v.T("请转交下一位签署人", "Pass the file on")
		m.Lines = []string{v.T("请下载会签文件并交给下一位签署人：先是本单位同事，再是须会签的单位。"+
			"对方在“复核与会签”中打开即可。",
			"Download the file and give it to the next signer: first your colleagues, then any other institution that must agree. "+
				"They open it under Inbox.")}
		if d.Parts[0].Body.Expiry == 0 {
			m.Lines = append(m.Lines, v.T("文件中的签名不会过期，请只交给签署人。",
				"The signatures in the file do not expire, so give it only to the signers."))
		}
		dismiss.Label = v.T("不再办理，从列表中移除", "Give up, and take it off the list")
		p.Add(m, page.Buttons{download})
		p.Add(Summary(v, d)...)
		p.Add(&page.Form{Action: v.Link("check/" + d.ID), Buttons: []page.Button{dismiss}})
		return
	}
	p.Add(Summary(v, d)...)
}
