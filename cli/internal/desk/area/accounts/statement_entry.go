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
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/statement"
	"carbonledger/cli/internal/taking"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/tx"
)

const (
	maxDetailLines = 3 // operations of an entry on the screen; a download has all
	maxEntryFacts  = 8 // fields shown for an operation without a sum
)

// entriesTable lists all events, newest first, including orders and rejections, which move nothing.
func entriesTable(
	v *core.Visit, s *statement.Statement, events []*api.Event, known *core.Lookup, records []tx.CorrectionRecord,
) *page.Table {
	t := v.Table(text("账户流水", "Entries"),
		text("时间|事项|结果|变动后持仓（吨）|凭证|资金变动（元）|资金余额（元）|持仓变动（吨）",
			"Time|Entry|Result|Holdings after it (t)|Evidence|Money in or out (yuan)|Balance (yuan)|Tonnes in or out"))
	t.ScreenOrder = []int{0, 1, 2, 7, 3, 5, 6, 4} // each change before its balance, and the evidence last
	moved := movementsByEntry(s)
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
		t.Row(e.Time, eventCell(v, known, e, moved[e.Index]), result, strings.Join(held, v.T("；", "; ")),
			evidence, change, money, tonnesMoved(v, moved[e.Index]))
	}
	slices.Reverse(t.Rows)
	return v.Downloadable("statement", t)
}

func movementsByEntry(s *statement.Statement) map[uint64][]tx.Movement {
	moved := map[uint64][]tx.Movement{}
	for _, m := range s.Movements {
		moved[m.RegistrationNumber] = append(moved[m.RegistrationNumber], m)
	}
	return moved
}

