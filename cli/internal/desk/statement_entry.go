package desk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/taking"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func shownOperations(e *api.Event) []tx.Operation {
	operations := (&draft.Part{Body: tx.Body{Operations: e.Operations}}).Operations()
	return slices.DeleteFunc(operations, func(op tx.Operation) bool {
		return op.GetSetClock() != nil // a holder sees the clock only through what it triggers
	})
}

// eventCell words an entry of the statement with the verbs, names and sums of the signing page.
func (v *visit) eventCell(known *lookup, e *api.Event, moved []tx.Movement) page.Cell {
	known.party = e.GetReceipt().GetParty()
	operations := shownOperations(e)
	if len(operations) == 0 {
		return v.entryCell(v.otherEntry(known, e, moved))
	} else if approved := slices.DeleteFunc(slices.Clone(operations), isApproval); len(approved) > 0 {
		operations = approved
	}
	title := v.verbOf(operations)
	var lines []string
	for i := range operations {
		line := known.particulars(&operations[i])
		if verb := v.catalog.Verb(v.Language, &operations[i]); verb != title {
			line = joinSet(v.T("：", ": "), term.Capitalize(verb), line)
		}
		lines = append(lines, line)
	}
	for i := range moved {
		if moved[i].TradeDay != 0 { // the exchange closed the day
			lines = append(lines, v.movementLine(&moved[i]))
		}
	}
	cell := v.entryCell(title, lines)
	if known.party != v.self.Id && known.party != "" {
		cell.Note = joinSet("\n", cell.Note, v.T("办理单位：%v", "By: %v", v.name(known.party)))
	}
	if len(moved) > 0 && moved[0].TradeDay == 0 && known.party == v.self.Id {
		cell.Note = joinSet("\n", cell.Note, v.signedBy(moved[0].Signers))
	}
	if e.Operations[0].GetPrepare() != nil {
		cell.Text = v.T("提交复核：%v", "Send for approval: %v", title)
	}
	return cell
}

func (v *visit) entryCell(title string, lines []string) page.Cell {
	all := strings.Join(lines, "\n")
	if len(lines) > maxDetailLines && !v.in.Values.Has(downloadKey) {
		lines = append(lines[:maxDetailLines], fmt.Sprintf("… (%d)", len(lines)))
	}
	return page.Cell{Text: term.Capitalize(title), Note: joinSet("\n", lines...), Keywords: all}
}

// particulars says in one line what an operation was about.
func (l *lookup) particulars(op *tx.Operation) string {
	v, m, r := l.v, form.Message(op), l.referent(op)
	field := func(name string) string { return signed.Get[string](m, name) }
	if o := op.GetCorrectPayment(); o != nil {
		return v.T("%v由%v更正为%v，%v，%v", "%v of %v corrected to %v, %v, %v",
			v.correctionWords().Kind(paymentKind(o.Withdrawal)), o.Recorded, o.Amount, o.Document, o.Reason)
	}
	var sum total
	if sum.add(v, op); r.tonnes != 0 {
		sum.tonnes.SetInt64(int64(r.tonnes))
	}
	if sum.tonnes.Sign() == 0 && sum.money.Sign() == 0 {
		return l.signedFacts(op)
	}
	var parts []string
	if r.side != 0 {
		parts = append(parts, v.Label(r.side))
	}
	if year := signed.Get[tx.Year](m, "Year"); year != 0 {
		parts = append(parts, v.T("%v年度", "Year %v", year))
	}
	parts = append(parts, cmp.Or(field("Instrument"), field("Batch"), r.instrument), v.totalFact(&sum).Value)
	for _, p := range op.GetTakeOrders().GetPicks() {
		parts = appendNew(parts, v.T("每吨%v", "at %v", p.Price))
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
	for _, id := range append(v.catalog.Accounts([]tx.Operation{*op}), r.holder) {
		if id != v.self.Id {
			parts = append(parts, l.Account(id))
		}
	}
	for _, name := range []string{"Document", "Freeze", "Registration", "Session", "Purpose", "Reason", "Remark"} {
		parts = append(parts, field(name))
	}
	return joinSet(v.T("，", ", "), parts...)
}

// mostEntryFacts bounds the fields that an entry without a sum shows.
const mostEntryFacts = 8

// signedFacts has the first fields of an operation, under their labels.
func (l *lookup) signedFacts(op *tx.Operation) string {
	var parts []string
	blocks, _ := l.reader().Blocks([]tx.Operation{*op})
	for _, b := range blocks {
		facts, _ := b.(page.Facts)
		for _, f := range facts {
			parts = append(parts, l.v.T("%v：%v", "%v: %v", f.Label, f.Value))
		}
	}
	if len(parts) > mostEntryFacts {
		parts = append(parts[:mostEntryFacts], "…")
	}
	return strings.Join(parts, l.v.T("；", "; "))
}

// joinSet joins the parts that are not empty.
func joinSet(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}
