package desk

import "carbonledger/tx"

// registerAccounts adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerAccounts(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "account", menu: text("账户", "Account"), order: 10, roles: holders, show: showAccount},
		{path: statementPath, roles: holders, show: showStatement},
		{path: "firms/{firm}/statement", roles: statementReaders, show: showCompanyStatement},
		{path: "accounts", menu: text("账户名录", "Accounts"), order: 60, roles: accountKeepers, show: showAccounts},
		{path: "freezes", menu: text("司法冻结", "Freezes"), order: 150, roles: []tx.Role{tx.Court}, show: showFreezes},
		{path: "proof/{id}", show: serveProof},
	})
	c.AddActions(accountsEntries())
	c.OnCopy.Add("accounts", "proof")
	c.AccountPage.Add((*visit).addAssets)
	c.Remedies.Add(accountRemedy)
	c.Prepare.Add((*visit).withMoves)
	c.AtStake.Add(heldUnits)
	c.Details.Add((*visit).freezeShortfalls)
}
