package desk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/tx"
)

// What the screen shows of a statement. A download has everything of the period.
const (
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
	if to != 0 && to < from {
		v.in.Fail("to", "截止日不能早于起始日。", "The period must not end before it begins.")
	}
	if p.Add(period); v.in.Failed() {
		return p
	}
	m := v.movements(from, to)
	balances := v.balancesTable(m)
	balances.Title = v.T("截至%v的余额", "Balances up to %v", cmp.Or(to, v.head.Day)) // the form is not printed
	if from != 0 {
		balances.Title = v.T("%v至%v的余额", "Balances from %v to %v", from, cmp.Or(to, max(from, v.head.Day)))
	}
	if p.Add(balances); v.is(traders...) {
		p.Add(v.pastTrades(within, from != 0 || v.in.Values.Get("trades.q") != "" || v.in.Values.Has(downloadKey)))
	}
	v.addOwnCorrections(p, within)
	p.Add(v.entriesTable(m))
	if len(m.blocks) < len(m.events) {
		p.Add(page.Paragraph(v.T("同时登记的多笔业务，其资金变动合并列在最后一笔。",
			"Where several entries were booked at the same moment, the last one shows the money of them all.")))
	}
	return p
}

func (v *visit) balancesTable(m *movements) *page.Table {
	t := v.table(text("余额", "Balances"), text("项目", "Item"))
	for _, name := range []term.Text{term.OpeningBalance, term.Increase, term.Decrease, term.ClosingBalance} {
		t.Columns = append(t.Columns, v.Label(name))
	}
	t.Row(v.T("资金（元）", "Money (yuan)"), m.money.opening, m.money.in, m.money.out, m.money.closing())
	for _, vintage := range slices.Sorted(maps.Keys(m.vintages)) {
		b := m.vintages[vintage]
		t.Row(v.T("%v（吨）", "%v (t)", vintage), b.opening, b.in, b.out, b.closing())
	}
	return v.downloadable("balances", t)
}

func (v *visit) entriesTable(m *movements) *page.Table {
	t := v.table(text("账户流水", "Entries"), text("时间|事项|结果|变动后持仓（吨）|凭证|资金变动（元）|资金余额（元）",
		"Time|Entry|Result|Holdings after it (t)|Evidence|Money in or out (yuan)|Balance (yuan)"))
	blocks, known := m.blocks, lookup{v: v, known: map[string]any{}, manyOrders: true}
	for _, e := range slices.Backward(m.events) {
		var change, balance any
		if last := len(blocks) - 1; last >= 0 && blocks[last].height == e.Height {
			if balance = blocks[last].balance; blocks[last].change != 0 {
				change = blocks[last].change
			}
			blocks = blocks[:last]
		}
		result := page.Tag(v.T("已登记", "Booked"), page.Good)
		if !e.Accepted {
			result = page.Tag(v.T("已拒绝", "Rejected"), page.Bad)
		}
		var held []string
		for _, h := range e.Holdings {
			held = append(held, h.Instrument+"\u00a0"+tx.Grouped(int64(h.Tonnes)))
		}
		evidence := v.proofLink(e.Id)
		if v.in.Values.Has(downloadKey) {
			evidence.Text = fmt.Sprintf("%x", e.Id)
		}
		t.Row(e.Time, v.eventCell(known, e), result, strings.Join(held, v.T("；", "; ")), evidence, change, balance)
	}
	return v.downloadable("statement", t)
}

// pastTrades lists the trades of a period, newest day first. The own orders tell which days have any.
func (v *visit) pastTrades(within func(tx.Day) bool, complete bool) *page.Table {
	var days []tx.Day
	for _, o := range v.ownOrders() {
		if o.Filled > 0 && within(o.Day) {
			days = append(days, o.Day)
		}
	}
	slices.SortFunc(days, func(a, b tx.Day) int { return cmp.Compare(b, a) })
	title := text("成交记录", "Trades")
	if days = slices.Compact(days); len(days) > statementDays && !complete {
		days, title = days[:statementDays], text("最近的成交记录（导出的文件包含全部）", "Latest trades (the download has all)")
	}
	return v.tradesTable(title, days...)
}
