package compliance

import (
	"cmp"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func referToApplication(r *core.Referent, op *tx.Operation) {
	r.Title = r.Visit.T("所涉申请", "The application")
	if a := domain.FindApplication(r.Lookup, r.Party, op.GetWithdrawApplication().Application); a != nil {
		r.Tonnes = a.Tonnes
		r.Fact("申请事项", "Subject", domain.ApplicationSubject(r.Visit, a))
		r.Vintage(a.Instrument + a.Batch)
		r.Fact("数量", "Quantity", a.Tonnes)
		r.Fact("提交日", "Submitted", a.Submitted)
	}
}

func referToYear(r *core.Referent, op *tx.Operation) {
	o := op.GetCloseYear()
	risks := core.Remembered(r.Lookup, o.Year, func() ([]tx.Risk, error) { return domain.Risks(r.Visit, api.ListRisksRequest{Year: o.Year}), nil })
	r.Title = r.Visit.T("所涉履约年度", "The obligation year")
	if s := summarize(risks); s.firms > 0 {
		r.Fact("清缴期限", "Deadline", domain.Deadline(domain.KnownParameters(r.Lookup), o.Year))
		r.Fact("尚未足额清缴的单位数", "Companies that have not surrendered in full", s.firms-s.fulfilled)
		r.Fact("尚未清缴", "Not yet surrendered", s.due-s.covered)
	}
}

func referToObligation(r *core.Referent, op *tx.Operation) {
	o := op.GetForceSurrender()
	r.Title = r.Visit.T("所涉清缴义务", "The obligation")
	if due := domain.FindObligation(r.Lookup, o.Entity, o.Year); due.Year != 0 {
		r.Fact("应清缴", "Due", due.Due)
		r.Fact("尚未清缴", "Not yet surrendered", stillDue(&due))
	}
}

// applicationEnded reports whether an application was refused, withdrawn or reversed.
func applicationEnded(l *core.Lookup, op *tx.Operation) bool {
	a := domain.FindApplication(l, l.Party, *draft.OwnName(op))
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
func readIssue(f *core.Form) []any {
	op := f.Generated.Read(f.In)
	routed := domain.RouteIssues(f.Visit, op)
	f.Details = func(v *core.Visit) []page.Block { return domain.RoutedNote(v, routed) }
	return []any{op.GetIssueAllowances()}
}

func issueRecipient(l *core.Lookup, op *tx.Operation) []string {
	o := op.GetIssueAllowances()
	return []string{l.Account(cmp.Or(o.Beneficiary, o.To))}
}

func tableRecipients(l *core.Lookup, op *tx.Operation) (names []string) {
	o := op.GetIssueTable()
	read := func() ([]tx.AllocationTable, error) { return domain.DrawnTables(l.Visit, o.Year, o.Table), nil }
	for _, t := range core.Remembered(l, o, read) {
		for _, row := range t.Rows {
			names = append(names, l.Account(row.Entry.Entity))
		}
	}
	return names
}

// offenders offers the companies, and from protocol version 4 on also the verification bodies.
func offenders(v *core.Visit, p *tx.Party) bool {
	return p.Role == tx.KeyEmittingEntity || p.Role == tx.VerificationBody && v.Head.ProtocolVersion >= 4
}
