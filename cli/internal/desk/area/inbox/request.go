package inbox

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// showRequest shows one request, with what the desk's person can do about it. If that is to sign it, it leads
// straight to the signing page. The request stays readable, and can be returned, if the key fails the dry run.
func showRequest(v *core.Visit) *page.Page {
	r := signing.ChosenRequest(v)
	if r == nil {
		return nil
	}
	signing.TryRequests(v, signing.Patiently, r)
	r.Content.Closed = r.State != inbox.Open
	p := &page.Page{Caption: requestParties(v, r), Title: requestTitle(v, r)}
	if v.In.Values.Has("added") {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("文件中的签名已加入。", "The file's signatures were added.")})
	}
	if v.In.Values.Has("late") {
		p.Lead = v.T("此业务在您打开页面后已经结束，本次操作没有生效。",
			"This ended while your page was open, so your last step changed nothing.")
	}
	f := &page.Form{Action: signing.RequestLink(v, r),
		Back: page.Link{Text: v.T("返回列表", "Back to the inbox"), Href: v.Link("review")}}
	if r.State == inbox.Open {
		offerSteps(v, p, f, r)
	} else {
		offerCorrection(v, p, f, r)
	}
	if len(f.Buttons) > 0 && f.Buttons[0].Value == "approve" && v.Request.Method == http.MethodGet &&
		!v.In.Values.Has("options") && !v.In.Values.Has("added") {
		v.Attempt(func() {
			approve(v, *r)
			if v.Err != nil {
				_, cause := v.ExplainError(v.Err)
				p.Add(cause)
			}
		})
		if v.Answered {
			return nil
		}
	}
	if r.State == inbox.Booked && r.Content.Sender() == v.Self.Id { // the earlier signers got no receipt
		p.Add(signing.Confirmation(v, &r.Content)...)
	}
	if r.State == inbox.Booked && r.Stored != nil {
		_ = v.Drafts.Inspect(v.Ctx, &r.Content) // the page works without the booking's figures
	}
	if !signing.KeyHas(v, ^tx.RightView) {
		f.Fields, f.Buttons = nil, nil
	}
	p.Add(signing.ProgressFacts(v, r), f)
	defer v.Tolerate()() // a request that names what the reader cannot look up can still be returned
	if r.State == inbox.Open {
		signing.Inspect(v, &r.Content, "", &signing.Origin{})
	}
	if slices.ContainsFunc(f.Buttons, func(b page.Button) bool { return b.Value == "submit" }) {
		signing.AddRepetition(v, p, f, &r.Content)
		f.Fields = append(f.Fields, signing.HeightField(&r.Content))
	}
	var effects []page.Block
	if r.Content.Preview != nil && !r.Failed() {
		effects = signing.Effects(v, &r.Content)
	}
	p.Add(signing.Summary(v, &r.Content, effects...)...)
	signing.RaiseWarnings(p)
	if r.State == inbox.Open && r.Stored != nil {
		offerFiles(v, p, r)
	}
	return p
}

