// Package accounts is the desk's area for an account's holdings, money, statement and encumbrances.
package accounts

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// accountKeepers open other parties' accounts, supervise them or act on them.
var accountKeepers = core.With(domain.Supervisors, tx.Exchange, tx.SettlementBank, tx.CCERRegistry,
	tx.CCERExchange, tx.Court, tx.MarketRegulator)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "account", Menu: text("账户", "Account"), Order: 10, Roles: domain.Holders, Show: showAccount},
		{Path: statementPath, Roles: domain.Holders, Show: showStatement},
		{Path: "firms/{firm}/statement", Roles: domain.StatementReaders, Show: showCompanyStatement},
		{Path: "accounts", Menu: text("账户名录", "Accounts"), Order: 60, Roles: accountKeepers, Show: showAccounts},
		{Path: "freezes", Menu: text("司法冻结", "Freezes"), Order: 150, Roles: []tx.Role{tx.Court}, Show: showFreezes},
		{Path: "proof/{id}", Show: serveProof},
	})
	c.AddActions(actions())
	c.AddSummary(15, addOwnAssets, domain.Holders...)
	c.AddSummary(1, addFreezeFigures, tx.Court)
	c.AddSummary(1000, addNews, domain.Holders...) // last, so that a page that fails marks nothing as seen
	c.OnCopy.Add("accounts", "proof")
	c.AccountPage.Add(addAssets)
	c.Remedies.Add(accountRemedy)
	c.Prepare.Add(prependMoves)
	c.AtStake.Add(heldUnits)
	c.Details.Add(freezeShortfalls)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
