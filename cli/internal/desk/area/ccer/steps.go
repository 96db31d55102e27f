package ccer

import (
	"strings"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// hasReviewed reports whether this person made one of a file's reviews, and so cannot make the next. No query names
// the reviewers, so it takes a dry run. If that fails, the signing page still shows the refusal.
func hasReviewed(v *core.Visit, f *tx.ProjectFile) bool {
	if !v.Is(tx.CCERRegistry) || f.State <= tx.FileApplied || f.State > tx.FileReviewedTwice {
		return false
	}
	_, no, err := v.Drafts.Trial(v.Ctx, form.Wrap(&tx.ReviewFile{Project: f.Project, Report: f.Report,
		Review: uint32(f.State-tx.FileApplied) + 1, Returned: true, Document: "trial"}))
	return err == nil && no != nil && no.Reason == tx.SamePerson
}

// colleaguesTurn says that a colleague must make the next review. The file must be awaiting one.
func colleaguesTurn(v *core.Visit, f *tx.ProjectFile) string {
	return v.T("%v须由其他同事办理", "%v: a colleague must do it", signed.Reviews[f.State-tx.FileApplied])
}

// mostTried bounds the dry runs for one list of files.
const mostTried = 20

// nextStep leads to the party's next step on a file. It has no address if there is none. row is the file's
// position in a list.
func nextStep(v *core.Visit, f *tx.ProjectFile, row int) page.Link {
	link := func(zh, en, operation string, pairs ...any) page.Link {
		return page.Link{Text: v.T(zh, en),
			Href: v.Action(operation, append(pairs, "Project", f.Project, "Report", f.Report)...)}
	}
	switch owner := f.Owner == v.Self.Id; {
	case owner && f.Stale != "":
		return link("撤回无法登记的文件", "Withdraw a stale submission", "WithdrawFile")
	case owner && f.Unanswered > 0 && f.Turn != tx.NobodysTurn:
		first := core.Find(listComments(v, f), func(c tx.FileComment) bool { return c.Answered == 0 })
		return link("答复公示意见", "Answer a comment", "AnswerComment", "Comment", first.Number)
	case owner && f.Turn == tx.OwnersTurn:
		return link("申请登记", "Apply for registration", "ApplyFile")
	case f.Body == v.Self.Id && f.Turn == tx.BodysTurn:
		return link("出具意见", "Give your opinion", "AttestFile")
	case f.Turn == tx.RegistrysTurn && row < mostTried && hasReviewed(v, f):
		return page.Link{Text: colleaguesTurn(v, f)}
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

// addTasks adds the tasks of the voluntary market.
func addTasks(v *core.Visit, a *core.Agenda) {
	if v.Is(tx.CertificateCentre) {
		a.Todo = append(a.Todo, monthTasks(v)...)
	}
	if !v.Is(domain.CCERRoles...) {
		return
	}
	if s := standingOf(v, v.Self.Id); s.Owed > 0 {
		a.Todo = append(a.Todo, v.Task(v.T("等量注销CCER %v", "Retire %v of CCER as compensation", s.Owed), v.Action("RetireCCER"),
			v.T("补偿完毕前不能申请登记或卖出CCER。", "Until then you can neither apply nor sell CCER."), s.Deadline))
	}
	for i, f := range ownFiles(v) {
		if action := nextStep(v, &f, i); action.Href != "" {
			a.Todo = append(a.Todo, v.Task(action.Text, action.Href, fileName(v, &f), f.Due))
		} else if action.Text != page.None {
			a.Waiting = append(a.Waiting, v.Task(fileName(v, &f), fileLink(v, &f), action.Text, f.Due))
		} else if f.Owner == v.Self.Id && f.Turn != tx.NobodysTurn {
			a.Waiting = append(a.Waiting, v.Task(fileName(v, &f), fileLink(v, &f), caption(v, ccerview.States[f.State]), f.Due))
		}
	}
}

// offerSet finds the actions that the party can take now. Buttons and the choice of a project both come from it.
type offerSet struct {
	*core.Visit
	// allowed holds the operations to consider.
	allowed map[string]bool
}

// offersOf considers one operation, or all of the role's if operation is empty.
func offersOf(v *core.Visit, operation string) offerSet {
	o := offerSet{Visit: v, allowed: map[string]bool{}}
	for _, r := range v.OwnRules() {
		o.allowed[r.Operation] = operation == "" || r.Operation == operation
	}
	return o
}

// adder returns a function that appends an action on a subject to buttons, if it is possible.
func (o offerSet) adder(to *page.Buttons, subject ...any) func(possible bool, operation, zh, en string, pairs ...any) {
	return func(possible bool, operation, zh, en string, pairs ...any) {
		if possible && o.allowed[operation] {
			*to = append(*to, page.Link{Text: o.T(zh, en), Href: o.Action(operation, append(pairs, subject...)...)})
		}
	}
}

// routine returns the ordinary actions on a project.
func (o offerSet) routine(p *tx.Project, certified bool) (all page.Buttons) {
	add := o.adder(&all, "Project", p.Number)
	add(p.Owner == o.Self.Id && p.Registered != 0 && p.Ended == 0, "PublishReport", "公示减排量", "Publish a report")
	add(certified, "ReportCertificates", "报送绿证数据", "Report green certificates")
	return all
}

// remedies returns the corrections and sanctions of a project.
func (o offerSet) remedies(p *tx.Project) (all page.Buttons) {
	add := o.adder(&all, "Project", p.Number)
	keeps := (p.Owner == o.Self.Id || o.Is(tx.CCERRegistry)) && (p.Ended == 0 || p.Registered != 0)
	add(keeps, "CorrectProject", "更正项目信息", "Correct the design")
	add(keeps, "TransferProject", "变更业主", "Change the owner")
	add(keeps && p.Ended != 0, "ReopenProject", "恢复项目", "Reopen the project")
	add(keeps && p.Ended == 0, "EndProject", "终止项目", "End the project")
	add(!p.Revoked, "RevokeProject", "撤销项目登记", "Revoke the project")
	add(p.Issued > p.Ordered, "OrderCompensation", "责令等量注销", "Order compensation")
	add(p.Ordered > 0 || p.Correcting != nil, "CorrectCompensation", "更正等量注销决定", "Correct the compensation")
	return all
}

// onFile returns the actions on a design or report, the next step first. row is the file's position in a list.
func (o offerSet) onFile(f *tx.ProjectFile, owner string, row int) (all page.Buttons) {
	next := nextStep(o.Visit, f, row)
	if operation, _, _ := strings.Cut(strings.TrimPrefix(next.Href, o.Action("")), "?"); o.allowed[operation] {
		next.Primary = true
		all = append(all, next)
	}
	add := o.adder(&all, "Project", f.Project, "Report", f.Report)
	own, open := owner == o.Self.Id, f.Turn != tx.NobodysTurn
	add(!own && f.Turn == tx.PublicsTurn, "CommentFile", "提交公示意见", "Comment")
	add(f.Body == o.Self.Id && f.State == tx.FilePublished && f.Turn == tx.OwnersTurn && o.Head.Day > f.CommentsUntil,
		"AttestFile", "出具否定意见", "Give a negative opinion", "Negative", "yes")
	add(f.Stale != "" && f.State >= tx.FileApplied && f.State < tx.FileRegistered,
		"ReviewFile", "退回", "Return the submission", "Returned", "yes")
	add(own && open && f.Stale == "", "WithdrawFile", "撤回", "Withdraw")
	add((own || o.Is(tx.CCERRegistry)) && f.Report != 0 && f.State == tx.FileRegistered,
		"CorrectProject", "更正本期数据", "Correct this report")
	return all
}

// chooser adds a row for each project or file on which the party can use an operation now.
type chooser func(offerSet, *page.Table)

func amongProjects(o offerSet, t *page.Table) {
	owner, terms := "", termsFinder(o.Visit)
	if o.Is(domain.Holders...) {
		owner = o.Self.Id
	}
	for _, p := range listProjects(o.Visit, owner) {
		for _, link := range append(o.routine(&p, terms(&p).CertificateInput != ""), o.remedies(&p)...) {
			name := page.Cell{Text: p.Design.Name, Note: p.Number.String(), Href: link.Href}
			t.Row(name, o.Name(p.Owner), statusTag(o.Visit, &p))
		}
	}
}

func among(files func(*core.Visit) []tx.ProjectFile) chooser {
	return func(o offerSet, t *page.Table) {
		for i, f := range files(o.Visit) {
			for _, link := range o.onFile(&f, f.Owner, i) {
				name := page.Cell{Text: fileName(o.Visit, &f), Note: f.Name(), Href: link.Href}
				t.Row(name, o.Name(f.Owner), o.Category(f.State))
			}
		}
	}
}