// offerSteps describes what an open request needs.
func offerSteps(v *core.Visit, p *page.Page, f *page.Form, r *signing.Request) {
	button := func(value, zh, en string) {
		closes := value == "return" || value == "withdraw"
		f.Buttons = append(f.Buttons, page.Button{Label: v.T(zh, en), Value: value, Secondary: closes || len(f.Buttons) > 0})
	}
	if asked := signing.Unaddressed(v, r); len(asked) > 0 && r.From == v.Self.Id {
		to := page.Field{Name: "to", Control: page.Select, Label: v.T("会签单位", "Institution that must sign"),
			Hint: v.T("对方将看到此业务的全部内容。", "It can then read the whole request.")}
		if len(asked) > 1 {
			to.Options = v.Choose()
		}
		for _, id := range asked {
			to.Options = append(to.Options, page.Option{Value: id, Label: v.Name(id)})
		}
		f.Fields = append(f.Fields, to)
		button("address", "发送", "Send")
	}
	known := tx.KnownOperations(r.Content.Operations()...)
	switch {
	case !known, r.Complete() && !slices.Contains(signing.NextParties(v, r), v.Self.Id):
	case signing.SignedByMe(v, r):
	case signing.MaySign(v, r):
		button("approve", "核对并签名", "Review and approve")
	default:
		p.Add(&page.Message{Title: v.T("您的密钥没有“复核”权限，请由有权限的同事签署。",
			`Your key lacks the right "approve". A colleague who has it must sign.`)})
	}
	if r.Complete() && r.Progress.Refusal != nil {
		r.Content.Obstacle = r.Progress.Refusal
		p.Add(signing.HeldMessage(v, r.Progress.Refusal, r.Unbooked()))
	}
	// Without a result there is nothing to say yet, because a signer's own dry run may get one.
	answer := r.Content.Preview
	if r.Complete() || answer.GetVerdict() != preview.NotChecked || len(answer.GetOutdated()) > 0 {
		p.Add(signing.Verdict(v, &r.Content)...)
	}
	if known && r.Untried() {
		f.Fields = append(f.Fields, page.Field{Name: "unchecked", Control: page.Checkbox,
			Label: v.T("所有人均已签名，不经试运行直接提交", "Everybody has signed: submit without a dry run"),
			Hint: v.T("如仍缺少签名，账本将拒绝，所有人须重新签署。",
				"If a signature is missing, it is rejected and everybody must sign again.")})
	}
	if known && (r.Complete() || r.Untried()) {
		button("submit", "提交登记", "Submit")
	}
	own := r.From == v.Self.Id && signing.SignedByMe(v, r)
	if !own && signing.HasInbox(v) {
		button("return", "退回并说明理由", "Return with a reason")
	} else if !own {
		p.Lead = v.T("如不同意，请撤回并告知制单人。附理由退回需要文件服务，本工作台未连接。",
			"If you disagree, withdraw it and tell your colleague why. "+
				"Sending a reason needs a document service, which this desk lacks.")
	}
	if own || r.Prepared != nil {
		button("withdraw", "撤回", "Withdraw")
	}
}

// offerCorrection describes a request that has ended, and lets its sender start again if it failed.
func offerCorrection(v *core.Visit, p *page.Page, f *page.Form, r *signing.Request) {
	m := signing.ClosedMessage(v, r)
	p.Add(m)
	switch {
	case r.State == inbox.Booked && r.Stored != nil && r.Stored.Series.Sender() == v.Self.Id:
		m.Links = append(m.Links, signing.ProofLink(v, r.Stored.Series[len(r.Stored.Series)-1].ID[:]))
	case r.State == inbox.Rejected && r.Progress != nil && r.Progress.Refusal != nil:
		p.Add(v.ExplainRejection(r.Progress.Refusal, r.Unbooked()))
	case r.Stored != nil && (r.State == inbox.Returned || r.State == inbox.Withdrawn):
		m.Lines = append(m.Lines, v.T("已有的签名不因此作废：持有副本者在其有效期内仍可补齐签名并提交。",
			"This revokes no signature: whoever has a copy can complete and submit it until it expires."))
	}
	switch {
	case !r.Failed() || r.From != v.Self.Id:
	case signing.Approvable(v, r.Prepared):
		m.Lines = append(m.Lines, v.T("制单仍在账本上。请先撤回，再修改后重新发起。",
			"It is still prepared on the ledger. Withdraw it there before you send a corrected one."))
		f.Buttons = []page.Button{{Label: v.T("撤回", "Withdraw"), Value: "withdraw"}}
	default:
		f.Buttons = []page.Button{{Label: v.T("修改后重新发起", "Correct and send again"), Value: "correct"}}
		listed := signing.Requests(v, signing.Briefly).All
		if slices.ContainsFunc(listed, func(other *signing.Request) bool { return other.ID == r.ID }) {
			f.Buttons = append(f.Buttons, page.Button{Label: v.T("不再提醒", "Dismiss"), Value: "dismiss", Secondary: true})
		}
	}
}

