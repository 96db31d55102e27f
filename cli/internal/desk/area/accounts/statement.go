package accounts

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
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

func showStatement(v *core.Visit) *page.Page {
	return statementPage(v, domain.AccountPage(v, "statement"), statementPath, v.Self.Id)
}

func showCompanyStatement(v *core.Visit) *page.Page {
	id := v.Request.PathValue("firm")
	return statementPage(v, &page.Page{Caption: v.Name(id), Title: v.T("对账单", "Statement")}, domain.CompanyStatementPath(id), id)
}

func statementPage(v *core.Visit, p *page.Page, path, party string) *page.Page {
	period := domain.ChosenPeriod(v)
	p.Add(domain.PeriodChooser(v, path, period, "item")...)
	if v.In.Failed() {
		return p
	}
	s := readStatement(v, party, period)
	link := func(pairs ...any) string { return v.Link(path, append(period.Pairs(v.Head.Day), pairs...)...) }
	balances := statementBalances(v, s, party, period, link)
	item := slices.IndexFunc(s.Totals, func(t movement.Total) bool { return itemKey(t.Asset) == v.In.Values.Get("item") })
	back := page.Link{Text: v.T("返回全部流水", "Back to all entries"), Href: link()}
	actions := page.Buttons{{Text: v.T("打印对账单", "Print the statement"), Href: link("print", 1)},
		{Text: v.T("导出明细账", "Download the movements"), Href: link(core.DownloadKey, "movements")}}
	switch {
	case v.In.Values.Get(core.DownloadKey) == "movements":
		p.Add(movementsFile(v, s))
	case v.In.Values.Has("print"):
		p.Title, p.Blocks = v.T("对账单", "Statement"), balances
		p.Lead = v.T("按%v的账本制作。成交在交收时入账，金额含手续费。",
			"From the ledger as of %v. Trades are booked at settlement, with their fees.", v.Head.Time)
		p.Add(append(itemTables(v, s), page.PrintButton{}, page.Buttons{back})...)
	case item >= 0:
		p.Add(append(balances, append(actions, back), itemTable(v, s, s.Totals[item]))...)
	case party != v.Self.Id:
		p.Add(slices.Concat(balances, []page.Block{actions}, itemTables(v, s))...)
	default:
		var events []*api.Event
		domain.EachOwnEvent(v, domain.HeightsOf(v, period), func(e *api.Event) { events = append(events, e) })
		records, known := domain.CorrectionRecords(v, v.Self.Id, ""), &core.Lookup{Visit: v, ManyOrders: true}
		p.Add(append(balances, actions, entriesTable(v, s, events, known, records))...)
		trades := pastTrades(v, events, known)
		if v.Is(domain.Traders...) || len(trades.Rows) > 0 {
			p.Add(trades)
		}
		records = slices.DeleteFunc(records, func(r tx.CorrectionRecord) bool { return !period.Has(r.Day) })
		slices.Reverse(records)
		if len(records) > 0 {
			p.Add(v.Downloadable("corrections", domain.CorrectionsTable(v, text("更正记录", "Corrections"), records)))
		}
	}
	return p
}

