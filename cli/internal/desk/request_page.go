package desk

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// showRequest shows one request, with what the desk's person can do about it. It does not use the key.
func showRequest(v *visit) *page.Page {
	r := v.chosenRequest()
	if r == nil {
		return nil
	}
	v.try(patiently, r)
	r.content.Closed = r.state != inbox.Open
	p := &page.Page{Caption: v.concerned(r), Title: v.requestTitle(r)}
	if v.in.Values.Has("added") {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("文件中的签名已加入。", "The file's signatures were added.")})
	}
	if v.in.Values.Has("late") {
		p.Lead = v.T("此业务在您打开页面后已经结束，本次操作没有生效。",
			"This ended while your page was open, so your last step changed nothing.")
	}
	f := &page.Form{Action: v.requestLink(r), Back: page.Link{Text: v.T("返回列表", "Back to the inbox"), Href: v.link("review")}}
	if r.state == inbox.Open {
		v.offerSteps(p, f, r)
	} else {
		v.offerCorrection(p, f, r)
	}
	if r.state == inbox.Booked && r.content.Parts[0].Body.Party == v.self.Id { // the earlier signers got no receipt
		p.Add(v.confirmation(&r.content)...)
	}
	if r.state == inbox.Booked && r.stored != nil {
		_ = v.drafts.Inspect(v.ctx, &r.content) // the page works without the booking's figures
	}
	if !v.keyHas(^tx.RightView) {
		f.Fields, f.Buttons = nil, nil
	}
	p.Add(v.progressFacts(r), f, page.Heading(v.T("业务内容", "Content")))
	defer v.tolerate()() // a request that names what the reader cannot look up can still be returned
	if r.state == inbox.Open {
		v.inspect(&r.content, "", &origin{})
	}
	if slices.ContainsFunc(f.Buttons, func(b page.Button) bool { return b.Value == "submit" }) {
		v.addRepetition(p, f, &r.content)
		f.Fields = append(f.Fields, heightField(&r.content))
	}
	var effects []page.Block
	if r.content.Preview != nil && !r.failed() {
		effects = v.effects(&r.content)
	}
	p.Add(v.summary(&r.content, effects...)...)
	raiseWarnings(p)
	if r.state == inbox.Open && r.stored != nil {
		v.offerFiles(p, r)
	}
	return p
}

// offerSteps describes what an open request needs.
func (v *visit) offerSteps(p *page.Page, f *page.Form, r *request) {
	button := func(value, zh, en string) {
		closes := value == "return" || value == "withdraw"
		f.Buttons = append(f.Buttons, page.Button{Label: v.T(zh, en), Value: value, Secondary: closes || len(f.Buttons) > 0})
	}
	if asked := v.unaddressed(r); len(asked) > 0 && r.from == v.self.Id {
		to := page.Field{Name: "to", Control: page.Select, Label: v.T("会签单位", "Institution that must sign"),
			Hint: v.T("对方将看到此业务的全部内容。", "It can then read the whole request.")}
		if len(asked) > 1 {
			to.Options = []page.Option{{Label: v.T("请选择", "Choose")}}
		}
		for _, id := range asked {
			to.Options = append(to.Options, page.Option{Value: id, Label: v.name(id)})
		}
		f.Fields = append(f.Fields, to)
		button("address", "发送", "Send")
	}
	known := tx.KnownOperations(r.content.Operations()...)
	switch {
	case !known, r.complete() && !slices.Contains(v.nextParties(r), v.self.Id):
	case v.signedByMe(r):
	case v.maySign(r):
		button("approve", "核对并签名", "Review and approve")
	default:
		p.Add(&page.Message{Title: v.T("您的密钥没有“复核”权限，请由有权限的同事签署。",
			`Your key lacks the right "approve". A colleague who has it must sign.`)})
	}
	if r.complete() && r.progress.Refusal != nil {
		r.content.Obstacle = r.progress.Refusal
		p.Add(v.heldMessage(r.progress.Refusal, r.unbooked()))
	}
	// Without a result there is nothing to say yet, because a signer's own dry run may get one.
	answer := r.content.Preview
	if r.complete() || answer.GetVerdict() != preview.NotChecked || len(answer.GetOutdated()) > 0 {
		p.Add(v.verdict(&r.content)...)
	}
	if known && r.untried() {
		f.Fields = append(f.Fields, page.Field{Name: "unchecked", Control: page.Checkbox,
			Label: v.T("所有人均已签名，不经试运行直接提交", "Everybody has signed: submit without a dry run"),
			Hint: v.T("如仍缺少签名，账本将拒绝，所有人须重新签署。",
				"If a signature is missing, it is rejected and everybody must sign again.")})
	}
	if known && (r.complete() || r.untried()) {
		button("submit", "提交登记", "Submit")
	}
	own := r.from == v.self.Id && v.signedByMe(r)
	if !own && v.hasInbox() {
		button("return", "退回并说明理由", "Return with a reason")
	} else if !own {
		p.Lead = v.T("如不同意，请撤回并告知制单人。附理由退回需要文件服务，本工作台未连接。",
			"If you disagree, withdraw it and tell your colleague why. Sending a reason needs a document service, which this desk lacks.")
	}
	if own || r.prepared != nil {
		button("withdraw", "撤回", "Withdraw")
	}
}

