// Package ccer is the desk's area for CCER projects, their reports and reviews, and retirements.
package ccer

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "ccer", Menu: text("CCER", "CCER"), Order: 160, Roles: ccerReaders, Show: showCCER},
		{Path: "ccer/{project}", Show: showCCERProject},
		{Path: "ccer/{project}/template", Show: serveCCERTemplate},
		{Path: "ccer/{project}/certificates", Roles: []tx.Role{tx.CertificateCentre}, Show: showCCERMonths, Submit: submitCCERMonths},
		{Path: "ccer/{project}/{report}/series", Show: showSeries},
	})
	c.AddActions(actions())
	c.AddTasks(130, addCCERFiles, ccerReaders...)
	c.OnCopy.Add("ccer")
	c.Remedies.Add(retirementRemedy)
	c.Checks.Add(seriesChecks)
	c.SlipWords.Add(ccerSlipWords)
	c.Details.Add(ccerEffects)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
