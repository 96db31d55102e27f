package people

import (
	"context"
	"fmt"
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// openers are the roles that open accounts.
var openers = []tx.Role{tx.Registry, tx.CCERRegistry, tx.Ministry}

// localApplication verifies a signed form that did not come from the document service. It returns nil if that fails.
func localApplication(v *core.Visit, signed []byte) *inbox.Application {
	envelope := inbox.SignedForm{Signed: signed}
	f, id, err := envelope.Read(v.Config.Founding.Hash)
	if err != nil {
		return nil
	}
	return &inbox.Application{ID: id.String(), SignedForm: envelope, Form: f}
}

// beingOpened reports whether one of the operations opens an application's account.
func beingOpened(a *inbox.Application, operations []tx.Operation) bool {
	return slices.ContainsFunc(operations, func(op tx.Operation) bool { return a.Form.OpenedBy(op.GetOpenAccount()) })
}

// openApplications returns the applications that await a decision.
func openApplications(v *core.Visit, w signing.Patience) (all []*inbox.Application, err error) {
	err = signing.AskInbox(v, w, func(ctx context.Context, c inbox.Client) (err error) {
		all, err = c.Applications(ctx)
		return err
	})
	return all, err
}

func addOpeningTask(v *core.Visit, a *core.Agenda) {
	all, err := openApplications(v, signing.Briefly)
	if err == nil && len(all) == 0 {
		return
	}
	begun := signing.InFlight(v)
	all = slices.DeleteFunc(all, func(a *inbox.Application) bool { return beingOpened(a, begun) })
	task := v.Task(v.T("审核开户申请", "Decide on applications for accounts"),
		v.Link("openings"), v.Count(len(all), "%v项", "1 item", "%v items"), 0)
	if err != nil {
		task.Detail = v.T("暂时无法得知是否有新申请。", "It is not known now whether there are any.")
	}
	if err != nil || len(all) > 0 {
		a.Todo = append(a.Todo, task)
	}
}

func showOpenings(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("开户申请", "New accounts")}
	buttons := page.Buttons{
		{Text: v.T("全部账户", "All accounts"), Href: v.Link("accounts")},
		{Text: v.T("凭申请文件开户", "Open an account from a file"), Href: v.Link("openings/file")},
	}
	if v.Openable("openings/recovery") != nil {
		buttons = append(buttons, page.Link{Text: v.T("重置遗失的密钥", "Recover lost keys"), Href: v.Link("openings/recovery")})
	}
	p.Add(buttons)
	if !signing.HasInbox(v) {
		p.Lead = v.T("此工作台未连接文件服务，申请须以文件送达。",
			"This desk has no document service, so applications arrive as files.")
		return p
	}
	all, err := openApplications(v, signing.Patiently)
	if err != nil {
		_, m := v.ExplainError(err)
		p.Add(m)
		return p
	}
	t := v.Table(text("待审核的申请", "Open applications"),
		text("单位|统一社会信用代码|省级主管部门|收到时间|状态", "Applicant|Credit code|Province|Received|Status"))
	t.Empty = v.T("单位从工作台提交开户申请后在此列出。", "Applications appear here when companies send them.")
	begun := signing.InFlight(v)
	for _, a := range all {
		o, status := a.Form.Account, page.Tag(v.T("待审核", "To decide"), page.Waiting)
		if beingOpened(a, begun) {
			status = page.Tag(v.T("待复核", "Awaits approval"), "")
		}
		t.Row(page.Link{Text: o.Name, Href: v.Link("openings/" + a.ID)}, o.USCC, v.Name(o.Region), a.Created, status)
	}
	p.Add(v.Downloadable("account-applications", t))
	return p
}

