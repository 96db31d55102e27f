package accounts

import (
	"cmp"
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
func eventCell(v *core.Visit, known *core.Lookup, e *api.Event, moved []tx.Movement) page.Cell {
	known.Party = e.GetReceipt().GetParty()
	operations := shownOperations(e)
	if len(operations) == 0 {
		title, lines := otherEntry(v, known, e, moved)
		return entryCell(v, title, lines)
	} else if approved := slices.DeleteFunc(slices.Clone(operations), signing.IsApproval); len(approved) > 0 {
		operations = approved
	}
	title := signing.VerbOf(v, operations)
	var lines []string
	for i := range operations {
		line := particulars(known, &operations[i])
		if verb := v.Catalog.Verb(v.Language, &operations[i]); verb != title {
			line = core.JoinSet(v.T("：", ": "), term.Capitalize(verb), line)
		}
		lines = append(lines, line)
	}
	for i := range moved {
		if moved[i].TradeDay != 0 { // the exchange closed the day
			lines = append(lines, movementLine(v, &moved[i]))
		}
	}
	cell := entryCell(v, title, lines)
	if known.Party != v.Self.Id && known.Party != "" {
		cell.Note = core.JoinSet("\n", cell.Note, v.T("办理单位：%v", "By: %v", v.Name(known.Party)))
	}
	if len(moved) > 0 && moved[0].TradeDay == 0 && known.Party == v.Self.Id {
		cell.Note = core.JoinSet("\n", cell.Note, signedBy(v, moved[0].Signers))
	}
	if e.Operations[0].GetPrepare() != nil {
		cell.Text = v.T("提交复核：%v", "Send for approval: %v", title)
	}
	return cell
}

func entryCell(v *core.Visit, title string, lines []string) page.Cell {
	all := strings.Join(lines, "\n")
	if len(lines) > maxDetailLines && !v.In.Values.Has(core.DownloadKey) {
		lines = append(lines[:maxDetailLines], fmt.Sprintf("… (%d)", len(lines)))
	}
	return page.Cell{Text: term.Capitalize(title), Note: core.JoinSet("\n", lines...), Keywords: all}
}

// particulars says in one line what an operation was about.
func particulars(l *core.Lookup, op *tx.Operation) string {
	v, m, r := l.Visit, form.Message(op), l.Referent(op)
	field := func(name string) string { return signed.Get[string](m, name) }
	if o := op.GetCorrectPayment(); o != nil {
		return v.T("%v由%v更正为%v，%v，%v", "%v of %v corrected to %v, %v, %v",
			domain.CorrectionWords(v).Kind(domain.PaymentKind(o.Withdrawal)), o.Recorded, o.Amount, o.Document, o.Reason)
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

// mostEntryFacts bounds the fields that an entry without a sum shows.
const mostEntryFacts = 8

// signedFacts has the first fields of an operation, under their labels.
func signedFacts(l *core.Lookup, op *tx.Operation) string {
	var parts []string
	blocks, _ := l.Reader().Blocks([]tx.Operation{*op})
	for _, b := range blocks {
		facts, _ := b.(page.Facts)
		for _, f := range facts {
			parts = append(parts, l.Visit.T("%v：%v", "%v: %v", f.Label, f.Value))
		}
	}
	if len(parts) > mostEntryFacts {
		parts = append(parts[:mostEntryFacts], "…")
	}
	return strings.Join(parts, l.Visit.T("；", "; "))
}
