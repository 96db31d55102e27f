package people

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func showRecovery(v *core.Visit) *page.Page {
	codes := codeField(v, text("请照该单位盖章的遗失报告填写，每行一个。",
		"Copy them from the sealed reports of the loss, one on each line."))
	codes.Control = page.Lines
	return &page.Page{
		Title: v.T("重置遗失的密钥", "Recover lost keys"),
		Lead: v.T("该单位现有的全部密钥将永久撤销，新密钥具有全部权限。须由生态环境部会签。",
			"This revokes all keys of the account for good, and gives all rights to the new ones. The ministry signs too."),
		Blocks: []page.Block{&page.Form{Buttons: v.ContinueButton(), Fields: []page.Field{
			{Name: core.SetupField, Control: page.Files, Label: v.T("密钥申请文件", "Key requests"),
				Hint: v.T("每人一个。该单位的业务须几人签署，就至少需要几个。",
					"One for each person, and at least as many as must sign for the account.")},
			codes, {Name: "document", Label: v.T("依据文号", "Document number")},
		}}},
	}
}

func submitRecovery(v *core.Visit) {
	o := &tx.RecoverKeys{Document: form.Get[string](v.In, "document")}
	v.In.File(core.SetupField) // there must be one
	for _, upload := range v.In.Files[core.SetupField] {
		var key tx.ProvenKey
		o.Party, key = readKeyRequest(v, upload, o.Party)
		o.Keys = append(o.Keys, key)
	}
	if v.In.Failed() {
		return
	}
	out, err := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: o.Party})
	v.Fail(err)
	for i := range o.Keys { // limits follow the exact name
		name := &o.Keys[i].Person
		same := core.Find(out.GetParty().Keys, func(k tx.KeyRecord) bool { return k.RevokedHeight == 0 && parse.Key(k.Person) == parse.Key(*name) })
		*name = cmp.Or(same.Person, *name)
	}
	signing.Propose(v, o)
}
