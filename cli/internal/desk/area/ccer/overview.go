package ccer

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// tab is one part of the CCER screen.
type tab struct {
	part  string
	label page.Text
	// roles have the tab; nil means all.
	roles []tx.Role
	add   func(*core.Visit, *page.Page)
	// operations get a button, for the roles that have them.
	operations string
}

func showOverview(v *core.Visit) *page.Page {
	if number := v.In.Values.Get("retirement"); number != "" {
		return retirementCertificate(v, number)
	}
	all := slices.DeleteFunc([]tab{
		{"own", text("本单位业务", "Your work"), domain.CCERRoles, addWork, ""},
		{"months", text("绿证", "Green certificates"), []tx.Role{tx.CertificateCentre}, addMonths, "ReportCertificates"},
		{"projects", text("全部项目", "All projects"), nil, addProjects, "CommentFile"},
		{"batches", text("签发批次", "Batches"), nil, func(v *core.Visit, p *page.Page) { p.Add(batchTable(v, 0)) },
			"RegisterReduction RecordCCERTrade ReverseCancellation"},
		{"methodologies", text("方法学", "Methodologies"), nil, addMethodologies,
			"PublishMethodology SetMethodologyLimits SetGridFactor"},
		{"bodies", text("审定与核查机构", "Bodies"), nil, addBodies, "ApproveBody"},
		{"sanctions", text("补偿与禁入", "Sanctions"), nil, func(v *core.Visit, p *page.Page) { p.Add(sanctionTable(v)) }, ""},
	}, func(t tab) bool { return t.roles != nil && !v.Is(t.roles...) })
	defaults := map[tx.Role]string{tx.MarketRegulator: "bodies", tx.CCERExchange: "batches"}
	part := cmp.Or(v.In.Values.Get("part"), defaults[v.Self.Role])
	chosen := all[max(0, slices.IndexFunc(all, func(t tab) bool { return t.part == part }))]
	tabs := &page.Tabs{Label: v.T("CCER栏目", "Parts of CCER")}
	for _, t := range all {
		tabs.Links = append(tabs.Links,
			page.Link{Text: t.label.In(v.Language), Href: v.Link("ccer", "part", t.part), Current: t.part == chosen.part})
	}
	p := &page.Page{Title: v.T("温室气体自愿减排（CCER）", "Voluntary reductions (CCER)"), Blocks: []page.Block{tabs}}
	var buttons page.Buttons
	for operation := range strings.FieldsSeq(chosen.operations) {
		if v.MayAsk(operation) {
			buttons = append(buttons, v.ActionLink(operation))
		}
	}
	p.Add(buttons)
	chosen.add(v, p)
	return p
}

func addWork(v *core.Visit, p *page.Page) {
	if v.MayAsk("PublishProject") {
		p.Add(page.Buttons{{Text: v.T("公示新项目", "Publish a new project"), Href: v.Action("PublishProject"), Primary: true}},
			ownProjectTable(v))
	}
	all := ownFiles(v)
	p.Add(v.Downloadable("files", fileTable(v, text("项目文件", "Submissions"), all)))
	addFindings(v, p, all)
	if v.Is(domain.Holders...) {
		p.Add(domain.CCERHoldingTable(v), retirementsTable(v))
	}
}

// addFindings lists what holds up the first open reports. Each takes a query.
func addFindings(v *core.Visit, p *page.Page, files []tx.ProjectFile) {
	const most = 50
	open := slices.DeleteFunc(slices.Clone(files),
		func(f tx.ProjectFile) bool { return f.Report == 0 || f.Turn == tx.NobodysTurn })
	title := text("签发前须处理的事项", "To resolve before the issue")
	if len(open) > most {
		open, title = open[:most], text("签发前须处理的事项（前50份报告）", "To resolve before the issue (first 50 reports)")
	}
	findings := v.Table(title, text("文件|年度|事项", "Submission|Year|Matter"))
	for _, f := range open {
		for _, y := range computedYears(v, &f) {
			var terms *tx.PublishMethodology
			if y.Impossible != "" {
				terms = loadProject(v, f.Project).terms
			}
			for _, obstacle := range obstaclesOf(v, terms, &y) {
				findings.Row(fileCell(v, &f), y.Year, obstacle)
			}
		}
	}
	if len(findings.Rows) > 0 {
		p.Add(findings)
	}
}

func fileTable(v *core.Visit, title page.Text, files []tx.ProjectFile) *page.Table {
	t := v.Table(title, text("文件|办理|状态|等待|期限|减排量（吨）", "Submission|Action|Status|Waits for|Due|Tonnes"))
	t.Empty = v.T("与本单位有关的设计和报告公示后在此列出。",
		"Designs and reports that concern you appear once published.")
	for i, f := range files {
		name := fileCell(v, &f)
		name.Links = append(domain.FolderLinks(v, fileref.Project(f.Project)), seriesLinks(v, &f)...)
		t.Row(name, nextStep(v, &f, i), caption(v, ccerview.States[f.State]),
			page.Cell{Text: caption(v, ccerview.Turns[f.Turn]), Note: caption(v, ccerview.Stale(&f))}, v.DueCell(f.Due), f.Tonnes)
	}
	return t
}

