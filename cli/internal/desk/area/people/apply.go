package people

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// showApply is a new company's application for an account, filled in with its last one.
func showApply(v *core.Visit) *page.Page {
	own := v.Profile()
	if !applies(own) {
		return core.GoHome(v)
	}
	last := inbox.Form{Account: &tx.OpenAccount{Keys: []tx.ProvenKey{{Person: own.Person}}}}
	if a := localApplication(v, own.Application); a != nil {
		last = a.Form
	}
	o := last.Account
	role := page.Field{Name: "role", Control: page.Radios, Label: v.T("账户类型", "Kind of account"), Value: fmt.Sprintf("%d", o.Role)}
	uses := map[tx.Role]page.Text{
		tx.KeyEmittingEntity: text("报告排放并清缴配额", "reports emissions and surrenders allowances"),
		tx.OtherInstitution:  text("只参与交易", "only trades"),
		tx.CCERParticipant:   text("开发或交易CCER", "develops projects or trades CCER"),
	}
	for _, r := range domain.Holders {
		role.Options = append(role.Options, page.Option{Value: fmt.Sprintf("%d", r), Label: v.T("%v：%v", "%v: %v", v.Label(r), uses[r])})
	}
	onlyEmitters := v.T("仅重点排放单位填写。", "Only for a company that must surrender allowances.")
	province := page.Field{Name: "province", Control: page.Select, Label: v.Label(term.Province), Hint: onlyEmitters, Value: o.Region,
		Options: []page.Option{{Label: v.T("请选择", "Choose")}}}
	for _, p := range v.Parties() {
		if p.Role == tx.RegionDepartment && p.ClosedHeight == 0 {
			province.Options = append(province.Options, page.Option{Value: p.Id, Label: v.Name(p.Id)})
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
	if !applies(v.Profile()) {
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
