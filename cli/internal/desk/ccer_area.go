package desk

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/tx"
)

// registerCcer adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerCcer(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "ccer", Menu: text("CCER", "CCER"), Order: 160, Roles: ccerReaders, Show: showCCER},
		{Path: "ccer/{project}", Show: showCCERProject},
		{Path: "ccer/{project}/template", Show: serveCCERTemplate},
		{Path: "ccer/{project}/certificates", Roles: []tx.Role{tx.CertificateCentre}, Show: showCCERMonths, Submit: submitCCERMonths},
		{Path: "ccer/{project}/{report}/series", Show: showSeries},
	})
	c.AddActions(ccerEntries())
	c.AddScreens(ccerFormScreens())
	c.AddTasks(130, addCCERFiles, ccerReaders...)
	c.OnCopy.Add("ccer")
	c.Remedies.Add(retirementRemedy)
	c.Checks.Add(seriesChecks)
	c.SlipWords.Add(ccerSlipWords)
	c.Details.Add(ccerEffects)
}
