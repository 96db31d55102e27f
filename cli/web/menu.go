package web

import (
	"cmp"
	"slices"
)

// menuEntry is a link in the header of every page. A page marks it as current by its name.
type menuEntry struct {
	// rank orders the entries.
	rank       int
	Name, Path string
	ZH, EN     string
}

var menu = []menuEntry{
	{10, "market", "/", "行情", "Market"},
	{20, "compliance", "/compliance", "履约", "Compliance"},
	{30, "companies", "/companies", "重点排放单位", "Companies"},
	{40, "disclosure", "/disclosure", "信息公开", "Disclosure"},
	{50, "data", "/data", "数据", "Data"},
	{60, "verify", "/verify", "核验", "Verify"},
	{70, "log", "/log", "日志", "Log"},
}

// addSection adds a menu entry and its pages to the site. Call it from an init function.
func addSection(entry menuEntry, all ...page) {
	menu, pages = append(menu, entry), append(pages, all...)
	slices.SortStableFunc(menu, func(a, b menuEntry) int { return cmp.Compare(a.rank, b.rank) })
}

// Entries are the links in the header.
func (*view) Entries() []menuEntry { return menu }
