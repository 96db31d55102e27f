package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// correctors correct other parties' entries, or supervise that. A holder's corrections are under its account.
var correctors = with(supervisors, tx.SettlementBank, tx.Exchange, tx.Court, tx.VerificationBody,
	tx.CCERRegistry, tx.CCERExchange)

func (v *visit) correctionsPath() string {
	if v.is(holders...) {
		return "account/corrections"
	}
	return "corrections"
}

// correctLink leads to the page of one entry.
func (v *visit) correctLink(kind, key string, s entryScope) page.Link {
	return page.Link{Text: v.T("更正", "Correct"), Href: v.link("corrections/"+kind+"/entry", append(s.pairs(), "key", key)...)}
}

func showCorrections(v *visit) *page.Page {
	p := &page.Page{Title: v.T("更正", "Corrections"), Lead: v.T("更正不改写历史：原记录保留，并注明已更正。",
		"A correction rewrites nothing: the original entry stays, and is marked as corrected.")}
	kinds := &page.Tasks{Title: v.T("查找有误的记录", "Find the entry that was wrong")}
	add := func(title, detail page.Text, path string) {
		kinds.Items = append(kinds.Items, page.Task{Link: page.Link{Text: v.Show(title), Href: v.link(path)}, Detail: v.Show(detail)})
	}
	for _, k := range v.ownEntryKinds() {
		add(k.title, k.mistakes, "corrections/"+k.name)
	}
	if v.is(tx.Registry) {
		add(text("账户信息", "Accounts"), text("名称、省份或所属集团有误。", "A wrong name, province or group."), "accounts")
	}
	if v.mayAsk("AmendBidding") || v.mayAsk("AmendAuction") {
		add(text("竞价与拍卖", "Sessions and auctions"), text("条件或时段有误。", "Wrong terms or a wrong slot."), "bidding")
	}
	if v.is(tx.CCERRegistry) {
		add(text("CCER项目", "CCER projects"), text("设计文件或报告的数据有误。", "Wrong data in a design or a report."), "ccer")
	}
	if len(kinds.Items) > 0 && !v.in.Values.Has("subject") {
		p.Add(kinds)
	}
	if v.hasCorrections() && !v.is(tx.Court) {
		p.Add(v.correctionsMade(v.correctionRecords("", "")))
	}
	return p
}

func showOwnCorrections(v *visit) *page.Page {
	p := v.accountPage("corrections")
	p.Add(v.correctionsMade(v.correctionRecords(v.self.Id, "")),
		page.Paragraph(v.T("出入金有误，请联系结算银行；排放量、配额分配或清缴有误，请联系省级主管部门。",
			"Ask the bank to correct a payment, and your province to correct emissions, an allocation or a surrender.")))
	return p
}

// correctionsMade has one row for each record, newest first. It leads to the entry if the reader can correct that.
func (v *visit) correctionsMade(records []tx.CorrectionRecord) *page.Table {
	t := v.table(text("已作出的更正", "Corrections made"),
		text("记录|类别|更正内容|理由和文号|办理日", "Entry|Kind|Changes|Reason and document|Made on"))
	words, kinds := v.correctionWords(), v.ownEntryKinds()
	for _, r := range slices.Backward(records) {
		if subject := v.in.Values.Get("subject"); subject != "" && subject != r.Subject {
			continue
		}
		entry := page.Cell{Text: v.correctionTitle(r), Keywords: r.Party + " " + v.account(r.Party).creditCode}
		if k := find(kinds, func(k entryKind) bool { return slices.Contains(strings.Split(k.records, ","), r.Kind) }); k.name != "" {
			s := entryScope{year: r.Year}
			if k.about != nil {
				s.party = r.Party
			}
			if k.byPeriod {
				s.height = r.OriginalHeight
			}
			entry.Href = v.link("corrections/"+k.name, s.pairs()...)
		}
		changes, more, _ := strings.Cut(strings.ReplaceAll(strings.Join(words.Changes(&r), "\n"), " -> ", " → "), "\n")
		t.Row(entry, page.Cell{Text: words.Kind(r.Kind), Categories: []page.Option{{Value: r.Kind, Label: words.Kind(r.Kind)}}},
			page.Cell{Text: term.Capitalize(changes), Note: more}, page.Cell{Text: words.Reason(r.Reason), Note: r.Document},
			page.Cell{Text: v.Show(r.Day), Note: v.name(r.Sender)})
	}
	return v.downloadable("corrections-made", t)
}

