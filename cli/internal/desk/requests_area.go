package desk

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/tx"
)

// registerRequests adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerRequests(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "review", Menu: inboxTitle, Order: 170, Show: showReview, Submit: submitRequest},
		{Path: "review/finished", Show: showFinished},
		{Path: "review/return", Show: showReturn, Submit: submitReturn},
		{Path: "review/download", Show: serveStoredRequest},
		{Path: "review/file", Show: showSignFile, Submit: submitSignFile},
		{Path: "check/{draft}/file", Show: serveRequestFile, Offline: true},
		{Path: "files/{folder...}", Show: showFiles, Submit: submitFiles},
		{Path: "file/{sha256}", Show: serveFile},
	})
	c.AddActions(requestsEntries())
	c.AddTasks(0, addInbox, tx.Roles()...) // first, because it tells the other areas what is in flight
	c.OnCopy.Add("files", "file")
}
