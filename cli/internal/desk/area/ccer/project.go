package ccer

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

func fileName(v *core.Visit, f *tx.ProjectFile) string {
	if f.Report == 0 {
		return v.T("%v：项目设计文件", "%v: design", f.ProjectName)
	}
	return v.T("%v：第%v期减排量", "%v: report %v", f.ProjectName, f.Report)
}

func fileLink(v *core.Visit, f *tx.ProjectFile) string {
	return v.Link("ccer/"+f.Project.String(), "report", f.Report)
}

func fileCell(v *core.Visit, f *tx.ProjectFile) page.Cell {
	return page.Cell{Text: fileName(v, f), Note: f.Name(), Href: fileLink(v, f)}
}

// stageName names a file within its project.
func stageName(v *core.Visit, f *tx.ProjectFile) string {
	if f.Report == 0 {
		return v.T("项目登记", "Registration of the project")
	}
	return v.T("第%v期减排量", "Report %v", f.Report)
}

func caption(v *core.Visit, w ccerview.Words) string { return v.T(w.ZH, term.Capitalize(w.EN)) }

func statusTag(v *core.Visit, p *tx.Project) page.Cell {
	tone := page.Waiting
	if p.Ended != 0 {
		tone = page.Bad
	} else if p.Registered != 0 {
		tone = page.Good
	}
	return page.Tag(caption(v, ccerview.Status(p)), tone)
}

// showProject shows a project, and the steps of one file: the chosen one, or else the oldest open one or the newest.
func showProject(v *core.Visit) *page.Page {
	c := requestedProject(v)
	if v.Err != nil {
		return nil
	}
	files, report := listFiles(v, fileQuery{Project: c.project.Number}), c.project.Reports
	if v.In.Values.Has("report") {
		report = core.TypedSoFar[uint32](v, "report")
	} else if open := core.Find(files, func(f tx.ProjectFile) bool { return f.Turn != tx.NobodysTurn }); open.Project != 0 {
		report = open.Report
	}
	if c.open(report).file.Project == 0 {
		return v.NotFound()
	}
	p := &page.Page{Title: c.project.Design.Name, Styles: []string{"project.css"},
		Caption: core.JoinNames(v.T("CCER项目%v", "CCER project %v", c.project.Number), domain.CCERMethodologyName(v, c.terms))}
	offers := offersOf(v, "")
	p.Add(c.figures())
	p.Add(c.alerts()...)
	p.Add(page.Heading(stageName(v, &c.file)), c.milestones())
	buttons := append(offers.onFile(&c.file, c.project.Owner, 0), offers.routine(&c.project, c.terms.CertificateInput != "")...)
	if v.Is(tx.CertificateCentre) && len(c.awaitedMonths()) > 0 {
		buttons = slices.Insert(buttons, 0, c.monthsLink())
	}
	if len(buttons) > 0 {
		p.Add(buttons)
	}
	if report != 0 {
		p.Add(c.computation()...)
	}
	p.Add(&page.Columns{Left: []page.Block{c.documents(), c.comments(true)},
		Right: []page.Block{page.Heading(v.T("项目信息", "The project")), c.designFacts()}})
	months := monthTable(v, text("绿证", "Green certificates"), ccerdata.ListCertificateMonthsRequest{Project: c.project.Number})
	if len(files) > 1 {
		p.Add(c.stages(files))
	}
	for _, t := range []*page.Table{batchTable(v, c.project.Number), months, c.history()} {
		if len(t.Rows) > 0 {
			p.Add(t)
		}
	}
	if remedies := offers.remedies(&c.project); len(remedies) > 0 {
		p.Add(page.Heading(v.T("更正与变更", "Corrections and changes")), remedies)
	}
	return p
}

func (c *projectView) figures() page.Figures {
	var retired tx.Tonnes
	for _, b := range domain.CCERBatches(c.Visit, c.project.Number) {
		retired += b.Cancelled
	}
	all := page.Figures{
		{Label: c.T("项目状态", "Status"), Value: caption(c.Visit, ccerview.Status(&c.project)), Note: c.Name(c.project.Owner)},
		{Label: c.T("已签发", "Issued"), Value: c.Show(c.project.Issued)}, {Label: c.T("已注销", "Retired"), Value: c.Show(retired)},
		{Label: c.T("计入期至", "Credited until"), Value: c.Show(c.project.Design.CreditingUntil)},
	}
	if c.project.Owed > 0 {
		all[len(all)-1] = page.Figure{Label: c.T("待补偿", "Compensation unpaid"), Value: c.Show(c.project.Owed), Tone: page.Bad}
	}
	return all
}

