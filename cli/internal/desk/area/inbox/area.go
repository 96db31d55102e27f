// Package inbox is the desk's area for requests that collect signatures, and for the files of the document service.
package inbox

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "review", Menu: menuTitle, Order: 170, Count: menuCount, Show: showReview, Submit: submitRequest},
		{Path: "review/finished", Show: showFinished},
		{Path: "review/return", Show: showReturn, Submit: submitReturn},
		{Path: "review/download", Show: serveStoredRequest},
		{Path: "review/file", Show: showSignFile, Submit: submitSignFile},
		{Path: "check/{draft}/file", Show: serveRequestFile, Offline: true},
		{Path: "files/{folder...}", Show: showFiles, Submit: submitFiles},
		{Path: "file/{sha256}", Show: serveFile},
		{Path: "archive/{folder...}", Show: serveArchive},
	})
	c.AddActions(actions())
	c.AddTasks(0, addTasks, tx.Roles()...) // first, because it tells the other areas what is in flight
	c.AddTasks(100, addUploadTask, tx.Roles()...)
	c.OnCopy.Add("files", "file", "archive")
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