// readStatement always has a total for money.
func readStatement(v *core.Visit, party string, p domain.StatementPeriod) *statement.Statement {
	in := movements.ListMovementsRequest{Party: party, From: p.From, To: p.To, MinHeight: v.Head.Height}
	s, height, err := statement.Read(v.Ctx, v.Client, in)
	v.Fail(err)
	v.Head.Height = max(v.Head.Height, height) // the rest of the page must reach as far as the movements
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

func itemName(v *core.Visit, a movement.Asset) string {
	switch {
	case a == movement.Money:
		return v.T("资金（元）", "Money (yuan)")
	case a.CCER && !strings.HasPrefix(a.Instrument, "CCER"):
		return v.T("CCER %v（吨）", "CCER %v (t)", a.Instrument)
	}
	return v.T("%v（吨）", "%v (t)", a.Instrument)
}

// statementBalances has a row for each item, and says what the closing balances include.
func statementBalances(v *core.Visit, s *statement.Statement, party string, p domain.StatementPeriod, link func(...any) string) []page.Block {
	t := v.Downloadable("balances", v.Table(text("余额", "Balances"), text("项目", "Item")))
	t.Title = v.T("截至%v的余额", "Balances up to %v", cmp.Or(p.To, v.Head.Day))
	if p.From != 0 {
		t.Title = v.T("%v至%v的余额", "Balances from %v to %v", p.From, cmp.Or(p.To, max(p.From, v.Head.Day)))
	}
	for _, name := range []term.Text{term.OpeningBalance, term.Increase, term.Decrease, term.ClosingBalance} {
		t.Columns = append(t.Columns, v.Label(name))
	}
	for _, total := range s.Totals {
		t.Row(page.Link{Text: itemName(v, total.Asset), Href: link("item", itemKey(total.Asset))},
			total.Amount(total.Opening), total.Amount(total.Increase), total.Amount(total.Decrease), total.Amount(total.Closing))
	}
	blocks := []page.Block{t}
	part := func(tonnes tx.Tonnes, zh, en string) string {
		if tonnes == 0 {
			return ""
		}
		return v.T(zh, en, tonnes)
	}
	for _, h := range closingHoldings(v, party, p) {
		bound := core.JoinSet(v.T("、", ", "), part(h.Frozen, "冻结%v", "%v frozen"), part(h.Pledged, "质押%v", "%v pledged"),
			part(h.Pending, "申请中%v", "%v in applications"))
		if bound != "" {
			blocks = append(blocks, page.Paragraph(v.T("%v期末余额含%v。", "The closing balance of %v includes %v.", h.Instrument, bound)))
		}
	}
	return blocks
}

func closingHoldings(v *core.Visit, party string, p domain.StatementPeriod) []tx.Holding {
	if p.To == 0 || p.To >= v.Head.Day {
		return domain.Holdings(v, party)
	}
	if p.To < v.Config.Founding.Start.Day() {
		return nil
	}
	return core.List(v, v.Client.ListHoldings, &api.ListHoldingsRequest{Party: party, AtTime: p.To.Next().Start() - 1, MinHeight: v.Head.Height},
		(*api.ListHoldingsResponse).GetHoldings)
}

// itemTables has a table for each item that moved.
func itemTables(v *core.Visit, s *statement.Statement) (tables []page.Block) {
	for _, total := range s.Totals {
		if total.Increase != 0 || total.Decrease != 0 {
			tables = append(tables, itemTable(v, s, total))
		}
	}
	return tables
}

// itemTable leads from an item's opening balance through its movements to its closing balance.
func itemTable(v *core.Visit, s *statement.Statement, total movement.Total) *page.Table {
	t, none := v.Table(text("明细账", "Item"), text("事项|时间", "Entry|Time")), page.Decimal("")
	t.Columns = append(t.Columns, v.Label(term.Increase), v.Label(term.Decrease), v.T("余额", "Balance"), v.T("签署人", "Signed by"))
	t.Title, t.Whole = v.T("明细账：%v", "Movements: %v", itemName(v, total.Asset)), true
	if v.In.Values.Has(core.DownloadKey) { // a spreadsheet needs the details in cells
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
		row(page.Cell{Text: movementKind(v, m), Note: movementDetails(v, m)}, m.Time, in, out, total.Amount(after),
			signerNames(v, m.Signers), m.RegistrationNumber, v.Name(m.Counterparty), price, fee, m.Document)
	}
	row(v.Label(term.ClosingBalance), "", none, none, total.Amount(total.Closing))
	return t
}

// movementsFile joins the tables of all items.
func movementsFile(v *core.Visit, s *statement.Statement) *page.Table {
	file := v.Downloadable("movements", &page.Table{Whole: true})
	for _, total := range s.Totals {
		t := itemTable(v, s, total)
		file.Columns = slices.Insert(t.Columns, 0, v.T("项目", "Item"))
		for _, row := range t.Rows {
			for i := range row {
				if row[i].Text == page.None { // a spreadsheet cannot calculate with a dash
					row[i].Text = ""
				}
			}
			file.Rows = append(file.Rows, slices.Insert(row, 0, page.Cell{Text: itemName(v, total.Asset)}))
		}
	}
	return file
}

// entriesTable lists every entry, also orders and refusals, which move nothing.
func entriesTable(v *core.Visit, s *statement.Statement, events []*api.Event, known *core.Lookup, records []tx.CorrectionRecord) *page.Table {
	t := v.Table(text("账户流水", "Entries"), text("时间|事项|结果|变动后持仓（吨）|凭证|资金变动（元）|资金余额（元）",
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
			money += m.Amount
			if m.Ccer {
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
		if r := core.Find(records, func(r tx.CorrectionRecord) bool { return correctsEvent(&r, e) }); r.Kind != "" {
			result.Links = []page.Link{{Text: v.T("已更正", "Corrected"), Href: v.Link("account/corrections", "subject", r.Subject)}}
		}
		var held []string
		for _, batch := range batches.Assets() {
			held = append(held, batch.Instrument+"\u00a0"+tx.Grouped(batches[batch]))
		}
		for _, h := range e.Holdings {
			held = append(held, h.Instrument+"\u00a0"+tx.Grouped(int64(h.Tonnes)))
		}
		evidence := signing.ProofLink(v, e.Id)
		if v.In.Values.Has(core.DownloadKey) {
			evidence.Text = fmt.Sprintf("%x", e.Id)
		}
		t.Row(e.Time, eventCell(v, known, e, moved[e.Index]), result, strings.Join(held, v.T("；", "; ")), evidence, change, money)
	}
	slices.Reverse(t.Rows)
	return v.Downloadable("statement", t)
}

// correctsEvent reports whether a record corrects the payment, surrender or verification of an event.
func correctsEvent(r *tx.CorrectionRecord, e *api.Event) bool {
	return e.Accepted && slices.ContainsFunc(e.Operations, func(op tx.Operation) bool {
		switch d := op.GetDecideApplication(); r.Kind {
		case "deposit", "withdrawal":
			return r.OriginalHeight == e.Height && r.Subject == e.GetReceipt().GetReference()
		case "surrender":
			return d != nil && r.Subject == domain.ApplicationKey(d.Applicant, d.Application)
		}
		return r.Kind == "emissions" && r.OriginalHeight == e.Height && op.GetRecordVerification().GetYear() == r.Year
	})
}

// pastTrades lists the trades of a period, newest day first. Only a day with an event can have any.
func pastTrades(v *core.Visit, events []*api.Event, known *core.Lookup) *page.Table {
	var days []tx.Day
	for _, e := range slices.Backward(events) {
		days = append(days, e.Time.Day())
	}
	var trades []tx.TradeRecord
	for _, day := range slices.Compact(days) {
		trades = append(trades, domain.FindTrades(known, day)...)
	}
	return v.Catalog.TradesTable(v, text("成交记录", "Trades"), trades)
}

func serveProof(v *core.Visit) *page.Page {
	id, err := tx.ParseID(v.Request.PathValue("id"))
	if err != nil {
		return v.NotFound()
	}
	c, err := domain.Certify(v, id[:])
	if errors.Is(err, tx.ErrLaterRelease) && c != nil && bytes.Equal(c.Main.Outcome().Id, id[:]) {
		return v.SendFile(fmt.Sprintf("proof-%d.tlog-proof", c.Main.Index), c.Main.File(), nil) // it proves the same
	}
	v.Fail(err)
	if err != nil {
		return nil
	}
	content, err := c.ForVersion(v.Head.ProtocolVersion).Page()
	return v.SendFile(fmt.Sprintf("proof-%d.html", c.Main.Index), content, err)
}