func projectCell(v *core.Visit, p *tx.Project) page.Cell {
	return page.Cell{Text: p.Design.Name, Note: p.Number.String(), Href: domain.CCERProjectLink(v, p.Number)}
}

func ownProjectTable(v *core.Visit) *page.Table {
	t := v.Table(text("我的项目", "Your projects"),
		text("项目|办理|状态|方法学|已签发（吨）", "Project|Action|Status|Methodology|Issued (t)"))
	t.Empty = v.T("还没有项目。请从“公示新项目”开始。", "You have no project yet. Start by publishing one.")
	terms, offers := termsFinder(v), offersOf(v, "PublishReport")
	for _, p := range listProjects(v, v.Self.Id) {
		method := page.Cell{Text: p.Design.Methodology, Links: []page.Link{{Text: domain.CCERMethodologyName(v, terms(&p))}}}
		t.Row(projectCell(v, &p), append(offers.routine(&p, false), page.Link{Text: page.None})[0],
			statusTag(v, &p), method, p.Issued)
	}
	return t
}

// addProjects lists all projects, the newest first. A province's own come before the others.
func addProjects(v *core.Visit, p *page.Page) {
	columns := text("项目|业主|状态|方法学|省级主管部门|已签发（吨）",
		"Project|Owner|Status|Methodology|Province|Issued (t)")
	own, others := v.Table(text("本省项目", "In your province"), columns), v.Table(text("项目", "Projects"), columns)
	own.Empty = v.T("业主公示项目后在此列出。", "A project appears here once its owner publishes it.")
	others.Empty = own.Empty
	terms := termsFinder(v)
	filter := func(value, label string) page.Cell {
		return page.Cell{Text: label, Categories: []page.Option{{Value: value, Label: label}}}
	}
	for _, project := range slices.Backward(listProjects(v, "")) {
		t, d := others, &project.Design
		if d.Region == v.Self.Id {
			t = own
		}
		t.Row(projectCell(v, &project), v.Name(project.Owner), statusTag(v, &project),
			filter(d.Methodology, domain.CCERMethodologyName(v, terms(&project))), filter(d.Region, v.Name(d.Region)), project.Issued)
	}
	if v.Is(tx.RegionDepartment) {
		others.Title = v.T("其他省份的项目", "In other provinces")
		p.Add(own)
	}
	p.Add(others)
	if late := listFiles(v, fileQuery{Late: true}); len(late) > 0 {
		p.Add(fileTable(v, text("逾期未办结", "Overdue submissions"), late))
	}
}

func addMonths(v *core.Visit, p *page.Page) {
	p.Add(&page.Tasks{Title: v.T("待报送", "To report"),
		Empty: v.T("没有待报送的月份。", "No month is missing."), Items: monthTasks(v)},
		monthTable(v, text("已签发CCER、绿证尚未注销的月份", "Credited months with certificates to cancel"),
			ccerdata.ListCertificateMonthsRequest{Uncancelled: true}))
}

// vintageOf names the year of a product. A manually entered batch has none.
func vintageOf(v *core.Visit, batch string) string {
	if _, year, ok := tx.ParseProductName(batch); ok {
		return v.T("%v年减排量", "Reductions of %v", year)
	}
	return ""
}

// batchTable lists a project's batches, or all.
func batchTable(v *core.Visit, project tx.ProjectNumber) *page.Table {
	t := v.Table(text("已签发批次", "Issued batches"),
		text("批次|办理|已签发（吨）|已注销（吨）|基准价（元/吨）",
			"Batch|Action|Issued (t)|Retired (t)|Base price (yuan/t)"))
	t.Empty = v.T("减排量通过终审后在此列出。", "A batch appears here once a report passes its final review.")
	held, prices := map[string]bool{}, v.MayAsk("SetCCERPrice")
	if v.Is(domain.Holders...) {
		v.Attempt(func() {
			for _, h := range domain.FreeCCER(v, v.Self.Id) {
				held[h.Batch] = true
			}
		})
	}
	for _, b := range domain.CCERBatches(v, project) {
		name, action, price := page.Cell{Text: vintageOf(v, b.Batch), Note: b.Batch}, page.Link{Text: page.None}, any(b.BasePrice)
		if project == 0 {
			name.Text, name.Href = b.ProjectName, domain.CCERProjectLink(v, b.Project)
		}
		if b.BasePrice == 0 {
			// No query returns a price before it applies.
			price = page.Cell{Text: v.T("今日暂无", "None today"),
				Note: v.T("登记后的下一交易日起生效", "A price applies from the trading day after it is booked")}
		}
		if held[b.Batch] {
			action = page.Link{Text: v.T("注销", "Retire"), Href: domain.CCERRetireLink(v, b.Batch)}
		} else if prices {
			action = page.Link{Text: v.T("设定基准价", "Set the base price"), Href: v.Action("SetCCERPrice", "Batch", b.Batch)}
		}
		t.Row(name, action, b.Issued, b.Cancelled, price)
	}
	return t
}

