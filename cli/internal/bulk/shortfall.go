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

// ForcedSurrenders and Deductions are lists of companies that have not covered an obligation. They also accept the CSV
// of "query obligations".
var (
	ForcedSurrenders = &Kind{
		Done: "forced", Final: true, Flags: []string{"year", "document"}, row: forcedRow,
		Columns: heldColumns(yearColumn, documentColumn, shortColumn),
		Ignore:  append([]string{"下一步", "next step", "品种", "vintage"}, obligationColumns...),
	}
	Deductions = &Kind{
		Done: "recorded", Final: true, Flags: []string{"year", "document"}, row: deductionRow,
		Columns: firmColumns("entity", yearColumn, documentColumn, shortColumn),
		Ignore:  obligationColumns,
	}
)

var (
	shortColumn = table.Column{Name: "short", Aliases: []string{"欠缴量", "未清缴量", "数量", "tonnes"}, Kind: table.Tonnes}

	obligationColumns = []string{"due", "surrendered", "offset", "submitted", "state", "allocated", "surplus", "completed"}
)

// shortfall is a row with the obligation that it is about.
type shortfall struct {
	table.Row
	entity, document string
	year             tx.Year
	// obligation is nil if none is set. The ledger refuses such a row.
	obligation *tx.Obligation
}

func (r *reader) shortfall(row table.Row) shortfall {
	s := shortfall{
		Row: row, entity: r.account(row, "entity").Id, year: r.year(row, "short"),
		document: required(r, row, "document", parse.Text),
	}
	s.obligation = r.obligations(s.year)[s.entity]
	return s
}

func owed(o *tx.Obligation) tx.Tonnes { return o.Due - o.Surrendered - o.Offset - o.Deducted }

var owesNothing = bilingual.Pair("已清缴或已核减，本次不予办理", "left out, because all is covered or deducted")

// checkShortfall compares a row's tonnes with the ledger. The operation has no amount, so a lower one would not limit it.
func (r *reader) checkShortfall(s shortfall) {
	if s.obligation.Submitted > 0 {
		s.Reject("", "%s有清缴申请尚待审核，请先办结", "%s has an application that waits: have it decided first", s.entity)
	}
	before := r.Table.Problems.Count
	stated := s.Tonnes("short")
	if !s.Has("short") || r.Table.Problems.Count > before || stated == owed(s.obligation) {
		return
	}
	if s.Has("action") && stated == r.heldOfYear(s) { // the desk's list has what the province holds
		return
	}
	s.Reject("short", "%[1]s的%[3]d年度欠缴量是%[2]s吨，不是%[4]s吨；此业务针对全部欠缴量",
		"%s owes %s t for %d, not %s t, and this applies to all of it", s.entity, owed(s.obligation), s.year, stated)
}

// heldOfYear returns what the province holds for a row's company of the vintage of its year.
func (r *reader) heldOfYear(s shortfall) (tonnes tx.Tonnes) {
	for code, listing := range r.instruments() {
		if listing.Vintage == s.year && s.entity != "" {
			tonnes += r.held(s.entity, code)
		}
	}
	return tonnes
}

func forcedRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	s := r.shortfall(row)
	key = yearKey(s.entity, s.year)
	action := r.action(row, s.entity, ActionSurrender)
	if action == ActionRelease && r.heldOfYear(s) > 0 { // until the release, these units are as exposed as held ones
		action = ActionHold
	}
	r.actions[s.entity] = append(r.actions[s.entity], action)
	if slices.Contains(r.actions[s.entity], ActionSurrender) && slices.Contains(r.actions[s.entity], ActionHold) {
		row.Reject("action", "对%s强制履约，可能动用或释放其另一行中的配额；"+
			"请先办理释放，或删除其中一行",
			"forcing %s may take or release the allowances of its other row: release those first, or delete one of its rows",
			s.entity)
	}
	switch o := s.obligation; {
	case action != ActionSurrender:
		return op, key, false
	case o == nil:
	case owed(o) == 0:
		if o.Forced == 0 {
			r.note(owesNothing, s.entity)
		}
		return op, key, o.Forced > 0
	case o.Submitted == 0 && !r.hasAllowances(o):
		r.note(bilingual.Pair("仍有欠缴，但已无配额可供清缴，本次不予办理",
			"left out, because they still owe tonnes but have no allowances to take"), s.entity)
		return op, key, o.Forced > 0
	default:
		r.checkShortfall(s)
	}
	forced := &tx.ForceSurrender{Entity: s.entity, Year: s.year, Document: s.document}
	return tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: forced}}, key, false
}

// hasAllowances reports whether a forced surrender may find something to take. That includes units in open orders.
func (r *reader) hasAllowances(o *tx.Obligation) bool {
	risks, err := paging.List(r.ctx, r.client.ListRisks, &api.ListRisksRequest{Year: o.Year, Entity: o.Entity},
		(*api.ListRisksResponse).GetRisks)
	r.fail(err)
	if slices.ContainsFunc(risks, func(risk tx.Risk) bool { return risk.Usable > 0 }) {
		return true
	}
	holdings, err := paging.List(r.ctx, r.client.ListHoldings, &api.ListHoldingsRequest{Party: o.Entity},
		(*api.ListHoldingsResponse).GetHoldings)
	r.fail(err)
	return slices.ContainsFunc(holdings, func(h tx.Holding) bool { return h.Locked > 0 })
}

func deductionRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	s := r.shortfall(row)
	key = yearKey(s.entity, s.year)
	switch o := s.obligation; {
	case o == nil:
	case o.Deducted > 0:
		if owed(o) > 0 { // the first deduction spared a supplement that was not due yet
			r.note(bilingual.Pair("此前已核减，但仍有补缴量未清缴；逾期后请单独办理核减",
				"deducted before, but a supplement is still owed: deduct it singly once it is overdue"), s.entity)
		}
		return op, key, true
	case owed(o) == 0:
		r.note(owesNothing, s.entity)
		return op, key, false
	default:
		r.checkShortfall(s)
	}
	deduction := &tx.RecordDeduction{Entity: s.entity, Year: s.year, Document: s.document}
	return tx.Operation{Operation: &tx.Operation_RecordDeduction{RecordDeduction: deduction}}, key, false
}
