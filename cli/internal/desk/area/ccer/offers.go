package ccer

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// ccerOffers are the actions that the own party can take now. Buttons and the choice of a project both come from them.
type ccerOffers struct {
	*core.Visit
	// allowed has the operations that are looked for.
	allowed map[string]bool
}

// ccerOffersOf looks for one operation, or for all of the role.
func ccerOffersOf(v *core.Visit, operation string) ccerOffers {
	o := ccerOffers{Visit: v, allowed: map[string]bool{}}
	for _, r := range v.OwnRules() {
		o.allowed[r.Operation] = operation == "" || r.Operation == operation
	}
	return o
}

// adder returns a function that appends an action on a subject to buttons, if it is possible.
func (o ccerOffers) adder(to *page.Buttons, subject ...any) func(possible bool, operation, zh, en string, pairs ...any) {
	return func(possible bool, operation, zh, en string, pairs ...any) {
		if possible && o.allowed[operation] {
			*to = append(*to, page.Link{Text: o.T(zh, en), Href: o.Action(operation, append(pairs, subject...)...)})
		}
	}
}

// routine returns the ordinary actions on a project.
func (o ccerOffers) routine(p *tx.Project, certified bool) (all page.Buttons) {
	add := o.adder(&all, "Project", p.Number)
	add(p.Owner == o.Self.Id && p.Registered != 0 && p.Ended == 0, "PublishReport", "公示减排量", "Publish a report")
	add(certified, "ReportCertificates", "报送绿证数据", "Report green certificates")
	return all
}

// remedies returns the corrections and sanctions of a project.
func (o ccerOffers) remedies(p *tx.Project) (all page.Buttons) {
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
func (o ccerOffers) onFile(f *tx.ProjectFile, owner string, row int) (all page.Buttons) {
	next := ccerAction(o.Visit, f, row)
	if operation, _, _ := strings.Cut(strings.TrimPrefix(next.Href, o.Action("")), "?"); o.allowed[operation] {
		next.Primary = true
		all = append(all, next)
	}
	add, own, open := o.adder(&all, "Project", f.Project, "Report", f.Report), owner == o.Self.Id, f.Turn != tx.NobodysTurn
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
type chooser func(ccerOffers, *page.Table)

func amongProjects(o ccerOffers, t *page.Table) {
	owner, terms := "", ccerTermsOf(o.Visit)
	if o.Is(domain.Holders...) {
		owner = o.Self.Id
	}
	for _, p := range ccerProjects(o.Visit, owner) {
		for _, link := range append(o.routine(&p, terms(&p).CertificateInput != ""), o.remedies(&p)...) {
			name := page.Cell{Text: p.Design.Name, Note: p.Number.String(), Href: link.Href}
			t.Row(name, o.Name(p.Owner), ccerStatus(o.Visit, &p))
		}
	}
}

func among(files func(*core.Visit) []tx.ProjectFile) chooser {
	return func(o ccerOffers, t *page.Table) {
		for i, f := range files(o.Visit) {
			for _, link := range o.onFile(&f, f.Owner, i) {
				name := page.Cell{Text: ccerFileName(o.Visit, &f), Note: f.Name(), Href: link.Href}
				t.Row(name, o.Name(f.Owner), o.Category(f.State))
			}
		}
	}
}

func filesOpenToComment(v *core.Visit) []tx.ProjectFile {
	return projectFiles(v, ccerdata.ListProjectFilesRequest{Turn: tx.PublicsTurn})
}

// ccerTermsOf returns a function that finds the methodologies of many projects with one query.
func ccerTermsOf(v *core.Visit) func(*tx.Project) *tx.PublishMethodology {
	all := map[[2]string]*tx.PublishMethodology{}
	for _, m := range domain.CCERMethodologies(v, 0) {
		all[[2]string{m.Terms.Code, m.Terms.Version}] = &m.Terms
	}
	return func(p *tx.Project) *tx.PublishMethodology {
		return cmp.Or(all[[2]string{p.Design.Methodology, p.Design.Version}], &tx.PublishMethodology{Code: p.Design.Methodology})
	}
}
