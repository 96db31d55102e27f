package desk

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func (v *visit) frame() *page.Frame {
	here := strings.TrimPrefix(v.r.URL.EscapedPath(), v.link(""))
	f := &page.Frame{
		Language: v.Language, Static: staticPath, Home: v.link(""), Who: v.who(), Practice: v.config.Founding.ScriptClock,
		Height: v.head.Height, HeightURL: v.desk.prefix + "height",
	}
	if v.err != errNoPage {
		f.Translation = v.desk.prefix + string(v.Other()) + "/" + strings.TrimSuffix(here+"?"+v.r.URL.RawQuery, "?")
	}
	if v.self.Id != "" {
		f.Footer = v.T("网络%v · 账本高度%v · 账本时间%v（北京时间）", "Network %v · height %v · ledger time %v (Beijing)",
			v.head.Chain.ChainId, v.head.Height, v.head.Time)
		section, _, _ := strings.Cut(here, "/")
		for _, s := range v.catalog.screens {
			if s.inMenuOf(v.self.Role) && v.has(s) {
				f.Menu = append(f.Menu, page.Link{Text: s.menu.In(v.Language), Href: v.link(s.path),
					Current: s.path == section || s.covers != "" && s.covers == section})
			}
		}
	}
	if v.onCopy() && v.self.Id != "" {
		f.Who = v.Label(tx.Auditor)
		f.Copy = v.T("只读。截至账本高度%v，账本时间%v，不含此后的记录。", "Read-only. It ends at height %v, ledger time %v, and has nothing later.",
			v.head.Height, v.head.Time)
	}
	v.addSession(f)
	if practice := v.config.Practice; practice != nil {
		f.PracticeLinks = []page.Link{{Text: v.T("切换角色", "Switch desk"),
			Href: practice.Lobby + "?language=" + string(v.Language)}}
		if v.self.Role != validator {
			f.PracticeLinks = append(f.PracticeLinks,
				page.Link{Text: v.T("收市并进入下一交易日", "Skip to the next trading day"), Href: v.link("practice")})
		}
	}
	return f
}

// who names the account and the person whose key the desk has.
func (v *visit) who() string {
	own := v.profile()
	if own == nil {
		return ""
	}
	person := own.Person
	if k := v.keyRecord(v.ownKey()); k != nil && k.Person != k.Key.String() {
		person = k.Person
	}
	return joinNames(cmp.Or(v.self.Name, own.Name, own.Party), person)
}

// addSession adds the ways to leave the desk.
func (v *visit) addSession(f *page.Frame) {
	if v.desk.server.started.Exit != nil {
		f.Exit = v.link("exit")
	}
	if v.desk.lockable() {
		f.Lock = &page.Lock{Action: v.link("lock"), Key: v.link("key"), Holder: v.desk.holder(), HolderURL: v.desk.prefix + "holder"}
	}
}
