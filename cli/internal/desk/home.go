package desk

import (
	"slices"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// agenda collects the home page from the parts of a role's work.
type agenda struct {
	// top stands above the lists.
	top []page.Block
	// todo waits for the desk's person, and waiting for somebody else.
	todo, waiting []page.Task
	// inFlight is what the party has begun, and no task should ask for again.
	inFlight []tx.Operation
}

func showHome(v *visit) *page.Page {
	if v.is(validator) {
		v.redirect(v.link("network"))
		return nil
	}
	p := &page.Page{Caption: v.Show(v.head.Day), Title: v.self.Name}
	var a agenda
	for _, d := range v.drafts.InState(draft.Unconfirmed) {
		a.todo = append(a.todo, v.unconfirmedTask(&d))
	}
	if len(v.self.Keys) == 0 {
		a.top = append(a.top, v.unreadableAccount())
	} else {
		for _, duty := range v.catalog.duties {
			if v.is(duty.roles...) {
				duty.add(v, &a)
			}
		}
	}
	v.moveBegun(&a)
	urgency := map[page.Tone]int{page.Bad: -2, page.Waiting: -1}
	slices.SortStableFunc(a.todo, func(a, b page.Task) int { return urgency[a.Tone] - urgency[b.Tone] })
	p.Add(a.top...)
	p.Add(&page.Tasks{Title: v.T("待我办理", "To do"),
		Empty: v.T("目前没有待办事项。", "Nothing waits for you."), Items: a.todo})
	if len(a.waiting) > 0 {
		p.Add(&page.Tasks{Title: v.T("等待他人办理", "Waiting for others"), Items: a.waiting})
	}
	var buttons page.Buttons
	for _, r := range v.ownRules() {
		if v.is(v.catalog.Action(r.Operation).Shortcut) {
			buttons = append(buttons, v.actionLink(r.Operation))
		}
	}
	if len(buttons) > 0 {
		p.Add(page.Heading(v.T("常用业务", "Frequent actions")), buttons)
	}
	for _, add := range v.catalog.HomePage {
		add(v, p)
	}
	return p
}

func (v *visit) unconfirmedTask(d *draft.Draft) page.Task {
	return page.Task{
		Link: page.Link{Text: v.T("查询结果：%v", "Get the receipt: %v", v.title(d.Operations())),
			Href: v.link("check/" + d.ID)},
		Detail: v.T("已于%v签名，未收到回执。", "It was signed at %v, but no receipt came.",
			tx.Instant(d.Signed.UnixMilli())),
		Status: v.T("结果未确认", "Outcome unknown"), Tone: page.Bad,
	}
}

// soon is the number of days from which a deadline is highlighted.
const soon = 30

const dayLength = tx.Instant(24 * time.Hour / time.Millisecond)

func (v *visit) daysAgo(n int) tx.Day { return (v.head.Time - tx.Instant(n)*dayLength).Day() }

// due words a deadline, which may be 0 for none.
func (v *visit) due(day tx.Day) (string, page.Tone) {
	if day == 0 {
		return "", ""
	}
	switch left := int((day.Start() - v.head.Day.Start()) / dayLength); {
	case left < 0:
		return v.T("已于%v到期", "Overdue since %v", day), page.Bad
	case left == 0:
		return v.T("今日到期", "Due today"), page.Bad
	case left <= soon:
		return v.T("%v到期，%v", "Due %v, %v", day, v.count(left, "还剩%v天", "tomorrow", "in %v days")), page.Waiting
	}
	return v.T("%v到期", "Due %v", day), ""
}

// task returns a task with a deadline.
func (v *visit) task(text, href, detail string, deadline tx.Day) page.Task {
	t := page.Task{Link: page.Link{Text: text, Href: href}, Detail: detail}
	t.Status, t.Tone = v.due(deadline)
	return t
}

// dueCell is a deadline in a table.
func (v *visit) dueCell(day tx.Day) page.Cell {
	if day != 0 && day < v.head.Day {
		return page.Tag(v.T("%v已逾期", "%v, overdue", day), page.Bad)
	}
	return page.Cell{Text: v.Show(day)}
}