// heldMessage explains why the ledger does not accept a request at the moment.
func (v *visit) heldMessage(no *tx.Rejection, operations []tx.Operation) *page.Message {
	m := v.explainRejection(no, operations)
	if no.Reason == tx.ReferenceReused { // that never ends
		return m
	}
	m.Tone, m.Title = page.Waiting, v.T("账本暂不受理：%v", "Refused for now: %v", m.Title)
	m.Lines = slices.Insert(m.Lines, 0,
		v.T("签名保留至签署期限。原因消除后，请在“复核与会签”中提交，无须重新签名。",
			"Signatures are kept until the deadline. Once the cause is gone, submit it from the inbox. Nobody signs again."))
	return m
}

// offerCorrection describes a request that has ended, and lets its sender start again if it failed.
func (v *visit) offerCorrection(p *page.Page, f *page.Form, r *request) {
	m := v.closedMessage(r)
	p.Add(m)
	switch {
	case r.state == inbox.Booked && r.stored != nil && r.stored.Series.Sender() == v.self.Id:
		m.Links = append(m.Links, v.proofLink(r.stored.Series[len(r.stored.Series)-1].ID[:]))
	case r.state == inbox.Rejected && r.progress != nil && r.progress.Refusal != nil:
		p.Add(v.explainRejection(r.progress.Refusal, r.unbooked()))
	case r.stored != nil && (r.state == inbox.Returned || r.state == inbox.Withdrawn):
		m.Lines = append(m.Lines, v.T("已有的签名不因此作废：持有副本者在其有效期内仍可补齐签名并提交。",
			"This revokes no signature: whoever has a copy can complete and submit it until it expires."))
	}
	switch {
	case !r.failed() || r.from != v.self.Id:
	case v.approvable(r.prepared):
		m.Lines = append(m.Lines, v.T("制单仍在账本上。请先撤回，再修改后重新发起。",
			"It is still prepared on the ledger. Withdraw it there before you send a corrected one."))
		f.Buttons = []page.Button{{Label: v.T("撤回", "Withdraw"), Value: "withdraw"}}
	default:
		f.Buttons = []page.Button{{Label: v.T("修改后重新发起", "Correct and send again"), Value: "correct"}}
		if slices.ContainsFunc(v.requests(briefly).all, func(listed *request) bool { return listed.id == r.id }) {
			f.Buttons = append(f.Buttons, page.Button{Label: v.T("不再提醒", "Dismiss"), Value: "dismiss", Secondary: true})
		}
	}
}

func (v *visit) offerFiles(p *page.Page, r *request) {
	links := page.Buttons{{Text: v.T("下载会签文件", "Download the file"), Href: v.link("review/download", "id", r.id)}}
	if len(r.content.Parts) == 1 {
		links = append(links, page.Link{Text: v.T("下载命令行格式", "Download for the command line"),
			Href: v.link("review/download", "id", r.id, "format", "tx")})
	}
	p.Add(page.Heading(v.T("离线签署", "Offline signers")),
		append(links, page.Link{Text: v.T("上传已签文件", "Upload the signed file"), Href: v.link("review/file")}))
}

// tooLate leads to the page of a request that has ended since the person last saw it.
func (v *visit) tooLate(r *request) { v.redirect(v.link("review", "id", r.id, "late", 1)) }

