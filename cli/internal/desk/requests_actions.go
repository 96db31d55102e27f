package desk

import "carbonledger/tx"

func requestsEntries() []*Action {
	return []*Action{
		{Op: new(tx.Approve), Heading: underAccounts, Verb: text("复核", "approve"), Screen: "review"},
		{Op: new(tx.WithdrawPrepared), Heading: underAccounts,
			Verb: text("撤回待复核业务", "withdraw the request"), Screen: "review", NextScreens: []string{"review"}},
		{Op: new(tx.Prepare), Heading: underOther, Verb: text("提交复核", "send for approval"), Implied: true},
	}
}
