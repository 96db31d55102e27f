package people

import (
	"cmp"
	"fmt"
	"net/http"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// showProgress shows the home page of a key that is not on the ledger yet.
func showProgress(v *core.Visit) *page.Page {
	own, live := v.Profile(), &page.Live{ID: "progress"}
	p := &page.Page{Caption: own.Name, Title: v.T("办理进度", "Your progress"),
		Refresh: page.Periodically, Blocks: []page.Block{live}}
	var a *inbox.Application
	if isApplicant(own) {
		a = ownApplication(v)
	}
	if a != nil && own.ID() != "" && a.Form.Account.Id != v.Config.Client.Party && v.Err == nil {
		// An answer was lost, or the key comes from a backup that is older than its application.
		storeApplication(v, a.Form, a.SignedForm)
		core.Reopen(v, "progress")
		return nil
	}
	out, err := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: v.Config.Client.Party})
	v.FailUnlessMissing(err)
	if len(out.GetParty().Keys) > 0 { // only a key of the account sees them
		v.Err = nil
		if own.Purpose != "" {
			core.ChangeProfile(v, func(p *profile.Profile) { p.Purpose, p.Application, p.Name = "", nil, out.Party.Name })
		}
		live.Blocks = []page.Block{
			&page.Confirmation{Title: v.T("账户可以使用了", "Your account is ready"),
				Text: v.T("您的密钥现在可以代表%v办理业务。", "Your key can now act for %v.", out.Party.Name)},
			page.Buttons{{Text: v.T("进入工作台", "Open the desk"), Href: v.Link(""), Primary: true}},
		}
		return p
	}
	steps := &page.Tasks{Title: v.T("步骤", "Steps"),
		Items: []page.Task{core.Done(v, page.Task{Text: v.T("创建密钥", "Create a key")})}}
	if own.KeyFile != "" {
		steps.Items = append(steps.Items, core.BackupTask(v))
	}
	if isApplicant(own) {
		live.Blocks = addApplicationSteps(v, steps, a)
	} else {
		addJoiningSteps(v, steps)
	}
	if v.Err != nil { // inside the live block, so that it goes away by itself
		_, m := v.ExplainError(v.Err)
		live.Blocks, v.Err = append(live.Blocks, m), nil
	}
	code := core.KeyCodeFact(v, v.OwnKey())
	if a != nil {
		code = applicationCodeFact(v, a.Form.Account)
	}
	live.Blocks = append(live.Blocks, steps, page.Facts{code},
		page.Paragraph(v.T("此页会自动更新。您也可以先退出，以后再来查看。",
			"This page updates itself. You can also exit, and come back later.")))
	return p
}

// isApplicant reports whether a key is meant for a new account. A key given by flags always is.
func isApplicant(p *profile.Profile) bool { return p.Purpose == profile.Apply || p.ID() == "" }

func waitingStep(v *core.Visit, text, detail string) page.Task {
	return page.Task{Text: text, Detail: detail, Status: v.T("等待中", "Waiting"), Tone: page.Waiting}
}

func addJoiningSteps(v *core.Visit, steps *page.Tasks) {
	steps.Items = append(steps.Items, v.Task(v.T("下载密钥申请文件", "Download your key request"), v.Link("progress/request"),
		v.T("请发给管理人员和密钥的同事，并当面或电话告知下方的校验码。文件不含机密。",
			"Send it to the colleague who manages keys, and tell them the check code below in person or by telephone. "+
				"The file holds no secret."),
		0))
	if v.Profile().Purpose != profile.Replace {
		steps.Items = append(steps.Items, waitingStep(v, v.T("同事添加您的密钥", "A colleague adds your key"),
			v.T("对方在“人员”中选择“邀请同事”。", `They choose "Invite a colleague" under People.`)))
		return
	}
	steps.Items = append(steps.Items,
		v.Task(v.T("打印密钥遗失报告", "Print the report of the loss"), v.Link("progress/letter"),
			v.T("仅当本单位能签名的人员不足时：请加盖公章，连同密钥申请文件送交注册登记机构。",
				"Only if too few colleagues can still sign: seal it, and send it to the registry with your key request."), 0),
		waitingStep(v, v.T("同事或注册登记机构更换密钥", "A colleague or the registry replaces your key"),
			v.T("同事在“人员”中选择“报告密钥遗失”。", `A colleague chooses "Report a lost key" under People.`)))
}

