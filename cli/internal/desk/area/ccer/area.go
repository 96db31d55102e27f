// Package ccer is the desk's area for CCER projects, their reports and reviews, and retirements.
package ccer

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// readers have the voluntary market in their menu. Its records are public, so any role can open a project.
var readers = core.With(domain.CCERRoles, tx.Ministry, tx.MarketRegulator, tx.CertificateCentre,
	tx.RegionDepartment, tx.CCERExchange, tx.Auditor)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "ccer", Menu: text("CCER", "CCER"), Order: 160, Roles: readers, Show: showOverview},
		{Path: "ccer/{project}", Show: showProject},
		{Path: "ccer/{project}/template", Show: serveTemplate},
		{Path: "ccer/{project}/certificates", Roles: []tx.Role{tx.CertificateCentre},
			Show: showMissingMonths, Submit: submitMissingMonths},
		{Path: "ccer/{project}/{report}/series", Show: showSeries},
	})
	c.AddActions(actions())
	c.AddTasks(130, addTasks, readers...)
	c.AddSummary(130, addFigures, tx.CCERRegistry, tx.CCERExchange, tx.MarketRegulator, tx.CertificateCentre,
		tx.VerificationBody, tx.Ministry, tx.Auditor)
	c.OnCopy.Add("ccer")
	c.Remedies.Add(retirementRemedy)
	c.Checks.Add(seriesChecks)
	c.SlipWords.Add(translateSlip)
	c.Details.Add(draftEffects)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
