package ccer

import (
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// ccerFiles are the designs and reports of the own party as owner or body, or those that wait for the CCER registry.
func ccerFiles(v *core.Visit) []tx.ProjectFile {
	in := ccerdata.ListProjectFilesRequest{Party: v.Self.Id}
	if v.Is(tx.CCERRegistry) {
		in = ccerdata.ListProjectFilesRequest{Turn: tx.RegistrysTurn}
	}
	return projectFiles(v, in)
}

func projectFiles(v *core.Visit, in ccerdata.ListProjectFilesRequest) []tx.ProjectFile {
	return core.List(v, domain.CCERData(v).ListProjectFiles, &in,
		(*ccerdata.ListProjectFilesResponse).GetFiles)
}

func ccerFileName(v *core.Visit, f *tx.ProjectFile) string {
	if f.Report == 0 {
		return v.T("%v：项目设计文件", "%v: design", f.ProjectName)
	}
	return v.T("%v：第%v期减排量", "%v: report %v", f.ProjectName, f.Report)
}

// ccerMostTried bounds the dry runs for one list of files.
const ccerMostTried = 20

// ccerAction leads to the own party's next step on a file. It has no address if there is none. row is the file's
// position in a list.
func ccerAction(v *core.Visit, f *tx.ProjectFile, row int) page.Link {
	link := func(zh, en, operation string, pairs ...any) page.Link {
		return page.Link{Text: v.T(zh, en),
			Href: v.Action(operation, append(pairs, "Project", f.Project, "Report", f.Report)...)}
	}
	switch owner := f.Owner == v.Self.Id; {
	case owner && f.Stale != "":
		return link("撤回无法登记的文件", "Withdraw a stale submission", "WithdrawFile")
	case owner && f.Unanswered > 0 && f.Turn != tx.NobodysTurn:
		return link("答复公示意见", "Answer a comment", "AnswerComment", "Comment", firstUnanswered(v, f))
	case owner && f.Turn == tx.OwnersTurn:
		return link("申请登记", "Apply for registration", "ApplyFile")
	case f.Body == v.Self.Id && f.Turn == tx.BodysTurn:
		return link("出具意见", "Give your opinion", "AttestFile")
	case f.Turn == tx.RegistrysTurn && row < ccerMostTried && ccerReviewed(v, f):
		return page.Link{Text: ccerColleaguesTurn(v, f)}
	case v.Is(tx.CCERRegistry) && f.Turn == tx.RegistrysTurn:
		review := 1 + int(f.State-tx.FileApplied)
		if review == 3 && f.Report != 0 {
			return link("终审并签发", "Final review and issue", "ReviewFile", "Review", review)
		}
		level := signed.Reviews[review-1]
		return link(level.ZH, level.EN, "ReviewFile", "Review", review)
	}
	return page.Link{Text: page.None}
}

// ccerYears computes an open report as its third review would today.
func ccerYears(v *core.Visit, f *tx.ProjectFile) []tx.ComputedYear {
	if f.Report == 0 || f.Turn == tx.NobodysTurn {
		return nil
	}
	return ccerComputation(v, f)
}

func ccerComputation(v *core.Visit, f *tx.ProjectFile) []tx.ComputedYear {
	return core.List(v, domain.CCERData(v).GetProjectFile, &ccerdata.GetProjectFileRequest{Project: f.Project, Report: f.Report},
		(*ccerdata.GetProjectFileResponse).GetYears)
}

// addCCERFindings lists what holds up the first open reports. Each takes a query.
func addCCERFindings(v *core.Visit, p *page.Page, files []tx.ProjectFile) {
	const most = 50
	open := slices.DeleteFunc(slices.Clone(files), func(f tx.ProjectFile) bool { return f.Report == 0 || f.Turn == tx.NobodysTurn })
	title := text("签发前须处理的事项", "To resolve before the issue")
	if len(open) > most {
		open, title = open[:most], text("签发前须处理的事项（前50份报告）", "To resolve before the issue (first 50 reports)")
	}
	findings, found := v.Table(title, text("文件|年度|事项", "Submission|Year|Matter")), false
	for _, f := range open {
		for _, y := range ccerYears(v, &f) {
			var terms *tx.PublishMethodology
			if y.Impossible != "" {
				terms = ccerCaseOf(v, f.Project).terms
			}
			for _, obstacle := range ccerObstacles(v, terms, &y) {
				findings.Row(ccerFileCell(v, &f), y.Year, obstacle)
				found = true
			}
		}
	}
	if found {
		p.Add(findings)
	}
}

func firstUnanswered(v *core.Visit, f *tx.ProjectFile) uint32 {
	return core.Find(ccerComments(v, f), func(c tx.FileComment) bool { return c.Answered == 0 }).Number
}

// addCCERFiles adds the tasks of the voluntary market.
func addCCERFiles(v *core.Visit, a *core.Agenda) {
	if v.Is(tx.CertificateCentre) {
		a.Todo = append(a.Todo, ccerMonthTasks(v)...)
	}
	if !v.Is(domain.CCERRoles...) {
		return
	}
	if s := ccerStanding(v, v.Self.Id); s.Owed > 0 {
		a.Todo = append(a.Todo, v.Task(v.T("等量注销CCER %v", "Retire %v of CCER as compensation", s.Owed), v.Action("RetireCCER"),
			v.T("补偿完毕前不能申请登记或卖出CCER。", "Until then you can neither apply nor sell CCER."), s.Deadline))
	}
	for i, f := range ccerFiles(v) {
		if action := ccerAction(v, &f, i); action.Href != "" {
			a.Todo = append(a.Todo, v.Task(action.Text, action.Href, ccerFileName(v, &f), f.Due))
		} else if action.Text != page.None {
			a.Waiting = append(a.Waiting, v.Task(ccerFileName(v, &f), ccerFileLink(v, &f), action.Text, f.Due))
		} else if f.Owner == v.Self.Id && f.Turn != tx.NobodysTurn {
			a.Waiting = append(a.Waiting, v.Task(ccerFileName(v, &f), ccerFileLink(v, &f), words(v, ccerview.States[f.State]), f.Due))
		}
	}
}

func words(v *core.Visit, w ccerview.Words) string { return v.T(w.ZH, term.Capitalize(w.EN)) }

// ccerReaders have the voluntary market in their menu. Its records are public, so any role can open a project.
var ccerReaders = core.With(domain.CCERRoles, tx.Ministry, tx.MarketRegulator, tx.CertificateCentre, tx.RegionDepartment, tx.CCERExchange, tx.Auditor)