// alerts warns of whatever blocks the project, such as a debt or a ban.
func (c *projectView) alerts() (blocks []page.Block) {
	p, s := &c.project, standingOf(c.Visit, c.project.Owner)
	add := func(applies bool, title string, links ...page.Link) {
		if applies {
			links = slices.DeleteFunc(links, func(l page.Link) bool { return l.Href == "" })
			blocks = append(blocks, &page.Message{Tone: page.Waiting, Title: title, Links: links})
		}
	}
	pay := forceLink(c.Visit, &s)
	if p.Owner == c.Self.Id {
		pay = page.Link{Text: c.T("等量注销", "Retire as compensation"), Href: domain.CCERRetireLink(c.Visit, "")}
	}
	add(p.Ended != 0, c.T("项目已于%v终止，已签发的减排量仍然有效。",
		"The project ended on %v. Issued credits stay valid.", p.Ended))
	add(c.file.Stale != "", caption(c.Visit, ccerview.Stale(&c.file)))
	add(s.Owed > 0, c.T("业主须于%v前等量注销%v，此前不能申请登记。",
		"By %v the owner must retire %v. Until then it cannot apply.", s.Deadline, s.Owed), pay)
	ban := banText(c.Visit, &s)
	add(ban != page.None, c.T("业主被禁止申请：%v。", "The owner is banned from applying: %v.", ban))
	add(p.Loss > 0, c.T("以后各期须先弥补损失%v。", "Later reports must first make up a loss of %v.", p.Loss))
	add(p.Correcting != nil,
		c.T("更正尚未计算完毕，暂不能签发。请再次办理“更正项目信息”，只填写文号和理由。",
			`A correction is unfinished, so nothing is issued. Use "Correct the design" again, with only a document and a reason.`))
	return blocks
}

// milestones returns the steps of the file.
func (c *projectView) milestones() (all page.Milestones) {
	f, reached := &c.file, true
	add := func(title page.Text, who string, done tx.Day) {
		m := page.Milestone{Title: title.In(c.Language), Who: who, Status: c.T("未开始", "Not started")}
		if reached && done != 0 {
			m.Tone, m.Status = page.Good, c.T("%v完成", "Done %v", done)
		} else if reached {
			m.Status, m.Tone = c.pendingStatus()
			m.Current, reached = f.Turn != tx.NobodysTurn, false
		}
		all = append(all, m)
	}
	when := func(done bool, day tx.Day) tx.Day { return map[bool]tx.Day{true: day}[done] }
	owner, commenters, opinion := c.Name(f.Owner), c.T("社会公众", "The public"), text("机构审定", "Validation")
	if f.Report != 0 {
		opinion = text("机构核查", "Verification")
	}
	if f.Unanswered > 0 {
		commenters = c.T("业主尚有%v条未答复", "The owner has %v to answer", f.Unanswered)
	}
	commented := f.Attested != 0 || f.Unanswered == 0 && cmp.Or(f.Closed, c.project.Ended, c.Head.Day) > f.CommentsUntil
	add(text("公示", "Publication"), owner, f.Published)
	add(text("意见与答复", "Comments"), commenters, when(commented, f.CommentsUntil))
	add(opinion, c.Name(f.Body), when(f.State != tx.FileRefused, f.Attested))
	add(text("申请登记", "Application"), owner, when(f.State != tx.FileReturned, f.Applied))
	for i, title := range signed.Reviews {
		var r tx.FileReview
		if i < len(f.Reviews) {
			r = f.Reviews[i]
		}
		add(title, core.JoinNames(c.T("注册登记机构", "CCER registry"), r.Document), when(!r.Returned, r.Day))
		if r.Returned {
			all[len(all)-1].Tone, all[len(all)-1].Status = page.Bad, c.T("%v退回", "Returned %v", r.Day)
		}
	}
	return all
}

// pendingStatus returns the status of the file's first step that is not done.
func (c *projectView) pendingStatus() (string, page.Tone) {
	switch f := &c.file; {
	case f.Closed != 0:
		return core.JoinNames(caption(c.Visit, ccerview.States[f.State]), c.Show(f.Closed)), page.Bad
	case f.Turn == tx.NobodysTurn || f.Stale != "":
		return c.T("无法继续", "Cannot continue"), page.Bad
	case f.Late:
		return c.T("已逾期\n期限%v", "Overdue,\ndue %v", f.Due), page.Bad
	case f.Due != 0:
		return c.T("进行中\n期限%v", "Now,\nuntil %v", f.Due), ""
	}
	return c.T("待办理", "Now"), ""
}

func (c *projectView) designFacts() page.Facts {
	d := &c.project.Design
	facts := page.Facts{
		{Label: c.T("业主", "Owner"), Value: c.Name(c.project.Owner)},
		{Label: c.T("方法学", "Methodology"), Value: domain.CCERMethodologyName(c.Visit, c.terms),
			Note: d.Methodology + " " + d.Version},
		{Label: c.T("建设批复文号", "Construction approval"), Value: d.Facility},
		{Label: c.T("省级主管部门", "Province"), Value: c.Name(d.Region)},
		{Label: c.T("区域电网", "Regional grid"), Value: signed.GridLabel(c.Language, d.Grid)},
		{Label: c.T("开工日期", "Construction began"), Value: c.Show(d.Built)},
		{Label: c.T("计入期", "Crediting period"), Value: c.T("%v至%v", "%v to %v", d.CreditingFrom, d.CreditingUntil)},
	}
	values := formValues(d.Facts, nil)
	for _, in := range ccervalues.DesignInputs(c.terms) {
		if value := values[factPrefix+in.Name]; value != "" {
			facts = append(facts, page.Fact{Label: c.inputLabel(&in),
				Value: strings.TrimSpace(c.shownValue(value) + " " + c.inputUnit(&in))})
		}
	}
	for _, former := range c.project.FormerOwners {
		facts = append(facts, page.Fact{Label: c.T("原业主", "Former owner"), Value: c.Name(former)})
	}
	return slices.DeleteFunc(facts, func(f page.Fact) bool { return f.Value == "" })
}