func applicationFacts(v *core.Visit, a *inbox.Application) page.Facts {
	o, label := a.Form.Account, core.FieldLabel[tx.OpenAccount]
	var sectors, people []string
	for _, s := range core.SectorsOf(&tx.Party{Sector: o.Sector, MoreSectors: o.MoreSectors}) {
		sectors = append(sectors, v.Label(s))
	}
	for _, k := range o.Keys {
		people = append(people, k.Person)
	}
	return slices.DeleteFunc(page.Facts{
		{Label: label(v, "Name"), Value: o.Name}, {Label: label(v, "USCC"), Value: o.USCC},
		{Label: label(v, "Role"), Value: v.Label(o.Role)}, {Label: label(v, "Region"), Value: v.Name(o.Region)},
		{Label: label(v, "Sector"), Value: core.JoinNames(sectors...)},
		{Label: v.T("人员", "People"), Value: core.JoinNames(people...)},
		{Label: v.T("联系方式", "Contact"), Value: a.Form.Contact},
	}, func(f page.Fact) bool { return f.Value == "" })
}

// namedApplication returns the application that the address names, or nil.
func namedApplication(v *core.Visit) (*inbox.Application, tx.ID) {
	id, err := tx.ParseID(v.Request.PathValue("id"))
	if err != nil || !signing.HasInbox(v) {
		v.NotFound()
		return nil, id
	}
	a, err := signing.Inbox(v, signing.Patiently).Application(v.Ctx, id)
	v.Fail(err)
	return a, id
}

var applicationEnds = map[inbox.State]page.Text{
	inbox.Booked: text("账户已开立。", "The account is open."),
	inbox.Returned: text("申请已退回。申请人可看到理由，并可重新申请。",
		"The application is returned. The applicant sees the reason, and can apply again."),
	inbox.Replaced: text("申请人已提交新的申请。", "The applicant has sent a newer application."),
	inbox.Expired:  text("申请已过期。", "The application has expired."),
	inbox.Taken:    text("该账户已用其他密钥开立。", "The account was opened with other keys."),
}

var codeFromLetter = text("任何人都能冒名申请。请照该单位盖章的函件填写，不要向申请中的联系人索取。",
	"Anybody can apply in any name. Copy it from the sealed letter, and do not ask the application's contact for it.")

func confirmApplication(v *core.Visit, a *inbox.Application) {
	confirmCode(v, checkcode.OfAccount(*a.Form.Account),
		text("校验码与申请不符。请核对；如仍不符，申请可能在盖章后改动过或系冒名，请索取新的确认函。",
			"The code does not match. Check it. "+
				"The application may have changed since the letter, or be somebody else's: ask for a new letter."))
}

func applicationCodeFact(v *core.Visit, o *tx.OpenAccount) page.Fact {
	return page.Fact{Label: v.T("申请校验码", "Check code of the application"), Value: checkcode.OfAccount(*o)}
}

func showOpening(v *core.Visit) *page.Page {
	a, _ := namedApplication(v)
	if a == nil {
		return nil
	}
	p := &page.Page{Caption: v.T("开户申请", "Application for an account"), Title: a.Form.Account.Name}
	back := page.Link{Text: v.T("返回列表", "Back to the list"), Href: v.Link("openings")}
	if a.State != inbox.Open {
		p.Add(&page.Message{Title: v.Show(applicationEnds[a.State]), Lines: []string{a.Reason}},
			applicationFacts(v, a), page.Buttons{back})
		return p
	}
	if beingOpened(a, signing.InFlight(v)) {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("已有人签署开户，正等待复核。", "The opening is signed, and awaits approval."),
			Links: []page.Link{{Text: v.T("前往复核", "Go to the inbox"), Href: v.Link("review")}}})
	}
	code := codeField(v, codeFromLetter)
	code.Hint += v.T("函件上没有校验码的，请填写申请编号。退回时无须填写。",
		" If the letter has none, enter its application ID. A return needs neither.")
	decision := page.Field{Name: "decision", Control: page.Radios, Label: v.T("审核意见", "Decision"), Options: []page.Option{
		{Value: "open", Label: v.T("同意开户", "Open the account")}, {Value: "return", Label: v.T("退回申请", "Return the application")},
	}}
	reason := page.Field{Name: "reason", Label: v.T("退回理由", "Reason for a return"),
		Hint: v.T("申请人会看到此理由。退回立即生效，无须签名。",
			"The applicant reads it. A return takes effect at once, without a signature.")}
	fields := slices.Concat([]page.Field{decision, code}, proofFields(v), []page.Field{reason})
	p.Add(applicationFacts(v, a), &page.Form{Buttons: v.ContinueButton(), Back: back, Fields: fields})
	return p
}

