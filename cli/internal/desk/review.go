package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

var inboxTitle = text("复核与会签", "Inbox")

func (v *visit) inboxPage(l *requestList, finished bool) *page.Page {
	p := &page.Page{Title: inboxTitle.In(v.Language), Lead: v.T("同事和其他单位发来的业务，签齐后才会生效。",
		"Requests from colleagues and other institutions take effect once everybody has signed.")}
	if l.failure != nil {
		_, m := v.explainError(l.failure)
		m.Lines = slices.Insert(m.Lines, 0, v.T("下表不完整：只有账本上的制单和本工作台签过的文件。",
			"The list is incomplete: it has only what is prepared on the ledger, and what this desk has signed."))
		p.Add(m)
	}
	p.Add(&page.Tabs{Label: p.Title, Links: []page.Link{
		{Text: v.T("办理中", "In progress"), Href: v.link("review"), Current: !finished},
		{Text: v.T("已结束", "Finished"), Href: v.link("review/finished"), Current: finished},
	}})
	return p
}

func showReview(v *visit) *page.Page {
	if v.in.Values.Has("id") {
		return showRequest(v)
	}
	l := v.requests(patiently)
	v.try(briefly, l.all...)
	columns := text("业务|涉及单位|数量与金额|已签名|下一步|期限", "Action|Concerns|Sum|Signed by|Next|Deadline")
	mine, theirs := v.table(text("待我办理", "Waiting for you"), columns), v.table(text("待他人办理", "Waiting for others"), columns)
	mine.Empty = v.T("没有待您签署的业务。", "Nothing waits for your signature.")
	failed := v.table(text("被退回或未办成", "Returned or failed"), closedColumns)
	for _, r := range l.all {
		switch {
		case r.state != inbox.Open:
			v.addRequestRow(failed, r)
		case v.myStep(r) != "":
			v.addRequestRow(mine, r)
		default:
			v.addRequestRow(theirs, r)
		}
	}
	p := v.inboxPage(l, false)
	if p.Add(mine); len(failed.Rows) > 0 {
		p.Add(failed)
	}
	p.Add(theirs, page.Heading(v.T("会签文件", "Files")),
		page.Paragraph(v.T("收到会签文件，或离线签署人交回了文件？请在此打开。",
			"Open a file that you were asked to sign, or one that an offline signer has sent back.")),
		page.Buttons{{Text: v.T("签署文件", "Sign a file"), Href: v.link("review/file")}})
	return p
}

var closedColumns = text("业务|涉及单位|数量与金额|已签名|结果|期限", "Action|Concerns|Sum|Signed by|Outcome|Deadline")

func showFinished(v *visit) *page.Page {
	l, t := v.readRequests(patiently, true), v.table(text("最近60天", "The last 60 days"), closedColumns)
	for _, r := range slices.Backward(l.all) {
		if r.state != inbox.Open && (r.stored != nil || r.deadline.Day() >= v.daysAgo(60)) {
			v.addRequestRow(t, r)
		}
	}
	p := v.inboxPage(l, true)
	p.Add(v.downloadable("requests", t))
	return p
}

func (v *visit) addRequestRow(t *page.Table, r *request) {
	action, status := page.Cell{Text: v.requestTitle(r), Href: v.requestLink(r)}, page.Tag(requestStates[r.state].In(v.Language), page.Good)
	if r.from != v.self.Id && !r.isFile() {
		action.Note = v.T("来自%v", "From %v", v.name(r.from))
	}
	if r.state == inbox.Open {
		status = page.Cell{Text: v.nextText(r)}
	} else if r.failed() {
		status.Tag, status.Note = new(page.Bad), v.closingText(r)
	} else if operations := r.content.Operations(); r.lastDay() >= v.head.Day && slices.ContainsFunc(operations, isOrder) {
		o := &achievement{lookup: v.newLookup(&r.content), draft: &r.content}
		for _, add := range v.catalog.Totals { // the sum is only what was asked for
			add(o, operations)
		}
		status.Note = strings.Join(o.results, "\n")
	}
	names := v.concernedNames(r)
	concerned := page.Cell{Text: v.firstNames(r, names), Keywords: strings.Join(names, " ")}
	t.Row(action, concerned, cmp.Or(v.requestSum(r), page.None), v.signersText(r), status, r.lastDay())
}

