package people

import (
	"cmp"
	"fmt"
	"slices"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func actions() []*core.Action {
	key := core.Field{Label: text("密钥持有人", "Key holder"), Choices: keyChoices}
	limit := core.Field{Empty: text("不限", "No limit")}
	return []*core.Action{
		{Op: new(tx.OpenAccount), Heading: domain.UnderAccounts, Verb: text("开立账户", "open the account"),
			Sheet: &core.Sheet{Kind: bulk.Accounts, Hint: text(
				"每个账户一行。“角色”填重点排放单位或其他机构；多人的“公钥及证明”用分号隔开。",
				"One row for each account. The column proven has the keys with their proofs, separated by semicolons.")},
			Shortcut: tx.Registry,
			Concerns: func(_ *core.Lookup, op *tx.Operation) []string { return []string{op.GetOpenAccount().Name} },
			Show:     showOpeningForm, Result: reportOpening, NextScreens: []string{"openings", "accounts"},
			Next: text("该单位的人员现在可以使用其工作台。", "Its people can now use their desks."),
			Fields: core.Fields{
				"Id": {Hint: text("须与制作公钥证明时所用的标识一致，开户后不能更改。",
					"The ID for which the keys were proved. It can never change.")},
				"Role":   {Label: text("账户类型", "Kind of account"), Choices: roleChoices},
				"Name":   {Label: text("单位名称", "Name")},
				"Region": {Is: form.MayBeEmpty},
				"USCC":   {Is: form.MayBeEmpty},
				"Sector": {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry},
					Hint: text("重点排放单位不选行业的，登记为发电。", "A company without a sector will be a power company.")},
				"MoreSectors": {For: []tx.Role{tx.Registry}},
				"Document":    {Label: text("文号", "Document")},
			}},
		{Op: new(tx.AddKey), Heading: domain.UnderAccounts, OfferedOn: "people", Verb: text("添加密钥", "add the key"),
			Show: preferScreen("people/invite"), Result: reportAddedKey, NextScreens: []string{"people"},
			Fields: core.Fields{"AddKey.Key": {Label: text("新密钥", "New key")}, "Person": {Label: text("姓名", "Name")}}},
		{Op: new(tx.RevokeKey), Heading: domain.UnderAccounts, OfferedOn: "people", Verb: text("撤销密钥", "revoke the key"),
			Says: text("撤销密钥（{Key}）", "revoke a key ({Key})"),
			Meaning: text("该密钥将立即失效，不能再签名或查询。",
				"The key stops working at once, for signing and for reading."),
			Result: reportRevokedKey, NextScreens: []string{"people"}, Fields: core.Fields{"Key": key}},
		{Op: new(tx.SetPolicy), Heading: domain.UnderAccounts, OfferedOn: "people",
			Verb: text("设置签署人数", "set the number of signers"),
			Says: text("规定每项{Operation}须由{Persons}人签署", "set the number of signers for {Operation} to {Persons}"),
			Show: preferScreen("people/policy"), NextScreens: []string{"people"},
			Fields: core.Fields{
				"Operation": {Label: text("业务", "Kind of action"), Choices: operationChoices},
				"Persons":   {Label: text("须签署人数", "People who sign")},
			}},
		{Op: new(tx.RecoverKeys), Heading: domain.UnderAccounts, Verb: text("重置全部密钥", "replace all keys"),
			Meaning:     text("下列密钥将取代该账户现有的全部密钥。", "These keys replace all present keys of the account."),
			FromAccount: core.AccountLink{Order: 120, Field: "Party"}, Show: preferScreen("openings/recovery"),
			Result: reportRecovery, NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{
				"Party":    {Accounts: domain.AccountsOf(tx.Roles()...)},
				"Document": {Label: text("依据文号", "Document number")},
			}},
		{Op: new(tx.StopRecovery), Heading: domain.UnderAccounts,
			Verb: text("终止密钥重置", "stop the replacement of keys")},
		{Op: new(tx.SetKeyLimit), Heading: domain.UnderAccounts, OfferedOn: "people", Verb: text("设置限额", "set the limits"),
			Says:    text("重新设置个人限额（{Key}）", "replace a person's limits ({Key})"),
			Meaning: text("限额适用于此人的全部密钥；超出时须另一人签署。", "Above a limit, a second person must sign."),
			NoSum:   true, NextScreens: []string{"people"},
			Fields: core.Fields{"Key": key, "Tonnes": limit, "Amount": limit, "DayTonnes": limit, "DayAmount": limit}},
		{Op: new(tx.SetKeyRights), Heading: domain.UnderAccounts, OfferedOn: "people", Verb: text("设置权限", "set the rights"),
			Says: text("将密钥（{Key}）的权限改为：{Rights}", "set the rights of a key ({Key}) to: {Rights}"),
			Show: preferScreen("people"), NextScreens: []string{"people"}, Fields: core.Fields{"Key": key}},
	}
}

func keyChoices(v *core.Visit) []page.Option { return domain.KeyOptions(v, false) }

func operationChoices(v *core.Visit) (all []page.Option) {
	for _, r := range v.OwnRules() {
		all = append(all, page.Option{Value: r.Operation, Label: v.RuleName(&r)})
	}
	return all
}

// roleChoices offers the roles whose accounts the desk's role opens.
func roleChoices(v *core.Visit) (all []page.Option) {
	for _, role := range tx.Roles() {
		opener := tx.Ministry
		if slices.Contains(domain.Traders, role) {
			opener = tx.Registry
		} else if role == tx.CCERParticipant {
			opener = tx.CCERRegistry
		}
		if v.Is(opener) && role != tx.Ministry && role != tx.Timekeeper && role.Since() <= v.Head.ProtocolVersion {
			all = append(all, page.Option{Value: fmt.Sprintf("%d", role), Label: v.Term(role)})
		}
	}
	return all
}

// preferScreen returns an Action.Show that redirects to a screen. The generated form remains for addresses with values.
func preferScreen(path string) func(*core.Form) {
	return func(f *core.Form) {
		if len(f.In.Values)+len(f.In.Errors) == 0 {
			f.Redirect(f.Link(path))
			return
		}
		f.Generate()
	}
}

func showOpeningForm(f *core.Form) {
	f.Generate()
	f.Page.Add(&page.Message{
		Title: f.T("已在工作台提交申请的单位，无须在此填写。", "An applicant who used a desk needs nothing entered here."),
		Links: []page.Link{{Text: f.T("查看开户申请", "See the applications"), Href: f.Link("openings")}}})
}

func reportOpening(o *core.Receipt, op *tx.Operation) {
	m := op.GetOpenAccount()
	o.SetTitle("账户已开立", "Account opened")
	o.Result("%v的账户已开立，账户标识为%v。", "%v now has the account %v.", m.Name, m.Id)
}

func reportAddedKey(o *core.Receipt, op *tx.Operation) {
	o.Result("已添加%v的密钥。", "The key of %v is added.",
		cmp.Or(op.GetAddKey().Key.Person, o.Visit.T("未具名人员", "an unnamed person")))
}

func reportRevokedKey(o *core.Receipt, op *tx.Operation) {
	o.Result("原密钥已撤销，不能再签名或查询：%v。",
		"The former key is revoked, and can no longer sign or read: %v.", o.Visit.Person(op.GetRevokeKey().Key))
}

func reportRecovery(o *core.Receipt, op *tx.Operation) {
	if o.Record(op.GetRecoverKeys().Party).Role == tx.Ministry {
		o.Step("新密钥在等待期满后生效；期间生态环境部可以终止重置。",
			"The new keys take effect after a waiting period, in which the ministry can stop this.")
	}
}