func submitRequest(v *visit) {
	r := v.chosenRequest()
	switch do := v.in.Values.Get("do"); {
	case r == nil:
	case do == "withdraw" && v.approvable(r.prepared):
		v.proposeAbout(r.id, &tx.WithdrawPrepared{Prepared: r.id[:]})
	case do == "correct" && r.failed() && !v.approvable(r.prepared):
		v.withdrawRequest(r, v.formOf(r))
	case do == "dismiss" && r.failed() && !v.approvable(r.prepared):
		v.withdrawRequest(r, v.link("review"))
	case r.state != inbox.Open:
		v.tooLate(r)
	case do == "return":
		v.redirect(v.returnLink(r).Href)
	case r.prepared != nil:
		v.proposeAbout(r.id, &tx.Approve{Prepared: r.id[:]})
	case do == "withdraw":
		v.withdrawRequest(r, v.requestLink(r))
	case do == "address":
		v.addAddressee(r)
	case do == "submit":
		v.bookRequest(r)
	case v.signedByMe(r):
		v.in.Fail("", "您已签署过此业务，须由另一人签署。", "You have signed this already. A colleague must do this.")
	case !v.maySign(r):
		v.in.Fail("", "您的密钥无权签署此业务。", "Your key has no right to sign this.")
	default:
		v.importDraft(&r.content, "", &origin{back: requestPath(r.id)})
	}
}

// changed reports whether the inbox has accepted a change of a request. Otherwise it says why on the current page.
func (v *visit) changed(r *request, err error) bool {
	if documents.StatusOf(err) == http.StatusConflict {
		v.tooLate(r)
	} else if err != nil {
		_, m := v.explainError(err)
		v.report = append(v.report, m)
		v.in.Fail("", "文件服务未确认此操作。重复操作不会有副作用。",
			"The document service has not confirmed this. It is safe to repeat.")
	}
	return err == nil
}

// withdrawRequest closes a request or takes a failed one off the list, and goes on to an address.
func (v *visit) withdrawRequest(r *request, then string) {
	var err error
	if r.stored != nil {
		_, err = v.inbox(patiently).Withdraw(v.ctx, r.id, "")
	} else if r.state == inbox.Returned {
		_, err = v.inbox(patiently).Withdraw(v.ctx, v.returnSlip(r.id).ID(), "")
	}
	if v.changed(r, err) {
		v.drafts.Dismiss(r.id)
		v.redirect(then)
	}
}

func (v *visit) addAddressee(r *request) {
	v.try(patiently, r)
	to := v.in.Values.Get("to")
	if !r.stored.Involves(to) && !slices.Contains(v.unaddressed(r), to) {
		v.in.Fail("to", "请从列表中选择会签单位。", "Choose an institution from the list.")
	} else if _, err := r.content.Post(v.ctx, v.inbox(patiently), to); v.changed(r, err) {
		v.redirect(v.requestLink(r))
	}
}

func (v *visit) bookRequest(r *request) {
	d := &r.content
	if !v.keyHas(^tx.RightView) {
		v.in.Fail("", "您的密钥只能查看，请由签署人提交。", "Your key may only view. Ask a signer to submit it.")
	}
	if !v.inspect(d, "", &origin{back: requestPath(r.id)}) {
		return
	}
	if v.repeats(d) {
		v.in.Fail("again", "没有提交。如确需再办理一笔，请勾选此项。", "Nothing was submitted. Tick this box if you do want a second one.")
		return
	}
	switch err := v.drafts.Submit(v.ctx, d, v.in.Values.Has("unchecked"), v.shownHeight()); {
	case err == nil:
		v.redirect(v.link("check/" + d.ID))
	case errors.Is(err, draft.ErrChanged):
		v.in.Fail("", "页面打开后所涉数值已有变动，因此没有提交。请重新核对。",
			"Figures changed while this page was open, so nothing was submitted. Check it again.")
	case !errors.Is(err, draft.ErrNotReady):
		v.fail(err)
	case d.Route == draft.Unchecked:
		v.in.Fail("unchecked", "没有提交。如所有人均已签名，请勾选此项。",
			"Nothing was submitted. Tick this box if everybody has signed.")
	default:
		v.in.Fail("", "没有提交，签名仍然保留：%v", "Nothing was submitted, and the signatures are kept: %v",
			v.explainRejection(cmp.Or(d.Refusal, d.Obstacle), d.Operations()).Title)
	}
}
