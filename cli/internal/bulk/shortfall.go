package bulk

import (
	"slices"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Lists of companies that have not covered an obligation. They also accept the CSV of "query obligations".
var (
	ForcedSurrenders = shortfallList("surrendered", forcedRow)
	Deductions       = shortfallList("recorded", deductionRow)
)

func shortfallList(done string, row func(*reader, table.Row) (tx.Operation, bilingual.Text, bool)) *Kind {
	short := table.Column{Name: "short", Aliases: []string{"欠缴量", "未清缴量", "数量", "tonnes"}, Kind: table.Tonnes}
	return &Kind{
		Done: done, Final: true, Flags: []string{"year", "document"}, row: row,
		Columns: heldColumns(yearColumn, documentColumn, short),
		Ignore: []string{"下一步", "next step", "品种", "vintage",
			"due", "surrendered", "offset", "submitted", "state", "allocated", "surplus", "completed"},
	}
}

// shortfall is a row with the obligation that it is about.
type shortfall struct {
	table.Row
	// Obligation has only the company and the year if none is set. The ledger refuses such a row.
	tx.Obligation
	document string
}

func (r *reader) shortfall(row table.Row) *shortfall {
	s := &shortfall{Row: row, document: required(r, row, "document", parse.Text)}
	s.Entity = r.entity(row).Id
	s.Obligation.Year = r.year(row, "short")
	if o := r.obligations(s.Obligation.Year)[s.Entity]; o != nil {
		s.Obligation = *o
	}
	return s
}

func (s *shortfall) key() bilingual.Text { return yearKey(s.Entity, s.Obligation.Year) }

func (s *shortfall) owed() tx.Tonnes { return s.Due - s.Surrendered - s.Offset - s.Deducted }

func (s *shortfall) settled() bool { return s.Due > 0 && s.owed() == 0 }

func (s *shortfall) noteSettled() {
	s.Note("不予办理：%s已无%d年度欠缴", "is left out: %s owes nothing for %d", s.Entity, s.Obligation.Year)
}

// check compares the row's tonnes, which cannot limit the operation, with what it will take at most.
func (s *shortfall) check() {
	stated := table.Value(s.Row, "short", func(text string) (*tx.Tonnes, error) {
		tonnes, err := parse.Tonnes(text)
		return &tonnes, err
	})
	switch {
	case s.Due == 0:
	case s.Submitted > 0:
		s.Reject("", "%s有清缴申请尚待审核，请先办结", "%s has an application that waits: have it decided first", s.Entity)
	case s.Has("action"): // the desk's list has what the province holds
	case stated != nil && *stated != s.owed():
		s.Reject("short", "%[1]s的%[3]d年度欠缴量是%[2]s吨，不是%[4]s吨；此业务针对全部欠缴量",
			"%s owes %s t for %d, not %s t, and this applies to all of it", s.Entity, s.owed(), s.Obligation.Year, *stated)
	}
}

func forcedRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	s := r.shortfall(row)
	switch {
	case hasOtherAction(row, s.Entity, ActionSurrender):
	case s.settled():
		if s.Forced == 0 {
			s.noteSettled()
		}
		booked = s.Deducted == 0
	case s.Forced > 0 && !r.hasAllowances(&s.Obligation):
		row.Note("不予办理：%s已被强制清缴，仍欠%s吨，但已无可用配额",
			"is left out: %s still owes %s t after a forced surrender, and has no more allowances", s.Entity, s.owed())
		booked = true
	default:
		s.check()
		o := &tx.ForceSurrender{Entity: s.Entity, Year: s.Obligation.Year, Document: s.document}
		op.Operation = &tx.Operation_ForceSurrender{ForceSurrender: o}
	}
	return op, s.key(), booked
}

// hasAllowances reports whether a forced surrender may find something to take. That includes units in open orders.
func (r *reader) hasAllowances(o *tx.Obligation) bool {
	risks, err := paging.List(r.ctx, r.client.ListRisks, &api.ListRisksRequest{Year: o.Year, Entity: o.Entity},
		(*api.ListRisksResponse).GetRisks)
	r.fail(err)
	holdings, err := paging.List(r.ctx, r.client.ListHoldings, &api.ListHoldingsRequest{Party: o.Entity},
		(*api.ListHoldingsResponse).GetHoldings)
	r.fail(err)
	return slices.ContainsFunc(risks, func(risk tx.Risk) bool { return risk.Usable > 0 }) ||
		slices.ContainsFunc(holdings, func(h tx.Holding) bool { return h.Locked > 0 })
}

func deductionRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	s := r.shortfall(row)
	switch {
	case s.settled() && s.Deducted > 0:
		booked = true
	case s.settled():
		s.noteSettled()
	default:
		s.check()
		o := &tx.RecordDeduction{Entity: s.Entity, Year: s.Obligation.Year, Document: s.document}
		op.Operation = &tx.Operation_RecordDeduction{RecordDeduction: o}
	}
	return op, s.key(), booked
}
