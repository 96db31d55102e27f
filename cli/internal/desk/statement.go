package desk

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

// maxDetailLines bounds the operations of an entry on the screen. A download has all.
const maxDetailLines = 3

const statementPath = "account/statement"

// statementReaders may read the statement of any account.
var statementReaders = []tx.Role{tx.Registry, tx.Ministry, tx.Auditor}

func companyStatementPath(id string) string { return "firms/" + url.PathEscape(id) + "/statement" }

func showStatement(v *visit) *page.Page {
	return v.statementPage(v.accountPage("statement"), statementPath, v.self.Id)
}

func showCompanyStatement(v *visit) *page.Page {
	id := v.r.PathValue("firm")
	return v.statementPage(&page.Page{Caption: v.name(id), Title: v.T("对账单", "Statement")}, companyStatementPath(id), id)
}

func (v *visit) statementPage(p *page.Page, path, party string) *page.Page {
	period := v.chosenPeriod()
	p.Add(v.periodChooser(path, period, "item")...)
	if v.in.Failed() {
		return p
	}
	s := v.statement(party, period)
	link := func(pairs ...any) string { return v.link(path, append(period.pairs(v.head.Day), pairs...)...) }
	balances := v.statementBalances(s, party, period, link)
	item := slices.IndexFunc(s.Totals, func(t movement.Total) bool { return itemKey(t.Asset) == v.in.Values.Get("item") })
	back := page.Link{Text: v.T("返回全部流水", "Back to all entries"), Href: link()}
	actions := page.Buttons{{Text: v.T("打印对账单", "Print the statement"), Href: link("print", 1)},
		{Text: v.T("导出明细账", "Download the movements"), Href: link(downloadKey, "movements")}}
	switch {
	case v.in.Values.Get(downloadKey) == "movements":
		p.Add(v.movementsFile(s))
	case v.in.Values.Has("print"):
		p.Title, p.Blocks = v.T("对账单", "Statement"), balances
		p.Lead = v.T("按%v的账本制作。成交在交收时入账，金额含手续费。",
			"From the ledger as of %v. Trades are booked at settlement, with their fees.", v.head.Time)
		p.Add(append(v.itemTables(s), page.PrintButton{}, page.Buttons{back})...)
	case item >= 0:
		p.Add(append(balances, append(actions, back), v.itemTable(s, s.Totals[item]))...)
	case party != v.self.Id:
		p.Add(slices.Concat(balances, []page.Block{actions}, v.itemTables(s))...)
	default:
		var events []*api.Event
		v.eachOwnEvent(v.heightsOf(period), func(e *api.Event) { events = append(events, e) })
		records, known := v.correctionRecords(v.self.Id, ""), &lookup{v: v, manyOrders: true}
		p.Add(append(balances, actions, v.entriesTable(s, events, known, records))...)
		trades := v.pastTrades(events, known)
		if v.is(traders...) || len(trades.Rows) > 0 {
			p.Add(trades)
		}
		records = slices.DeleteFunc(records, func(r tx.CorrectionRecord) bool { return !period.has(r.Day) })
		if slices.Reverse(records); len(records) > 0 {
			p.Add(v.downloadable("corrections", v.correctionsTable(text("更正记录", "Corrections"), records)))
		}
	}
	return p
}

// statement always has a total for money.
func (v *visit) statement(party string, p statementPeriod) *statement.Statement {
	in := movements.ListMovementsRequest{Party: party, From: p.from, To: p.to, MinHeight: v.head.Height}
	s, height, err := statement.Read(v.ctx, v.client, in)
	v.fail(err)
	v.head.Height = max(v.head.Height, height) // the rest of the page must reach as far as the movements
	if len(s.Totals) == 0 || s.Totals[0].Asset != movement.Money {
		s.Totals = slices.Insert(s.Totals, 0, movement.Total{})
	}
	return s
}

// itemKey identifies an asset in addresses.
func itemKey(a movement.Asset) string {
	if a.CCER {
		return "ccer-" + a.Instrument
	}
	return cmp.Or(a.Instrument, "money")
}

