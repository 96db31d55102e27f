package inbox

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
)

var menuTitle = text("复核与会签", "Inbox")

func listPage(v *core.Visit, l *signing.RequestList, finished bool) *page.Page {
	p := &page.Page{Title: menuTitle.In(v.Language), Lead: v.T("同事和其他单位发来的业务，签齐后才会生效。",
		"Requests from colleagues and other institutions take effect once everybody has signed.")}
	if l.Failure != nil {
		_, m := v.ExplainError(l.Failure)
		m.Lines = slices.Insert(m.Lines, 0, v.T("下表不完整：只有账本上的制单和本工作台签过的文件。",
			"The list is incomplete: it has only what is prepared on the ledger, and what this desk has signed."))
		p.Add(m)
	}
	p.Add(&page.Tabs{Label: p.Title, Links: []page.Link{
		{Text: v.T("办理中", "In progress"), Href: v.Link("review"), Current: !finished},
		{Text: v.T("已结束", "Finished"), Href: v.Link("review/finished"), Current: finished},
	}})
	return p
}

func showReview(v *core.Visit) *page.Page {
	if v.In.Values.Has("id") {
		return showRequest(v)
	}
	l := signing.Requests(v, signing.Patiently)
	signing.TryRequests(v, signing.Briefly, l.All...)
	storeCount(v, l)
	columns := requestColumns(v, text("下一步", "Next"))
	mine := v.Table(text("待我办理", "Waiting for you"), columns)
	theirs := v.Table(text("待他人办理", "Waiting for others"), columns)
	if l.Failure == nil {
		mine.Empty = v.T("没有待您签署的业务。同事或其他单位发来的业务会显示在这里和首页。",
			"Nothing waits for your signature. Requests that need it appear here and on your home page.")
		theirs.Empty = v.T("请从首页或“全部业务”发起业务；还须他人签署的，可在此查看进度。",
			"Start an action from Home or All actions. If others must sign it too, you can follow it here.")
	}
	failed := v.Table(text("被退回或未办成", "Returned or failed"), requestColumns(v, outcomeColumn))
	known := &core.Lookup{Visit: v}
	for _, r := range l.All {
		switch {
		case r.State != inbox.Open:
			addRequestRow(known, failed, r)
		case signing.MyStep(v, r) != "":
			addRequestRow(known, mine, r)
		default:
			addRequestRow(known, theirs, r)
		}
	}
	p := listPage(v, l, false)
	p.Add(mine)
	if len(failed.Rows) > 0 {
		p.Add(failed)
	}
	p.Add(theirs, page.Heading(v.T("会签文件", "Files")),
		page.Paragraph(v.T("收到会签文件，或离线签署人交回了文件？请在此打开。",
			"Open a file that you were asked to sign, or one that an offline signer has sent back.")),
		page.Buttons{{Text: v.T("签署文件", "Sign a file"), Href: v.Link("review/file")}})
	return p
}

var outcomeColumn = text("结果", "Outcome")

func requestColumns(v *core.Visit, status page.Text) page.Text {
	expiry := text("有效期至", "Expires")
	if v.In.Values.Has(core.DownloadKey) { // the name of a file's column is released
		expiry = text("期限", "Deadline")
	}
	return text("业务|涉及单位|数量与金额|已签名|"+status.ZH+"|"+expiry.ZH,
		"Action|Concerns|Sum|Signed by|"+status.EN+"|"+expiry.EN)
}

func showFinished(v *core.Visit) *page.Page {
	l := signing.ReadRequests(v, signing.Patiently, true)
	t := v.Table(text("最近60天", "The last 60 days"), requestColumns(v, outcomeColumn))
	known := &core.Lookup{Visit: v, ManyOrders: len(l.All) > page.PageRows}
	for _, r := range slices.Backward(l.All) {
		if r.State != inbox.Open && (r.Stored != nil || r.Deadline.Day() >= v.DaysAgo(60)) {
			addRequestRow(known, t, r)
		}
	}
	p := listPage(v, l, true)
	p.Add(v.Downloadable("requests", t))
	return p
}

func addRequestRow(known *core.Lookup, t *page.Table, r *signing.Request) {
	v := known.Visit
	action := page.Cell{Text: requestTitle(v, r), Href: signing.RequestLink(v, r)}
	status := page.Tag(signing.RequestStates[r.State].In(v.Language), page.Good)
	if r.From != v.Self.Id && !r.IsFile() {
		action.Note = v.T("来自%v", "From %v", v.Name(r.From))
	}
	if r.State == inbox.Open {
		status = page.Cell{Text: signing.NextText(v, r)}
	} else if r.Failed() {
		status.Tag, status.Note = new(page.Bad), signing.ClosingText(v, r)
	} else if !r.Abridged() {
		status.Note = outcomes(known, r)
	}
	names := concernedNames(v, r)
	concerned := page.Cell{Text: abbreviateNames(v, r, names), Keywords: strings.Join(names, " ")}
	t.Row(action, concerned, cmp.Or(requestSum(v, r), page.None), signing.SignersText(v, r), status, r.LastDay())
}

// outcomes says what a booked request achieved, where that can differ from its sum.
func outcomes(known *core.Lookup, r *signing.Request) string {
	const most = 3
	known.Party = r.Content.Sender()
	booking := &core.Booking{Lookup: known}
	var results []string
	for _, op := range r.Content.Operations() {
		if result := booking.Outcome(&op); result != "" {
			results = append(results, term.Capitalize(result))
		}
	}
	if len(results) > most {
		results = append(results[:most], known.Visit.T("另有%v项", "and %v more", len(results)-most))
	}
	return strings.Join(results, "\n")
}

