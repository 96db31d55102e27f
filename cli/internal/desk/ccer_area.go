package desk

import "carbonledger/tx"

// registerCcer adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerCcer(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "ccer", menu: text("CCER", "CCER"), order: 160, roles: ccerReaders, show: showCCER},
		{path: "ccer/{project}", show: showCCERProject},
		{path: "ccer/{project}/template", show: serveCCERTemplate},
		{path: "ccer/{project}/certificates", roles: []tx.Role{tx.CertificateCentre}, show: showCCERMonths, submit: submitCCERMonths},
		{path: "ccer/{project}/{report}/series", show: showSeries},
	})
	c.AddActions(ccerEntries())
	c.AddScreens(ccerFormScreens())
	c.AddTasks(130, (*visit).addCCERFiles, ccerReaders...)
	c.OnCopy.Add("ccer")
	c.Remedies.Add(retirementRemedy)
	c.Checks.Add((*visit).seriesChecks)
	c.SlipWords.Add(ccerSlipWords)
	c.Details.Add((*visit).ccerEffects)
}
