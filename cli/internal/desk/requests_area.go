package desk

import "carbonledger/tx"

// registerRequests adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerRequests(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "review", menu: inboxTitle, order: 170, show: showReview, submit: submitRequest},
		{path: "review/finished", show: showFinished},
		{path: "review/return", show: showReturn, submit: submitReturn},
		{path: "review/download", show: serveStoredRequest},
		{path: "review/file", show: showSignFile, submit: submitSignFile},
		{path: "check/{draft}/file", show: serveRequestFile, offline: true},
		{path: "files/{folder...}", show: showFiles, submit: submitFiles},
		{path: "file/{sha256}", show: serveFile},
	})
	c.AddActions(requestsEntries())
	c.AddTasks(0, (*visit).addInbox, tx.Roles()...) // first, because it tells the other areas what is in flight
	c.OnCopy.Add("files", "file")
}
