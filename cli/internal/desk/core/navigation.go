package core

import (
	"cmp"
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
	// Order is the entry's position in the menu. From rareOrder on, entries are folded under "More".
	Order int
	// Count returns what is shown beside the entry, or "". It runs on every page.
	Count func(*Visit) string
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
	// Local screens need neither an account nor a ledger. Most take passphrases or keys, so their input is saved only
	// with Autosaves.
	Local, Autosaves bool
}

const rareOrder = 180

// Validator is the role of a desk that was opened with a validator's node key, which has no account.
const Validator = tx.RoleUnspecified

// With returns a new list with further roles.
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

// available reports whether the desk has the screen for any role. An audited copy has only some screens.
func (s *Screen) available(v *Visit) bool {
	section, _, _ := strings.Cut(s.Path, "/")
	return !v.OnCopy() || slices.Contains(v.Catalog.OnCopy, section)
}

// newFrame returns what surrounds every page: the menu, the footer and the session's controls.
func newFrame(v *Visit) *page.Frame {
	here := v.Path()
	f := &page.Frame{
		Language: v.Language, Static: staticPath, Home: v.Link(""), Who: holderName(v), Practice: v.Config.Founding.ScriptClock,
		Height: v.Head.Height, HeightURL: v.desk.prefix + "height",
	}
	if v.Err != errNoPage {
		f.Translation = v.desk.prefix + string(v.Other()) + "/" + strings.TrimSuffix(here+"?"+v.Request.URL.RawQuery, "?")
	}
	if v.Self.Id != "" {
		f.Footer = v.T("网络%v · 账本高度%v · 账本时间%v（北京时间）", "Network %v · height %v · ledger time %v (Beijing)",
			v.Head.Chain.ChainId, v.Head.Height, v.Head.Time)
		addMenu(v, f)
	}
	if v.OnCopy() && v.Self.Id != "" {
		f.Who = v.Label(tx.Auditor)
		f.Copy = v.T("只读。截至账本高度%v，账本时间%v，不含此后的记录。",
			"Read-only. It ends at height %v, ledger time %v, and has nothing later.",
			v.Head.Height, v.Head.Time)
	}
	if v.desk.server.started.Exit != nil {
		f.Exit = v.Link("exit")
	}
	if v.desk.lockable() {
		f.Lock = &page.Lock{Action: v.Link("lock"), Key: v.Link("key"),
			Holder: v.desk.holder(), HolderURL: v.desk.prefix + "holder"}
	}
	if practice := v.Config.Practice; practice != nil {
		f.PracticeLinks = []page.Link{{Text: v.T("切换角色", "Switch desk"),
			Href: practice.Lobby + "?language=" + string(v.Language)}}
		if v.Self.Role != Validator {
			f.PracticeLinks = append(f.PracticeLinks,
				page.Link{Text: v.T("收市并进入下一交易日", "Skip to the next trading day"), Href: v.Link("practice")})
		}
	}
	return f
}

func addMenu(v *Visit, f *page.Frame) {
	section, _, _ := strings.Cut(v.Path(), "/")
	for _, s := range v.Catalog.screens {
		if !s.inMenuOf(v.Self.Role) || !s.available(v) {
			continue
		}
		link := page.Link{Text: s.Menu.In(v.Language), Href: v.Link(s.Path),
			Current: s.Path == section || s.Covers != "" && s.Covers == section}
		if s.Count != nil {
			link.Count = s.Count(v)
		}
		if s.Order >= rareOrder && len(f.Menu) > 0 {
			f.More = append(f.More, link)
		} else {
			f.Menu = append(f.Menu, link)
		}
	}
}

// holderName names the account and the person whose key the desk has.
func holderName(v *Visit) string {
	own := v.Profile()
	if own == nil {
		return ""
	}
	person := own.Person
	if k := v.KeyRecord(v.OwnKey()); k != nil && k.Person != k.Key.String() {
		person = k.Person
	}
	return JoinNames(cmp.Or(v.Self.Name, own.Name, own.Party), person)
}
