package desk

import (
	"errors"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

func (v *visit) routeMessage(d *draft.Draft) *page.Message {
	switch d.Route {
	case draft.Prepare:
		return &page.Message{Title: v.T("此业务须由同事复核。", "A colleague must approve this."), Lines: []string{
			v.T("您签名后，它会出现在同事的工作台上；复核时账本才检查其内容并办理。",
				"Once you sign, it appears on your colleagues' desks. The ledger checks its content and carries it out when they approve."),
		}}
	case draft.Circulate:
		return &page.Message{Title: v.T("此业务还须其他人会签。", "Other people must sign this too."), Lines: []string{
			v.T("您签名后会得到一个文件，请转交下一位签署人；最后一位签署人的工作台会试运行并提交。",
				"Once you sign, you get a file to pass on. The last signer's desk tries it on the ledger and submits it."),
		}}
	case draft.Unchecked:
		return &page.Message{Tone: page.Waiting, Title: v.T("此文件由命令行签署，无法试运行。",
			"This file was signed on the command line, so it allows no dry run."), Lines: []string{
			v.T("仅当您是最后一位签署人时才提交：缺少签名会被拒绝，并须重新制作文件。",
				"Submit it only if you are the last signer. With a signature missing it is rejected, and must be made again."),
		}}
	}
	return &page.Message{Tone: page.Good,
		Title: v.T("试运行通过，尚未登记。请核对后签名。", "The dry run passed. Nothing is booked until you sign.")}
}

func (v *visit) signButtons(route draft.Route) []page.Button {
	submit, passOn := page.Button{Label: v.T("签名并提交", "Sign and submit")},
		page.Button{Label: v.T("签名并生成会签文件", "Sign and pass on"), Value: "circulate"}
	switch route {
	case draft.Prepare:
		submit.Label = v.T("签名并提交复核", "Sign and send for approval")
	case draft.Circulate:
		return []page.Button{passOn}
	case draft.Unchecked:
		submit.Secondary = true
		return []page.Button{passOn, submit}
	}
	return []page.Button{submit}
}

func submitDraft(v *visit) {
	id, choice := v.r.PathValue("draft"), draft.Choice{Circulate: v.in.Values.Get("do") == "circulate"}
	if !v.slipsConfirmed(id) {
		return
	}
	if v.in.Values.Has("again") {
		choice.Despite = v.in.Values.Get("twin")
	}
	switch err := v.uploadAndSign(id, choice); {
	case errors.Is(err, draft.ErrDone):
		v.redirect(v.link("check/"+id, "repeated", 1))
	case errors.Is(err, draft.ErrTwin):
		v.in.Fail("again", "没有签名。如确需再办理一笔，请勾选此项。",
			"Nothing was signed. Tick this box if you do want a second one.")
	default: // the draft's page says what became of it
		v.redirect(v.link("check/" + id))
	}
}

func (v *visit) describeCirculating(p *page.Page, d *draft.Draft) {
	p.Title = v.T("请转交下一位签署人", "Pass the file on")
	p.Add(&page.Message{Tone: page.Waiting,
		Title: v.T("您已签名，但业务尚未登记。", "You have signed, but nothing is booked yet."), Lines: []string{
			v.T("请下载会签文件并交给下一位签署人：先是本单位同事，再是须会签的单位。对方在“复核与会签”中打开即可。",
				"Download the file and give it to the next signer: first your colleagues, then any other institution that must agree. "+
					"They open it under Review."),
			v.T("文件中的签名不会过期，请只交给签署人。",
				"The signatures in the file do not expire, so give it only to the signers."),
		}}, page.Buttons{{Text: v.T("下载会签文件", "Download the file"),
		Href: v.link("check/" + d.ID + "/file"), Primary: true}})
	p.Add(v.summary(d)...)
}

func serveRequestFile(v *visit) *page.Page {
	d, ok := v.desk.drafts.Get(v.r.PathValue("draft"))
	if !ok || d.State != draft.Circulating {
		return v.notFound()
	}
	return v.sendFile(d.Export())
}
