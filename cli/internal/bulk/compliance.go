package bulk

import (
	"bytes"
	"cmp"
	"fmt"

	"carbonledger/cli/choice"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func tonnesColumn(aliases ...string) table.Column {
	return table.Column{Name: "tonnes", Aliases: append(aliases, "数量", "吨"), Kind: table.Tonnes, Required: true}
}

// Issues is a province's allocation table.
var Issues = &Kind{
	Done: "issued", Flags: []string{"stage", "instrument", "document", "to", "reason"}, row: issueRow,
	Columns: firmColumns("entity",
		tonnesColumn("配额量", "配额", "配额数量", "分配量", "发放量", "发放配额量", "应发放配额量",
			"核定配额量", "allocation"),
		instrumentColumn,
		table.Column{Name: "stage", Aliases: []string{"阶段", "分配阶段"}},
		documentColumn),
}

func issueRow(r *reader, row table.Row) (tx.Operation, bilingual.Text, bool) {
	entity := r.entity(row)
	o := &tx.IssueAllowances{
		To: entity.Id, Tonnes: nonZero(row, parse.SignedTonnes), TableSha256: r.SHA256,
		Instrument: required(r, row, "instrument", r.instrument),
		Stage:      required(r, row, "stage", stage),
		Document:   required(r, row, "document", parse.Text),
		Reason:     optional(r, row, "reason", parse.Text),
	}
	if region := optional(r, row, "to", r.regionID); region != "" {
		o.To, o.Beneficiary = region, entity.Id
	}
	if o.Tonnes < 0 && o.Stage != tx.Adjustment {
		row.Reject("tonnes", "只有“调整”阶段的数量可以为负", "only an adjustment may be negative")
	}
	op := tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: o}}
	key := lotKey(entity.Id, o.Instrument, o.Document)
	if entity.Id == "" || o.Instrument == "" || row.Faulty() {
		return op, key, false
	}
	lot := r.lots(o.Instrument)[key.String()]
	if lot == nil || lot.Stage == o.Stage && bytes.Equal(lot.TableSha256, r.SHA256) {
		return op, key, lot != nil
	}
	// A lot has what was moved, which is less than the row's amount after a pre-allocation or a deduction.
	out, err := r.client.GetAllocation(r.ctx, &api.GetAllocationRequest{Entity: entity.Id, Instrument: o.Instrument})
	if err != nil {
		r.fail(err)
		return op, key, false
	}
	issued := map[tx.Stage]tx.Tonnes{
		tx.PreAllocation: out.Allocation.PreTonnes, tx.FinalAllocation: out.Allocation.FinalTonnes, tx.Adjustment: lot.Tonnes,
	}[lot.Stage]
	if lot.Stage != o.Stage || issued != o.Tonnes {
		row.Reject("", "%s此前已发放%[2]s吨；如需更正，请用新的文号办理调整",
			"%s was issued before as %s t (%s): correct it by an adjustment under another document",
			key, issued, choice.Stages.Word(lot.Stage))
	}
	return op, key, true
}

func stage(s string) (tx.Stage, error) {
	found, err := choice.Stages.Find(s)
	if err != nil {
		err = bilingual.Errorf("%[1]s不是分配阶段，可选：预分配、核定、调整", "%[2]w", parse.Quote(s), err)
	}
	return found, err
}

func lotKey(entity, instrument, document string) bilingual.Text {
	return bilingual.New("%[2]s的%[1]s（文号%[3]s）", "%s of %s by document %s", instrument, entity, document)
}

// year reads a row's year, which the header of its tonnes must not contradict.
func (r *reader) year(row table.Row, tonnes string) tx.Year {
	year := required(r, row, "year", parse.Year)
	stated := r.Table.HeaderYear(tonnes)
	if year != 0 && stated != 0 && year != stated {
		row.Reject(tonnes, "此列是%d年度的，不是%d年度的，请更正表头或年度",
			"the column is for %d, not %d: correct the header or the year", stated, year)
	}
	r.Table.NoteOtherYear(year)
	return year
}

func yearKey(entity string, year tx.Year) bilingual.Text {
	return bilingual.New("%s（%d年度）", "%s in %d", entity, year)
}

func (r *reader) lots(instrument string) map[string]*tx.Lot {
	key := func(l *tx.Lot) string { return lotKey(cmp.Or(l.Beneficiary, l.To), l.Instrument, l.Document).String() }
	return indexed(r, "lots "+instrument, key, func(cursor string) ([]tx.Lot, api.Page, error) {
		out, err := r.client.ListLots(r.ctx, &api.ListLotsRequest{Instrument: instrument, Cursor: cursor})
		return out.GetLots(), out.GetPage(), err
	})
}

// Verifications is a verification body's list of verified emissions.
var Verifications = &Kind{
	Done: "recorded", Flags: []string{"year", "report"}, row: verificationRow,
	Columns: firmColumns("entity", yearColumn,
		tonnesColumn("核查排放量", "排放量", "经核查排放量", "emissions", "verified"),
		table.Column{Name: "report", Aliases: []string{"核查报告", "报告", "报告哈希", "report_sha256"}}),
}

func verificationRow(r *reader, row table.Row) (tx.Operation, bilingual.Text, bool) {
	o := &tx.RecordVerification{
		Entity: r.entity(row).Id, Year: r.year(row, "tonnes"), Tonnes: nonZero(row, parse.Tonnes),
		ReportSha256: required(r, row, "report", r.HashFile),
	}
	old := r.verifications(o.Year)[o.Entity]
	booked := old != nil && old.Tonnes == o.Tonnes && bytes.Equal(old.ReportSha256, o.ReportSha256)
	if old != nil && !booked {
		row.Note("将取代已登记的%s吨（%s）", "replaces the %s t that are recorded for %s", old.Tonnes, o.Entity)
	}
	return tx.Operation{Operation: &tx.Operation_RecordVerification{RecordVerification: o}}, yearKey(o.Entity, o.Year), booked
}

