package desk

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// showApply is a new company's application for an account, filled in with its last one.
func showApply(v *visit) *page.Page {
	own := v.profile()
	if !applies(own) {
		return goHome(v)
	}
	last := inbox.Form{Account: &tx.OpenAccount{Keys: []tx.ProvenKey{{Person: own.Person}}}}
	if a := v.localApplication(own.Application); a != nil {
		last = a.Form
	}
	o := last.Account
	role := page.Field{Name: "role", Control: page.Radios, Label: v.T("账户类型", "Kind of account"), Value: fmt.Sprintf("%d", o.Role)}
	uses := map[tx.Role]page.Text{
		tx.KeyEmittingEntity: text("报告排放并清缴配额", "reports emissions and surrenders allowances"),
		tx.OtherInstitution:  text("只参与交易", "only trades"),
		tx.CCERParticipant:   text("开发或交易CCER", "develops projects or trades CCER"),
	}
	for _, r := range holders {
		role.Options = append(role.Options, page.Option{Value: fmt.Sprintf("%d", r), Label: v.T("%v：%v", "%v: %v", v.Label(r), uses[r])})
	}
	onlyEmitters := v.T("仅重点排放单位填写。", "Only for a company that must surrender allowances.")
	province := page.Field{Name: "province", Control: page.Select, Label: v.Label(term.Province), Hint: onlyEmitters, Value: o.Region,
		Options: []page.Option{{Label: v.T("请选择", "Choose")}}}
	for _, p := range v.parties() {
		if p.Role == tx.RegionDepartment && p.ClosedHeight == 0 {
			province.Options = append(province.Options, page.Option{Value: p.Id, Label: v.name(p.Id)})
		}
	}
	sector := form.Field[tx.Sector](v.Language, "sector", v.Label(term.Sector))
	sector.Hint, sector.Value = onlyEmitters, fmt.Sprintf("%d", o.Sector)
	return &page.Page{Title: v.T("申请开户", "Apply for an account"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{
			role,
			{Name: "name", Label: v.T("单位名称", "Name"), Hint: v.T("与营业执照一致。", "As on the business licence."), Value: o.Name},
			{Name: "code", Label: v.Label(term.CreditCode), Hint: v.T("共18位。", "It has 18 characters."), Value: o.USCC},
			province, sector,
			{Name: "person", Label: v.T("您的姓名", "Your name"), Value: o.Keys[0].Person,
				Hint: v.T("您将具有全部权限，开户后可邀请同事。",
					"You get all rights, and can invite colleagues once the account is open.")},
			{Name: "contact", Label: v.T("联系方式", "Contact"), Value: last.Contact,
				Hint: v.T("联系人和电话，供注册登记机构核实，不记入账本。",
					"A person and a telephone number for the registry. The ledger does not store them.")},
		},
		Buttons: []page.Button{{Label: v.T("签名并提交申请", "Sign and send the application")}},
		Back:    page.Link{Text: v.T("返回", "Go back"), Href: v.link("progress")},
	}}}
}

// readApplication returns the entered account, without keys. Its ID is the credit code, unless flags have given one.
func (v *visit) readApplication() *tx.OpenAccount {
	o := &tx.OpenAccount{Role: form.Get[tx.Role](v.in, "role"), Name: form.Get[string](v.in, "name")}
	var err error
	if o.USCC, err = parse.CreditCode(form.Get[string](v.in, "code")); err != nil {
		v.in.Fail("code", "%v。", "%v.", v.cause(err))
	}
	if o.Id = o.USCC; v.profile().ID() == "" {
		o.Id = v.config.Client.Party
	}
	if len(o.Name) > rule.MaxName {
		v.in.Fail("name", "名称不能超过%v字节。", "The name may have %v bytes.", rule.MaxName)
	}
	if o.Role == tx.KeyEmittingEntity {
		o.Region, o.Sector = form.Get[string](v.in, "province"), form.Get[tx.Sector](v.in, "sector")
	}
	for _, p := range v.parties() {
		switch {
		case len(p.Keys) > 0: // the key's own account, opened while the form was on the screen
			v.redirect(v.link("progress"))
			return o
		case p.USCC == o.USCC && p.ClosedHeight == 0:
			v.in.Fail("code", "%v已用此代码开户。请向其人员索取邀请文件，或联系注册登记机构。",
				"%v already has an account with this code. Ask its people for an invitation, or contact the registry.", p.Name)
		case p.Id == o.Id && o.Id == o.USCC:
			o.Id += fmt.Sprint("-", p.OpenedHeight%100_000) // an ID is never given out again
		}
	}
	return o
}

func submitApply(v *visit) {
	if !applies(v.profile()) {
		return
	}
	c, person := v.config, v.readPerson()
	f := inbox.Form{Account: v.readApplication(), Contact: form.Get[string](v.in, "contact")}
	if v.err != nil || v.in.Failed() || v.answered {
		return
	}
	key, proveErr := tx.ProveKey(c.Founding.Hash, f.Account.Id, *c.Client.Key)
	key.Person = person
	f.Account.Keys = []tx.ProvenKey{key}
	signed, err := f.Sign(c.Founding.Hash, c.Founding.ChainID, *c.Client.Key)
	if v.fail(cmp.Or(proveErr, err)); v.err != nil {
		return
	}
	v.storeApplication(f, signed)
	if c.Documents != nil && v.err == nil {
		_, err = v.inbox(patiently).Apply(v.ctx, c.Founding.ChainID, f, *c.Client.Key)
		v.fail(err)
	}
	v.reopen("progress")
}

func (v *visit) storeApplication(f inbox.Form, signed inbox.SignedForm) {
	v.changeProfile(func(p *profile.Profile) {
		p.Party, p.Name, p.Person, p.Application = f.Account.Id, f.Account.Name, f.Account.Keys[0].Person, signed.Signed
	})
}