func submitRequest(v *core.Visit) {
	r := signing.ChosenRequest(v)
	switch do := v.In.Values.Get("do"); {
	case r == nil:
	case do == "withdraw" && signing.Approvable(v, r.Prepared):
		signing.ProposeAbout(v, r.ID, &tx.WithdrawPrepared{Prepared: r.ID[:]})
	case do == "correct" && r.Failed() && !signing.Approvable(v, r.Prepared):
		withdrawRequest(v, r, originalFormLink(v, r))
	case do == "dismiss" && r.Failed() && !signing.Approvable(v, r.Prepared):
		withdrawRequest(v, r, v.Link("review"))
	case r.State != inbox.Open:
		signing.TooLate(v, r)
	case do == "return":
		v.Redirect(signing.ReturnLink(v, r).Href)
	case r.Prepared != nil:
		approve(v, *r)
	case do == "withdraw":
		withdrawRequest(v, r, signing.RequestLink(v, r))
	case do == "address":
		addAddressee(v, r)
	case do == "submit":
		bookRequest(v, r)
	case signing.SignedByMe(v, r):
		v.In.Fail("", "您已签署过此业务，须由另一人签署。", "You have signed this already. A colleague must do this.")
	case !signing.MaySign(v, r):
		v.In.Fail("", "您的密钥无权签署此业务。", "Your key has no right to sign this.")
	default:
		approve(v, *r)
	}
}

// approve leads to the signing page of an open request.
func approve(v *core.Visit, r signing.Request) {
	if r.Prepared != nil {
		signing.ProposeAbout(v, r.ID, &tx.Approve{Prepared: r.ID[:]})
	} else {
		signing.ImportDraft(v, &r.Content, "", &signing.Origin{Back: signing.RequestPath(r.ID)})
	}
}

// accepted reports whether the inbox has accepted a change to a request. Otherwise it says why on the current page.
func accepted(v *core.Visit, r *signing.Request, err error) bool {
	if documents.StatusOf(err) == http.StatusConflict {
		signing.TooLate(v, r)
	} else if err != nil {
		_, m := v.ExplainError(err)
		v.Report = append(v.Report, m)
		v.In.Fail("", "文件服务未确认此操作。重复操作不会有副作用。",
			"The document service has not confirmed this. It is safe to repeat.")
	}
	return err == nil
}

// withdrawRequest closes a request or takes a failed one off the list, and then redirects.
func withdrawRequest(v *core.Visit, r *signing.Request, then string) {
	var err error
	if r.Stored != nil {
		_, err = signing.Inbox(v, signing.Patiently).Withdraw(v.Ctx, r.ID, "")
	} else if r.State == inbox.Returned {
		_, err = signing.Inbox(v, signing.Patiently).Withdraw(v.Ctx, signing.ReturnSlip(v, r.ID).ID(), "")
	}
	if accepted(v, r, err) {
		v.Drafts.Dismiss(r.ID)
		v.Redirect(then)
	}
}

func addAddressee(v *core.Visit, r *signing.Request) {
	signing.TryRequests(v, signing.Patiently, r)
	to := v.In.Values.Get("to")
	if !r.Stored.Involves(to) && !slices.Contains(signing.Unaddressed(v, r), to) {
		v.In.Fail("to", "请从列表中选择会签单位。", "Choose an institution from the list.")
		return
	}
	if _, err := r.Content.Post(v.Ctx, signing.Inbox(v, signing.Patiently), to); accepted(v, r, err) {
		v.Redirect(signing.RequestLink(v, r))
	}
}