func isOrder(op tx.Operation) bool { return op.OrderReference() != nil }

func (r *request) lastDay() tx.Day {
	if r.deadline == 0 {
		return 0
	}
	return r.deadline.Day()
}

func (v *visit) requestTitle(r *request) string { return term.Capitalize(v.verb(&r.content)) }

// concernedNames names the accounts that a request is about, unless that is only its sender.
func (v *visit) concernedNames(r *request) (names []string) {
	defer v.tolerate()()
	known := v.newLookup(&r.content)
	for _, op := range v.catalog.Principal(r.content.Operations()) {
		names = append(names, known.concerned(&op)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (v *visit) concerned(r *request) string { return v.firstNames(r, v.concernedNames(r)) }

func (v *visit) firstNames(r *request, names []string) string {
	const most = 3
	shown := strings.Join(names[:min(len(names), most)], v.T("、", ", "))
	if len(names) > most {
		return v.T("%v等%v家", "%v and others, %v in all", shown, len(names))
	}
	return cmp.Or(shown, v.name(r.content.Parts[0].Body.Party))
}

func (v *visit) requestSum(r *request) string {
	operations := v.catalog.Principal(r.content.Operations())
	if o := operations[0].GetIssueTable(); o != nil && len(operations) == 1 {
		defer v.tolerate()()
		if found := v.drawnTables(o.Year, o.Table); len(found) == 1 {
			return v.Show(tableTonnes(&found[0]))
		}
	}
	facts := v.sums(operations)
	sums := make([]string, len(facts))
	for i, fact := range facts {
		if sums[i] = fact.Value; len(facts) > 1 {
			sums[i] = v.T("%v：%v", "%v: %v", fact.Label, fact.Value)
		}
	}
	return strings.Join(sums, v.T("；", "; "))
}

// addInbox lists the requests that wait for the desk's person, and those that they wait for.
func (v *visit) addInbox(a *agenda) {
	a.inFlight = v.inFlight()
	l := v.requests(briefly)
	if l.failure != nil {
		a.top = append(a.top, &page.Message{Tone: page.Waiting,
			Title: v.T("暂时无法读取待签业务，本页可能不完整。", "The inbox cannot be read at the moment, so this page may be incomplete."),
			Links: []page.Link{{Text: v.T("打开复核与会签", "Open the inbox"), Href: v.link("review")}}})
	}
	v.try(briefly, l.all...)
	var todo, waiting []page.Task
	for _, r := range l.all {
		task := v.task(v.requestTitle(r), v.requestLink(r), strings.TrimSuffix(v.concerned(r)+" · "+v.requestSum(r), " · "), r.lastDay())
		if r.state != inbox.Open {
			if r.failed() && v.signedByMe(r) {
				task.Status, task.Tone = requestStates[r.state].In(v.Language), page.Bad
				task.Detail = strings.TrimSuffix(task.Detail+" · "+v.closingText(r), " · ")
				a.todo = append(a.todo, task)
			}
		} else if step := v.myStep(r); step != "" {
			task.Text = v.T("%v：%v", "%v: %v", step, v.verb(&r.content))
			if r.doomed() != nil {
				task.Detail += " · " + v.nextText(r)
				task.Status, task.Tone = v.T("无法办成", "Cannot succeed"), page.Bad
			}
			todo = append(todo, task)
		} else if v.takesPart(r) {
			task.Detail += v.T(" · 下一步：%v", " · Next: %v", v.nextText(r))
			task.Status, task.Tone = v.T("待他人会签", "With other signers"), page.Waiting
			if slices.Equal(v.nextParties(r), []string{v.self.Id}) {
				task.Status = v.T("待同事复核", "With a colleague")
			}
			waiting = append(waiting, task)
		}
	}
	a.todo, a.waiting = append(a.todo, v.firstRequests(todo)...), append(a.waiting, v.firstRequests(waiting)...)
}

// firstRequests keeps a full inbox from burying the home page's other tasks.
func (v *visit) firstRequests(tasks []page.Task) []page.Task {
	const most = 8
	if len(tasks) <= most+1 {
		return tasks
	}
	return append(tasks[:most], v.task(v.T("另有%v项待签业务", "%v more requests", len(tasks)-most), v.link("review"), "", 0))
}