func (r *reader) verifications(year tx.Year) map[string]*tx.Verification {
	if year == 0 {
		return nil
	}
	key := func(v *tx.Verification) string { return v.Entity }
	return indexed(r, fmt.Sprint("verifications ", year), key, func(cursor string) ([]tx.Verification, api.Page, error) {
		out, err := r.client.ListVerifications(r.ctx, &api.ListVerificationsRequest{Year: year, Cursor: cursor})
		return out.GetVerifications(), out.GetPage(), err
	})
}

// Obligations is a province's list of what its entities must surrender.
var Obligations = &Kind{
	Done: "set", Flags: []string{"year"}, row: obligationRow,
	Columns: firmColumns("entity", yearColumn, tonnesColumn("应清缴量", "应清缴", "应清缴配额量", "due")),
}

func obligationRow(r *reader, row table.Row) (tx.Operation, bilingual.Text, bool) {
	o := &tx.SetObligation{Entity: r.entity(row).Id, Year: r.year(row, "tonnes"), Tonnes: nonZero(row, parse.Tonnes)}
	old := r.obligations(o.Year)[o.Entity]
	if r.successors[o.Entity] { // its obligation is a sum, which does not show whether its own part is set
		old = nil
	}
	booked := old != nil && old.Due == o.Tonnes
	if old != nil && !booked {
		row.Note("将取代已核定的%s吨（%s）", "replaces the %s t that are due from %s", old.Due, o.Entity)
	}
	return tx.Operation{Operation: &tx.Operation_SetObligation{SetObligation: o}}, yearKey(o.Entity, o.Year), booked
}

func (r *reader) obligations(year tx.Year) map[string]*tx.Obligation {
	if year == 0 {
		return nil
	}
	key := func(o *tx.Obligation) string { return o.Entity }
	return indexed(r, fmt.Sprint("obligations ", year), key, func(cursor string) ([]tx.Obligation, api.Page, error) {
		out, err := r.client.ListObligations(r.ctx, &api.ListObligationsRequest{Year: year, Cursor: cursor})
		return out.GetObligations(), out.GetPage(), err
	})
}

// Decisions is a list of applications to approve or refuse. It also accepts the CSV of "query applications".
var Decisions = &Kind{
	Done: "decided", Flags: []string{"approve", "refuse", "remark"}, row: decisionRow,
	Ignore: []string{
		"kind", "instrument", "beneficiary", "year", "purpose", "state", "submitted", "decided", "decider", "batch", "decided_by",
	},
	Columns: firmColumns("applicant",
		table.Column{Name: "application", Aliases: []string{"申请编号", "申请号", "number"}, Required: true},
		table.Column{Name: "decision", Aliases: []string{"审核结果", "审核意见", "决定", "是否同意", "approved"}},
		table.Column{Name: "tonnes", Aliases: []string{"申请量", "数量"}, Kind: table.Tonnes},
		table.Column{Name: "remark", Aliases: []string{"理由", "reason"}}),
}

func decision(s string) (bool, error) {
	switch parse.Key(s) {
	case "approve", "approved", "同意", "通过", "批准":
		return true, nil
	case "refuse", "refused", "不同意", "不通过", "驳回", "拒绝":
		return false, nil
	}
	if approved, err := parse.Bool(s); err == nil {
		return approved, nil
	}
	return false, bilingual.Errorf("%s不是审核结果，请填写“同意”或“驳回”",
		"%s is not a decision: use approve, refuse, 同意 or 驳回", parse.Quote(s))
}

func decisionRow(r *reader, row table.Row) (op tx.Operation, key bilingual.Text, booked bool) {
	before := r.Table.Problems.Count
	key = bilingual.Plain(r.firm(row, "applicant").Id + "/" + parse.Fold(row.Text("application")))
	approve, remark := required(r, row, "decision", decision), optional(r, row, "remark", parse.Text)
	tonnes := row.Tonnes("tonnes")
	a := r.applications()[key.String()]
	switch {
	case r.Table.Problems.Count > before || row.Faulty():
	case a == nil:
		row.Reject("application", "没有您可以查看的申请%s", "there is no application %s that you may see", key)
	case row.Has("tonnes") && tonnes != a.Tonnes:
		row.Reject("tonnes", "%s的申请量是%s吨，不是%s吨", "%s is for %s t, not %s t", key, a.Tonnes, tonnes)
	case a.State == tx.ApplicationSubmitted:
		d := a.Decision(approve)
		d.Remark = remark
		op.Operation = &tx.Operation_DecideApplication{DecideApplication: d}
	case approve && a.State == tx.ApplicationApproved, !approve && a.State == tx.ApplicationRefused:
		booked = true
	default:
		row.Reject("", "%[1]s已经办结或撤回", "%s is already %s", key, choice.ApplicationStates.Word(a.State))
	}
	return op, key, booked
}

func (r *reader) applications() map[string]*tx.Application {
	key := func(a *tx.Application) string { return a.Applicant + "/" + a.Application }
	return indexed(r, "applications", key, func(cursor string) ([]tx.Application, api.Page, error) {
		out, err := r.client.ListApplications(r.ctx, &api.ListApplicationsRequest{Cursor: cursor})
		return out.GetApplications(), out.GetPage(), err
	})
}
