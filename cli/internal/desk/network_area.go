package desk

import "carbonledger/tx"

// registerNetwork adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerNetwork(c *Catalog) {
	setters := []tx.Role{tx.Ministry, tx.Exchange, tx.CCERExchange}
	c.AddScreens([]*screen{
		{path: "parameters", menu: text("参数", "Parameters"), order: 190, menuRoles: with(setters, tx.Auditor), show: showParameters,
			submit: submitParameter},
		{path: "actions/SetParameter", roles: setters, show: showParameters, submit: submitParameter},
		technicalScreen("SetEdition", (*visit).editionForm, submitEdition),
		technicalScreen("AddEditionPage", (*visit).editionForm, submitEdition),
		technicalScreen("PublishMethodology", (*visit).methodologyPublicationForm, submitMethodologyPublication),
		technicalScreen("SetMethodologyLimits", (*visit).methodologyLimitsForm, submitMethodologyLimits),
		technicalScreen("BringForward", (*visit).openingPositionForm, submitOpeningTotals),
		technicalScreen("BringForwardPage", (*visit).openingPositionForm, submitOpeningPages),
		technicalScreen("SetValidator", (*visit).admissionForm, submitAdmission),
		technicalScreen("RemoveValidator", (*visit).validatorRemovalForm, submitValidatorRemoval),
		technicalScreen("SetLogKey", (*visit).logKeyForm, submitLogKey),
		technicalScreen("SetProtocolVersion", (*visit).protocolForm, submitProtocol),
		{path: "actions/Refound", roles: recoverySigners, show: showRecoveryPlan, submit: submitRecoveryPlan, offline: true},
		{path: "check/{draft}/recovery", show: showDraft, submit: signRecoveryPlan, offline: true},
		{path: "notices", menu: text("公告", "Notices"), order: 200, show: showNotices},
		{path: "notices/{number}", show: showNotice},
		{path: "network", menu: text("网络运行", "Network"), order: 210, roles: operators, show: showNetwork, offline: true},
	})
	c.AddActions(networkEntries())
	c.AddTasks(140, (*visit).addOpeningPages, tx.Registry)
	c.OnCopy.Add("parameters", "notices")
	c.HomePage.Add((*visit).addLatestNotices)
	c.OutagePage.Add(offerRecovery)
	c.RecoveryPage = (*visit).recoveryPlanPage
	c.Notes.Add((*visit).technicalNotes)
}
