package signing

import (
	"errors"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api/preview"
)

// routeMessage says what happens once a draft is signed.
func routeMessage(v *core.Visit, d *draft.Draft) *page.Message {
	r := requestOf(v, d)
	switch {
	case r != nil && r.State != inbox.Open:
		return ClosedMessage(v, r)
	case !d.Inbox || d.Route != draft.Circulate:
		m := directRouteMessage(v, d)
		if d.Route == draft.Circulate {
			m.Lines = append(m.Lines, v.T("还须签署：%v。", "It still needs the signatures of: %v.", missingText(v, d)))
		}
		if from := OriginOf(d); from.InboxDown && !from.Proposed {
			m.Tone, m.Lines = page.Waiting, append(m.Lines, v.T("文件服务暂时不可用，无法核实此业务是否已被退回或撤回。",
				"The inbox is unavailable, so the desk cannot tell whether this was returned or withdrawn."))
		} else if from.InboxDown {
			m.Lines = append(m.Lines,
				v.T("文件服务暂时不可用，因此改用此方式。", "It goes this way because the inbox is unavailable."))
		}
		return m
	case d.Held():
		return HeldMessage(v, d.Obstacle, d.Operations())
	}
	return &page.Message{Title: othersTitle(v, d), Lines: []string{v.JoinSentences(
		v.T("您签名后，它会出现在以下各方的工作台上：%v。", "Once you sign, it is in the inbox of: %v.", missingText(v, d)),
		whenChecked(v, d))}}
}

func othersTitle(v *core.Visit, d *draft.Draft) string {
	if missingText(v, d) == v.T("本单位同事", "your colleagues") {
		return v.T("此业务须由同事复核。", "A colleague must approve this.")
	}
	return v.T("此业务还须其他人会签。", "Other people must sign this too.")
}

// missingText names who must sign after the desk's person: whom the ledger asks for, and whom the request waits for.
func missingText(v *core.Visit, d *draft.Draft) string {
	var names []string
	for _, s := range missing(v, d) {
		if s.Party == v.Self.Id {
			names = slices.Insert(names, 0, v.T("本单位同事", "your colleagues"))
		} else if asked := candidates(v, s.Party, s.Role); len(asked) == 1 {
			names = core.AppendNew(names, v.Name(asked[0]))
		} else {
			names = append(names, v.T("您随后选定的%v", "the %v that you choose next", v.Term(s.Role)))
		}
	}
	for _, party := range d.Awaited {
		if party != v.Self.Id {
			names = core.AppendNew(names, v.Name(party))
		}
	}
	return strings.Join(names, v.T("、", "; "))
}

// whenChecked says how far the ledger has checked a draft that others must still sign.
func whenChecked(v *core.Visit, d *draft.Draft) string {
	if d.Preview.GetVerdict() == preview.Accepted && d.Preview.Explanation == "" {
		return v.T("按现状账本会受理，最后一人签名时办理。",
			"As things stand, the ledger accepts it, and carries it out when the last person signs.")
	}
	return v.T("最后一人签名时，账本会检查其内容；届时可能还须其他单位会签。",
		"The ledger checks its content when the last person signs, and may ask for further signers.")
}

// directRouteMessage is routeMessage for a draft that will not wait in the inbox.
func directRouteMessage(v *core.Visit, d *draft.Draft) *page.Message {
	switch d.Route {
	case draft.Prepare:
		return &page.Message{Title: v.T("此业务须由同事复核。", "A colleague must approve this."), Lines: []string{
			v.JoinSentences(v.T("您签名后，它会出现在同事的工作台上。", "Once you sign, it appears on your colleagues' desks."),
				whenChecked(v, d)),
		}}
	case draft.Circulate:
		return &page.Message{Title: v.T("此业务还须其他人会签。", "Other people must sign this too."), Lines: []string{
			v.JoinSentences(v.T("您签名后会得到一个文件，请转交下一位签署人。", "Once you sign, you get a file to pass on."),
				whenChecked(v, d)),
		}}
	case draft.Unchecked:
		return &page.Message{Tone: page.Waiting, Title: v.T("此文件由命令行签署，无法试运行。",
			"This file was signed on the command line, so it allows no dry run."), Lines: []string{
			v.T("仅当您是最后一位签署人时才提交：缺少签名会被拒绝，并须重新制作文件。",
				"Submit it only if you are the last signer. With a signature missing it is rejected, and must be made again."),
		}}
	}
	if len(d.Preview.GetMissing()) > 0 { // an approval that is not the last one
		return &page.Message{Title: othersTitle(v, d), Lines: []string{whenChecked(v, d)}}
	}
	for _, caveat := range v.Catalog.Caveats {
		if m := caveat(v, d); m != nil {
			return m
		}
	}
	if d.Preview.GetVerdict() == preview.Accepted && d.Preview.Explanation != "" { // the verdict has the condition
		return &page.Message{Title: v.T("尚未登记。请核对后签名。", "Nothing is booked until you sign.")}
	}
	return &page.Message{Tone: page.Good,
		Title: v.T("试运行通过，尚未登记。请核对后签名。", "The dry run passed. Nothing is booked until you sign.")}
}

