package desk

import (
	"carbonledger/cli/internal/desk/form"
	"carbonledger/tx"
)

func accountsEntries() []*Action {
	return []*Action{
		{Op: new(tx.MoveHolding), Heading: underTrading, Verb: text("划转持仓", "move allowances"), Preparatory: true,
			NextScreens: []string{"account"}},
		{Op: new(tx.Transfer), Heading: underTransfers, Verb: text("划出配额", "transfer allowances"),
			Offered: func(v *visit) bool { return v.head.Chain.FreeTransfers }, Spends: true, NextScreens: []string{"account"},
			Fields: Fields{"To": {Accounts: counterparties(traders...)}}},
		{Op: new(tx.Freeze), Heading: underTransfers, Verb: text("冻结持仓", "freeze the holding"), Shortcut: tx.Court,
			FromAccount: AccountLink{Order: 40, Field: "Party", Accounts: anyHolder}, Result: reportFreeze,
			NextScreens: []string{"freezes"}, Fields: Fields{"Instrument": {Choices: productChoices}}},
		{Op: new(tx.Unfreeze), Heading: underTransfers, Verb: text("解除冻结", "lift the freeze"), Shortcut: tx.Court,
			Referent: referToFreeze, NextScreens: []string{"freezes"},
			Fields: Fields{"Freeze": {Choices: freezeChoices(true)}}},
		{Op: new(tx.Pledge), Heading: underTransfers, Verb: text("质押持仓", "pledge the holding"),
			Concerns: concernsSender, Spends: true, Ended: pledgeReleased, NextScreens: []string{"account"},
			Fields: Fields{
				"Pledgee":    {Accounts: counterparties(with(traders, tx.SettlementBank)...)},
				"Instrument": {Choices: productChoices},
				"Registration": {Is: form.NewName | form.Unique,
					Hint: text("见动产融资统一登记公示系统的登记证明。",
						"It is on the certificate from the register of movables.")},
			}},
		{Op: new(tx.ReleasePledge), Heading: underTransfers, Verb: text("解除质押", "release the pledge"),
			Referent: referToPledge, NextScreens: []string{"account"},
			Fields: Fields{"Registration": {Choices: pledgeChoices}}},
		{Op: new(tx.ChangeAccount), Heading: underAccounts, Verb: text("变更账户信息", "change the account"),
			Shortcut: tx.Registry, FromAccount: AccountLink{Order: 110, Field: "Party"},
			NextScreens: []string{"accounts", "account"},
			Fields: Fields{
				"Party":       {Accounts: changeableAccounts},
				"Name":        {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}},
				"Region":      {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}},
				"USCC":        {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}},
				"Sector":      {Is: form.MayBeEmpty, For: []tx.Role{tx.Registry}},
				"Contact":     {Is: form.MayBeEmpty},
				"Document":    {Is: form.MayBeEmpty},
				"MoreSectors": {For: []tx.Role{tx.Registry}},
			}},
		{Op: new(tx.RestrictAccount), Heading: underAccounts, Verb: text("限制账户", "restrict the account"),
			VerbOf:      verbIf(text("解除账户限制", "lift the restriction"), liftsRestriction),
			FromAccount: AccountLink{Order: 50, Field: "Party", Accounts: restrictableAccounts},
			Referent:    referToAccount, NextScreens: []string{"accounts", "account"},
			Fields: Fields{
				"Party":       {Accounts: restrictableAccounts},
				"Restriction": {Is: form.FixedList, Choices: formRestrictions},
			}},
		{Op: new(tx.MergeAccounts), Heading: underAccounts, Verb: text("合并账户", "merge the accounts"),
			Meaning: text("全部持仓、资金和义务转入存续单位。",
				"All holdings, money and duties pass to the company that continues."),
			FromAccount: AccountLink{Order: 160, Field: "From", Accounts: anyCompany},
			NextScreens: []string{"accounts", "account"},
			Fields: Fields{
				"From": {Label: text("被合并单位", "Company that is closed"), Accounts: anyCompany},
				"To":   {Label: text("存续单位", "Company that continues"), Accounts: anyCompany},
			}},
		{Op: new(tx.CloseAccount), Heading: underAccounts, Verb: text("注销账户", "close the account"),
			FromAccount: AccountLink{Order: 130, Field: "Party"}, NextScreens: []string{"accounts", "account"},
			Fields: Fields{"Party": {Accounts: counterparties(tx.Roles()...)}}},
		{Op: new(tx.SetGroup), Heading: underAccounts, Verb: text("登记所属集团", "record the corporate group"),
			FromAccount: AccountLink{Order: 140, Field: "Party", Accounts: anyTrader},
			Fields: Fields{
				"Party": {Accounts: anyTrader},
				"Group": {Is: form.FixedList, Choices: formGroups, Empty: text("不属于任何集团", "No group"),
					Other: text("或填写新集团的名称", "Or the name of a new group"),
					Hint:  text("不选也不填写，则退出所在集团。", "With no group, the account leaves its present one.")},
			}},
	}
}
