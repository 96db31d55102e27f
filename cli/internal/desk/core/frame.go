package core

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func frame(v *Visit) *page.Frame {
	here := strings.TrimPrefix(v.Request.URL.EscapedPath(), v.Link(""))
	f := &page.Frame{
		Language: v.Language, Static: staticPath, Home: v.Link(""), Who: who(v), Practice: v.Config.Founding.ScriptClock,
		Height: v.Head.Height, HeightURL: v.desk.prefix + "height",
	}
	if v.Err != errNoPage {
		f.Translation = v.desk.prefix + string(v.Other()) + "/" + strings.TrimSuffix(here+"?"+v.Request.URL.RawQuery, "?")
	}
	if v.Self.Id != "" {
		f.Footer = v.T("网络%v · 账本高度%v · 账本时间%v（北京时间）", "Network %v · height %v · ledger time %v (Beijing)",
			v.Head.Chain.ChainId, v.Head.Height, v.Head.Time)
		section, _, _ := strings.Cut(here, "/")
		for _, s := range v.Catalog.screens {
			if s.inMenuOf(v.Self.Role) && has(v, s) {
				f.Menu = append(f.Menu, page.Link{Text: s.Menu.In(v.Language), Href: v.Link(s.Path),
					Current: s.Path == section || s.Covers != "" && s.Covers == section})
			}
		}
	}
	if v.OnCopy() && v.Self.Id != "" {
		f.Who = v.Label(tx.Auditor)
		f.Copy = v.T("只读。截至账本高度%v，账本时间%v，不含此后的记录。", "Read-only. It ends at height %v, ledger time %v, and has nothing later.",
			v.Head.Height, v.Head.Time)
	}
	addSession(v, f)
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

// who names the account and the person whose key the desk has.
func who(v *Visit) string {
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

// addSession adds the ways to leave the desk.
func addSession(v *Visit, f *page.Frame) {
	if v.desk.server.started.Exit != nil {
		f.Exit = v.Link("exit")
	}
	if v.desk.lockable() {
		f.Lock = &page.Lock{Action: v.Link("lock"), Key: v.Link("key"), Holder: v.desk.holder(), HolderURL: v.desk.prefix + "holder"}
	}
}
