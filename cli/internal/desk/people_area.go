package desk

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// registerPeople adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerPeople(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "openings", menu: text("开户申请", "New accounts"), order: 70, roles: openers, show: showOpenings},
		{path: "openings/file", roles: openers, show: showOpeningFile, submit: submitOpeningFile},
		{path: "openings/recovery", roles: rule.Named["RecoverKeys"].Roles, show: showRecovery, submit: submitRecovery},
		{path: "openings/{id}", roles: openers, show: showOpening, submit: submitOpening},
		{path: "people", menu: text("人员", "People"), order: 180, show: showPeople},
		{path: "people/invite", show: showInvite, submit: submitInvite},
		{path: "people/invitation", show: serveInvitation},
		{path: "people/policy", show: showPolicy, submit: submitPolicy},
		{path: "people/loss", show: showLoss},
		personScreen("", showPerson, submitAuthority),
		personScreen("/replace", showReplace, submitReplace),
		personScreen("/revoke", showRevoke, submitRevoke),
		{path: "progress", local: true, show: showProgress},
		{path: "progress/request", local: true, show: serveKeyRequest},
		{path: "progress/letter", local: true, show: showLetter},
		{path: "apply", local: true, show: showApply, submit: submitApply},
	})
	c.AddActions(peopleEntries())
	c.AddTasks(150, (*visit).addOpenings, openers...)
	c.AddTasks(160, (*visit).addKeyCare, tx.Roles()...)
	c.Notes.Add((*visit).keyNotes)
}
