package desk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// maxDetailLines bounds the operations of an entry on the screen. A download has all.
const maxDetailLines = 3

const statementPath = "account/statement"

func showStatement(v *visit) *page.Page {
	p, period := v.accountPage("statement"), v.chosenPeriod()
	if p.Add(v.periodChooser(statementPath, period, "item")...); v.in.Failed() {
		return p
	}
	m := v.movements(period)
	link := func(pairs ...any) string { return v.link(statementPath, append(period.pairs(v.head.Day), pairs...)...) }
	balances, known := v.statementBalances(m, period, link), v.newStatementLookup(m)
	item := find(m.items, func(s *statementItem) bool { return s.key() == v.in.Values.Get("item") })
	back := page.Link{Text: v.T("返回全部流水", "Back to all entries"), Href: link()}
	actions := page.Buttons{{Text: v.T("打印对账单", "Print the statement"), Href: link("print", 1)},
		{Text: v.T("导出明细账", "Download the movements"), Href: link(downloadKey, "movements")}}
	switch {
	case v.in.Values.Get(downloadKey) == "movements":
		p.Add(v.movementsFile(m, known))
	case v.in.Values.Has("print"):
		p.Title, p.Blocks = v.T("对账单", "Statement"), balances
		p.Lead = v.T("按%v的账本制作。成交在交收时入账，金额含手续费。",
			"From the ledger as of %v. Trades are booked at settlement, with their fees.", v.head.Time)
		for _, item := range m.items {
			if len(item.lines) > 0 {
				p.Add(v.itemTable(item, known))
			}
		}
		p.Add(page.PrintButton{}, page.Buttons{back})
	case item != nil:
		p.Add(append(balances, append(actions, back), v.itemTable(item, known))...)
	default:
		records := v.correctionRecords(v.self.Id, "")
		p.Add(append(balances, actions, v.entriesTable(m, known, records))...)
		if len(m.blocks) < len(m.events) {
			p.Add(page.Paragraph(v.T("同时登记的多笔业务，其资金变动合并列在最后一笔。",
				"Where several entries were booked at the same moment, the last one shows the money of them all.")))
		}
		if trades := v.pastTrades(m); v.is(traders...) || len(trades.Rows) > 0 {
			p.Add(trades)
		}
		records = slices.DeleteFunc(records, func(r tx.CorrectionRecord) bool { return !period.has(r.Day) })
		if slices.Reverse(records); len(records) > 0 {
			p.Add(v.downloadable("corrections", v.correctionsTable(text("更正记录", "Corrections"), records)))
		}
	}
	return p
}

func (v *visit) itemName(s *statementItem) string {
	switch {
	case s.code == "":
		return v.T("资金（元）", "Money (yuan)")
	case s.ccer && !strings.HasPrefix(s.code, "CCER"):
		return v.T("CCER %v（吨）", "CCER %v (t)", s.code)
	}
	return v.T("%v（吨）", "%v (t)", s.code)
}

// statementBalances has a row for each item, and says what the closing balances include or lack.
func (v *visit) statementBalances(m *movements, p statementPeriod, link func(...any) string) []page.Block {
	t := v.downloadable("balances", v.table(text("余额", "Balances"), text("项目", "Item")))
	t.Title = v.T("截至%v的余额", "Balances up to %v", cmp.Or(p.to, v.head.Day))
	if p.from != 0 {
		t.Title = v.T("%v至%v的余额", "Balances from %v to %v", p.from, cmp.Or(p.to, max(p.from, v.head.Day)))
	}
	for _, name := range []term.Text{term.OpeningBalance, term.Increase, term.Decrease, term.ClosingBalance} {
		t.Columns = append(t.Columns, v.Label(name))
	}
	blocks := []page.Block{t}
	for _, s := range m.items {
		t.Row(page.Link{Text: v.itemName(s), Href: link("item", s.key())},
			s.amount(s.opening), s.amount(s.in), s.amount(s.out), s.amount(s.closing()))
		part := func(tonnes tx.Tonnes, zh, en string) string {
			if tonnes == 0 {
				return ""
			}
			return v.T(zh, en, tonnes)
		}
		if bound := joinSet(v.T("、", ", "), part(s.last.Frozen, "冻结%v", "%v frozen"), part(s.last.Pledged, "质押%v", "%v pledged"),
			part(s.last.Pending, "申请中%v", "%v in applications")); bound != "" {
			blocks = append(blocks, page.Paragraph(v.T("%v期末余额含%v。", "The closing balance of %v includes %v.", s.code, bound)))
		}
	}
	if m.withoutCCER {
		t.Row(v.Show(statementLacksCCER), page.Decimal(""), page.Decimal(""), page.Decimal(""), page.Decimal(""))
	}
	return blocks
}

