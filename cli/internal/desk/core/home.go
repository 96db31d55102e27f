package core

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Agenda collects the home page from the parts of a role's work.
type Agenda struct {
	// Figures head the page. Top is shown between them and the lists, and Side beside the lists.
	Figures   page.Figures
	Top, Side []page.Block
	// Todo has the user's own tasks, and Waiting those that somebody else must complete.
	Todo, Waiting []page.Task
	// InFlight is what the party has already begun, so that no task asks for it again.
	InFlight []tx.Operation
	// Incomplete is set if a part of the summary could not be read.
	Incomplete bool
}

// AddSummary is like AddTasks, for figures and news. If add fails, the page omits its part and says so.
func (c *Catalog) AddSummary(order int, add func(*Visit, *Agenda), roles ...tx.Role) {
	c.AddTasks(order, func(v *Visit, a *Agenda) {
		before := *a
		if !v.Attempt(func() { add(v, a) }) {
			*a = before
			a.Incomplete = true
		}
	}, roles...)
}

// Figure adds a key number.
func (a *Agenda) Figure(label, value, note string) {
	a.Figures = append(a.Figures, page.Figure{Label: label, Value: value, Note: note})
}

func showHome(v *Visit) *page.Page {
	if v.Is(Validator) {
		v.Redirect(v.Link("network"))
		return nil
	}
	p := &page.Page{Caption: v.Show(v.Head.Day), Title: v.Self.Name}
	var a Agenda
	for _, d := range v.Drafts.InState(draft.Unconfirmed) {
		a.Todo = append(a.Todo, unconfirmedTask(v, &d))
	}
	if len(v.Self.Keys) == 0 {
		a.Top = append(a.Top, unreadableAccount(v))
	} else {
		for _, source := range v.Catalog.tasks {
			if v.Is(source.roles...) {
				source.add(v, &a)
			}
		}
	}
	moveBegun(v, &a)
	urgency := map[page.Tone]int{page.Bad: -2, page.Waiting: -1}
	slices.SortStableFunc(a.Todo, func(a, b page.Task) int { return urgency[a.Tone] - urgency[b.Tone] })
	if a.Incomplete {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("部分数据或账户动态暂时无法读取，本页不完整。",
			"Some figures or entries cannot be read at the moment, so this page is incomplete.")})
	}
	for row := range slices.Chunk(a.Figures, 4) {
		p.Add(row)
	}
	p.Add(a.Top...)
	lists := []page.Block{&page.Tasks{Title: v.T("待我办理", "To do"),
		Empty: v.T("目前没有待办事项。", "Nothing waits for you."), Items: a.Todo}}
	lists = append(lists, savedForms(v)...)
	if len(a.Waiting) > 0 {
		lists = append(lists, &page.Tasks{Title: v.T("等待他人办理", "Waiting for others"), Items: a.Waiting})
	}
	if len(a.Side) > 0 {
		lists = []page.Block{&page.Columns{Left: lists, Right: a.Side}}
	}
	p.Add(lists...)
	var buttons page.Buttons
	for _, r := range v.OwnRules() {
		if v.Is(v.Catalog.Action(r.Operation).Shortcut) {
			buttons = append(buttons, v.ActionLink(r.Operation))
		}
	}
	if len(buttons) > 0 {
		p.Add(page.Heading(v.T("常用业务", "Frequent actions")), buttons)
	}
	for _, add := range v.Catalog.HomePage {
		add(v, p)
	}
	return p
}

func unconfirmedTask(v *Visit, d *draft.Draft) page.Task {
	return page.Task{
		Text: v.T("查询结果：%v", "Get the receipt: %v", v.Title(d.Operations())),
		Href: v.Link("check/" + d.ID),
		Detail: v.T("已于%v签名，未收到回执。", "It was signed at %v, but no receipt came.",
			tx.Instant(d.Signed.UnixMilli())),
		Status: v.T("结果未确认", "Outcome unknown"), Tone: page.Bad,
	}
}

// Soon is the number of days from which a deadline is highlighted.
const Soon = 30

const DayLength = tx.Instant(24 * time.Hour / time.Millisecond)

// DaysAgo counts back from the ledger's time.
func (v *Visit) DaysAgo(n int) tx.Day { return (v.Head.Time - tx.Instant(n)*DayLength).Day() }

