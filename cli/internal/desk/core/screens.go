package core

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Screen is one address of the desk.
type Screen struct {
	// Path is a pattern of http.ServeMux, below the language.
	Path string
	// Menu is the screen's name in the menu; empty if it has no entry.
	Menu page.Text
	// Order is the entry's position in the menu.
	Order int
	// Covers is the first path segment of further screens on which the entry is highlighted.
	Covers string
	// MenuRoles narrows who has the entry; nil means all who may open the screen.
	MenuRoles []tx.Role
	// Roles may open the screen; nil means every account. The ledger decides what they may read and do.
	Roles []tx.Role
	// Show describes the page, or answers the request itself and returns nil.
	Show func(*Visit) *page.Page
	// Submit handles the page's form. If it neither redirects nor answers, the page is shown again with the errors.
	Submit func(*Visit)
	// Offline screens load the head themselves, if they need it.
	Offline bool
	// Local screens need neither an account nor a ledger.
	Local bool
}

// Validator stands for the role of a desk that was opened with a validator's node key, which has no account.
const Validator = tx.RoleUnspecified

func With(roles []tx.Role, more ...tx.Role) []tx.Role { return slices.Concat(roles, more) }

// Openable returns the screen with a path, or nil if the desk's role may not open it.
func (v *Visit) Openable(path string) *Screen {
	return Find(v.Catalog.screens, func(s *Screen) bool { return s.Path == path && s.allows(v.Self.Role) })
}

func (s *Screen) allows(role tx.Role) bool {
	return s.Roles == nil && role != Validator || slices.Contains(s.Roles, role)
}

func (s *Screen) inMenuOf(role tx.Role) bool {
	return s.Menu.EN != "" && s.allows(role) && (s.MenuRoles == nil || slices.Contains(s.MenuRoles, role))
}

// copyReader stands for the account of a desk on an audited copy. No party can have its id.
var copyReader = tx.Party{Id: "(auditor)", Role: tx.Auditor}

// OnCopy reports whether the desk reads an audited copy, where nothing can be signed or sent.
func (v *Visit) OnCopy() bool { return v.Config.Client.CopyToken != "" }

// has reports whether the desk has a screen at all, whatever the role.
func has(v *Visit, s *Screen) bool {
	section, _, _ := strings.Cut(s.Path, "/")
	return !v.OnCopy() || slices.Contains(v.Catalog.OnCopy, section)
}
