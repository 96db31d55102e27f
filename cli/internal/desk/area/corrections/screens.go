package corrections

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// correctors correct other parties' entries, or supervise that. A holder's corrections are under its account.
var correctors = core.With(domain.Supervisors, tx.SettlementBank, tx.Exchange, tx.Court, tx.VerificationBody,
	tx.CCERRegistry, tx.CCERExchange)

func showCorrections(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("更正", "Corrections"), Lead: v.T("更正不改写历史：原记录保留，并注明已更正。",
		"A correction rewrites nothing: the original entry stays, and is marked as corrected.")}
	kinds := &page.Tasks{Title: v.T("查找有误的记录", "Find the entry that was wrong")}
	add := func(title, detail page.Text, path string) {
		kinds.Items = append(kinds.Items,
			page.Task{Text: v.Show(title), Href: v.Link(path), Detail: v.Show(detail)})
	}
	for _, k := range ownEntryKinds(v) {
		add(k.title, k.mistakes, "corrections/"+k.name)
	}
	if v.Is(tx.Registry) {
		add(text("账户信息", "Accounts"), text("名称、省份或所属集团有误。", "A wrong name, province or group."), "accounts")
	}
	if v.MayAsk("AmendBidding") || v.MayAsk("AmendAuction") {
		add(text("竞价与拍卖", "Sessions and auctions"), text("条件或时段有误。", "Wrong terms or a wrong slot."), "bidding")
	}
	if v.Is(tx.CCERRegistry) {
		add(text("CCER项目", "CCER projects"), text("设计文件或报告的数据有误。", "Wrong data in a design or a report."), "ccer")
	}
	if len(kinds.Items) > 0 && !v.In.Values.Has("subject") {
		p.Add(kinds)
	}
	if domain.HasCorrections(v) && !v.Is(tx.Court) {
		p.Add(correctionsMade(v, domain.CorrectionRecords(v, "", "")))
	}
	return p
}

func showOwnCorrections(v *core.Visit) *page.Page {
	p := domain.AccountPage(v, "corrections")
	p.Add(correctionsMade(v, domain.CorrectionRecords(v, v.Self.Id, "")),
		page.Paragraph(v.T("出入金有误，请联系结算银行；排放量、配额分配或清缴有误，请联系省级主管部门。",
			"Ask the bank to correct a payment, and your province to correct emissions, an allocation or a surrender.")))
	return p
}

// correctionsMade lists records, newest first. A row links to its entry if the reader can correct that.
func correctionsMade(v *core.Visit, records []tx.CorrectionRecord) *page.Table {
	t := v.Table(text("已作出的更正", "Corrections made"),
		text("记录|类别|更正内容|理由和文号|办理日", "Entry|Kind|Changes|Reason and document|Made on"))
	t.Empty = v.T("更正登记后在此列出。", "A correction appears here once it is booked.")
	words, kinds := domain.CorrectionTexts(v), ownEntryKinds(v)
	for _, r := range slices.Backward(records) {
		if subject := v.In.Values.Get("subject"); subject != "" && subject != r.Subject {
			continue
		}
		entry := page.Cell{Text: domain.CorrectionTitle(v, r), Keywords: r.Party + " " + v.Account(r.Party).CreditCode}
		k := core.Find(kinds, func(k entryKind) bool { return slices.Contains(strings.Split(k.records, ","), r.Kind) })
		if k.name != "" {
			s := entryScope{year: r.Year}
			if k.about != nil {
				s.party = r.Party
			}
			if k.byPeriod {
				s.height = r.OriginalHeight
			}
			entry.Href = v.Link("corrections/"+k.name, s.pairs()...)
		}
		changes, more, _ := strings.Cut(strings.ReplaceAll(strings.Join(words.Changes(&r), "\n"), " -> ", " → "), "\n")
		t.Row(entry, page.Cell{Text: words.Kind(r.Kind), Categories: []page.Option{{Value: r.Kind, Label: words.Kind(r.Kind)}}},
			page.Cell{Text: term.Capitalize(changes), Note: more}, page.Cell{Text: words.Reason(r.Reason), Note: r.Document},
			page.Cell{Text: v.Show(r.Day), Note: v.Name(r.Sender)})
	}
	return v.Downloadable("corrections-made", t)
}

