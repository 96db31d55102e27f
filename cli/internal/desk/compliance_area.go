package desk

import "carbonledger/tx"

// registerCompliance adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerCompliance(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "surrender", menu: text("清缴", "Surrender"), order: 40, roles: firms, show: showSurrender, submit: submitSurrender},
		{path: "surrender/certificate", roles: firms, show: showCertificate},
		{path: "firms", menu: text("履约情况", "Companies"), order: 50, roles: supervisors, show: showFirms},
		{path: "firms/{firm}", show: showCompany},
		{path: "applications", menu: text("申请审核", "Applications"), order: 80, roles: deciders, show: showApplications,
			submit: submitDecisions},
		{path: "allocation", menu: text("配额分配", "Allocation"), order: 90, roles: deciders, show: showAllocation,
			submit: submitAllocation},
		{path: "allocation/obligations", roles: []tx.Role{tx.RegionDepartment}, show: obligationSheet.show,
			submit: obligationSheet.submit},
		{path: "allocation/{year}/{table}", roles: deciders, show: showDrawnTable, submit: submitDrawnTable},
	})
	c.AddActions(complianceEntries())
	c.AddTasks(10, (*visit).addObligations, firms...)
	c.AddTasks(30, (*visit).addOwnApplications, traders...)
	c.AddTasks(40, (*visit).addFirmsAtRisk, tx.RegionDepartment)
	c.AddTasks(50, (*visit).addDecisions, deciders...)
	c.AddTasks(60, (*visit).addDrawnTables, deciders...)
	c.OnCopy.Add("firms")
	c.Inspect.Add((*visit).checkDrawnTables)
	c.Conflicts.Add((*visit).claimConflicts)
	c.Details.Add(computedEffects((*visit).tableEffects))
	c.Totals.Add((*achievement).decisions)
	c.FollowUps.Add((*achievement).nextRelease)
}
