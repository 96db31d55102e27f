package desk

import (
	"cmp"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func reportOpening(o *achievement, op *tx.Operation) {
	m := op.GetOpenAccount()
	o.call("账户已开立", "Account opened")
	o.result("%v的账户已开立，账户标识为%v。", "%v now has the account %o.v.", m.Name, m.Id)
}

func reportAddedKey(o *achievement, op *tx.Operation) {
	o.result("已添加%v的密钥。", "The key of %v is added.", cmp.Or(op.GetAddKey().Key.Person, o.v.T("未具名人员", "an unnamed person")))
}

func reportRevokedKey(o *achievement, op *tx.Operation) {
	o.result("原密钥已撤销，不能再签名或查询：%v。",
		"The former key is revoked, and can no longer sign or read: %o.v.", o.v.person(op.GetRevokeKey().Key))
}

func reportRecovery(o *achievement, op *tx.Operation) {
	if o.record(op.GetRecoverKeys().Party).Role == tx.Ministry {
		o.step("新密钥在等待期满后生效；期间生态环境部可以终止重置。",
			"The new keys take effect after a waiting period, in which the ministry can stop this.")
	}
}

// easierAt returns an Action.Show that leads to a screen. The generated form remains for addresses with values.
func easierAt(path string) func(*Form) {
	return func(f *Form) {
		if len(f.in.Values)+len(f.in.Errors) == 0 {
			f.redirect(f.link(path))
			return
		}
		f.Generate()
	}
}

func showOpeningForm(f *Form) {
	f.Generate()
	if f.is(openers...) {
		f.Page.Add(&page.Message{
			Title: f.T("已在工作台提交申请的单位，无须在此填写。", "An applicant who used a desk needs nothing entered here."),
			Links: []page.Link{{Text: f.T("查看开户申请", "See the applications"), Href: f.link("openings")}}})
	}
}
