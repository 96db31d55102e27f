package inbox

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/tx"
)

func actions() []*core.Action {
	return []*core.Action{
		{Op: new(tx.Approve), Heading: domain.UnderAccounts, Verb: text("复核", "approve"), Screen: "review"},
		{Op: new(tx.WithdrawPrepared), Heading: domain.UnderAccounts,
			Distinction: text("撤回已交同事复核的业务", "A request that waits for a colleague"),
			Verb:        text("撤回待复核业务", "withdraw the request"), Screen: "review", NextScreens: []string{"review"}},
		{Op: new(tx.Prepare), Heading: domain.UnderOther, Verb: text("提交复核", "send for approval"), Implied: true},
	}
}
