package desk

// registerCorrections adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerCorrections(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "corrections", menu: text("更正", "Corrections"), order: 140, roles: correctors, show: showCorrections},
		{path: "corrections/{kind}", roles: correctors, show: showBookedEntries},
		{path: "corrections/{kind}/entry", roles: correctors, show: showBookedEntry, submit: submitBookedEntry},
		{path: "account/corrections", roles: holders, show: showOwnCorrections},
	})
	c.AddActions(correctionsEntries())
	c.OnCopy.Add("corrections")
	c.AccountPage.Add((*visit).addCompanyCorrections)
	c.Consequences.Add((*visit).consequences)
}
