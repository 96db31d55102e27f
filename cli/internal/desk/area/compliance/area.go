// Package compliance is the desk's area for allocation, obligations, surrender and the supervision of companies.
package compliance

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "surrender", Menu: text("清缴", "Surrender"), Order: 40, Roles: domain.Companies,
			Show: showSurrender, Submit: submitSurrender},
		{Path: "surrender/certificate", Roles: domain.Companies, Show: showCertificate},
		{Path: "firms", Menu: text("履约情况", "Companies"), Order: 50, Roles: domain.Supervisors, Show: showCompanies},
		{Path: "firms/{firm}", Show: showCompany},
		{Path: "applications", Menu: text("申请审核", "Applications"), Order: 80, Roles: domain.Deciders, Show: showApplications,
			Submit: submitDecisions},
		{Path: "allocation", Menu: text("配额分配", "Allocation"), Order: 90, Roles: domain.Deciders, Show: showAllocation,
			Submit: submitAllocation},
		domain.SheetScreen("allocation/obligations", "SetObligation"),
		{Path: "allocation/{year}/{table}", Roles: domain.Deciders, Show: showDrawnTable, Submit: submitDrawnTable},
	})
	c.AddActions(actions())
	c.AddTasks(10, addObligations, domain.Companies...)
	c.AddTasks(30, addOwnApplications, domain.Traders...)
	c.AddTasks(40, addCompaniesAtRisk, tx.RegionDepartment)
	c.AddTasks(50, addDecisions, domain.Deciders...)
	c.AddTasks(60, addDrawnTables, domain.Deciders...)
	c.AddSummary(40, addNationalFigures, tx.Registry, tx.Ministry, tx.Auditor)
	c.OnCopy.Add("firms")
	c.Inspect.Add(checkDrawnTables)
	c.Conflicts.Add(claimConflicts)
	c.Details.Add(domain.ComputedEffects(tableEffects))
	c.Totals.Add(reportDecisions)
	c.FollowUps.Add(nextRelease)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
