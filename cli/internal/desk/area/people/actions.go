package people

import (
	"fmt"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func actions() []*core.Action {
	return []*core.Action{
		{Op: new(tx.OpenAccount), Heading: domain.UnderAccounts, Verb: text("开立账户", "open the account"),
			Shortcut: tx.Registry,
			Concerns: func(_ *core.Lookup, op *tx.Operation) []string { return []string{op.GetOpenAccount().Name} },
			Show:     showOpeningForm, Result: reportOpening, NextScreens: []string{"openings", "accounts"},
			Next: text("该单位的人员现在可以使用其工作台。", "Its people can now use their desks."),
			Fields: core.Fields{
				"Id": {Hint: text("须与制作公钥证明时所用的标识一致，开户后不能更改。",
					"The ID for which the keys were proved. It can never change.")},
				"Role":        {Choices: formRoles},
				"Region":      {Is: form.MayBeEmpty},
				"USCC":        {Is: form.MayBeEmpty},
				"Sector":      {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}},
				"MoreSectors": {For: []tx.Role{tx.Registry}},
				"Document":    {Label: text("文号", "Document")},
			}},
		{Op: new(tx.AddKey), Heading: domain.UnderAccounts, Verb: text("添加密钥", "add the key"),
			Show: easierAt("people/invite"), Result: reportAddedKey, NextScreens: []string{"people"},
			Fields: core.Fields{"AddKey.Key": {Label: text("新密钥", "New key")}}},
		{Op: new(tx.RevokeKey), Heading: domain.UnderAccounts, Verb: text("撤销密钥", "revoke the key"),
			Meaning: text("该密钥将立即失效，不能再签名或查询。",
				"The key stops working at once, for signing and for reading."),
			Result: reportRevokedKey, NextScreens: []string{"people"},
			Fields: core.Fields{"Key": {Label: text("密钥持有人", "Key of"), Choices: formKeys}}},
		{Op: new(tx.SetPolicy), Heading: domain.UnderAccounts, Verb: text("设置签署人数", "set the number of signers"),
			Show: easierAt("people/policy"), NextScreens: []string{"people"},
			Fields: core.Fields{"Operation": {Label: text("业务", "Action"), Choices: formOperations}}},
		{Op: new(tx.RecoverKeys), Heading: domain.UnderAccounts, Verb: text("重置全部密钥", "replace all keys"),
			Meaning:     text("下列密钥将取代该账户现有的全部密钥。", "These keys replace all present keys of the account."),
			FromAccount: core.AccountLink{Order: 120, Field: "Party"}, Show: easierAt("openings/recovery"),
			Result: reportRecovery, NextScreens: []string{"accounts", "account"},
			Fields: core.Fields{"Party": {Accounts: domain.AccountsOf(tx.Roles()...)}}},
		{Op: new(tx.StopRecovery), Heading: domain.UnderAccounts,
			Verb: text("终止密钥重置", "stop the replacement of keys")},
		{Op: new(tx.SetKeyLimit), Heading: domain.UnderAccounts, Verb: text("设置限额", "set the limits"),
			Meaning: text("限额适用于此人的全部密钥；超出时须另一人签署。", "Above a limit, a second person must sign."),
			NoSum:   true, NextScreens: []string{"people"},
			Fields: core.Fields{
				"Key":       {Label: text("密钥持有人", "Key of"), Choices: formKeys},
				"Tonnes":    {Empty: text("不限", "No limit")},
				"Amount":    {Empty: text("不限", "No limit")},
				"DayTonnes": {Empty: text("不限", "No limit")},
				"DayAmount": {Empty: text("不限", "No limit")},
			}},
		{Op: new(tx.SetKeyRights), Heading: domain.UnderAccounts, Verb: text("设置权限", "set the rights"),
			Show: easierAt("people"), NextScreens: []string{"people"},
			Fields: core.Fields{"Key": {Label: text("密钥持有人", "Key of"), Choices: formKeys}}},
	}
}

func formKeys(v *core.Visit) []page.Option { return domain.KeyOptions(v, false) }

func formOperations(v *core.Visit) (all []page.Option) {
	for _, r := range v.OwnRules() {
		all = append(all, page.Option{Value: r.Operation, Label: v.RuleName(&r)})
	}
	return all
}

// formRoles are those whose accounts the desk's role opens.
func formRoles(v *core.Visit) (all []page.Option) {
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