// document leads to one of the project's files, if the desk has a document service.
func (c *projectView) document(name string, sum []byte) page.Cell {
	link := signing.FileLink(c.Visit, fileref.Project(c.project.Number), hex.EncodeToString(sum), "")
	return page.Cell{Text: name, Href: link.Href, Mark: link.Mark}
}

func (c *projectView) documents() *page.Table {
	t, f := c.Table(text("文件", "Documents"), text("文件|提交单位|日期", "Document|From|Date")), &c.file
	add := func(name page.Text, sum []byte, from string, day tx.Day, links ...page.Link) {
		if cell := c.document(term.Capitalize(name.In(c.Language)), sum); len(sum) > 0 {
			cell.Links = links
			t.Row(cell, c.Name(from), day)
		}
	}
	first := text("减排量核算报告", "Monitoring report")
	if f.Report == 0 {
		first = text("项目设计文件", "Design document")
	}
	add(first, f.DocumentSha256, f.Owner, f.Published)
	add(signing.RecordWords["series"], f.Series.GetSha256(), f.Owner, f.Published, seriesLinks(c.Visit, f)...)
	add(signing.RecordWords["opinion"], f.OpinionSha256, f.Body, f.Attested)
	add(signing.RecordWords["body-commitment"], f.BodyCommitmentSha256, f.Body, f.Attested)
	add(signing.RecordWords["owner-commitment"], f.OwnerCommitmentSha256, f.Owner, f.Applied)
	for _, all := range domain.FolderLinks(c.Visit, fileref.Project(f.Project)) {
		t.Row(all, "", "")
	}
	return t
}

func (c *projectView) author(comment *tx.FileComment) string {
	return cmp.Or(c.Name(comment.Author), c.T("社会公众", "The public"))
}

// comments lists the file's comments. With actions, the owner gets a link to answer each open one.
func (c *projectView) comments(actions bool) *page.Table {
	t := c.Table(text("公示意见与答复", "Comments and answers"), text("意见|提出方|答复", "Comment|From|Answer"))
	t.Empty = c.T("公示期内提交的意见在此列出。", "Comments filed during the comment period appear here.")
	for _, m := range listComments(c.Visit, &c.file) {
		comment := c.document(c.T("第%v条意见", "Comment %v", m.Number), m.CommentSha256)
		answer := page.Tag(c.T("未答复", "Unanswered"), page.Waiting)
		comment.Note = c.Show(m.Day)
		if m.Answered != 0 {
			answer = c.document(c.T("%v已答复", "Answered %v", m.Answered), m.AnswerSha256)
		} else if actions && c.project.Owner == c.Self.Id && c.file.Turn != tx.NobodysTurn {
			answer = page.Cell{Text: c.T("去答复", "Answer it"),
				Href: c.Action("AnswerComment", "Project", m.Project, "Report", m.Report, "Comment", m.Number)}
		}
		t.Row(comment, c.author(&m), answer)
	}
	return t
}

func (c *projectView) stages(files []tx.ProjectFile) *page.Table {
	t := c.Table(text("项目登记与各期减排量", "Design and reports"),
		text("文件|办理|状态|期限|减排量（吨）", "Submission|Action|Status|Due|Tonnes"))
	for _, f := range slices.Backward(files) {
		name, tonnes := page.Cell{Text: stageName(c.Visit, &f), Href: fileLink(c.Visit, &f)}, any(page.Decimal(""))
		if f.Report != 0 {
			name.Note, tonnes = c.T("%v至%v", "%v to %v", f.From, f.Until), f.Tonnes
		}
		if f.Report != 0 && f.Closed == 0 && (c.terms.CertificateInput != "" || c.project.Loss > 0) {
			name.Note += c.T("；签发时再扣除绿证或以往损失", "; before certificates or earlier losses are subtracted")
		}
		t.Row(name, nextStep(c.Visit, &f, 0), c.Category(f.State), c.DueCell(f.Due), tonnes)
	}
	return t
}

// history lists the project's public corrections.
func (c *projectView) history() *page.Table {
	t := c.Table(text("更正记录", "Corrections made"), text("文号|日期|理由", "Document|Date|Reason"))
	c.Attempt(func() {
		list := corrections.NewCorrectionsClient(c.Client.Conn()).ListCorrections
		in := &corrections.ListCorrectionsRequest{Kind: "project,project-owner,compensation", Subject: c.project.Number.String()}
		for _, r := range core.List(c.Visit, list, in, (*corrections.ListCorrectionsResponse).GetCorrections) {
			t.Row(r.Document, r.Day, r.Reason)
		}
	})
	return t
}
