// Package people is the desk's area for new accounts, and an institution's people, keys and signing policies.
package people

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "openings", Menu: text("开户申请", "New accounts"), Order: 70, Roles: openers, Show: showOpenings},
		{Path: "openings/file", Roles: openers, Show: showOpeningFile, Submit: submitOpeningFile},
		{Path: "openings/recovery", Roles: rule.Named["RecoverKeys"].Roles, Show: showRecovery, Submit: submitRecovery},
		{Path: "openings/{id}", Roles: openers, Show: showOpening, Submit: submitOpening},
		{Path: "people", Menu: text("人员", "People"), Order: 180, Show: showPeople},
		{Path: "people/invite", Show: showInvite, Submit: submitInvite},
		{Path: "people/invitation", Show: serveInvitation},
		{Path: "people/policy", Show: showPolicy, Submit: submitPolicy},
		{Path: "people/loss", Show: showLoss},
		personScreen("", showPerson, submitAuthority),
		personScreen("/replace", showReplace, submitReplace),
		personScreen("/revoke", showRevoke, submitRevoke),
		{Path: "progress", Local: true, Show: showProgress},
		{Path: "progress/request", Local: true, Show: serveKeyRequest},
		{Path: "progress/letter", Local: true, Show: showLetter},
		{Path: "apply", Local: true, Autosaves: true, Show: showApply, Submit: submitApply},
	})
	c.AddActions(actions())
	c.AddTasks(150, addOpeningTask, openers...)
	c.AddTasks(160, addKeyTasks, tx.Roles()...)
	c.Notes.Add(keyNotes)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
