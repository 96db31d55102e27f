// Package network is the desk's area for validators, parameters, published rules and notices.
package network

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	setters := []tx.Role{tx.Ministry, tx.Exchange, tx.CCERExchange}
	c.AddScreens([]*core.Screen{
		{Path: "parameters", Menu: text("参数", "Parameters"), Order: 190, Show: showParameters, Submit: submitParameter,
			MenuRoles: core.With(setters, tx.Auditor)},
		// The CCER exchange may open this address before protocol version 4 gives it the operation.
		{Path: "actions/SetParameter", Roles: setters, Show: showParameters, Submit: submitParameter},
		// Unlike the form of an entry, a forced recovery must work while no node answers.
		{Path: "actions/Refound", Roles: recoverySigners, Show: showRecoveryPlan, Submit: submitRecoveryPlan, Offline: true},
		{Path: "check/{draft}/recovery", Show: signing.ShowDraft, Submit: signRecoveryPlan, Offline: true},
		{Path: "notices", Menu: text("公告", "Notices"), Order: 200, Show: showNotices},
		{Path: "notices/{number}", Show: showNotice},
		{Path: "network", Menu: text("网络运行", "Network"), Order: 210, Roles: domain.Operators, Show: showStatus, Offline: true},
	})
	c.AddActions(actions())
	c.AddTasks(140, addOpeningPages, tx.Registry)
	c.OnCopy.Add("parameters", "notices")
	c.HomePage.Add(addLatestNotices)
	c.OutagePage.Add(offerRecovery)
	c.RecoveryPage = recoveryPlanPage
	c.Notes.Add(signingNotes)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
