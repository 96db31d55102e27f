package corrections

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/tx"
)

func actions() []*core.Action {
	return []*core.Action{
		{Op: new(tx.CorrectWriter), Heading: domain.UnderEmissions,
			Verb: text("更正报告编制机构", "correct the report's writer"), Show: startFromEntry("writers"),
			Fields: core.Fields{
				"Writer": {Label: text("实际编制机构", "Right writer"), Choices: domain.FormBodies,
					Hint: text("单位自行编制的不选。", "Choose none if the company wrote the report itself.")},
			}},
		{Op: new(tx.CorrectEmissions), Heading: domain.UnderEmissions, Verb: text("更正排放量", "correct verified emissions"),
			Show: startFromEntry("emissions"), Fields: core.Fields{"Document": {Label: text("文号", "Document")}}},
		{Op: new(tx.CorrectBalance), Heading: domain.UnderCompliance,
			Verb: text("更正行业平衡值", "correct the balance point"), Show: startFromEntry("balances"),
			Fields: core.Fields{"Document": {Label: text("文号", "Document")}}},
		{Op: new(tx.ReverseSurrender), Heading: domain.UnderCompliance,
			Verb: text("撤销已批准的申请", "reverse the application"), Show: startFromEntry("surrenders"),
			Fields: core.Fields{
				"Application": {Choices: reversibleApplications},
				"Document":    {Label: text("文号", "Document")},
			}},
		{Op: new(tx.AmendInstrument), Heading: domain.UnderTrading, Verb: text("变更品种", "amend the vintage"),
			Show:   startFromEntry("instruments"),
			Fields: core.Fields{"Price": {Is: form.UnsetAtZero}, "Document": {Label: text("文号", "Document")}}},
		{Op: new(tx.CorrectPayment), Heading: domain.UnderMoney, Verb: text("更正出入金", "correct the payment"),
			Show: startFromEntry("payments"), NextScreens: []string{"money"},
			Fields: core.Fields{
				"Original": {Label: text("原业务流水号", "Reference of the original"),
					Choices: paymentChoices,
					Hint: text("见最后一位签署人回执的“技术信息”，不是登记号。",
						`It is under "Technical details" on the last signer's receipt. It is not the registration number.`)},
				"Withdrawal": {Label: text("原记录类别", "Kind of the original"), Yes: text("出金", "Withdrawal"),
					No: text("入金", "Deposit")},
				"Document": {Label: text("文号", "Document")},
			}},
		{Op: new(tx.TransferByLaw), Heading: domain.UnderTransfers, Verb: text("办理非交易过户", "transfer by law"),
			Shortcut: tx.Registry, FromAccount: core.AccountLink{Order: 150, Field: "From", Accounts: domain.AnyHolder},
			Fields: core.Fields{
				"From":       {Is: form.Narrowing, Accounts: domain.AccountsOf(core.With(domain.Holders, tx.RegionDepartment)...)},
				"To":         {Accounts: domain.AccountsOf(core.With(domain.Holders, tx.RegionDepartment)...)},
				"Instrument": {Choices: domain.ProductChoices},
				"Corrects":   {Is: form.MayBeEmpty, Choices: transferChoices},
				"Freeze":     {Is: form.MayBeEmpty, Choices: domain.FreezeChoices(true)},
			}},
	}
}