func bookRequest(v *core.Visit, r *signing.Request) {
	d := &r.Content
	if !signing.KeyHas(v, ^tx.RightView) {
		v.In.Fail("", "您的密钥只能查看，请由签署人提交。", "Your key may only view. Ask a signer to submit it.")
	}
	if !signing.Inspect(v, d, "", &signing.Origin{Back: signing.RequestPath(r.ID)}) {
		return
	}
	if signing.Repeats(v, d) {
		v.In.Fail("again", "没有提交。如确需再办理一笔，请勾选此项。",
			"Nothing was submitted. Tick this box if you do want a second one.")
		return
	}
	switch err := v.Drafts.Submit(v.Ctx, d, v.In.Values.Has("unchecked"), signing.ShownHeight(v)); {
	case err == nil:
		v.Redirect(v.Link("check/" + d.ID))
	case errors.Is(err, draft.ErrChanged):
		v.In.Fail("", "页面打开后所涉数值已有变动，因此没有提交。请重新核对。",
			"Figures changed while this page was open, so nothing was submitted. Check it again.")
	case !errors.Is(err, draft.ErrNotReady):
		v.Fail(err)
	case d.Route == draft.Unchecked:
		v.In.Fail("unchecked", "没有提交。如所有人均已签名，请勾选此项。",
			"Nothing was submitted. Tick this box if everybody has signed.")
	default:
		v.In.Fail("", "没有提交，签名仍然保留：%v", "Nothing was submitted, and the signatures are kept: %v",
			v.ExplainRejection(cmp.Or(d.Refusal, d.Obstacle), d.Operations()).Title)
	}
}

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
		p.Caption = strings.Join([]string{requestTitle(v, r), requestParties(v, r), requestSum(v, r)}, " · ")
	}
	if r.Prepared != nil && signing.KeyHas(v, tx.RightPrepare) {
		p.Add(page.Paragraph(v.T("下一步请签名，从账本上撤回该制单。",
			"On the next page you sign its withdrawal from the ledger.")))
	}
	if slices.ContainsFunc(signing.Effective(&r.Content), func(op tx.Operation) bool { return op.GetSealedBid() != nil }) {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("请勿写明真实单价或数量：文件服务的运营方可以读取理由。",
			"Do not state the true price or tonnes: the document service's operators can read the reason.")})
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
	case inbox.CheckRemark(reason) != nil:
		v.In.Fail("reason", "核对码会泄露出价，请删除。", "The reason contains a bid's code, which reveals the bid. Remove it.")
	case reason == "":
		v.In.Fail("reason", "请填写退回理由。", "Say why you return it.")
	}
	r := requestToReturn(v)
	if r == nil || v.Err != nil || v.In.Failed() {
		return
	}
	if r.State != inbox.Open && r.Reason != reason { // the same reason means a repeated click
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
	case !accepted(v, r, err):
	case signing.Approvable(v, r.Prepared) && signing.KeyHas(v, tx.RightPrepare):
		signing.ProposeAbout(v, r.ID, &tx.WithdrawPrepared{Prepared: r.ID[:]})
	default:
		v.Redirect(signing.RequestLink(v, r))
	}
}

// originalFormLink returns the address of the form that a request came from, filled in as far as the desk can tell.
func originalFormLink(v *core.Visit, r *signing.Request) string {
	if signing.EndedApplication.MatchString(r.Reason) {
		return v.Link("openings")
	}
	if address := core.ReopenInput(v, r.ID.String()); address != "" {
		return address
	}
	operations := v.Catalog.Principal(r.Content.Operations())
	last := &operations[len(operations)-1]
	if o, ok := domain.ListedOrderOf(operations); ok && v.Is(domain.Traders...) {
		side := map[tx.Side]string{tx.Buy: "buy", tx.Sell: "sell"}[o.Side]
		return v.Link("market", "instrument", o.Instrument, "side", side, "tonnes", int64(o.Tonnes), "price", o.Price)
	}
	switch {
	case last.GetIssueAllowances() != nil, last.GetIssueTable() != nil:
		return v.Link("allocation")
	case last.GetDecideApplication() != nil && v.Is(domain.Deciders...):
		return v.Link("applications")
	case last.GetSurrender() != nil:
		return v.Link("surrender", "year", last.GetSurrender().Year)
	}
	if len(operations) == 1 && v.MayAsk(last.Name()) {
		return v.Action(last.Name(), simpleFields(last)...)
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