// addCompanyCorrections leads from an account's page to its entries, and lists its corrections.
func addCompanyCorrections(v *core.Visit, p *page.Page, a *tx.Party, year tx.Year) {
	if !v.Is(correctors...) || v.Is(tx.RegionDepartment) && a.Role == tx.KeyEmittingEntity && a.Region != v.Self.Id {
		return
	}
	kinds := &page.Directory{Title: v.T("更正该单位的记录", "Correct one of its entries")}
	for _, k := range ownEntryKinds(v) {
		if slices.Contains(k.about, a.Role) {
			kinds.Links = append(kinds.Links,
				page.Link{Text: v.Show(k.title), Href: v.Link("corrections/"+k.name, "party", a.Id, "year", year)})
		}
	}
	if len(kinds.Links) > 0 {
		p.Add(kinds)
	}
	if domain.ReadsHoldingsOf(v, a) || v.Is(tx.SettlementBank) {
		if records := domain.CorrectionRecords(v, a.Id, ""); len(records) > 0 {
			p.Add(correctionsMade(v, records))
		}
	}
}

func showBookedEntries(v *core.Visit) *page.Page {
	k := chosenKind(v)
	if k == nil {
		return nil
	}
	s, path := chosenScope(v, k), "corrections/"+k.name
	p := &page.Page{Caption: core.JoinNames(v.T("更正", "Corrections"), v.Name(s.party)), Title: v.Show(k.title),
		Lead: v.T("找到有误的记录，点击该行的“更正”。", `Find the entry that was wrong, and choose "Correct" in its row.`)}
	if k.byPeriod && s.height == 0 {
		p.Add(domain.PeriodChooser(v, path, s.period, "party")...)
		if v.In.Failed() {
			return p
		}
	}
	entries := bookedEntries(v, k, s)
	if k.byYear {
		if len(entries) == 0 && !v.In.Values.Has("year") { // early in a year, nothing is booked for the last one yet
			earlier := entryScope{party: s.party, year: s.year - 1}
			entries = bookedEntries(v, k, earlier)
			if len(entries) > 0 {
				s = earlier
			}
		}
		var years []tx.Year
		for year := v.Head.Day.Year(); year >= domain.FirstYear; year-- {
			years = append(years, year)
		}
		v.AddYearTabs(p, path, years, s.year, "party", s.party)
	}
	p.Add(bookedEntriesTable(v, k, s, entries))
	if s.party != "" {
		p.Add(page.Buttons{{Text: v.T("查看全部单位", "Show all companies"), Href: v.Link(path, entryScope{year: s.year}.pairs()...)}})
	}
	return p
}

func bookedEntriesTable(v *core.Visit, k *entryKind, s entryScope, entries []bookedEntry) *page.Table {
	t := v.Table(text("已登记的记录", "Booked entries"),
		text("记录|"+k.value.ZH+"|状态|办理", "Entry|"+k.value.EN+"|Status|Action"))
	t.Empty = v.T("所选范围内没有记录。登记后方可更正。", "This selection has no booked entry to correct.")
	if k.about != nil {
		t.Columns = slices.Insert(t.Columns, 0, v.T("单位", "Company"))
	}
	for _, e := range entries {
		action := domain.CorrectLink(v, k.name, e.key, entryScope{party: e.party, year: s.year, height: e.height}.pairs()...)
		if e.obstacle != "" && e.elsewhere.Href == "" {
			action.Text = v.T("查看", "View")
		}
		state := page.Tag(cmp.Or(e.state, v.T("已登记", "Booked")), "")
		if len(e.records)+len(e.history) > 0 {
			state = page.Tag(cmp.Or(e.state, v.T("已更正", "Corrected")), page.Waiting)
			state.Links = []page.Link{{Text: v.T("查看变更", "See the changes"), Href: action.Href}}
		}
		row := []any{page.Cell{Text: e.what, Note: e.note}, e.value, state, action}
		if k.about != nil {
			row = slices.Insert(row, 0,
				any(page.Cell{Text: v.Name(e.party), Keywords: e.party + " " + v.Account(e.party).CreditCode}))
		}
		t.Row(row...)
	}
	return v.Downloadable(k.name, t)
}