func submitOpening(v *core.Visit) {
	a, id := namedApplication(v)
	if a == nil || a.State != inbox.Open {
		return
	}
	switch form.Get[string](v.In, "decision") {
	case "open":
		if form.Optional[string](v.In, "reason") != "" {
			v.In.Fail("reason", "您选择了同意开户。请删去理由，或改选退回。",
				"You chose to open the account. Delete the reason, or choose a return.")
		}
		if parse.Key(v.In.Values.Get("code")) != a.ID {
			confirmApplication(v, a)
		}
		identity := profile.Identity{Party: a.Form.Account.Id, Name: a.Form.Account.Name, Application: a.Signed}
		file, err := (&profile.File{Format: profile.KeyRequest, Identity: identity}).Encode()
		v.Fail(err)
		proposeOpening(v, a, file)
	case "return":
		if reason := form.Get[string](v.In, "reason"); !v.In.Failed() {
			_, err := signing.Inbox(v, signing.Patiently).ReturnApplication(v.Ctx, id, reason)
			v.Fail(err)
		}
	}
}

func showOpeningFile(v *core.Visit) *page.Page {
	return &page.Page{Title: v.T("凭申请文件开户", "Open an account from a file"), Blocks: []page.Block{&page.Form{
		Fields: append([]page.Field{{Name: core.SetupField, Control: page.File,
			Label: v.T("开户申请文件", "Application file")}, codeField(v, codeFromLetter)}, proofFields(v)...),
		Buttons: v.ContinueButton(),
	}}}
}

func submitOpeningFile(v *core.Visit) {
	upload := v.In.File(core.SetupField)
	f := core.DecodeDeskFile(v, upload, askAgain, profile.KeyRequest)
	if f == nil {
		return
	}
	a := localApplication(v, f.Application)
	if a == nil {
		v.In.Fail(core.SetupField, "文件中没有本网络的开户申请。%v",
			"The file has no application for an account on this network. %v", askAgain)
		return
	}
	confirmApplication(v, a)
	proposeOpening(v, a, upload.Content)
}

// proofFields asks for the papers that came with an application, if the protocol version records them.
func proofFields(v *core.Visit) []page.Field {
	if v.Head.ProtocolVersion < domain.ProofSince {
		return nil
	}
	return []page.Field{{Name: domain.AttachmentsField, Control: page.Files, Optional: true,
		Label: core.FieldLabel[tx.OpenAccount](v, "Files"),
		Hint: v.T("如营业执照、盖章函件的扫描件，至多9个。经签名的申请会自动一并留存。",
			"Up to 9 files, such as scans of the licence and the sealed letter. The signed application is added automatically.")}}
}

// proposeOpening opens an application's account. The application's file becomes part of the proof, and so outlasts
// the inbox's copy.
func proposeOpening(v *core.Visit, a *inbox.Application, file []byte) {
	o := *a.Form.Account
	if v.Head.ProtocolVersion >= domain.ProofSince {
		v.Fail(v.In.Attach(domain.AttachmentsField, "application.json", file))
		o.Document, o.Files = fmt.Sprintf("application-%.16s", a.ID), v.In.Digests(domain.AttachmentsField)
	}
	signing.Propose(v, &o)
}
