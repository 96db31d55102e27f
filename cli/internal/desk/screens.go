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
	// order is the entry's position in the menu.
	order int
	// covers is the first path segment of further screens on which the entry is highlighted.
	covers string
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
	// local screens need neither an account nor a ledger.
	local bool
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

// openable returns the screen with a path, or nil if the desk's role may not open it.
func (v *visit) openable(path string) *screen {
	return find(v.catalog.screens, func(s *screen) bool { return s.path == path && s.allows(v.self.Role) })
}

func (s *screen) allows(role tx.Role) bool {
	return s.roles == nil && role != validator || slices.Contains(s.roles, role)
}

func (s *screen) inMenuOf(role tx.Role) bool {
	return s.menu.EN != "" && s.allows(role) && (s.menuRoles == nil || slices.Contains(s.menuRoles, role))
}