// ownApplication returns the key's latest application, or nil. Its state is empty if only this computer has it.
func ownApplication(v *core.Visit) *inbox.Application {
	c := v.Config
	if c.Documents != nil && v.Err == nil {
		a, err := signing.Inbox(v, signing.Patiently).OwnApplication(v.Ctx, *c.Client.Key)
		if err == nil {
			return a
		} else if documents.StatusOf(err) != http.StatusNotFound {
			v.Fail(err)
		}
	}
	return localApplication(v, v.Profile().Application)
}

// addApplicationSteps lists an applicant's steps. It returns a message if the application has failed.
func addApplicationSteps(v *core.Visit, steps *page.Tasks, a *inbox.Application) (problem []page.Block) {
	byFile := !signing.HasInbox(v)
	fill := page.Task{Text: v.T("填写开户申请", "Fill in the application"), Href: v.Link("apply"),
		Status: v.T("待办理", "To do"), Tone: page.Waiting}
	ended := func(title, remedy string) []page.Block {
		return []page.Block{&page.Message{Tone: page.Bad, Title: title, Lines: []string{remedy}}}
	}
	again := v.T("请打开开户申请，核对后再次提交。", "Open the application, check it, and send it again.")
	switch {
	case a == nil:
	case a.State == inbox.Returned:
		problem = ended(v.T("申请已被退回：%v", "The application was returned: %v", a.Reason), again)
	case a.State == inbox.Taken:
		problem = ended(v.T("该账户已用其他密钥开立", "The account was opened with other keys"),
			v.T("如系同事办理，请向其索取邀请文件；否则请立即联系注册登记机构。",
				"If a colleague did that, ask them for an invitation. Otherwise contact the registry at once."))
	case a.State == inbox.Expired, a.State == "" && !byFile && v.Err == nil:
		problem = ended(v.T("申请未送达或已过期", "The application has not arrived, or has expired"), again)
	default:
		fill.Detail = v.T("开户之前仍可修改，但须重新送交确认函。",
			"You can change it until the account is opened, but must then send a new letter.")
		steps.Items = append(steps.Items, core.Done(v, fill))
		if byFile {
			steps.Items = append(steps.Items, v.Task(v.T("下载开户申请文件", "Download the application"), v.Link("progress/request"),
				v.T("本网络没有文件服务，请将此文件发给注册登记机构。",
					"This network has no document service, so send this file to the registry."), 0))
		}
		last := waitingStep(v, v.T("注册登记机构审核并开户", "The registry checks it and opens the account"), "")
		if a.Created != 0 {
			last.Detail = v.T("申请已于%v送达，有效期至%v。",
				"The application arrived at %v, and is valid until %v.", a.Created, a.Expires.Day())
		}
		steps.Items = append(steps.Items, v.Task(v.T("打印确认函", "Print the letter of confirmation"), v.Link("progress/letter"),
			v.T("请加盖公章后送交注册登记机构，以证明申请出自本单位。",
				"Seal it and send it to the registry. It proves that the application is your company's."), 0), last)
		return nil
	}
	steps.Items = append(steps.Items, fill)
	return problem
}

func serveKeyRequest(v *core.Visit) *page.Page {
	own, c := v.Profile(), v.Config
	proven, err := tx.ProveKey(c.Founding.Hash, own.Party, *c.Client.Key)
	v.Fail(err)
	request := profile.File{Format: profile.KeyRequest, Identity: own.Identity,
		Proven: fmt.Sprintf("%s:%x", proven.Key.String(), proven.Proof)}
	content, err := request.Encode()
	return v.SendFile(v.T("密钥申请-%v.json", "key-request-%v.json", cmp.Or(own.Person, own.Party)), content, err)
}

