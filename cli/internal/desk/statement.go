package desk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/sentence"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// What the screen shows of a statement. A download has everything of the period.
const (
	statementRows  = 200
	statementDays  = 20 // with trades
	maxDetailLines = 3
)

func showStatement(v *visit) *page.Page {
	p := v.accountPage("statement")
	from, to := form.Optional[tx.Day](v.in, "from"), form.Optional[tx.Day](v.in, "to")
	period := &page.Form{Search: true,
		Buttons: []page.Button{{Label: v.T("查询", "Show"), Secondary: true}}, Fields: []page.Field{
			form.Field[tx.Day](v.Language, "from", v.T("起始日", "From")),
			form.Field[tx.Day](v.Language, "to", v.T("截止日", "To")),
		}}
	period.Fields[0].Optional, period.Fields[1].Optional = true, true
	within := func(day tx.Day) bool { return day >= from && (to == 0 || day <= to) }
	if p.Add(period); v.is(traders...) {
		p.Add(v.pastTrades(within))
	}
	v.addOwnCorrections(p, within)
	var events []*api.Event
	v.fail(v.desk.client.EachEvent(v.ctx, &api.EventsRequest{Party: v.self.Id, Once: true}, func(e *api.Event) error {
		if within(e.Time.Day()) {
			events = append(events, e)
		}
		return nil
	}))
	slices.Reverse(events)
	if len(events) > statementRows && !v.in.Values.Has(downloadKey) {
		p.Add(page.Paragraph(v.T("共%v笔，以下是最近%v笔；导出的文件包含全部。",
			"Of %v entries these are the newest %v. The download has all.",
			len(events), statementRows)))
		events = events[:statementRows]
	}
	t := v.table(text("账户流水", "Entries"),
		text("时间|事项|结果|变动后持仓（吨）|凭证", "Time|Entry|Result|Holdings after it (t)|Evidence"))
	for _, e := range events {
		result := page.Tag(v.T("已登记", "Booked"), page.Good)
		if !e.Accepted {
			result = page.Tag(v.T("已拒绝", "Rejected"), page.Bad)
		}
		var held []string
		for _, h := range e.Holdings {
			held = append(held, h.Instrument+"\u00a0"+tx.Grouped(int64(h.Tonnes)))
		}
		t.Row(e.Time, v.eventCell(e), result, strings.Join(held, v.T("；", "; ")), v.proofLink(e.Id))
	}
	p.Add(v.downloadable("statement", t))
	return p
}

func (v *visit) eventCell(e *api.Event) page.Cell {
	if len(e.Operations) == 0 {
		return page.Cell{Text: v.T("交收，或其他单位的业务", "Settlement, or another party's action")}
	}
	var lines []string
	for i := range e.Operations {
		says, _ := v.describe(sentence.Figures, &e.Operations[i], e.GetReceipt().GetParty())
		lines = append(lines, says)
	}
	if len(lines) > maxDetailLines && !v.in.Values.Has(downloadKey) {
		lines = append(lines[:maxDetailLines], fmt.Sprintf("… (%d)", len(lines)))
	}
	return page.Cell{Text: v.title(e.Operations), Note: strings.Join(lines, "\n")}
}

// pastTrades lists the trades of a period, newest day first. The own orders tell which days have any.
func (v *visit) pastTrades(within func(tx.Day) bool) *page.Table {
	var days []tx.Day
	for _, o := range v.ownOrders() {
		if o.Filled > 0 && within(o.Day) {
			days = append(days, o.Day)
		}
	}
	slices.SortFunc(days, func(a, b tx.Day) int { return cmp.Compare(b, a) })
	title := text("成交记录", "Trades")
	if days = slices.Compact(days); len(days) > statementDays && !v.in.Values.Has(downloadKey) {
		days, title = days[:statementDays], text("最近的成交记录（导出的文件包含全部）", "Latest trades (the download has all)")
	}
	return v.tradesTable(title, days...)
}