// addCompanyCorrections leads from an account's page to its entries, and lists its corrections.
func (v *visit) addCompanyCorrections(p *page.Page, a *tx.Party, year tx.Year) {
	if !v.is(correctors...) || v.is(tx.RegionDepartment) && a.Role == tx.KeyEmittingEntity && a.Region != v.self.Id {
		return
	}
	kinds := &page.Directory{Title: v.T("更正该单位的记录", "Correct one of its entries")}
	for _, k := range v.ownEntryKinds() {
		if slices.Contains(k.about, a.Role) {
			kinds.Links = append(kinds.Links, page.Link{Text: v.Show(k.title), Href: v.link("corrections/"+k.name, "party", a.Id, "year", year)})
		}
	}
	if len(kinds.Links) > 0 {
		p.Add(kinds)
	}
	if v.readsHoldingsOf(a) || v.is(tx.SettlementBank) {
		if records := v.correctionRecords(a.Id, ""); len(records) > 0 {
			p.Add(v.correctionsMade(records))
		}
	}
}

func (v *visit) ownEntryKind(name string) *entryKind {
	if k := find(v.ownEntryKinds(), func(k entryKind) bool { return k.name == name }); k.name != "" {
		return &k
	}
	v.notFound()
	return nil
}

func showBookedEntries(v *visit) *page.Page {
	k := v.ownEntryKind(v.r.PathValue("kind"))
	if k == nil {
		return nil
	}
	s, path := v.chosenEntryScope(k), "corrections/"+k.name
	p := &page.Page{Caption: joinNames(v.T("更正", "Corrections"), v.name(s.party)), Title: v.Show(k.title),
		Lead: v.T("找到有误的记录，点击该行的“更正”。", `Find the entry that was wrong, and choose "Correct" in its row.`)}
	if k.byPeriod && s.height == 0 {
		if p.Add(v.periodChooser(path, s.period, "party")...); v.in.Failed() {
			return p
		}
	}
	entries := v.bookedEntries(k, s)
	if k.byYear {
		if len(entries) == 0 && !v.in.Values.Has("year") { // early in a year, nothing is booked for the last one yet
			earlier := entryScope{party: s.party, year: s.year - 1}
			if entries = v.bookedEntries(k, earlier); len(entries) > 0 {
				s = earlier
			}
		}
		var years []tx.Year
		for year := v.head.Day.Year(); year >= firstYear; year-- {
			years = append(years, year)
		}
		v.addYearTabs(p, path, years, s.year, "party", s.party)
	}
	if p.Add(v.bookedEntriesTable(k, s, entries)); s.party != "" {
		p.Add(page.Buttons{{Text: v.T("查看全部单位", "Show all companies"), Href: v.link(path, entryScope{year: s.year}.pairs()...)}})
	}
	return p
}

func (v *visit) bookedEntriesTable(k *entryKind, s entryScope, entries []bookedEntry) *page.Table {
	t := v.table(text("已登记的记录", "Booked entries"),
		text("记录|"+k.value.ZH+"|状态|办理", "Entry|"+k.value.EN+"|Status|Action"))
	if k.about != nil {
		t.Columns = slices.Insert(t.Columns, 0, v.T("单位", "Company"))
	}
	for _, e := range entries {
		action := v.correctLink(k.name, e.key, entryScope{party: e.party, year: s.year, height: e.height})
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
			row = slices.Insert(row, 0, any(page.Cell{Text: v.name(e.party), Keywords: e.party + " " + v.account(e.party).creditCode}))
		}
		t.Row(row...)
	}
	return v.downloadable(k.name, t)
}
