package core

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func showActions(v *Visit) *page.Page {
	links := make([][]page.Link, len(v.Catalog.Headings))
	onScreen, notes := map[*Screen][]page.Link{}, map[string]string{}
	for _, r := range v.OwnRules() {
		a, link := v.Catalog.Action(r.Operation), v.ActionLink(r.Operation)
		notes[link.Text] = a.Distinction.In(v.Language)
		if s := offeringScreen(v, a); s != nil {
			onScreen[s] = append(onScreen[s], link)
			continue
		}
		i := slices.Index(v.Catalog.Headings, a.Heading)
		links[i] = append(links[i], link)
	}
	other := &links[len(links)-1]
	*other = append(*other, page.Link{Text: v.T("查看参数", "See the parameters"), Href: v.Link("parameters")})
	if v.Config.Documents != nil {
		*other = append(*other, v.UploadLaterLink())
	}
	p := &page.Page{
		Title: v.T("全部业务", "All actions"),
		Lead: v.T("日常业务请从菜单进入。每项业务经您核对并签名后才会登记。",
			"The menu leads to everyday work. Nothing is booked until you have checked and signed it."),
	}
	for i, heading := range v.Catalog.Headings {
		if len(links[i]) > 0 {
			p.Add(&page.Directory{Title: heading.In(v.Language), Links: links[i], Notes: notes})
		}
	}
	rest := &page.Fold{Label: v.T("其余业务（也可在菜单各页面中办理）", "Actions that the menu's screens also offer")}
	for _, s := range v.Catalog.screens {
		if len(onScreen[s]) > 0 {
			rest.Blocks = append(rest.Blocks, &page.Directory{Title: s.Menu.In(v.Language), Links: onScreen[s], Notes: notes})
		}
	}
	p.Add(rest)
	return p
}

// offeringScreen returns the screen in the reader's menu that offers an operation, or nil.
func offeringScreen(v *Visit, a *Action) *Screen {
	return Find(v.Catalog.screens, func(s *Screen) bool {
		return s.Path != "" && s.inMenuOf(v.Self.Role) && (strings.HasPrefix(a.Screen+"/", s.Path+"/") || a.OfferedOn == s.Path)
	})
}

// OwnRules returns the operations that the desk's role may ask for on this network.
func (v *Visit) OwnRules() []state.Rule {
	if v.OnCopy() {
		return nil
	}
	return slices.DeleteFunc(state.Rules(), func(r state.Rule) bool {
		a := v.Catalog.Action(r.Operation)
		return r.Roles != nil && !v.Is(r.Roles...) || max(r.Since, r.RolesSince[v.Self.Role]) > v.Head.ProtocolVersion ||
			a.Op == nil || a.Implied || a.Offered != nil && !a.Offered(v)
	})
}

// MayAsk reports whether the desk's role has an operation on this network.
func (v *Visit) MayAsk(operation string) bool {
	return slices.ContainsFunc(v.OwnRules(), func(r state.Rule) bool { return r.Operation == operation })
}

// ActionLink links to an operation's form under its name.
func (v *Visit) ActionLink(operation string, pairs ...any) page.Link {
	link := page.Link{Text: v.RuleName(rule.Named[operation]), Href: v.Action(operation, pairs...)}
	if path := v.Catalog.Action(operation).Screen; path != "" {
		link.Href = v.Link(path)
	}
	return link
}

func (v *Visit) UploadLaterLink() page.Link {
	return page.Link{Text: v.T("补传文件", "Upload missing files"), Href: v.Link("files/")}
}

// OperationName returns the name of an operation's kind, or says that this release does not know it.
func OperationName(v *Visit, op *tx.Operation) string {
	if op.Operation == nil {
		return term.Capitalize(v.Catalog.Verb(v.Language, op))
	}
	return v.RuleName(rule.For(op))
}

func (v *Visit) RuleName(r *rule.Rule) string { return v.Label(term.FromLedger(r.Chinese, r.English)) }

// Title names a list of operations by its last one, which the others lead up to.
func (v *Visit) Title(operations []tx.Operation) string {
	return OperationName(v, &operations[len(operations)-1])
}
