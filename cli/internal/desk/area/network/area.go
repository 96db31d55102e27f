// Package network is the desk's area for validators, parameters, published rules and notices.
package network

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	setters := []tx.Role{tx.Ministry, tx.Exchange, tx.CCERExchange}
	c.AddScreens([]*core.Screen{
		{Path: "parameters", Menu: text("参数", "Parameters"), Order: 190, MenuRoles: core.With(setters, tx.Auditor), Show: showParameters,
			Submit: submitParameter},
		{Path: "actions/SetParameter", Roles: setters, Show: showParameters, Submit: submitParameter},
		technicalScreen("SetEdition", editionForm, submitEdition),
		technicalScreen("AddEditionPage", editionForm, submitEdition),
		technicalScreen("PublishMethodology", methodologyPublicationForm, submitMethodologyPublication),
		technicalScreen("SetMethodologyLimits", methodologyLimitsForm, submitMethodologyLimits),
		technicalScreen("BringForward", openingPositionForm, submitOpeningTotals),
		technicalScreen("BringForwardPage", openingPositionForm, submitOpeningPages),
		technicalScreen("SetValidator", admissionForm, submitAdmission),
		technicalScreen("RemoveValidator", validatorRemovalForm, submitValidatorRemoval),
		technicalScreen("SetLogKey", logKeyForm, submitLogKey),
		technicalScreen("SetProtocolVersion", protocolForm, submitProtocol),
		{Path: "actions/Refound", Roles: recoverySigners, Show: showRecoveryPlan, Submit: submitRecoveryPlan, Offline: true},
		{Path: "check/{draft}/recovery", Show: signing.ShowDraft, Submit: signRecoveryPlan, Offline: true},
		{Path: "notices", Menu: text("公告", "Notices"), Order: 200, Show: showNotices},
		{Path: "notices/{number}", Show: showNotice},
		{Path: "network", Menu: text("网络运行", "Network"), Order: 210, Roles: domain.Operators, Show: showNetwork, Offline: true},
	})
	c.AddActions(actions())
	c.AddTasks(140, addOpeningPages, tx.Registry)
	c.OnCopy.Add("parameters", "notices")
	c.HomePage.Add(addLatestNotices)
	c.OutagePage.Add(offerRecovery)
	c.RecoveryPage = recoveryPlanPage
	c.Notes.Add(technicalNotes)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
