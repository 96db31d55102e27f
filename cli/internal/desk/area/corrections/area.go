// Package corrections is the desk's area for finding and correcting booked entries.
package corrections

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
)

// Register adds the area's screens, operations and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "corrections", Menu: text("更正", "Corrections"), Order: 185, Roles: correctors, Show: showCorrections},
		{Path: "corrections/{kind}", Roles: correctors, Show: showBookedEntries},
		{Path: "corrections/{kind}/entry", Roles: correctors, Show: showBookedEntry, Submit: submitBookedEntry},
		{Path: "account/corrections", Roles: domain.Holders, Show: showOwnCorrections},
	})
	c.AddActions(actions())
	c.OnCopy.Add("corrections")
	c.AccountPage.Add(addCompanyCorrections)
	c.Consequences.Add(domain.Consequences)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
