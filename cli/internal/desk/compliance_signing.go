package desk

import (
	"cmp"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func referToApplication(r *referent, op *tx.Operation) {
	r.title = r.v.T("所涉申请", "The application")
	if a := r.application(r.party, op.GetWithdrawApplication().Application); a != nil {
		r.tonnes = a.Tonnes
		r.fact("申请事项", "Subject", r.v.subject(a))
		r.vintage(a.Instrument + a.Batch)
		r.fact("数量", "Quantity", a.Tonnes)
		r.fact("提交日", "Submitted", a.Submitted)
	}
}

func referToYear(r *referent, op *tx.Operation) {
	o := op.GetCloseYear()
	risks := remembered(r.lookup, o.Year, func() ([]tx.Risk, error) { return r.v.risks(api.ListRisksRequest{Year: o.Year}), nil })
	r.title = r.v.T("所涉履约年度", "The obligation year")
	if s := summarize(risks); s.firms > 0 {
		r.fact("清缴期限", "Deadline", deadline(r.parameters(), o.Year))
		r.fact("尚未足额清缴的单位数", "Companies that have not surrendered in full", s.firms-s.fulfilled)
		r.fact("尚未清缴", "Not yet surrendered", s.due-s.covered)
	}
}

func referToObligation(r *referent, op *tx.Operation) {
	o := op.GetForceSurrender()
	r.title = r.v.T("所涉清缴义务", "The obligation")
	if due := r.obligationOf(o.Entity, o.Year); due.Year != 0 {
		r.fact("应清缴", "Due", due.Due)
		r.fact("尚未清缴", "Not yet surrendered", stillDue(&due))
	}
}

// applicationEnded reports whether an application was refused, withdrawn or reversed.
func applicationEnded(l *lookup, op *tx.Operation) bool {
	a := l.application(l.party, *draft.OwnName(op))
	return a != nil && a.State != tx.ApplicationSubmitted && a.State != tx.ApplicationApproved
}

func decisionVerb(l page.Language, op *tx.Operation) string {
	d := op.GetDecideApplication()
	if d.Approved {
		return l.T("批准%v申请", "approve the %v", l.Term(d.Kind))
	}
	return l.T("退回%v申请", "refuse the %v", l.Term(d.Kind))
}

func decisionSum(op *tx.Operation) page.Text {
	if op.GetDecideApplication().Approved {
		return text("批准申请", "Applications approved")
	}
	return text("退回申请", "Applications refused")
}

// decisionWayOut declares an approval final unless it is of a surrender, which alone can be reversed.
func decisionWayOut(op *tx.Operation) (instead page.Text, final bool) {
	d := op.GetDecideApplication()
	if !d.Approved {
		instead = text("申请单位可以重新申请。", "The company can apply again.")
	}
	return instead, d.Approved && d.Kind != tx.SurrenderApplication && d.Kind != tx.OnBehalfApplication
}

// readIssue addresses an issue to the province's account where the rules require that.
func readIssue(f *Form) []any {
	op := f.Generated.Read(f.in)
	routed := f.routeIssues(op)
	f.Details = func(v *visit) []page.Block { return v.routedNote(routed) }
	return []any{op.GetIssueAllowances()}
}

func issueRecipient(l *lookup, op *tx.Operation) []string {
	o := op.GetIssueAllowances()
	return []string{l.Account(cmp.Or(o.Beneficiary, o.To))}
}

func tableRecipients(l *lookup, op *tx.Operation) (names []string) {
	o := op.GetIssueTable()
	read := func() ([]tx.AllocationTable, error) { return l.v.drawnTables(o.Year, o.Table), nil }
	for _, t := range remembered(l, o, read) {
		for _, row := range t.Rows {
			names = append(names, l.Account(row.Entry.Entity))
		}
	}
	return names
}

// offenders offers the companies, and from protocol version 4 on also the verification bodies.
func offenders(v *visit, p *tx.Party) bool {
	return p.Role == tx.KeyEmittingEntity || p.Role == tx.VerificationBody && v.head.ProtocolVersion >= 4
}
