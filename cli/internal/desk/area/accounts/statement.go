package accounts

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
)

const statementPath = "account/statement"

func showStatement(v *core.Visit) *page.Page {
	return statementPage(v, domain.AccountPage(v, "statement"), statementPath, v.Self.Id)
}

func showCompanyStatement(v *core.Visit) *page.Page {
	id := v.Request.PathValue("firm")
	p := &page.Page{Caption: v.Name(id), Title: v.T("对账单", "Statement")}
	return statementPage(v, p, domain.CompanyStatementPath(id), id)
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
	item := slices.IndexFunc(s.Totals, func(t movement.Total) bool { return assetKey(t.Asset) == v.In.Values.Get("item") })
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
		p.Add(assetTables(v, s)...)
		p.AsDocument(domain.LedgerImprint(v, "", v.Head.Day), back)
	case item >= 0:
		p.Add(append(balances, append(actions, back), assetTable(v, s, s.Totals[item]))...)
	case party != v.Self.Id:
		p.Add(slices.Concat(balances, []page.Block{actions}, assetTables(v, s))...)
	default:
		var events []*api.Event
		domain.EachOwnEvent(v, domain.HeightsOf(v, period), func(e *api.Event) { events = append(events, e) })
		if !readSigners(v, events) {
			p.Add(&page.Message{Tone: page.Waiting,
				Title: v.T("部分流水的签署人暂时无法读取。", "The signers of some entries cannot be read at the moment.")})
		}
		records := domain.CorrectionRecords(v, v.Self.Id, "")
		known := &core.Lookup{Visit: v, ManyOrders: len(events) > page.PageRows}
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

// readStatement reads a party's movements in a period. The first total is always that of money.
func readStatement(v *core.Visit, party string, p domain.Period) *statement.Statement {
	in := movements.ListMovementsRequest{Party: party, From: p.From, To: p.To, MinHeight: v.Head.Height}
	s, height, err := statement.Read(v.Ctx, v.Client, in)
	v.Fail(err)
	v.Head.Height = max(v.Head.Height, height) // the rest of the page must reach as far as the movements
	if len(s.Totals) == 0 || s.Totals[0].Asset != movement.Money {
		s.Totals = slices.Insert(s.Totals, 0, movement.Total{})
	}
	return s
}

// assetKey identifies an asset in addresses.
func assetKey(a movement.Asset) string {
	if a.CCER {
		return "ccer-" + a.Instrument
	}
	return cmp.Or(a.Instrument, "money")
}

func assetName(v *core.Visit, a movement.Asset) string {
	switch {
	case a == movement.Money:
		return v.T("资金（元）", "Money (yuan)")
	case a.CCER && !strings.HasPrefix(a.Instrument, "CCER"):
		return v.T("CCER %v（吨）", "CCER %v (t)", a.Instrument)
	}
	return v.T("%v（吨）", "%v (t)", a.Instrument)
}

// statementBalances shows each asset's balances, and notes the encumbered part of the closing balances.
func statementBalances(
	v *core.Visit, s *statement.Statement, party string, p domain.Period, link func(...any) string,
) []page.Block {
	t := v.Downloadable("balances", v.Table(text("余额", "Balances"), text("项目", "Item")))
	t.Title = v.T("截至%v的余额", "Balances up to %v", cmp.Or(p.To, v.Head.Day))
	if p.From != 0 {
		t.Title = v.T("%v至%v的余额", "Balances from %v to %v", p.From, cmp.Or(p.To, max(p.From, v.Head.Day)))
	}
	for _, name := range []term.Text{term.OpeningBalance, term.Increase, term.Decrease, term.ClosingBalance} {
		t.Columns = append(t.Columns, v.Label(name))
	}
	for _, total := range s.Totals {
		t.Row(page.Link{Text: assetName(v, total.Asset), Href: link("item", assetKey(total.Asset))},
			total.Amount(total.Opening), total.Amount(total.Increase), total.Amount(total.Decrease), total.Amount(total.Closing))
	}
	blocks := []page.Block{t}
	for _, h := range closingHoldings(v, party, p) {
		if bound := holdingNote(v, 0, h); bound != "" {
			blocks = append(blocks, page.Paragraph(v.T("%v期末余额含%v。", "The closing balance of %v includes %v.", h.Instrument, bound)))
		}
	}
	return blocks
}

func closingHoldings(v *core.Visit, party string, p domain.Period) []tx.Holding {
	if p.To == 0 || p.To >= v.Head.Day {
		return domain.Holdings(v, party)
	}
	if p.To < v.Config.Founding.Start.Day() {
		return nil
	}
	in := &api.ListHoldingsRequest{Party: party, AtTime: p.To.Next().Start() - 1, MinHeight: v.Head.Height}
	return core.List(v, v.Client.ListHoldings, in, (*api.ListHoldingsResponse).GetHoldings)
}

// assetTables returns a table for each asset that moved.
func assetTables(v *core.Visit, s *statement.Statement) (tables []page.Block) {
	for _, total := range s.Totals {
		if total.Increase != 0 || total.Decrease != 0 {
			tables = append(tables, assetTable(v, s, total))
		}
	}
	return tables
}

// assetTable lists an asset's opening balance, movements and closing balance.
func assetTable(v *core.Visit, s *statement.Statement, total movement.Total) *page.Table {
	t, none := v.Table(text("明细账", "Item"), text("事项|时间", "Entry|Time")), page.Decimal("")
	t.Columns = append(t.Columns, v.Label(term.Increase), v.Label(term.Decrease),
		v.T("余额", "Balance"), v.T("签署人", "Signed by"))
	t.Title, t.Whole = v.T("明细账：%v", "Movements: %v", assetName(v, total.Asset)), true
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

// movementKind names the kind of a movement, also one of a later release.
func movementKind(v *core.Visit, m *tx.Movement) string {
	english := term.Capitalize(strings.ReplaceAll(m.Kind, "_", " "))
	return v.T(cmp.Or(movement.Chinese[m.Kind], english), english)
}

// movementDetails says what moved, at which price, with whom, and under which document.
func movementDetails(v *core.Visit, m *tx.Movement) string {
	parts := []string{m.Instrument}
	if m.Tonnes != 0 {
		parts = append(parts, v.Show(max(m.Tonnes, -m.Tonnes)))
	}
	if m.Price != 0 {
		parts = append(parts, v.T("每吨%v", "at %v", m.Price))
	}
	if m.Fee != 0 {
		parts = append(parts, v.T("手续费%v", "fee %v", m.Fee))
	}
	if m.Counterparty != "" {
		parts = append(parts, v.Name(m.Counterparty))
	}
	return core.JoinSet(v.T("，", ", "), append(parts, m.Document)...)
}

// signerNames lists the desk's own signers by person, and others by party and, if it is readable, by person.
func signerNames(v *core.Visit, signers []tx.Signatory) string {
	var names []string
	for _, s := range signers {
		switch {
		case s.Person == "":
			names = append(names, v.Name(s.Party))
		case s.Person == new(v.OwnKey()).String() && !v.In.Values.Has(core.DownloadKey) && !v.In.Values.Has("print"):
			names = append(names, v.T("本人", "you"))
		case s.Party == v.Self.Id:
			names = append(names, movement.Person(s))
		default:
			names = append(names, v.T("%v（%v）", "%v (%v)", v.Name(s.Party), movement.Person(s)))
		}
	}
	return strings.Join(names, v.T("、", ", "))
}

// movementsFile joins the tables of all assets for a download.
func movementsFile(v *core.Visit, s *statement.Statement) *page.Table {
	file := v.Downloadable("movements", &page.Table{Whole: true})
	for _, total := range s.Totals {
		t := assetTable(v, s, total)
		file.Columns = slices.Insert(t.Columns, 0, v.T("项目", "Item"))
		for _, row := range t.Rows {
			for i := range row {
				if row[i].Text == page.None { // a spreadsheet cannot calculate with a dash
					row[i].Text = ""
				}
			}
			file.Rows = append(file.Rows, slices.Insert(row, 0, page.Cell{Text: assetName(v, total.Asset)}))
		}
	}
	return file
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