func (v *visit) itemName(a movement.Asset) string {
	switch {
	case a == movement.Money:
		return v.T("资金（元）", "Money (yuan)")
	case a.CCER && !strings.HasPrefix(a.Instrument, "CCER"):
		return v.T("CCER %v（吨）", "CCER %v (t)", a.Instrument)
	}
	return v.T("%v（吨）", "%v (t)", a.Instrument)
}

// statementBalances has a row for each item, and says what the closing balances include.
func (v *visit) statementBalances(s *statement.Statement, party string, p statementPeriod, link func(...any) string) []page.Block {
	t := v.downloadable("balances", v.table(text("余额", "Balances"), text("项目", "Item")))
	t.Title = v.T("截至%v的余额", "Balances up to %v", cmp.Or(p.to, v.head.Day))
	if p.from != 0 {
		t.Title = v.T("%v至%v的余额", "Balances from %v to %v", p.from, cmp.Or(p.to, max(p.from, v.head.Day)))
	}
	for _, name := range []term.Text{term.OpeningBalance, term.Increase, term.Decrease, term.ClosingBalance} {
		t.Columns = append(t.Columns, v.Label(name))
	}
	for _, total := range s.Totals {
		t.Row(page.Link{Text: v.itemName(total.Asset), Href: link("item", itemKey(total.Asset))},
			total.Amount(total.Opening), total.Amount(total.Increase), total.Amount(total.Decrease), total.Amount(total.Closing))
	}
	blocks := []page.Block{t}
	part := func(tonnes tx.Tonnes, zh, en string) string {
		if tonnes == 0 {
			return ""
		}
		return v.T(zh, en, tonnes)
	}
	for _, h := range v.closingHoldings(party, p) {
		bound := joinSet(v.T("、", ", "), part(h.Frozen, "冻结%v", "%v frozen"), part(h.Pledged, "质押%v", "%v pledged"),
			part(h.Pending, "申请中%v", "%v in applications"))
		if bound != "" {
			blocks = append(blocks, page.Paragraph(v.T("%v期末余额含%v。", "The closing balance of %v includes %v.", h.Instrument, bound)))
		}
	}
	return blocks
}

func (v *visit) closingHoldings(party string, p statementPeriod) []tx.Holding {
	if p.to == 0 || p.to >= v.head.Day {
		return v.holdings(party)
	}
	if p.to < v.config.Founding.Start.Day() {
		return nil
	}
	return list(v, func(cursor string) ([]tx.Holding, api.Page, error) {
		out, err := v.client.ListHoldings(v.ctx,
			&api.ListHoldingsRequest{Party: party, AtTime: p.to.Next().Start() - 1, MinHeight: v.head.Height, Cursor: cursor})
		return out.GetHoldings(), out.GetPage(), err
	})
}

// itemTables has a table for each item that moved.
func (v *visit) itemTables(s *statement.Statement) (tables []page.Block) {
	for _, total := range s.Totals {
		if total.Increase != 0 || total.Decrease != 0 {
			tables = append(tables, v.itemTable(s, total))
		}
	}
	return tables
}

// itemTable leads from an item's opening balance through its movements to its closing balance.
func (v *visit) itemTable(s *statement.Statement, total movement.Total) *page.Table {
	t, none := v.table(text("明细账", "Item"), text("事项|时间", "Entry|Time")), page.Decimal("")
	t.Columns = append(t.Columns, v.Label(term.Increase), v.Label(term.Decrease), v.T("余额", "Balance"), v.T("签署人", "Signed by"))
	t.Title, t.Whole = v.T("明细账：%v", "Movements: %v", v.itemName(total.Asset)), true
	if v.in.Values.Has(downloadKey) { // a spreadsheet needs the details in cells
		t.Columns = append(t.Columns, strings.Split(v.T("登记号|对方|单价（元）|手续费（元）|文号",
			"Registration number|Counterparty|Price (yuan)|Fee (yuan)|Document"), "|")...)
	}
	row := func(cells ...any) { t.Row(append(cells, "", "", "", "", "", "")[:len(t.Columns)]...) }
	row(v.Label(term.OpeningBalance), "", none, none, total.Amount(total.Opening))
	for i := range s.Movements {
		m := &s.Movements[i]
		change, after := total.Change(m)
		if change == 0 {
			continue
		}
		var in, out, price, fee any = total.Amount(change), none, none, none
		if change < 0 {
			in, out = none, total.Amount(-change)
		}
		if m.Price != 0 {
			price, fee = m.Price, m.Fee
		}
		row(page.Cell{Text: v.movementKind(m), Note: v.movementDetails(m)}, m.Time, in, out, total.Amount(after),
			v.signerNames(m.Signers), m.RegistrationNumber, v.name(m.Counterparty), price, fee, m.Document)
	}
	row(v.Label(term.ClosingBalance), "", none, none, total.Amount(total.Closing))
	return t
}

