package desk

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// origin is what the desk remembers about the form that a draft came from.
type origin struct {
	// back is the form's address below the language, with what was entered.
	back string
	// details are shown beside the operations, in the language that the reader then has.
	details func(*visit) []page.Block
	// prepared are the transactions that the draft approves or withdraws, by ID. Their hashes are verified.
	prepared map[tx.ID]*tx.Prepared
	// uploads is nil unless the form had files for the document service.
	uploads *uploads
}

func originOf(d *draft.Draft) *origin {
	if o, ok := d.Note.(*origin); ok {
		return o
	}
	return &origin{}
}

// maxBackBytes bounds the part of an address that refills a form.
const maxBackBytes = 16 << 10

func (v *visit) newOrigin() *origin {
	o := &origin{back: strings.TrimPrefix(v.r.URL.EscapedPath(), v.link(""))}
	entered := url.Values{}
	for name, values := range v.in.Values {
		if name != "do" && values[0] != "" {
			entered[name] = values
		}
	}
	if query := entered.Encode(); query != "" && len(query) < maxBackBytes {
		o.back += "?" + query
	}
	return o
}

// propose tries the messages of a form, such as a *tx.Surrender, and leads to the page on which they are signed. It does
// nothing if the form has a mistake.
func (v *visit) propose(messages ...any) {
	operations := make([]tx.Operation, len(messages))
	for i, m := range messages {
		operations[i] = form.Wrap(m)
	}
	v.proposeFor(v.self.Id, operations, v.newOrigin())
}

// proposeFor is propose for operations that any party asks for.
func (v *visit) proposeFor(party string, operations []tx.Operation, from *origin) {
	if v.err != nil || v.in.Failed() {
		return
	}
	before, operations := v.inParts(operations)
	if v.err != nil || v.in.Failed() {
		return
	}
	from.uploads = v.keepUploads(party, operations)
	d, err := v.desk.drafts.New(v.ctx, party, operations, from, before...)
	if from.uploads != nil && (err != nil || d.Refusal != nil) {
		from.uploads.release()
	}
	if no, malformed := errors.AsType[*tx.Rejection](err); malformed {
		v.in.Fail("", "账本无法受理所填内容：%v。", "The ledger cannot accept this: %v.",
			v.T(no.Reason.TextChinese(), no.Reason.Text()))
		return
	}
	if v.fail(err); err == nil {
		v.redirect(v.link("check/" + d.ID))
	}
}

// showDraft shows a draft as it stands: to check and sign, or with its outcome.
func showDraft(v *visit) *page.Page {
	d, ok := v.desk.drafts.Get(v.r.PathValue("draft"))
	if !ok {
		return v.notFound()
	}
	if v.namesFresh = d.Failure != nil || d.State == draft.Unconfirmed; !v.namesFresh {
		v.loadSelf()
	}
	defer func() { v.err = nil }() // the draft's own state matters most when no node answers
	p := &page.Page{Caption: v.title(d.Operations())}
	if v.in.Values.Has("repeated") && d.State != draft.Unsigned {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("此业务已经签署过，没有重复提交。", "This was already signed. It was not sent twice.")})
	}
	v.addUploadWarning(p, &d)
	switch d.State {
	case draft.Unsigned:
		v.describeUnsigned(p, &d)
	case draft.Unconfirmed:
		v.describeUnconfirmed(p, &d)
	case draft.Circulating:
		v.describeCirculating(p, &d)
	default:
		v.describeReceipt(p, &d)
	}
	return p
}

func (v *visit) describeUnsigned(p *page.Page, d *draft.Draft) {
	back := page.Link{Text: v.T("返回修改", "Change"), Href: v.link("") + originOf(d).back}
	p.Title = v.T("核对并签名", "Check and sign")
	switch {
	case d.Refusal != nil:
		p.Title = v.T("账本不会受理此业务", "The ledger would reject this")
		p.Lead = v.T("这只是试运行：没有签署或登记任何内容。", "This was only a dry run. Nothing was signed or booked.")
		p.Add(v.explainRejection(d.Refusal, d.Operations()))
	case d.Expired():
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("试运行已超过%v分钟，请返回后重新提交。",
			"The dry run is more than %v minutes old. Go back and submit the form again.", int(draft.Lifetime.Minutes()))})
	case d.Failure != nil:
		_, m := v.explainError(d.Failure)
		m.Lines = append([]string{v.T("没有登记任何内容，可以再次签名。", "Nothing was booked. You can sign again.")},
			m.Lines...)
		p.Add(m)
	default:
		p.Add(v.routeMessage(d))
	}
	p.Add(v.summary(d)...)
	if back.Primary = true; d.Refusal != nil || d.Expired() {
		p.Add(page.Buttons{back})
		return
	}
	p.Add(v.consequences(d)...)
	checks, slips := v.seriesChecks(d)
	p.Blocks = append(checks, p.Blocks...)
	p.Blocks = append(v.pitfalls(d), p.Blocks...)
	sign := &page.Form{Action: v.link("check/" + d.ID), Back: back, Buttons: v.signButtons(d.Route)}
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
	v.addSlips(p, sign, d, slips)
	v.addUploadRefusal(p, sign, d)
	p.Add(sign)
}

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