// showLetter shows the letter with which an institution vouches for a key.
func showLetter(v *core.Visit) *page.Page {
	own := v.Profile()
	p := &page.Page{Caption: v.T("致注册登记机构", "To the registry")}
	var facts page.Facts
	if !isApplicant(own) {
		p.Title = v.T("密钥遗失报告", "Report of a lost key")
		p.Lead = v.T("本单位因密钥遗失已无法办理业务。请撤销本单位的全部密钥，并登记以下新密钥。",
			"We can no longer sign, because a key is lost. Please revoke all our keys, and register the new one below.")
		facts = page.Facts{
			{Label: v.T("单位名称", "Name"), Value: own.Name}, {Label: v.Label(term.AccountID), Value: own.Party},
			{Label: v.T("持有人", "Holder"), Value: own.Person}, core.KeyCodeFact(v, v.OwnKey()),
		}
	} else if a := ownApplication(v); a != nil {
		p.Title = v.T("开户申请确认函", "Confirmation of an account application")
		p.Lead = v.T("本单位确认以下开户申请，并授权所列人员凭该密钥代表本单位办理业务。",
			"We confirm this application, and authorise the person named to act for us with this key.")
		facts = append(applicationFacts(v, a), page.Fact{Label: v.T("申请编号", "Application ID"), Value: a.ID},
			applicationCodeFact(v, a.Form.Account))
	} else {
		return v.NotFound()
	}
	if v.Err != nil {
		return nil
	}
	p.Add(facts,
		page.Paragraph(v.T("\n法定代表人（签字）：\n\n单位（盖章）：\n\n日期：",
			"\nSignature of the legal representative:\n\nSeal:\n\nDate:")))
	p.AsDocument(page.Imprint{Issuer: facts[0].Value}, page.Link{Text: v.T("返回", "Go back"), Href: v.Link("progress")})
	return p
}

// showApply shows a new company's application for an account, filled in with its last one.
func showApply(v *core.Visit) *page.Page {
	own := v.Profile()
	if !isApplicant(own) {
		return core.GoHome(v)
	}
	last := inbox.Form{Account: &tx.OpenAccount{Keys: []tx.ProvenKey{{Person: own.Person}}}}
	if a := localApplication(v, own.Application); a != nil {
		last = a.Form
	}
	o, label := last.Account, core.FieldLabel[tx.OpenAccount]
	role := page.Field{Name: "role", Control: page.Radios, Label: label(v, "Role"), Value: fmt.Sprintf("%d", o.Role)}
	uses := map[tx.Role]page.Text{
		tx.KeyEmittingEntity: text("报告排放并清缴配额", "reports emissions and surrenders allowances"),
		tx.OtherInstitution:  text("只参与交易", "only trades"),
		tx.CCERParticipant:   text("开发或交易CCER", "develops projects or trades CCER"),
	}
	for _, r := range domain.Holders {
		role.Options = append(role.Options,
			page.Option{Value: fmt.Sprintf("%d", r), Label: v.T("%v：%v", "%v: %v", v.Label(r), uses[r])})
	}
	onlyEmitters := v.T("仅重点排放单位填写。", "Only for a company that must surrender allowances.")
	province := page.Field{Name: "province", Control: page.Select, Label: label(v, "Region"), Hint: onlyEmitters,
		Value: o.Region, Options: v.Choose()}
	for _, p := range v.Parties() {
		if p.Role == tx.RegionDepartment && p.ClosedHeight == 0 {
			province.Options = append(province.Options, page.Option{Value: p.Id, Label: v.Name(p.Id)})
		}
	}
	sector := form.Field[tx.Sector](v.Language, "sector", label(v, "Sector"))
	sector.Hint, sector.Value = onlyEmitters, fmt.Sprintf("%d", o.Sector)
	return &page.Page{Title: v.T("申请开户", "Apply for an account"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{
			role,
			{Name: "name", Label: label(v, "Name"), Hint: v.T("与营业执照一致。", "As on the business licence."), Value: o.Name},
			{Name: "code", Label: label(v, "USCC"), Hint: v.T("共18位。", "It has 18 characters."), Value: o.USCC},
			province, sector,
			{Name: "person", Label: v.T("您的姓名", "Your name"), Value: o.Keys[0].Person,
				Hint: v.T("您将具有全部权限，开户后可邀请同事。",
					"You get all rights, and can invite colleagues once the account is open.")},
			{Name: "contact", Label: v.T("联系方式", "Contact"), Value: last.Contact,
				Hint: v.T("联系人和电话，供注册登记机构核实，不记入账本。",
					"A person and a telephone number for the registry. The ledger does not store them.")},
		},
		Buttons: []page.Button{{Label: v.T("签名并提交申请", "Sign and send the application")}},
		Back:    page.Link{Text: v.T("返回", "Go back"), Href: v.Link("progress")},
	}}}
}