// SigningButtons say what signing a draft does.
func SigningButtons(v *core.Visit, d *draft.Draft) []page.Button {
	route, verb := d.Route, Verb(v, d)
	submit := page.Button{Label: v.T("签名并%v", "Sign and %v", verb)}
	passOn := page.Button{Label: v.T("签名并转交会签：%v", "Sign and pass on: %v", verb), Value: "circulate"}
	switch {
	case route == draft.Send:
	case route == draft.Unchecked:
		submit.Secondary = true
		return []page.Button{passOn, submit}
	case d.Held():
		submit.Label = v.T("签名并留待提交：%v", "Sign and keep for later: %v", verb)
	case route == draft.Prepare || d.Inbox:
		submit.Label = v.T("签名并提交复核：%v", "Sign and send for approval: %v", verb)
	default:
		submit = passOn
	}
	return []page.Button{submit}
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
	if !slipsConfirmed(v, id) {
		return
	}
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

// describeCirculating shows a draft that is signed and waits for others.
func describeCirculating(v *core.Visit, p *page.Page, d *draft.Draft) {
	m := &page.Message{Tone: page.Waiting,
		Title: v.T("您已签名，但业务尚未登记。", "You have signed, but nothing is booked yet.")}
	download := page.Link{Text: v.T("下载会签文件", "Download the file"), Href: v.Link("check/" + d.ID + "/file"), Primary: !d.Inbox}
	dismiss := page.Button{Label: v.T("不再提醒", "Dismiss"), Value: "dismiss", Secondary: true}
	onward := page.Buttons{{Text: v.T("查看进度", "See its progress"), Href: v.Link(RequestPath(d.RequestID()))},
		{Text: v.T("返回首页", "Go to the home page"), Href: v.Link("")}}
	r := requestOf(v, d)
	if r != nil && d.Obstacle == nil && d.Failure == nil {
		TryRequests(v, Briefly, r)
	}
	switch {
	case r != nil && r.State != inbox.Open:
		p.Title = RequestStates[r.State].In(v.Language)
		p.Add(ClosedMessage(v, r), onward)
	case d.Undelivered():
		_, cause := v.ExplainError(d.Failure)
		p.Title = v.T("尚未确认送达", "Delivery is not confirmed")
		m.Lines = []string{v.T("请勿重新填写表单。可以重新发送，不会产生第二笔；也可以下载文件，由下一位签署人在“签署文件”中打开。如您是最后一位，可自己打开并提交。",
			`Do not fill in the form again. Sending again makes no second request. Or download the file for the next signer, who opens `+
				`it under "Sign a file". If you are the last signer, open it there yourself.`)}
		again := page.Button{Label: v.T("重新发送", "Send again"), Value: "circulate"}
		p.Add(m, cause, &page.Form{Action: v.Link("check/" + d.ID), Buttons: []page.Button{again, dismiss}, Back: download})
	case d.Failure != nil:
		_, cause := v.ExplainError(d.Failure)
		p.Title = v.T("签名已保存", "Your signature is stored")
		m.Lines = []string{v.T("如已签齐，请稍后在“复核与会签”中提交。",
			"If it was the last one, submit the request from the inbox later.")}
		p.Add(m, cause, onward)
	case d.Inbox && d.Held():
		p.Title = v.T("签名已保存", "Your signature is stored")
		p.Add(m, HeldMessage(v, d.Obstacle, d.Operations()), onward)
	case r != nil && r.Complete() && len(NextParties(v, r)) == 0:
		p.Title = v.T("签名已保存", "Your signature is stored")
		m.Lines = []string{v.T("已经签齐。如仍要办理，请在“复核与会签”中提交。",
			"Everybody has signed. If you still want it, submit it from the inbox.")}
		p.Add(m, onward)
	case d.Inbox:
		p.Title = v.T("已提交复核", "Sent for approval")
		m.Lines = []string{v.T("其他签署人会在首页看到此业务，最后一人签名后即提交登记。如被退回，理由会显示在发起人的首页。",
			"The other signers see it on their home pages, and the last one's desk submits it. "+
				"If it is returned, the sender's home page says why.")}
		if r == nil {
			onward = append(onward, download)
		}
		p.Add(m, onward)
	default:
		p.Title = v.T("请转交下一位签署人", "Pass the file on")
		m.Lines = []string{v.T("请下载会签文件并交给下一位签署人：先是本单位同事，再是须会签的单位。对方在“复核与会签”中打开即可。",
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