// Due returns the status text and the urgency of a deadline. Day 0 means none.
func (v *Visit) Due(day tx.Day) (string, page.Tone) {
	if day == 0 {
		return "", ""
	}
	switch left := int((day.Start() - v.Head.Day.Start()) / DayLength); {
	case left < 0:
		return v.T("已于%v到期", "Overdue since %v", day), page.Bad
	case left == 0:
		return v.T("今日到期", "Due today"), page.Bad
	case left <= Soon:
		return v.T("%v到期，%v", "Due %v, %v", day, v.Count(left, "还剩%v天", "tomorrow", "in %v days")), page.Waiting
	}
	return v.T("%v到期", "Due %v", day), ""
}

// Task returns a task with a deadline.
func (v *Visit) Task(text, href, detail string, deadline tx.Day) page.Task {
	t := page.Task{Text: text, Href: href, Detail: detail}
	t.Status, t.Tone = v.Due(deadline)
	return t
}

// Done marks a task as completed.
func Done(v *Visit, t page.Task) page.Task {
	t.Status, t.Tone = v.T("已完成", "Done"), page.Good
	return t
}

// DueCell is a deadline in a table.
func (v *Visit) DueCell(day tx.Day) page.Cell {
	if day != 0 && day < v.Head.Day {
		return page.Tag(v.T("%v已逾期", "%v, overdue", day), page.Bad)
	}
	return page.Cell{Text: v.Show(day)}
}

// AskSigners is the advice for a request that still lacks signatures near its deadline.
var AskSigners = text("请尽快完成复核与会签。", "Get the remaining signatures now.")

// AddWaiting lists a task that somebody else must complete. Near its deadline, it moves to the user's own list with the
// advice in urgent, unless that is empty.
func AddWaiting(v *Visit, a *Agenda, t page.Task, status, urgent page.Text) {
	if t.Tone != "" && urgent.EN != "" {
		t.Detail = v.JoinSentences(t.Detail, v.Show(urgent))
		a.Todo = append(a.Todo, t)
		return
	}
	if t.Tone != page.Bad {
		t.Detail = JoinSet("\n", t.Detail, t.Status) // the deadline stays in view
		t.Status, t.Tone = v.Show(status), page.Waiting
	}
	a.Waiting = append(a.Waiting, t)
}

// Begun reports whether an operation with these pairs of fields and values is in flight. Fields that it lacks are ignored.
func (a *Agenda) Begun(operation string, pairs ...any) bool {
	return slices.ContainsFunc(a.InFlight, func(op tx.Operation) bool {
		if rule.For(&op).Operation != operation {
			return false
		}
		for pair := range slices.Chunk(pairs, 2) {
			if field := form.Message(&op).FieldByName(pair[0].(string)); field.IsValid() && fmt.Sprint(field) != fmt.Sprint(pair[1]) {
				return false
			}
		}
		return true
	})
}

// AddBegun lists a task that somebody has begun. It keeps its deadline, but no longer leads to a new form.
func (v *Visit) AddBegun(a *Agenda, t page.Task) {
	t.Text, t.Href = v.T("办理中：%v", "Under way: %v", t.Text), v.Link("review")
	t.Detail = v.T("已经发起，办结后生效，无须重新填写。",
		"This has been started, and takes effect once it is completed. Do not enter it again.")
	AddWaiting(v, a, t, text("尚未办结", "Not completed yet"), AskSigners)
}

// moveBegun finds the tasks whose generated form has been sent already, for the same subject.
func moveBegun(v *Visit, a *Agenda) {
	all := a.Todo
	a.Todo = nil
	for _, t := range all {
		operation, query, _ := strings.Cut(strings.TrimPrefix(t.Href, v.Action("")), "?")
		values, _ := url.ParseQuery(query) // the desk made it
		var subject []any
		table := false // the area checks the rows of a table itself
		for field := range values {
			common, own := v.Catalog.field(operation, operation, field)
			traits := common.Is | own.Is
			table = table || traits&form.NonEmpty != 0
			if traits&form.Subject != 0 {
				subject = append(subject, field, values.Get(field))
			}
		}
		if len(subject) > 0 && !table && a.Begun(operation, subject...) {
			v.AddBegun(a, t)
		} else {
			a.Todo = append(a.Todo, t)
		}
	}
}