var statementLacksCCER = text("CCER：暂时无法读取，请稍后重试", "CCER: cannot be read now, try again later")

// itemTable leads from an item's opening balance through its movements to its closing balance.
func (v *visit) itemTable(s *statementItem, known statementLookup) *page.Table {
	t, none := v.table(text("明细账", "Item"), text("事项|时间", "Entry|Time")), page.Decimal("")
	t.Columns = append(t.Columns, v.Label(term.Increase), v.Label(term.Decrease), v.T("余额", "Balance"))
	t.Title, t.Whole = v.T("明细账：%v", "Movements: %v", v.itemName(s)), true
	t.Row(v.Label(term.OpeningBalance), "", none, none, s.amount(s.opening))
	for _, line := range s.lines {
		entry := v.eventCell(known, line.events[0])
		for _, e := range line.events[1:] {
			more := v.eventCell(known, e)
			entry.Note = joinSet("\n", entry.Note, more.Text, more.Note)
		}
		var in, out any = s.amount(line.change), none
		if line.change < 0 {
			in, out = none, s.amount(-line.change)
		}
		t.Row(entry, line.events[0].Time, in, out, s.amount(line.balance))
	}
	t.Row(v.Label(term.ClosingBalance), "", none, none, s.amount(s.closing()))
	return t
}

// movementsFile joins the tables of all items.
func (v *visit) movementsFile(m *movements, known statementLookup) *page.Table {
	file := v.downloadable("movements", &page.Table{Whole: true})
	for _, item := range m.items {
		t := v.itemTable(item, known)
		file.Columns = slices.Insert(t.Columns, 0, v.T("项目", "Item"))
		for _, row := range t.Rows {
			for i := range row {
				if row[i].Text == page.None { // a spreadsheet cannot calculate with a dash
					row[i].Text = ""
				}
			}
			file.Rows = append(file.Rows, slices.Insert(row, 0, page.Cell{Text: v.itemName(item)}))
		}
	}
	if m.withoutCCER {
		file.Row(v.Show(statementLacksCCER), "", "", "", "", "")
	}
	return file
}

func (v *visit) entriesTable(m *movements, known statementLookup, records []tx.CorrectionRecord) *page.Table {
	t := v.table(text("账户流水", "Entries"), text("时间|事项|结果|变动后持仓（吨）|凭证|资金变动（元）|资金余额（元）",
		"Time|Entry|Result|Holdings after it (t)|Evidence|Money in or out (yuan)|Balance (yuan)"))
	blocks, batches := m.blocks, map[*api.Event][]string{}
	for _, item := range m.items {
		for _, line := range item.lines {
			if e := line.events[0]; item.ccer {
				batches[e] = append(batches[e], item.code+"\u00a0"+tx.Grouped(line.balance))
			}
		}
	}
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
		if r := find(records, func(r tx.CorrectionRecord) bool { return correctsEvent(&r, e) }); r.Kind != "" {
			result.Links = []page.Link{{Text: v.T("已更正", "Corrected"), Href: v.link("account/corrections", "subject", r.Subject)}}
		}
		held := batches[e]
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

// correctsEvent reports whether a record corrects the payment, surrender or verification of an event.
func correctsEvent(r *tx.CorrectionRecord, e *api.Event) bool {
	return e.Accepted && slices.ContainsFunc(e.Operations, func(op tx.Operation) bool {
		switch d := op.GetDecideApplication(); r.Kind {
		case "deposit", "withdrawal":
			return r.OriginalHeight == e.Height && r.Subject == e.GetReceipt().GetReference()
		case "surrender":
			return d != nil && r.Subject == applicationKey(d.Applicant, d.Application)
		}
		return r.Kind == "emissions" && r.OriginalHeight == e.Height && op.GetRecordVerification().GetYear() == r.Year
	})
}

// pastTrades lists the trades of a period, newest day first. Only a day with an event can have any.
func (v *visit) pastTrades(m *movements) *page.Table {
	var days []tx.Day
	for _, e := range slices.Backward(m.events) {
		days = append(days, e.Time.Day())
	}
	return v.tradesTable(text("成交记录", "Trades"), slices.Compact(days)...)
}