// tonnesMoved lists what an entry added to and took from each vintage and batch.
func tonnesMoved(v *core.Visit, moved []tx.Movement) string {
	in, out := movement.Balances{}, movement.Balances{}
	for _, m := range moved {
		asset := movement.Asset{Instrument: m.Instrument}
		in[asset] += int64(max(m.Tonnes, 0))
		out[asset] += int64(max(-m.Tonnes, 0))
	}
	var parts []string
	for _, asset := range in.Assets() {
		if in[asset] > 0 {
			parts = append(parts, asset.Instrument+"\u00a0+"+tx.Grouped(in[asset]))
		}
		if out[asset] > 0 {
			parts = append(parts, asset.Instrument+"\u00a0−"+tx.Grouped(out[asset]))
		}
	}
	return cmp.Or(strings.Join(parts, v.T("；", "; ")), page.None)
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

// eventCell describes an entry of the statement with the verbs, names and sums of the signing page.
func eventCell(v *core.Visit, known *core.Lookup, e *api.Event, moved []tx.Movement) page.Cell {
	known.Party = e.GetReceipt().GetParty()
	operations := (&draft.Part{Body: tx.Body{Operations: e.Operations}}).Operations()
	// A holder sees the clock only through what it triggers.
	operations = slices.DeleteFunc(operations, func(op tx.Operation) bool { return op.GetSetClock() != nil })
	if len(operations) == 0 {
		title, lines := unreadableEntry(v, known, e, moved)
		return entryCell(v, title, lines)
	}
	if approved := slices.DeleteFunc(slices.Clone(operations), signing.IsApproval); len(approved) > 0 {
		operations = approved
	}
	var booking *core.Booking
	if e.Accepted && e.Operations[0].GetPrepare() == nil {
		booking = &core.Booking{Lookup: known, Height: e.Height, Orders: e.GetReceipt().GetOrders(),
			Moved: moved, InStatement: true}
	}
	title, lines := describeOperations(known, booking, operations)
	for i := range moved {
		if moved[i].TradeDay != 0 { // the exchange closed the day
			lines = append(lines, movementLine(v, &moved[i]))
		}
	}
	cell := entryCell(v, title, lines)
	if known.Party != v.Self.Id && known.Party != "" {
		cell.Note = core.JoinSet("\n", cell.Note, v.T("办理单位：%v", "By: %v", v.Name(known.Party)))
	}
	if known.Party == v.Self.Id {
		signers, _ := signersOf(v, e)
		if len(moved) > 0 && moved[0].TradeDay == 0 {
			signers = moved[0].Signers
		}
		cell.Note = core.JoinSet("\n", cell.Note, signedBy(v, signers))
	}
	if e.Operations[0].GetPrepare() != nil {
		cell.Text = v.T("提交复核：%v", "Send for approval: %v", title)
	}
	return cell
}

// describeOperations returns the title and the lines of an entry. booking is nil if the operations were not carried out.
// The results of one action become the title. In a batch, the operations that have a result come first.
func describeOperations(l *core.Lookup, booking *core.Booking, operations []tx.Operation) (title string, lines []string) {
	const maxTitleResults = 2 // an order takes from the book, and places the rest
	v := l.Visit
	title = signing.VerbOf(v, operations)
	var results, requests []string
	for i := range operations {
		line := operationLine(l, &operations[i])
		if verb := v.Catalog.Verb(v.Language, &operations[i]); verb != title {
			line = core.JoinSet(v.T("：", ": "), term.Capitalize(verb), line)
		}
		if result := booking.Outcome(&operations[i]); result != "" {
			results = append(results, result)
			requests = append(requests, v.T("原请求：%v", "Request: %v", line))
		} else {
			lines = append(lines, line)
		}
	}
	if len(results) == len(v.Catalog.Principal(operations)) && len(results) <= maxTitleResults {
		return strings.Join(results, v.T("；", "; ")), append(requests, lines...)
	}
	for i, result := range results {
		requests[i] = v.T("%v。%v", "%v. %v", term.Capitalize(result), requests[i])
	}
	return title, append(requests, lines...)
}

// unreadableEntry describes an entry whose operations the account may not read: by its movements, or else by the
// trades that were matched at its time.
func unreadableEntry(v *core.Visit, known *core.Lookup, e *api.Event, moved []tx.Movement) (title string, lines []string) {
	for i := range moved {
		lines = append(lines, movementLine(v, &moved[i]))
	}
	switch {
	case len(moved) > 0 && moved[0].TradeDay != 0:
		return v.T("交收", "Settlement"), lines
	case len(moved) > 0:
		return movementKind(v, &moved[0]), lines
	}
	for _, t := range domain.FindTrades(known, e.Time.Day()) {
		side := tx.Sell
		if t.Buy.Party == v.Self.Id {
			side = tx.Buy
		}
		if e.Accepted && t.Time == e.Time {
			lines = append(lines, v.T("%v，%v，%v，每吨%v", "%v, %v, %v, at %v", v.Label(side), t.Instrument, t.Tonnes, t.Price))
		}
	}
	switch len(lines) {
	case 0:
		return v.T("日终处理，或其他单位的业务", "End of the day, or another party's action"), nil
	case 1:
		return v.T("成交", "Trade"), lines
	}
	return v.T("成交（列出同一时刻的全部成交）", "Trade (all trades of this moment are listed)"), lines
}

func movementLine(v *core.Visit, m *tx.Movement) string {
	return core.JoinSet(v.T("，", ", "), movementKind(v, m), movementDetails(v, m), signedBy(v, m.Signers))
}

func signedBy(v *core.Visit, signers []tx.Signatory) string {
	if len(signers) == 0 {
		return ""
	}
	return v.T("签署人：%v", "signed by %v", signerNames(v, signers))
}

func entryCell(v *core.Visit, title string, lines []string) page.Cell {
	all := strings.Join(lines, "\n")
	if len(lines) > maxDetailLines && !v.In.Values.Has(core.DownloadKey) {
		lines = append(lines[:maxDetailLines], v.T("另有%v项", "and %v more", len(lines)-maxDetailLines))
	}
	return page.Cell{Text: term.Capitalize(title), Note: core.JoinSet("\n", lines...), Keywords: all}
}

// operationLine says in one line what an operation was about.
func operationLine(l *core.Lookup, op *tx.Operation) string {
	v, m, r := l.Visit, form.Message(op), l.Referent(op)
	field := func(name string) string { return signed.Get[string](m, name) }
	if o := op.GetCorrectPayment(); o != nil {
		return v.T("%v由%v更正为%v，%v，%v", "%v of %v corrected to %v, %v, %v",
			domain.CorrectionTexts(v).Kind(domain.PaymentKind(o.Withdrawal)), o.Recorded, o.Amount, o.Document, o.Reason)
	}
	var sum signing.Total
	sum.Add(v, op)
	if r.Tonnes != 0 {
		sum.Tonnes.SetInt64(int64(r.Tonnes))
	}
	if sum.Tonnes.Sign() == 0 && sum.Money.Sign() == 0 {
		return signedFacts(l, op)
	}
	var parts []string
	if r.Side != 0 {
		parts = append(parts, v.Label(r.Side))
	}
	if year := signed.Get[tx.Year](m, "Year"); year != 0 {
		parts = append(parts, v.T("%v年度", "Year %v", year))
	}
	parts = append(parts, cmp.Or(field("Instrument"), field("Batch"), r.Instrument), signing.TotalFact(v, &sum).Value)
	for _, p := range op.GetTakeOrders().GetPicks() {
		parts = core.AppendNew(parts, v.T("每吨%v", "at %v", p.Price))
	}
	switch price := signed.Get[tx.Fen](m, "Price"); {
	case taking.TermsOf(op).Kind == taking.AtBest:
		parts = append(parts, v.T("按限价每吨%v计", "at the limit of %v", price))
	case price != 0:
		parts = append(parts, v.T("每吨%v", "at %v", price))
	case op.GetMoveHolding() != nil:
		parts = append(parts, v.T("转入%v", "to the %v", v.Term(op.GetMoveHolding().To)))
	case op.GetIssueAllowances() != nil:
		parts = append(parts, v.Term(op.GetIssueAllowances().Stage))
	}
	for _, id := range append(v.Catalog.Accounts([]tx.Operation{*op}), r.Holder) {
		if id != v.Self.Id {
			parts = append(parts, l.Account(id))
		}
	}
	for _, name := range []string{"Document", "Freeze", "Registration", "Session", "Purpose", "Reason", "Remark"} {
		parts = append(parts, field(name))
	}
	return core.JoinSet(v.T("，", ", "), parts...)
}

// signedFacts lists the first fields of an operation with their labels, except those that name the own account.
func signedFacts(l *core.Lookup, op *tx.Operation) string {
	var parts []string
	blocks, _ := l.Reader().Blocks([]tx.Operation{*op})
	for _, b := range blocks {
		facts, _ := b.(page.Facts)
		for _, f := range facts {
			if f.Note != l.Visit.Self.Id {
				parts = append(parts, l.Visit.T("%v：%v", "%v: %v", f.Label, f.Value))
			}
		}
	}
	if len(parts) > maxEntryFacts {
		parts = append(parts[:maxEntryFacts], "…")
	}
	return strings.Join(parts, l.Visit.T("；", "; "))
}

// serveProof sends a transaction's certificate, or its raw proof if only a later release can display it.
func serveProof(v *core.Visit) *page.Page {
	id, err := tx.ParseID(v.Request.PathValue("id"))
	if err != nil {
		return v.NotFound()
	}
	c, err := domain.Certify(v, id[:])
	if errors.Is(err, tx.ErrLaterRelease) && c != nil && bytes.Equal(c.Main.Outcome().Id, id[:]) {
		return v.SendFile(fmt.Sprintf("proof-%d.tlog-proof", c.Main.Index), c.Main.File(), nil)
	}
	v.Fail(err)
	if err != nil {
		return nil
	}
	content, err := c.ForVersion(v.Head.ProtocolVersion).Page()
	return v.SendFile(fmt.Sprintf("proof-%d.html", c.Main.Index), content, err)
}