func requestTitle(v *core.Visit, r *signing.Request) string {
	return term.Capitalize(signing.RequestVerb(v, r))
}

// concernedNames names the accounts that a request is about, unless that is only its sender.
func concernedNames(v *core.Visit, r *signing.Request) []string {
	if r.Abridged() {
		return []string{v.T("详见业务页面", "See the request")}
	}
	defer v.Tolerate()()
	return signing.Concerned(signing.NewLookup(v, &r.Content), v.Catalog.Principal(r.Content.Operations())...)
}

func requestParties(v *core.Visit, r *signing.Request) string {
	return abbreviateNames(v, r, concernedNames(v, r))
}

func abbreviateNames(v *core.Visit, r *signing.Request, names []string) string {
	const most = 3
	shown := strings.Join(names[:min(len(names), most)], v.T("、", ", "))
	if len(names) > most {
		return v.T("%v等%v家", "%v and others, %v in all", shown, len(names))
	}
	return cmp.Or(shown, v.Name(r.Content.Sender()))
}

func requestSum(v *core.Visit, r *signing.Request) string {
	if r.Abridged() {
		return ""
	}
	operations := v.Catalog.Principal(r.Content.Operations())
	if o := operations[0].GetIssueTable(); o != nil && len(operations) == 1 {
		defer v.Tolerate()()
		if found := domain.DrawnTables(v, o.Year, o.Table); len(found) == 1 {
			return v.Show(domain.TableTonnes(&found[0]))
		}
	}
	facts := signing.Sums(v, operations)
	sums := make([]string, len(facts))
	for i, fact := range facts {
		sums[i] = fact.Value
		if len(facts) > 1 {
			sums[i] = v.T("%v：%v", "%v: %v", fact.Label, fact.Value)
		}
	}
	return strings.Join(sums, v.T("；", "; "))
}

// addTasks lists the requests that wait for the desk's person, and those that they wait for.
func addTasks(v *core.Visit, a *core.Agenda) {
	l := signing.Requests(v, signing.Briefly)
	l.StaysAbridged = true
	a.InFlight = signing.InFlight(v)
	if slices.ContainsFunc(l.All, func(r *signing.Request) bool {
		return r.Abridged() && r.State == inbox.Open && signing.TakesPart(v, r)
	}) {
		a.Top = append(a.Top, &page.Message{Tone: page.Waiting,
			Title: v.T("本页未计入待签的大批量业务，部分事项可能已在办理中。",
				"This page does not count the content of large open requests, so some tasks may have been started already.")})
	}
	if l.Failure != nil {
		a.Top = append(a.Top, &page.Message{Tone: page.Waiting,
			Title: v.T("暂时无法读取待签业务，本页可能不完整。",
				"The inbox cannot be read at the moment, so this page may be incomplete."),
			Links: []page.Link{{Text: v.T("打开复核与会签", "Open the inbox"), Href: v.Link("review")}}})
	}
	signing.TryRequests(v, signing.Briefly, l.All...)
	storeCount(v, l)
	var todo, waiting []page.Task
	for _, r := range l.All {
		detail := strings.TrimSuffix(requestParties(v, r)+" · "+requestSum(v, r), " · ")
		task := v.Task(requestTitle(v, r), signing.RequestLink(v, r), detail, r.LastDay())
		if r.LastDay() != 0 { // the signatures expire then, whatever the deadline of the business is
			task.Status = v.T("签名有效期至%v", "Expires %v", r.LastDay())
		}
		if r.State != inbox.Open {
			if r.Failed() && signing.SignedByMe(v, r) {
				task.Status, task.Tone = signing.RequestStates[r.State].In(v.Language), page.Bad
				task.Detail = strings.TrimSuffix(task.Detail+" · "+signing.ClosingText(v, r), " · ")
				a.Todo = append(a.Todo, task)
			}
		} else if step := signing.MyStep(v, r); step != "" {
			task.Text = v.T("%v：%v", "%v: %v", step, signing.RequestVerb(v, r))
			if r.Doomed() != nil {
				task.Detail += " · " + signing.NextText(v, r)
				task.Status, task.Tone = v.T("无法办成", "Cannot succeed"), page.Bad
			}
			todo = append(todo, task)
		} else if signing.TakesPart(v, r) {
			task.Detail += v.T(" · 下一步：%v", " · Next: %v", signing.NextText(v, r))
			task.Status, task.Tone = v.T("待他人会签", "With other signers"), page.Waiting
			if slices.Equal(signing.NextParties(v, r), []string{v.Self.Id}) {
				task.Status = v.T("待同事复核", "With a colleague")
			}
			waiting = append(waiting, task)
		}
	}
	a.Todo, a.Waiting = append(a.Todo, firstRequests(v, todo)...), append(a.Waiting, firstRequests(v, waiting)...)
}

// firstRequests keeps a full inbox from burying the home page's other tasks.
func firstRequests(v *core.Visit, tasks []page.Task) []page.Task {
	const most = 8
	if len(tasks) <= most+1 {
		return tasks
	}
	return append(tasks[:most], v.Task(v.T("另有%v项待签业务", "%v more requests", len(tasks)-most), v.Link("review"), "", 0))
}
