package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// screen is one address of the desk.
type screen struct {
	// path is a pattern of http.ServeMux, below the language.
	path string
	// menu is the screen's name in the menu; empty if it has no entry.
	menu page.Text
	// menuRoles narrows who has the entry; nil means all who may open the screen.
	menuRoles []tx.Role
	// roles may open the screen; nil means every account. The ledger decides what they may read and do.
	roles []tx.Role
	// show describes the page, or answers the request itself and returns nil.
	show func(*visit) *page.Page
	// submit handles the page's form. If it neither redirects nor answers, the page is shown again with the errors.
	submit func(*visit)
	// offline screens load the head themselves, if they need it.
	offline bool
	// lists offers what the screen shows as the choices of fields in generated forms, by FIELD or MESSAGE.FIELD.
	lists map[string]func(*visit) []page.Option
}

// validator stands for the role of a desk that was opened with a validator's node key, which has no account.
const validator = tx.RoleUnspecified

var (
	firms       = []tx.Role{tx.KeyEmittingEntity}
	traders     = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution}
	holders     = []tx.Role{tx.KeyEmittingEntity, tx.OtherInstitution, tx.CCERParticipant}
	supervisors = []tx.Role{tx.RegionDepartment, tx.Registry, tx.Ministry, tx.Auditor}
	deciders    = []tx.Role{tx.RegionDepartment, tx.Registry}
	reviewers   = []tx.Role{tx.RegionDepartment, tx.CityDepartment, tx.Ministry}
	settlers    = []tx.Role{tx.Exchange, tx.SettlementBank, tx.Registry, tx.CCERExchange, tx.CCERRegistry}
	operators   = []tx.Role{validator, tx.Ministry, tx.Auditor}

	emissionRoles   = with(reviewers, tx.KeyEmittingEntity, tx.VerificationBody)
	emissionReaders = with(emissionRoles, tx.Auditor)
	ccerRoles       = with(holders, tx.VerificationBody, tx.CCERRegistry)
)

func with(roles []tx.Role, more ...tx.Role) []tx.Role { return slices.Concat(roles, more) }

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }

// screens lists all screens, in the order of the menu.
func screens() []*screen {
	return slices.Concat([]*screen{
		{path: "", menu: text("首页", "Home"), roles: with(tx.Roles(), validator), menuRoles: tx.Roles(), show: showHome},
	}, accountScreens(), marketScreens(), biddingScreens(), []*screen{
		{path: "surrender", menu: text("清缴", "Surrender"), roles: firms, show: showSurrender, submit: submitSurrender},
		{path: "surrender/certificate", roles: firms, show: showCertificate},
	}, companyScreens(), openingScreens(), []*screen{
		{path: "applications", menu: text("申请审核", "Applications"), roles: deciders, show: showApplications,
			submit: submitDecisions},
		{path: "allocation", menu: text("配额分配", "Allocation"), roles: deciders, show: showAllocation,
			submit: submitAllocation},
		{path: "allocation/obligations", roles: []tx.Role{tx.RegionDepartment}, show: obligationSheet.show,
			submit: obligationSheet.submit},
		{path: "allocation/{year}/{table}", roles: deciders, show: showDrawnTable, submit: submitDrawnTable},
	}, emissionScreens(), []*screen{
		{path: "findings", menu: text("问题处理", "Findings"), roles: reviewers, show: showFindings, submit: submitFindings},
	}, settlementScreens(), []*screen{
		{path: "freezes", menu: text("司法冻结", "Freezes"), roles: []tx.Role{tx.Court}, show: showFreezes},
	}, ccerScreens(), inboxScreens(), peopleScreens(), parameterScreens(), technicalScreens(), []*screen{
		{path: "notices", menu: text("公告", "Notices"), show: showNotices},
		{path: "notices/{number}", show: showNotice},
		{path: "network", menu: text("网络运行", "Network"), roles: operators, show: showNetwork, offline: true},
		{path: "actions", menu: text("全部业务", "All actions"), show: showActions},
		{path: "actions/{operation}", show: showAction, submit: submitAction},

		{path: "check/{draft}", show: showDraft, submit: submitDraft, offline: true},
		{path: "check/{draft}/file", show: serveRequestFile, offline: true},
		{path: "files/{folder...}", show: showFiles, submit: submitFiles},
		{path: "file/{sha256}", show: serveFile},
		{path: "proof/{id}", show: serveProof},
		{path: "practice", show: showNextDay, submit: submitNextDay},
	})
}

func (s *screen) allows(role tx.Role) bool {
	return s.roles == nil && role != validator || slices.Contains(s.roles, role)
}

func (s *screen) inMenuOf(role tx.Role) bool {
	return s.menu.EN != "" && s.allows(role) && (s.menuRoles == nil || slices.Contains(s.menuRoles, role))
}