// readApplication returns the entered account, without keys. Its ID is the credit code, unless flags have given one.
func readApplication(v *core.Visit) *tx.OpenAccount {
	o := &tx.OpenAccount{Role: form.Get[tx.Role](v.In, "role"), Name: form.Get[string](v.In, "name")}
	var err error
	o.USCC, err = parse.CreditCode(form.Get[string](v.In, "code"))
	if err != nil {
		v.In.Fail("code", "%v。", "%v.", v.Cause(err))
	}
	o.Id = o.USCC
	if v.Profile().ID() == "" {
		o.Id = v.Config.Client.Party
	}
	if len(o.Name) > rule.MaxName {
		v.In.Fail("name", "名称不能超过%v字节。", "The name may have %v bytes.", rule.MaxName)
	}
	if o.Role == tx.KeyEmittingEntity {
		o.Region, o.Sector = form.Get[string](v.In, "province"), form.Get[tx.Sector](v.In, "sector")
	}
	for _, p := range v.Parties() {
		switch {
		case len(p.Keys) > 0: // the key's own account, opened while the form was on the screen
			v.Redirect(v.Link("progress"))
			return o
		case p.USCC == o.USCC && p.ClosedHeight == 0:
			v.In.Fail("code", "%v已用此代码开户。请向其人员索取邀请文件，或联系注册登记机构。",
				"%v already has an account with this code. Ask its people for an invitation, or contact the registry.", p.Name)
		case p.Id == o.Id && o.Id == o.USCC:
			o.Id += fmt.Sprint("-", p.OpenedHeight%100_000) // an ID is never given out again
		}
	}
	return o
}

func submitApply(v *core.Visit) {
	if !isApplicant(v.Profile()) {
		return
	}
	c, person := v.Config, core.ReadPerson(v)
	f := inbox.Form{Account: readApplication(v), Contact: form.Get[string](v.In, "contact")}
	if v.Err != nil || v.In.Failed() || v.Answered {
		return
	}
	key, proveErr := tx.ProveKey(c.Founding.Hash, f.Account.Id, *c.Client.Key)
	key.Person = person
	f.Account.Keys = []tx.ProvenKey{key}
	signed, err := f.Sign(c.Founding.Hash, c.Founding.ChainID, *c.Client.Key)
	v.Fail(cmp.Or(proveErr, err))
	if v.Err != nil {
		return
	}
	storeApplication(v, f, signed)
	if c.Documents != nil && v.Err == nil {
		_, err = signing.Inbox(v, signing.Patiently).Apply(v.Ctx, c.Founding.ChainID, f, *c.Client.Key)
		v.Fail(err)
	}
	core.Reopen(v, "progress")
}

func storeApplication(v *core.Visit, f inbox.Form, signed inbox.SignedForm) {
	core.ChangeProfile(v, func(p *profile.Profile) {
		p.Party, p.Name, p.Person, p.Application = f.Account.Id, f.Account.Name, f.Account.Keys[0].Person, signed.Signed
	})
}
