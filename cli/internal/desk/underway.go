package desk

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// begun reports whether an operation with these pairs of fields and values is in flight. Fields that it lacks are ignored.
func (a *agenda) begun(operation string, pairs ...any) bool {
	return slices.ContainsFunc(a.inFlight, func(op tx.Operation) bool {
		if rule.For(&op).Operation != operation {
			return false
		}
		for pair := range slices.Chunk(pairs, 2) {
			if field := form.Message(&op).FieldByName(pair[0].(string)); field.IsValid() && fmt.Sprint(field) != fmt.Sprint(pair[1]) {
				return false
			}
		}
		return true
	})
}

// addBegun lists a task that somebody has begun. It keeps its deadline, but no longer leads to a new form.
func (v *visit) addBegun(a *agenda, t page.Task) {
	t.Text, t.Href = v.T("办理中：%v", "Under way: %v", t.Text), v.link("review")
	t.Detail = v.T("已经发起，办结后生效，无须重复办理。",
		"This has been started, and takes effect once it is completed. Do not enter it again.")
	v.addWaiting(a, t, text("尚未办结", "Not completed yet"), askSigners)
}

// moveBegun finds the tasks whose generated form has been sent already, for the same subject.
func (v *visit) moveBegun(a *agenda) {
	all := a.todo
	a.todo = nil
	for _, t := range all {
		operation, query, _ := strings.Cut(strings.TrimPrefix(t.Href, v.action("")), "?")
		values, _ := url.ParseQuery(query) // the desk made it
		var subject []any
		table := false // the area checks the rows of a table itself
		for field := range values {
			common, own := v.catalog.field(operation, operation, field)
			traits := common.Is | own.Is
			table = table || traits&form.NonEmpty != 0
			if traits&form.Subject != 0 {
				subject = append(subject, field, values.Get(field))
			}
		}
		if len(subject) > 0 && !table && a.begun(operation, subject...) {
			v.addBegun(a, t)
		} else {
			a.todo = append(a.todo, t)
		}
	}
}

// stepOperations complete the steps of a data year.
var stepOperations = map[string]string{
	"edition": "SetEdition", "facilities": "SetFacility", "plan": "FilePlan", "report": "FileReport", "commission": "CommissionBody",
	"verification": "SubmitVerification", "confirmation": "ConfirmVerification", "objection": "DecideObjection", "obligation": "SetObligation",
}

// withoutBegunSteps returns the companies for which nobody has begun a step, and lists the others as under way.
func (v *visit) withoutBegunSteps(a *agenda, year tx.Year, s step, at []tx.EmissionProgress) (open []tx.EmissionProgress) {
	if len(at) == 0 || !v.is(s.by) {
		return at
	}
	isBegun := func(p *tx.EmissionProgress) bool {
		return a.begun(stepOperations[s.id], "Year", year, "Entity", p.Enrolment.Entity)
	}
	switch s.id {
	case "allocation", "adjustment":
		drawn := v.inUnissuedTables(a, year, at)
		isBegun = func(p *tx.EmissionProgress) bool { return drawn[p.Enrolment.Entity] }
	case "evidence":
		months := map[string]bool{}
		for _, op := range a.inFlight {
			if o := op.GetFileEvidence(); o.GetYear() == year {
				months[fmt.Sprintf("%s/%d", o.Facility, o.Month)] = true
			}
		}
		isBegun = func(p *tx.EmissionProgress) bool {
			return len(months) > 0 && !slices.ContainsFunc(p.Overdue, func(month string) bool { return !months[month] })
		}
	}
	var begun []tx.EmissionProgress
	for _, p := range at {
		if isBegun(&p) {
			begun = append(begun, p)
		} else {
			open = append(open, p)
		}
	}
	if len(begun) > 0 {
		v.addBegun(a, v.stepTask(year, s, begun))
	}
	return open
}

// inUnissuedTables returns the companies for whose present result a table is being drawn up, or waits for its issue.
func (v *visit) inUnissuedTables(a *agenda, year tx.Year, at []tx.EmissionProgress) map[string]bool {
	found, verified := map[string]bool{}, map[string]tx.Tonnes{}
	for _, p := range at {
		verified[p.Enrolment.Entity] = p.Verified
	}
	for _, t := range v.drawnTables(year, 0) {
		for _, row := range t.Rows { // a company's newest table counts
			found[row.Entry.Entity] = t.Issued == 0 && t.Stage != tx.PreAllocation && row.Verified == verified[row.Entry.Entity]
		}
	}
	for _, op := range a.inFlight {
		if o := op.GetDrawTable(); o.GetYear() == year && o.Stage != tx.PreAllocation {
			for _, e := range o.Entries {
				found[e.Entity] = true
			}
		}
	}
	return found
}

// appliedAgain reports whether a refused application has been replaced, by one of all or by one in flight.
func (a *agenda) appliedAgain(refused *tx.Application, all []tx.Application) bool {
	operation := map[tx.ApplicationKind]string{
		tx.SurrenderApplication: "Surrender", tx.OnBehalfApplication: "SurrenderOnBehalf", tx.OffsetApplication: "Offset",
		tx.CancellationApplication: "CancelVoluntarily", tx.CarryOverApplication: "ApplyCarryOver",
	}[refused.Kind]
	return a.begun(operation, "Year", refused.Year, "Instrument", refused.Instrument, "Beneficiary", refused.Beneficiary) ||
		slices.ContainsFunc(all, func(o tx.Application) bool {
			return o.Kind == refused.Kind && o.Year == refused.Year && o.Instrument == refused.Instrument && o.Beneficiary == refused.Beneficiary &&
				(o.State == tx.ApplicationSubmitted && o.Submitted >= refused.Decided ||
					o.State == tx.ApplicationApproved && o.Submitted > refused.Decided) // within a day, their order is not known
		})
}
