package desk

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
)

// registerCorrections adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerCorrections(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "corrections", Menu: text("更正", "Corrections"), Order: 140, Roles: correctors, Show: showCorrections},
		{Path: "corrections/{kind}", Roles: correctors, Show: showBookedEntries},
		{Path: "corrections/{kind}/entry", Roles: correctors, Show: showBookedEntry, Submit: submitBookedEntry},
		{Path: "account/corrections", Roles: domain.Holders, Show: showOwnCorrections},
	})
	c.AddActions(correctionsEntries())
	c.OnCopy.Add("corrections")
	c.AccountPage.Add(addCompanyCorrections)
	c.Consequences.Add(domain.Consequences)
}