func (v *visit) describeUnconfirmed(p *page.Page, d *draft.Draft) {
	p.Title = v.T("结果尚未确认", "The outcome is not known yet")
	m := &page.Message{Tone: page.Waiting, Title: v.T("已签名并发出，但未收到回执。它可能已经登记。",
		"This was signed and sent, but no receipt came. It may have been booked."), Lines: []string{
		v.T("请勿重新填写表单。点击下方按钮会重发同一笔交易；无论重发多少次，账本都只登记一次。重启工作台后也可继续。",
			"Do not fill in the form again. The button resends the same transaction, which the ledger books only once. "+
				"This also works after a restart of the desk."),
	}}
	if d.Failure != nil {
		_, cause := v.explainError(d.Failure)
		m.Lines = append(m.Lines, cause.Lines...)
	}
	p.Add(m, &page.Form{Action: v.link("check/" + d.ID),
		Buttons: []page.Button{{Label: v.T("重发并查询结果", "Send again and get the receipt")}}})
	p.Add(v.summary(d)...)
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

func (v *visit) describeReceipt(p *page.Page, d *draft.Draft) {
	p.Title = v.T("回执", "Receipt")
	receipts := v.table(text("账本记录", "Ledger record"),
		text("登记号|结果|账本时间|凭证", "Registration number|Result|Ledger time|Evidence"))
	accepted := 0
	for _, part := range d.Parts {
		r := part.Receipt
		if r == nil {
			receipts.Row(page.None, page.Tag(v.T("未提交", "Not sent"), page.Waiting), nil, nil)
			continue
		}
		result := page.Tag(v.T("已拒绝", "Rejected"), page.Bad)
		if r.Reason == tx.Accepted {
			result, accepted = page.Tag(v.T("已登记", "Booked"), page.Good), accepted+1
		}
		receipts.Row(page.Cell{Text: fmt.Sprint(r.Index), Note: part.ID.String()}, result, r.Time, v.proofLink(r.Id))
	}
	if no := d.Rejection(); no != nil {
		p.Title = v.T("账本拒绝了此业务", "The ledger rejected this")
		p.Lead = v.T("没有登记任何内容。", "Nothing was booked.")
		if accepted > 0 {
			p.Lead = v.T("前%v笔交易已登记，其余未登记。",
				"The first %v transactions were booked, and the others were not.", accepted)
		}
		p.Add(v.explainRejection(no, d.Operations()),
			page.Buttons{{Text: v.T("返回修改", "Change"), Href: v.link("") + originOf(d).back}})
	} else {
		p.Add(v.confirmation(d)...)
	}
	p.Add(v.summary(d)...)
	p.Add(v.consequences(d)...)
	p.Add(receipts, page.PrintButton{})
}

// confirmation says what an accepted draft has achieved, and what comes next.
func (v *visit) confirmation(d *draft.Draft) []page.Block {
	operations := d.Operations()
	last := &operations[len(operations)-1]
	done := &page.Confirmation{Title: v.T("已登记", "Booked"), Text: v.T("业务已办理完毕。", "There is nothing more to do.")}
	next := page.Buttons{{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")}}
	switch {
	case d.Route == draft.Prepare:
		done.Title = v.T("已提交复核", "Sent for approval")
		done.Text = v.T("同事在其工作台复核后才会生效。", "It takes effect when a colleague approves it at their desk.")
	case last.GetApprove() != nil:
		done.Title = v.T("已复核", "Approved")
		if v.stillWaiting(tx.ID(last.GetApprove().Prepared)) {
			done.Text = v.T("还须其他同事复核后才会生效。", "It takes effect when more colleagues have approved it.")
		} else if v.err != nil {
			done.Text = v.T("您的复核已登记。", "Your approval is booked.")
		}
	case last.GetTakeOrders() != nil || last.GetTakeBest() != nil || last.GetAcceptBlock() != nil:
		done.Title = v.T("已成交", "Traded")
		done.Text = v.T("配额和资金在今日收市后交收。", "Allowances and money change hands after today's close.")
		next = append(next, page.Link{Text: v.T("返回交易", "Back to trading"), Href: v.link("") + originOf(d).screen()})
	case last.OrderReference() != nil:
		done.Title = v.T("申报已登记", "Order placed")
		done.Text = v.T("相应的资金或配额已锁定，直至成交、撤单或收市。",
			"Its money or allowances are locked until it trades, you withdraw it, or the day closes.")
		next = append(next, page.Link{Text: v.T("返回交易", "Back to trading"), Href: v.link("") + originOf(d).screen()})
	case draft.OwnName(last) != nil:
		done.Title = v.T("申请已提交", "Application submitted")
		done.Text = v.T("正在等待审核，进度见首页。", "It now waits for a decision. The home page shows its progress.")
	}
	return []page.Block{done, next}
}

// screen returns the form's address without what was entered, apart from the instrument.
func (o *origin) screen() string {
	path, query, _ := strings.Cut(o.back, "?")
	if values, err := url.ParseQuery(query); err == nil && values.Has("instrument") {
		return path + "?" + url.Values{"instrument": values["instrument"]}.Encode()
	}
	return path
}
