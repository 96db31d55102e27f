package desk

import (
	"slices"

	"carbonledger/cli/amount"
	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

func (v *visit) ccerData() ccerdata.CCERDataClient {
	return ccerdata.NewCCERDataClient(v.desk.client.Conn())
}

// ccerFiles are the designs and reports of the own party as owner or body, or those that wait for the CCER registry.
func (v *visit) ccerFiles() []tx.ProjectFile {
	in := ccerdata.ListProjectFilesRequest{Party: v.self.Id}
	if v.is(tx.CCERRegistry) {
		in = ccerdata.ListProjectFilesRequest{Turn: tx.RegistrysTurn}
	}
	return v.projectFiles(in)
}

func (v *visit) projectFiles(in ccerdata.ListProjectFilesRequest) []tx.ProjectFile {
	return list(v, func(cursor string) ([]tx.ProjectFile, api.Page, error) {
		in.Cursor = cursor
		out, err := v.ccerData().ListProjectFiles(v.ctx, &in)
		return out.GetFiles(), out.GetPage(), err
	})
}

func (v *visit) ccerFileName(f *tx.ProjectFile) string {
	if f.Report == 0 {
		return v.T("%v：项目设计文件", "%v: design", f.ProjectName)
	}
	return v.T("%v：第%v期减排量", "%v: report %v", f.ProjectName, f.Report)
}

// ccerAction leads to the own party's next step on a file. It has no address if there is none.
func (v *visit) ccerAction(f *tx.ProjectFile) page.Link {
	link := func(zh, en, operation string, pairs ...any) page.Link {
		return page.Link{Text: v.T(zh, en),
			Href: v.action(operation, append(pairs, "Project", f.Project, "Report", f.Report)...)}
	}
	switch owner := f.Owner == v.self.Id; {
	case owner && f.Stale != "":
		return link("撤回无法登记的文件", "Withdraw a stale file", "WithdrawFile")
	case owner && f.Unanswered > 0 && f.Closed == 0:
		return link("答复公示意见", "Answer a comment", "AnswerComment", "Comment", v.firstUnanswered(f))
	case owner && f.Turn == tx.OwnersTurn:
		return link("申请登记", "Apply for registration", "ApplyFile")
	case f.Body == v.self.Id && f.Turn == tx.BodysTurn:
		return link("出具意见", "Give your opinion", "AttestFile")
	case v.is(tx.CCERRegistry) && f.Turn == tx.RegistrysTurn:
		review := 1 + int(f.State-tx.FileApplied)
		if review == 3 && f.Report != 0 {
			var tonnes tx.Tonnes
			for _, y := range v.ccerYears(f) {
				tonnes += y.Tonnes
			}
			return link("终审并签发", "Review and issue", "ReviewFile", "Review", review, "Tonnes", int64(tonnes))
		}
		return link("审核", "Review", "ReviewFile", "Review", review)
	}
	return page.Link{Text: page.None}
}

// enteredMethodology returns the methodology of the project in a form with files, or nil. The dry run reports a wrong number.
func (v *visit) enteredMethodology() *tx.PublishMethodology {
	number, err := amount.ParseProject(v.in.Values.Get("Project"))
	if err != nil || len(v.in.Files) == 0 {
		return nil
	}
	out, err := v.ccerData().GetProject(v.ctx, &ccerdata.GetProjectRequest{Project: number})
	if err != nil {
		return nil
	}
	return &out.Methodology.Terms
}

// ccerYears computes an open report as its third review would today.
func (v *visit) ccerYears(f *tx.ProjectFile) []tx.ComputedYear {
	if f.Report == 0 || f.Turn == tx.NobodysTurn {
		return nil
	}
	return list(v, func(string) ([]tx.ComputedYear, api.Page, error) {
		out, err := v.ccerData().GetProjectFile(v.ctx, &ccerdata.GetProjectFileRequest{Project: f.Project, Report: f.Report})
		return out.GetYears(), api.Page{Complete: true}, err
	})
}

// addCCERFindings lists what holds up the first open reports. Each takes a query.
func (v *visit) addCCERFindings(p *page.Page, files []tx.ProjectFile) {
	const most = 50
	open := slices.DeleteFunc(slices.Clone(files), func(f tx.ProjectFile) bool { return f.Report == 0 || f.Turn == tx.NobodysTurn })
	title := text("签发前须处理的事项", "To resolve before the issue")
	if len(open) > most {
		open, title = open[:most], text("签发前须处理的事项（前50份报告）", "To resolve before the issue (first 50 reports)")
	}
	findings, found := v.table(title, text("文件|年度|事项", "File|Year|Matter")), false
	for _, f := range open {
		for _, y := range v.ccerYears(&f) {
			for _, obstacle := range ccerview.Obstacles(&y) {
				findings.Row(page.Cell{Text: v.ccerFileName(&f), Note: f.Name()}, y.Year, v.words(obstacle))
				found = true
			}
		}
	}
	if found {
		p.Add(findings)
	}
}

func (v *visit) firstUnanswered(f *tx.ProjectFile) uint32 {
	for _, c := range list(v, func(cursor string) ([]tx.FileComment, api.Page, error) {
		out, err := v.ccerData().ListFileComments(v.ctx,
			&ccerdata.ListFileCommentsRequest{Project: f.Project, Report: f.Report, Cursor: cursor})
		return out.GetComments(), out.GetPage(), err
	}) {
		if c.Answered == 0 {
			return c.Number
		}
	}
	return 0
}

func (v *visit) addCCERFiles(a *agenda) {
	for _, f := range v.ccerFiles() {
		if action := v.ccerAction(&f); action.Href != "" {
			a.todo = append(a.todo, v.task(action.Text, action.Href, v.ccerFileName(&f), f.Due))
		} else if f.Owner == v.self.Id && f.Turn != tx.NobodysTurn {
			a.waiting = append(a.waiting, v.task(v.ccerFileName(&f), v.link("ccer"), v.words(ccerview.States[f.State]), f.Due))
		}
	}
}

func (v *visit) words(w ccerview.Words) string { return v.T(w.ZH, term.Capitalize(w.EN)) }

func showCCER(v *visit) *page.Page {
	if number := v.in.Values.Get("retirement"); number != "" {
		return v.retirementCertificate(number)
	}
	p := &page.Page{Title: v.T("温室气体自愿减排（CCER）", "Voluntary reductions (CCER)")}
	files := v.table(text("项目文件", "Files"),
		text("文件|办理|状态|等待|期限|减排量（吨）", "File|Action|Status|Waits for|Due|Tonnes"))
	all := v.ccerFiles()
	for _, f := range all {
		name := page.Cell{Text: v.ccerFileName(&f), Note: f.Name(), Links: v.folderLinks(fileref.Project(f.Project))}
		name.Links = append(name.Links, v.seriesLinks(&f)...)
		files.Row(name, v.ccerAction(&f), v.words(ccerview.States[f.State]),
			page.Cell{Text: v.words(ccerview.Turns[f.Turn]), Note: v.words(ccerview.Stale(&f))}, v.dueCell(f.Due), f.Tonnes)
	}
	p.Add(v.downloadable("files", files))
	if v.addCCERFindings(p, all); !v.is(holders...) {
		return p
	}
	projects := v.table(text("我的项目", "Your projects"),
		text("项目|办理|状态|方法学|已签发（吨）", "Project|Action|Status|Methodology|Issued (t)"))
	for _, project := range list(v, func(cursor string) ([]tx.Project, api.Page, error) {
		out, err := v.ccerData().ListProjects(v.ctx, &ccerdata.ListProjectsRequest{Owner: v.self.Id, Cursor: cursor})
		return out.GetProjects(), out.GetPage(), err
	}) {
		action := page.Link{Text: page.None}
		if project.Registered != 0 && project.Ended == 0 {
			action = page.Link{Text: v.T("公示减排量", "Publish a report"),
				Href: v.action("PublishReport", "Project", project.Number)}
		}
		projects.Row(page.Cell{Text: project.Design.Name, Note: project.Number.String()}, action,
			v.words(ccerview.Status(&project)), project.Design.Methodology, project.Issued)
	}
	p.Add(projects, page.Buttons{{Text: v.T("公示新项目", "Publish a new project"), Href: v.action("PublishProject")}},
		v.creditsTable(), v.retirementsTable())
	return p
}

func ccerScreens() []*screen {
	return []*screen{
		{path: "ccer", menu: text("CCER", "CCER"), roles: ccerRoles, show: showCCER},
		{path: "ccer/{project}/{report}/series", roles: ccerRoles, show: showSeries},
	}
}