// methodologyTable lists the methodologies in force on a day, with links to a new design. Day 0 lists all.
func methodologyTable(v *core.Visit, on tx.Day) *page.Table {
	t := v.Table(text("方法学", "Methodologies"),
		text("名称|领域|计入期|减排量|适用期", "Name|Field|Crediting period|Tonnes|In force"))
	t.Empty = v.T("生态环境部尚未在此账本上发布适用的方法学。", "The ministry has published no methodology that applies.")
	for _, published := range domain.CCERMethodologies(v, on) {
		m := &published.Terms
		name := page.Cell{Text: domain.CCERMethodologyName(v, m), Note: m.Code + " " + m.Version}
		if on != 0 {
			name.Href = v.Action("PublishProject", "Methodology", m.Code, "Version", m.Version)
		}
		if v.Config.Documents != nil && on == 0 {
			name.Links = []page.Link{signing.FileLink(v, fileref.Methodologies, hex.EncodeToString(m.TextSha256), "")}
			name.Links[0].Text = v.T("方法学文本", "Official text")
		}
		basis, period := v.T("按监测数据计算", "Computed"), v.T("%v起", "From %v", m.From)
		if len(m.Steps) == 0 {
			basis = v.T("业主填报，机构核查", "Stated and verified")
		}
		if m.Until != 0 {
			period = v.T("%v至%v", "%v to %v", m.From, m.Until)
		}
		t.Row(name, fieldName(v, m.Field), term.Capitalize(creditingText(v, m)), basis, period)
	}
	return t
}

func addMethodologies(v *core.Visit, p *page.Page) {
	t := v.Table(text("区域电网排放因子（吨二氧化碳/兆瓦时）", "Grid factors (tCO2/MWh)"),
		text("区域电网|年度|电量边际|容量边际|文号", "Grid|Year|Operating margin|Build margin|Document"))
	t.Empty = v.T("生态环境部发布后在此列出。", "The factors appear here once the ministry publishes them.")
	for _, f := range slices.Backward(listGridFactors(v)) {
		name := page.Cell{Text: signed.GridLabel(v.Language, f.Grid)}
		if v.Is(tx.Ministry) {
			name.Links = []page.Link{{Text: v.T("更正", "Correct"),
				Href: v.Action("SetGridFactor", "Grid", f.Grid, "Year", f.Year,
					"OperatingMargin", f.OperatingMargin, "BuildMargin", f.BuildMargin)}}
		}
		t.Row(name, f.Year, page.Decimal(f.OperatingMargin), page.Decimal(f.BuildMargin), f.Document)
	}
	p.Add(methodologyTable(v, 0), t)
}

func addBodies(v *core.Visit, p *page.Page) {
	t := v.Table(text("机构批准情况", "Approvals of bodies"),
		text("机构|领域|状态|日期|文号", "Body|Field|Status|Date|Document"))
	t.Empty = v.T("机构获批后在此列出。", "A body appears here once it is approved.")
	for _, a := range listApprovals(v) {
		name := page.Cell{Text: v.Name(a.Body)}
		if a.Withdrawn != 0 {
			t.Row(name, fieldName(v, a.Field), page.Tag(v.T("已撤销", "Withdrawn"), page.Bad), a.Withdrawn, a.Withdrawal)
			continue
		}
		if v.Is(tx.MarketRegulator) {
			name.Links = []page.Link{{Text: v.T("撤销批准", "Withdraw the approval"),
				Href: v.Action("WithdrawBody", "Body", a.Body, "Field", a.Field)}}
		}
		t.Row(name, fieldName(v, a.Field), page.Tag(v.T("已批准", "Approved"), page.Good), a.Approved, a.Document)
	}
	p.Add(t)
}

func banText(v *core.Visit, s *tx.OwnerStanding) string {
	if s.BannedPermanently {
		return v.T("永久", "permanently")
	} else if s.BannedUntil > v.Head.Day {
		return v.T("%v解除", "until %v", s.BannedUntil)
	}
	return page.None
}

func sanctionTable(v *core.Visit) *page.Table {
	t := v.Table(text("业主的补偿与禁入", "Debts and bans of owners"),
		text("业主|办理|待补偿（吨）|已补偿（吨）|期限|禁止申请", "Owner|Action|Unpaid (t)|Paid (t)|Deadline|Banned"))
	t.Empty = v.T("没有业主须补偿或被禁入。", "No owner owes compensation or is banned.")
	for _, s := range listSanctions(v) {
		if s.Owed == 0 {
			s.Deadline = 0
		}
		t.Row(v.Name(s.Owner), forceLink(v, &s), s.Owed, s.Paid+s.Forced, v.DueCell(s.Deadline), banText(v, &s))
	}
	return t
}