// movementsFile joins the tables of all items.
func (v *visit) movementsFile(s *statement.Statement) *page.Table {
	file := v.downloadable("movements", &page.Table{Whole: true})
	for _, total := range s.Totals {
		t := v.itemTable(s, total)
		file.Columns = slices.Insert(t.Columns, 0, v.T("项目", "Item"))
		for _, row := range t.Rows {
			for i := range row {
				if row[i].Text == page.None { // a spreadsheet cannot calculate with a dash
					row[i].Text = ""
				}
			}
			file.Rows = append(file.Rows, slices.Insert(row, 0, page.Cell{Text: v.itemName(total.Asset)}))
		}
	}
	return file
}

// entriesTable lists every entry, also orders and refusals, which move nothing.
func (v *visit) entriesTable(s *statement.Statement, events []*api.Event, known *lookup, records []tx.CorrectionRecord) *page.Table {
	t := v.table(text("账户流水", "Entries"), text("时间|事项|结果|变动后持仓（吨）|凭证|资金变动（元）|资金余额（元）",
		"Time|Entry|Result|Holdings after it (t)|Evidence|Money in or out (yuan)|Balance (yuan)"))
	moved := map[uint64][]tx.Movement{}
	for _, m := range s.Movements {
		moved[m.RegistrationNumber] = append(moved[m.RegistrationNumber], m)
	}
	money := tx.Fen(s.Totals[0].Opening)
	for _, e := range events {
		var change any
		before, batches := money, movement.Balances{}
		for _, m := range moved[e.Index] {
			if money += m.Amount; m.Ccer {
				batches[movement.Asset{Instrument: m.Instrument}] = int64(m.TonnesAfter)
			}
		}
		if money != before {
			change = money - before
		}
		result := page.Tag(v.T("已登记", "Booked"), page.Good)
		if !e.Accepted {
			result = page.Tag(v.T("已拒绝", "Rejected"), page.Bad)
		}
		if r := find(records, func(r tx.CorrectionRecord) bool { return correctsEvent(&r, e) }); r.Kind != "" {
			result.Links = []page.Link{{Text: v.T("已更正", "Corrected"), Href: v.link("account/corrections", "subject", r.Subject)}}
		}
		var held []string
		for _, batch := range batches.Assets() {
			held = append(held, batch.Instrument+"\u00a0"+tx.Grouped(batches[batch]))
		}
		for _, h := range e.Holdings {
			held = append(held, h.Instrument+"\u00a0"+tx.Grouped(int64(h.Tonnes)))
		}
		evidence := v.proofLink(e.Id)
		if v.in.Values.Has(downloadKey) {
			evidence.Text = fmt.Sprintf("%x", e.Id)
		}
		t.Row(e.Time, v.eventCell(known, e, moved[e.Index]), result, strings.Join(held, v.T("；", "; ")), evidence, change, money)
	}
	slices.Reverse(t.Rows)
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
func (v *visit) pastTrades(events []*api.Event, known *lookup) *page.Table {
	var days []tx.Day
	for _, e := range slices.Backward(events) {
		days = append(days, e.Time.Day())
	}
	var trades []tx.TradeRecord
	for _, day := range slices.Compact(days) {
		trades = append(trades, known.trades(day)...)
	}
	return v.tradesTable(text("成交记录", "Trades"), trades)
}
